import { z } from 'zod';
import {
  type RunKind,
  type RunWorkDeps,
  runQueue,
  scheduleRun,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';

const retentionInput = z.strictObject({ table: z.string().optional() });

/** Deletes the rows whose retention period has ended, from one table or from all. */
export const tableRetentionRun: RunKind<z.output<typeof retentionInput>> = {
  name: 'table_retention',
  role: 'data',
  input: retentionInput,
  subject: ({ table = 'all-tables' }) => table,
  command: ({ table }) => ['retention', ...(table ? [table] : []), '--apply', '--json'],
  failure: (subject) => `Retention of ${subject} failed`,
  docs: 'docs/data/correcting.md',
};

export const tableQueues = [runQueue(tableRetentionRun)];

/** Applies the retention periods each night, half an hour before table maintenance compacts the remaining files. */
export const workOnTables = async (deps: RunWorkDeps): Promise<void> => {
  await workOnRuns(deps, tableRetentionRun);
  await scheduleRun(deps.jobs, tableRetentionRun, { cron: '10 5 * * *', input: {} });
};
