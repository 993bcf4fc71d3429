import { isDeepStrictEqual } from 'node:util';
import { inputsOf, knockOutsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { type Features, featureNames, featuresFor } from '../definition/features.ts';
import type { Ruled } from '../knock-outs/rules.ts';
import { ruleColumn } from '../knock-outs/rules-sql.ts';
import type { OnnxModel } from '../scorecard/onnx.ts';

type Defining = { readonly features?: readonly Features[] | undefined };

/**
 * What is needed to score a model version for comparison with another: its features, scorecard and any ONNX
 * model. All of them refer to variables by name.
 */
export type Rival = Defining & Ruled & { readonly onnx?: OnnxModel };

/**
 * Returns the names of a model version's features that another model definition also has but computes
 * differently.
 */
export const redefinedFeatures = (
  { features = [] }: Defining,
  { features: others = [] }: Defining,
): string[] =>
  featureNames(features).filter(
    (name) =>
      featureNames(others).includes(name) &&
      !isDeepStrictEqual(featuresFor(features, [name]), featuresFor(others, [name])),
  );

/**
 * The prefix that keeps a compared model version's features apart from different features of the same name.
 * Declared names have no spaces, so a prefixed name cannot collide with one.
 */
const prefix = 'rival ';

/**
 * Returns the features of a compared model version that were renamed because the other model defines the same
 * names differently.
 */
export const rivalFeatures = ({ features = [] }: Defining): Features[] =>
  featuresFor(
    features,
    featureNames(features).filter((name) => name.startsWith(prefix)),
  );

/**
 * Prepares a model version to be scored alongside another model definition. Features that the two define
 * differently are renamed, so that each model is evaluated on the values it would use in production.
 */
export const asRival = <Version extends Rival>(version: Version, beside: Defining): Version => {
  const redefined = redefinedFeatures(version, beside);
  if (redefined.length === 0) return version;
  const { card, onnx, knockOuts, features = [] } = version;
  const rename = (name: string): string => (redefined.includes(name) ? prefix + name : name);
  const renamed = <Item extends { readonly variable: string }>(item: Item): Item => ({
    ...item,
    variable: rename(item.variable),
  });
  return {
    ...version,
    card: { ...card, characteristics: card.characteristics.map(renamed) },
    features: features.map((each) => ({
      ...each,
      values: Object.fromEntries(Object.entries(each.values).map(([name, value]) => [rename(name), value])),
    })),
    ...(knockOuts && { knockOuts: knockOuts.map((rule) => ({ ...rule, field: rename(rule.field) })) }),
    ...(onnx && { onnx: { ...onnx, inputs: onnx.inputs.map(renamed) } }),
  };
};

/** Whether a model definition reads every variable and rule's field of a version, and defines it in the same way. */
export const hasVariablesOf = (declaration: ModelDeclaration, version: Rival): boolean => {
  const { card, knockOuts = [] } = asRival(version, declaration);
  const tested = knockOutsOf(declaration).map(ruleColumn);

  return (
    knockOuts.every((rule) => tested.includes(ruleColumn(rule))) &&
    card.characteristics.every(({ variable, kind }) =>
      inputsOf(declaration).some((each) => each.name === variable && each.kind === kind),
    )
  );
};
