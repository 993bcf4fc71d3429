/** The one check that every load, and every dry run, passes before its commit. */
import { ExpectedError } from '../../platform/errors.ts';
import { maxRejected } from '../../shared/completeness.ts';
import { sumOf } from '../../shared/sum.ts';
import { counted, plainCount } from '../../shared/wording/counted.ts';
import type { Reading, Selection } from '../reading.ts';
import type { FileSummary } from '../summary.ts';
import type { Work } from '../work.ts';
import type { KeyCheck } from '../writing/upsert.ts';
import { checkDateOrders } from './date-orders.ts';
import { checkDeliveries, type Delivered } from './deliveries.ts';
import { checkLostColumns } from './lost-columns.ts';
import { checkGroupTotals, checkTotals } from './totals.ts';

/** Many rejected rows suggest the wrong file, or the wrong options. */
const checkRejects = ({ request, target }: Work, files: readonly FileSummary[]): void => {
  const { table, maxQuarantined } = request;
  const total = sumOf(files, ({ quarantined }) => quarantined);
  const bad = files.find(({ rows, leftOut = 0, quarantined }) =>
    maxQuarantined === undefined
      ? quarantined > maxRejected(rows + leftOut + quarantined)
      : total > maxQuarantined && quarantined > 0,
  );
  const [first] = bad?.rejects ?? [];
  if (!bad || !first) return;

  const widen = target.keepsTypes ? 'pass --evolve to widen it, or see ' : '';
  const remedy =
    first.reason === 'value' && target.columns.length > 0
      ? `. If the column needs another type: ${widen}lastro table alter ${table} --type COLUMN=TYPE`
      : '';

  const share = `${bad.quarantined} of ${plainCount(bad.quarantined + bad.rows, 'row does', 'rows do')} not fit`;
  throw new ExpectedError(
    `${bad.name}: ${share}, so nothing was loaded. To load the others, pass --max-quarantined ${total}. Line ${first.line}: ${first.message}${remedy}`,
    1,
  );
};

const checkHiddenRows = ({ part, file }: Delivered): void => {
  const hidden = file.assumptions?.skipped.find(({ reason }) => reason === 'hidden');
  if (!hidden || part.input.file.reader.hiddenRows !== undefined) return;

  throw new ExpectedError(
    `${file.name} hides or filters out ${counted(hidden.count, 'row')}, such as line ${hidden.lines[0]}, so nothing was loaded. To load them too, pass --hidden-rows. To leave them out, pass --no-hidden-rows. The table remembers the answer`,
    1,
  );
};

/**
 * Looks for evidence that rows or values are missing from what a load has read.
 * @returns the rest of the check, which a keyed load must run before it commits
 * @throws BrokenDeliveryError if some files are held back, so that the others can load
 * @throws ExpectedError if the whole load stops
 */
export const checkCompleteness = async (
  work: Work,
  selection: Selection,
  reading: Reading,
  delivered: readonly Delivered[],
): Promise<KeyCheck> => {
  const files = delivered.map(({ file }) => file);

  delivered.forEach(checkHiddenRows);
  await checkDeliveries(work, selection, reading, delivered);
  checkRejects(work, files);
  checkTotals(work.request, files);
  checkGroupTotals(work.request, files);
  const checkKeys = await checkLostColumns(work, reading, delivered);
  await checkDateOrders(work, selection, delivered);
  return checkKeys;
};
