import { z } from 'zod';
import { type RunKind, type RunWorkDeps, runQueue, workOnRuns } from '../platform/jobs/run-kinds.ts';

/**
 * Input of a migration run: the plan's name and folder. The source and target addresses come from the
 * settings of the process that runs it.
 */
const migrateInput = z.strictObject({ name: z.string(), plan: z.string() });

export const migrateRun: RunKind<z.output<typeof migrateInput>> = {
  name: 'migrate',
  role: 'data',
  input: migrateInput,
  subject: ({ name }) => name,
  command: ({ plan }) => ['migrate', 'run', plan, '--json'],
  failure: (name) => `Migration of ${name} failed`,
  docs: 'docs/data/migrate.md',
};

export const migrateQueues = [runQueue(migrateRun)];

/** Starts the worker that retries migration runs, until the job system is closed. */
export const workOnMigrations = (deps: RunWorkDeps): Promise<void> => workOnRuns(deps, migrateRun);
