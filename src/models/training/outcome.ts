import { quoteText } from '../../platform/duckdb/session.ts';

export type OutcomeWindow = {
  /** The number of months after the contract at which an outcome matures. */
  readonly months: number;
  /** The as-of date, such as `2026-02-01`. */
  readonly asOf: string;
};

/**
 * Returns SQL that classifies a contract as `bom` (good), `mau` (bad) or `imaturo` (immature) from
 * `data_contrato` and `data_inadimplencia`. Even a default counts only once the window has ended; otherwise
 * recent contracts would look worse than they are.
 */
export const outcomeSql = ({ months, asOf }: OutcomeWindow): string => {
  const end = `CAST(data_contrato AS DATE) + INTERVAL ${months} MONTH`;
  return `CASE WHEN ${end} > DATE ${quoteText(asOf)} THEN 'imaturo'
    WHEN CAST(data_inadimplencia AS DATE) <= ${end} THEN 'mau' ELSE 'bom' END`;
};
