import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import {
  type Characteristic,
  isMeasured,
  type Scorecard,
  unknownPoints,
  type VariableKind,
} from './scorecard.ts';
import { fillerCodes, plausibleRange, unseenKinds } from './unseen-numbers.ts';

/**
 * Returns a SQL double with exactly this value. JavaScript's shortest decimal form parses back to the same
 * bits.
 */
export const doubleSql = (value: number): string => `CAST(${quoteText(String(value))} AS DOUBLE)`;

/**
 * Returns SQL that reads a column as the scorecard does: numbers as doubles, with NaN and infinities as
 * missing, and categories as text, so that 1 and "1" are the same.
 */
export const valueSql = (column: string, kind: VariableKind): string => {
  const name = quoteName(column);
  return kind === 'category'
    ? `CAST(${name} AS VARCHAR)`
    : `CASE WHEN isfinite(CAST(${name} AS DOUBLE)) THEN CAST(${name} AS DOUBLE) END`;
};

type Binned = Pick<
  Characteristic,
  'variable' | 'kind' | 'bins' | 'rare' | 'range' | 'spellings' | 'algorithm'
>;

/** Returns a SQL condition that a number is a run of nines, such as 9999 or -999. */
export const isFillerSql = (value: string): string =>
  `list_contains([${fillerCodes.join(', ')}]::DOUBLE[], abs(${value}))`;

/**
 * The result that a variable's generated SQL gives for each kind of input: a value in a bin (by bin index), a
 * rare category, an unknown category, and a number whose sign or "no record" code training did not see
 * (default: the result for the number's bin).
 */
type Results = {
  readonly bin: (at: number) => number;
  readonly rare: number;
  readonly unknown: number;
  readonly unseen?: number | undefined;
};

/**
 * Returns a SQL condition that a number has a sign, or is a filler code such as 9999, that training did not
 * see. The SQL equivalent of `isOfUnseenKind`.
 */
const unseenKindSql = (characteristic: Binned, value: string): string => {
  const { negative, positive, codesAbove, percentagesAbove } = unseenKinds(characteristic);
  const isCode = `abs(${value}) > ${doubleSql(codesAbove)} AND ${isFillerSql(value)}`;
  return [
    ...(negative ? [`${value} < 0`] : []),
    ...(positive ? [`${value} > 0`] : []),
    ...(percentagesAbove === undefined ? [] : [`${value} > ${doubleSql(percentagesAbove)}`]),
    `(${isCode})`,
  ].join(' OR ');
};

const numberSql = (characteristic: Binned, { bin: give, unseen }: Results): string => {
  const { variable, bins } = characteristic;
  const value = `CAST(${quoteName(variable)} AS DOUBLE)`;
  const codes = bins.flatMap((bin, at) =>
    'special' in bin ? [`WHEN ${value} = ${doubleSql(bin.special)} THEN ${give(at)}`] : [],
  );
  const kinds = unseen === undefined ? [] : [`WHEN ${unseenKindSql(characteristic, value)} THEN ${unseen}`];
  const ranges = bins.flatMap((bin, at) =>
    'upTo' in bin
      ? [`WHEN ${bin.upTo === null ? 'true' : `${value} <= ${doubleSql(bin.upTo)}`} THEN ${give(at)}`]
      : [],
  );
  return `CASE WHEN ${value} IS NULL OR NOT isfinite(${value}) THEN ${give(bins.length - 1)} ${[...codes, ...kinds, ...ranges].join(' ')} END`;
};

/**
 * Builds the lookup of a category. It casts to an enum, which is a hash lookup; DuckDB would plan each long
 * `IN` list as a join and run out of memory.
 */
const categorySql = ({ variable, bins, rare = [], spellings = [] }: Binned, results: Results): string => {
  const missing = results.bin(bins.length - 1);
  const byText = new Map(rare.map((text) => [text, results.rare]));
  for (const [at, bin] of bins.entries())
    for (const text of 'values' in bin ? bin.values : [])
      if (text !== null) byText.set(text, results.bin(at));
  for (const [text, category] of spellings)
    byText.set(text, category === null ? missing : (byText.get(category) ?? results.unknown));
  const value = `CAST(${quoteName(variable)} AS VARCHAR)`;
  // A SQL literal cannot contain U+0000, so a category with that character is left out and scores as unknown.
  const listed = [...byText].filter(([text]) => !text.includes('\0'));
  const code = `enum_code(TRY_CAST(${value} AS ENUM(${listed.map(([text]) => quoteText(text)).join(', ')})))`;
  const found =
    listed.length === 0 ? 'NULL' : `[${listed.map(([, result]) => result).join(', ')}][${code}::INT + 1]`;
  return `CASE WHEN ${value} IS NULL THEN ${missing} ELSE coalesce(${found}, ${results.unknown}) END`;
};

const lookupSql = (characteristic: Binned, results: Results): string =>
  (characteristic.kind === 'number' ? numberSql : categorySql)(characteristic, results);

const rareBin = ({ bins }: Binned): number =>
  bins.findIndex((bin) => 'values' in bin && bin.values.includes(null));

/**
 * Returns SQL for a value's bin index, or -1 for an unseen category if there is no bin of rare ones. The SQL
 * equivalent of `binOf`.
 */
export const binSql = (characteristic: Binned): string => {
  const rare = rareBin(characteristic);
  return lookupSql({ ...characteristic, rare: [] }, { bin: (at) => at, rare, unknown: rare });
};

/**
 * Returns a SQL condition that a variable's value is one that training did not see or measure. The SQL
 * equivalent of `isUnknown`.
 */
export const unknownSql = (characteristic: Binned): string => {
  const measured = characteristic.bins.map(isMeasured);
  const bin = (at: number): number => Number(!measured[at]);
  return `(${lookupSql(characteristic, { bin, rare: 0, unknown: 1, unseen: 1 })} = 1)`;
};

/** Returns a SQL condition that a number is far outside the training range. The SQL equivalent of `isOutOfRange`. */
export const outOfRangeSql = (characteristic: Binned): string => {
  const limits = plausibleRange(characteristic);
  if (!limits) return 'false';

  const value = valueSql(characteristic.variable, 'number');
  const conditions = [
    `${value} NOT BETWEEN ${doubleSql(limits.min)} AND ${doubleSql(limits.max)}`,
    ...characteristic.bins.flatMap((bin) =>
      'special' in bin ? `${value} <> ${doubleSql(bin.special)}` : [],
    ),
  ];
  return `coalesce(${conditions.join(' AND ')}, false)`;
};

/** Whether a row has no value, as SQL. */
export const missingSql = ({ variable, kind, spellings = [] }: Binned): string => {
  const blank = spellings.flatMap(([text, category]) =>
    category === null && !text.includes('\0') ? [quoteText(text)] : [],
  );
  const value = valueSql(variable, kind);
  return `(${value} IS NULL${blank.length === 0 ? '' : ` OR list_contains([${blank.join(', ')}], ${value})`})`;
};

/** Returns SQL for the points that a variable's value scores. The SQL equivalent of `pointsOf`. */
export const pointsSql = (characteristic: Characteristic): string => {
  const { bins } = characteristic;
  const fixed = unknownPoints(characteristic);
  const rare = bins[rareBin(characteristic)]?.points ?? 0;
  const points = bins.map((bin) => (isMeasured(bin) ? bin.points : (fixed ?? bin.points)));
  return lookupSql(characteristic, {
    bin: (at) => points[at] ?? 0,
    rare,
    unknown: fixed ?? rare,
    unseen: fixed,
  });
};

/** The score as SQL: the same whole number as `scoreOf`. */
export const scoreSql = ({ base, characteristics }: Scorecard): string =>
  [String(base), ...characteristics.map(pointsSql)].join(' + ');
