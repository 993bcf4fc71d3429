import pg, { type Pool } from 'pg';
import { plainCount } from '../../shared/wording/counted.ts';
import { textOf } from '../copy/target-text.ts';
import { printedSql } from '../plan/numbers.ts';
import type { PlanTable, PlanView } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { retryDeadlocks } from '../sqlserver/errors.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import { keyColumns } from '../state/key-position.ts';
import { mapRows } from '../text/blocks.ts';
import { hashRows } from '../text/rows-hash.ts';
import { bracketed, quoted } from '../tsql/names.ts';
import { allRows, type Rows } from './rows.ts';

/**
 * The result of comparing rows that each database computes itself: a view's rows, or a table's computed
 * columns.
 */
export type ComputedProof = {
  readonly source: string;
  readonly target: string;
  readonly rows: number;
  readonly sha256: string;
  /** Whether the rows are equal only if the case and accents of some columns are ignored. */
  readonly ignoresCase?: true;
  /** Whether the plan exempts the view or a column of it, but nobody has accepted that. */
  readonly mayDiffer?: true;
  /** Description of the difference; null if the rows are equal. */
  readonly difference: string | null;
};

/** Describes a table's key and computed columns as a view, so that they can be compared like one. */
export const computedView = (table: PlanTable): PlanView => ({
  source: table.source,
  target: table.target,
  columns: [...keyColumns(table).map(({ column }) => column), ...table.computed],
});

const foldSpelling = (text: string): string => text.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase();

const compareRows = async (
  server: SqlServer,
  pool: Pool,
  { source, target, columns }: PlanView,
  { rows, ignoresCase }: { rows: Rows; ignoresCase: boolean },
): Promise<ComputedProof> => {
  const folded = (fields: string[]): string[] =>
    fields.map((field, at) =>
      columns[at]?.compare === 'ignoring-case' && field !== '\\N' ? foldSpelling(field) : field,
    );
  const hash = (text: AsyncIterable<Buffer>) => hashRows(ignoresCase ? mapRows(text, folded) : text);

  const list = columns.map((column) => column.read ?? bracketed(column.source)).join(', ');
  const options = { unstorable: columns.map(({ unstorable = 'strip' }) => unstorable) };
  const expected = await retryDeadlocks(() =>
    hash(server.read(`SELECT ${list || '1'} FROM ${rows.source}`, newReadProgress(), options)),
  );

  // An expression may have a different result type in PostgreSQL, so each column is cast to the type in the
  // plan before it is compared.
  const cast = columns
    .map((column) => printedSql(column, `${quoted(column.target)}::${column.targetType}`))
    .join(', ');
  const difference = await hash(textOf(pool, `SELECT ${cast || '1'} FROM ${rows.target}`)).then(
    (found) => {
      if (found.sha256 === expected.sha256) return null;
      return found.rows === expected.rows
        ? 'the same number of rows, with different values'
        : `${plainCount(found.rows, 'row')}`;
    },
    (error: unknown) => {
      // SQLSTATE class 22 means that a value cannot be computed; class 42, that a view or column is missing.
      if (error instanceof pg.DatabaseError && /^[24]2/.test(error.code ?? ''))
        return `an error: ${error.message}`;
      throw error;
    },
  );
  return { source, target, ...expected, ...(ignoresCase && { ignoresCase }), difference };
};

/** Compares the rows of a view in any order, without the columns that the plan exempts. */
export const compareView = async (
  server: SqlServer,
  pool: Pool,
  view: PlanView,
  rows = allRows(view),
): Promise<ComputedProof> => {
  const compared = { ...view, columns: view.columns.filter(({ compare }) => compare !== false) };
  const exact = await compareRows(server, pool, compared, { rows, ignoresCase: false });

  const mayDifferInCase =
    exact.difference !== null && view.columns.some(({ compare }) => compare === 'ignoring-case');
  return mayDifferInCase ? compareRows(server, pool, compared, { rows, ignoresCase: true }) : exact;
};
