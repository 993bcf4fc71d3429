import { attributeOf } from '../definition/attributes.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { type Features, featureNames, featuresFor, valueColumns } from '../definition/features.ts';
import { labelOf } from '../definition/scaffold.ts';
import {
  hasBinOfDefaults,
  hasBinWithoutDefaults,
  maxInformationValue,
  mayLeak,
  minExpectedDefaults,
} from '../scorecard/leak.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Evaluation } from '../training/evaluation.ts';
import type { Objection } from '../versions/objection-wording.ts';
import type { GateNotice } from './notices.ts';

// These limits are judgement calls, set well above the values that credit application data usually reach.
const maxAuc = 0.97;
const maxCorrelation = 0.95;

/**
 * Whether the name of a variable, or of a column that it is computed from, suggests a protected attribute.
 */
const looksProtected = (variable: string, features: readonly Features[]): boolean =>
  [variable, ...featuresFor(features, [variable]).flatMap(valueColumns)].some(
    (name) => attributeOf(name.toLowerCase())?.kind === 'protected',
  );

/**
 * Returns the gate's objections to a version's variables: those that leak the outcome, mark refusals, identify people, or
 * are protected, and features that match no row.
 */
export const variableObjections = (
  { card }: Artefact,
  { variables, features = [] }: Pick<ModelDeclaration, 'variables' | 'features'>,
  evaluation: Evaluation,
): Objection[] => {
  const {
    auc,
    people,
    bad,
    diagnostics,
    candidates = [],
    closedGaps = [],
    filledLater = [],
    refusedAsRepaid = 0,
  } = evaluation;
  const objections: Objection[] = [];
  for (const each of card.characteristics) {
    const { variable: subject, value } = each;
    const declared = variables[subject];
    const isJustified = declared?.justification !== undefined;

    if (diagnostics?.identifiers.includes(subject) && !isJustified)
      objections.push({ code: 'identifier', subject });
    else if (hasBinWithoutDefaults(each, bad) && !isJustified && !hasBinOfDefaults(each))
      objections.push({ code: 'no-defaults', subject });
    else if (mayLeak(each) && !isJustified)
      objections.push({ code: 'leak', subject, iv: value > maxInformationValue ? value : null });
    if (looksProtected(subject, features) && !(isJustified && declared.protected === false))
      objections.push({ code: 'protected', subject });
  }

  for (const gap of closedGaps.filter(({ subject }) => variables[subject]?.justification === undefined)) {
    objections.push({ code: 'closed-gap', ...gap });
  }
  if ((refusedAsRepaid * bad) / people >= minExpectedDefaults) {
    objections.push({ code: 'refused-as-repaid', applications: refusedAsRepaid });
  }

  if (auc !== null && auc > maxAuc && !card.characteristics.some(mayLeak))
    objections.push({ code: 'high-auc', auc });

  // A count or sum that matches no row is zero rather than null, so a join on the wrong key may also give a constant.
  for (const { variable: subject, excluded } of candidates.filter(
    ({ variable }) => !filledLater.includes(variable),
  ))
    if ((excluded === 'empty' || excluded === 'constant') && featureNames(features).includes(subject))
      objections.push({ code: excluded, subject });

  return objections;
};

/**
 * Returns the variables whose `reason` is their name, or still the label that `lastro model new` made of it. A person
 * may write the same label, as `Idade` for `idade`, so it counts only beside the proposed `source`, which is the table.
 * A single word does not count once any label has been edited.
 */
const unlabelledVariables = (
  { characteristics }: Artefact['card'],
  { variables, applications }: Pick<ModelDeclaration, 'variables' | 'applications'>,
): string[] => {
  const isReviewed = Object.entries(variables).some(([name, { reason }]) => reason !== labelOf(name));

  const isUnlabelled = (name: string): boolean => {
    const { reason, source } = variables[name] ?? {};
    const isProposed = reason === labelOf(name) && applications.includes(`FROM ${source}`);
    return reason === name || (isProposed && !(isReviewed && /^[a-z]+$/.test(name)));
  };
  return characteristics.map(({ variable }) => variable).filter(isUnlabelled);
};

/** Returns what deserves a look but does not prevent a promotion: duplicate, empty and unlabelled variables. */
export const variableNotices = (
  { card }: Artefact,
  { variables, features, applications }: Pick<ModelDeclaration, 'variables' | 'features' | 'applications'>,
  { diagnostics, candidates = [], filledLater = [] }: Evaluation,
): GateNotice[] => {
  const notices: GateNotice[] = [];
  for (const { variables: pair, value } of diagnostics?.regression?.correlations ?? [])
    if (Math.abs(value) > maxCorrelation)
      notices.push({ code: 'duplicates', variables: pair, correlation: value });

  for (const { variable: subject, excluded } of candidates)
    if (filledLater.includes(subject)) notices.push({ code: 'filled-later', subject });
    else if (excluded === 'empty' && !featureNames(features).includes(subject))
      notices.push({ code: 'empty', subject });

  const unlabelled = unlabelledVariables(card, { variables, applications });
  return unlabelled.length > 0 ? [...notices, { code: 'labels', variables: unlabelled }] : notices;
};
