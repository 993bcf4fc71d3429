import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice } from '../../shared/notice.ts';
import { type CliContext, withOpened } from '../cli/context.ts';
import { ExpectedError } from '../errors.ts';
import { type Db, prepared } from '../postgres/pool.ts';
import { type GaugeDeps, queriedGauge } from '../postgres/queried-gauge.ts';
import { hasSecret } from '../security/installation-secrets.ts';
import { openConfiguredStore } from '../store/configured-store.ts';
import { expireSegments } from './expiry.ts';
import { type Journal, openJournal, publishJournal } from './journal.ts';
import { behindAlarmSql } from './precaution.ts';
import { type Backlog, readBacklog, replayWithdrawals, unreadableText } from './replay.ts';
import { isBehind } from './state.ts';
import { tableChangeKind } from './table-changes.ts';

/** Poll interval for new entries. Including the write, an entry reaches the store within a second. */
const publishEveryMs = 400;
const checkEveryMs = 30_000;
const retryAfterMs = 5_000;
/**
 * Max wait for the first journal check, since an unavailable object store must not keep the API from
 * starting.
 */
const startupWaitMs = 10_000;

export type WatchJournalDeps = Omit<GaugeDeps, 'db'> & {
  /**
   * After a database restore, reapplies the journal entries that cannot wait for `lastro database restored`.
   * Access withdrawals are reapplied separately. Idempotent.
   */
  readonly replay: (backlog: Backlog) => Promise<unknown>;
  /** Retention of the order desk's journal entries, in days. */
  readonly keepDays: number;
};

/**
 * Keeps the journal current in a long-running process: publishes new entries, writes a checkpoint about once
 * a minute, and deletes expired segments. If the database is older than the store, it replays access
 * withdrawals and other urgent entries before the process serves requests.
 * @throws ExpectedError if the database is older and the entries cannot all be read and replayed
 */
export const watchJournal = async (
  journal: Journal,
  { metrics, log, replay, keepDays }: WatchJournalDeps,
): Promise<{ readonly close: () => Promise<void> }> => {
  const { db } = journal;
  watchBehind({ db, metrics, log });
  watchUnpublished({ db, metrics, log });
  const closing = new AbortController();
  const pause = (ms: number): Promise<void> =>
    sleep(ms, undefined, { ref: false, signal: closing.signal }).catch(() => {});
  let depth: 'head' | 'all' = 'all';
  let replayed: Promise<void> | undefined;
  let replayFailure: unknown;
  let checkAt = 0;
  const replayBacklog = async (): Promise<void> => {
    const backlog = await readBacklog(journal);
    await replayWithdrawals(db, backlog);
    await replay(backlog);
    const [unreadable] = backlog.unreadable;
    if (unreadable !== undefined) throw new Error(unreadableText(unreadable));
  };
  const check = async (): Promise<void> => {
    if (await isBehind(journal, depth)) {
      // This query only decides whether to log an error. If it fails, the journal must still be replayed below.
      const alarm = await db.query<{ value: number }>(behindAlarmSql).catch(() => undefined);
      if (alarm?.rows[0]?.value !== 0)
        log.error('the database is older than the object store; run `lastro database restored`');
      replayed ??= replayBacklog();
      await replayed.catch((error: unknown) => {
        [replayed, replayFailure] = [undefined, error];
        throw error;
      });
    } else {
      replayed = undefined;
      if (await isPublicationDue(db, { orCheckpoint: true })) await publishJournal(journal);
      await expireSegments(journal, keepDays);
    }
    depth = 'head';
    checkAt = performance.now() + checkEveryMs;
  };
  const step = async (): Promise<void> => {
    if (performance.now() >= checkAt) await check();
    else if (await isPublicationDue(db, { orCheckpoint: false })) await publishJournal(journal);
  };
  /**
   * Publishes the journal's new entries or, if due, checks for a database restore. Resolves to the
   * milliseconds to wait before the next attempt.
   */
  const attempt = (): Promise<number> =>
    step().then(
      () => publishEveryMs,
      (error: unknown) => {
        log.warn({ err: error }, 'the journal could not be checked or published');
        checkAt = 0;
        return retryAfterMs;
      },
    );
  let running = attempt();
  await Promise.race([running, pause(startupWaitMs)]);
  // If a database restore was detected, start-up waits until the journal has been replayed, however long that
  // takes.
  if (replayed) await running;
  if (replayFailure !== undefined) throw notReplayed(replayFailure);
  const repeat = async (): Promise<void> => {
    for (await pause(await running); !closing.signal.aborted; await pause(await running)) running = attempt();
  };
  void repeat();
  return {
    close: async () => {
      closing.abort();
      const last = running.then(() => publishIfPending(journal)).catch(() => {});
      await Promise.race([last, sleep(2_000, undefined, { ref: false })]);
    },
  };
};

const notReplayed = (cause: unknown): ExpectedError =>
  new ExpectedError(
    `not starting: the database was restored, and later revocations and withdrawals could not all be applied again (${messageOf(cause)}). Run \`lastro database restored --reason TEXT\`; see docs/runbooks/database-behind.md`,
    1,
    { cause },
  );

const watchBehind = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_database_behind',
      help: '1 if the database is older than the object store and has not been reconciled with it.',
    },
    behindAlarmSql,
  );

/**
 * Exports the age of the oldest unpublished journal entry. An error counter would miss an object store that
 * has vanished or hangs.
 */
const watchUnpublished = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_journal_unpublished_seconds',
      help: 'Age of the oldest change that has not reached the journal in the object store.',
    },
    `SELECT coalesce(extract(epoch FROM now() - min(entry.created_at)), 0)::float8 AS value
     FROM journal_entries entry, recovery_state WHERE behind_since IS NULL`,
  );

/**
 * Whether it is time to copy the journal to the object store. No process does so just after another has, so
 * adding processes does not increase the number of stored objects (segments).
 */
const dueSql = prepared(
  'journal.due',
  `SELECT behind_since IS NULL AND CASE WHEN EXISTS (SELECT FROM journal_entries) THEN age > interval '300 ms'
       ELSE $1 AND age > interval '50 seconds' END AS due
   FROM recovery_state, (SELECT coalesce(now() - max(created_at), '1 day') AS age FROM journal_segments) newest`,
);

const isPublicationDue = async (db: Db, { orCheckpoint }: { orCheckpoint: boolean }): Promise<boolean> =>
  (await db.query<{ due: boolean }>(dueSql([orCheckpoint]))).rows[0]?.due === true;

const publishIfPending = async (journal: Journal): Promise<void> => {
  if (await hasUnpublishedEntries(journal.db)) await publishJournal(journal);
};

/**
 * Whether journal entries wait to be copied to the object store. Always false for a restored database that is
 * not yet reconciled, since it may not publish.
 */
export const hasUnpublishedEntries = async (db: Db): Promise<boolean> =>
  (await db.query('SELECT FROM journal_entries, recovery_state WHERE behind_since IS NULL LIMIT 1'))
    .rowCount === 1;

const journalNotCopiedNotice = defineNotice({
  code: 'platform.journal_not_copied',
  harmlessBecause: 'The change is committed, and every API and worker keeps trying to copy it.',
  message: ({ cause }: { cause: string }) =>
    `the change is in effect, but a restore would undo it until an API or worker has copied it to the object store: ${cause}`,
});

/**
 * Publishes a command's change, for commands that must take effect even if the store is unavailable. A failure is a
 * warning: the entry stays in the database, and a running API or worker publishes it later.
 */
export const publishOrWarn = async (context: CliContext): Promise<void> => {
  try {
    const config = context.config();
    const db = await context.postgres();
    await withOpened(openConfiguredStore(config), ({ store }) =>
      publishJournal(openJournal(config, db, store)),
    );
  } catch (error) {
    context.stderr.write(`warning: ${journalNotCopiedNotice({ cause: messageOf(error) }).message}\n`);
  }
};

/**
 * Publishes the entries of a load or build that took `ms` milliseconds. On a machine that only connects to the
 * installation, these commands work without the journal's secret, and leave that to an API or worker.
 */
export const publishTableChanges = async (context: CliContext, db: Db, ms: number): Promise<void> => {
  const config = context.config();
  const holdsInstallation = config.DATABASE_URL === undefined;
  if (!holdsInstallation && !hasSecret(config, 'PERSON_ID_KEY')) return;

  const { rowCount } = await db.query(
    `SELECT FROM journal_entries entry, recovery_state
     WHERE behind_since IS NULL AND (kind = $1 OR kind NOT LIKE 'desk.%')
       AND entry.created_at >= now() - $2 * interval '1 ms' LIMIT 1`,
    [tableChangeKind, ms],
  );
  if (rowCount === 1) await publishOrWarn(context);
};
