import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CliContext } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { concludeRun } from '../../platform/jobs/conclude-run.ts';
import { messageOf } from '../../shared/errors.ts';
import { declaredConsolidations } from '../declared.ts';
import { consolidateRun } from '../jobs.ts';
import { defaultLimits, type Limits } from '../limits.ts';
import { openSource, s3Options } from '../listing/source.ts';
import { openReaders } from '../reading/pool.ts';
import type { RunOptions } from './options.ts';
import type { Started } from './run.ts';

const limitsOf = ({ batchMb, maxMemoryMb, maxBatchSeconds }: RunOptions): Limits => ({
  ...defaultLimits,
  ...(batchMb === undefined ? {} : { batchBytes: batchMb * 1e6 }),
  ...(maxMemoryMb === undefined ? {} : { memoryBytes: maxMemoryMb * 1e6 }),
  ...(maxBatchSeconds === undefined ? {} : { batchMs: maxBatchSeconds * 1e3 }),
});

/**
 * Starts the threads that read the source, and calls `act`. They list it while the DuckDB and lake modules are still
 * loading, so this file imports neither module.
 */
const withSource = async <Result>(
  { signal, config }: CliContext,
  { location, table, limits }: { location: string; table: string; limits: Limits },
  act: (commands: typeof import('./run.ts'), started: Started) => Promise<Result>,
): Promise<Result> => {
  const source = await openSource(location, s3Options(config()));
  const readers = openReaders({ source, limits: limits.read, signal });
  try {
    return await act(await import('./run.ts'), { source, table, signal, readers, limits });
  } finally {
    await readers.close();
  }
};

/** Returns the source and options that `consolidations.yml` gives a table. */
export const declaredOptions = ({ config }: CliContext, table: string | undefined): Partial<RunOptions> => {
  if (table === undefined) return {};

  return declaredConsolidations(config()).find(({ input }) => input.table === table)?.input ?? {};
};

/** Whether a run has the source and the partitioning of its table's entry, as a worker's run does. */
const followsEntry = (
  entry: Partial<RunOptions>,
  location: string | undefined,
  { partition }: RunOptions,
): boolean => {
  const placeOf = (source: string): string =>
    source.includes('://') ? source.replace(/\/+$/, '') : resolve(source);
  if (entry.source === undefined || location === undefined) {
    return false;
  }
  return placeOf(entry.source) === placeOf(location) && entry.partition === partition;
};

/** `lastro consolidate` */
export const consolidateCommand = async (
  context: CliContext,
  location: string | undefined,
  given: RunOptions,
): Promise<void> => {
  const { table, every } = given;
  const entry = declaredOptions(context, table);
  const hasOwnSchema = given.schema !== undefined && entry.schema === undefined;
  const hasEntry = entry.source !== undefined;
  const options = { ...given, isDeclared: followsEntry(entry, location, given), hasOwnSchema, hasEntry };
  if (options.fetch === false)
    return (await import('./refresh.ts')).refreshCommand(context, options, limitsOf(options));

  if (location === undefined || table === undefined) {
    throw new ExpectedError(
      'expected a directory or s3://bucket/prefix and --table namespace.name; see --help',
    );
  }

  const target = { location, table, limits: limitsOf(options) };
  if (options.dryRun)
    return withSource(context, target, ({ preview }, started) => preview(context, options, started));

  let hasRun = false;
  const run = (): Promise<void> =>
    concludeRun(
      context,
      { flags: options, blank: { subject: table }, incidents: consolidateRun },
      async () => {
        const result = await withSource(context, target, ({ runOnce }, started) =>
          runOnce(context, options, started),
        );
        hasRun = true;
        return result;
      },
    );
  if (every === undefined) return run();

  const { signal } = context;
  while (!signal.aborted) {
    // Once the options have proved valid, a failure does not end the command: the next run ingests the remaining files.
    await run().catch((error: unknown) => {
      if (!hasRun || signal.aborted) throw error;
      context.stderr.write(`the run failed: ${messageOf(error)}\n`);
    });
    await sleep(every * 60_000, undefined, { signal }).catch(() => {});
  }
};
