import { canonicalJson } from '../../shared/canonical-json.ts';
import { addDays } from '../model/instruments.ts';
import { hasAllow } from '../model/papers/attorneys.ts';
import { type Company, isExplicit, isInferred, type MandateRule, ruleIdOf } from '../model/schema.ts';
import { pairUp, sameClause } from './same-entry.ts';

// Rewriting a record with `allow` and `require` takes effect when it is stored, although the new rules have the old ones'
// dates. For an earlier instant, the later versions are therefore read with the old rules in their place.

const lists = ({ instruments = [] }: Company, id: string | undefined): boolean =>
  id === undefined || instruments.some((one) => one.id === id);

const cites = ({ people = [], rules = [] }: Company, id: string | undefined): boolean =>
  id === undefined || [...people, ...rules].some(({ instrument }) => instrument === id);

const onlyIn = ({ rules = [] }: Company, other: Company): MandateRule[] => {
  const shared = new Set(other.rules?.map((rule) => canonicalJson(rule)));
  return rules.filter((rule) => !shared.has(canonicalJson(rule)));
};

/** Returns a function that undoes the conversion from `before` to `after` in a later version, if that change was one. */
const undoing = (before: Company, after: Company): ((version: Company) => Company) | undefined => {
  if (!before.rules?.some(isInferred) || (after.rules?.some(isInferred) && !hasAllow(after)))
    return undefined;

  const ids = new Map(before.rules.map((rule, index) => [rule, ruleIdOf(rule, index)]));
  const kept = pairUp(before.rules, new Set(after.rules?.filter(isInferred)), sameClause, (rule) => rule);
  const old = before.rules.filter((rule) => isInferred(rule) && !kept.has(rule));
  const isAsWritten = ({ id }: MandateRule): boolean =>
    [...ids].some(([rule, own]) => own === id && !isInferred(rule));
  // A conversion divides a rule on the days on which its neighbours start or end. Those days are not the rule's own.
  const boundaries = old.flatMap(({ from, until }) => [from, until && addDays(until, 1)]);
  const laterParts = onlyIn(after, before).filter(
    ({ id, from }) =>
      from && boundaries.includes(from) && old.some((rule) => id?.startsWith(`${ids.get(rule)}.`)),
  );
  const isDividedAfter = (day: string): boolean => laterParts.some(({ from }) => from === addDays(day, 1));

  // A rule of a new instrument, or with a first day of its own, is an amendment that was entered in the same change.
  const rewritten = onlyIn(after, before)
    .filter((rule) => !isInferred(rule) && !isAsWritten(rule) && lists(before, rule.instrument))
    .filter((rule) => !rule.from || laterParts.includes(rule) || old.some(({ from }) => from === rule.from));
  const movesActs = after.instruments?.some(
    ({ id, powers }) => powers && old.some((rule) => rule.instrument === id),
  );
  if (old.length === 0 || !(rewritten.some(isExplicit) || movesActs)) return undefined;

  return (version) => {
    const others = new Set(version.rules);
    const successors = [...pairUp(rewritten, others, sameClause, (rule) => rule)];

    // An old rule follows the id and the later dates of the new rule that took its id.
    const restored = old
      .filter(({ instrument }) => cites(version, instrument))
      .map((rule) => {
        const [first, latest] = successors.find(([{ id }]) => id === ids.get(rule)) ?? [];
        const from = first?.from === latest?.from ? rule.from : latest?.from;
        const isFirstPart = first?.until && first.until === latest?.until && isDividedAfter(first.until);
        const statedEnd = latest?.until ?? (first?.until ? undefined : rule.until);
        const until = isFirstPart ? rule.until : statedEnd;
        const { from: _, until: __, ...undated } = rule;
        const isNamed = version.instruments?.some(({ replacesRules }) =>
          replacesRules?.includes(first?.id ?? ''),
        );
        return {
          ...undated,
          ...(isNamed && { id: first?.id }),
          ...(from && { from }),
          ...(until && { until }),
        };
      });
    return { ...version, rules: [...restored, ...others] };
  };
};

/** Returns the versions after `base` as they would be if none of them had converted the record. */
export const withoutConversion = (base: Company, later: readonly Company[]): Company[] => {
  for (const [index, after] of later.entries()) {
    const undo = undoing(later[index - 1] ?? base, after);
    if (!undo) continue;

    // A conversion can be taken back, and made again.
    const reverted = later.findIndex(
      (version, n) => n > index && version.rules?.some(isInferred) && !hasAllow(version),
    );
    const end = reverted < 0 ? later.length : reverted;
    return [
      ...later.slice(0, index),
      ...later.slice(index, end).map(undo),
      ...withoutConversion(after, later.slice(end)),
    ];
  }
  return [...later];
};
