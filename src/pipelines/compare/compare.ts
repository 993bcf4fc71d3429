/**
 * Compares a silver table with its database table. The source keeps changing meanwhile, so a row that differs is
 * `pending` if the next run will read it, or if a run has changed it since the comparison began.
 */
import { currentSchema, duckType, findTable, loadTable, logFields, scan } from '../../lake/lake.ts';
import {
  allRows,
  type DuckSession,
  quoteName,
  quoteText,
  type RowObject,
} from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runLeaseFor } from '../../platform/jobs/run-lease.ts';
import { whenFree } from '../../platform/jobs/when-free.ts';
import { messageOf } from '../../shared/errors.ts';
import { sourceFields } from '../definition/column-rules.ts';
import type { CustomSource, Pipeline, SourcePage } from '../definition/declaration.ts';
import { type IndexedCapture, latestWatermarked } from '../extract/capture-sets.ts';
import { isModelChanged, pipelineKind, readSilverState } from '../runs.ts';
import { fieldDoc } from '../schema/new-columns.ts';
import { historyTable, type ResultColumn, silverTable } from '../schema/silver-tables.ts';
import { withoutErased } from '../transform/2-select/lines.ts';
import { count, countEach, fill, list } from '../transform/workspace.ts';
import type { PipelineDeps } from '../types.ts';
import { type SourceRows, savePages, typePages } from './source-rows.ts';

export type CompareDeps = PipelineDeps & { readonly session: DuckSession };

/**
 * - `missing`: only the source has the row.
 * - `extra`: only silver has it.
 * - `changed`: a value differs.
 * - `rejected`: the source's row does not fit the definition.
 * - `pending`: it differs, but has changed since the last run.
 */
export const differenceKinds = ['missing', 'extra', 'changed', 'rejected', 'pending'] as const;
export type DifferenceKind = (typeof differenceKinds)[number];

type Sides<Value> = { readonly source: Value; readonly silver: Value };

export type Comparison = {
  readonly pipeline: string;
  readonly isEqual: boolean;
  readonly rows: Sides<number>;
  /** Of the integer and decimal columns outside the key. */
  readonly sums: readonly (Sides<string | null> & { readonly column: string })[];
  /** The number of rows of each kind, and their first few keys. */
  readonly differences: Readonly<Record<DifferenceKind, { count: number; keys: RowObject[] }>>;
  /** The columns in which `changed` rows differ. */
  readonly changedColumns: readonly string[];
  /** The source's former columns that silver still reads. */
  readonly missingColumns: readonly string[];
  /** The source's rows that were erased from silver, if any. They are in no other figure. */
  readonly erased?: { readonly count: number; readonly references: readonly string[] };
};

/** The session table that a comparison leaves: the key columns, `_difference` and `_columns`. */
export const differencesTable = 'source_differences';

/** Names the columns that the source has lost, with the remedy. Returns undefined if there are none. */
export const explainMissingColumns = ({ missingColumns }: Comparison): string | undefined =>
  missingColumns.length === 0
    ? undefined
    : `the source no longer has the ${missingColumns.length === 1 ? 'column' : 'columns'} ${missingColumns.join(', ')}; to accept that, list the name in silver.ignore and not in silver.columns. If it was renamed, see the source's option readAs`;

const shownKeys = 10;

/** The columns that hold values of the source's rows, rather than of the request or the log. */
const valueColumns = ({ silver }: Pipeline, columns: readonly ResultColumn[]): ResultColumn[] =>
  columns.filter(({ name, doc }) => {
    const [from] = sourceFields(silver, name);
    const isOfLog = logFields.some((field) => from === field || doc === fieldDoc(field));
    return typeof from === 'string' && !isOfLog && !silver.key.includes(name);
  });

/** Reads what the next run would. */
const pendingPages = async (
  deps: CompareDeps,
  { name, silver }: Pipeline,
  source: CustomSource,
  signal: AbortSignal,
): Promise<IndexedCapture[]> => {
  const watermark = source.changesOnly ? (await latestWatermarked(deps.pool, name))?.watermark : undefined;
  if (!watermark) return [];
  const request = { from: deps.clock(), to: deps.clock(), slice: {}, watermark, env: deps.env, signal };
  return savePages(deps, 'pending', (next, scope) =>
    fromSource(name, source.read({ ...request, silver, next, scope })),
  );
};

const fromSource = (pipeline: string, page: Promise<SourcePage>): Promise<SourcePage> =>
  page.catch((cause: unknown) => {
    const reason = messageOf(cause instanceof AggregateError ? cause.errors[0] : cause);
    throw new ExpectedError(`${pipeline}: cannot read the source: ${reason}`, 1, { cause });
  });

const sumsOf = async (
  { connection }: DuckSession,
  columns: readonly ResultColumn[],
  relations: Sides<string>,
): Promise<Comparison['sums']> => {
  const sums: Comparison['sums'][number][] = [];
  for (const { name } of columns.filter(({ type }) => /^(int|long|decimal)/.test(type))) {
    const sum = (relation: string): string => `(SELECT sum(${quoteName(name)})::VARCHAR FROM ${relation})`;
    const rows = await allRows(
      connection,
      `SELECT ${sum(relations.source)} AS source, ${sum(relations.silver)} AS silver`,
    ).catch((error: unknown) => {
      // A sum of more than 38 digits is left out. The rows are still compared.
      if (/overflow/i.test(messageOf(error))) return [];
      throw error;
    });
    for (const row of rows) sums.push({ column: name, ...(row as Sides<string | null>) });
  }
  return sums;
};

/** A join holds one side in memory, so a large table is joined in buckets of keys. Each bucket scans both sides. */
const maxBucketBytes = 256 * 1024 * 1024;
const maxBuckets = 16;

/** Fills a table with the keys that only one side has, or whose values differ. */
const findUnequal = async (
  session: DuckSession,
  { silver: { key } }: Pipeline,
  source: SourceRows,
  { silver, columns, bytes }: { silver: string; columns: readonly ResultColumn[]; bytes: number },
): Promise<string> => {
  const keys = list(key);
  const differs = ({ name }: ResultColumn): string =>
    `s.${quoteName(name)} IS DISTINCT FROM t.${quoteName(name)}`;
  const changes = columns.map((column) => `CASE WHEN ${differs(column)} THEN ${quoteText(column.name)} END`);
  // Equal values of different types may have different hashes.
  const typedKey = source.columns
    .filter(({ name }) => key.includes(name))
    .map(({ name, type }) => `TRY_CAST(${quoteName(name)} AS ${duckType(type)})`);
  const bucketBytes = Math.min(maxBucketBytes, session.memoryBytes / 6);
  const buckets = Math.min(maxBuckets, 1 + Math.floor(bytes / bucketBytes));

  const sideSql = (rows: string, bucket: number): string =>
    `(SELECT *, true AS _has FROM ${rows} WHERE hash(${typedKey.join(', ')}) % ${buckets} = ${bucket})`;
  const bucketSql = (bucket: number): string =>
    `SELECT ${keys}, CASE WHEN t._has IS NULL THEN 'missing' WHEN s._has IS NULL THEN 'extra' ELSE 'changed' END AS _difference,
        CASE WHEN s._has AND t._has THEN concat_ws(', ', ${['NULL', ...changes].join(', ')}) END AS _columns
      FROM ${sideSql(source.rows, bucket)} s FULL JOIN ${sideSql(silver, bucket)} t USING (${keys})
      WHERE ${['s._has IS NULL', 't._has IS NULL', ...columns.map(differs)].join(' OR ')}`;

  const unequal = await fill(session, 'unequal', bucketSql(0));
  for (let bucket = 1; bucket < buckets; bucket++)
    await session.connection.run(`INSERT INTO ${unequal} ${bucketSql(bucket)}`);
  return unequal;
};

const differencesSql = (
  { silver: { key, columns: declared } }: Pipeline,
  source: SourceRows,
  { unequal, pending }: { unequal: string; pending: string },
): string => {
  const keys = list(key);
  // If `silver.sql` computes the key, a rejected record has none.
  const rejectedKey = key.map((name) => `${name in declared ? '' : 'NULL AS '}${quoteName(name)}`);
  const rejected = `(SELECT ${rejectedKey.join(', ')} FROM ${source.typed} WHERE _outcome = 'rejected')`;

  return `SELECT ${keys}, CASE WHEN p._has THEN 'pending' ELSE _difference END AS _difference, _columns
    FROM ${unequal} d ANTI JOIN ${rejected} r USING (${keys})
      LEFT JOIN (SELECT DISTINCT ${keys}, true AS _has FROM (${pending})) p USING (${keys})
    UNION ALL SELECT *, 'rejected', NULL FROM ${rejected}`;
};

const summarise = async (
  session: DuckSession,
  { silver: { key } }: Pipeline,
): Promise<Pick<Comparison, 'isEqual' | 'differences' | 'changedColumns'>> => {
  const isKind = (kind: string): string => `_difference = '${kind}'`;
  const counts = await countEach(
    session,
    differencesTable,
    Object.fromEntries(differenceKinds.map((kind) => [kind, isKind(kind)])),
  );

  const differences = {} as Record<DifferenceKind, { count: number; keys: RowObject[] }>;
  for (const kind of differenceKinds) {
    const firstKeys = `SELECT ${list(key)} FROM ${differencesTable} WHERE ${isKind(kind)} ORDER BY ALL LIMIT ${shownKeys}`;
    differences[kind] = { count: counts[kind] ?? 0, keys: await allRows(session.connection, firstKeys) };
  }

  const changed = await allRows(
    session.connection,
    `SELECT DISTINCT unnest(string_split(_columns, ', ')) AS name FROM ${differencesTable} WHERE ${isKind('changed')} ORDER BY 1`,
  );
  return {
    isEqual: Object.values(counts).every((rows) => rows === 0),
    differences,
    changedColumns: changed.map(({ name }) => String(name)),
  };
};

/** Finds the source's erased rows. `comparable` takes them out of either side, since silver may have them anonymised. */
const findErased = async (
  deps: CompareDeps,
  pipeline: Pipeline,
  { rows, columns }: SourceRows,
): Promise<Pick<Comparison, 'erased'> & { comparable: (relation: string) => string }> => {
  const { suppressed, screening } = await withoutErased(deps, pipeline, { select: `FROM ${rows}`, columns });
  if (!suppressed) return { comparable: (relation) => relation };

  const { key } = pipeline.silver;
  const hasKey = key.map((name) => `${quoteName(name)} IS NOT NULL`).join(' AND ');
  return {
    comparable: (relation) =>
      `(FROM ${relation} a ANTI JOIN ${suppressed} b USING (${list(key)}) WHERE ${hasKey})`,
    erased: { count: await count(deps.session, suppressed), references: screening.appliedReferences() },
  };
};

/**
 * Reads the whole source table, converts it as a run would, and compares it with silver row by row. It changes nothing.
 * @throws ExpectedError if the source is no database table or cannot be read, or silver is not built from this definition
 */
export const compareWithSource = async (
  deps: CompareDeps,
  pipeline: Pipeline,
  signal: AbortSignal,
): Promise<Comparison> => {
  const { session, pool, lake, env } = deps;
  const { name, source } = pipeline;
  const readTable = source.kind === 'custom' && source.readTable;
  if (!readTable)
    throw new ExpectedError(
      `${name} does not read a database table; to find the rows that an API has lost, use backfill`,
    );
  const state = await readSilverState(pool, name);
  if (!state || (await isModelChanged(pool, pipeline)) || !(await findTable(lake, silverTable(name))))
    throw new ExpectedError(
      `${silverTable(name)} is not built from this definition yet; run: lastro pipeline run ${name}`,
      1,
    );

  const pages = await savePages(deps, 'source', (next, scope) =>
    fromSource(name, readTable({ next, scope, silver: pipeline.silver, env, signal })),
  );

  // Runs are held off only while silver and the changes after its watermark are taken.
  const lease = runLeaseFor({ pool, signal }, pipelineKind, name, 'compare');
  const { table, history, changes } = await whenFree(lease, async () => ({
    table: await loadTable(lake, silverTable(name)),
    history: await loadTable(lake, historyTable(name)),
    changes: await pendingPages(deps, pipeline, source, signal),
  }));
  using current = await scan(deps, table);
  using past = await scan(deps, history);

  const keys = list(pipeline.silver.key);
  const began = `TIMESTAMPTZ '${(state.seenTo ?? new Date(0)).toISOString()}'`;
  const pending = `SELECT ${keys} FROM ${(await typePages(deps, pipeline, 'pending', changes)).rows}
    UNION ALL SELECT ${keys} FROM ${current.relation} WHERE valido_desde > ${began}
    UNION ALL SELECT ${keys} FROM ${past.relation} WHERE valido_ate > ${began}`;

  const typed = await typePages(deps, pipeline, 'source', pages);
  const { comparable, erased } = await findErased(deps, pipeline, typed);
  const sourceRows = { ...typed, rows: comparable(typed.rows) };
  const columns = valueColumns(pipeline, sourceRows.columns);
  const stored = new Set(currentSchema(table.metadata).fields.map((field) => field.name));
  const newColumns = columns
    .filter((column) => !stored.has(column.name))
    .map((column) => `, NULL AS ${quoteName(column.name)}`);
  const silver = `(SELECT *${newColumns.join('')} FROM ${comparable(current.relation)})`;
  const bytes = pages.reduce((total, page) => total + page.bytes, 0);
  const unequal = await findUnequal(session, pipeline, sourceRows, { silver, columns, bytes });
  await fill(session, differencesTable, differencesSql(pipeline, sourceRows, { unequal, pending }));

  const summary = await summarise(session, pipeline);
  const sourceCount = (await count(session, sourceRows.rows)) + summary.differences.rejected.count;
  const missingColumns = sourceRows.missingFields.filter((field) => !logFields.includes(field));
  return {
    pipeline: name,
    ...summary,
    isEqual: summary.isEqual && missingColumns.length === 0,
    missingColumns,
    ...(erased && { erased }),
    rows: { source: sourceCount, silver: await count(session, silver) },
    sums: await sumsOf(session, columns, { source: sourceRows.rows, silver }),
  };
};
