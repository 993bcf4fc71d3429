import type { AlternativeResult } from '../contract.ts';
import { ruleApplies } from '../engine/rule-scope.ts';
import { missingFactsByWay, printable } from './facts.ts';
import { namesIn } from './named-ids.ts';
import { isOutOfOffice } from './out-of-office.ts';
import type { Presentation } from './presentation-schema.ts';
import { alternativeOf, barredPairs, type Scene, type SignerScene } from './scene.ts';

type Summary = Pick<Presentation, 'headline' | 'details'>;
type Parts = Pick<Presentation, 'combinations' | 'people'>;

/** Maximum number of combinations that a headline spells out, so that it can be read at a glance. */
const maxNamed = 3;

/** First names, unless two people share one. */
const shortNames = (scene: Scene, ids: readonly string[]): string[] => {
  const first = (name: string): string => name.split(' ')[0] ?? name;
  const everybody = scene.input.people.map(({ id }) => first(scene.person(id)));
  return scene
    .names(ids)
    .map((name) =>
      name !== scene.say.unnamed && everybody.filter((one) => one === first(name)).length === 1
        ? first(name)
        : name,
    );
};

/** People who are in every combination. */
const indispensable = ({ coalitions, remaining }: SignerScene): string[] => {
  const [first = []] = coalitions.minimal;
  return coalitions.totalExact && coalitions.total === coalitions.minimal.length
    ? first.filter((id) => coalitions.minimal.every((set) => set.includes(id)))
    : remaining.indispensable;
};

export const whoSigns = (scene: SignerScene, combinations: Parts['combinations']): string => {
  const { say, names, coalitions } = scene;
  const sets = combinations.map(({ people }) => people);
  const shared = indispensable(scene);
  if (coalitions.total > Math.min(maxNamed, sets.length) || !coalitions.totalExact) {
    const total = coalitions.totalExact ? String(coalitions.total) : say.atLeast(coalitions.total);
    return shared.length > 0 ? say.signWithOthers(names(shared), total) : say.manyCombinations(total);
  }
  if (sets.length === 1) return say.signTogether(names(sets.flat()));
  if (shared.length > 0)
    return say.signWith(
      names(shared),
      sets.map((set) => names(set.filter((id) => !shared.includes(id)))),
    );
  return sets.every(({ length }) => length === 1)
    ? say.anyAlone(names(sets.flat()))
    : say.anyOf(combinations.map(({ text }) => text));
};

const withQuorum = (scene: Scene, parts: Parts): Summary => {
  const needed = scene.coalitions.total > 1 ? indispensable(scene) : [];
  return {
    headline: whoSigns(scene, parts.combinations),
    details: needed.length > 0 ? [scene.say.indispensable(shortNames(scene, needed))] : [],
  };
};

const shortfall = ({ missing }: AlternativeResult): number =>
  missing.reduce((sum, { have, need }) => sum + need - have, 0);

/** Describes why the alternative that is closest to being satisfied fails. */
const obstacle = (scene: Scene, { people }: Parts): string => {
  const { say, input, output } = scene;
  const distance = (result: AlternativeResult): number => shortfall(result) + result.causes.length;
  const [nearest] = output.alternatives.toSorted((one, other) => distance(one) - distance(other));
  const alternative = nearest && alternativeOf(scene, nearest);
  if (!nearest || !alternative) return say.notEnough;
  if (nearest.causes.includes('restricted')) return say.restricted;

  const refused = (alternative.needs ?? []).filter((id) =>
    input.facts?.some((fact) => fact.id === id && fact.holds === false),
  );
  if (refused.length > 0) return say.factRefused(refused.map(scene.fact));
  const absent = people.filter(
    ({ id, standing }) => alternative.mandatory?.includes(id) && ['blocked', 'uncertain'].includes(standing),
  );
  if (absent.length > 0) return say.mandatoryMissing(absent.map(({ name }) => name));
  const groups = nearest.missing.map(({ group }) => group);
  if (alternative.requires?.some(({ group, by }) => by === 'weight' && groups.includes(group)))
    return say.capitalMissing;
  if (groups.length > 0) return say.signaturesMissing(shortfall(nearest), groups.map(scene.group));
  return nearest.causes.includes('overlap') ? say.overlap : say.notEnough;
};

/**
 * Returns the approvals recorded as refused (`context.approvals`) that keep the act forbidden, or that fail
 * an alternative which has enough signers.
 */
const decisiveRefusals = (scene: Scene): string[] => {
  const { input, output } = scene;
  const recorded = Array.isArray(input.context?.approvals) ? input.context.approvals : [];
  const refused = (facts: readonly string[]): string[] =>
    facts.filter((id) => recorded.some((one) => one?.fact === id && one.holds === false));
  const prohibitions = input.rules.filter(
    (rule) => rule.effect === 'forbid' && rule.for === undefined && ruleApplies(rule, input),
  );
  if (output.reasons.includes('forbidden'))
    return prohibitions.every(({ unless }) => unless) ? refused(namesIn(prohibitions, ['unless'])) : [];
  const complete = output.alternatives.filter(({ missing }) => missing.length === 0);
  return refused(
    namesIn(
      complete.map((result) => alternativeOf(scene, result)),
      ['needs'],
    ),
  );
};

/** Other sources than an `allow` do not say whether the company may borrow, so their refusal of a CCB only suggests it. */
const noRuleDetails = ({ say, input: { act, context, rules } }: Scene): string[] => {
  if (context?.permittedAct === 'sign_credit_contract') return [say.onlyLoans];
  const lacksCreditNotes = act.power === 'issue_credit_note' && rules.length === 0;
  return [say.noRuleDetail, ...(lacksCreditNotes ? [say.loanIsNoCreditNote] : [])];
};

const withoutQuorum = (scene: Scene, parts: Parts): Summary => {
  const { say, input, output } = scene;
  if (output.verdict === 'quorum') return { headline: say.chosenNotEnough, details: [] };
  if (input.context?.unknownCompany === true)
    return { headline: say.unknownCompany, details: [say.unknownCompanyDetail] };
  const refusals = decisiveRefusals(scene);
  if (refusals.length > 0)
    return { headline: say.approvalRefused(refusals.map(scene.fact)), details: [say.approvalRefusedDetail] };
  if (output.reasons.includes('forbidden'))
    return { headline: say.forbidden, details: [say.forbiddenDetail] };
  if (output.people.length === 0)
    return { headline: say.noRepresentatives, details: [say.noRepresentativesDetail] };
  if (output.reasons.includes('no_rule')) return { headline: say.noRule, details: noRuleDetails(scene) };
  const [pair] = barredPairs(scene);
  if (pair) {
    const [one = '', other = ''] = shortNames(scene, pair);
    return { headline: say.barredPair(one, other), details: [say.barredPairDetail] };
  }
  const able = parts.people.filter(({ standing }) => standing === 'eligible').map(({ name }) => name);
  if (able.length === 0) {
    const isVacant = output.people.every(({ id }) => isOutOfOffice(input, output, id));
    return { headline: isVacant ? say.nobodyInOffice : say.nobody, details: [] };
  }
  return { headline: obstacle(scene, parts), details: able.length > 5 ? [] : [say.onlyThese(able)] };
};

/** Summarises the information that an undetermined decision still needs. */
export const pendingSummary = (scene: Scene): Summary => {
  const { say, output } = scene;
  const has = (reason: (typeof output.reasons)[number]): boolean => output.reasons.includes(reason);
  const isRegistryDown =
    has('uncertain_people') &&
    output.people.some(({ reasons }) => reasons.some(({ code }) => code === 'operator_unknown'));
  if (has('source_unavailable') || isRegistryDown)
    return { headline: say.sourceUnavailable, details: [say.technicalFailure] };
  const details = [say.notARefusal];
  if (output.verdict === 'quorum') return { headline: say.chosenNeedReview, details };
  const power = scene.input.context?.unknownGuarantorPower;
  if (typeof power === 'string' && has('unread_restriction'))
    return { headline: say.unknownGuarantorPower(printable(power)), details };
  if (has('facts_missing'))
    return {
      headline: say.factsMissing(missingFactsByWay(scene).map((ids) => ids.map(scene.fact))),
      details,
    };
  if (has('unread_rule') || has('unread_restriction')) return { headline: say.unreadRule, details };
  return { headline: has('uncertain_people') ? say.uncertainPeople : say.tooComplex, details };
};

/** The headline of a company's decision, and the sentences that follow it. */
export const companySummary = (scene: Scene, parts: Parts): Summary => {
  if (scene.verdict === 'quorum') return withQuorum(scene, parts);
  return scene.verdict === 'no_quorum' ? withoutQuorum(scene, parts) : pendingSummary(scene);
};
