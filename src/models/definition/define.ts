import { ExpectedError } from '../../platform/errors.ts';
import { attributeOf } from './attributes.ts';
import {
  declarationSchema,
  fairnessGroupsOf,
  inputsOf,
  type KnockOut,
  knockOutsOf,
  type Model,
  type ModelDeclaration,
  protectedOf,
  type Variable,
} from './declaration.ts';
import { defineFeatures, featureErrors, featureNames } from './features.ts';

/**
 * Returns the forbidden word (a built-in sensitive attribute, or one of the definition's `barred` words) that
 * a variable name equals or contains between underscores, as `cpf_titular` contains `cpf`.
 */
export const barredWord = (variable: string, barred: readonly string[] = []): string | undefined => {
  const attribute = attributeOf(variable);
  return attribute?.isBarred ? attribute.word : barred.find((word) => `_${variable}_`.includes(`_${word}_`));
};

const usageError = (
  variable: Variable,
  { barred, onnx, weight, groups = [] }: ModelDeclaration,
): string | undefined => {
  if (groups.includes(variable.name)) return 'it is a group as well; groups are compared, never trained on';
  if (variable.name === weight) return 'it is the `weight` as well; a weight is never a variable';
  if (variable.outOfRange && variable.kind !== 'number') return '`outOfRange` is for numbers';
  if (onnx && variable.unknown === 'worst')
    return "an imported model has no bins, so `unknown` cannot be 'worst'";
  const word = barredWord(variable.name, barred);
  if (word === undefined || (variable.protected === false && variable.justification !== undefined))
    return undefined;
  return `${word} is barred. If this is a protected attribute, set \`protected: true\`; if not, set \`protected: false\` and a \`justification\``;
};

const binningError = ({ kind, bins, special, trend }: Variable): string | undefined => {
  if (special && kind !== 'number')
    return '`special` is for numbers; give a category its own bin with `bins`';
  if (special && new Set(special).size < special.length) return '`special` lists a code twice';
  if (!bins) return undefined;
  if (trend !== undefined && trend !== 'any')
    return 'manual `bins` are used as given, so they cannot have a `trend`';
  if (kind === 'number') {
    const isAscending = bins.every(
      (edge, at) => typeof edge === 'number' && (at === 0 || edge > Number(bins[at - 1])),
    );
    return isAscending ? undefined : 'expected `bins` to be ascending edges, such as [0, 30, 90]';
  }
  const values = bins.flat();
  const isPartition = bins.every(Array.isArray) && new Set(values).size === values.length;
  return isPartition
    ? undefined
    : "expected `bins` to be groups with each category once, such as [['a', 'b'], ['c']]";
};

const knockOutError = (
  rule: KnockOut,
  { variables, barred, customer }: ModelDeclaration,
): string | undefined => {
  const { field, below, above } = rule;
  const hasLimit = (below ?? above) !== undefined;
  if ([hasLimit, rule.in, rule.notIn].filter(Boolean).length !== 1) {
    return 'expected one condition: `below` and/or `above`, `in`, or `notIn`';
  }
  if (below !== undefined && above !== undefined && below > above) {
    return `every number is below ${below} or above ${above}; swap the two limits`;
  }

  const variable = variables[field];
  if (hasLimit && variable?.kind === 'category') {
    return `${field} is a category, so it has no limits; use \`in\` or \`notIn\``;
  }
  if (field === customer) {
    return `${field} only finds the customer; test a feature instead`;
  }

  const attribute = attributeOf(field);
  const word = barredWord(field, barred) ?? (attribute?.kind === 'protected' ? attribute.word : undefined);
  const isJustified = variable?.protected === false && variable.justification !== undefined;
  return word === undefined || isJustified
    ? undefined
    : `a rule may not decide by ${word}. If ${field} is something else, select it under another name`;
};

const segmentErrors = (declaration: ModelDeclaration): string[] =>
  (declaration.segments ?? []).flatMap((name) => {
    if (fairnessGroupsOf(declaration).includes(name) || attributeOf(name)?.kind === 'protected') {
      return `segments: ${name} must be checked for fairness, so list it only in \`groups\``;
    }
    return declaration.variables[name]?.kind === 'number'
      ? `segments: ${name} is a number; select its bands under another name`
      : [];
  });

const featureUseErrors = ({
  features = [],
  customer,
  variables,
  groups = [],
  segments = [],
}: ModelDeclaration): string[] => {
  if ((customer === undefined) !== (features.length === 0))
    return ['`features` and `customer` must be given together'];
  const names = featureNames(features);
  const isUsed = [...Object.keys(variables), ...groups, ...segments, ...names, 'proposta_id'].some(
    (name) => name === customer,
  );
  return [
    ...features.flatMap((each, at) => featureErrors(each).map((error) => `features.${at}.${error}`)),
    ...names
      .filter((name, at) => names.indexOf(name) < at)
      .map((name) => `features: ${name} is defined twice`),
    ...(new Set(features.map(({ keyType = 'cpf' }) => keyType)).size > 1
      ? ['features: expected one `keyType` for all tables']
      : []),
    ...(isUsed
      ? [`customer: ${customer} only finds the customer; it cannot be a variable, a group or the id`]
      : []),
  ];
};

/** The errors of a definition that fits the schema. */
export const errorsOf = (declaration: ModelDeclaration): string[] => {
  const inputs = inputsOf(declaration);
  const named = (variables: Variable[], check: (variable: Variable) => string | undefined): string[] =>
    variables.flatMap((variable) => {
      const error = check(variable);
      return error === undefined ? [] : [`variables.${variable.name}: ${error}`];
    });
  const { from, maxProbability } = declaration.approve;
  return [
    ...((from === undefined) === (maxProbability === undefined)
      ? ['approve: expected either `from` or `maxProbability`']
      : []),
    ...(inputs.length === 0 ? ['variables: expected at least one that is not protected'] : []),
    ...(declaration.defaultsKnownUntil !== undefined && declaration.contracts === undefined
      ? [
          'defaultsKnownUntil: it needs `contracts`; without them, leave `inadimplente` null until it is known',
        ]
      : []),
    ...featureUseErrors(declaration),
    ...segmentErrors(declaration),
    ...knockOutsOf(declaration).flatMap((rule) => {
      const error = knockOutError(rule, declaration);
      return error === undefined ? [] : [`knockOuts.${rule.name}: ${error}`];
    }),
    ...named(inputs, (variable) => usageError(variable, declaration)),
    ...named([...inputs, ...protectedOf(declaration)], binningError),
  ];
};

export const schemaErrors = (declaration: ModelDeclaration): string[] =>
  (declarationSchema.safeParse(declaration).error?.issues ?? []).map(
    ({ path, message }) => `${path.join('.') || 'the declaration'}: ${message}`,
  );

export const invalidModelText = (name: unknown, faults: readonly string[]): string =>
  `model ${String(name)} is not valid:\n${faults.map((fault) => `  ${fault}`).join('\n')}`;

type InPoints = { approve: { from: number } };

/**
 * Validates a credit model's definition. A model file exports the result as its default.
 * @throws ExpectedError listing every error
 */
export function defineModel(declaration: ModelDeclaration & InPoints): Model & InPoints;
export function defineModel(declaration: ModelDeclaration): Model;
export function defineModel(declaration: ModelDeclaration): Model {
  const { data } = declarationSchema.safeParse(declaration);
  const faults = data ? errorsOf(data) : schemaErrors(declaration);
  if (faults.length > 0 || !data) {
    throw new ExpectedError(invalidModelText(declaration?.name, faults));
  }
  return { ...data, checked: true };
}

/** The argument of a model file whose default export is a function: `export default (kit) => kit.defineModel({…})`. */
export const modelKit = { defineModel, defineFeatures } as const;

export type ModelKit = typeof modelKit;
