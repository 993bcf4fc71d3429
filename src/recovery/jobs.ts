import { z } from 'zod';
import type { Config } from '../platform/config.ts';
import {
  type RunKind,
  type RunWorkDeps,
  runQueue,
  type ScheduleSettings,
  scheduleRun,
  unscheduleRun,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';
import { readBackupRole } from './server.ts';

const noInput = z.strictObject({});
type NoInput = z.output<typeof noInput>;

const ofDatabase = { input: noInput, subject: () => 'database', docs: 'docs/operations/recovery.md' };

export const backupRun: RunKind<NoInput> = {
  ...ofDatabase,
  name: 'backup',
  role: 'any',
  command: () => ['backup', 'base', '--json'],
  failure: () => 'Backup of the database failed',
};

export const drillRun: RunKind<NoInput> = {
  ...ofDatabase,
  name: 'drill',
  role: 'any',
  command: () => ['drill', '--json'],
  failure: () => 'The database could not be restored in a drill',
  retry: { retryLimit: 1 },
};

export const recoveryQueues = [runQueue(backupRun), runQueue(drillRun)];

/** Schedules in UTC; 01:30 is 22:30 in Brasília. */
export const crons = { hourly: '30 * * * *', daily: '30 1 * * *', weekly: '0 4 * * 0' } as const;

type Paces = Pick<Config, 'BACKUP_SCHEDULE' | 'DRILL_SCHEDULE'>;

/** Returns the configured backup and drill schedules. `cron` is undefined if a schedule is disabled. */
export const recoverySchedules = ({ BACKUP_SCHEDULE, DRILL_SCHEDULE }: Paces) =>
  [
    { kind: backupRun, pace: BACKUP_SCHEDULE },
    { kind: drillRun, pace: DRILL_SCHEDULE },
  ].map(({ kind, pace }) => ({ kind, cron: pace === 'off' ? undefined : crons[pace] }));

/**
 * Schedules base backups and restore drills. The worker runs backups if its database role may take them, and drills if
 * the database is embedded. Otherwise `lastro backup` runs them, since it has the rights and the PostgreSQL binaries.
 */
export const workOnRecovery = async (
  deps: RunWorkDeps & ScheduleSettings & { readonly config: Paces & Pick<Config, 'DATABASE_URL'> },
): Promise<void> => {
  const { config, db, jobs, isLeftToOthers } = deps;

  for (const { kind, cron } of recoverySchedules(config)) {
    const isBackup = kind === backupRun;
    if (isLeftToOthers?.(isBackup ? 'BACKUP_SCHEDULE' : 'DRILL_SCHEDULE')) continue;

    const mayRun = isBackup ? (await readBackupRole(db)).mayBackUp : config.DATABASE_URL === undefined;
    if (mayRun) await workOnRuns(deps, kind);

    if (cron === undefined) await unscheduleRun(jobs, kind, 'database');
    else await scheduleRun(jobs, kind, { cron, input: {} });
  }
};

/** Publishes and replays the recovery journal in an API or worker. It imports most modules, so it is loaded on demand. */
export const keepJournal: typeof import('./reconcile/desk.ts').keepJournal = async (...args) =>
  (await import('./reconcile/desk.ts')).keepJournal(...args);
