import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';

export type ReconcileRequest = {
  readonly config: Config;
  /** The restored database. */
  readonly pool: Pool;
  /**
   * `take over`: the restored database becomes the one that writes to the object store. `copy`: the original
   * database is still in use, so only the restored one is changed, and it still refuses to delete anything
   * from the object store. `drill`: like `copy`, but the lakehouse's files are also read.
   */
  readonly mode: 'take over' | 'copy' | 'drill';
  /** Finish even if something cannot be recovered. Tables that cannot be read are dropped from the catalog. */
  readonly acceptLoss?: boolean | undefined;
  readonly by: string;
  readonly reason: string;
  /** The clock used for lakehouse operations. Default: the database's clock. */
  readonly clock?: () => Date;
};

/**
 * The result of reconciling a restored database with the object store, reduced to the fields that all callers
 * use.
 */
export type Reconciled = {
  /** False while the restored database is still marked as being behind the object store. */
  readonly finished: boolean;
  readonly tables: { readonly readable: number; readonly rows: number };
  /** What could not be recovered. */
  readonly problems: readonly string[];
};

/**
 * Reconciles a restored database with the object store. It needs the job queues of all modules, so
 * `src/entry` supplies it.
 */
export type Reconcile = (
  request: ReconcileRequest,
) => Promise<{ readonly result: Reconciled; readonly text: string }>;
