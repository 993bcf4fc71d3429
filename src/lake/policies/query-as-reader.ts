import type { Pool } from 'pg';
import type { Principal } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { QueryNotice } from '../../shared/wording/query-notices.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { type LakeEngine, QueryError, QueryTimeoutError } from '../query/engine.ts';
import type { NamedValue } from '../query/named-values.ts';
import type { Column, SqlValue } from '../result-rows.ts';
import { grantedTables } from './data-access.ts';
import { guardTables } from './guard-tables.ts';
import { recordPersonalRead } from './personal-reads.ts';

export type ReaderQueryDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly policies: Policies;
  readonly engine: Pick<LakeEngine, 'query'>;
};

export type ReaderQuery = {
  readonly sql: string;
  readonly maxRows: number;
  readonly parameters?: readonly NamedValue[] | undefined;
  readonly timeZone?: string | undefined;
};

export type ReaderQueryResult = {
  readonly columns: Column[];
  readonly rows: SqlValue[][];
  /** True if rows were omitted because of the row limit or the response size limit. */
  readonly truncated: boolean;
  readonly elapsedMs: number;
  readonly timeZone: string;
  readonly notices: QueryNotice[];
  readonly hiddenColumns?: number[];
};

/** Maximum size of a result, which is built in memory and displayed in a web page. */
const maxBytes = 8 * 1024 * 1024;

/**
 * Runs a query over the data that the reader may see. The personal columns that it reads are audited before it reads
 * them.
 * @throws Problem `query-invalid`; `too-much-work` if it exceeds the time or memory limit
 */
export const queryAsReader = async (
  { db, clock, policies, engine }: ReaderQueryDeps,
  { principal, requestId }: { principal: Principal; requestId: string },
  { sql, maxRows, parameters: named = [], timeZone = 'UTC' }: ReaderQuery,
  { seconds, signal }: { seconds: number; signal: AbortSignal },
): Promise<ReaderQueryResult> => {
  const begun = performance.now();
  const granted = await grantedTables(db, principal, clock());
  const record = recordPersonalRead({ db, clock }, { by: principal.subject, requestId, sql });
  const guard = guardTables(policies, { ...principal, granted }, record);
  const result: Omit<ReaderQueryResult, 'elapsedMs'> = {
    columns: [],
    rows: [],
    truncated: false,
    timeZone,
    notices: [],
  };
  const onNotices = (notices: QueryNotice[], hiddenColumns: number[]): void => {
    Object.assign(result, { notices }, hiddenColumns.length > 0 && { hiddenColumns });
  };
  const options = { guard, onNotices, maxRows, named, timeZone, signal, timeoutMs: seconds * 1_000 };
  let bytes = 0;
  try {
    for await (const batch of engine.query(sql, options)) {
      Object.assign(result, { columns: batch.columns, truncated: batch.truncated });
      for (const row of batch.rows) {
        bytes += JSON.stringify(row).length;
        if (bytes > maxBytes) break;
        result.rows.push(row);
      }
      if (bytes > maxBytes) {
        Object.assign(result, { truncated: true });
        break;
      }
    }
  } catch (error) {
    throw problemOf(error);
  }
  return { ...result, elapsedMs: Math.round(performance.now() - begun) };
};

/**
 * Maps a query error to an API problem. Errors in the query are shown to its author; engine errors are not,
 * since they may describe the host.
 */
const problemOf = (error: unknown): unknown => {
  if (error instanceof QueryTimeoutError) return new Problem('too-much-work', error.message);
  if (!(error instanceof QueryError)) return error;
  if (error.fault === 'query')
    return new Problem('query-invalid', error.message, { members: { table: error.table, ...error.mistake } });
  return /^out of memory/i.test(error.message)
    ? new Problem('too-much-work', 'The query exceeded the memory limit. Add filters or use fewer groups.')
    : error;
};
