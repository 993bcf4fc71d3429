import { z } from 'zod';
import { ExpectedError } from '../../platform/errors.ts';

export const nameSchema = z
  .string()
  .regex(/^[a-z][a-z0-9_]{0,60}$/, 'expected lower-case letters, digits and _, beginning with a letter');

const column = z.string().min(1);
const days = z.int().min(1).max(36_500);
const constant = z.union([z.string(), z.number(), z.boolean()]);

const value = z.strictObject({
  /** The column to read from the customer's latest row. */
  latest: column.optional(),
  /** Instead of `latest`: an aggregate of `column` over the rows of a window. `count` needs no column. */
  aggregate: z.enum(['count', 'sum', 'avg', 'min', 'max']).optional(),
  column: column.optional(),
  /** The aggregation window: the day of the application and this many days before it, in São Paulo time. */
  days: days.optional(),
  /** Aggregates only the rows in which each of these columns has one of the values. */
  where: z.record(column, z.union([constant, z.array(constant).min(1)])).optional(),
  /** Overrides the table's `maxAgeDays`. */
  maxAgeDays: days.optional(),
});

/** Features of one lake table; see `docs/data/features.md`. */
export const featuresSchema = z.strictObject({
  table: z.string().regex(/^\w+\.\w+$/, 'expected a table such as silver.bureau'),
  /** The column with the customer's key. */
  key: column,
  /** A `cpf` (default) or `cnpj` matches with or without punctuation and leading zeros. An `id` matches as text. */
  keyType: z.enum(['cpf', 'cnpj', 'id']).optional(),
  /**
   * The column with the time at which a row became known to the bank. A date without a time means the end of
   * that day.
   */
  knownAt: column,
  /**
   * The column with a row's event time, which determines the latest row, its age and the windows it falls in.
   * Default: `knownAt`.
   */
  eventAt: column.optional(),
  /** If the customer's latest row is older than this, the values are missing. Required for `latest`. */
  maxAgeDays: days.optional(),
  values: z.record(nameSchema, value).refine((all) => Object.keys(all).length > 0, 'expected at least one'),
});

export type Features = z.output<typeof featuresSchema>;

export type FeatureValue = Features['values'][string];

/** The columns that a table's features are computed from, besides its key and time columns. */
export const valueColumns = ({ values }: Pick<Features, 'values'>): string[] => [
  ...new Set(
    Object.values(values).flatMap((each) =>
      [each.latest ?? each.column ?? [], Object.keys(each.where ?? {})].flat(),
    ),
  ),
];

export const featureNames = (all: readonly Features[] = []): string[] =>
  all.flatMap(({ values }) => Object.keys(values));

const valueError = (
  { latest, aggregate, column, days, where, maxAgeDays }: FeatureValue,
  table: Features,
): string | undefined => {
  if ((latest === undefined) === (aggregate === undefined)) return 'expected either `latest` or `aggregate`';
  if (latest !== undefined && (column ?? days ?? where) !== undefined)
    return '`column`, `days` and `where` are for aggregates';
  if (latest !== undefined)
    return (maxAgeDays ?? table.maxAgeDays) === undefined
      ? 'expected `maxAgeDays`, here or for the table'
      : undefined;
  if (days === undefined) return 'expected `days`, the length of the window';
  return aggregate !== 'count' && column === undefined
    ? `expected the \`column\` to ${aggregate}`
    : undefined;
};

/** Returns the errors in a feature declaration that the schema cannot detect. */
export const featureErrors = (features: Features): string[] => {
  const { key, knownAt, eventAt = knownAt, values } = features;
  const readsKey = [knownAt, eventAt, ...valueColumns(features)].some(
    (name) => name.toLowerCase() === key.toLowerCase(),
  );
  return [
    ...(readsKey ? [`key: ${key} only finds the customer; no value may read it`] : []),
    ...Object.entries(values).flatMap(([name, each]) => {
      const error = valueError(each, features);
      return error === undefined ? [] : [`values.${name}: ${error}`];
    }),
  ];
};

/**
 * Declares the features of a lake table, for the `features` of credit models.
 * @throws ExpectedError listing every error
 */
export const defineFeatures = (features: Features): Features => {
  const { success, data, error } = featuresSchema.safeParse(features);
  const faults = success
    ? featureErrors(data)
    : error.issues.map(({ path, message }) => `${path.join('.') || 'the declaration'}: ${message}`);
  if (data && faults.length === 0) return data;
  throw new ExpectedError(
    `the features of ${String(features?.table)} are not valid:\n${faults.map((fault) => `  ${fault}`).join('\n')}`,
  );
};

/** Filters feature declarations down to the tables and values that the given variables need. */
export const featuresFor = (all: readonly Features[], variables: readonly string[]): Features[] =>
  all
    .map((each) => ({
      ...each,
      values: Object.fromEntries(Object.entries(each.values).filter(([name]) => variables.includes(name))),
    }))
    .filter(({ values }) => Object.keys(values).length > 0);
