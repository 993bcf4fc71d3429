import type { Fact, Restriction, Rule } from '../../../../quorum/contract.ts';
import type { Compiled } from '../../compile.ts';
import { paperIdOf } from '../../papers/attorneys.ts';
import { reachOf, targetsOf, type Way } from '../../reading/context.ts';
import { ownDebt } from '../../reading/implied-acts.ts';
import { overlaps } from '../../reading/wording.ts';
import { isEmpty, spanOf } from '../../terms.ts';
import { type ActsWait, type ClauseRef, clauseAt, type ProductWait } from '../doubt.ts';
import { rulesOf, type WaitContext, withAdded } from './additions.ts';

/** Makes a doubt about some orders a restriction, which the stricter reading or a reviewer's answer meets. */

/** The rule that all the holders of these roles meet together. It permits nothing. */
const ruleOfAll = (
  roles: readonly string[],
  { reach }: ActsWait,
  { id, prefix, version }: WaitContext,
): Rule => ({
  id: `${prefix}${id}/capital`,
  version,
  coverage: 'complete',
  onlyLimits: true,
  ...reach,
  alternatives: [{ id: 'a1', requires: roles.map((role) => ({ group: `${prefix}${role}`, min: 'all' })) }],
});

/** Returns the rules whose signers meet the stricter reading. */
const stricterRules = (compiled: Compiled, wait: ActsWait): Rule[] => {
  const { stricter } = wait;
  const referredTo = (refs: readonly ClauseRef[]): Rule[] =>
    refs.flatMap((ref) => rulesOf(compiled, clauseAt(compiled, ref)));
  const permissions = (): Rule[] =>
    compiled.rules.filter(
      (rule) => rule.alternatives && !rule.onlyLimits && rule.for === wait.for && overlaps(rule, wait.reach),
    );

  if (stricter && 'byLaws' in stricter) return permissions().filter(({ under }) => !under);
  if (stricter && 'without' in stricter) {
    const doubtful = referredTo(stricter.without);
    return permissions().filter((rule) => !doubtful.includes(rule));
  }
  if (!stricter || !('only' in stricter)) return [];

  // A procuração that takes the place of a special clause does so by either reading.
  const own = referredTo(stricter.only);
  const special = compiled.restrictions.find(({ id }) => id === `${own[0]?.id}/especial`);
  const inItsPlace = permissions().filter(
    ({ id, under }) => under && special?.metBy?.some(({ rule }) => rule === id),
  );
  return [...new Set([...own, ...inItsPlace])];
};

export const withActsWait = (compiled: Compiled, wait: ActsWait, context: WaitContext): Compiled => {
  const { company, prefix, version, question, path } = context;
  const { reach, stricter, instrument } = wait;
  if (isEmpty(spanOf(reach))) return compiled;

  const added = stricter && 'allOf' in stricter ? [ruleOfAll(stricter.allOf, wait, context)] : [];
  const rules = [...added, ...stricterRules(compiled, wait)];
  const approvals: Way[] =
    stricter && 'needs' in stricter ? [{ needs: stricter.needs.map((fact) => `${prefix}${fact}`) }] : [];
  const paper = instrument === undefined ? undefined : company.instruments?.[instrument];
  const ofOwnDebt: Fact = { id: `${prefix}${ownDebt.id}`, holds: null, text: ownDebt.text };

  // Holders are limited to the acts that their own rules name, so an act that implies one of these is not concerned.
  const targets = targetsOf(context, { written: { power: wait.beside ?? reach.power } }, reach).slice(
    0,
    paper ? 1 : undefined,
  );
  const restrictions = targets.map(
    ({ reach: acts, suffix, as, isConditional }): Restriction => ({
      id: `${prefix}${context.id}${suffix}`,
      version,
      kind: 'approval',
      ...acts,
      ...(wait.for && { for: wait.for }),
      ...(paper && { under: `${prefix}${paperIdOf(company, paper.id)}` }),
      metBy: [
        ...rules.map(({ id }) => ({ rule: id, ...(as && { as }) })),
        ...approvals,
        { needs: [question.id] },
        ...(isConditional ? [{ needs: [ofOwnDebt.id] }] : []),
      ],
    }),
  );

  const facts = [question, ...(targets.some(({ isConditional }) => isConditional) ? [ofOwnDebt] : [])];
  return withAdded(compiled, { rules: added, restrictions, facts }, path);
};

/** Repeats a rule's prohibitions and restrictions for another product. */
export const withProductWait = (compiled: Compiled, wait: ProductWait, context: WaitContext): Compiled => {
  const { question, path } = context;
  const products = [wait.product];
  const isOwn = ({ id }: { id: string }): boolean =>
    compiled.origins.rules.get(id)?.join() === `rules,${wait.rule}`;
  const copyId = (id: string): string => `${id}/${context.id}`;

  const own = compiled.rules.filter(isOwn);
  const rules = own
    .filter(({ alternatives }) => alternatives)
    .map((rule): Rule => ({ ...rule, id: copyId(rule.id), products, onlyLimits: true }));
  const copiedWay = (way: Way): Way =>
    way.rule && isOwn({ id: way.rule }) ? { ...way, rule: copyId(way.rule) } : way;

  const prohibitions = own
    .filter(({ effect }) => effect === 'forbid')
    .map(
      (rule): Restriction => ({
        id: rule.id,
        version: rule.version,
        kind: 'approval',
        ...reachOf(rule),
        ...(rule.for && { for: rule.for }),
        metBy: rule.unless ? [{ needs: rule.unless }] : [],
      }),
    );
  const restrictions = [...prohibitions, ...compiled.restrictions.filter(isOwn)].map(
    ({ metBy = [], ...restriction }): Restriction => ({
      ...restriction,
      id: copyId(restriction.id),
      products,
      metBy: [...metBy.map(copiedWay), { needs: [question.id] }],
    }),
  );
  return withAdded(compiled, { rules, restrictions, facts: [question] }, path);
};
