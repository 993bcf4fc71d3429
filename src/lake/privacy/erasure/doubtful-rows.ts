/** Rows with the person's e-mail address or an unlinked code are to do, until the officer says that they are not theirs. */
import { type NameTest, nameIdentity } from '../../../platform/privacy/erased-names.ts';
import type { LakeErasure, LakeRequest } from './contract.ts';

type DoubtfulRows = Pick<LakeErasure, 'possibleRows' | 'codeRows' | 'notTheirs'>;

/**
 * Leaves out the rows that the officer has found to be somebody else's, now or in an earlier run. An answer covers the
 * rows that were listed with it, so a table is listed again if their number changes.
 * @returns also the `keys` under which to remember the answers
 */
export const withoutOthersRows = (
  { possibleRows = [], codeRows = [] }: DoubtfulRows,
  { cpf, notTheirs: given = [] }: LakeRequest,
  isRemembered: NameTest,
): { rows: DoubtfulRows; keys: string[] } => {
  const byTable = Map.groupBy([...possibleRows, ...codeRows], ({ table }) => table);
  const answerFor = (table: string): string =>
    `not theirs: ${table} ${byTable.get(table)?.map(({ rows }) => rows)}`;
  const notTheirs = [...byTable.keys()].filter(
    (table) => given.includes(table) || isRemembered(cpf, answerFor(table)),
  );

  const isOpen = ({ table }: { table: string }): boolean => !notTheirs.includes(table);
  return {
    rows: {
      ...(possibleRows.some(isOpen) && { possibleRows: possibleRows.filter(isOpen) }),
      ...(codeRows.some(isOpen) && { codeRows: codeRows.filter(isOpen) }),
      ...(notTheirs.length > 0 && { notTheirs }),
    },
    keys: notTheirs.map((table) => nameIdentity(cpf, answerFor(table))),
  };
};
