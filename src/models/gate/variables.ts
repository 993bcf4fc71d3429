import { attributeOf } from '../definition/attributes.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { type Features, featureNames, featuresFor, valueColumns } from '../features/declaration.ts';
import { peopleOf } from '../scorecard/counts.ts';
import type { Characteristic } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Evaluation } from '../training/evaluation.ts';

// These limits are judgement calls, set well above the values that credit application data usually reach.
const maxInformationValue = 2;
const maxAuc = 0.97;
const maxCorrelation = 0.95;

const leakEvidence = ({ value, bins }: Characteristic): string | undefined => {
  if (value > maxInformationValue) return `IV ${value.toFixed(1)}`;
  const isCertain = bins.some((bin) => bin.bad >= 30 && bin.bad / peopleOf(bin) >= 0.97);
  return isCertain ? 'nearly everybody in one bin defaulted' : undefined;
};

/**
 * Whether the name of a variable, or of a column that it is computed from, suggests a protected attribute.
 */
const looksProtected = (variable: string, features: readonly Features[]): boolean =>
  [variable, ...featuresFor(features, [variable]).flatMap(valueColumns)].some(
    (name) => attributeOf(name.toLowerCase())?.kind === 'protected',
  );

/**
 * Returns the gate's objections to a version's variables: those that leak the outcome, identify people, or
 * are duplicated, protected, empty or unlabelled.
 */
export const variableObjections = (
  { card, algorithm = 1 }: Artefact,
  { variables, features = [] }: Pick<ModelDeclaration, 'variables' | 'features'>,
  { auc, diagnostics, candidates = [] }: Evaluation,
): string[] => {
  const objections: string[] = [];
  for (const each of card.characteristics) {
    const { variable } = each;
    const declared = variables[variable];
    const isJustified = declared?.justification !== undefined;
    const leak = leakEvidence(each);
    if (diagnostics?.identifiers.includes(variable) && !isJustified)
      objections.push(`${variable} looks like an identifier: remove it, or give a \`justification\``);
    else if (leak && !isJustified)
      objections.push(
        `${variable} predicts too well (${leak}), as a column filled in after the default does: remove it, or give a \`justification\``,
      );
    if (looksProtected(variable, features) && !(isJustified && declared.protected === false))
      objections.push(
        `${variable} looks like a protected attribute: set \`protected: true\`, or \`protected: false\` and a \`justification\``,
      );
  }
  if (auc !== null && auc > maxAuc && !card.characteristics.some(leakEvidence))
    objections.push(
      `its AUC of ${auc.toFixed(3)} is too high for a credit model: check the variables for leakage`,
    );
  for (const { variables: pair, value } of diagnostics?.regression?.correlations ?? [])
    if (Math.abs(value) > maxCorrelation)
      objections.push(
        `${pair.join(' and ')} are duplicates (correlation ${value.toFixed(2)}): remove one of them`,
      );
  for (const { variable, excluded } of candidates)
    if (excluded === 'empty')
      objections.push(`${variable} is empty in every row: check the keys of its join, or remove it`);
    // A count or sum feature that matches no row is zero rather than null, so a join on the wrong key shows
    // up as a constant variable.
    else if (excluded === 'constant' && featureNames(features).includes(variable))
      objections.push(
        `${variable} has the same value in every row: check its key, dates and \`where\`, or remove it`,
      );
  const unlabelled = card.characteristics
    .map(({ variable }) => variable)
    .filter((name) => variables[name]?.reason === name);
  if (algorithm > 2 && unlabelled.length > 0)
    objections.push(
      `applicants would be given column names as reasons: write the \`reason\` of ${unlabelled.join(', ')}`,
    );
  return objections;
};
