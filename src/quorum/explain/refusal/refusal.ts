import { withFullStop } from '../../../shared/written/sentence.ts';
import { inPlayOf, withGroups } from '../../engine/eligibility/in-play.ts';
import { amountOf, ruleApplies } from '../../engine/rule-scope.ts';
import { amountText, printable, sentence } from '../facts.ts';
import type { Presentation } from '../presentation-schema.ts';
import type { Remedy } from '../remedies.ts';
import { signerTexts } from '../rule-sentence.ts';
import { barredPairs, type Scene } from '../scene.ts';
import { type Cited, cureSentence, shortfallSentence, sourceWords, withThreshold } from './sentences.ts';
import { decisiveShortfall, type Shortfall, shortfallAmong } from './shortfall.ts';

// Explains why a company has no quorum: the headline gives the cause, and the first detail gives the remedy.

type Summary = Pick<Presentation, 'headline' | 'details'>;

const refusedApproval = (scene: Scene, rule: Cited, facts: readonly string[]): Summary => {
  const { refusal, all } = scene.say;
  const demand = withThreshold(scene, rule, all(facts.map(scene.fact)));

  return {
    headline: sentence(refusal.requires(sourceWords(scene, rule), demand, [refusal.refused])),
    details: [withFullStop(refusal.cure([refusal.approve]))],
  };
};

/**
 * Explains a rule that forbids the act for the party, or for a `company` that represents the party. Unconditional
 * prohibitions take priority over prohibitions that an approval could lift.
 */
const prohibition = (scene: Scene, company?: string): Summary | undefined => {
  const { input, say } = scene;
  const { rules, restrictions } = inPlayOf(input);
  const isRefused = (id: string): boolean => input.facts?.find((fact) => fact.id === id)?.holds === false;

  const forbidding = rules
    .filter(
      ({ effect, coverage, unless = [] }) =>
        effect === 'forbid' && coverage === 'complete' && (unless.length === 0 || unless.some(isRefused)),
    )
    .map((rule) => ({ rule, facts: rule.unless ?? [] }));
  const impossible = restrictions
    .filter(({ restriction, ways }) => ways.length === 0 && restriction.under === undefined)
    .map(({ restriction: rule }) => ({ rule, facts: (rule.metBy ?? []).flatMap(({ needs = [] }) => needs) }));

  const [found] = [...forbidding, ...impossible]
    .filter(({ rule }) => rule.for === company)
    .map(({ rule, facts }) => ({ rule, refused: [...new Set(facts.filter(isRefused))] }))
    .sort((one, other) => one.refused.length - other.refused.length);
  if (!found) return undefined;
  if (found.refused.length > 0) return refusedApproval(scene, found.rule, found.refused);

  const forbids = say.refusal.forbids(sourceWords(scene, found.rule, say.refusal.company));
  const text = printable(('text' in found.rule && found.rule.text) || '');
  return {
    headline: sentence(withThreshold(scene, found.rule, forbids)),
    details: [say.forbiddenDetail, ...(text ? [say.forbiddenText(text)] : [])],
  };
};

const ofShortfall = (scene: Scene, shortfall: Shortfall, remedies: readonly Remedy[]): Summary =>
  shortfall.refused.length > 0
    ? refusedApproval(scene, shortfall.rule, shortfall.refused)
    : { headline: shortfallSentence(scene, shortfall), details: [cureSentence(scene, shortfall, remedies)] };

/**
 * Explains that no rule covers the act. For a credit note (CCB), the text may point out that the power to sign loans
 * does not include issuing credit notes.
 */
const noRuleDetails = ({ say, input: { act, context, rules } }: Scene): string[] => {
  if (context?.permittedAct === 'sign_credit_contract') return [say.onlyLoans];
  const lacksCreditNotes = act.power === 'issue_credit_note' && rules.length === 0;
  return [say.noRuleDetail, ...(lacksCreditNotes ? [say.loanIsNoCreditNote] : [])];
};

/** Explains why no rule applies: the signers' powers have ended, the amount is over the limit, or no rule exists. */
const withoutRule = (scene: Scene): Summary => {
  const { input, say, words } = scene;
  const permissions = input.rules.filter(
    (rule) => rule.alternatives?.length && !rule.onlyLimits && !rule.for,
  );

  const atOtherTimes = permissions.filter((rule) => ruleApplies({ ...rule, from: null, to: null }, input));
  const lapsed = shortfallAmong(scene, withGroups(input, atOtherTimes));
  if (lapsed?.absent.some(({ cause }) => 'at' in cause)) return ofShortfall(scene, lapsed, []);

  const ceilingOf = ({ band }: Cited): number => band?.maxCents ?? Number.NaN;
  const [highest] = permissions
    .filter(({ band: _, ...rule }) => ruleApplies(rule, input))
    .filter((rule) => ceilingOf(rule) <= (amountOf(input.act) ?? 0))
    .sort((one, other) => ceilingOf(other) - ceilingOf(one));
  const alternative = highest?.alternatives?.[0];
  if (!highest || !alternative) return { headline: say.noRule, details: noRuleDetails(scene) };

  const signers = say.all(signerTexts(scene, alternative));
  const limit = words.money(ceilingOf(highest) - 1);
  const headline = say.refusal.onlyUpTo(sourceWords(scene, highest), signers, limit, amountText(scene) ?? '');
  return { headline: sentence(headline), details: noRuleDetails(scene) };
};

/**
 * Explains which signers are missing. If a missing signer is a company, looks for the cause in that company's rules.
 */
const missingSigners = (scene: Scene, remedies: readonly Remedy[], company?: string): Summary | undefined => {
  const shortfall = decisiveShortfall(scene, company);
  if (!shortfall) return undefined;

  const [first] = shortfall.absent;
  const holding =
    first?.cause.code === 'company_no_quorum' && company === undefined ? first.person : undefined;
  const inHolding = holding && (prohibition(scene, holding) ?? missingSigners(scene, remedies, holding));
  return inHolding || ofShortfall(scene, shortfall, remedies);
};

/**
 * Explains a refusal in which every role has enough people, but they may not sign together, such as an attorney and
 * their own sub-delegate.
 */
const withoutCombination = (scene: Scene, remedies: readonly Remedy[]): Summary => {
  const { say, output, rules } = scene;
  const details = [cureSentence(scene, {}, remedies)];
  if (output.verdict === 'quorum') return { headline: say.chosenNotEnough, details };

  const rule = rules.find((one) => one.for === undefined && one.alternatives?.length);
  const alternative = rule?.alternatives?.[0];
  if (!rule || !alternative) return withoutRule(scene);

  const demand = say.all(signerTexts(scene, alternative));
  return {
    headline: sentence(say.refusal.requires(sourceWords(scene, rule), demand, [say.refusal.noCombination])),
    details,
  };
};

/** Returns the cause of a company's refusal, and what would resolve it. */
export const refusalSummary = (scene: Scene, remedies: readonly Remedy[]): Summary => {
  const { say, input, output } = scene;
  if (input.context?.unknownCompany === true)
    return { headline: say.unknownCompany, details: [say.unknownCompanyDetail] };

  const forbidden = output.verdict === 'no_quorum' && prohibition(scene);
  if (forbidden) return forbidden;
  if (output.people.length === 0)
    return { headline: say.noRepresentatives, details: [say.noRepresentativesDetail] };
  if (output.reasons.includes('no_rule')) return withoutRule(scene);

  const [pair] = output.verdict === 'no_quorum' ? barredPairs(scene) : [];
  if (pair) {
    const [one = '', other = ''] = scene.names(pair);
    return { headline: say.barredPair(one, other), details: [say.barredPairDetail] };
  }
  return missingSigners(scene, remedies) ?? withoutCombination(scene, remedies);
};
