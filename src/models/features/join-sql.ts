// The one definition of a feature's value. Training, batch scoring and single decisions all run this SQL.

import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type Features, type FeatureValue, valueColumns } from '../definition/features.ts';
import { foldSql } from '../scorecard/spelling.ts';
import { keySql } from './key-sql.ts';

/** A feature table's customer key, time and value columns as a SQL relation, with the type of each column. */
export type FeatureSource = {
  readonly features: Features;
  readonly relation: string;
  readonly columns: ReadonlyMap<string, string>;
};

const zone = "'America/Sao_Paulo'";

/**
 * Builds the lake query for a feature table. It selects `_cliente` (customer key), `_conhecido` (`knownAt`),
 * `_evento` (`eventAt`) and the columns that the features are computed from.
 */
export const sourceSql = (features: Features): string => {
  const { table, key, knownAt, eventAt = knownAt } = features;
  const columns = [
    `${keySql(quoteName(key), features)} AS _cliente`,
    // This column is always null, and only exposes the key's original type.
    `CASE WHEN false THEN ${quoteName(key)} END AS _tipo_chave`,
    `${quoteName(knownAt)} AS _conhecido`,
    `${quoteName(eventAt)} AS _evento`,
    ...valueColumns(features).map((name) => `${quoteName(name)} AS ${quoteName(name)}`),
  ];
  return `SELECT ${columns.join(', ')} FROM ${table.split('.').map(quoteName).join('.')}`;
};

const numeric = /INT|DOUBLE|FLOAT|DECIMAL/;
const textual = /^(VARCHAR|UUID|DATE)$/;
const withZone = 'TIMESTAMP WITH TIME ZONE';

/**
 * Validates the column types of a feature table.
 * @throws ExpectedError if a column's type does not suit its use
 */
export const requireTypes = ({ features, columns }: FeatureSource): void => {
  const { table, key, knownAt, eventAt = knownAt, values } = features;
  const expect = (name: string, type = '', pattern: RegExp, what: string): void => {
    if (!pattern.test(type))
      throw new ExpectedError(
        `${table}: expected ${name} to be ${what}, found ${type}; cast it in a SQL model`,
      );
  };
  expect(
    key,
    columns.get('_tipo_chave'),
    /^(VARCHAR|U?(BIG|HUGE)?INT(EGER)?|UUID|DECIMAL\(\d+,0\))$/,
    'text or a whole number',
  );
  expect(knownAt, columns.get('_conhecido'), /^(DATE|TIMESTAMP)/, 'a date or a timestamp');
  expect(eventAt, columns.get('_evento'), /^(DATE|TIMESTAMP)/, 'a date or a timestamp');
  for (const { aggregate, column } of Object.values(values))
    if (column !== undefined && aggregate !== 'count')
      expect(column, columns.get(column), numeric, 'a number');
  for (const [name, listed] of Object.values(values).flatMap(({ where = {} }) => Object.entries(where)))
    for (const each of [listed].flat()) {
      const pattern = typeof each === 'number' ? numeric : typeof each === 'string' ? textual : /^BOOLEAN$/;
      expect(name, columns.get(name), pattern, `comparable with ${JSON.stringify(each)}`);
    }
};

/**
 * Returns SQL that converts a date or timestamp column, such as an application's date, to a timestamp with
 * time zone. A date means the start of that day, and a time without a zone is São Paulo's.
 */
export const instantSql = (column: string, type: string): string =>
  type === withZone ? column : `(CAST(${column} AS TIMESTAMP) AT TIME ZONE ${zone})`;

/** Returns the feature table's rows with each null `eventAt` replaced by the row's `knownAt`. */
export const withEventTimes = (source: FeatureSource): FeatureSource => {
  const { features, relation, columns } = source;
  if (features.eventAt === undefined) return source;
  const [type, known] = [columns.get('_evento'), instantSql('_conhecido', columns.get('_conhecido') ?? '')];
  const fallback = type === withZone ? known : `CAST(${known} AT TIME ZONE ${zone} AS ${type})`;
  return {
    ...source,
    relation: `(SELECT * REPLACE (coalesce(_evento, ${fallback}) AS _evento) FROM ${relation})`,
  };
};

/** The age in days beyond which a row affects none of a table's features. */
const longestWindow = ({ values, maxAgeDays: tableAge = 0 }: Features): number =>
  Math.max(...Object.values(values).flatMap(({ days = 0, maxAgeDays = tableAge }) => [days, maxAgeDays]));

/**
 * Builds the SQL conditions on a row's time columns. `instant` is cast to each column's type, which avoids a
 * cast per row.
 */
const timeConditions = (
  { columns, features }: FeatureSource,
  instant: string,
  bound: (sql: string) => string,
) => {
  const local = `(${instant} AT TIME ZONE ${zone})`;
  const today = `CAST(${local} AS DATE)`;
  const upTo = (column: string, onDay: '<' | '<='): string => {
    const type = columns.get(column);
    return type === 'DATE'
      ? `${column} ${onDay} ${bound(today)}`
      : `${column} <= ${bound(type === withZone ? instant : local)}`;
  };
  const since = (days: number): string => {
    const first = `(${today} - ${days})`;
    return bound(columns.get('_evento') === withZone ? instantSql(first, 'DATE') : first);
  };

  // Exclude rows whose `knownAt` date is the application's day, because they may have arrived after it.
  const isKnown = `${upTo('_conhecido', '<')} AND ${upTo('_evento', '<=')}`;
  return { isUsed: `${isKnown} AND _evento >= ${since(longestWindow(features))}`, since };
};

/** Returns SQL for one entry of a feature's `where`. */
export const whereSql = (
  name: string,
  values: NonNullable<FeatureValue['where']>[string],
  columns: FeatureSource['columns'],
): string => {
  const read = (sql: string): string => (columns.get(name) === 'VARCHAR' ? foldSql(sql) : sql);
  const listed = [values].flat().map((each) => (typeof each === 'string' ? read(quoteText(each)) : each));
  return `${read(quoteName(name))} IN (${listed.join(', ')})`;
};

const aggregateSql = (
  { aggregate, column, where = {} }: FeatureValue,
  { columns }: FeatureSource,
  inWindow: string,
): string => {
  const conditions = Object.entries(where).map(([name, values]) => whereSql(name, values, columns));
  const filter = `FILTER (${[inWindow, ...conditions].join(' AND ')})`;
  if (column === undefined) return `count(*) ${filter}`;
  const name = quoteName(column);
  if (aggregate !== 'sum' && aggregate !== 'avg') return `${aggregate}(${name}) ${filter}`;
  // Sum as DECIMAL, because a floating-point sum depends on the order of the rows.
  const exact = /DOUBLE|FLOAT/.test(columns.get(column) ?? '') ? `TRY_CAST(${name} AS DECIMAL(38, 9))` : name;
  const sum = `CAST(sum(${exact}) ${filter} AS DOUBLE)`;
  return aggregate === 'sum' ? `coalesce(${sum}, 0)` : `${sum} / count(${exact}) ${filter}`;
};

const valuesSql = (
  source: FeatureSource,
  since: (days: number) => string,
  fixed: (sql: string) => string,
): string[] => {
  const { values, eventAt, maxAgeDays: tableAge } = source.features;
  // Without `eventAt` the two times are equal, and comparing only one takes 40 % less time.
  const times = eventAt === undefined ? '_evento' : '_evento, _conhecido';
  // Break ties between rows with equal times by this column alone. A trained version computes only some of
  // the features used in training, so the result must not depend on other features' columns.
  const latestOf = (column: string): string =>
    `(max(struct_pack(${times}, ${quoteName(column)}))).${quoteName(column)}`;
  return Object.entries(values).map(([name, value]) => {
    const { latest, days = 0, maxAgeDays = tableAge } = value;
    const sql =
      latest === undefined ? aggregateSql(value, source, `_evento >= ${since(days)}`) : latestOf(latest);
    const fresh =
      maxAgeDays === undefined
        ? sql
        : `CASE WHEN max(_evento) >= ${fixed(since(maxAgeDays))} THEN ${sql} END`;
    return `${fresh} AS ${quoteName(name)}`;
  });
};

/**
 * Builds the SQL for features at one instant shared by all customers, which needs no join before aggregating.
 */
const atOneInstant = (source: FeatureSource, at: Date): string => {
  const same = (sql: string): string => sql;
  const { isUsed, since } = timeConditions(source, `TIMESTAMPTZ ${quoteText(at.toISOString())}`, same);
  return `(SELECT _cliente, ${valuesSql(source, since, same).join(', ')} FROM ${source.relation} WHERE ${isUsed} GROUP BY _cliente)`;
};

const atEachInstant = (source: FeatureSource, customers: string): string => {
  const bounds: string[] = [];
  const { isUsed, since } = timeConditions(source, '_instante', (sql) => `_limite${bounds.push(sql) - 1}`);
  const values = valuesSql(source, since, (sql) => `any_value(${sql})`);
  const asked = `SELECT *, ${bounds.map((sql, at) => `${sql} AS _limite${at}`).join(', ')} FROM (SELECT DISTINCT _cliente, _instante FROM ${customers})`;
  return `(SELECT _cliente, _instante, ${values.join(', ')} FROM (${asked}) JOIN ${source.relation} USING (_cliente)
    WHERE ${isUsed} GROUP BY _cliente, _instante)`;
};

/**
 * Returns SQL that adds a column for each feature to the relation `customers`, as known at `at`, or else at
 * each row's `_instante`. `customers` has the key in `_cliente`, which the result omits.
 */
export const joinFeatures = (customers: string, sources: readonly FeatureSource[], at?: Date): string => {
  const keys = at ? ['_cliente'] : ['_cliente', '_instante'];
  const joins = sources.map(
    (source, index) =>
      `LEFT JOIN ${at ? atOneInstant(source, at) : atEachInstant(source, customers)} f${index} ON ${keys.map((key) => `f${index}.${key} = c.${key}`).join(' AND ')}`,
  );
  const values = sources.flatMap(({ features }, index) =>
    Object.entries(features.values).map(([name, { aggregate, maxAgeDays = features.maxAgeDays }]) => {
      const column = `f${index}.${quoteName(name)}`;
      const startsAtZero = (aggregate === 'count' || aggregate === 'sum') && maxAgeDays === undefined;
      return `${startsAtZero ? `coalesce(${column}, 0)` : column} AS ${quoteName(name)}`;
    }),
  );
  return `(SELECT ${[`c.* EXCLUDE (${keys.join(', ')})`, ...values].join(', ')} FROM ${customers} c ${joins.join(' ')})`;
};
