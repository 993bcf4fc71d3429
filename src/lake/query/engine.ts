import { ExpectedError } from '../../platform/errors.ts';
import type { Store } from '../../platform/store/store.ts';
import type { QueryNotice } from '../../shared/wording/query-notices.ts';
import type { CodedViolation, ViolationCode } from '../../shared/wording/violations/violations.ts';
import type { Batch } from '../result-rows.ts';
import type { Guard } from './guard.ts';
import type { NamedValue } from './named-values.ts';

export type QueryOptions = {
  /** Aborting also cancels the query in the engine. */
  readonly signal?: AbortSignal;
  /** Query timeout in ms. Default: none. */
  readonly timeoutMs?: number;
  readonly maxRows?: number;
  /** Values bound to the query's `?` placeholders, in order. They are never spliced into the query text. */
  readonly parameters?: readonly string[];
  /** Typed values bound to the query's `$name` placeholders. It need not use all of them. DuckDB only. */
  readonly named?: readonly NamedValue[];
  /** The zone in which the query cuts days and reads times without an offset. Default: UTC. Athena refuses any other. */
  readonly timeZone?: string | undefined;
  /**
   * Lets the query read local files as well as tables. Set it only for the CLI user, never for network
   * callers. DuckDB only.
   */
  readonly localFiles?: boolean;
  /** Returns a file's rows in their order, unless the query sorts them. DuckDB only. */
  readonly keepsOrder?: boolean;
  /**
   * Decides what the caller may see of each table. DuckDB only: other engines rely on their own access
   * control, and reject any query that sets this option.
   */
  readonly guard?: Guard | undefined;
  /** Called before the query runs, with the reasons why its result may not be what was meant, and the positions of its hidden columns. */
  readonly onNotices?: (notices: QueryNotice[], hiddenColumns: number[]) => void;
  /**
   * Snapshot ids to read, by full table name. Other tables are read at their current snapshot. DuckDB only.
   */
  readonly snapshots?: Readonly<Record<string, string>>;
  /**
   * Temporary storage for an engine that writes its results to the object store. If absent, results go to the
   * engine's configured location and are not deleted.
   */
  readonly scratch?: Scratch;
};

/**
 * Temporary storage for one query: an object store prefix that ends with `/` and that nothing else uses. The
 * engine deletes the objects when the query ends; if the process is killed, whoever supplied the prefix must
 * clean up.
 */
export type Scratch = { readonly store: Store; readonly prefix: string };

export type CopyOptions = Omit<QueryOptions, 'maxRows'> & {
  /** Expected row count, if known. An engine may use it to choose an export method. */
  readonly expectedRows?: number;
};

/** Where an export goes: a local file that is created, or replaced. */
export type CopyTarget = {
  readonly file: string;
  readonly format: 'parquet' | 'csv' | 'ndjson';
  /**
   * True if the file will only be read back and removed, so that writing it fast matters more than its size.
   */
  readonly isTemporary?: boolean;
  /** Writes DuckDB's sums of integers to Parquet as 64-bit integers instead of doubles. A larger one is an error. */
  readonly hasExactSums?: boolean;
  /** Stops after this many rows, so that an untrusted query cannot fill the disk. DuckDB only. */
  readonly rowLimit?: number | undefined;
};

/**
 * Read-only SQL over the lake's tables, in one engine's own dialect. Table names are `namespace.table`;
 * DuckDB also accepts an unambiguous unqualified name.
 */
export type LakeEngine = {
  /**
   * The engine's name, set only if the engine may alter values of some column types; see `alteredColumns`.
   */
  readonly name?: 'athena';
  /**
   * Streams the result. There is always at least one batch, so the columns are known. Leaving the loop early
   * cancels the query.
   * @throws QueryError if the query is invalid, not allowed, or fails in the engine; QueryTimeoutError; the
   * signal's reason
   */
  readonly query: (sql: string, options?: QueryOptions) => AsyncIterable<Batch>;
  /** Writes the result to a file, and leaves no file on failure. Exports do not support `maxRows`. */
  readonly copyTo: (
    sql: string,
    target: CopyTarget,
    options?: CopyOptions,
  ) => Promise<{ rows: number; bytes: number }>;
  readonly close: () => Promise<void>;
};

/**
 * A failed query. `fault` names the cause: `query` (invalid or not allowed) or `engine` (unavailable, or a
 * resource limit was exceeded).
 */
export class QueryError extends ExpectedError {
  readonly fault: 'query' | 'engine';
  /** The table that the reader may not read, if that is the cause. */
  readonly table: string | undefined;
  /** The `code` and `params` of a mistake that Lastro itself found in the SQL. */
  readonly mistake: ViolationCode | undefined;

  constructor(
    reason: string | CodedViolation,
    { cause, fault = 'query', table }: { cause?: unknown; fault?: 'query' | 'engine'; table?: string } = {},
  ) {
    const { message, ...mistake } = typeof reason === 'string' ? { message: reason } : reason;
    super(message, fault === 'query' ? 2 : 1, cause === undefined ? {} : { cause });
    this.name = 'QueryError';
    this.fault = fault;
    this.table = table;
    this.mistake = 'code' in mistake ? mistake : undefined;
  }
}

/** The query exceeded its timeout. */
export class QueryTimeoutError extends ExpectedError {
  constructor(timeoutMs: number) {
    super(
      `the query timed out after ${timeoutMs / 1000} s; narrow it (a partition filter helps most) or increase the timeout`,
      1,
    );
    this.name = 'QueryTimeoutError';
  }
}

/**
 * Returns a signal that aborts when the caller aborts, the engine closes (`closed`), or the query times out
 * (with a QueryTimeoutError as the reason).
 */
export const querySignal = (
  { signal, timeoutMs }: QueryOptions,
  closed: AbortSignal,
): { signal: AbortSignal; clear: () => void } => {
  const timeout = new AbortController();
  const timer =
    timeoutMs === undefined
      ? undefined
      : setTimeout(() => timeout.abort(new QueryTimeoutError(timeoutMs)), timeoutMs);
  return {
    signal: AbortSignal.any([closed, timeout.signal, ...(signal ? [signal] : [])]),
    clear: () => clearTimeout(timer),
  };
};

/** Passes on at most `maxRows` rows. The last batch says whether there were more. */
export async function* limitRows(
  batches: AsyncIterable<Omit<Batch, 'truncated'>>,
  maxRows = Infinity,
): AsyncGenerator<Batch> {
  let left = maxRows;
  for await (const { columns, rows } of batches) {
    const truncated = rows.length > left;
    yield { columns, rows: truncated ? rows.slice(0, left) : rows, truncated };
    if (truncated) return;
    left -= rows.length;
  }
}
