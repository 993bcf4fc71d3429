import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type RegisterCommands, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import type { Config } from '../../platform/config.ts';
import { isDatabaseUnavailable, isReplica } from '../../platform/postgres/connection.ts';
import { withoutCredentials } from '../../platform/store/configured-store.ts';
import {
  type BackupSummary,
  backupLines,
  drillLine,
  hasEmbeddedDatabase,
  hasTables,
  ifReachable,
  otherSystemText,
  readBackupSummary,
} from '../../recovery/recovery.ts';
import { showBytes } from '../../shared/bytes.ts';
import { counted } from '../../shared/wording/counted.ts';
import { portalLinkOf } from '../home-lock.ts';
import { databaseName, noInstallation } from './existing.ts';
import { type Connected, connectedProcesses, findUp, withRunningDatabase } from './running.ts';
import { measureDatabase, measureStores, type Size } from './sizes.ts';

/** What `lastro status --json` prints. */
export type Status = {
  readonly home: string;
  readonly database: {
    readonly embedded: boolean;
    readonly location: string;
    /** `replica` is the database of a standby region. */
    readonly state: 'running' | 'replica' | 'stopped' | 'unreachable';
  };
  readonly store: string;
  readonly backupStore: string;
  readonly up: {
    readonly pid: number;
    readonly api: string;
    readonly portal: string;
    readonly startedAt: string;
  } | null;
  /** Counts of the connected processes, or null if the database is not running. */
  readonly processes: Connected | null;
  /** A size is null if it could not be read. */
  readonly sizes: Record<'database' | 'store' | 'backups', Size | null>;
  readonly backupKeepDays: number;
  readonly backups: BackupSummary;
};

/** How long the stores are listed. A larger one is reported as at least the part that was listed. */
const listingMs = 5_000;

const readStatus = async (config: Config): Promise<Status> => {
  const { LASTRO_HOME: home, DATABASE_URL: url } = config;
  if (url === undefined && !hasEmbeddedDatabase(home)) throw noInstallation(config);
  let state: Status['database']['state'] = 'stopped';
  const stores = measureStores(config, AbortSignal.timeout(listingMs));
  const found = await withRunningDatabase(config, async (db) => {
    if (url !== undefined && !(await hasTables(db))) throw noInstallation(config);
    state = (await isReplica(db)) ? 'replica' : 'running';
    return { processes: await connectedProcesses(db), size: await measureDatabase(db) };
  }).catch((error: unknown) => {
    if (!isDatabaseUnavailable(error)) throw error;
    state = 'unreachable';
  });

  const summary = found ? await ifReachable(config, (db) => readBackupSummary(config, db)) : undefined;
  const up = await findUp(home);
  const store = config.OBJECT_STORE ?? pathToFileURL(join(home, 'store')).href;
  return {
    home,
    database: { embedded: !url, location: url ? databaseName(url) : join(home, 'postgres'), state },
    store: withoutCredentials(store),
    backupStore: withoutCredentials(config.BACKUP_STORE ?? store),
    up: up
      ? { pid: up.pid, api: up.api, portal: await portalLinkOf(home, up), startedAt: up.startedAt }
      : null,
    processes: found?.processes ?? null,
    sizes: { database: found?.size ?? null, ...(await stores) },
    backupKeepDays: config.BACKUP_KEEP_DAYS,
    backups: summary ?? (await readBackupSummary(config, undefined)),
  };
};

const sizeText = (size: Size | null): string =>
  size === null ? 'unknown' : `${size.isComplete ? '' : 'over '}${showBytes(size.bytes)}`;

const statusText = ({
  home,
  database,
  store,
  backupStore,
  up,
  processes,
  sizes,
  backupKeepDays,
  backups,
}: Status): string =>
  [
    `home       ${home}`,
    `database   ${database.location} (${database.embedded ? 'embedded' : 'DATABASE_URL'}, ${database.state})`,
    `store      ${store}`,
    `backups    ${backupStore}`,
    ...[
      ...backupLines(backups),
      // Restore drill results are stored in the database, so show the last one only if the database is reachable.
      ...(['running', 'replica'].includes(database.state) ? [drillLine(backups)] : []),
      ...backups.otherSystems.map(otherSystemText),
    ].map((line) => `           ${line}`),
    `sizes      database ${sizeText(sizes.database)}, store ${sizeText(sizes.store)}, ` +
      `backups ${sizeText(sizes.backups)} (compressed, kept for ${counted(backupKeepDays, 'day')})`,
    `lastro up  ${up ? `process ${up.pid} at ${up.api}, since ${up.startedAt}` : 'not running'}`,
    ...(up ? [`portal     ${up.portal}`] : []),
    ...(processes
      ? [
          `connected  ${processes.api} API, ${processes.worker} worker, ${processes.backup} backup${processes.dataWorker ? `, ${processes.dataWorker} data worker` : ''}`,
        ]
      : []),
  ].join('\n');

export const register: RegisterCommands = (program, context) => {
  effect(program.command('status'), 'reads')
    .description(
      "show which home, database and object store commands use here, their sizes, the backups, what is running, and the portal's link",
    )
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Starts and changes nothing. Exit code 1 if there is no installation, or its database cannot be reached.

Examples:
  lastro status
  lastro status --json | jq -r .up.api`,
    )
    .action(async ({ json }: { json?: boolean }) => {
      const status = await readStatus(context.config());
      await writeOutput(context, json, status, statusText(status));
      if (status.database.state === 'unreachable') context.setExitCode(1);
    });
};
