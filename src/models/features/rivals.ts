import { isDeepStrictEqual } from 'node:util';
import type { OnnxModel } from '../scorecard/onnx.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import { type Features, featureNames, featuresFor } from './declaration.ts';

type Defining = { readonly features?: readonly Features[] | undefined };

/** The parts of a model version that refer to its variables by name. */
export type Rival = Defining & { readonly card: Scorecard; readonly onnx?: OnnxModel };

/** The features of a version that another definition computes differently under the same name. */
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
 * Returns the declared features, substituting the version's own definition for any feature that it defines
 * differently.
 */
export const withFeaturesOf = (declared: readonly Features[], version: Defining): Features[] => {
  const own = redefinedFeatures(version, { features: declared });
  const kept = featureNames(declared).filter((name) => !own.includes(name));
  return [...featuresFor(declared, kept), ...featuresFor(version.features ?? [], own)];
};

/**
 * The prefix for the renamed features of a version under comparison. Declared names have no spaces, so it
 * cannot collide.
 */
const prefix = 'rival ';

/** The features that `asRival` renamed. */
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
  const { card, onnx, features = [] } = version;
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
    ...(onnx && { onnx: { ...onnx, inputs: onnx.inputs.map(renamed) } }),
  };
};
