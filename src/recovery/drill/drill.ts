import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { escapeIdentifier, type Pool } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { LeasedRun } from '../../platform/jobs/runs.ts';
import { findRun } from '../../platform/jobs/runs.ts';
import { ensureEpoch } from '../../platform/journal/epochs.ts';
import { migrate } from '../../platform/postgres/migrations.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { isWalCopied } from '../../platform/postgres/wal-copy.ts';
import { verifyAudit } from '../../platform/security/audit.ts';
import type { PublicJwks } from '../../platform/security/signing-keys.ts';
import { openDirectoryStore } from '../../platform/store/directory.ts';
import type { Store } from '../../platform/store/store.ts';
import type { BaseBackup } from '../base-backup.ts';
import type { Reconciled } from '../contract.ts';
import { lastCommitOf, type RestoreRequest } from '../restore.ts';
import { findChain, type RestoreTarget, segmentsAfter } from '../restore-plan.ts';
import type { ServerIdentity } from '../server.ts';
import { readWalState } from '../wal/supervisor.ts';
import type { StartCopy } from './copies.ts';

export type DrillDeps = {
  readonly pool: Pool;
  readonly backups: Store;
  /** The live object store, which is read if the backups are not meant to have a copy of it. */
  readonly store: Store;
  /** Whether the object store is a folder that the backups must bring back. */
  readonly restoresStore: boolean;
  /** The live server's identity and clock, read just before the drill's run record was committed. */
  readonly server: ServerIdentity;
  readonly startCopy: StartCopy;
  /** Returns the public keys that verify the audit trail, after checking them against the restored database. */
  readonly keysOf: (copy: Pool) => Promise<PublicJwks>;
  /** The folder in which the database copies are restored, one at a time. They are removed afterwards. */
  readonly folder: string;
  readonly run: Pick<LeasedRun, 'runId' | 'note' | 'signal'>;
  /**
   * Reconciles a restored database copy without writing to the object store, and reads the lakehouse tables
   * in that copy's catalog.
   */
  readonly reconcile: (copy: Pool, restoredStore: string | undefined) => Promise<Reconciled>;
  readonly keepDays: number;
  /** The time of the second restore. Default: the start of the recovery window. */
  readonly at?: Date | undefined;
};

/**
 * Restores the database and a folder store into a temporary folder, to the present and to an earlier time, and reads every
 * database and lakehouse table of each copy. A copy has no WAL receiver and no workers, so it sends nothing
 * to backups, partners or clients. The live database and the stores are only read.
 * @throws ExpectedError if anything is missing or damaged
 */
export const drill = async (deps: DrillDeps) => {
  const storeFolder = join(deps.folder, 'drill-store');
  await using opened = new AsyncDisposableStack();
  opened.defer(() => rm(storeFolder, { recursive: true, force: true }));
  const objectStore = deps.restoresStore
    ? { url: pathToFileURL(storeFolder).href, keepDays: deps.keepDays }
    : undefined;
  const store = objectStore ? await openDirectoryStore(storeFolder) : deps.store;

  const { pool, run } = deps;
  const { system, timeline, now } = deps.server;
  const target = { system, timeline, store: deps.backups, objectStore };
  // If the bank has its own synchronous standbys, commits do not wait for `lastro backup`, so the backup store may lag.
  // Wait for it to receive the latest WAL before restoring.
  if ((await readWalState(pool)).hasOwnStandbys) await isWalCopied(pool);

  const present = await withCopy(deps, target, async (copy, seconds, backup) => {
    const recoveryPoint = await lastCommitOf(copy, backup);
    // This drill's run record was committed before the restore, so a copy without that record has lost data.
    const isComplete = (await findRun(copy, run.runId)) !== undefined;
    const lostSeconds = isComplete ? 0 : Math.max(0.001, (now.getTime() - recoveryPoint.getTime()) / 1_000);
    await ensureEpoch(copy);
    const recoverySeconds = seconds();

    const audit = await verifyAudit({ db: copy, store, jwks: await deps.keysOf(copy) });
    if (!audit.intact)
      throw new ExpectedError(
        `the audit trail of the restored database is not intact: ${audit.faults.map(({ fault }) => fault).join('; ')}`,
        1,
      );

    return {
      /** The time of the copy's last commit. */
      recoveryPoint,
      /** Seconds from the start of the restore until the copy accepts writes. */
      recoverySeconds,
      /**
       * Seconds of commits that a disaster at the drill's start would have lost; 0 if no acknowledged commit
       * is missing.
       */
      lostSeconds,
      ...(await readEverything(deps, { copy, objectStore }, 'the present')),
      auditRecords: audit.records,
    };
  });

  const earlierAt = present.lostSeconds > 0 ? undefined : (deps.at ?? (await windowStart(deps, target, now)));
  if (!earlierAt) return { ...present, earlier: null };
  const earlier = await withCopy(deps, { ...target, at: earlierAt }, async (copy) => {
    await migrate(copy);
    await ensureEpoch(copy);
    return readEverything(deps, { copy, objectStore }, earlierAt.toISOString());
  });
  return { ...present, earlier: { at: earlierAt, ...earlier } };
};

const withCopy = async <Result>(
  { folder, run, startCopy }: DrillDeps,
  target: RestoreRequest,
  work: (copy: Pool, seconds: () => number, backup: BaseBackup) => Promise<Result>,
): Promise<Result & { backup: string }> => {
  const home = join(folder, 'drill');
  const started = performance.now();
  await using opened = new AsyncDisposableStack();
  opened.defer(() => rm(home, { recursive: true, force: true }));
  const { url, backup } = await startCopy(
    { ...target, noFallback: true, notice: run.note },
    { home, opened, signal: run.signal },
  );
  const copy = openPool({ url, max: 4, name: 'lastro drill' });
  opened.defer(() => copy.end());
  const seconds = (): number => Math.round(performance.now() - started) / 1_000;
  return { backup: backup.id, ...(await work(copy, seconds, backup)) };
};

/**
 * How long after the earliest restorable time the drill aims its restore, since the oldest backup files can
 * expire while the drill runs.
 */
const windowMarginMs = 6 * 3_600_000;

/**
 * Returns the earliest time to which a restore must be possible, with all WAL since then; undefined if that
 * time is after `now`.
 */
const windowStart = async (
  { pool, keepDays }: DrillDeps,
  target: RestoreTarget,
  now: Date,
): Promise<Date | undefined> => {
  const chain = await findChain(target);
  const oldest = chain.backups.find((backup) => !segmentsAfter(chain, backup).missing);
  // The period to which a restore is possible cannot start before this installation began to keep files for
  // restores, since older releases deleted lakehouse files sooner.
  const { rows } = await pool.query<{ since: Date }>('SELECT created_at AS since FROM recovery_state');
  const start = Math.max(
    now.getTime() - keepDays * 86_400_000 + windowMarginMs,
    Date.parse(oldest?.finishedAt ?? ''),
    rows[0]?.since.getTime() ?? 0,
  );
  return start <= now.getTime() ? new Date(start) : undefined;
};

/** Reads every row of the database, so that a damaged page fails its checksum, then the tables of the lake. */
const readEverything = async (
  { reconcile }: DrillDeps,
  { copy, objectStore }: Pick<RestoreRequest, 'objectStore'> & { readonly copy: Pool },
  when: string,
) => {
  const { rows: tables } = await copy.query<{ schema: string; name: string }>(
    `SELECT schemaname AS schema, tablename AS name FROM pg_tables
     WHERE schemaname NOT IN ('pg_catalog', 'information_schema')`,
  );
  let rows = 0;
  for (const { schema, name } of tables) {
    const counted = await copy.query<{ n: number }>(
      `SELECT count(*)::float8 AS n FROM ${escapeIdentifier(schema)}.${escapeIdentifier(name)}`,
    );
    rows += counted.rows[0]?.n ?? 0;
  }
  const lake = await reconcile(copy, objectStore?.url);
  if (lake.problems.length > 0)
    throw new ExpectedError(`a restore to ${when} would be incomplete: ${lake.problems.join('; ')}`, 1);
  return { tables: tables.length, rows, lakeTables: lake.tables.readable, lakeRows: lake.tables.rows };
};
