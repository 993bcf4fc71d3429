import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import { maxRejected } from '../../shared/completeness.ts';
import { maskText } from '../../shared/mask.ts';
import { type Notice, noticeTexts } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Pipeline, Silver } from '../definition/declaration.ts';
import { PipelineError } from '../errors.ts';
import { recordsPerResponse } from './1-type/read-records.ts';
import type { SilverDeps } from './2-select/lines.ts';
import type { MergedSilver } from './3-merge/merge-lines.ts';
import { infiniteDatesNotice, rowsQuarantinedNotice } from './notices.ts';

const infiniteDateNotices = async ({ connection }: DuckSession, faults: string): Promise<Notice[]> => {
  const rows = await allRows(
    connection,
    `SELECT DISTINCT field FROM ${faults}
     WHERE misfit.type IN ('date', 'timestamp', 'timestamptz') AND misfit.value IN ('infinity', '-infinity') ORDER BY 1`,
  );
  return rows.map(({ field }) => infiniteDatesNotice({ field: String(field) }));
};

const allowedBy = (budget: Silver['budget'], records: number): number => {
  if (!budget) return maxRejected(records);
  return 'rows' in budget ? budget.rows : Math.floor(budget.share * records);
};

/**
 * Checks the limit on quarantined rows. `sourceNotices` join the error, since a change at the source may be its cause.
 * @throws PipelineError
 */
export const budgetNotices = async (
  { session }: SilverDeps,
  { name, silver }: Pipeline,
  { counts, faults }: MergedSilver,
  sourceCauses: readonly string[],
): Promise<Notice[]> => {
  if (counts.quarantined === 0) return [];
  const maxQuarantined = allowedBy(silver.budget, counts.records);
  const shown = `${counts.quarantined} of ${plainCount(counts.records, 'row goes', 'rows go')} to quarantine`;
  const advice = await infiniteDateNotices(session, faults);
  if (counts.quarantined <= maxQuarantined)
    return [rowsQuarantinedNotice({ shown, maxQuarantined }), ...advice];

  const [first] = await allRows(
    session.connection,
    `SELECT concat_ws(': ', 'record ' || (_registro % ${recordsPerResponse} + 1), '"' || field || '"', detail) AS fault FROM ${faults} ORDER BY _registro LIMIT 1`,
  );
  const causes = [maskText(String(first?.['fault'])), ...noticeTexts(advice), ...sourceCauses];
  throw new PipelineError(
    `${name}: ${shown}, and the budget allows ${maxQuarantined}; nothing was committed to silver. Correct the data or the contract, or raise the budget. First: ${causes.join('; ')}`,
  );
};
