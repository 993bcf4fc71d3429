import { quoteText } from '../../platform/duckdb/session.ts';
import { monthNumber, monthStart } from '../months.ts';

export type OutcomeWindow = {
  /** The number of months after the contract at which an outcome matures. */
  readonly months: number;
  /** The day to which defaults are known, such as `2026-02-01`. */
  readonly asOf: string;
};

/**
 * The newest month whose outcomes are due. Signing a month's applications runs into the next month, so that one must
 * have ended a whole window ago. A contract that is still immature then was signed late.
 */
export const lastDueMonth = ({ months, asOf }: OutcomeWindow): string =>
  monthStart(monthNumber(asOf) - months - 2);

const windowEndSql = (months: number): string => `CAST(data_contrato AS DATE) + INTERVAL ${months} MONTH`;

/** Returns SQL for the day of a default that happened within the window and by the as-of date; otherwise null. */
export const defaultDaySql = ({ months, asOf }: OutcomeWindow): string => {
  const day = 'CAST(data_inadimplencia AS DATE)';
  return `CASE WHEN ${day} <= least(${windowEndSql(months)}, DATE ${quoteText(asOf)}) THEN ${day} END`;
};

/**
 * Returns SQL that classifies a contract as `bom` (good), `mau` (bad) or `imaturo` (immature) from
 * `data_contrato` and `data_inadimplencia`. Even a default counts only once the window has ended; otherwise
 * recent contracts would look worse than they are.
 */
export const outcomeSql = ({ months, asOf }: OutcomeWindow): string => {
  const end = windowEndSql(months);
  return `CASE WHEN ${end} > DATE ${quoteText(asOf)} THEN 'imaturo'
    WHEN CAST(data_inadimplencia AS DATE) <= ${end} THEN 'mau' ELSE 'bom' END`;
};
