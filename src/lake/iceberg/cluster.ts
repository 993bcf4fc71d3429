import type { Batch } from '../result-rows.ts';
import type { Catalog } from './catalog.ts';

type ClusterClient = {
  readonly query: (sql: string, options?: { readonly signal?: AbortSignal }) => AsyncIterable<Batch>;
};

/** Trino or Athena as the writer of the lake's data files (`TRANSFORM_ENGINE`). Lastro still commits them. */
export type Cluster = {
  readonly name: 'trino' | 'athena';
  /** Tells this cluster from others of its kind: Trino's origin, or Athena's region and workgroup. */
  readonly address?: string | undefined;
  /**
   * Returns a client for the cluster. Unlike the read-only engine used for users' queries, it accepts INSERT
   * and MERGE.
   */
  readonly engine: () => Promise<ClusterClient>;
  /** The catalog in which the engine looks up a job's temporary work tables. */
  readonly catalog: Catalog;
  /** Makes the latest commits of these tables visible to the engine, if it reads a mirror of the catalog. */
  readonly publish: (tables: readonly string[]) => Promise<void>;
};
