import { ExpectedError } from '../../platform/errors.ts';
import type { Descriptions } from '../descriptions.ts';
import type { Personal, Readers } from '../iceberg/governance.ts';
import type { Predicate } from '../iceberg/scan/predicate.ts';

/**
 * Where a model's SQL may run. `duckdb`: always on DuckDB. `trino`: only on Trino or Athena. `portable`: on the configured
 * engine, because the author has checked that both give the same rows.
 */
export const dialects = ['duckdb', 'trino', 'portable'] as const;
export type Dialect = (typeof dialects)[number];

/**
 * The partitions (groups) of an incremental model to recompute, as text values of its incremental column.
 * Null means the whole table.
 */
export type Groups = readonly string[] | null;

/** The value of the owner property on the tables of LASTRO_TRANSFORMS. It is also the `kind` of every build's run. */
export const transformOwner = 'transform';

/**
 * A table defined by a SELECT over other tables: a pipeline's gold table, a consolidation's domain, or a
 * transform's SQL file.
 */
export type SqlModel = {
  readonly table: string;
  /** The model's name in error messages, such as `gold.selic_mensal` or `domain pull_requests`. */
  readonly label: string;
  readonly owner: string;
  readonly readers?: Readers | undefined;
  /** Personal columns in addition to those inherited from the model's sources. */
  readonly personal?: Personal | undefined;
  /** The justification for not inheriting the masks and row filters of the model's sources. */
  readonly declassify?: string | undefined;
  /** The justifications for not inheriting the masks of single columns, by lower-case name. */
  readonly declassifiedColumns?: Readonly<Record<string, string>> | undefined;
  readonly descriptions?: Descriptions | undefined;
  readonly sql: string;
  /** The time zone in which the SQL and its tests cut days. Default: UTC. */
  readonly zone?: string | undefined;
  /** Set if the definition names no zone, and so has this one. */
  readonly installationZone?: string | undefined;
  /** True if the rows are known to be the same in every zone. It is examined only after a change of the installation's. */
  readonly ignoresZone?: boolean;
  /** By default the SQL is DuckDB's, and is translated for the configured engine; see `chooseEngine`. */
  readonly dialect?: Dialect | undefined;
  /** Hash of the model's definition. If it changes, the table is rebuilt. */
  readonly hash: string;
  /**
   * True if the author changed the model or requested a rebuild. The table then gets exactly the result's
   * columns (see `keptColumns`).
   */
  readonly isRedefined?: boolean;
  /** The tables and views that the model reads. */
  readonly reads: readonly string[];
  /** Columns that must be unique together in the result. Without any, rows may repeat. */
  readonly key: readonly string[];
  readonly allowNullKey: boolean;
  /** SELECTs over `result` that must return no row. */
  readonly tests?: readonly {
    readonly name: string;
    readonly sql: string;
    /** The test's location in error messages, such as `gold/vendas.sql:12`. Default: the model's label. */
    readonly label?: string;
    /** The lake tables that the test reads besides `result`. */
    readonly reads?: readonly string[];
  }[];
  readonly incremental?:
    | {
        /** The result's column that partitions the table. A partition is always replaced as a whole. */
        readonly column: string;
        /**
         * When a commit to a source table lists the values of `column` that it affects, it does so under this key of
         * `Change.groups`. If it is the model's own table, a refresh finds those values itself; see `isTracked`.
         */
        readonly grouping: string;
        /** True if the key need only be unique within a partition. */
        readonly hasKeyByPartition?: boolean;
        /** True if the tests read only the partitions that changed, and a run counts only the rows that it computed. */
        readonly testsChangedOnly?: boolean;
      }
    | undefined;
  /**
   * A named relation that the SQL reads instead of a table. A build of the groups that commits have named filters
   * this input, and not the result.
   */
  readonly input?: {
    readonly name: string;
    readonly table: string;
    /** SQL that defines macros for reading the input. */
    readonly macros?: string;
    /** The tables and views that the SQL names besides this input. */
    readonly otherTables?: readonly string[];
    /**
     * Returns a predicate for the rows of `table` that can contribute to these partitions of the model, used
     * to prune files.
     */
    readonly filter: (groups: Groups) => Predicate;
    /** Returns the SELECT that defines the input relation. `rows` is the SQL for reading `table`. */
    readonly select: (rows: string, dialect: Dialect, groups: Groups) => string;
  };
};

/** Whether a refresh finds the stale partitions itself, from the rows that changed in the model's sources. */
export const isTracked = ({ table, incremental }: Pick<SqlModel, 'table' | 'incremental'>): boolean =>
  incremental?.grouping === table;

/**
 * Thrown if a model's SQL fails, or its result violates its unique key or fails a test. The table stays as it
 * was.
 */
export class ModelError extends ExpectedError {
  readonly label: string;
  /** The message without the label. */
  readonly problem: string;
  /** The engine's own message if the SQL failed, and otherwise `problem`. */
  readonly detail: string;

  constructor({ label }: Pick<SqlModel, 'label'>, problem: string, detail = problem) {
    super(`${label}: ${problem}`, 1);
    this.label = label;
    this.problem = problem;
    this.detail = detail;
    this.name = 'ModelError';
  }
}

/** DuckDB could not run a model's SQL. */
export class ModelSqlError extends ModelError {
  constructor(model: Pick<SqlModel, 'label'>, detail: string) {
    super(model, `its model failed: ${detail}`, detail);
  }
}

/** A build of some partitions gave a row of another. */
export class StrayRowError extends ModelError {}

/** Wraps a query as a subquery, allowing for a trailing semicolon or comment. */
export const subquery = (sql: string): string => `(\n${sql.replace(/;(\s|--[^\n]*)*$/, '')}\n)`;
