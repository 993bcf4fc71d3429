import type { Pool } from 'pg';
import {
  type FileCache,
  findTable,
  type Lake,
  openSession,
  quarantineKinds,
  selectQuarantined,
} from '../../lake/lake.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { explainLogRecord } from '../parsing/log-events.ts';
import { quarantineTable } from './tables.ts';

/** A quarantine entry: a part of an object that is not a valid document. */
export type Quarantined = {
  readonly id: string;
  readonly source: string;
  readonly objectKey: string;
  readonly position: number;
  readonly topic: string | null;
  readonly kafkaPartition: number | null;
  readonly kafkaOffset: number | null;
  readonly reason: string;
  readonly faultAt: number;
  readonly rawBytes: number;
  /** True if the stored bytes were truncated to the first 8 MiB. */
  readonly rawCut: boolean;
  readonly contentHash: string;
  readonly quarantinedAt: string;
  readonly runId: string;
};

export type QuarantineFilter = {
  readonly id?: string;
  readonly reason?: string;
  readonly key?: string;
  readonly run?: string;
};

export type QuarantineDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly files: FileCache;
};

/**
 * Offsets and byte counts are below 2^53, so they are cast to DOUBLE to arrive as numbers. BIGINT would
 * arrive as text.
 */
const fields = `id, stored.source, key AS "objectKey", position, stored.topic,
  stored.kafka_partition AS "kafkaPartition", stored.kafka_offset::DOUBLE AS "kafkaOffset", reason,
  stored.fault_at::DOUBLE AS "faultAt", stored.raw_bytes::DOUBLE AS "rawBytes", stored.raw_cut AS "rawCut",
  stored.content_hash AS "contentHash", "quarantinedAt"::VARCHAR AS "quarantinedAt", "runId"`;

/** A quarantine entry with its original bytes. */
export type QuarantinedWithBytes = Quarantined & { readonly raw: Buffer };

const readPieces = async <Piece extends { readonly id: string }>(
  deps: QuarantineDeps,
  session: DuckSession,
  table: string,
  query: { filter: QuarantineFilter; columns: string; includesReplayed?: boolean },
): Promise<Piece[]> => {
  const stored = await findTable(deps.lake, quarantineTable(table));
  if (!stored) return [];

  const quarantine = { kind: quarantineKinds.consolidate, table, stored };
  const rest = 'ORDER BY e."quarantinedAt", e.stored.source, e.key, e.position';
  return selectQuarantined({ ...deps, session }, quarantine, { ...query, rest });
};

/**
 * Maps quarantine entry ids to the runs that replayed them. It filters by table, since tables with the same
 * source share entry ids.
 */
const replaysOf = async (db: Db, table: string, ids: readonly string[]): Promise<Map<string, string>> => {
  const found = await db.query<{ quarantine_id: string; run_id: string }>(
    `SELECT quarantine_id, run_id FROM consolidate_replays JOIN runs USING (run_id)
     WHERE table_name = $1 AND quarantine_id = ANY ($2) AND kind = 'replay'`,
    [table, ids],
  );
  return new Map(found.rows.map(({ quarantine_id, run_id }) => [quarantine_id, run_id]));
};

/** Reads a table's quarantine entries that have not been replayed, oldest first, with their bytes. */
export const readQuarantine = async (
  deps: QuarantineDeps,
  session: DuckSession,
  table: string,
  filter: QuarantineFilter,
): Promise<QuarantinedWithBytes[]> => {
  const columns = `${fields}, hex(content) AS raw`;
  const pieces = await readPieces<Quarantined & { raw: string }>(deps, session, table, { filter, columns });
  return pieces.map((piece) => ({ ...piece, raw: Buffer.from(piece.raw, 'hex') }));
};

/** Returns one quarantine entry with its bytes, or undefined. `detail` names a log record's wrong field. */
export const showQuarantined = async (
  deps: QuarantineDeps,
  table: string,
  id: string,
): Promise<(QuarantinedWithBytes & { readonly detail?: string }) | undefined> => {
  await using session = await openSession(deps.lake);
  const [entry] = await readQuarantine(deps, session, table, { id });
  return entry?.reason === 'not_log_record' ? { ...entry, detail: explainLogRecord(entry.raw) } : entry;
};

/** Returns the ids of the runs that replayed entries quarantined by `runId`. */
export const replayingRuns = async (
  deps: QuarantineDeps,
  session: DuckSession,
  table: string,
  runId: string,
): Promise<string[]> => {
  const pieces = await readPieces(deps, session, table, {
    filter: { run: runId },
    columns: 'id',
    includesReplayed: true,
  });
  const replays = await replaysOf(
    deps.pool,
    table,
    pieces.map(({ id }) => id),
  );
  return [...new Set(replays.values())];
};
