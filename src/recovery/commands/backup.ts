import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import { headKey } from '../../platform/journal/state.ts';
import { openLog } from '../../platform/log.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { configuredStoreUrl } from '../../platform/store/configured-store.ts';
import type { Store } from '../../platform/store/store.ts';
import { showBytes } from '../../shared/bytes.ts';
import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { requireBackupRole, runBackup } from '../backup.ts';
import { openBackupStore } from '../backup-store.ts';
import { type BaseBackup, listBaseBackups, removeBaseBackup } from '../base-backup.ts';
import { requireDiscardable } from '../discard.ts';
import { watchLease } from '../region/watch.ts';
import { findChain } from '../restore-plan.ts';
import { identifyServer, ifReachable } from '../server.ts';
import { clearLoss, recordLoss } from '../service-state.ts';
import { otherSystemText, removeSystem, requireFormerSystem, systemsOf } from '../systems.ts';
import { type BackupVerdict, verifyBackups } from '../verify.ts';
import { timelineText } from '../wal/timelines.ts';
import { jsonOption, systemOption, timelineOption } from './options.ts';

type Json = { json?: boolean };
type DeleteOptions = Json & { yes?: boolean };
type RemoveOptions = DeleteOptions & { system: string };

/** Registers the `lastro backup` commands. */
export const addBackupCommands = (program: Command, context: CliContext): void => {
  const backup = effect(program.command('backup'), 'operates')
    .description(
      "copy the database's write-ahead log (WAL) and a folder store's files to the backup store until stopped",
    )
    .addHelpText(
      'after',
      `
Orders are acknowledged once they are also in BACKUP_STORE. Run it as a service, on a machine that has the object store's
folder. If it is down, orders are accepted without it after BACKUP_PATIENCE_SECONDS. With DATABASE_URL, give it the
owner's role: it also runs the base backups and drills of BACKUP_SCHEDULE and DRILL_SCHEDULE.

Examples:
  BACKUP_STORE=file:///mnt/backup lastro backup
  lastro backup base
  lastro backup list
  lastro backup verify`,
    )
    .action(() => streamToStore(context));
  effect(backup.command('base'), 'operates')
    .description(
      "back up the database and a folder store's new files, and delete what BACKUP_KEEP_DAYS no longer needs",
    )
    .option(...jsonOption)
    .action((options: Json) => takeBase(context, options));
  effect(backup.command('list'), 'reads', { readsBackups: true })
    .description('list the base backups in the store')
    .option(...jsonOption)
    .action((options: Json) => list(context, options));
  effect(backup.command('verify'), 'reads', { readsBackups: true })
    .description('read all base backups, WAL and files, and show the times that can be restored')
    .option(...systemOption)
    .option(...timelineOption)
    .option(...jsonOption)
    .addHelpText(
      'after',
      '\nNeeds no database. If one is running, its backups are verified. Exit code 1 if anything is missing or damaged.',
    )
    .action((options: Json & { system?: string; timeline?: number }) => verify(context, options));
  addDeletingCommands(backup, context);
};

const addDeletingCommands = (backup: Command, context: CliContext): void => {
  effect(backup.command('discard'), 'writes', { onlyWith: ['yes'] })
    .description('delete a base backup whose files or WAL are lost for good, once a later one is intact')
    .argument('<backup>', 'its id, as `lastro backup verify` names it')
    .option('--yes', 'delete it; without it, only show what would be deleted')
    .option(...jsonOption)
    .addHelpText('after', '\nExample:\n  lastro backup discard bkp_01M81PDKKEBBWBKYMFH9KZJZRH --yes')
    .action((id: string, options: DeleteOptions) => discard(context, id, options));
  effect(backup.command('remove'), 'writes', { onlyWith: ['yes'] })
    .description('delete the backups from before a major upgrade of PostgreSQL')
    .requiredOption('--system <id>', 'the former database, as `lastro backup list` shows it')
    .option('--yes', 'delete them; without it, only show what would be deleted')
    .option(...jsonOption)
    .addHelpText('after', '\nExample:\n  lastro backup remove --system 7589312460118273041 --yes')
    .action((options: RemoveOptions) => remove(context, options));
};

/** Returns the object store's folder if it exists here, and whether the backups are kept in it instead of copying it. */
const localStore = (config: Config, backups: Store): { root: string; holdsBackups: boolean } | undefined => {
  const url = configuredStoreUrl(config);
  if (!url.startsWith('file:') || !existsSync(fileURLToPath(url))) return undefined;

  const root = realpathSync(fileURLToPath(url));
  return { root, holdsBackups: backups.url === `file://${root}` };
};

const noteSharedFolder = ({ config, stderr }: CliContext, backups: Store): void => {
  if (localStore(config(), backups)?.holdsBackups)
    stderr.write(
      "lastro: these backups are in the object store's own folder; to survive its loss, set BACKUP_STORE to another disk\n",
    );
};

/**
 * Backups pause while another region is active, so they must know their own region. If AWS_REGION is unset, this drops
 * the lease from the settings: the default region may be wrong, and the active region would then go without a backup.
 */
const backupConfig = (context: CliContext, warn: (line: string) => void): Config => {
  const config = context.config();
  if (config.REGION_LEASE === undefined || context.env['AWS_REGION']) return config;

  warn('AWS_REGION is not set, so this backup keeps writing after a failover; set it as for the API');
  return { ...config, REGION_LEASE: undefined };
};

const takeBase = async (context: CliContext, { json }: Json): Promise<void> => {
  const notice = (line: string): void => void context.stderr.write(`lastro: ${line}\n`);
  const config = backupConfig(context, notice);

  const leaseLost = new AbortController();
  const onReading = (holder: string | undefined): void => {
    if (holder === undefined) return;
    const problem = `${holder} holds the region lease, and AWS_REGION is ${config.AWS_REGION}`;
    leaseLost.abort(new ExpectedError(`${problem}. Take the backup in the active region`, 1));
  };
  await using _ = await watchLease(config, { notice, onReading });
  const signal = AbortSignal.any([context.signal, leaseLost.signal]);
  signal.throwIfAborted();

  const pool = await context.postgres();
  await requireBackupRole(pool);
  await withOpened(openBackupStore(config), async ({ store }) => {
    const taken = await runBackup({ pool, store, config, signal }).catch((error: unknown) => {
      throw leaseLost.signal.reason ?? error;
    });
    const { id, bytes, copied } = taken;
    const files = copied ? ` and ${plainCount(copied.files, 'new file')} (${showBytes(copied.bytes)})` : '';
    await writeOutput(context, json, taken, `${id}: ${Math.round(bytes / 1e6)} MB${files} in ${store.url}`);
    noteSharedFolder(context, store);
  });
};

const streamToStore = async (context: CliContext): Promise<void> => {
  const { signal, stdout, stderr } = context;
  const log = openLog({ level: context.config().LASTRO_LOG_LEVEL, service: 'backup', destination: stderr });
  const config = backupConfig(context, (line) => log.warn(line));

  const { runBackupService } = await import('../service/service.ts');
  await withOpened(openBackupStore(config), ({ store }) =>
    runBackupService({
      config,
      store,
      signal,
      log,
      onStart: ({ archive: { system }, timeline }) =>
        write(
          stdout,
          `${JSON.stringify({ service: 'backup', pid: process.pid, store: store.url, system, timeline })}\n`,
        ),
    }),
  );
};

/**
 * Lists all base backups. If the database is reachable, also returns its PostgreSQL system identifier (`running`) and
 * the other database clusters that have backups in the store (`others`).
 */
const survey = async (config: Config, store: Store) => {
  const backups = await listBaseBackups(store);
  const server = await ifReachable(config, identifyServer);
  const running = server?.system;
  const others = running === undefined ? [] : systemsOf(backups).filter(({ system }) => system !== running);
  return { backups, server, running, others };
};

const list = (context: CliContext, { json }: Json): Promise<void> =>
  withOpened(openBackupStore(context.config()), async ({ store }) => {
    const { backups, others } = await survey(context.config(), store);
    const lines = backups.map(
      ({ id, system, timeline, finishedAt, bytes }) =>
        `${id}  ${finishedAt}  ${Math.round(bytes / 1e6)} MB  database ${system}  timeline ${timeline}`,
    );

    await writeOutput(context, json, backups, lines.join('\n') || `No backups in ${store.url}.`);
    for (const other of others) context.stderr.write(`${otherSystemText(other)}\n`);
  });

const remove = async (context: CliContext, { system, yes = false, json }: RemoveOptions): Promise<void> => {
  const pool = await context.postgres();

  await withOpened(openBackupStore(context.config()), async ({ store }) => {
    const { length: backups } = await requireFormerSystem(pool, store, system, context);
    if (yes) {
      const by = runOrigin(context.env).startedBy;
      await recordAudit(pool, {
        at: new Date(),
        by,
        action: 'backup.remove',
        resource: system,
        detail: { backups },
      });
      await removeSystem(store, system);
    }

    const what = `${plainCount(backups, 'base backup')} and the WAL of database ${system}`;
    const text = yes
      ? `Deleted ${what}.`
      : `This would delete ${what}, so that no time before the upgrade could be restored. Add --yes to do it.`;
    await writeOutput(context, json, { system, backups, removed: yes }, text);
  });
};

const discard = async (
  context: CliContext,
  id: string,
  { yes = false, json }: DeleteOptions,
): Promise<void> => {
  const pool = await context.postgres();
  const { system, timeline } = await identifyServer(pool);

  await withOpened(openBackupStore(context.config()), async ({ store }) => {
    const chain = await findChain({ store, system, timeline });
    const { backup, problem, replacement } = await requireDiscardable(chain, id, context.signal);
    const detail = { problem, replacement: replacement.id };
    if (yes) {
      const by = runOrigin(context.env).startedBy;
      await recordAudit(pool, { at: new Date(), by, action: 'backup.remove', resource: id, detail });
      await removeBaseBackup(store, backup);
    }

    const lines = [
      `Problem: ${problem}`,
      `Base backup ${replacement.id} is intact, and restores the times from ${replacement.finishedAt}.`,
      yes
        ? `Deleted ${id}. Run \`lastro backup verify\`: BackupLost resolves when it passes.`
        : `This would delete ${id} of ${backup.finishedAt}, and give up the times that only it could restore. Add --yes to do it.`,
    ];
    await writeOutput(context, json, { backup: id, ...detail, removed: yes }, lines.join('\n'));
  });
};

const severalTimelinesNotice = defineNotice({
  code: 'recovery.several_timelines',
  harmlessBecause: 'The command changes nothing, and its verdict names the timeline that it checked.',
  message: ({ timeline }: { timeline: number }) =>
    `another server has also written to this store. To restore the running one, add --timeline ${timeline}`,
});

const otherDatabaseNotice = defineNotice({
  code: 'recovery.other_database',
  harmlessBecause: 'The command changes nothing, and its verdict names the database that it checked.',
  message: ({ system, running }: { system: string; running: string }) =>
    `these are the backups of database ${system}. The running one, ${running}, has none in this store`,
});

const verify = (
  context: CliContext,
  { json, ...target }: Json & { system?: string; timeline?: number },
): Promise<void> =>
  withOpened(openBackupStore(context.config()), async ({ store }) => {
    const config = context.config();
    const { backups, server, running, others } = await survey(config, store);
    const hasOwnBackups = backups.some(({ system }) => system === running);
    const system = target.system ?? (hasOwnBackups ? running : undefined);

    const local = localStore(config, store);
    const isCurrent = running === undefined || system === running;
    const needsFiles = isCurrent && local?.holdsBackups === false && existsSync(join(local.root, headKey));
    const verdict = await verifyBackups(
      { ...target, system, store, running: server, needsFiles },
      context.signal,
    );
    if (!verdict.intact) context.setExitCode(1);

    const isOfServer = verdict.system === running && [undefined, server?.timeline].includes(target.timeline);
    if (isOfServer && verdict.intact) await ifReachable(config, clearLoss);
    if (isOfServer && verdict.damaged && (await areStillListed(store, backups)))
      await ifReachable(config, recordLoss);

    await writeOutput(context, json, verdict, verdictText(verdict));
    if (verdict.needsTimeline && target.timeline === undefined)
      context.stderr.write(`warning: ${severalTimelinesNotice({ timeline: verdict.timeline }).message}\n`);
    for (const id of verdict.broken)
      context.stderr.write(
        `If the files cannot be recovered, give up that backup with \`lastro backup discard ${id}\`; see docs/runbooks/backup-lost.md.\n`,
      );
    if (hasOwnBackups) for (const other of others) context.stderr.write(`${otherSystemText(other)}\n`);
    else if (running !== undefined)
      context.stderr.write(`warning: ${otherDatabaseNotice({ system: verdict.system, running }).message}\n`);
    noteSharedFolder(context, store);
  });

/**
 * Whether all these backups are still in the store. A backup that expires while it is being verified is deleted, and
 * would wrongly be reported as damaged.
 */
const areStillListed = async (store: Store, backups: readonly BaseBackup[]): Promise<boolean> => {
  const listed = new Set((await listBaseBackups(store)).map(({ id }) => id));
  return backups.every(({ id }) => listed.has(id));
};

const verdictText = ({
  intact,
  timeline,
  timelines,
  backups,
  segments,
  files,
  restorable,
  problems,
}: BackupVerdict): string =>
  [
    ...timelines.map(timelineText),
    `Read ${plainCount(backups, 'base backup')} and ${plainCount(segments, 'WAL segment')} of timeline ${timeline}.`,
    ...(files === null ? [] : [`Read ${plainCount(files, 'file')} of the object store.`]),
    ...restorable.map(({ from, to }) => `Restorable from ${from.toISOString()} to ${to.toISOString()}.`),
    ...problems.map((problem) => `Problem: ${problem}`),
    intact ? 'The backups are intact.' : 'The backups are NOT intact.',
  ].join('\n');
