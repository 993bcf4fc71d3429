import { type TotalCheck, totalText } from '../../files/files.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import type { LoadRequest } from '../request.ts';
import type { FileSummary } from '../summary.ts';

const adviceFor = ({ isData, rowBelow }: TotalCheck): string => {
  if (rowBelow) return 'Remove the lines below the total, or pass --ignore-totals if they are data';
  const advice = isData
    ? 'Pass --skip-totals if it is a total'
    : 'Get the file again if rows are missing, pass --ignore-totals if the rows are right';
  return `${advice}, or pass --keep-totals if the line is data`;
};

/**
 * Fails the load if a file's totals line disagrees with its rows in a way that suggests that rows are missing
 * or would count twice. Quarantined rows explain a difference, since their amounts may be unreadable.
 * @throws ExpectedError
 */
export const checkTotals = ({ ignoreTotals }: LoadRequest, files: readonly FileSummary[]): void => {
  for (const { name, assumptions, quarantined } of files) {
    const check = assumptions?.totals?.find(
      ({ isUnexplained, isData }) => isUnexplained && (isData || (!ignoreTotals && quarantined === 0)),
    );
    if (check)
      throw new ExpectedError(`${name}: ${totalText(check)}, so nothing was loaded. ${adviceFor(check)}`, 1);
  }
};
