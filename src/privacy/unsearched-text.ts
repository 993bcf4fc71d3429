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
  const columns = declared.join(' or ');
  const problem =
    empty === rows
      ? `no CPF or code at all in ${columns}, so Lastro cannot tell whose they are`
      : `no CPF, and no code with a known owner, in ${columns}${empty > 0 ? ` (empty or anonymised in ${empty})` : ''}`;
  const reason = declared.length > 0 ? `: ${problem}` : '';
  const advice = link
    ? `. If ${link.column} says whose they are, declare it, ${declarationText(link, isScores)}, and repeat this command`
    : '';
  return `${table} (${counted(rows, 'row')})${reason}${advice}`;
};

/**
 * Describes the tables that were not fully searched. A table is named if it declares identifying columns, or has a
 * column that might link to the person. The other tables are only counted.
 */
export const unsearchedText = (tables: readonly UnsearchedTable[]): string[] => {
  const named = tables.filter(({ declared, possibleLinks }) => declared.length + possibleLinks.length > 0);
  const others = tables.length - named.length;
  const rest = `${counted(others, named.length > 0 ? 'other table' : 'table')} with no CPF and no column named like a key of the person; \`lastro erase CPF --dry-run --json\` lists all`;

  return [...named.map(tableText), ...(others > 0 ? [rest] : [])].map((line) => `not searched: ${line}`);
};

/** Describes rows that have only the person's name or e-mail address. */
export const possibleRowsText = ({
  rows,
  columns,
}: NonNullable<LakeErasure['possibleRows']>[number]): string =>
  `${counted(rows, 'row')} with the person's name or e-mail address in ${columns.join(', ')}, but no CPF or known code`;

export const sharedCodesText = (codes: LakeErasure['sharedCodes']): string[] =>
  codes.map(
    ({ table, column, code, rows }) =>
      `shared code: ${column} ${code} also belongs to somebody else: ${counted(rows, 'row')} of ${table} left out of the answer; see "Joint accounts" in docs/desk/customer-codes.md`,
  );
