import { ExpectedError } from '../../platform/errors.ts';
import { attributeOf } from './attributes.ts';
import {
  declarationSchema,
  inputsOf,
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

const featureUseErrors = ({
  features = [],
  customer,
  variables,
  groups = [],
}: ModelDeclaration): string[] => {
  if ((customer === undefined) !== (features.length === 0))
    return ['`features` and `customer` must be given together'];
  const names = featureNames(features);
  const isUsed = [...Object.keys(variables), ...groups, ...names, 'proposta_id'].some(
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
    ...featureUseErrors(declaration),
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
