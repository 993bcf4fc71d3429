import { rm } from 'node:fs/promises';
import type { Pool } from 'pg';
import {
  deletionAfter,
  type FileCache,
  type Lake,
  loadTable,
  markSuperseding,
  readAgainNotice,
} from '../lake/lake.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { openScreening } from '../platform/privacy/screening.ts';
import type { OnNotice } from '../shared/notice.ts';
import type { Domain } from './domains/models.ts';
import { logsAdvice } from './input-format.ts';
import { type Limits, watchLimits } from './limits.ts';
import {
  fileDeferredNotice,
  filesCorrectedNotice,
  filesOverwrittenNotice,
  logsReadAsJsonNotice,
  moreFilesDeferredNotice,
  offsetSharedNotice,
  wrappedDocumentsNotice,
} from './notices.ts';
import type { EventSchemas } from './parsing/event-schemas.ts';
import type { Batch, Plan } from './plan.ts';
import type { BatchReading, Readers } from './reading/pool.ts';
import type { TableRun } from './runs.ts';
import {
  type BatchCounts,
  type CommittedBatch,
  commitBatch,
  OffsetConflictError,
  writeBatch,
} from './writing/batch.ts';
import { rewrittenKeys } from './writing/repeated-lines.ts';
import { quarantineTable } from './writing/tables.ts';

/** Points at which a test can stop the run, to simulate a crash. */
export type Failpoint = 'after-read' | 'after-parquet' | 'before-commit' | 'after-commit' | 'before-feedback';

/** Callbacks through which a run reports its progress. */
export type Report = {
  /**
   * Called each time a portion of the source listing has been planned, with the totals so far and that
   * portion's batches.
   */
  readonly planned?: (plan: Plan) => void;
  /** Files and bytes that were read since the last call. */
  readonly progress?: (files: number, bytes: number) => void;
  /** Reports a warning that does not stop the run. */
  readonly notice?: OnNotice;
};

export type BatchDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly files: FileCache;
  readonly limits: Limits;
  /** Kafka topic for the feedback messages that announce each commit. If absent, none are queued. */
  readonly feedbackTopic?: string | undefined;
  /** SQL models to refresh after the events are ingested. */
  readonly domains?: readonly Domain[];
  /** Documents that break these schemas go to the quarantine. */
  readonly schemas?: EventSchemas | undefined;
  readonly report?: Report;
  /** Test hook called at each named point. An error that it throws ends the run like a crash. */
  readonly failpoint?: (point: Failpoint) => void | Promise<void>;
};

/** The resources that one process uses to ingest batches. */
export type BatchTools = {
  readonly run: TableRun;
  readonly readers: Readers;
  readonly session: DuckSession;
  /** Folder for the staging files of the reader threads. */
  readonly folder: string;
  readonly signal: AbortSignal;
};

export type BatchRequest = {
  readonly index: number;
  readonly batch: Batch;
  /** Called after the batch's files are read, and before its Parquet files are written. */
  readonly afterRead?: ((reading: BatchReading) => Promise<void>) | undefined;
  /** Extra work to run in the batch's commit transaction. */
  readonly also: (tx: Tx, committed: CommittedBatch) => Promise<void>;
};

/**
 * Reads, writes and commits one batch. If another process of the run commits some of the same Kafka offsets
 * in the meantime, the batch is retried, and the retry drops them as duplicates.
 */
export const ingestBatch = async (
  deps: BatchDeps,
  tools: BatchTools,
  request: BatchRequest,
): Promise<void> => {
  for (;;) {
    try {
      await attempt(deps, tools, request);
      break;
    } catch (error) {
      if (!(error instanceof OffsetConflictError)) throw error;
    }
  }
  await deps.failpoint?.('after-commit');
};

const attempt = async (
  deps: BatchDeps,
  { run, readers, session, folder, signal }: BatchTools,
  { index, batch, afterRead, also }: BatchRequest,
): Promise<void> => {
  signal.throwIfAborted();
  const watch = watchLimits({
    limits: deps.limits,
    batch: `batch ${index + 1}`,
    notice: (notice) => deps.report?.notice?.(notice),
  });
  try {
    const reading = await readers.read(batch, {
      folder,
      format: batch.format,
      schemas: deps.schemas,
      signal: AbortSignal.any([signal, watch.signal]),
      onProgress: (files, bytes) => deps.report?.progress?.(files, bytes),
    });
    await afterRead?.(reading);
    await deps.failpoint?.('after-read');
    const facts = { sourceUrl: run.source, runId: run.runId, ingestedAt: run.at, group: batch.group };
    const [events, quarantine] = [
      await loadTable(deps.lake, run.table),
      await loadTable(deps.lake, quarantineTable(run.table)),
    ];
    const screening = await openScreening(deps.lake.erasures);
    const written = await writeBatch(
      { ...deps, session, screening },
      { name: run.table, events, quarantine },
      facts,
      batch,
      reading,
    );
    // The staged lines are now in Parquet files, so the staging files can be deleted.
    for (const path of [...reading.events, ...reading.quarantine]) await rm(path, { force: true });
    await deps.failpoint?.('after-parquet');
    watch.signal.throwIfAborted();

    const readAgain = rewrittenKeys(batch, reading);
    const deletion = readAgain.length > 0 && (await deletionAfter(deps.pool, run.table));
    const { counts } = await commitBatch(
      { ...deps, session },
      { run, index, written, feedbackTopic: deps.feedbackTopic },
      async (tx, done) => {
        await screening.record(tx, run.table);
        if (deletion) await markSuperseding(tx, run.table, run.runId);
        await also(tx, done);
        await deps.failpoint?.('before-commit');
      },
    );

    reportProblems(deps, reading, counts, keptRowsText(run, written.overwritten));
    if (written.corrected.length > 0) {
      deps.report?.notice?.(filesCorrectedNotice({ corrected: written.corrected.length }));
    }
    if (deletion) deps.report?.notice?.(readAgainNotice({ files: readAgain, deletion }));
    for (const notice of screening.notices()) deps.report?.notice?.(notice);
  } finally {
    watch.stop();
  }
};

/**
 * Tells the user how to delete outdated rows after a Kafka file is overwritten. Deleting every row of the old file
 * automatically would lose data, because documents that did not change are not inserted again from the new file.
 */
const keptRowsText = ({ table }: TableRun, keys: readonly string[]): string =>
  `The earlier rows of ${keys.slice(0, 5).join(', ')}${keys.length > 5 ? ', …' : ''} stay, if there are any, and quarantine entries stay open until you replay or dismiss them. If this is a correction, find the outdated rows by their object_key and document, and remove them with lastro table delete ${table} --where "object_key = 'FILE' AND document = 'OLD TEXT'"`;

const reportProblems = (
  { report, domains = [] }: BatchDeps,
  { unread, wrapped, logFiles }: BatchReading,
  counts: BatchCounts,
  keptRows: string,
): void => {
  const notice = report?.notice ?? (() => {});
  for (const { file, message } of unread.slice(0, 20)) {
    notice(fileDeferredNotice({ folder: file.folder, name: file.name, message }));
  }
  if (unread.length > 20) notice(moreFilesDeferredNotice({ unread: unread.length }));
  if (wrapped > 0 && !domains.some(({ parsed }) => parsed?.unwrap)) {
    notice(wrappedDocumentsNotice({ wrapped }));
  }
  if (logFiles > 0) {
    notice(logsReadAsJsonNotice({ logFiles, logsAdvice }));
  }
  if (counts.rewritten > 0) {
    notice(filesOverwrittenNotice({ rewritten: counts.rewritten, keptRows }));
  }
  if (counts.conflicts > 0) {
    notice(offsetSharedNotice({ conflicts: counts.conflicts }));
  }
};
