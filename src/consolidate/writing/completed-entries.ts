/** A file that was read half-written leaves a quarantine entry, which its next version makes needless. */
import { loadTable, type RewriteDeps, scan, type Table } from '../../lake/lake.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { storedFormat } from '../input-format.ts';
import type { TableRun } from '../runs.ts';
import { changedFilesProperty } from './changed-files.ts';
import { insertRows } from './repeated-lines.ts';
import { quarantineTable } from './tables.ts';

/** The faults that a half-written file can have. */
const cutReasons = ['truncated', 'bad_gzip', 'bad_avro', 'empty'];

type ReadAgain = {
  readonly sourceUrl: string;
  readonly keys: readonly string[];
  /** A SELECT of the batch's valid documents. */
  readonly events: string;
};

/**
 * Returns the ids of the entries whose cut document is whole in the new version of its file. The bytes of a packed
 * file or a log record cannot be compared, so any valid version completes them, unless it is a new delivery.
 */
export const findCompleted = async (
  deps: RewriteDeps,
  tables: { readonly name: string; readonly events: Table },
  { sourceUrl, keys, events }: ReadAgain,
): Promise<string[]> => {
  const quarantine = await loadTable(deps.lake, quarantineTable(tables.name));
  if (quarantine.metadata.snapshots.length === 0) {
    return [];
  }

  const { connection } = deps.session;
  await connection.run('CREATE OR REPLACE TEMP TABLE new_versions (key VARCHAR)');
  await insertRows(
    connection,
    'new_versions',
    keys.map((key) => `(${quoteText(key)})`),
  );

  const isDelivery = tables.events.metadata.properties[changedFilesProperty] === 'delivery';
  const isOpaque = storedFormat(tables.events) ? 'true' : `q.reason <> 'truncated'`;
  using stored = await scan(deps, quarantine, {
    filter: [{ column: 'reason', op: 'in', values: cutReasons }],
  });
  const rows = await allRows(
    connection,
    `WITH cut AS (SELECT q.id, v.key, q.position, hex(q.raw) AS start, ${!isDelivery} AND ${isOpaque} AS is_replaced
                  FROM ${stored.relation} q
                  JOIN new_versions v ON q.source || '/' || q.object_key = ${quoteText(`${sourceUrl}/`)} || v.key
                  WHERE q.reason IN (${cutReasons.map(quoteText)}))
     SELECT DISTINCT id FROM cut JOIN (${events}) e ON e.object_key = cut.key
     WHERE is_replaced OR (start <> '' AND e.position = cut.position AND starts_with(hex(encode(e.document)), start))`,
  );
  return rows.map((row) => String(row['id']));
};

/** Closes entries as a replay does, so that a rollback of the run opens them again. */
export const closeCompleted = async (tx: Tx, run: TableRun, ids: readonly string[]): Promise<void> => {
  if (ids.length > 0) {
    await tx.query(
      'INSERT INTO consolidate_replays (quarantine_id, table_name, run_id) SELECT unnest($1::text[]), $2, $3 ON CONFLICT DO NOTHING',
      [ids, run.table, run.runId],
    );
  }
};
