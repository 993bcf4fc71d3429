import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { findEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { configuredStoreUrl } from '../../platform/store/configured-store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { runBackup } from '../backup.ts';
import { openBackupStore } from '../backup-store.ts';
import { listBaseBackups } from '../base-backup.ts';
import { streamWal } from '../stream-wal.ts';
import { type BackupVerdict, verifyBackups } from '../verify.ts';
import { timelineText } from '../wal/timelines.ts';
import { jsonOption, systemOption, timelineOption } from './options.ts';

type Json = { json?: boolean };

/** Registers the `lastro backup` commands. */
export const addBackupCommands = (program: Command, context: CliContext): void => {
  const backup = program
    .command('backup')
    .description("stream the database's write-ahead log (WAL) to the backup store until stopped")
    .addHelpText(
      'after',
      `
Orders are acknowledged once they are also in BACKUP_STORE. Run it as a service, if possible on another machine than the
database. If it is down, orders are accepted without it after BACKUP_PATIENCE_SECONDS.

Examples:
  BACKUP_STORE=file:///mnt/backup lastro backup
  lastro backup base
  lastro backup list
  lastro backup verify`,
    )
    .action(() => streamToStore(context));
  backup
    .command('base')
    .description('take a base backup now, and delete those that BACKUP_KEEP_DAYS no longer needs')
    .option(...jsonOption)
    .action(async ({ json }: Json) => {
      const config = context.config();
      const pool = await context.postgres();
      await withOpened(openBackupStore(config), async ({ store }) => {
        const taken = await runBackup({ pool, store, config, signal: context.signal });
        await writeOutput(
          context,
          json,
          taken,
          `${taken.id}: ${Math.round(taken.bytes / 1e6)} MB in ${store.url}`,
        );
      });
      noteFolderStore(context);
    });
  backup
    .command('list')
    .description('list the base backups in the store')
    .option(...jsonOption)
    .action(({ json }: Json) =>
      withOpened(openBackupStore(context.config()), async ({ store }) => {
        const backups = await listBaseBackups(store);
        const lines = backups.map(
          ({ id, system, timeline, finishedAt, bytes }) =>
            `${id}  ${finishedAt}  ${Math.round(bytes / 1e6)} MB  database ${system}  timeline ${timeline}`,
        );
        await writeOutput(context, json, backups, lines.join('\n') || `No backups in ${store.url}.`);
      }),
    );
  backup
    .command('verify')
    .description('read all base backups and WAL, and show the times that can be restored')
    .option(...systemOption)
    .option(...timelineOption)
    .option(...jsonOption)
    .addHelpText('after', '\nNeeds no database. Exit code 1 if anything is missing or damaged.')
    .action((options: Json & { system?: string; timeline?: number }) => verify(context, options));
};

/** Backups hold only the database. A bucket has its own replication, but a folder is lost with its disk. */
const noteFolderStore = ({ config, stderr }: CliContext): void => {
  const url = configuredStoreUrl(config());
  if (!url.startsWith('file:')) return;

  stderr.write(
    `lastro: the lake, archived orders and documents are not in the backups: copy ${fileURLToPath(url)} to another disk too\n`,
  );
};

const streamToStore = async ({ signal, stdout, stderr, config: configOf }: CliContext): Promise<void> => {
  const config = configOf();
  await withOpened(openBackupStore(config), ({ store }) =>
    streamWal({
      config,
      store,
      signal,
      notice: (line) => void stderr.write(`lastro: ${line}\n`),
      onStart: ({ archive: { system }, timeline }) =>
        write(
          stdout,
          `${JSON.stringify({ service: 'backup', pid: process.pid, store: store.url, system, timeline })}\n`,
        ),
    }),
  );
};

const verify = async (
  context: CliContext,
  { json, ...target }: Json & { system?: string; timeline?: number },
): Promise<void> => {
  const config = context.config();
  const verdict = await withOpened(openBackupStore(config), ({ store }) =>
    verifyBackups({ ...target, store }, context.signal),
  );
  // Ignore a failure to clear the alert, since the database itself may be lost.
  if (verdict.intact) await clearLoss(config, verdict).catch(() => {});
  else context.setExitCode(1);
  await writeOutput(context, json, verdict, verdictText(verdict));
  noteFolderStore(context);
};

/** Clears the alert `BackupLost`, if the database is running and the verified backups belong to it. */
const clearLoss = async (config: Config, { system }: BackupVerdict): Promise<void> => {
  const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
  if (url === undefined) return;
  const db = openPool({ url, max: 1, name: 'lastro backup verify' });
  await db
    .query(
      `UPDATE recovery_state SET backup_lost_at = NULL FROM pg_control_system()
       WHERE backup_lost_at IS NOT NULL AND system_identifier::text = $1`,
      [system],
    )
    .finally(() => db.end());
};

const verdictText = ({
  intact,
  timeline,
  timelines,
  backups,
  segments,
  restorable,
  problems,
}: BackupVerdict): string =>
  [
    ...timelines.map(timelineText),
    `Read ${plainCount(backups, 'base backup')} and ${plainCount(segments, 'WAL segment')} of timeline ${timeline}.`,
    ...restorable.map(({ from, to }) => `Restorable from ${from.toISOString()} to ${to.toISOString()}.`),
    ...problems.map((problem) => `Problem: ${problem}`),
    intact ? 'The backups are intact.' : 'The backups are NOT intact.',
  ].join('\n');
