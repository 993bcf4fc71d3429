import { currentSchema, findTable, scan, type Table } from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { newestEnd } from '../../platform/ledger/queries.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import type { Pipeline, TableFreshness } from '../definition/declaration.ts';
import { cadencesOf, hourMs } from '../definition/windows.ts';
import type { LazySession } from '../session.ts';
import type { PipelineDeps } from '../types.ts';

/** Returns the hours since the pipeline's newest completed window ended, or Infinity if there is none. */
export const windowAge = async (db: Db, pipeline: Pipeline, now: Date): Promise<number> => {
  const ends = await Promise.all(
    cadencesOf(pipeline).map(({ name: source }) =>
      newestEnd(db, { pipeline: pipeline.name, source, state: 'done' }),
    ),
  );
  const newest = Math.max(...ends.map((end) => end?.getTime() ?? Number.NEGATIVE_INFINITY));
  return Math.max(0, (now.getTime() - newest) / hourMs);
};

/** Max groups per table whose age is tracked. The stalest groups are kept. */
const maxParts = 1_000;

/** The age of a table, or of one group of its rows. */
export type TableAge = Awaited<ReturnType<typeof tableAges>>[number];

const targetsOf = ({ freshness }: Pipeline): readonly TableFreshness[] => freshness?.tables ?? [];

const measureOf = ({ column, by }: TableFreshness): string => JSON.stringify([column, by ?? null]);

/**
 * Records the newest row time of each table with a freshness target that changed since it was last measured.
 * Call it after a run; until then, status and alerts use the previous measurement.
 * @throws ExpectedError if a target's column does not exist or is not a date or timestamp
 */
export const measureFreshness = async (
  deps: Pick<PipelineDeps, 'pool' | 'lake' | 'files'>,
  session: LazySession,
  pipeline: Pipeline,
): Promise<void> => {
  for (const target of targetsOf(pipeline)) {
    const table = await findTable(deps.lake, target.table);
    const snapshot = table?.metadata['current-snapshot-id'];
    if (!table || !snapshot) continue;
    const measure = measureOf(target);
    const known = await deps.pool.query(
      'SELECT 1 FROM pipeline_freshness WHERE table_name = $1 AND measure = $2 AND snapshot_id = $3 LIMIT 1',
      [target.table, measure, snapshot],
    );
    if (known.rowCount) continue;
    const parts = await newestOf(deps, session, table, target);
    await transaction(deps.pool, async (tx) => {
      await tx.query('DELETE FROM pipeline_freshness WHERE table_name = $1', [target.table]);
      await tx.query(
        `INSERT INTO pipeline_freshness (table_name, part, newest, measure, snapshot_id)
         SELECT $1, part, newest, $4, $5 FROM unnest($2::text[], $3::timestamptz[]) AS p (part, newest)
         ON CONFLICT (table_name, part) DO UPDATE SET newest = excluded.newest, measure = excluded.measure, snapshot_id = excluded.snapshot_id`,
        [target.table, parts.map(({ part }) => part), parts.map(({ newest }) => newest), measure, snapshot],
      );
    });
  }
};

const newestOf = async (
  deps: Pick<PipelineDeps, 'lake' | 'files'>,
  session: LazySession,
  table: Table,
  { table: name, column, by }: TableFreshness,
): Promise<{ part: string; newest: string | null }[]> => {
  const { fields } = currentSchema(table.metadata);
  const typeOf = (wanted: string): string => {
    const field = fields.find((each) => each.name === wanted);
    if (!field) throw new ExpectedError(`freshness of ${name}: column ${wanted} does not exist`, 1);
    return String(field.type);
  };
  const type = typeOf(column);
  if (!/^(date|timestamp)/.test(type)) {
    throw new ExpectedError(
      `freshness of ${name}: expected ${column} to be a date or a timestamp, found ${type}`,
      1,
    );
  }
  if (by !== undefined) typeOf(by);
  const opened = await session();
  using held = await scan({ ...deps, session: opened }, table);
  // As in the data quality checks, the age of a date counts from the end of that day, and a timestamp without
  // a zone is UTC.
  const end = type === 'date' ? ` + INTERVAL '1' DAY` : '';
  const part = by === undefined ? `''` : `coalesce(CAST(${quoteName(by)} AS VARCHAR), 'null')`;
  const rows = await allRows(
    opened.connection,
    `SELECT ${part} AS part, strftime(CAST(max(${quoteName(column)})${end} AS TIMESTAMP), '%Y-%m-%dT%H:%M:%SZ') AS newest
     FROM ${held.relation} GROUP BY 1 ORDER BY 2 NULLS FIRST, 1 LIMIT ${maxParts}`,
  );
  const found = rows.map((row) => ({
    part: String(row['part']),
    newest: row['newest'] === null || row['newest'] === undefined ? null : String(row['newest']),
  }));
  return found.length === 0 ? [{ part: '', newest: null }] : found;
};

/**
 * Returns the ages of the tables with a freshness target, from the last measurement. Reads only PostgreSQL.
 */
export const tableAges = async (db: Db, pipeline: Pipeline, now: Date) => {
  const ages = await Array.fromAsync(targetsOf(pipeline), async (target) => {
    const found = await db.query<{ part: string; newest: Date | null }>(
      'SELECT part, newest FROM pipeline_freshness WHERE table_name = $1 AND measure = $2 ORDER BY part',
      [target.table, measureOf(target)],
    );
    const parts = new Map(found.rows.map(({ part, newest }) => [part, newest]));
    // A group of rows with its own age limit (in `except`) must exist in the table, so a missing one is
    // reported as stale.
    for (const part of Object.keys(target.except ?? {})) if (!parts.has(part)) parts.set(part, null);
    if (parts.size === 0 || (target.by !== undefined && parts.size > 1)) parts.delete('');
    if (parts.size === 0) parts.set('', null);
    return [...parts]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([part, newest]) => {
        const age = newest === null ? null : Math.max(0, (now.getTime() - newest.getTime()) / hourMs);
        const hours = target.except?.[part] ?? target.hours;
        return {
          table: target.table,
          // The group of rows that this age is for: a value of the freshness target's grouping column (`by`).
          // Null for the whole table.
          part: part === '' ? null : part,
          newest: newest?.toISOString() ?? null,
          // Hours since the newest row. Null if there is no row or no table.
          age: age === null ? null : Math.round(age),
          target: hours,
          stale: age === null || age > hours,
        };
      });
  });
  return ages.flat();
};

/** Formats an age, such as `silver.bcb_sgs 433: newest row is 30 h old, the target is 24 h`. */
export const formatAge = ({ table, part, age, target }: TableAge): string =>
  `${table}${part === null ? '' : ` ${part}`}: ${age === null ? 'no rows' : `newest row is ${age} h old`}, the target is ${target} h`;
