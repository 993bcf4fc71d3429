import { mkdir, mkdtempDisposable } from 'node:fs/promises';
import { join } from 'node:path';
import { declareViews, ensureTable, loadTable, requireTransactions, setProperties } from '../../lake/lake.ts';
import { openSerialQueue } from '../../platform/concurrency.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type LeasedRun, runUnderLease } from '../../platform/jobs/runs.ts';
import { publishJournal } from '../../platform/journal/journal.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { messageOf } from '../../shared/errors.ts';
import { recordTableKey } from '../erasure/live-copies.ts';
import { openBatches } from '../journal/batches.ts';
import { type ArchiveRun, type Counts, noCounts, pipeline, sourceOf } from '../journal/runs.ts';
import { deskKeysProperty } from '../mapping/desk-key.ts';
import { currentArchivedOrders } from '../table/current-view.ts';
import { refreshOrderLookup } from '../table/lookup-index.ts';
import { listedOutdated } from '../table/outdated-versions.ts';
import { archivedOrdersDefinition, archivedOrdersTable } from '../table/schema.ts';
import { openLocalCopies } from '../writing/compact.ts';
import type { ArchiveDeps, ArchiveRequest, Limits, Report } from '../writing/dependencies.ts';
import type { VerificationError } from '../writing/verify.ts';
import { openRebuilder } from '../writing/verify-pool.ts';
import { resumeBatches } from './batch.ts';
import { selectAndArchive } from './chunks.ts';
import type { RunContext } from './context.ts';
import { archiveDeskOrders } from './desk-orders.ts';
import { batchUnverifiedNotice, deletionsRefusedNotice, lookupNotUpdatedNotice } from './notices.ts';
import { remapArchived } from './remap.ts';
import { selectionOf } from './selection.ts';

/**
 * Default sizes of a batch (one file and one signature) and of a chunk (the orders staged on disk before they
 * are archived). For 100,000 orders of 1.2 KB, the ids and hashes take about 20 MB of memory, and the Parquet
 * file a few dozen MB at most. Larger chunks would give fewer files, which compaction achieves anyway, but
 * would reduce the overlap between selecting and archiving.
 */
export const defaultLimits: Limits = {
  batchOrders: 100_000,
  batchBytes: 500_000_000,
  chunkOrders: 100_000,
  chunkBytes: 500_000_000,
};

export type Archived = { readonly runId: string; readonly counts: Counts };

/**
 * Maximum clock skew against the database, in milliseconds. A wrong clock could make recent orders look due.
 */
const maxClockError = 5 * 60_000;

/**
 * Archives every due order: select, write to the lake, commit, verify, delete. After a crash at any point,
 * each order is in DynamoDB or verified in the lake, and no version is in the lake twice. Only one run per
 * table can be active. It archives the desk's own orders first.
 * @throws ExpectedError or DatabaseBehindError before anything is done
 * @throws LeaseHeldError
 * @throws RunCancelledError
 * @throws FenceLostError
 * @throws OrdersTableError
 * @throws VerificationError at the end, if the orders of some areas and months failed verification; the
 * others are archived
 */
export const archiveOrders = async (deps: ArchiveDeps, request: ArchiveRequest): Promise<Archived> => {
  if (!request.withoutTable) requireTransactions(deps.lake, 'the archive');
  await requireClock(deps);
  await publishJournal(deps.journal);
  const { pool } = deps;
  const { table, input, signal } = request;
  const started = performance.now();
  const counts = noCounts();
  const takeTime = (): void => {
    counts.seconds = Math.round(performance.now() - started) / 1_000;
  };
  return runUnderLease(
    { ...deps, signal },
    {
      kind: pipeline,
      subject: table,
      source: sourceOf(table),
      input,
      // Record the partial counts of a failed run too.
      onFailure: (tx, { runId }) => {
        takeTime();
        return tx.query('UPDATE runs SET counts = $2 WHERE run_id = $1', [runId, JSON.stringify(counts)]);
      },
    },
    async (held) => {
      const { runId } = held;
      for (const notice of request.notices ?? []) held.note(notice.message);
      const report = recorded(held, deps.report);
      await archiveBothSources(
        { ...deps, report },
        { ...request, signal: held.signal },
        { ...held, table },
        counts,
      );
      await publishJournal(deps.journal);
      takeTime();
      await transaction(pool, (tx) => held.finish(tx, { counts }));
      return { runId, counts };
    },
  );
};

/** Wraps the reporting callbacks so that progress and notices are also stored in the run's record. */
const recorded = ({ progress, note }: LeasedRun, report: Report = {}): Report => ({
  ...report,
  selected: (read, due) => {
    progress({ done: read, unit: 'orders read' });
    report.selected?.(read, due);
  },
  deskArchived: (orders) => {
    progress({ done: orders, unit: 'desk orders archived' });
    report.deskArchived?.(orders);
  },
  notice: (notice) => {
    note(notice.message);
    report.notice?.(notice);
  },
});

/** Checks for clock skew. @throws ExpectedError if this machine's clock and the database's are far apart */
const requireClock = async ({ pool, clock }: ArchiveDeps): Promise<void> => {
  const { rows } = await pool.query<{ now: Date }>('SELECT clock_timestamp() AS now');
  const difference = clock().getTime() - (rows[0]?.now.getTime() ?? 0);
  if (Math.abs(difference) <= maxClockError) return;
  throw new ExpectedError(
    `this machine's clock differs from the database's by ${Math.round(difference / 1_000)} s (max 300 s). A wrong clock could archive recent orders; correct it and run again`,
    1,
  );
};

/** A failure in the desk's orders is thrown last, so that it does not keep orders in DynamoDB. */
const archiveBothSources: typeof archiveAll = async (deps, request, run, counts) => {
  const [desk] = await Promise.allSettled([archiveDeskOrders(deps, request, run, counts)]);
  if (!request.withoutTable) await archiveAll(deps, request, run, counts);
  if (desk.status === 'rejected') throw desk.reason;
};

const prepareTable = async ({ lake, pool, mapping }: ArchiveDeps): Promise<void> => {
  const { metadata } = await ensureTable(lake, archivedOrdersTable, archivedOrdersDefinition);
  await declareViews(pool, [currentArchivedOrders]);

  // The processes that produce reports need not have the mapping.
  if (mapping?.deskOrderKey && !metadata.properties[deskKeysProperty]) {
    await setProperties(lake, archivedOrdersTable, { [deskKeysProperty]: 'true' });
  }
};

const archiveAll = async (
  deps: ArchiveDeps,
  request: ArchiveRequest & { signal: AbortSignal },
  run: ArchiveRun,
  counts: Counts,
): Promise<void> => {
  await mkdir(deps.stagingFolder, { recursive: true });
  await using staging = await mkdtempDisposable(join(deps.stagingFolder, 'archive-'));
  const folder = staging.path;
  await prepareTable(deps);
  let opened: ReturnType<typeof openDuckDb> | undefined;
  const session = (): ReturnType<typeof openDuckDb> =>
    (opened ??= openDuckDb({ temporaryParent: folder, memoryLimit: '500MB' }));
  const knownNames = new Set<string>();
  const rebuilder = openRebuilder();
  const queues = {
    write: openSerialQueue(),
    commit: openSerialQueue(),
    verify: openSerialQueue(),
    remove: openSerialQueue(),
  };
  const { signal } = request;
  const faults: VerificationError[] = [];
  const context: RunContext = {
    deps,
    run,
    session,
    rebuilder,
    queues,
    counts,
    knownNames,
    usedIdKinds: [],
    onFault: (error) => {
      faults.push(error);
      deps.report?.notice?.(batchUnverifiedNotice({ cause: error.message }));
    },
    signal,
  };
  try {
    // An index that cannot be used stops the run before the pending deletions of earlier runs.
    const selection = await selectionOf(deps, request, run.at);
    await resumeBatches(context, await openBatches(deps.pool, sourceOf(run.table)));
    await selectAndArchive(context, selection, folder);
    if (deps.mapping) await recordTableKey(deps.pool, run.table, deps.mapping);
    if (counts.changed > 0 && counts.removed === 0) deps.report?.notice?.(deletionsRefusedNotice());
    await remapArchived(context);
    const isLookupStale =
      counts.batches + counts.remapped > 0 ||
      !listedOutdated(await loadTable(deps.lake, archivedOrdersTable));
    if (isLookupStale) await refreshLookup(context);
  } finally {
    await rebuilder.close();
    await (await opened)?.close();
  }
  if (faults[0]) throw faults[0];
};

/**
 * Refreshes the index from ids to the archive's data files. A failure is only a warning, since reports can
 * search more files instead.
 */
const refreshLookup = async ({
  deps: { lake, pool, report },
  run,
  session,
  signal,
}: RunContext): Promise<void> => {
  try {
    const opened = await session();
    await refreshOrderLookup(
      { lake, pool, fence: run.fence, session: opened, files: await openLocalCopies(lake, opened) },
      signal,
    );
  } catch (error) {
    report?.notice?.(lookupNotUpdatedNotice({ cause: messageOf(error) }));
  }
};
