import {
  archivedOrdersTable,
  copyPurger,
  folderPrefixOf,
  loadArchiveReconciliation,
} from '../../archive/archive.ts';
import {
  checkTables,
  jdbcCatalog,
  type Lake,
  openConfiguredLake,
  parseTableName,
  releaseUndoneTables,
  restartRecoveryWindow,
} from '../../lake/lake.ts';
import { listUnconfirmed, releaseUndoneDocuments } from '../../mandates/mandates.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { openCommandJobs } from '../../platform/jobs/command-jobs.ts';
import type { Queue } from '../../platform/jobs/jobs.ts';
import { skipLostEpochs } from '../../platform/journal/epochs.ts';
import { predatesRecentEntries, recentEntryDays } from '../../platform/journal/expiry.ts';
import { type Journal, openJournal } from '../../platform/journal/journal.ts';
import { markReconciling } from '../../platform/journal/precaution.ts';
import {
  type Backlog,
  completeReplay,
  readBacklog,
  replayWithdrawals,
  unreadableText,
} from '../../platform/journal/replay.ts';
import { findForeignStore } from '../../platform/journal/state.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import { readSubscribers } from '../../platform/messaging/area-webhooks.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { epochsOfLostSeals, recordAudit } from '../../platform/security/audit.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { loadErasureReplay } from '../../privacy/privacy.ts';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { ReconcileRequest } from '../contract.ts';
import { recordTakeover } from '../takeover.ts';
import { type DeskReplayDeps, narrowReaders, replayDesk } from './desk.ts';
import { storeReconciliation } from './history.ts';
import { type Reconciliation, reconciliationText } from './reconciliation.ts';

type LoadQueues = () => Promise<readonly Queue<object>[]>;

const openLakeFor = (request: ReconcileRequest) =>
  openConfiguredLake({ ...request, isReadOnly: request.mode === 'drill' });

const publicationBehindNotice = defineNotice({
  code: 'recovery.publication_behind',
  harmlessBecause: "The lake's own catalog is reconciled, and a worker publishes it again.",
  message: ({ cause }: { cause: string }) =>
    `Glue or the Hive manifests are not updated yet; a worker retries: ${cause}`,
});

/**
 * Brings a restored database and the object store into agreement: reapplies the recovery journal, recovers
 * the orders archived after the restore point, and checks that every lake table can be read. Nothing is
 * deleted before it has finished. Safe to kill and to repeat.
 */
export const reconcile = (
  request: ReconcileRequest,
  loadQueues: LoadQueues,
): Promise<{ result: Reconciliation; text: string }> =>
  withOpened(openLakeFor(request), async ({ lake, publish }) => {
    const { config, pool, mode, acceptLoss = false } = request;
    // The services may start even if the reconciliation does not finish: orders are accepted meanwhile.
    if (mode === 'take over') await recordTakeover(pool);
    await using _ = await markReconciling({ db: pool, store: lake.store });
    const archiving = await loadArchiveReconciliation();
    const journal = openJournal(config, pool, lake.store);
    const backlog = await readBacklog(journal);
    const withdrawals = await replayWithdrawals(pool, backlog);
    // Replay the order desk's changes first: they may rotate the installation's secret keys, which are loaded
    // below, and the erasures must see the changed mandates and orders.
    const replayed = await replayWithJobs(request, journal, backlog, loadQueues);
    const deps = {
      pool,
      lake,
      journal,
      keys: await installationKeys(config, pool),
      table: config.LASTRO_ORDERS_TABLE,
      stagingFolder: await workFolder(config.LASTRO_HOME),
      removeDelayMs: config.ARCHIVE_REMOVE_DELAY_HOURS * 3_600_000,
      purgeCopies: copyPurger(config, lake.store),
    };
    const writesStore = mode === 'take over';
    // The journal lacks the epochs of releases before 0.9.0, and of databases that were never reconciled.
    if (writesStore)
      await skipLostEpochs(pool, await epochsOfLostSeals(pool, lake.store, publicJwks(deps.keys)));

    const unknownBatches = await archiving.findUnknownBatches(deps);
    // Replay erasures before the archive's areas, so that a hold set after an erasure does not keep the
    // erased data.
    const { erasures, undone } = await eraseAgain(journal, backlog, replayed);
    const archiveRequest = { backlog, unknownBatches, writesStore, acceptLoss };
    const { problems: lost, ...archive } = await archiving.reconcileArchive(deps, archiveRequest);
    const checks = await checkTables(lake, { footers: mode === 'drill' });
    const unreadable = checks.filter(({ problem }) => problem !== null);
    const problems = [
      ...(await journalProblems(journal, backlog, config)),
      ...lost,
      ...unreadable.map(({ table, problem }) => `table ${table} cannot be read: ${problem}`),
    ];
    const finished = writesStore && (acceptLoss || problems.length === 0);
    const droppedTables = finished ? unreadable.map(({ table }) => table) : [];
    await dropFromCatalog(pool, droppedTables);
    if (writesStore) undone.push(...(await narrowReaders({ db: pool, lake })));
    const undoneTables = finished ? await releaseAbandonedFiles(pool, lake) : [];
    const tables = {
      readable: checks.length - unreadable.length,
      rows: checks.reduce((sum, { rows }) => sum + rows, 0),
    };
    const result = {
      finished,
      withdrawals,
      erasures,
      archive,
      tables,
      undoneTables,
      droppedTables,
      problems,
      undone,
      unconfirmedMandates: (await listUnconfirmed(pool)).length,
    };
    const detail = { reason: request.reason, finished, withdrawals, erasures, archive, droppedTables };
    await recordAudit(pool, {
      at: new Date(),
      by: request.by,
      action: 'database.reconcile',
      resource: 'database',
      detail,
    });
    if (finished) {
      const { replayLakeErasures } = await loadErasureReplay();
      const expireErased = await replayLakeErasures({ config, lake, journal }, backlog);
      await storeReconciliation(pool, backlog, result);
      await completeReplay(journal, backlog);
      await expireErased();
      await archiving.cleanUpReconciledArchive(deps);
      await publish().catch((error: unknown) =>
        process.emitWarning(publicationBehindNotice({ cause: messageOf(error) }).message),
      );
    }
    return { result, text: reconciliationText(result, mode) };
  });

/**
 * Reapplies the erasures, and returns the updated list of operations that the restore undid. A company's
 * mandate is dropped from that list if its only undone change was an erasure.
 */
const eraseAgain = async (journal: Journal, backlog: Backlog, replayed: readonly Undone[]) => {
  const unconfirmed = async () => new Set((await listUnconfirmed(journal.db)).map(({ key }) => key));
  const before = await unconfirmed();
  const erasures = await (await loadErasureReplay()).replayErasures(journal, backlog);
  const after = await unconfirmed();
  const isReleased = ({ kind, id }: Undone): boolean =>
    kind === 'mandate' && before.has(id) && !after.has(id);
  return { erasures, undone: replayed.filter((change) => !isReleased(change)) };
};

/**
 * Replays the order desk's changes from the journal. The job queue, which notifies bank areas of ended
 * orders, is opened only if needed.
 */
const replayWithJobs = async (
  { config, pool }: ReconcileRequest,
  journal: Journal,
  backlog: Backlog,
  loadQueues: LoadQueues,
): Promise<Undone[]> => {
  await using opened = new AsyncDisposableStack();
  const open = openOnce(async () => {
    const jobs = await openCommandJobs({ postgres: async () => pool }, await loadQueues());
    opened.defer(() => jobs.close());
    return jobs;
  });
  const jobs: DeskReplayDeps['jobs'] = {
    enqueue: async (...job) => (await open()).enqueue(...job),
    enqueueAll: async (...all) => (await open()).enqueueAll(...all),
  };
  return await replayDesk(
    { journal, jobs, clock: () => new Date(), ...(await readSubscribers(config, pool)) },
    backlog,
  );
};

const journalProblems = async (
  journal: Journal,
  { segments, unreadable }: Backlog,
  config: Config,
): Promise<string[]> => {
  const foreign = await findForeignStore(journal);
  const days = recentEntryDays(config.BACKUP_KEEP_DAYS);
  const hasGap = segments.length > 0 && (await predatesRecentEntries(journal.db, days));
  return [
    ...(hasGap
      ? [
          `the journal keeps changes to orders and mandates for ${plainCount(days, 'day')}, and this database is older`,
        ]
      : []),
    ...(foreign === undefined ? [] : [foreign]),
    ...unreadable.map(unreadableText),
  ];
};

/**
 * Drops tables directly from the catalog, because the lake would try to read them first. Their files are
 * kept.
 */
const dropFromCatalog = async (db: Db, tables: readonly string[]): Promise<void> => {
  const catalog = jdbcCatalog({ db });
  for (const name of tables.map(parseTableName))
    await catalog.swap(name, { from: await catalog.load(name), to: null });
};

/**
 * Schedules the files written after the restore point for deletion once the recovery window
 * (BACKUP_KEEP_DAYS) has passed. Returns the folders of the tables created after the restore point.
 */
const releaseAbandonedFiles = async (db: Db, lake: Lake): Promise<string[]> => {
  await restartRecoveryWindow(lake);
  const { rows } = await db.query<{ since: Date | null }>(
    'SELECT max(created_at) AS since FROM journal_segments',
  );
  // The newest recovery journal segment that the restored database records gives the time of the restore
  // point. Without one, as in a new database, there is no way to tell which files are newer.
  const since = rows[0]?.since;
  if (!since) return [];
  const after = new Date(lake.clock().getTime() + (lake.recovery?.windowMs ?? 0));
  await releaseUndoneDocuments(db, lake.store, { since, after });
  return releaseUndoneTables(lake, { since, except: folderPrefixOf(archivedOrdersTable) });
};
