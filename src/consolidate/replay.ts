import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  commit,
  type DataFile,
  findTable,
  loadTable,
  openSession,
  requireTransactions,
} from '../lake/lake.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { type LeasedRun, trackRun } from '../platform/jobs/runs.ts';
import { type Fence, withLease } from '../platform/ledger/leases.ts';
import { openScreening } from '../platform/privacy/screening.ts';
import type { ConsolidateDeps } from './consolidate.ts';
import { refreshDomains } from './domains/refresh.ts';
import { appendTags } from './domains/wrapped-topics.ts';
import { type InputFormat, storedFormat } from './input-format.ts';
import type { Limits } from './limits.ts';
import { parseObjectName } from './listing/object-name.ts';
import { createDocumentCutter, type PieceWithBytes } from './parsing/documents.ts';
import { type CheckEvent, isSchemaReason, openEventCheck } from './parsing/event-schemas.ts';
import { createLogEventCutter } from './parsing/log-events.ts';
import type { Batch } from './plan.ts';
import { unpack, unpackLogs } from './reading/stage-contents.ts';
import { openStage } from './reading/staging.ts';
import { batchCommitId, failDay, finishIngestion, startDay, type TableRun } from './runs.ts';
import { type BatchCounts, recordBatch, summarize } from './writing/batch.ts';
import { runsOfOtherVersions } from './writing/other-versions.ts';
import { type StagedDocuments, writeEvents } from './writing/parquet.ts';
import { partitionColumns } from './writing/partition.ts';
import { type QuarantinedWithBytes, type QuarantineFilter, readQuarantine } from './writing/quarantine.ts';

export type ReplayDeps = Omit<ConsolidateDeps, 'stagingFolder' | 'failpoint'>;

export type ReplayRequest = {
  readonly table: string;
  readonly filter: QuarantineFilter;
  /** Corrected content that replaces the stored bytes of a single quarantine entry. */
  readonly replacement?: Buffer;
  readonly signal?: AbortSignal;
};

export type Replayed = {
  readonly runId: string | null;
  readonly pieces: number;
  readonly rows: number;
  /** Entries that are still invalid and stay in the quarantine. */
  readonly stillBad: readonly { readonly id: string; readonly reason: string }[];
  readonly snapshotId: string | null;
};

type Piece = {
  readonly row: QuarantinedWithBytes;
  readonly bytes: Buffer;
  readonly documents: readonly PieceWithBytes[];
  readonly wrappedTopics: readonly string[];
};

/**
 * Parses quarantine entries again (after a parser fix, with other limits, or with corrected bytes) and
 * appends the valid documents to the events table. Each entry's id is recorded in the same transaction under
 * a unique constraint, so repeated or concurrent replays add it only once. A document that a later version of its
 * file already gave is left out, and its entry is closed.
 * @throws LeaseHeldError if a run has the table's lease
 */
export const replayQuarantine = async (deps: ReplayDeps, request: ReplayRequest): Promise<Replayed> => {
  requireTransactions(deps.lake, 'a replay');
  const { table, signal } = request;
  const lease = runLeaseFor({ pool: deps.pool, signal }, 'consolidate', table, 'replay');
  return withLease(lease, async (held) => {
    await using session = await openSession(deps.lake);
    const replayed = await replayUnderLease(deps, session, request, held);
    const { runId } = replayed;
    if (runId === null) return replayed;

    const { failures } = await refreshDomains({ ...deps, session }, { table, runId, signal });
    if (failures.length > 0)
      throw new ExpectedError(`${failures.join('; ')}. Run ${runId} replayed the entries`, 1);
    return replayed;
  });
};

const replayUnderLease = async (
  deps: ReplayDeps,
  session: DuckSession,
  { table, filter, replacement }: ReplayRequest,
  held: { fence: Fence; signal: AbortSignal },
): Promise<Replayed> => {
  const rows = await readQuarantine(deps, session, table, filter);
  if (replacement && rows.length !== 1) {
    throw new ExpectedError(
      `expected one quarantined record to correct, found ${rows.length}: pass the id of one record that has not been replayed`,
    );
  }
  const format = storedFormat(await findTable(deps.lake, table));
  const check = deps.schemas && (await openEventCheck(deps.schemas));
  const read = rows.map((row) => readPiece({ limits: deps.limits, format, check }, row, replacement));
  const stillBad = read.filter((each) => 'reason' in each);
  const pieces = read.filter((each) => 'documents' in each);
  if (pieces.length === 0) return { runId: null, pieces: 0, rows: 0, stillBad, snapshotId: null };
  const source = `quarantine:${table}`;
  let interval = '';
  return trackRun(
    { ...deps, ...held },
    {
      kind: 'replay',
      subject: table,
      source,
      onStart: async (tx, run) => {
        interval = await startDay(tx, { ...run, table, source });
      },
      onFailure: (tx, run, error) => failDay(tx, run, interval, error),
    },
    async (started) => {
      const run = { ...started, table, source };
      const { count, snapshotId } = await commitPieces(deps, session, run, interval, pieces);
      return { runId: run.runId, pieces: pieces.length, rows: count, stillBad, snapshotId };
    },
  );
};

const readPiece = (
  {
    limits,
    format,
    check,
  }: { limits: Limits; format: InputFormat | undefined; check: CheckEvent | undefined },
  row: QuarantinedWithBytes,
  replacement: Buffer | undefined,
): Piece | { id: string; reason: string } => {
  if (row.rawCut && !replacement) {
    return {
      id: row.id,
      reason: `${row.reason}: the stored copy is truncated; pass the complete document with --file`,
    };
  }
  if (isSchemaReason(row.reason) && !check && !replacement) {
    return { id: row.id, reason: `${row.reason}: pass --schema, or the corrected document with --file` };
  }

  const kept = replacement ?? row.raw;
  if (format && kept.length === 0)
    return { id: row.id, reason: `${row.reason}: pass the complete file with --file` };

  const content = { bytes: Buffer.concat([kept, Buffer.alloc(1)]), length: kept.length };
  const unpacked = (format ? unpackLogs : unpack)(content, limits.read.maxFileBytes);
  if ('reason' in unpacked) return { id: row.id, reason: unpacked.reason };
  const { bytes, length } = unpacked;
  const name = parseObjectName(row.objectKey.slice(row.objectKey.lastIndexOf('/') + 1));
  const cut = format
    ? [...createLogEventCutter(limits.read)(bytes, length)]
    : createDocumentCutter(limits.read)(bytes, length, name?.format ?? 'json').map((piece) => ({
        ...piece,
        bytes,
      }));
  const wrappedTopics: string[] = [];
  const onWrapped = (): void => void wrappedTopics.push(row.topic ?? '');
  const fault = cut.map((piece) => piece.fault ?? check?.(row.topic, piece, onWrapped)).find(Boolean);
  return fault ? { id: row.id, reason: fault.reason } : { row, bytes, documents: cut, wrappedTopics };
};

const commitPieces = async (
  deps: ReplayDeps,
  session: DuckSession,
  run: TableRun & LeasedRun,
  interval: string,
  pieces: readonly Piece[],
): Promise<{ count: number; snapshotId: string }> => {
  const started = performance.now();
  const { lake, pool, feedbackTopic } = deps;
  const table = await loadTable(lake, run.table);
  const columns = partitionColumns(table);
  const groupOf = ({ row }: Piece): Batch['group'] => ({
    topic: columns.includes('topic') ? row.topic : null,
    kafkaPartition: columns.includes('kafka_partition') ? row.kafkaPartition : null,
  });
  const entries = pieces.map(({ row }) => row);
  const otherVersions = await runsOfOtherVersions(pool, run.table, entries);

  // Write one data file for each combination of source URL, table partition and runs to compare with.
  const groups = Map.groupBy(pieces, (piece) =>
    JSON.stringify([piece.row.source, groupOf(piece), otherVersions.get(piece.row.id)]),
  );
  const screening = await openScreening(lake.erasures);
  const written: DataFile[] = [];
  for (const group of groups.values()) {
    const [first] = group;
    if (!first) continue;
    const staged = stagePieces(join(session.folder, 'replay'), group);
    const facts = {
      sourceUrl: first.row.source,
      runId: run.runId,
      ingestedAt: run.at,
      group: groupOf(first),
    };
    const ofRuns = otherVersions.get(first.row.id);
    const repeats = { overlaps: [], rewritten: ofRuns ? group.map(({ row }) => row.objectKey) : [], ofRuns };
    const { file } = await writeEvents({ ...deps, session, screening }, table, staged, repeats, facts);
    await rm(join(session.folder, 'replay'));
    if (file) written.push(file);
  }
  const count = written.reduce((sum, { records }) => sum + records, 0);
  const counts: BatchCounts = {
    files: pieces.length,
    unchanged: 0,
    rewritten: 0,
    unread: 0,
    documents: count,
    rows: count,
    quarantined: 0,
    duplicates: 0,
    conflicts: 0,
    reasons: {},
    bytesIn: pieces.reduce((sum, { bytes }) => sum + bytes.length - 1, 0),
    bytesOut: written.reduce((sum, { bytes }) => sum + bytes, 0),
    dataFiles: written.length,
  };
  const wrapped = pieces.flatMap(({ wrappedTopics }) => wrappedTopics);
  const request = { fence: run.fence, id: batchCommitId(run.runId, 0), runId: run.runId };
  return commit(
    { lake, pool },
    request,
    [{ table: run.table, append: written, ...appendTags(table, run.at, wrapped) }],
    async (tx, { snapshots }) => {
      await tx.query(
        'INSERT INTO consolidate_replays (quarantine_id, table_name, run_id) SELECT unnest($1::text[]), $2, $3',
        [pieces.map(({ row }) => row.id), run.table, run.runId],
      );
      for (const notice of await screening.record(tx, run.table)) deps.report?.notice?.(notice);
      const snapshotId = snapshots[run.table] ?? '';
      await recordBatch(tx, run, 0, { counts, snapshotId, quarantineSnapshotId: null, feedbackTopic });
      const read = { files: pieces.length, skipped: 0, gaps: 0, snapshotId };
      const summary = summarize([counts], { ...read, ms: performance.now() - started });
      await finishIngestion(tx, run, { interval, summary });
      return { count, snapshotId };
    },
  );
};

/**
 * Writes the quarantine entries' documents to a staging file as the reader threads would have, with the same
 * object key, position and Kafka offset.
 */
const stagePieces = (path: string, pieces: readonly Piece[]): StagedDocuments => {
  const stage = openStage(path);
  let documents = 0;
  for (const { row, documents: cut } of pieces) {
    const { topic, kafkaPartition: partition, kafkaOffset } = row;
    const known = topic !== null && partition !== null && kafkaOffset !== null;
    // Recover the Kafka offset of the source object's first document, because the staging writer adds each
    // document's position to it.
    const kafka = known ? { topic, partition, offset: kafkaOffset - row.position } : undefined;
    const object = { key: row.objectKey, kafka, hash: row.contentHash };
    for (const [nth, { bytes, from, to }] of cut.entries()) {
      stage.document(object, row.position + nth, bytes, from, to);
      documents++;
    }
  }
  stage.close();
  return { events: [path], longestLine: stage.longestLine(), documents, quarantined: 0 };
};
