import type { CliContext } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { defaultLimits, type Limits } from '../limits.ts';
import { openSource, s3Options } from '../listing/source.ts';
import { openReaders } from '../reading/pool.ts';
import type { RunOptions } from './options.ts';

const limitsOf = ({ batchMb, maxMemoryMb, maxBatchSeconds }: RunOptions): Limits => ({
  ...defaultLimits,
  ...(batchMb === undefined ? {} : { batchBytes: batchMb * 1e6 }),
  ...(maxMemoryMb === undefined ? {} : { memoryBytes: maxMemoryMb * 1e6 }),
  ...(maxBatchSeconds === undefined ? {} : { batchMs: maxBatchSeconds * 1e3 }),
});

/** `lastro consolidate` */
export const consolidateCommand = async (
  context: CliContext,
  location: string | undefined,
  options: RunOptions,
): Promise<void> => {
  const { table } = options;
  if (location === undefined || table === undefined) {
    throw new ExpectedError(
      'expected a directory or s3://bucket/prefix and --table namespace.name; see --help',
    );
  }
  const { signal } = context;
  const limits = limitsOf(options);
  const source = await openSource(location, s3Options(context.config()));
  // The threads that read the source start listing it while the DuckDB and lake modules are still loading, so
  // this file imports neither module.
  const readers = openReaders({ source, limits: limits.read, signal });
  try {
    const { planOrRun } = await import('./run.ts');
    await planOrRun(context, options, limits, { source, table, signal, readers });
  } finally {
    await readers.close();
  }
};
