import type { Rule } from '../../../../quorum/contract.ts';
import { formatConditionId, type Reach } from '../../../../quorum/quorum.ts';
import { chainOf, isPowerOfAttorney } from '../../instruments.ts';
import {
  type Context,
  type Demand,
  reachOf,
  restrict,
  targetsOf,
  type Way,
  withoutActs,
} from '../context.ts';
import { grantQuestion, lacksAmount, metClause } from '../grantors.ts';
import { actsImplying } from '../implied-acts.ts';
import { coversAct, isSubset, needsOf, overlaps, type Stated } from '../wording.ts';
import { reachOfNeeds } from './approvals.ts';
import { isCeilingOver, specialClauseOf } from './special-clauses.ts';

/**
 * Infers from its neighbours whether a rule with `signers` or a `template` permits, replaces or requires.
 *
 * This folder is frozen: stored records must keep their answers, so add no heuristic. A record that it misreads is
 * converted to `allow` and `require`.
 */

const readNeeds = (context: Context, stated: Stated, siblings: readonly Stated[]): void => {
  const { rule } = stated;
  const needs = needsOf(rule);
  // If every permission for an order asks for the facts itself, a restriction would only repeat them.
  const canBeAvoided = (reach: Reach): boolean =>
    context.isAllowed(reach) ||
    context.all.some(
      (other) =>
        other.rule.effect !== 'forbid' &&
        other.rule.for === rule.for &&
        overlaps(other.rule, reach) &&
        (!isSubset(needs, needsOf(other.rule)) || other.made.some(({ coverage }) => coverage === 'unknown')),
    );

  for (const [index, reach] of reachOfNeeds(stated, reachOf(rule), siblings, context).entries()) {
    const demand: Demand = {
      id: formatConditionId(rule.id, index + 1),
      kind: 'approval',
      under: rule.under,
      ways: [{ needs }],
    };
    for (const target of targetsOf(context, stated, reach))
      if (canBeAvoided(target.reach)) restrict(context, stated, target, demand);
  }
};

/** Returns the rules of powers of attorney that take a special clause's place for an act. */
const attorneyWays = (context: Context, clause: Stated, reach: Reach): Way[] =>
  context.all.flatMap((own) => {
    const { written, rule } = own;
    if (rule.under === undefined || !rule.alternatives || !overlaps(rule, reach)) return [];

    // A substabelecimento has only what its procuração has, and general powers never reach a special clause.
    const [instrument, ...above] = chainOf(context.company, written.instrument);
    const namesActs = rule.power !== '*' || instrument?.powers?.some((power) => coversAct(reach, power));
    if (instrument?.kind !== 'procuracao' || above.some(isPowerOfAttorney) || !namesActs) return [];

    const isMet = metClause(context.officers(), instrument, clause);
    if (isMet === false) return [];
    if (instrument.grantorsConfirmed || (isMet && !lacksAmount(instrument, own, clause)))
      return context.waysOf(own);

    const question = grantQuestion(instrument, own, clause);
    const needs = [`${context.prefix}${question.id}`];
    context.reading.questions.set(`${context.prefix}${question.id}`, question.text);
    return context.waysOf(own).map((way) => ({ ...way, needs }));
  });

const readSpecialClause = (context: Context, stated: Stated, siblings: readonly Stated[]): void => {
  const { rule } = stated;
  const special = specialClauseOf(stated, siblings, context.rolesOf);
  if (!special) return;

  const { isExclusive, ...dates } = special;
  const reach = { ...reachOf(rule), ...dates };
  const further = isExclusive
    ? []
    : context
        .familyOf(stated)
        .filter((other) => other !== stated && other.rule.effect !== 'forbid' && overlaps(other.rule, reach))
        .filter((other) => !isCeilingOver(other, stated));
  const bindsAttorneys = rule.under === undefined && rule.for === undefined;

  for (const target of targetsOf(context, stated, reach)) {
    const ways = [
      ...[stated, ...further].flatMap((one) => context.waysOf(one, target.as)),
      ...(bindsAttorneys ? attorneyWays(context, stated, target.reach) : []),
    ];
    // A clause that every permission for its acts meets restricts nobody.
    const restricts = context.all.some(
      (other) =>
        other.rule.effect !== 'forbid' &&
        other.rule.for === rule.for &&
        overlaps(other.rule, target.reach) &&
        (target.as !== undefined || (other !== stated && !further.includes(other))),
    );
    if (restricts || context.isAllowed(target.reach))
      restrict(context, stated, target, {
        id: `${rule.id}/especial`,
        kind: 'special_clause',
        under: rule.under,
        ways,
      });
  }
};

/** A general rule that excepts an act, for which no other rule has signers, excepts the acts that imply it too. */
export const inferPermissions = (context: Context, stated: Stated): Rule[] => {
  const { exceptPowers = [] } = stated.rule;
  const permitted = (act: string): boolean =>
    context
      .familyOf(stated)
      .some(
        ({ rule }) =>
          rule.effect !== 'forbid' &&
          coversAct(rule, act) &&
          overlaps(rule, { ...reachOf(stated.rule), power: act, exceptPowers: undefined }),
      );
  const excepted = actsImplying(context.implied, exceptPowers).filter(({ also }) => !permitted(also));
  return stated.rule.alternatives ? withoutActs(context, stated.made, excepted) : stated.made;
};

/** Adds the restrictions that a rule with signers implies: a special clause, and approvals that bind other rules too. */
export const inferRestrictions = (context: Context, stated: Stated): void => {
  const siblings = context.familyOf(stated).filter((other) => other.rule.alternatives);
  readSpecialClause(context, stated, siblings);
  readNeeds(context, stated, siblings);
};
