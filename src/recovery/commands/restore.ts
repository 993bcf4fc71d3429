import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Command } from 'commander';
import type { Pool } from 'pg';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openBackupStore, storeTargetOf } from '../backup-store.ts';
import type { Reconcile } from '../contract.ts';
import { restoredStoreLines } from '../files/restore-files.ts';
import { lastCommitOf, type RestoreRequest, restoreData, restoreHome } from '../restore.ts';
import { findActiveTimeline } from '../wal/timelines.ts';
import { jsonOption, parseTime, systemOption, timelineOption } from './options.ts';

type RestoreOptions = {
  at?: string;
  system?: string;
  timeline?: number;
  incomplete?: boolean;
  into?: string;
  json?: boolean;
};

/** Registers `lastro restore`. */
export const addRestoreCommand = (program: Command, context: CliContext, reconcile: Reconcile): void => {
  effect(program.command('restore'), 'operates', { readsBackups: true })
    .description(
      'restore the database and keys into a LASTRO_HOME that has no database, and the lost files of a folder store',
    )
    .option(
      '--at <time>',
      'restore to this time, such as 2026-12-18T02:10:00Z (default: the end of the stored WAL)',
    )
    .option(
      '--into <folder>',
      "write the database's files into a new or empty folder, for an external PostgreSQL server",
    )
    .option(...systemOption)
    .option(...timelineOption)
    .option('--incomplete', 'if the backups lack WAL or files, restore the rest')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Nothing is overwritten. Stop everything that uses the old database first, or both would accept orders.
Exit code 1 if the WAL cannot be replayed to its end, if something in the object store cannot be recovered, or if the
original database is still running, so that the result is only a copy. No API or worker starts on such a copy, or on
the result of --into, until \`lastro database restored\` has run.

Examples:
  lastro restore
  lastro restore --at 2026-12-18T02:10:00-03:00`,
    )
    .action(async ({ at, into, json, ...options }: RestoreOptions) => {
      const config = context.config();
      const notice = (line: string): void => void context.stderr.write(`lastro: ${line}\n`);
      const request = {
        ...options,
        at: parseTime(at),
        objectStore: storeTargetOf(config),
        marksAsCopy: true,
        notice,
      };
      if (into === undefined && config.DATABASE_URL !== undefined)
        throw new ExpectedError(
          'DATABASE_URL is set: pass --into FOLDER, and start your PostgreSQL server on it',
        );
      await withOpened(openBackupStore(config), ({ store }) =>
        into === undefined
          ? restoreEmbedded(context, { ...request, store }, { reconcile, json })
          : restoreIntoFolder(context, { ...request, store }, { folder: resolve(into), json }),
      );
    });
};

/** A base backup has these files only if the server keeps them in its data folder. */
const configurationFiles = ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf'];

const restoreIntoFolder = async (
  context: CliContext,
  request: RestoreRequest,
  { folder, json }: { folder: string; json: boolean | undefined },
): Promise<void> => {
  const { at } = request;
  const { backup, timeline, walEndsAt, objectStore } = await restoreData(request, folder);
  const missing = configurationFiles.filter((name) => !existsSync(join(folder, name)));
  const isReachable = at === undefined || at <= walEndsAt;
  const restoredTo = isReachable ? (at ?? walEndsAt) : null;

  const lines = [
    ...restoredStoreLines(objectStore),
    restoredTo
      ? `The files are in ${folder}. They restore the database as of ${restoredTo.toISOString()}.`
      : `The files are in ${folder}, but PostgreSQL will not start on them: the last stored commit is from ${walEndsAt.toISOString()}, before --at. Empty the folder, and restore without --at.`,
  ];
  if (isReachable && missing.length > 0)
    lines.push(
      `The folder lacks ${missing.join(', ')}, which the original server kept elsewhere (Debian and Ubuntu: /etc/postgresql/${backup.version}/).`,
      'Use your copies of them, with data_directory set to this folder, or write new ones: see docs/runbooks/database-lost.md.',
    );
  if (isReachable)
    lines.push(
      `Make the server's user the owner of the folder, start PostgreSQL ${backup.version} on it, then run \`lastro database restored --reason TEXT\`.`,
    );

  await writeOutput(
    context,
    json,
    { backup: backup.id, timeline, folder, restoredTo, missing, objectStore },
    lines.join('\n'),
  );
  if (!isReachable) context.setExitCode(1);
};

const restoreEmbedded = async (
  context: CliContext,
  request: RestoreRequest,
  { reconcile, json }: { reconcile: Reconcile; json: boolean | undefined },
): Promise<void> => {
  const config = context.config();
  const home = config.LASTRO_HOME;
  const started = performance.now();
  const { backup, timeline, objectStore } = await restoreHome(request, home);
  const pool = await replay(context, request);
  const lastCommit = await lastCommitOf(pool, backup);
  request.notice?.('checking that the original database has stopped');
  const archive = { store: request.store, system: backup.system, segmentBytes: backup.segmentBytes };
  const { rows: own } = await pool.query<{ id: number }>(
    'SELECT timeline_id AS id FROM pg_control_checkpoint()',
  );
  const isCopy = (await findActiveTimeline(archive, own[0]?.id, context)) !== undefined;
  const { result, text } = await reconcile({
    config,
    pool,
    mode: isCopy ? 'copy' : 'take over',
    by: `local:${localUser()}`,
    reason: `lastro restore to ${lastCommit.toISOString()}`,
  });
  const seconds = Math.round(performance.now() - started) / 1_000;
  await writeOutput(
    context,
    json,
    { backup: backup.id, timeline, lastCommit, home, seconds, objectStore, reconciliation: result },
    [
      `The database is back in ${home}, as of ${lastCommit.toISOString()}, in ${seconds.toFixed(1)} s.`,
      ...restoredStoreLines(objectStore),
      text,
    ].join('\n'),
  );
  if (!result.finished) context.setExitCode(1);
};

/**
 * Starts the restored server, which replays the WAL. If replay ends before the recovery target, the restored
 * files are deleted.
 */
const replay = async (context: CliContext, { at }: RestoreRequest): Promise<Pool> => {
  try {
    return await context.postgres();
  } catch (error) {
    if (!String(error).includes('before configured recovery target was reached')) throw error;
    await rm(join(context.config().LASTRO_HOME, 'postgres'), { recursive: true, force: true });
    const problem = at
      ? `replay found no commit after ${at.toISOString()}. Restore without --at, or to a time that`
      : 'replay ended before the end of the stored WAL. Pass --incomplete to restore the times that';
    throw new ExpectedError(
      `${problem} \`lastro backup verify\` shows as restorable. Nothing was restored`,
      1,
      {
        cause: error,
      },
    );
  }
};
