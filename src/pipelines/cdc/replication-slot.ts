import { ExpectedError } from '../../platform/errors.ts';
import { formatLsn, parseLsn } from '../../platform/postgres/lsn.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { retry } from '../../platform/retry.ts';
import { codeOf } from '../../shared/errors.ts';
import { parseTable } from '../database/pg-table.ts';
import type { SourceHold } from '../definition/declaration.ts';

/**
 * The WAL that the slot should have retained is gone, so changes are permanently lost. Continuing would hide
 * the loss; the table must be reloaded.
 */
export class SlotLostError extends ExpectedError {
  constructor(slot: string, found: string) {
    super(
      `replication slot ${slot}: ${found}. Changes since the last run are lost. To reload the ` +
        `table, drop the slot if it still exists (SELECT pg_drop_replication_slot('${slot}')), ` +
        'roll the pipeline back to before its first window, and run it. ' +
        'If Patroni manages the server, list the slot under ignore_slots, or Patroni drops it again',
      1,
    );
    this.name = 'SlotLostError';
  }
}

/**
 * A WAL position and the database's system identifier. After a restore, positions of the old database are
 * meaningless.
 */
export type LogPosition = { readonly system: string; readonly lsn: bigint };

export const formatPosition = ({ system, lsn }: LogPosition): string => `${system} ${formatLsn(lsn)}`;

/** Parses a watermark written by `formatPosition`. @throws Error if it has another format */
export const parsePosition = (text: string): LogPosition => {
  const [system = '', lsn = ''] = text.split(' ');
  if (!/^\d+$/.test(system))
    throw new Error(
      `expected a watermark such as "7301234567890123456 0/16B3748", found ${JSON.stringify(text)}`,
    );
  return { system, lsn: parseLsn(lsn) };
};

const walPage = 8192n;
const longestPageHeader = 40n;

/**
 * Returns the system identifier and the WAL insert position. Every commit lies before it, including unflushed
 * ones (`synchronous_commit = off`), which the stream sends once flushed. At the start of a WAL page,
 * PostgreSQL reports the position after the page header. No record ends there, so the stream would never
 * reach it; it is rounded down.
 */
export const currentPosition = async (db: Db): Promise<LogPosition> => {
  const { rows } = await db.query<{ system: string; lsn: string }>(
    'SELECT system_identifier::text AS system, pg_current_wal_insert_lsn()::text AS lsn FROM pg_control_system()',
  );
  const row = rows[0];
  if (!row) throw new Error('the source did not report its WAL position');
  const lsn = parseLsn(row.lsn);
  const inPage = lsn % walPage;
  return { system: row.system, lsn: inPage <= longestPageHeader ? lsn - inPage : lsn };
};

type SlotRow = {
  plugin: string | null;
  database: string | null;
  here: string;
  active: boolean;
  wal_status: string | null;
  invalidation_reason: string | null;
  confirmed: string | null;
  kept: string | null;
  unread: string | null;
};

const readSlot = async (db: Db, slot: string): Promise<SlotRow | null> => {
  // `invalidation_reason` and `inactive_since` exist only from PostgreSQL 17, so they are read through
  // to_jsonb.
  const { rows } = await db.query<SlotRow>(
    `SELECT plugin, database, current_database() AS here, active, wal_status, to_jsonb(s) ->> 'invalidation_reason' AS invalidation_reason,
            confirmed_flush_lsn::text AS confirmed,
            pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn)::text AS kept,
            extract(epoch FROM clock_timestamp() - (to_jsonb(s) ->> 'inactive_since')::timestamptz)::text AS unread
     FROM pg_replication_slots s WHERE slot_name = $1`,
    [slot],
  );
  return rows[0] ?? null;
};

/** How much WAL the source retains for a slot; null if there is no such slot. */
export const slotRetention = async (
  db: Db,
  slot: string,
): Promise<Pick<SourceHold, 'bytes' | 'state' | 'unreadSeconds'> | null> => {
  const row = await readSlot(db, slot);
  return (
    row && {
      bytes: Number(row.kept ?? 0),
      state: row.wal_status ?? 'unknown',
      // Versions before PostgreSQL 17 do not report this.
      unreadSeconds: row.active || row.unread === null ? null : Math.max(0, Number(row.unread)),
    }
  );
};

/**
 * Returns the position to read from: the watermark, or on the first run the slot's position. Creates the slot
 * if needed.
 * @throws SlotLostError if changes since the watermark are lost
 */
export const openSlot = async (db: Db, slot: string, watermark: LogPosition | null): Promise<LogPosition> => {
  const { system } = await currentPosition(db);
  if (watermark && watermark.system !== system) {
    throw new SlotLostError(
      slot,
      `the source is now a different database (system ${system}, not ${watermark.system}), possibly a restored copy`,
    );
  }
  const row = await readSlot(db, slot);
  if (!row) {
    if (watermark) throw new SlotLostError(slot, 'it no longer exists');
    const { rows } = await db.query<{ lsn: string }>(
      `SELECT lsn::text FROM pg_create_logical_replication_slot($1, 'pgoutput')`,
      [slot],
    );
    return { system, lsn: parseLsn(rows[0]?.lsn ?? '') };
  }
  if (row.plugin !== 'pgoutput' || row.database !== row.here) {
    throw new Error(
      `replication slot ${slot} uses ${row.plugin} in database ${row.database}, ` +
        `expected pgoutput in ${row.here}; choose another slot name`,
    );
  }
  if (row.wal_status === 'lost' || row.invalidation_reason !== null) {
    throw new SlotLostError(
      slot,
      `the source invalidated it (${row.invalidation_reason ?? 'its WAL was removed'}); check max_slot_wal_keep_size on the source`,
    );
  }
  const confirmed = parseLsn(row.confirmed ?? '0/0');
  if (watermark && confirmed > watermark.lsn) {
    throw new SlotLostError(
      slot,
      `another client advanced it to ${formatLsn(confirmed)}, past the last run's position ${formatLsn(watermark.lsn)}`,
    );
  }
  return watermark ?? { system, lsn: confirmed };
};

const inUse = '55006';
const inUseMs = 10_000;

/**
 * Retries while the slot is in use: the source takes a moment to notice that the previous connection has
 * ended.
 * @throws any error of `work`, including the in-use error after 10 seconds
 */
export const retryWhileInUse = <T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> => {
  const pauseMs = 50;
  const isTransient = (error: unknown): boolean => codeOf(error) === inUse;

  return retry({ attempts: 1 + inUseMs / pauseMs, isTransient, waitMs: () => pauseMs, signal }, work);
};

/**
 * Advances the replication slot to a position that Lastro has committed, so that the source database can
 * discard older WAL. Idempotent; an older position has no effect.
 */
export const confirmSlot = async (db: Db, slot: string, { system, lsn }: LogPosition): Promise<void> => {
  if ((await currentPosition(db)).system !== system) return;
  await retryWhileInUse(() =>
    db.query(
      `SELECT pg_replication_slot_advance(slot_name, $2::pg_lsn) FROM pg_replication_slots
       WHERE slot_name = $1 AND confirmed_flush_lsn < $2::pg_lsn`,
      [slot, formatLsn(lsn)],
    ),
  );
};

/**
 * Checks that a publication includes the table and all kinds of changes.
 * @throws Error with the SQL statement that fixes it
 */
export const checkPublication = async (db: Db, publication: string, name: string): Promise<void> => {
  const { schema, table } = parseTable(name);
  const { rows } = await db.query<{ all_changes: boolean; has_table: boolean; lacks_root: boolean }>(
    `SELECT pubinsert AND pubupdate AND pubdelete AND pubtruncate AS all_changes,
            EXISTS (SELECT FROM pg_publication_tables t WHERE t.pubname = p.pubname AND t.schemaname = $2 AND t.tablename = $3) AS has_table,
            NOT pubviaroot AND EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
              WHERE nspname = $2 AND relname = $3 AND relkind = 'p') AS lacks_root
     FROM pg_publication p WHERE pubname = $1`,
    [publication, schema, table],
  );
  const found = rows[0];
  const full = `"${schema}"."${table}"`;
  if (!found)
    throw new Error(
      `publication ${publication} does not exist in the source; run CREATE PUBLICATION "${publication}" FOR TABLE ${full}`,
    );
  if (!found.has_table && found.lacks_root)
    throw new Error(
      `${full} is partitioned; run ALTER PUBLICATION "${publication}" SET (publish_via_partition_root = true), or create another publication with that option if others read this one`,
    );
  if (!found.has_table)
    throw new Error(
      `publication ${publication} does not include the table; run ALTER PUBLICATION "${publication}" ADD TABLE ${full}`,
    );
  if (!found.all_changes)
    throw new Error(
      `publication ${publication} leaves changes out: ALTER PUBLICATION "${publication}" SET (publish = 'insert, update, delete, truncate')`,
    );
};
