import { addDays } from '../model/instruments.ts';
import { type Company, documentOf, type Representative } from '../model/schema.ts';
import { type End, statesOf } from './ends.ts';

/**
 * Returns a test of whether an expiry needs no action, because a later paper continues it: the same people, in the
 * same roles, without a gap, and with at least the same acts.
 */
export const renewalsOf = (company: Company, now: Date): ((end: End) => boolean) => {
  const { people = [], instruments = [], rules = [] } = company;
  const states = statesOf(company, now).people;
  const entries = people.map((entry, index) => ({ entry, ...states[index] }));
  const paperOf = (id: string | undefined) => instruments.find((instrument) => instrument.id === id);

  const hasSameActs = (earlier: Representative, later: Representative): boolean => {
    const [before, after] = [earlier, later].map(({ instrument }) => paperOf(instrument)?.powers);
    return after === undefined || (before?.every((power) => after.includes(power)) ?? false);
  };
  const isContinued = (earlier: Representative, day: string): boolean =>
    entries.some(
      ({ entry, from, until, revokedAt }) =>
        entry !== earlier &&
        documentOf(entry) === documentOf(earlier) &&
        entry.role === earlier.role &&
        !revokedAt &&
        (!from || from <= addDays(day, 1)) &&
        (!until || until > day) &&
        hasSameActs(earlier, entry),
    );
  const isPaperContinued = (id: string | undefined, day: string): boolean => {
    const holders = entries.filter(
      ({ entry, state }) => entry.instrument === id && state !== 'revoked' && state !== 'expired',
    );
    return id !== undefined && holders.length > 0 && holders.every(({ entry }) => isContinued(entry, day));
  };

  return ({ kind, index, day, isRevocation }) => {
    if (isRevocation || kind === 'approval') return false;
    if (kind === 'term') return people[index] !== undefined && isContinued(people[index], day);

    // By-laws and minutes may hold rules that no renewal of a person's term carries on.
    const paper = kind === 'rule' ? paperOf(rules[index]?.instrument) : instruments[index];
    const isGrant = paper?.kind === 'procuracao' || paper?.kind === 'substabelecimento';
    const hasRules = rules.some(({ instrument }) => instrument === paper?.id);
    return (isGrant || !hasRules) && isPaperContinued(paper?.id, day);
  };
};
