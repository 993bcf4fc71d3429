import type { SerialQueue } from '../../platform/concurrency.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import type { IdKinds } from '../items/party-ids.ts';
import type { ArchiveRun, Counts } from '../journal/runs.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';
import type { VerificationError } from '../writing/verify.ts';
import type { Rebuilder } from '../writing/verify-pool.ts';

/** What the steps of a run share. */
export type RunContext = {
  readonly deps: ArchiveDeps;
  readonly run: ArchiveRun;
  /** The DuckDB session, opened lazily because most small runs have nothing to write. */
  readonly session: () => Promise<DuckSession>;
  readonly rebuilder: Rebuilder;
  /**
   * One queue for each step (DuckDB write, commit, verification, DynamoDB deletion), so that a step handles
   * one group of batches at a time.
   */
  readonly queues: Readonly<Record<'write' | 'commit' | 'verify' | 'remove', SerialQueue>>;
  readonly counts: Counts;
  /**
   * The attribute names of the orders seen in this run. An order that gains one of them after it was read is
   * not deleted from DynamoDB.
   */
  readonly knownNames: Set<string>;
  /** How the ids of each page of orders were read, if it had any to archive. */
  readonly usedIdKinds: IdKinds[];
  /** Records a failed verification, which does not stop the other areas and months from being archived. */
  readonly onFault: (error: VerificationError) => void;
  readonly signal: AbortSignal;
};
