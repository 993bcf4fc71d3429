/** Advice and warnings for tables whose rows are about several people, where `delete` removes everybody's data. */

import type { PersonalColumn } from '../../iceberg/governance.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { isAboutOtherPerson } from '../access/omissions.ts';
import { fieldsOf, isCopyTable, ownSubjects } from '../links/graph.ts';
import type { LakeDeps, SharedRows } from './contract.ts';
import { hasOtherPersonSql, type SoughtPerson } from './matching.ts';
import type { RowRule } from './rules.ts';
import type { Subject } from './subjects.ts';

const guide = 'see docs/desk/two-people.md';

/**
 * Says how to let `lastro erase` act on the first of a table's undeclared columns of CPFs. It advises `delete` only if
 * nothing suggests a second person in the row.
 */
export const erasureAdvice = (
  columns: readonly string[],
  declared: Iterable<Partial<PersonalColumn>>,
): string => {
  const [column = 'COLUMN', ...others] = columns;
  const hasOwner = [...declared].some(({ erase, via, parties }) => erase ?? via ?? parties);
  const mayBeSecondPerson = hasOwner || isAboutOtherPerson(column) || !others.every(isAboutOtherPerson);

  return mayBeSecondPerson
    ? `--personal ${column}:anonymise:with=none to let \`lastro erase\` empty it, and keep a row that is also somebody else's (list that person's other columns in place of none; ${guide})`
    : `--personal ${column}:delete to let \`lastro erase\` delete their rows too`;
};

/** The columns by which different people can delete one row. A CPF beside a customer code is usually one person's. */
export const deletingColumns = (subjects: readonly Subject[]): Subject[] => {
  const deleting = subjects.filter(({ erase }) => erase === 'delete');
  return deleting.filter((one) => deleting.some((other) => other !== one && other.target === one.target));
};

export const subjectName = ({ column, member = [], parts }: Subject): string =>
  parts ? [column, ...member].join('.') : column;

/** Describes the result of `deletingColumns`, and its remedy. */
export const deletingColumnsText = (names: readonly string[]): string =>
  `${names.join(' and ')} each declare delete, so erasing one person deletes the other's data too. Unless that is meant, declare anonymise for whoever does not own the row; ${guide}`;

/** Counts the rows that `rule` is about to delete, although they are somebody else's too. */
export const findSharedRows = async (
  deps: LakeDeps,
  governed: GovernedTable,
  { deleted }: RowRule,
  person: SoughtPerson,
): Promise<SharedRows | undefined> => {
  const deleting = deletingColumns(ownSubjects(governed));
  if (deleting.length === 0 || isCopyTable(governed)) {
    return undefined;
  }

  const isShared = `${deleted} AND ${hasOtherPersonSql(deleting, fieldsOf(governed), person)}`;
  const [rows = 0] = await countRows(deps, await planFiles(deps.lake, governed.table), [isShared]);
  return rows > 0 ? { table: governed.name, rows, columns: deleting.map(subjectName) } : undefined;
};
