import type { Pool } from 'pg';
import {
  type FileCache,
  findTable,
  type Lake,
  openSession,
  type Predicate,
  planFiles,
  predicateSql,
  scanLocations,
  scanSql,
} from '../../lake/lake.ts';
import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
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
const fields = `id, source, object_key AS "objectKey", position, topic, kafka_partition AS "kafkaPartition",
  kafka_offset::DOUBLE AS "kafkaOffset", reason, fault_at::DOUBLE AS "faultAt", raw_bytes::DOUBLE AS "rawBytes",
  raw_cut AS "rawCut", content_hash AS "contentHash", quarantined_at::VARCHAR AS "quarantinedAt", run_id AS "runId"`;

/** A quarantine entry with its original bytes. */
export type QuarantinedWithBytes = Quarantined & { readonly raw: Buffer };

const predicateOf = ({ id, reason, key, run }: QuarantineFilter): Predicate =>
  Object.entries({ id, reason, object_key: key, run_id: run }).flatMap(([column, value]) =>
    value === undefined ? [] : [{ column, op: '=', value }],
  );

const readPieces = async <Piece extends { readonly id: string }>(
  { lake, files }: QuarantineDeps,
  { connection }: DuckSession,
  table: string,
  filter: QuarantineFilter,
  columns: string,
): Promise<Piece[]> => {
  const found = await findTable(lake, quarantineTable(table));
  if (!found) return [];
  const predicate = predicateOf(filter);
  const plan = await planFiles(lake, found, { filter: predicate });
  using held = await files.hold(scanLocations(plan));
  const rows: unknown = await allRows(
    connection,
    `SELECT ${columns} FROM ${scanSql(plan, held.localPath)}
     WHERE ${predicateSql(plan.schema, predicate)} ORDER BY quarantined_at, source, object_key, position`,
  );
  return rows as Piece[];
};

/**
 * Maps quarantine entry ids to the runs that replayed them. It filters by table, since tables with the same
 * source share entry ids.
 */
const replaysOf = async (db: Db, table: string, ids: readonly string[]): Promise<Map<string, string>> => {
  const found = await db.query<{ quarantine_id: string; run_id: string }>(
    'SELECT quarantine_id, run_id FROM consolidate_replays WHERE table_name = $1 AND quarantine_id = ANY ($2)',
    [table, ids],
  );
  return new Map(found.rows.map(({ quarantine_id, run_id }) => [quarantine_id, run_id]));
};

/** Filters out replayed entries, whose rows stay in the quarantine table as evidence. */
const withoutReplayed = async <Piece extends { readonly id: string }>(
  db: Db,
  table: string,
  pieces: readonly Piece[],
): Promise<Piece[]> => {
  const replays = await replaysOf(
    db,
    table,
    pieces.map(({ id }) => id),
  );
  return pieces.filter(({ id }) => !replays.has(id));
};

/** Lists a table's quarantine entries that have not been replayed, oldest first. */
export const listQuarantine = async (
  deps: QuarantineDeps,
  table: string,
  filter: QuarantineFilter = {},
  limit?: number,
): Promise<Quarantined[]> => {
  await using session = await openSession(deps.lake);
  const pieces = await readPieces<Quarantined>(deps, session, table, filter, fields);
  return (await withoutReplayed(deps.pool, table, pieces)).slice(0, limit);
};

/** Like `listQuarantine`, but includes each entry's bytes. */
export const readQuarantine = async (
  deps: QuarantineDeps,
  session: DuckSession,
  table: string,
  filter: QuarantineFilter,
): Promise<QuarantinedWithBytes[]> => {
  const columns = `${fields}, hex(raw) AS raw`;
  const pieces = await readPieces<Quarantined & { raw: string }>(deps, session, table, filter, columns);
  const left = await withoutReplayed(deps.pool, table, pieces);
  return left.map((piece) => ({ ...piece, raw: Buffer.from(piece.raw, 'hex') }));
};

/** Returns one quarantine entry with its bytes, or undefined. */
export const showQuarantined = async (
  deps: QuarantineDeps,
  table: string,
  id: string,
): Promise<QuarantinedWithBytes | undefined> => {
  await using session = await openSession(deps.lake);
  return (await readQuarantine(deps, session, table, { id }))[0];
};

/** Returns the ids of the runs that replayed entries quarantined by `runId`. */
export const replayingRuns = async (
  deps: QuarantineDeps,
  session: DuckSession,
  table: string,
  runId: string,
): Promise<string[]> => {
  const pieces = await readPieces(deps, session, table, { run: runId }, 'id');
  const replays = await replaysOf(
    deps.pool,
    table,
    pieces.map(({ id }) => id),
  );
  return [...new Set(replays.values())];
};
