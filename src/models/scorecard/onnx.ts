import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import {
  isUnknown,
  type Person,
  pointsOfOdds,
  type Scorecard,
  type Scored,
  type VariableKind,
} from './scorecard.ts';

/** An externally trained model in ONNX format. */
export type OnnxModel = {
  /** The file in Base64. */
  readonly file: string;
  /** The input variables, in the model's order. */
  readonly inputs: readonly { readonly variable: string; readonly kind: VariableKind }[];
  /** A typical value of each variable: the median of a number, or the most frequent category. */
  readonly usual: Person;
  /** The last application day in the model's training data. */
  readonly learnedUntil: string;
};

type Tensor = { readonly data: ArrayLike<unknown>; readonly dims: readonly number[] };
type Described = { readonly name: string; readonly isTensor: boolean; readonly type?: string };

/** The subset of `onnxruntime-node` that is used. It is declared here because the package is optional. */
export type OnnxRuntime = {
  readonly Tensor: new (
    type: string,
    data: Float32Array | Float64Array | string[],
    dims: readonly number[],
  ) => Tensor;
  readonly InferenceSession: {
    readonly create: (
      file: Uint8Array,
      options: object,
    ) => Promise<{
      readonly inputMetadata: readonly Described[];
      readonly outputMetadata: readonly Described[];
      readonly run: (inputs: Record<string, Tensor>, outputs: string[]) => Promise<Record<string, Tensor>>;
    }>;
  };
};

/** Scores a batch of applicants, in whole points on the scorecard scale. */
export type ScorePeople = (people: readonly Person[]) => Promise<number[]>;

const packageName = 'onnxruntime-node';

/**
 * Loads the optional ONNX runtime.
 * @throws ExpectedError if it is not installed
 */
const loadRuntime = async (): Promise<OnnxRuntime> => {
  try {
    return (await import(packageName)) as OnnxRuntime;
  } catch (error) {
    throw new ExpectedError(
      `ONNX models need the package ${packageName}, which cannot be loaded. Run \`npm ` +
        `install --no-save ${packageName}\` where Lastro is installed ` +
        `(${error instanceof Error ? error.message.split('\n')[0] : String(error)})`,
      1,
    );
  }
};

/**
 * Returns the names of a model's inputs, in order.
 * @throws ExpectedError if the runtime is not installed
 */
export const onnxInputNames = async (file: string): Promise<string[]> => {
  const { InferenceSession } = await loadRuntime();
  const { inputMetadata } = await InferenceSession.create(Buffer.from(file, 'base64'), {});
  return inputMetadata.map(({ name }) => name);
};

/** Converts a missing value to NaN, as tree libraries expect. */
const numberOf = (value: Person[string]): number =>
  value === null || value === undefined ? Number.NaN : Number(value);
const textOf = (value: Person[string]): string =>
  value === null || value === undefined ? '' : String(value);

/** Probabilities are clamped this far from 0 and 1, where the log-odds would be infinite. */
const minProbability = 1e-6;

const pointsOfChance = (chance: number): number => {
  const bounded = Math.min(1 - minProbability, Math.max(minProbability, chance));
  return pointsOfOdds(Math.log(bounded / (1 - bounded)));
};

/**
 * Opens an ONNX model. Its input is one tensor with all variables, or one tensor per variable. Its output is
 * the probability of default, alone or as the second of two class probabilities.
 * @throws ExpectedError if the runtime is not installed, or the model has other inputs or outputs
 */
export const openOnnx = async (
  { file, inputs }: Pick<OnnxModel, 'file' | 'inputs'>,
  runtime?: OnnxRuntime,
): Promise<ScorePeople> => {
  const { InferenceSession, Tensor } = runtime ?? (await loadRuntime());
  // Use one thread to keep scores reproducible, because floating-point sums depend on the order of addition.
  const session = await InferenceSession.create(Buffer.from(file, 'base64'), {
    intraOpNumThreads: 1,
    interOpNumThreads: 1,
  });
  const given = session.inputMetadata;
  const shown = given.map(({ name, type }) => `${name} (${type})`).join(', ');
  if (given.length !== 1 && given.length !== inputs.length)
    throw new ExpectedError(
      `expected an ONNX model with one input, or one for each of the ${plainCount(inputs.length, 'variable')}, found ${shown}`,
    );
  const other = given.find(({ type = '' }) => !['float32', 'float64', 'string'].includes(type));
  if (other)
    throw new ExpectedError(
      'expected inputs of type float, double or string, which can represent missing ' +
        `values, found ${shown}; export the model with these types`,
    );
  const output = session.outputMetadata.find(
    ({ isTensor, type }) => isTensor && (type === 'float32' || type === 'float64'),
  );
  if (!output)
    throw new ExpectedError(
      'the ONNX model has no tensor output with probabilities; in scikit-learn, export it with options={"zipmap": False}',
    );
  const tensorOf = (
    people: readonly Person[],
    read: OnnxModel['inputs'],
    type: string | undefined,
  ): Tensor => {
    const values = people.flatMap((person) => read.map(({ variable }) => person[variable]));
    const dims = [people.length, read.length];
    if (type === 'string') return new Tensor(type, values.map(textOf), dims);
    const numbers = values.map(numberOf);
    return type === 'float64'
      ? new Tensor(type, Float64Array.from(numbers), dims)
      : new Tensor('float32', Float32Array.from(numbers), dims);
  };
  return async (people) => {
    const tensors = given.map(({ name, type }, at) => {
      const read = given.length === inputs.length ? inputs.slice(at, at + 1) : inputs;
      return [name, tensorOf(people, read, type)];
    });
    const answer = (await session.run(Object.fromEntries(tensors), [output.name]))[output.name];
    const width = (answer?.data.length ?? 0) / people.length;
    if (width !== 1 && width !== 2)
      throw new ExpectedError(
        `expected one default probability or two class probabilities per applicant, found ${plainCount(width, 'value')} in ${output.name}`,
      );
    return people.map((_, at) => pointsOfChance(Number(answer?.data[(at + 1) * width - 1])));
  };
};

/**
 * Replaces each of an applicant's unknown values with the variable's typical value, if the variable has a
 * policy for unknown values. An ONNX model has no bin that scores as the average, and a linear model gives no
 * probability for a missing value.
 */
export const withUsualValues = (
  { usual }: Pick<OnnxModel, 'usual'>,
  card: Scorecard,
  person: Person,
): Person => {
  const unknown = card.characteristics.filter(
    (each) => each.unknown && isUnknown(each, person[each.variable]),
  );
  return { ...person, ...Object.fromEntries(unknown.map(({ variable }) => [variable, usual[variable]])) };
};

/** The opened models, cached for as long as their version stays in memory. */
const opened = new WeakMap<OnnxModel, Promise<ScorePeople>>();

export const scorePeopleBy = (model: OnnxModel): Promise<ScorePeople> => {
  const known = opened.get(model) ?? openOnnx(model);
  opened.set(model, known);
  known.catch(() => opened.delete(model));
  return known;
};

/**
 * Scores one applicant. The model has no additive points, so each variable's contribution is the score
 * difference from replacing it with its typical value. The contributions do not sum to the score.
 */
export const scoreByOnnx = async (model: OnnxModel, person: Person): Promise<Scored> => {
  const changed = model.inputs.map(({ variable }) => ({ ...person, [variable]: model.usual[variable] }));
  const [score = 0, ...others] = await (await scorePeopleBy(model))([person, ...changed]);
  return {
    score,
    parts: model.inputs.map(({ variable }, at) => ({ variable, points: score - (others[at] ?? score) })),
  };
};
