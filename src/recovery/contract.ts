import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';

export type ReconcileRequest = {
  readonly config: Config;
  /** The restored database. */
  readonly pool: Pool;
  /**
   * `take over`: this database becomes the one that writes to the object store. `copy`: the original is still in use, so
   * only this database is changed, and it goes on refusing to delete anything. `drill`: a copy whose files are also read.
   */
  readonly mode: 'take over' | 'copy' | 'drill';
  /** Finish even if something cannot be recovered. Tables that cannot be read are dropped from the catalog. */
  readonly acceptLoss?: boolean | undefined;
  readonly by: string;
  readonly reason: string;
  /** The lake's clock. Default: the database's. */
  readonly clock?: () => Date;
};

/** The part of a reconciliation's result that all callers use. */
export type Reconciled = {
  /** False while the database is still marked as older than the store. */
  readonly finished: boolean;
  readonly tables: { readonly readable: number; readonly rows: number };
  /** What could not be recovered. */
  readonly problems: readonly string[];
};

/**
 * Reconciles a restored database with the object store. It spans several capabilities, so `src/entry`
 * supplies it.
 */
export type Reconcile = (
  request: ReconcileRequest,
) => Promise<{ readonly result: Reconciled; readonly text: string }>;
