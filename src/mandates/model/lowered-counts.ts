import type { Alternative, Requirement } from '../../quorum/contract.ts';
import { isOwnerRole } from '../../shared/wording/roles.ts';
import type { Compiled } from './compile.ts';
import type { Seated } from './groups.ts';
import { capitalAt, weightAt } from './partners/capital.ts';
import type { Stated } from './reading/wording.ts';
import type { Path, Representative } from './schema.ts';
import { contains, isHandover, type Office, peopleAt, type Span, spanOf, timeline } from './terms.ts';
import { confirmationOf } from './warning.ts';
import { headsNeeded, isOfHeads, poolOf, requirementsOf } from './whole-pools.ts';

/**
 * Finds the periods in which fewer people must sign because somebody left office. For example, if two of three
 * directors leave, the third alone is "a majority of the directors". For partners that is a doubt; for
 * officers it is only reported.
 */

/** A rule's requirement that "all" or a "majority" of the people in a role sign. */
type HeadCount = {
  source: Stated;
  role: string;
  min: Requirement['min'];
  pool: Office[];
  /** The periods at whose start or end the number of required signers can change. */
  periods: Span[];
  /** How many signers the rule requires at an instant; 0 if nobody is in office. */
  neededAt: (time: number) => number;
  /** Whether the counted partners hold the whole capital at an instant, so that no partner can be missing. */
  isCompleteAt: (time: number) => boolean;
};

const headCountOf = (
  compiled: Compiled,
  source: Stated,
  alternative: Alternative,
  required: Requirement,
): HeadCount => {
  const { group, min } = required;
  const { officesOf, totals } = compiled.holdersFor(source);
  const role = compiled.groupNames.find(([id]) => id === group)?.[1] ?? group;
  const pool = poolOf(officesOf, required, alternative);
  const vacancies = compiled.vacanciesIn(source.rule, group);

  const partners = officesOf(group);
  const hasQuotas = isOwnerRole(role) && partners.every(({ member }) => member.weight);
  const isCompleteAt = (time: number): boolean =>
    hasQuotas && weightAt(partners, time) >= capitalAt({ pool: partners, others: [], totals }, time);

  const neededAt = (time: number): number => {
    const { size } = peopleAt(pool, time);
    return size && headsNeeded(required, size + (vacancies.find((one) => contains(one, time))?.count ?? 0));
  };
  return { source, role, min, pool, periods: [...pool, ...vacancies], neededAt, isCompleteAt };
};

export const headCountsOf = (compiled: Compiled): HeadCount[] =>
  [...compiled.stated, ...compiled.explicit].flatMap((source) => {
    // Skip requirements on the attorneys named in a power of attorney. There, "all" and "majority" include the
    // attorneys who left, so a departure does not lower the number of signers.
    const countsHolders = ({ group }: Requirement): boolean =>
      source.rule.under !== undefined &&
      source.made.flatMap(requirementsOf).some((one) => one.group === group && one.holdersOnly);

    return (source.rule.alternatives ?? []).flatMap((alternative) =>
      (alternative.requires ?? [])
        .filter((required) => isOfHeads(required) && !countsHolders(required))
        .map((required) => headCountOf(compiled, source, alternative, required)),
    );
  });

/** A period in which a departure has lowered a rule's required number of signers from `before` to `after`. */
export type LoweredCount = Span &
  Pick<HeadCount, 'role' | 'min'> & {
    before: number;
    after: number;
    departed: Representative[];
    source: Stated;
    path: Path;
    /** The ids of the quorum engine's rules that were compiled from this rule. */
    rules: string[];
    /** The hash that a user adds to `confirmedReadings` to accept the lower number. */
    confirmation: string;
  };

const loweredIn = ({
  source,
  role,
  min,
  pool,
  periods,
  neededAt,
  isCompleteAt,
}: HeadCount): LoweredCount[] => {
  const staffed = timeline(spanOf(source.rule), periods, neededAt).filter(({ value }) => value > 0);
  // Ignore the day of a handover: both boards are in office then, so the next day would look like a departure.
  const steps = staffed.filter(
    (step, index) => !(isHandover(step) && step.value > (staffed[index - 1]?.value ?? Infinity)),
  );

  const lowered: LoweredCount[] = [];
  let [fullest] = steps;
  for (const step of steps) {
    const { start, end, value: after } = step;
    if (!fullest || after >= fullest.value || isCompleteAt(start)) {
      fullest = step;
      continue;
    }

    const { value: before, start: since } = fullest;
    const present = peopleAt(pool, start);
    const departed = pool
      .filter((office) => since < office.end && office.end <= start && !present.has(office.member.person))
      .map(({ member }) => (member as Seated).entry);
    const confirmation = confirmationOf([role, min, start, before, after], []);
    const rules = source.made.map(({ id }) => id);
    lowered.push({
      start,
      end,
      role,
      min,
      before,
      after,
      departed,
      source,
      path: source.path,
      rules,
      confirmation,
    });
  }
  return lowered;
};

export const loweredCountsOf = (compiled: Compiled): LoweredCount[] =>
  headCountsOf(compiled).flatMap(loweredIn);
