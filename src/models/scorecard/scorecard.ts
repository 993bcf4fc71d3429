import type { Algorithm } from './algorithm.ts';
import { type Band, peopleOf } from './counts.ts';
import { isOfUnseenKind, plausibleRange } from './unseen-numbers.ts';

export type VariableKind = 'number' | 'category';

/**
 * The values that a bin covers.
 * - `upTo`: numbers up to and including it that no earlier bin covers; null means no upper limit.
 * - `values`: categories; null stands for every category that was rare or absent in training.
 * - `special`: a numeric code, which belongs to no `upTo` bin.
 * - `missing`: no value; always the last bin.
 */
export type BinRange =
  | { readonly upTo: number | null }
  | { readonly values: readonly (string | null)[] }
  | { readonly special: number }
  | { readonly missing: true };

/** A bin with its training counts, weight of evidence, and points relative to the average applicant. */
export type Bin = Band & BinRange & { readonly woe: number; readonly points: number };

/** What happens to a value that training did not see: a person decides, or it scores as the worst bin or the average. */
export type UnknownPolicy = 'refer' | 'worst' | 'average';

export type Characteristic = {
  readonly variable: string;
  readonly kind: VariableKind;
  /** The regression coefficient of the weight of evidence, in log-odds of default. It is negative. */
  readonly weight: number;
  /** Information value. */
  readonly value: number;
  readonly bins: readonly Bin[];
  /**
   * How to treat a value that training did not see. Absent in scorecards from revisions 1 and 2 of the
   * training algorithm, where an unknown category scores as the rare ones do, or else as the average.
   */
  readonly unknown?: UnknownPolicy;
  /** The revision of the training algorithm, which decides how unknown values score. Absent before revision 4. */
  readonly algorithm?: Algorithm;
  /**
   * The rare categories: those that occur in the training data but are not listed in any bin. Absent in
   * scorecards from revisions 1 and 2 of the training algorithm.
   */
  readonly rare?: readonly string[];
  /**
   * The variable's lowest and highest value in the training data, excluding special codes. Absent in
   * scorecards from revisions 1 and 2 of the training algorithm.
   */
  readonly range?: readonly [min: number, max: number];
  /** Whether a number far outside `range` refers the application to a person. */
  readonly refersOutOfRange?: true;
  /**
   * Variant spellings, each with its category (null means missing). SQL needs them because it compares text
   * exactly.
   */
  readonly spellings?: readonly (readonly [text: string, category: string | null])[];
};

/**
 * A scorecard. The score is `base` plus the points of one bin per characteristic: an integer that is higher
 * for safer applicants.
 */
export type Scorecard = {
  readonly base: number;
  readonly characteristics: readonly Characteristic[];
};

/** An applicant's values by variable. Null or undefined means missing. */
export type Person = Readonly<Record<string, string | number | boolean | null | undefined>>;

/** A score, with the points that each variable contributes in `parts`. */
export type Scored = { readonly score: number; readonly parts: readonly Part[] };

export type Part = { readonly variable: string; readonly points: number };

/** The score scale: 600 points mean odds of 50 good to 1 bad, and every 20 points double the odds. */
export const pointsPerOdds = 20 / Math.LN2;

/** Converts the log-odds of default to whole points. */
export const pointsOfOdds = (odds: number): number => Math.round(600 - pointsPerOdds * (Math.log(50) + odds));

/**
 * Returns the index of a value's bin, or -1 for an unseen category if there is no bin of rare ones. `binSql`
 * is the SQL equivalent.
 */
export const binOf = ({ kind, bins }: Characteristic, value: Person[string]): number => {
  const isMissing =
    value === null || value === undefined || (kind === 'number' && !Number.isFinite(Number(value)));
  if (isMissing) return bins.length - 1;
  if (kind === 'number') {
    const special = bins.findIndex((bin) => 'special' in bin && bin.special === Number(value));
    if (special >= 0) return special;
    return bins.findIndex((bin) => 'upTo' in bin && (bin.upTo === null || Number(value) <= bin.upTo));
  }
  const named = bins.findIndex((bin) => 'values' in bin && bin.values.includes(String(value)));
  return named >= 0 ? named : bins.findIndex((bin) => 'values' in bin && bin.values.includes(null));
};

/** Returns the categories that are listed explicitly in a variable's bins. */
export const namedCategories = ({ bins }: Pick<Characteristic, 'bins'>): string[] =>
  bins.flatMap((bin) => ('values' in bin ? bin.values.filter((value) => value !== null) : []));

/**
 * Whether training measured a bin's risk. It did not if a manual bin was empty, or if a special code or
 * missing values were too rare.
 */
export const isMeasured = (bin: Bin): boolean =>
  'missing' in bin || 'special' in bin ? bin.woe !== 0 : peopleOf(bin) > 0;

/**
 * Whether a value is unknown to training: an unseen category, a number with an unseen sign or "no record"
 * code, or a value in a bin whose risk was not measured. `unknownSql` is the SQL equivalent.
 */
export const isUnknown = (characteristic: Characteristic, value: Person[string]): boolean => {
  const { kind, bins, rare = [] } = characteristic;
  const bin = bins[binOf(characteristic, value)];
  if (bin === undefined || !isMeasured(bin)) return true;
  if ('missing' in bin || 'special' in bin) return false;
  if (kind === 'number') return isOfUnseenKind(characteristic, Number(value));
  const text = String(value);
  return !namedCategories(characteristic).includes(text) && !rare.includes(text);
};

/** Whether a number, other than a special code, is far outside the training range. `outOfRangeSql` is the SQL equivalent. */
export const isOutOfRange = (characteristic: Characteristic, value: Person[string]): boolean => {
  const limits = plausibleRange(characteristic);
  const bin = characteristic.bins[binOf(characteristic, value)];
  if (!limits || !bin || !('upTo' in bin)) return false;

  return Number(value) < limits.min || Number(value) > limits.max;
};

/**
 * The points that the variable's policy gives an unknown value; undefined if the value gets the points of the
 * bin that it falls in.
 */
export const unknownPoints = ({ unknown, bins, algorithm }: Characteristic): number | undefined => {
  if (unknown === 'worst') return Math.min(...bins.map(({ points }) => points));
  return unknown === 'average' || algorithm !== undefined ? 0 : undefined;
};

export const pointsOf = (characteristic: Characteristic, value: Person[string]): number => {
  const fixed = unknownPoints(characteristic);
  if (fixed !== undefined && isUnknown(characteristic, value)) return fixed;
  return characteristic.bins[binOf(characteristic, value)]?.points ?? 0;
};

/** Returns an applicant's score and each characteristic's points, in scorecard order. */
export const scoreOf = (card: Scorecard, person: Person): Scored => {
  const parts = card.characteristics.map((each) => ({
    variable: each.variable,
    points: pointsOf(each, person[each.variable]),
  }));
  return { score: parts.reduce((total, { points }) => total + points, card.base), parts };
};

export type BinWords = {
  readonly missing: string;
  readonly others: string;
  readonly special: string;
  readonly all: string;
  readonly number?: (value: number) => string;
  /** What separates the two limits of a range. */
  readonly and?: string;
};

/** A computed ratio's edge may be 0.6000000000000001, which reads as 0.6. A fraction such as 7/48 needs all its digits. */
const readableEdge = (edge: number): number => {
  const rounded = Number(edge.toPrecision(15));
  return rounded === Number(edge.toPrecision(12)) ? rounded : edge;
};

/** The range of the bin `at` as text, such as `> 10, ≤ 20`. */
export const binLabel = (bins: readonly Bin[], at: number, words: BinWords): string => {
  const [before, bin] = [bins[at - 1], bins[at]];
  if (bin === undefined || 'missing' in bin) return words.missing;
  if ('special' in bin) return `${words.special} ${bin.special}`;
  if ('values' in bin) return bin.values.map((value) => value ?? `(${words.others})`).join(', ');

  const { number = String, and = ', ' } = words;
  const limits = [
    ...(before && 'upTo' in before ? [`> ${number(readableEdge(before.upTo ?? 0))}`] : []),
    ...(bin.upTo === null ? [] : [`≤ ${number(readableEdge(bin.upTo))}`]),
  ];
  return limits.join(and) || words.all;
};
