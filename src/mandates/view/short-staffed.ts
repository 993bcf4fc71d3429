import { countsAs } from '../model/clauses/counted-people.ts';
import { citesPowerOfAttorney, isAttorneyRole } from '../model/papers/attorneys.ts';
import { alternativesOf, type Company, documentOf } from '../model/schema.ts';
import { statesOf } from './ends.ts';

/**
 * Returns the positions of the rules that ask for more officers than remain after a departure. A role whose terms have
 * all expired is left out, because it is reported as vacant.
 */
export const shortStaffedRules = (company: Company, now: Date): number[] => {
  const { people = [], rules = [] } = company;
  const states = statesOf(company, now);
  const holders = (role: string, wanted: readonly string[]): number =>
    new Set(
      people
        .filter((entry, index) => wanted.includes(states.people[index]?.state ?? '') && countsAs(entry, role))
        .map(documentOf),
    ).size;
  if (!states.people.some(({ state }) => state === 'expired' || state === 'revoked')) return [];

  const isShort = ([role, count]: [string, unknown]): boolean => {
    if (typeof count !== 'number' || isAttorneyRole(role)) return false;

    const remaining = holders(role, ['in_force', 'extended']);
    const departed = remaining > 0 ? ['expired', 'revoked'] : ['revoked'];
    return remaining < count && holders(role, departed) > 0;
  };
  return rules.flatMap((rule, position) => {
    const isCurrent = states.rules[position]?.state === 'in_force' && !citesPowerOfAttorney(company, rule);
    const lacksPeople =
      isCurrent && alternativesOf(rule).some(({ roles = {} }) => Object.entries(roles).some(isShort));
    return lacksPeople ? position : [];
  });
};
