import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Features, featureNames } from '../definition/features.ts';
import {
  type Columns,
  columnsOf,
  type Query,
  type QueryDeps,
  type QueryOptions,
  type QueryResult,
  readQuery,
} from '../queries.ts';
import {
  type FeatureSource,
  instantSql,
  joinFeatures,
  requireTypes,
  sourceSql,
  withEventTimes,
} from './join-sql.ts';
import { isValidKeySql, keySql } from './key-sql.ts';

/**
 * Builds the query for a feature table. It runs with the permissions of the model's bank department (area),
 * because decisions show the features to that department. The customer key is used only to find rows.
 */
export const sourceQuery = (features: Features, area: string): Omit<Query, 'part'> => ({
  sql: sourceSql(features),
  area,
  isForArea: true,
  key: { name: features.key },
});

/**
 * Reads a feature table and validates its column types.
 * @throws ExpectedError if the model's bank department (area) may not read the table, a feature is computed
 * from a column with personal data, or a column has the wrong type
 */
export const readSource = async (
  deps: QueryDeps,
  features: Features,
  query: Query,
  options: QueryOptions,
): Promise<FeatureSource> => {
  const source = { features, ...(await readQuery(deps, query, options)) };
  requireTypes(source);
  return withEventTimes(source);
};

/** The part as which `addFeatures` reads the feature table at this index. */
export const sourcePart = (index: number): string => `fonte-${index}`;

export type FeatureUse = {
  readonly area: string;
  /** The column with the customer's key. */
  readonly customer: string;
  readonly features: readonly Features[];
};

/** The column that marks the rows without a valid customer key. */
export const lacksKey = '_sem_chave';

/** The time as of which features are computed: one instant for all rows, or each row's `data_proposta`. */
export type FeatureTime = Date | 'application';

/**
 * The maximum share of invalid customer keys. More suggests a wrong column or `keyType`, and would distort
 * the missing-value bins.
 */
const maxInvalidShare = 0.05;

const requireMostKeys = async ({ session }: QueryDeps, customer: string, keyType = 'cpf'): Promise<void> => {
  const [row] = await allRows(
    session.connection,
    `SELECT count(*) AS linhas, count(*) FILTER (${lacksKey}) AS invalidas, min(proposta_id) FILTER (${lacksKey}) AS exemplo FROM clientes`,
  );
  if (Number(row?.['invalidas']) <= maxInvalidShare * Number(row?.['linhas'])) return;
  throw new ExpectedError(
    `applications: ${customer} is empty or is no valid ${keyType} in ${row?.['invalidas']} of ${plainCount(Number(row?.['linhas']), 'row')}, such as proposta_id ${row?.['exemplo']}. ` +
      'Correct them, exclude them by another column, or change `keyType`.',
    1,
  );
};

/** Returns SQL for the instant of a row's `data_proposta`, or undefined if that is no date or timestamp. */
export const applicationInstantSql = (columns: Columns): string | undefined => {
  const type = columns.get('data_proposta') ?? '';
  return /^(DATE|TIMESTAMP)/.test(type) ? instantSql('data_proposta', type) : undefined;
};

/**
 * Replaces each row's customer key with that customer's features, as known at `at`. A row without a valid key gets
 * null features, and its `lacksKey` column is true.
 * @throws ExpectedError if the key or the date has the wrong type
 */
export const addFeatures = async (
  deps: QueryDeps,
  { relation, columns }: QueryResult,
  { area, customer, features }: FeatureUse,
  { at, ...options }: QueryOptions & { readonly at: FeatureTime },
): Promise<QueryResult> => {
  const { session } = deps;
  const sources: FeatureSource[] = [];
  for (const [index, each] of features.entries()) {
    sources.push(
      await readSource(deps, each, { ...sourceQuery(each, area), part: sourcePart(index) }, options),
    );
  }

  const shared = at === 'application' ? undefined : at;
  const instant = applicationInstantSql(columns);
  if (!shared && !instant) {
    throw new ExpectedError(
      `applications: expected data_proposta to be a date or a timestamp, found ${columns.get('data_proposta')}`,
    );
  }
  if (/DOUBLE|FLOAT|DECIMAL\(\d+,[1-9]/.test(columns.get(customer) ?? '')) {
    throw new ExpectedError(
      `expected ${customer} to be text or a whole number, found ${columns.get(customer)}; cast it`,
    );
  }

  const replaced = [customer, ...featureNames(features).filter((name) => columns.has(name))];
  const [keyed = {}] = features;
  await session.connection.run(
    `CREATE OR REPLACE TABLE clientes AS SELECT *, NOT ${isValidKeySql('_cliente', keyed)} AS ${lacksKey} FROM (
       SELECT * EXCLUDE (${replaced.map(quoteName).join(', ')}),
         ${keySql(quoteName(customer), keyed)} AS _cliente${shared ? '' : `, ${instant} AS _instante`}
       FROM ${relation})`,
  );

  const values = featureNames(features)
    .map(quoteName)
    .map((name) => `CASE WHEN NOT ${lacksKey} THEN ${name} END AS ${name}`);
  const joined = `(SELECT * REPLACE (${values.join(', ')}) FROM ${joinFeatures('clientes', sources, shared)})`;
  return { relation: joined, columns: await columnsOf(session, joined) };
};

/**
 * Adds the features that were known at each application, and stores the result, which training reads several times.
 * @throws ExpectedError as `addFeatures` does, or if too many applications have no valid key
 */
export const addTrainingFeatures = async (
  deps: QueryDeps,
  applications: QueryResult,
  use: FeatureUse,
  options: QueryOptions,
): Promise<QueryResult> => {
  const { relation } = await addFeatures(deps, applications, use, { ...options, at: 'application' });
  await requireMostKeys(deps, use.customer, use.features[0]?.keyType);

  await deps.session.connection.run(`CREATE OR REPLACE TABLE com_variaveis AS FROM ${relation}`);
  return { relation: 'com_variaveis', columns: await columnsOf(deps.session, 'com_variaveis') };
};
