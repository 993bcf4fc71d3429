import { type LakeErasure, linkOption, type UnsearchedTable } from '../lake/lake.ts';
import { counted } from '../shared/wording/counted.ts';

const declarationText = (link: UnsearchedTable['possibleLinks'][number], isScores = false): string => {
  const personal = { [link.column]: { shown: 'clear', erase: 'delete', via: link.via } };
  return isScores
    ? `with "personal": ${JSON.stringify(personal)} for this table in the policy file (docs/desk/customer-codes.md)`
    : `as with \`lastro load ${linkOption(link)}\` (with anonymise instead of delete if the rows are also somebody else's)`;
};

const tableText = ({
  table,
  isScores,
  rows,
  empty,
  declared,
  possibleLinks: [link],
}: UnsearchedTable): string => {
  const emptied = empty > 0 ? ` (empty or anonymised in ${empty})` : '';
  const reason = `: no CPF, and no code with a known owner, in ${declared.join(' or ')}${emptied}`;
  const advice = link
    ? `. If ${link.column} says whose they are, declare it, ${declarationText(link, isScores)}, and repeat this command`
    : '';
  return `${table} (${counted(rows, 'row')})${reason}${advice}`;
};

/** Describes the tables that have CPFs or codes whose owner is unknown, which suggests a broken link. */
export const unattributedText = (tables: readonly UnsearchedTable[]): string[] =>
  tables
    .filter(({ declared, rows, empty }) => declared.length > 0 && rows > empty)
    .map((table) => `not searched: ${tableText(table)}`);

/** Describes rows that have one of the person's codes in a column without a link, and how to declare it. */
export const codeRowsText = ({
  rows,
  link,
  isScores,
}: NonNullable<LakeErasure['codeRows']>[number]): string =>
  `${counted(rows, 'row')} with one of the person's codes in ${link.column}, which declares no link. Declare it, ${declarationText(link, isScores)}, and repeat this command`;

/** Describes rows that have only the person's name or e-mail address. */
export const possibleRowsText = ({
  rows,
  columns,
  withAddress,
}: NonNullable<LakeErasure['possibleRows']>[number]): string =>
  `${counted(rows, 'row')} with the person's ${withAddress ? 'name or e-mail address' : 'name'} in ${columns.join(', ')}, but no CPF or known code`;

export const sharedCodesText = (codes: LakeErasure['sharedCodes']): string[] =>
  codes.map(
    ({ table, column, code, rows }) =>
      `shared code: ${column} ${code} also belongs to somebody else: ${counted(rows, 'row')} of ${table} left out of the answer; see "Joint accounts" in docs/desk/customer-codes.md`,
  );
