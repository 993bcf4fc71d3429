import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { commandOptions, runQueue, unscheduleRun } from '../platform/jobs/run-kinds.ts';
import { assistKind } from '../platform/jobs/run-tasks.ts';
import { everyMinute, type WorkKind } from '../platform/jobs/work.ts';
import { declaredConsolidations, scheduledConsolidations } from './declared.ts';
import { withCurrentFolder } from './domains/stored-folder.ts';
import { type DueDeps, dueConsolidations } from './due.ts';
import { inputFormats } from './input-format.ts';

/** Stored input of a consolidation run: its command-line arguments and options. */
const consolidateInput = z.strictObject({
  /** A URL or an absolute path, because the worker has a different working directory. */
  source: z.string(),
  table: z.string(),
  format: z.enum(inputFormats).optional(),
  partition: z.string().optional(),
  /** Absolute path of the folder of SQL models, from `storedFolder`. */
  domains: z.string().optional(),
  /** Path of the events' JSON Schemas, stored likewise. */
  schema: z.string().optional(),
  waitMb: z.number().optional(),
  waitMinutes: z.number().optional(),
  batchMb: z.number().optional(),
  maxMemoryMb: z.number().optional(),
  maxBatchSeconds: z.number().optional(),
});

export type ConsolidateInput = z.output<typeof consolidateInput>;

const localFolders = (input: ConsolidateInput): string[] => {
  const { source, domains = '', schema = '' } = withCurrentFolder(input);
  const sourcePath = source.startsWith('file:') ? fileURLToPath(source) : source;

  return [sourcePath, domains, schema].filter(isAbsolute);
};

/** Defines how a worker runs a consolidation job. The next run ingests any files that a failed run left. */
export const consolidateRun: WorkKind<ConsolidateInput, DueDeps> = {
  name: 'consolidate',
  role: 'data',
  input: consolidateInput,
  subject: ({ table }) => table,
  source: ({ source }) => source,
  folders: localFolders,
  command: ({ source, ...options }) => [
    'consolidate',
    source,
    ...commandOptions(withCurrentFolder(options)),
    '--json',
  ],
  failure: (table) => `Consolidation of ${table} failed`,
  docs: 'docs/data/consolidate.md',
  poll: everyMinute('consolidate-due'),
  due: (deps) => () => dueConsolidations(deps),
  isReplaced: ({ config }, { input, retriedBy, version }) => {
    const isOfStoredSchedule = retriedBy === undefined && version === undefined;
    const table = consolidateInput.safeParse(input).data?.table;
    return isOfStoredSchedule && declaredConsolidations(config).some((each) => each.input.table === table);
  },
};

export const consolidateAssist = assistKind('consolidate', consolidateRun.docs);

export const consolidateQueues = [runQueue(consolidateRun), runQueue(consolidateAssist)];

/** Removes a table's stored schedule, which ends its alerts, and returns whether there was one. */
export const unscheduleConsolidation = (
  deps: Pick<RunWorkDeps, 'jobs' | 'db'>,
  table: string,
): Promise<boolean> => unscheduleRun(deps, consolidateRun, table);

/** Sends the feedback that Kafka did not accept after its run. Returns a sentence if some of it still waits. */
export const sendWaitingFeedback = async (
  { db, config, runLastro }: DueDeps,
  signal: AbortSignal,
): Promise<string[]> => {
  const waiting = await db.query(`SELECT FROM consolidate_feedback WHERE state = 'pending' LIMIT 1`);
  if (waiting.rowCount === 0) return [];

  const [domains] = (await scheduledConsolidations(db, config)).flatMap(
    ({ input }) => withCurrentFolder(input).domains ?? [],
  );
  const { code } = await runLastro(['consolidate', 'feedback', ...commandOptions({ domains })], { signal });
  return code === 0 ? [] : ['feedback messages are waiting for Kafka; see lastro consolidate feedback'];
};
