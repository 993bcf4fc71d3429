import { type FileHandle, open } from 'node:fs/promises';
import { type Batch, type Column, QueryError, type SqlValue } from '../../lake/lake.ts';
import { maskText } from '../../shared/mask.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { checkName } from '../definition/check-name.ts';
import type { Check } from '../definition/declaration.ts';
import { CheckError, type CheckTarget, type CompiledCheck, compileCheck, shownPlaces } from './check-sql.ts';

/** Runs one SELECT: `query` of a LakeEngine, or `sessionQuery` for rows that are not committed yet. */
export type Query = (sql: string) => AsyncIterable<Batch>;

export type CheckResult = {
  readonly name: string;
  readonly kind: Check['kind'];
  readonly onFail: NonNullable<Check['onFail']>;
  /** `error` means that the check could not run, which is neither a pass nor a fail. */
  readonly outcome: 'pass' | 'fail' | 'error';
  readonly expected: string;
  /** What the check found in the table, as text, or the error message if it could not run. */
  readonly found: string | null;
  readonly checkedRows: number;
  readonly failingRows: number;
  /** The values that the alert's messages may show: the check's figure, or its `show` columns. */
  readonly shown?: string;
};

export type QualityReport = {
  readonly table: string;
  readonly checkedAt: Date;
  readonly results: readonly CheckResult[];
  /** Every failing row as a line of JSON: `{ check, kind, reason, pointer, row }`. See quality-tables.ts. */
  readonly failing: { readonly file: string; readonly lines: number; readonly longestLine: number };
};

export type ChecksRequest = Pick<CheckTarget, 'source' | 'erasedRows'> & {
  /** The checked table's name in quality reports and stored check results, such as `silver.bcb_sgs`. */
  readonly table: string;
  /**
   * The SQL relation (anything valid after FROM) that the checks read. Default: the table named by `table`.
   */
  readonly relation?: string;
  /**
   * Columns that identify a failing row, such as its key and its position in bronze. Missing columns are
   * skipped.
   */
  readonly pointer: readonly string[];
  readonly checks: readonly Check[];
  /** What a check's failure says about the rows that erasures keep out of its tables. */
  readonly erasureNotes?: ReadonlyMap<Check, string>;
  /** A new file for the failing rows. */
  readonly file: string;
};

/**
 * Runs checks on a table and writes all failing rows to a file, one batch in memory at a time. An invalid
 * check (bad SQL, unknown column) gives an `error` result.
 * @throws QueryError if the engine fails; the run should be retried
 */
export const runChecks = async (
  { query, clock }: { query: Query; clock: () => Date },
  { table, relation = table, pointer, checks, file, source, erasedRows, erasureNotes }: ChecksRequest,
): Promise<QualityReport> => {
  const checkedAt = clock();
  const target = { table, relation, source, erasedRows, columns: await columnsOf(query, relation) };
  const checkedRows = Number(await figureOf(query, `SELECT count(*) AS figure FROM ${relation}`));
  const results: CheckResult[] = [];
  const handle = await open(file, 'w');
  const out: Out = { handle, lines: 0, longestLine: 0 };
  try {
    for (const check of checks) {
      const about = { name: checkName(check), kind: check.kind, onFail: check.onFail ?? 'warn' };
      // A check that quarantines decides what silver holds, so it runs whatever its name.
      const isTwice = about.onFail !== 'quarantine' && results.some(({ name }) => name === about.name);
      const found = isTwice
        ? nameless
        : await runCheck(check, { query, target, pointer, now: checkedAt, out });
      const note = found.outcome === 'fail' && erasureNotes?.get(check);
      results.push({ ...about, ...found, ...(note && { found: `${found.found} (${note})` }), checkedRows });
    }
  } finally {
    await handle.close();
  }
  const { lines, longestLine } = out;
  return { table, checkedAt, results, failing: { file, lines, longestLine } };
};

/**
 * Returns the check results that stop the pipeline run: those with `onFail: 'stop'` that failed or could not
 * be evaluated.
 */
export const blockingResults = ({ results }: QualityReport): CheckResult[] =>
  results.filter(({ outcome, onFail }) => outcome !== 'pass' && onFail === 'stop');

type Out = { readonly handle: FileHandle; lines: number; longestLine: number };

type CheckRun = {
  query: Query;
  target: CheckTarget;
  pointer: readonly string[];
  now: Date;
  out: Out;
};

const columnsOf = async (query: Query, relation: string): Promise<readonly Column[]> => {
  for await (const { columns } of query(`SELECT * FROM ${relation} AS t WHERE 1 = 0`)) return columns;
  throw new Error(`the engine returned no columns for ${relation}`);
};

const figureOf = async (query: Query, sql: string): Promise<SqlValue> => {
  for await (const { rows } of query(sql)) {
    if (rows[0]) return rows[0][0] ?? null;
  }
  return null;
};

type Found = Pick<CheckResult, 'outcome' | 'expected' | 'found' | 'failingRows' | 'shown'>;

/**
 * The result of a check whose name another check already uses. Past results are keyed by check name, so names
 * must be unique per table.
 */
const nameless: Found = {
  outcome: 'error',
  expected: 'a unique name',
  found: 'another check of this table has the same name; set `name`',
  failingRows: 0,
};

const runCheck = async (check: Check, checkRun: CheckRun): Promise<Found> => {
  let compiled: CompiledCheck | undefined;
  try {
    compiled = compileCheck(check, checkRun.target);
    const { expected } = compiled;
    if ('figure' in compiled) {
      const figure = await figureOf(checkRun.query, compiled.figure);
      const outcome = compiled.judge(figure, checkRun.now) ? 'pass' : 'fail';
      const found = figure === null ? 'nothing' : String(figure);
      return { outcome, expected, found, failingRows: 0, ...(outcome === 'fail' && { shown: found }) };
    }
    const failing = await writeFailing(check, expected, compiled.rows, checkRun);
    const { failingRows } = failing;
    const found = failingRows === 0 ? null : `${plainCount(failingRows, 'row')}`;
    return { outcome: failingRows === 0 ? 'pass' : 'fail', expected, found, ...failing };
  } catch (error) {
    const isOwn = error instanceof CheckError || (error instanceof QueryError && error.fault === 'query');
    if (!isOwn) throw error;
    const expected = compiled?.expected ?? 'a valid check';
    return { outcome: 'error', expected, found: error.message, failingRows: 0 };
  }
};

const maxShownRows = 3;

const writeFailing = async (
  check: Check,
  expected: string,
  sql: string,
  { query, pointer, out }: CheckRun,
): Promise<Pick<Found, 'failingRows' | 'shown'>> => {
  let count = 0;
  const shown: string[] = [];
  for await (const { columns, rows } of query(sql)) {
    const visible = shownPlaces(check, columns);
    for (const row of visible.length > 0 ? rows.slice(0, maxShownRows - shown.length) : [])
      shown.push(visible.map((place) => `${columns[place]?.name} = ${row[place]}`).join(', '));

    const places = pointer.map((name) => columns.findIndex((column) => column.name === name));
    let text = '';
    for (const row of rows) {
      const pointed = pointer.flatMap((name, n) => {
        const place = places[n] ?? -1;
        return place < 0 ? [] : [[name, row[place] ?? null]];
      });
      const line = JSON.stringify({
        check: checkName(check),
        kind: check.kind,
        reason: `expected ${expected}`,
        pointer: JSON.stringify(Object.fromEntries(pointed)),
        row: JSON.stringify(Object.fromEntries(columns.map(({ name }, n) => [name, row[n] ?? null]))),
      });
      out.longestLine = Math.max(out.longestLine, Buffer.byteLength(line));
      text += `${line}\n`;
    }
    if (text !== '') await out.handle.write(text);
    count += rows.length;
  }
  out.lines += count;
  return { failingRows: count, ...(shown.length > 0 && { shown: maskText(shown.join('; ')) }) };
};
