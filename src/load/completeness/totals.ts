import { groupTotalsText, totalText } from '../../files/files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { LoadRequest } from '../request.ts';
import type { FileSummary } from '../summary.ts';

const advice = 'Get the file again if rows are missing, or pass --ignore-totals if the rows are right';

/**
 * Fails the load if a file's totals line disagrees with its rows in a way that suggests that rows are missing
 * or would count twice. Quarantined rows explain a difference, since their amounts may be unreadable.
 * @throws ExpectedError
 */
export const checkTotals = ({ ignoreTotals }: LoadRequest, files: readonly FileSummary[]): void => {
  for (const { name, assumptions, quarantined } of files) {
    const check = assumptions?.totals?.find(({ isUnexplained }) => isUnexplained);
    const disagreement = check ? totalText(check) : assumptions?.disagreement;
    if (!disagreement || ignoreTotals || quarantined > 0) continue;

    const problem = `${name}: ${disagreement}, so nothing was loaded. ${advice}${check ? ', or pass --keep-totals if the line is data' : ''}`;
    throw new ExpectedError([problem, ...(assumptions?.notes ?? [])].join('\n  '), 1);
  }
};

/**
 * Fails the load if rows without a total's label add up the rows next to them, as a region does its states.
 * @throws ExpectedError
 */
export const checkGroupTotals = ({ ignoreTotals }: LoadRequest, files: readonly FileSummary[]): void => {
  for (const { name, assumptions } of files) {
    if (!assumptions?.groupTotals || ignoreTotals) continue;

    const skip = assumptions.groupTotals.isSkippable
      ? 'To leave such lines out, pass --skip-totals, which the table remembers'
      : 'The file is too long to tell all such lines from data, so export it without them';
    throw new ExpectedError(
      `${name}: ${groupTotalsText(assumptions.groupTotals)}. Sums would count those rows twice, so nothing was loaded. ${skip}. To load every line from now on, including any total, pass --keep-totals. To load only these lines as data this time, pass --ignore-totals`,
      1,
    );
  }
};
