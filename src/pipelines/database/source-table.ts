/** A database's table or view as a pipeline sees it: with a key, without the excluded columns, and in pages of records. */
import { withRelation } from '../../platform/databases/databases.ts';
import type { ConnectionContext, Relation, SourceColumn } from '../../platform/databases/relation.ts';
import { databaseAddress, databaseKind } from '../../shared/database-url.ts';
import { sourceFields } from '../definition/column-rules.ts';
import { countedBodies } from '../definition/counted-bodies.ts';
import type { Silver } from '../definition/declaration.ts';
import { noPrimaryKey } from '../errors.ts';
import { parseTable, pgTable } from './pg-table.ts';

/** A row of a source table as bronze stores it. */
export type SourceRecord = { [column: string]: string | number | boolean | null | string[] };

export type SourceDatabase = {
  /** The environment variable that holds the source database's URL. */
  readonly urlFrom: string;
  /** Columns that are left at the source, and so reach neither bronze nor silver. */
  readonly exclude?: readonly string[];
  /**
   * Reads renamed columns under their earlier names, as in `{ montante: 'valor' }`. Bronze then has one name for each
   * column, which erasure relies on.
   */
  readonly readAs?: Readonly<Record<string, string>>;
};

/** Returns the name that a column of the database has in the pipeline's records. */
export const recordName = ({ readAs = {} }: Pick<SourceDatabase, 'readAs'>, column: string): string =>
  (Object.hasOwn(readAs, column) && readAs[column]) || column;

export type TableRequest = Pick<SourceDatabase, 'exclude' | 'readAs'> & {
  readonly url: string;
  readonly table: string;
  readonly zone?: string | undefined;
  readonly nativeTypes?: boolean | undefined;
  /** The columns that identify a row, if there is no primary key. */
  readonly key?: readonly string[] | undefined;
  /** The columns that silver reads. */
  readonly required?: readonly string[];
};

export type SourceTable = Relation & {
  /** Where it is, without credentials. */
  readonly address: string;
  readonly key: readonly SourceColumn[];
  /** The columns that are excluded, or not granted. */
  readonly withheld: readonly string[];
  /** The database's names of the columns that `readAs` renames. */
  readonly renamed: readonly string[];
};

/** @throws Error naming the variable, if it is unset or not a URL */
export const sourceUrl = ({ urlFrom }: SourceDatabase, env: NodeJS.ProcessEnv): string => {
  const url = env[urlFrom];
  if (url && URL.canParse(url)) return url;
  throw new Error(
    `${urlFrom} is not set; set it to the URL of the source database (postgres://… or mysql://…)`,
  );
};

/** Completes a source's options with its URL, and with the columns that silver needs. */
export const tableRequest = (
  options: SourceDatabase & Omit<TableRequest, 'url'>,
  { env, silver }: { readonly env: NodeJS.ProcessEnv; readonly silver?: Pick<Silver, 'columns' | 'key'> },
): TableRequest => {
  const { columns = {}, key = [] } = silver ?? {};
  const fieldsOf = (names: readonly string[]): string[] =>
    names.flatMap((name) => sourceFields({ columns }, name).slice(0, 1));
  return {
    ...options,
    url: sourceUrl(options, env),
    key: fieldsOf(key),
    required: fieldsOf(Object.keys(columns)),
  };
};

/** @throws Error that lists the table's columns */
export const columnNamed = (table: Relation, name: string): SourceColumn => {
  const found = table.columns.find((column) => column.name === name);
  if (found) return found;
  const names = table.columns.map((column) => column.name).join(', ');
  throw new Error(
    `no column ${name} in ${table.name}; its columns are ${names}. If it was renamed, add readAs: { NEW_NAME: '${name}' } to the source`,
  );
};

/**
 * Without `nativeTypes`, PostgreSQL's values are cast to text, intervals are in ISO 8601, and generated columns are
 * omitted. The hashes of stored rows depend on that.
 */
const castColumns = async ({ query, columns }: Relation): Promise<SourceColumn[]> => {
  await query('SET LOCAL IntervalStyle = iso_8601');

  return columns
    .filter(({ isGenerated }) => !isGenerated)
    .map((column) => {
      // A domain over one of these types keeps its text, as in the log.
      const isConverted = /^(boolean|timestamp\S* with(out)? time zone)$/.test(column.sourceType);
      return {
        ...column,
        valueSql: column.positionSql,
        recordForm: isConverted ? column.recordForm : 'text',
        recordValue: isConverted ? column.recordValue : String,
      };
    });
};

/** Applies `readAs`. A column's SQL still has its name in the database. */
const withRecordNames = (relation: Relation, request: TableRequest): Relation => {
  const rename = (column: string): string => recordName(request, column);
  for (const [name, sharing] of Map.groupBy(relation.columns, (column) => rename(column.name))) {
    if (sharing.length > 1) {
      const both = sharing.map((column) => column.name).join(' and ');
      throw new Error(
        `${relation.name}: ${both} would both be read as ${name}; give one another name in readAs`,
      );
    }
  }

  return {
    ...relation,
    columns: relation.columns.map((column) => ({ ...column, name: rename(column.name) })),
    primaryKey: relation.primaryKey.map(rename),
    denied: relation.denied?.map(rename),
  };
};

const sourceTable = async (original: Relation, request: TableRequest): Promise<SourceTable> => {
  const relation = withRecordNames(original, request);
  const { url, required = [], nativeTypes } = request;
  const exclude = (request.exclude ?? []).map((column) => recordName(request, column));
  const { name, primaryKey, denied } = relation;
  const key = primaryKey.length > 0 ? primaryKey : (request.key ?? []);
  if (key.length === 0) throw new Error(noPrimaryKey(name));

  // Each excluded column must exist, because a misspelled or renamed one would be copied.
  for (const excluded of exclude) if (!denied?.includes(excluded)) columnNamed(relation, excluded);

  const withheld = [...exclude, ...(denied ?? [])];
  const needed = withheld.find((column) => key.includes(column) || required.includes(column));
  if (needed !== undefined) {
    const reason = exclude.includes(needed) ? 'it is in exclude' : 'this user may not select it';
    throw new Error(
      `${name}: ${key.includes(needed) ? 'the key' : 'silver.columns'} needs ${needed}, but ${reason}`,
    );
  }

  const columns =
    nativeTypes || databaseKind(url) === 'mysql' ? relation.columns : await castColumns(relation);
  return {
    ...relation,
    address: `${databaseAddress(url)} ${name}`,
    columns: columns.filter((column) => !exclude.includes(column.name)),
    key: key.map((part) => columnNamed(relation, part)),
    withheld,
    renamed: original.columns
      .map((column) => column.name)
      .filter((column) => recordName(request, column) !== column),
  };
};

/** Runs `work` with a table, on a connection of its own. @throws Error if it does not exist or has no key */
export const withTable = async <T>(
  request: TableRequest,
  context: ConnectionContext,
  work: (table: SourceTable) => Promise<T>,
): Promise<T> => {
  const { url, zone } = request;
  const table = databaseKind(url) === 'mysql' ? request.table : pgTable(parseTable(request.table));
  return withRelation({ url, table, zone }, context, async (relation) =>
    work(await sourceTable(relation, request)),
  );
};

export const hasRows = async (table: Relation, where: string): Promise<boolean> =>
  (await table.query(`SELECT 'x' FROM ${table.fromSql} WHERE ${where} LIMIT 1`)).length > 0;

type RowRange = { readonly after: readonly string[] | null; readonly limit: number; readonly where?: string };

/** Reads a page of rows in key order, as a JSON array. To read the following page, pass `next` as `after`. */
export const readJson = async (
  table: SourceTable,
  { after, limit, where = 'true' }: RowRange,
): Promise<{ json: Buffer; next: string[] | null }> => {
  const { columns, key, primaryKey } = table;
  const unchecked = primaryKey.length === 0 && after === null ? key : [];
  for (const { name, orderSql } of unchecked)
    if (await hasRows(table, `${where} AND ${orderSql} IS NULL`))
      throw new Error(
        `${table.name}: the key column ${name} is null in some rows; choose a key that every row has`,
      );

  const { json, rows, next } = await table.page({ columns, key, after, limit, where });
  countedBodies.set(json, rows);
  return { json, next };
};

export const parseRecords = (json: Buffer): SourceRecord[] => JSON.parse(json.toString());

/** Like `readJson`, but returns the records as objects. */
export const readRows = async (
  table: SourceTable,
  range: RowRange,
): Promise<{ records: SourceRecord[]; next: string[] | null }> => {
  const { json, next } = await readJson(table, range);
  return { records: parseRecords(json), next };
};
