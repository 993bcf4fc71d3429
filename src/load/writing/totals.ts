import { ExpectedError } from '../../platform/cli/errors.ts';
import { totalText } from '../../platform/files/assumptions-text.ts';
import type { LoadRequest } from '../request.ts';
import type { FileSummary } from '../summary.ts';

/**
 * Fails the load if a file's total suggests that rows are missing or would count twice. Quarantined rows explain a
 * difference, since their amounts may be unreadable.
 * @throws ExpectedError
 */
export const checkTotals = ({ ignoreTotals }: LoadRequest, files: readonly FileSummary[]): void => {
  for (const { name, assumptions, quarantined } of files) {
    const check = assumptions?.totals?.find(
      ({ isUnexplained, isData }) => isUnexplained && (isData || (!ignoreTotals && quarantined === 0)),
    );
    if (!check) continue;
    const advice = check.isData
      ? 'Remove the line if it is a total'
      : 'Get the file again if rows are missing, pass --ignore-totals if the rows are right';
    throw new ExpectedError(
      `${name}: ${totalText(check)}, so nothing was loaded. ${advice}, or pass --keep-totals if the line is data`,
      1,
    );
  }
};
