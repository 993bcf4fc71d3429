import type { Alternative, Requirement, Rule } from '../../../../quorum/contract.ts';
import { isDelegatedId } from '../../../../quorum/quorum.ts';
import { roleId } from '../../../../shared/wording/roles.ts';
import type { Compiled } from '../../compile.ts';
import { weightAt } from '../../partners/capital.ts';
import { contains, datesOf, type Office, peopleAt, spanOf, timeline } from '../../terms.ts';
import { headsNeeded, poolOf, requirementsOf } from '../../whole-pools.ts';
import { type CountWait, clauseAt } from '../doubt.ts';
import { rulesOf, type WaitContext, withAdded } from './additions.ts';

/** Counts those who may be missing towards "all", "majority" or a share of the capital, unless a reviewer agrees not to. */

/** Returns what a requirement asks for with the missing people. Infinity if that is not known. */
const raisedMin = (
  required: Requirement,
  worded: Requirement,
  { heads, weight }: CountWait['missing'],
  pool: readonly Office[],
  time: number,
): number => {
  const stated = typeof required.min === 'number' ? required.min : 0;
  if (required.by !== 'weight')
    return Math.max(stated, headsNeeded(worded, peopleAt(pool, time).size + heads));

  const held = weightAt(pool, time);
  if (weight === undefined || held === 0) return Infinity;
  return stated > 0 ? Math.ceil((stated * (held + weight)) / held) : headsNeeded(worded, held + weight);
};

/** Repeats every reference to a rule for each of the periods that it was split into. */
const withPeriods = <Ref extends { rule?: string | undefined }>(
  refs: readonly Ref[],
  periods: ReadonlyMap<string, Rule[]>,
): Ref[] =>
  refs.flatMap((ref) => periods.get(ref.rule ?? '')?.map(({ id }) => ({ ...ref, rule: id })) ?? ref);

export const withCountWait = (compiled: Compiled, wait: CountWait, context: WaitContext): Compiled => {
  const { prefix, question } = context;
  const clause = clauseAt(compiled, wait.clause);
  if (!clause) return compiled;

  const names = new Map(compiled.groupNames);
  const { officesOf } = compiled.holdersFor(clause);
  const counted = requirementsOf(clause.rule).filter(
    ({ group, min, by }) =>
      typeof min === 'string' && roleId(names.get(group) ?? '') === roleId(wait.role) && !(by && wait.heldAs),
  );
  const asked = (alternative: Alternative): Alternative => ({
    ...alternative,
    needs: [...(alternative.needs ?? []), question.id],
  });

  const alternativesAt = (alternative: Alternative, time: number): Alternative[] => {
    const { id, requires = [] } = alternative;
    const source = clause.rule.alternatives?.find((one) => id === one.id || id.startsWith(`${one.id}/`));
    const wordedAs = ({ group, by }: Requirement): Requirement | undefined =>
      source?.requires?.find((one) => counted.includes(one) && one.group === group && one.by === by);
    if (!requires.some(wordedAs)) return [alternative];

    const raised = requires.map((required) => {
      const worded = wordedAs(required);
      const pool = poolOf(officesOf, required, alternative);
      return worded ? { ...required, min: raisedMin(required, worded, wait.missing, pool, time) } : required;
    });
    const misspelt = wait.heldAs && { group: `${prefix}${roleId(wait.heldAs)}`, min: 'all' as const };
    return [
      ...(raised.some(({ min }) => min === Infinity)
        ? []
        : [{ ...alternative, id: `${id}/${context.id}`, requires: raised }]),
      ...(misspelt && !requires.some(({ group }) => group === misspelt.group)
        ? [{ ...alternative, id: `${id}/${context.id}/grafia`, requires: [...requires, misspelt] }]
        : []),
      asked(alternative),
    ];
  };

  const periodsOf = (rule: Rule): Rule[] => {
    const cuts = [wait.span, ...counted.flatMap(({ group }) => officesOf(group))];
    // The grantors of a procuração were counted without the missing people too.
    const periods = timeline(spanOf(rule), cuts, (time) =>
      rule.alternatives?.flatMap((one) => {
        if (!contains(wait.span, time)) return [one];
        return isDelegatedId(rule.id) ? [asked(one)] : alternativesAt(one, time);
      }),
    );
    return periods.map(({ value: alternatives, ...span }, index) => ({
      ...rule,
      ...(periods.length > 1 && datesOf(span)),
      id: index === 0 ? rule.id : `${rule.id}/${context.id}-${index + 1}`,
      alternatives,
    }));
  };

  const own = rulesOf(compiled, clause).filter(({ alternatives }) => alternatives);
  const periods = new Map(own.map((rule) => [rule.id, periodsOf(rule)]));
  const split: Compiled = {
    ...compiled,
    rules: compiled.rules.map((rule) => periods.get(rule.id)?.[0] ?? rule),
    restrictions: compiled.restrictions.map((one) => ({
      ...one,
      ...(one.metBy && { metBy: withPeriods(one.metBy, periods) }),
    })),
    groups: compiled.groups.map((group) => ({
      ...group,
      members: group.members.map((one) =>
        one.sourceRules ? { ...one, sourceRules: withPeriods(one.sourceRules, periods) } : one,
      ),
    })),
  };
  const later = [...periods.values()].flatMap((rules) => rules.slice(1));
  return withAdded(split, { rules: later, facts: [question] }, clause.path);
};
