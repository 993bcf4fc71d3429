import { type CommitDeps, commit, type RewriteDeps, type Table } from '../../lake/lake.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { maskText } from '../../shared/mask.ts';
import { sumOf } from '../../shared/sum.ts';
import { appendTags } from '../domains/wrapped-topics.ts';
import { queueFeedback } from '../feedback/queue.ts';
import type { BatchBody } from '../feedback/schemas.ts';
import { type Batch, enumerate } from '../plan.ts';
import type { BatchReading } from '../reading/pool.ts';
import { fileStates } from '../reading/protocol.ts';
import { batchCommitId, type Summary, type TableRun } from '../runs.ts';
import { findCorrected, removalsOf, retireVersions } from './changed-files.ts';
import { closeCompleted, findCompleted } from './completed-entries.ts';
import { batchOffsets, ingestedOffsets, storeOffsets, type TopicOffsets } from './offsets.ts';
import { type BatchFacts, stagedQueries, type WriteDeps, writeEvents, writeQuarantine } from './parquet.ts';
import { formerSourcesOfRun, ingestedHere, storeIngested } from './processed-objects.ts';
import { rewrittenKeys } from './repeated-lines.ts';
import { quarantineTable } from './tables.ts';

const without = (keys: readonly string[], others: readonly string[]): string[] => {
  const excluded = new Set(others);
  return keys.filter((key) => !excluded.has(key));
};

/**
 * Writes a batch as Parquet files for the events and quarantine tables. The files are stored but not yet
 * committed.
 */
export const writeBatch = async (
  deps: WriteDeps & { readonly pool: Db },
  tables: { name: string; events: Table; quarantine: Table },
  facts: BatchFacts,
  batch: Batch,
  reading: BatchReading,
) => {
  const offsets = batchOffsets(batch, reading);
  const before = await ingestedOffsets(deps.pool, tables.name, offsets);
  const within = offsets.map(({ repeated, ...place }) => ({ ...place, ranges: repeated }));
  const overlaps = [...before, ...within.filter(({ ranges }) => ranges.length > 0)];
  const readAgain = rewrittenKeys(batch, reading);
  const ofKafka = rewrittenKeys(batch, reading, { onlyKafka: true });
  const staged = readAgain.length > 0 ? stagedQueries(reading, facts) : undefined;
  const compared = { sourceUrl: facts.sourceUrl, keys: without(readAgain, ofKafka) };
  const corrected = staged ? await findCorrected(deps, tables.events, { ...staged, ...compared }) : [];
  const completed = staged
    ? await findCompleted(deps, tables, { ...staged, ...compared, keys: readAgain })
    : [];

  const rewritten = without(
    readAgain,
    corrected.map(({ key }) => key),
  );
  const formerSources = rewritten.length > 0 ? await formerSourcesOfRun(deps.pool, facts.runId) : [];
  const events = await writeEvents(
    deps,
    tables.events,
    reading,
    { overlaps, rewritten, formerSources },
    facts,
  );
  const quarantine = await writeQuarantine(deps, tables.quarantine, reading, facts);
  const overwritten =
    formerSources.length > 0 ? await ingestedHere(deps.pool, tables.name, facts.sourceUrl, ofKafka) : ofKafka;
  const tags = appendTags(tables.events, facts.ingestedAt, reading.wrappedTopics);
  return { batch, reading, offsets, before, events, quarantine, overwritten, corrected, completed, tags };
};

type WrittenBatch = Awaited<ReturnType<typeof writeBatch>>;

/**
 * The file and document counts of one batch. They are sent in the Kafka message that announces its commit,
 * and summed for the run.
 */
export type BatchCounts = {
  readonly files: number;
  /** Number of files overwritten with the same content since they were ingested. */
  readonly unchanged: number;
  /** Number of Kafka files overwritten with different content. Only their new documents are ingested. */
  readonly rewritten: number;
  /** Number of files that could not be read and are deferred to a later run. */
  readonly unread: number;
  /** Number of unread files that the store refused. */
  readonly refused?: number;
  /** The first unread files, each with the reason. */
  readonly firstUnread?: readonly string[];
  readonly documents: number;
  readonly rows: number;
  readonly quarantined: number;
  readonly duplicates: number;
  readonly conflicts: number;
  readonly reasons: Readonly<Record<string, number>>;
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly dataFiles: number;
};

export const maxNamedFiles = 20;

/** Builds a run's summary by adding up the counts of its batches. */
export const summarize = (
  batches: readonly BatchCounts[],
  { ms, ...read }: Pick<Summary, 'files' | 'skipped' | 'gaps' | 'snapshotId'> & { readonly ms: number },
): Summary => {
  return {
    files: read.files,
    skipped: read.skipped + sumOf(batches, ({ unchanged }) => unchanged),
    documents: sumOf(batches, ({ documents }) => documents),
    rows: sumOf(batches, ({ rows }) => rows),
    quarantined: sumOf(batches, ({ quarantined }) => quarantined),
    duplicates: sumOf(batches, ({ duplicates }) => duplicates),
    gaps: read.gaps,
    bytesIn: sumOf(batches, ({ bytesIn }) => bytesIn),
    bytesOut: sumOf(batches, ({ bytesOut }) => bytesOut),
    dataFiles: sumOf(batches, ({ dataFiles }) => dataFiles),
    seconds: Math.round(ms) / 1000,
    snapshotId: read.snapshotId,
  };
};

const countBatch = ({ batch, reading, events, quarantine, overwritten }: WrittenBatch): BatchCounts => {
  const { states } = reading;
  const inState = (state: number): number =>
    states.reduce((count, each) => count + (each === state ? 1 : 0), 0);
  let bytesIn = 0;
  for (const [index, { size }] of enumerate(batch.files)) {
    if (states[index] !== fileStates.taken) continue;
    bytesIn += size;
  }
  const added = [events.file, quarantine.file].filter((file) => file !== undefined);
  return {
    files: batch.files.length,
    unchanged: inState(fileStates.unchanged),
    rewritten: overwritten.length,
    unread: inState(fileStates.unread),
    refused: reading.unread.filter(({ isRefused }) => isRefused).length,
    firstUnread: reading.unread
      .slice(0, maxNamedFiles)
      .map(({ file, message }) => maskText(`${file.folder}${file.name} was not read: ${message}`)),
    documents: reading.documents,
    rows: events.rows,
    quarantined: quarantine.file?.records ?? 0,
    duplicates: events.duplicates + quarantine.leftOut,
    conflicts: events.conflicts,
    reasons: reading.reasons,
    bytesIn,
    bytesOut: added.reduce((sum, { bytes }) => sum + bytes, 0),
    dataFiles: added.length,
  };
};

/**
 * Thrown if another process of the same run committed some of a batch's Kafka offsets after the batch checked
 * them for duplicates. The batch is not committed.
 */
export class OffsetConflictError extends Error {}

const countOffsets = (offsets: readonly TopicOffsets[]): number =>
  offsets.flatMap(({ ranges }) => ranges).reduce((sum, { first, last }) => sum + last - first + 1, 0);

export type CommitBatch = {
  readonly run: TableRun;
  readonly index: number;
  readonly written: WrittenBatch;
  readonly feedbackTopic?: string | undefined;
};

/**
 * Commits a batch atomically: its rows, quarantine entries, index of processed objects, Kafka offsets and
 * counts, the Kafka feedback message that announces it, the stale flags of dependent SQL models, and anything
 * that the `also` callback writes.
 * @throws FenceLostError
 * @throws OffsetConflictError
 */
export const commitBatch = async (
  deps: CommitDeps & RewriteDeps,
  { run, index, written, feedbackTopic }: CommitBatch,
  also: (tx: Tx, committed: CommittedBatch) => Promise<void>,
): Promise<CommittedBatch> => {
  const counts = countBatch(written);
  if (counts.documents !== counts.rows + counts.quarantined + counts.duplicates) {
    throw new Error(
      `batch ${index} has inconsistent counts: ${counts.documents} documents, but ${counts.rows} rows, ` +
        `${counts.quarantined} quarantined and ${counts.duplicates} duplicates; nothing was committed`,
    );
  }
  const request = { fence: run.fence, id: batchCommitId(run.runId, index), runId: run.runId };
  const { file } = written.events;
  const changes = [
    ...removalsOf(deps, { table: run.table, id: request.id }, written.corrected),
    { table: run.table, append: file ? [file] : [], ...written.tags },
    { table: quarantineTable(run.table), append: written.quarantine.file ? [written.quarantine.file] : [] },
  ];
  return commit(deps, request, changes, async (tx, { snapshots }) => {
    if (written.offsets.length > 0) {
      await tx.query('SELECT pg_advisory_xact_lock(hashtextextended($1, 0))', [`offsets of ${run.table}`]);
      const taken = await ingestedOffsets(tx, run.table, written.offsets);
      if (countOffsets(taken) !== countOffsets(written.before)) throw new OffsetConflictError();
    }
    await retireVersions(tx, run, written.corrected);
    await closeCompleted(tx, run, written.completed);
    await storeIngested(tx, run, index, written.batch, written.reading);
    await storeOffsets(tx, run, index, written.offsets);
    const committed = { counts, snapshotId: snapshots[run.table] ?? null };
    const quarantineSnapshotId = snapshots[quarantineTable(run.table)] ?? null;
    await recordBatch(tx, run, index, { ...committed, quarantineSnapshotId, feedbackTopic });
    await also(tx, committed);
    return committed;
  });
};

export type CommittedBatch = { readonly counts: BatchCounts; readonly snapshotId: string | null };

/**
 * Records a batch in the transaction of its commit, and queues the Kafka feedback message that announces the
 * commit.
 */
export const recordBatch = async (
  tx: Tx,
  run: TableRun,
  index: number,
  {
    counts,
    snapshotId,
    quarantineSnapshotId,
    feedbackTopic,
  }: CommittedBatch & { quarantineSnapshotId: string | null; feedbackTopic: string | undefined },
): Promise<void> => {
  await tx.query(
    `INSERT INTO consolidate_batches (run_id, batch, commit_id, documents, rows, quarantined, duplicates, snapshot_id, counts)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
    [
      run.runId,
      index,
      batchCommitId(run.runId, index),
      counts.documents,
      counts.rows,
      counts.quarantined,
      counts.duplicates,
      snapshotId,
      JSON.stringify(counts),
    ],
  );
  if (feedbackTopic === undefined || counts.documents === 0) return;
  const { runId, table, source, at } = run;
  const { documents, rows, duplicates, conflicts, bytesIn, bytesOut, quarantined, reasons } = counts;
  const id = batchCommitId(runId, index);
  const about = { id, runId, batch: index, table, source, at: at.toISOString() };
  const quarantine = { documents: quarantined, reasons, snapshotId: quarantineSnapshotId };
  const totals = { documents, rows, duplicates, conflicts, bytesIn, bytesOut, snapshotId, quarantine };
  const body: BatchBody = { type: 'consolidate.batch_committed', ...about, ...totals };
  const message = { id, runId, topic: feedbackTopic, key: table, schema: 'batch' };
  await queueFeedback(tx, { ...message, body: JSON.stringify(body) });
};
