import type { Pool } from 'pg';
import type { OnNotice } from '../../shared/notice.ts';
import type { DataFile, PartitionValue } from '../iceberg/manifests/data-file.ts';
import type { Predicate } from '../iceberg/scan/predicate.ts';
import type { ScanPlan } from '../iceberg/scan/scan.ts';
import type { PrimitiveType } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';
import type { RewriteDeps } from '../maintenance/compact.ts';
import type { Groups, SqlModel } from '../model-registry/model.ts';
import type { LakeEngine } from '../query/engine.ts';

export type ModelDeps = RewriteDeps & {
  readonly pool: Pool;
  readonly signal?: AbortSignal | undefined;
  /**
   * The Trino or Athena engine for queries (SQL_ENGINE). Models use it only if no engine is configured for
   * transformations (TRANSFORM_ENGINE).
   */
  readonly queryEngine?: (() => Promise<LakeEngine>) | undefined;
  /** Receives the reason why a model does not run on the configured engine. */
  readonly notice?: OnNotice | undefined;
};

export type ModelColumn = { readonly name: string; readonly type: PrimitiveType };

/** The stale partitions of an incremental model: as a SQL condition, a scan filter and Iceberg partition values. */
export type Part = {
  /** The groups that the model's input is limited to. If null, its result is filtered instead. */
  readonly groups: Groups;
  /** Leaves the files that cannot feed these partitions out of a source's scan. */
  readonly narrow?: ((plan: ScanPlan) => ScanPlan) | undefined;
  /** A SQL condition that selects the rows of the stale partitions, valid on both DuckDB and Trino. */
  readonly condition: string;
  readonly filter: Predicate;
  readonly partitions: readonly (readonly PartitionValue[])[];
};

/** A model's result, held on the engine that computed it until disposal. */
export type ModelResult = AsyncDisposable & {
  readonly columns: readonly ModelColumn[];
  /** The number of rows, if the engine reported it. */
  readonly count?: number;
  /** The model's tests as this engine must get them. Default: as they are written. */
  readonly tests?: SqlModel['tests'];
  /** The relation that holds the result, for use in queries passed to `rows`. */
  readonly relation: string;
  /** Runs a small query on the model's engine. It may refer to `result`, to the model's input, and to the lake tables in `reads`. */
  readonly rows: (sql: string, reads?: readonly string[]) => Promise<Record<string, unknown>[]>;
  /**
   * Returns a relation with a table's current rows, for queries passed to `rows`. Rows that do not match
   * `filter` may be missing.
   */
  readonly previous: (table: Table, filter?: Predicate) => Promise<string>;
  /** The rows as a relation of this process's DuckDB. */
  readonly local: () => Promise<string>;
  /** Writes the model's result, or only some partitions, as data files for the table, without committing them. */
  readonly write: (table: Table, only?: Pick<Part, 'condition'>) => Promise<DataFile[]>;
};
