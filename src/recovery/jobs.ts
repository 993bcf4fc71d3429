import { z } from 'zod';
import type { Config } from '../platform/config.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { runQueue, scheduleRun, unscheduleRun } from '../platform/jobs/run-kinds.ts';
import { isLeftToOthers, type WithRole, type WorkKind } from '../platform/jobs/work.ts';
import { readBackupRole } from './server.ts';

const noInput = z.strictObject({});
type NoInput = z.output<typeof noInput>;

const ofDatabase = { input: noInput, subject: () => 'database', docs: 'docs/operations/recovery.md' };

type Deps = RunWorkDeps & WithRole & { readonly config: Paces & Pick<Config, 'DATABASE_URL'> };

/** If a worker's database role may not take backups, `lastro backup` takes them. */
export const backupRun: WorkKind<NoInput, Deps> = {
  ...ofDatabase,
  name: 'backup',
  role: 'any',
  command: () => ['backup', 'base', '--json'],
  failure: () => 'Backup of the database failed',
  needs: {
    isMet: async (deps) =>
      !isLeftToOthers(deps, 'BACKUP_SCHEDULE') && (await readBackupRole(deps.db)).mayBackUp,
  },
};

/** A worker drills only the embedded database. For another, `lastro backup` has the PostgreSQL binaries. */
export const drillRun: WorkKind<NoInput, Deps> = {
  ...ofDatabase,
  name: 'drill',
  role: 'any',
  command: () => ['drill', '--json'],
  failure: () => 'The database could not be restored in a drill',
  retry: { retryLimit: 1 },
  needs: {
    isMet: (deps) => !isLeftToOthers(deps, 'DRILL_SCHEDULE') && deps.config.DATABASE_URL === undefined,
  },
};

export const recoveryQueues = [runQueue(backupRun), runQueue(drillRun)];

/** Schedules in UTC; 01:30 is 22:30 in Brasília. */
export const crons = { hourly: '30 * * * *', daily: '30 1 * * *', weekly: '0 4 * * 0' } as const;

type Paces = Pick<Config, 'BACKUP_STORE' | 'BACKUP_SCHEDULE' | 'DRILL_SCHEDULE'>;

/** Returns how often Lastro takes base backups. */
export const backupPace = ({ BACKUP_STORE, BACKUP_SCHEDULE }: Paces): 'off' | 'hourly' | 'daily' => {
  const pace = BACKUP_SCHEDULE ?? (BACKUP_STORE === undefined ? 'off' : 'daily');
  return pace === 'external' ? 'off' : pace;
};

/** The age at which `lastro backup` takes a base backup by itself. With a schedule, that is when a run has been missed. */
export const maxBackupAgeDays = (config: Paces & Pick<Config, 'BACKUP_KEEP_DAYS'>): number =>
  backupPace(config) === 'off' ? config.BACKUP_KEEP_DAYS : 1.1;

/** Returns the configured backup and drill schedules. `cron` is undefined if a schedule is disabled. */
export const recoverySchedules = (config: Paces) =>
  [
    { kind: backupRun, pace: backupPace(config) },
    { kind: drillRun, pace: config.DRILL_SCHEDULE },
  ].map(({ kind, pace }) => ({ kind, cron: pace === 'off' ? undefined : crons[pace] }));

/** Schedules base backups and restore drills, also if `lastro backup` is the one that runs them. */
export const scheduleRecovery = async (deps: Deps): Promise<void> => {
  for (const { kind, cron } of recoverySchedules(deps.config)) {
    if (isLeftToOthers(deps, kind === backupRun ? 'BACKUP_SCHEDULE' : 'DRILL_SCHEDULE')) continue;

    if (cron === undefined) await unscheduleRun(deps, kind, 'database');
    else await scheduleRun(deps.jobs, kind, { cron, input: {} });
  }
};

/** Publishes and replays the recovery journal in an API or worker. Commands do not need it, so it is loaded on demand. */
export const keepJournal: typeof import('./reconcile/keep-journal.ts').keepJournal = async (...args) =>
  (await import('./reconcile/keep-journal.ts')).keepJournal(...args);
