import { storedFolder } from '../domains/stored-folder.ts';
import type { ConsolidateInput } from '../jobs.ts';

/** Command-line options of a run. */
export type RunOptions = Partial<ConsolidateInput> & {
  readonly waitMinutes: number;
  /** See `ConsolidateRequest.isDeclared`. */
  readonly isDeclared?: boolean;
  /** See `ConsolidateRequest.hasOwnSchema`. */
  readonly hasOwnSchema?: boolean;
  /** Whether `consolidations.yml` has an entry for the table. The entry then decides on its schema. */
  readonly hasEntry?: boolean;
  readonly forgetsSchema?: boolean;
  readonly changedFiles?: 'correction' | 'delivery';
  readonly readBin?: boolean;
  readonly fetch?: boolean;
  readonly dryRun?: boolean;
  readonly check?: boolean;
  readonly json?: boolean;
  readonly every?: number;
};

/**
 * Converts the command line to the input that is stored with a run, so that the run can be restarted from any
 * working directory.
 */
export const inputOf = (
  source: string,
  table: string,
  {
    format,
    partition,
    domains,
    schema,
    waitMb,
    waitMinutes,
    batchMb,
    maxMemoryMb,
    maxBatchSeconds,
  }: RunOptions,
): ConsolidateInput => ({
  source,
  table,
  format,
  partition,
  domains: domains && storedFolder(domains),
  schema: schema ? storedFolder(schema) : undefined,
  waitMb,
  waitMinutes: waitMb && waitMinutes,
  batchMb,
  maxMemoryMb,
  maxBatchSeconds,
});
