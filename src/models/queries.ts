import { join } from 'node:path';
import { guardTables, type LakeEngine, type Policies, pseudonymName } from '../lake/lake.ts';
import { allRows, type DuckSession, quoteName, quoteText } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';

export type QueryDeps = {
  readonly engine: LakeEngine;
  readonly policies: Policies;
  readonly session: DuckSession;
};

export type Columns = ReadonlyMap<string, string>;

/** A query's result, held in a file that belongs to the DuckDB session. */
export type QueryResult = { readonly relation: string; readonly columns: Columns };

export const columnsOf = async ({ connection }: DuckSession, relation: string): Promise<Columns> =>
  new Map(
    (await allRows(connection, `DESCRIBE SELECT * FROM ${relation}`)).map((row) => [
      String(row['column_name']),
      String(row['column_type']),
    ]),
  );

export const requireColumns = (part: string, columns: Columns, needed: readonly string[]): void => {
  const missing = needed.filter((name) => !columns.has(name));
  if (missing.length === 0) return;
  throw new ExpectedError(
    `${part}: expected the columns ${missing.join(', ')}, found ${[...columns.keys()].join(', ')}; see docs/data/models.md`,
  );
};

export type Rights = {
  readonly area: string;
  /**
   * Whether the values will be shown to users of the model's bank department (area). If so, the query may
   * read only tables that the department may read.
   */
  readonly isForArea?: boolean;
  /**
   * The customer key column: the only column with personal data that the query may read, either unmasked or
   * as NULL (`isHidden`). `onRead` is called if the column does hold personal data.
   */
  readonly key?: { readonly name: string; readonly isHidden?: boolean; readonly onRead?: () => void };
  /** Tells whether a personal column that the query does not name may be read as NULL instead of being refused. */
  readonly mayOmit?: ((column: string) => boolean) | undefined;
};

type Guard = ReturnType<typeof guardTables>;

const personalColumnsError = (
  table: string,
  columns: readonly string[],
  inheritedFrom: ReadonlyMap<string, readonly string[]> = new Map(),
): ExpectedError => {
  const remedies = columns.flatMap((column) => {
    const origins = inheritedFrom.get(column.toLowerCase());
    return origins
      ? `${column} is personal because it comes from ${origins.join(', ')}. If it may be shown, add \`-- declassify ${column}: REASON\` to the SQL file of ${table}, and build that table again.`
      : [];
  });

  const refusal = `${table}: models may not read the personal columns ${columns.join(', ')}; select only the columns that the model needs, by name`;
  return new ExpectedError([refusal, ...remedies].join('\n'));
};

/**
 * Restricts a model's queries to the rows of its bank department (area) and to non-personal columns, so that
 * the model cannot learn or decide by identity. A model's own SQL may read administrator-only tables, because
 * its author already has access to this machine's files.
 */
export const modelGuard =
  (policies: Policies, { area, isForArea = false, key, mayOmit }: Rights): Guard =>
  async (read) => {
    const isKey = (name: string): boolean => name.toLowerCase() === key?.name.toLowerCase();
    const isNamed = (name: string): boolean =>
      [name.toLowerCase(), pseudonymName(name)].some((each) => read.named?.has(each));
    const isOmitted = (name: string): boolean => !isKey(name) && !isNamed(name) && Boolean(mayOmit?.(name));
    const keys: string[] = [];
    const omitted: string[] = [];
    const reader = {
      scopes: new Set<string>(),
      areas: new Set([area]),
      granted: new Set(),
      isOperator: !isForArea,
      readsUndeclared: true,
    };
    const access = await guardTables(policies, reader, async ({ table, columns }, { inheritedFrom }) => {
      omitted.push(...columns.filter(isOmitted));
      const others = columns.filter((name) => !isKey(name) && !omitted.includes(name));
      if (others.length > 0) {
        throw personalColumnsError(table, others, inheritedFrom);
      }

      keys.push(...columns.filter(isKey));
      if (keys.length > 0) key?.onRead?.();
    })(read);
    const masks = new Map(access.masks);
    for (const name of keys) masks.delete(name);
    for (const name of key?.isHidden ? [...keys, ...omitted] : omitted) {
      masks.set(name, `CASE WHEN false THEN ${quoteName(name)} END`);
    }
    return { ...access, masks };
  };

export type Query = Rights & { readonly part: string; readonly sql: string };

export type QueryOptions = {
  readonly snapshots?: Readonly<Record<string, string>>;
  readonly parameters?: readonly string[];
  /** Whether the query may read this machine's files. Only for SQL that was typed at the command line. */
  readonly localFiles?: boolean;
  readonly signal?: AbortSignal | undefined;
};

export const partFile = ({ folder }: DuckSession, part: string): string => join(folder, `${part}.parquet`);

/** The result of the latest `readQuery` for a part, as a SQL relation. */
export const partRelation = (session: DuckSession, part: string): string =>
  `read_parquet(${quoteText(partFile(session, part))})`;

/**
 * Runs a model's SQL with the model's permissions, and writes the result to a Parquet file named after
 * `query.part`.
 */
export const readQuery = async (
  { engine, policies, session }: QueryDeps,
  query: Query,
  options: QueryOptions,
): Promise<QueryResult> => {
  const file = partFile(session, query.part);
  await engine.copyTo(
    query.sql,
    { file, format: 'parquet', isTemporary: true },
    { ...options, guard: modelGuard(policies, query) },
  );
  const relation = partRelation(session, query.part);
  return { relation, columns: await columnsOf(session, relation) };
};

/**
 * Runs a model's query that selects the customer key column `key`. If that column is personal data, the query
 * runs a second time with the key as NULL. The other columns come from that run, matched by the `id` column,
 * so that no variable or id can be derived from the key.
 */
export const readWithKey = async (
  deps: QueryDeps,
  query: Query,
  { key, id }: { key: string; id: string },
  options: QueryOptions,
): Promise<QueryResult> => {
  const { part } = query;
  let isPersonal = false;
  const onRead = (): void => {
    isPersonal = true;
  };
  const clear = await readQuery(deps, { ...query, key: { name: key, onRead } }, options);
  requireColumns(part, clear.columns, [id, key]);
  if (!isPersonal) return clear;
  const hidden = await readQuery(
    deps,
    { ...query, part: `${part}-anonimas`, key: { name: key, isHidden: true } },
    options,
  );
  const [idName, keyName] = [quoteName(id), quoteName(key)];
  const [row] = await allRows(
    deps.session.connection,
    `SELECT (SELECT count(${idName}) FROM ${clear.relation}) = (SELECT count(${idName}) FROM ${hidden.relation}) AS iguais`,
  );
  if (row?.['iguais'] !== true)
    throw new ExpectedError(
      `${part}: ${key} is a personal column. Select it, but do not filter or join by it, and use another column as ${id === key ? '--key' : id}.`,
    );
  return {
    columns: clear.columns,
    relation: `(SELECT h.* REPLACE (c.${keyName} AS ${keyName}) FROM ${hidden.relation} h LEFT JOIN ${clear.relation} c USING (${idName}))`,
  };
};
