import type { Alternative, Requirement } from '../../../quorum/contract.ts';
import { sum } from '../../../shared/sum.ts';
import type { Compiled } from '../compile.ts';
import { isAttorneyRole } from '../papers/attorneys.ts';
import { isAtLeast, isSubset, type Stated } from '../reading/wording.ts';
import type { Office } from '../terms.ts';
import { headsNeeded, type ShareRequirement } from '../whole-pools.ts';

/** Whether those who meet one rule always meet another. It looks at who holds each role, and at nobody's limits. */

/** Returns those who hold a role after its last appointment on record. */
const holdersOf = (compiled: Compiled, clause: Stated, group: string): Office[] => {
  const offices = compiled.holdersFor(clause).officesOf(group);
  const lastStart = Math.max(...offices.map(({ start }) => start));
  return offices.filter(({ end }) => end > lastStart);
};

const peopleIn = (offices: readonly Office[]): Set<string> =>
  new Set(offices.map(({ member }) => member.person));

const weightOf = (offices: readonly Office[]): number => sum(offices.map(({ member }) => member.weight ?? 0));

/** Returns how many of `among` must sign to meet a requirement. */
const headsForced = (required: ShareRequirement, pool: Office[], among: ReadonlySet<string>): number => {
  const { min, by, fraction } = required;
  const outside = pool.filter(({ member }) => !among.has(member.person));
  const size = peopleIn(pool).size;
  if (by !== 'weight' || (min === 'all' && !fraction)) {
    const needed = typeof min === 'number' ? min : headsNeeded(required, size);
    return Math.max(0, needed - peopleIn(outside).size);
  }

  const share = fraction ? fraction.numerator / fraction.denominator : undefined;
  const half = Math.floor(weightOf(pool) / 2) + 1;
  const needed = typeof min === 'number' ? min : share === undefined ? half : share * weightOf(pool);
  return weightOf(outside) < needed ? 1 : 0;
};

/** Returns how many of these people are in every set that meets an alternative. */
export const signersAmong = (
  compiled: Compiled,
  clause: Stated,
  { mandatory = [], requires = [], counting, mandatoryCounts }: Alternative,
  among: ReadonlySet<string>,
): number => {
  const forced = [
    mandatory.filter((person) => among.has(person)).length,
    ...requires.map((required) => headsForced(required, holdersOf(compiled, clause, required.group), among)),
  ];
  return counting === 'cumulative' || mandatoryCounts ? Math.max(...forced) : sum(forced);
};

/** Whether whoever meets `own`, an alternative of `clause`, also meets some alternative of `other`. */
export const meetsToo = (compiled: Compiled, clause: Stated, own: Alternative, other: Stated): boolean => {
  const isMet = (wanted: Requirement): boolean => {
    const isAsWorded = own.requires?.some(
      (given) => given.group === wanted.group && isAtLeast(given, wanted) && !('fraction' in wanted),
    );
    const holders = peopleIn(holdersOf(compiled, other, wanted.group));
    const needed = wanted.by
      ? holders.size
      : typeof wanted.min === 'number'
        ? wanted.min
        : headsNeeded(wanted, holders.size);
    const isSame = own.requires?.some((given) => JSON.stringify(given) === JSON.stringify(wanted));
    return (
      Boolean(isSame || isAsWorded) || (needed > 0 && signersAmong(compiled, clause, own, holders) >= needed)
    );
  };

  return (other.rule.alternatives ?? []).some(
    (wanted) =>
      isSubset(wanted.needs, own.needs) &&
      isSubset(wanted.notTogether?.map(String), own.notTogether?.map(String)) &&
      (!wanted.excludesRequester || own.excludesRequester === true) &&
      (wanted.mandatory ?? []).every(
        (person) => signersAmong(compiled, clause, own, new Set([person])) > 0,
      ) &&
      (wanted.requires ?? []).every(isMet),
  );
};

/** Whether whoever signs under `own` also meets `other`. */
export const implies = (compiled: Compiled, own: Stated, other: Stated): boolean =>
  (own.rule.alternatives ?? []).every((alternative) => meetsToo(compiled, own, alternative, other));

/** Returns a rule's alternatives without an attorney. */
export const ofOfficers = ({ rolesOf }: Compiled, { rule }: Stated): Alternative[] =>
  (rule.alternatives ?? []).filter(
    ({ requires = [] }) => !requires.some(({ group }) => rolesOf(group).some(isAttorneyRole)),
  );
