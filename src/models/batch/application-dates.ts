import { allRows, type DuckSession, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { applicationInstantSql } from '../features/add-features.ts';
import { instantSql } from '../features/join-sql.ts';
import type { QueryResult } from '../queries.ts';

/** Returns SQL for the start of the day that is `days` after that of `at`, in São Paulo. */
const dayStartSql = (at: Date, days: number): string =>
  instantSql(`DATE ${quoteText(dayInBrazil(at))} + ${days}`, 'DATE');

const orToday = "or pass --at now for today's features";

/**
 * Requires a date, today or earlier, in every row. At any other, a customer would appear to have no arrears.
 * @throws ExpectedError
 */
export const requireApplicationDates = async (
  session: DuckSession,
  { relation, columns }: QueryResult,
  now: Date,
): Promise<void> => {
  const instant = applicationInstantSql(columns);
  if (!instant) {
    throw new ExpectedError(
      `--from: expected a date or timestamp named data_proposta, found ${columns.get('data_proposta') ?? 'no such column'}. Select the application's date AS data_proposta, ${orToday}.`,
    );
  }

  const [row] = await allRows(
    session.connection,
    `SELECT count(*) AS linhas FROM ${relation} WHERE coalesce(${instant} >= ${dayStartSql(now, 1)}, true)`,
  );
  const unusable = Number(row?.['linhas']);
  if (unusable > 0) {
    throw new ExpectedError(
      `--from: data_proposta is null or in the future in ${plainCount(unusable, 'row')}. Correct or exclude them, ${orToday}.`,
    );
  }
};
