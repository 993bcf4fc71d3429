import { z } from 'zod';
import type { Config } from '../platform/config.ts';
import {
  type RunKind,
  type RunWorkDeps,
  runQueue,
  scheduleRun,
  unscheduleRun,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';

const noInput = z.strictObject({});
type NoInput = z.output<typeof noInput>;

const ofDatabase = { input: noInput, subject: () => 'database', docs: 'docs/operations/recovery.md' };

export const backupRun: RunKind<NoInput> = {
  ...ofDatabase,
  name: 'backup',
  command: () => ['backup', 'base', '--json'],
  failure: () => 'Backup of the database failed',
};

export const drillRun: RunKind<NoInput> = {
  ...ofDatabase,
  name: 'drill',
  command: () => ['drill', '--json'],
  failure: () => 'The database could not be restored in a drill',
  retry: { retryLimit: 1 },
};

export const recoveryQueues = [runQueue(backupRun), runQueue(drillRun)];

/** Schedules in UTC; 01:30 is 22:30 in Brasília. */
const crons = { hourly: '30 * * * *', daily: '30 1 * * *', weekly: '0 4 * * 0' } as const;

/** Starts the workers for base backups and restore drills, and schedules them according to the settings. */
export const workOnRecovery = async (
  deps: RunWorkDeps & { readonly config: Pick<Config, 'BACKUP_SCHEDULE' | 'DRILL_SCHEDULE'> },
): Promise<void> => {
  const { config, jobs } = deps;
  const paces = [
    { kind: backupRun, pace: config.BACKUP_SCHEDULE },
    { kind: drillRun, pace: config.DRILL_SCHEDULE },
  ];
  for (const { kind, pace } of paces) {
    await workOnRuns(deps, kind);
    if (pace === 'off') await unscheduleRun(jobs, kind, 'database');
    else await scheduleRun(jobs, kind, { cron: crons[pace], input: {} });
  }
};

/** Publishes and replays the recovery journal in an API or worker. It imports most modules, so it is loaded on demand. */
export const keepJournal: typeof import('./reconcile/desk.ts').keepJournal = async (...args) =>
  (await import('./reconcile/desk.ts')).keepJournal(...args);
