// The variants of a report kind that people read, with names and words instead of ids and codes.
import { borrower, role, roleWords } from './client-role.ts';
import { company, contract, requester, requesterDocument } from './columns.ts';
import type { KindColumn, ReportKind } from './kind.ts';
import { reason } from './outcome.ts';

const isRole = ({ name }: KindColumn): boolean => name === role.name;

/** In a customer's report, their role and the borrower follow the contract. */
const withRoleFirst = (columns: readonly KindColumn[]): readonly KindColumn[] => {
  const own = columns.find(isRole);
  if (!own) {
    return columns;
  }

  const others = columns.filter((column) => column !== own && column.name !== borrower.name);
  return others.flatMap((column) => (column === contract ? [column, own, borrower] : column));
};

const inWords = (column: KindColumn): KindColumn[] =>
  column.onPaper === null ? [] : [{ ...column, sql: column.onPaper ?? column.sql }];

/** Returns a column in a PDF, if it has it. The company is named only once. */
const paperColumn = (column: KindColumn, columns: readonly KindColumn[]): KindColumn[] => {
  // A PDF shows the requester by name. It looks up a remaining CNPJ at the desk, which may not know DynamoDB's companies.
  if (column === requester) {
    const named = `coalesce(${company.sql}, ${requester.sql})`;
    const sql = columns.includes(company)
      ? named
      : `CASE WHEN o.estado IS NULL THEN ${named} ELSE ${requester.sql} END`;
    return [{ ...column, sql }];
  }
  if (column === company && columns.includes(requester)) {
    return [];
  }

  // A customer's report names them in its heading, which leaves the borrowers of the other orders.
  if (column === borrower) {
    const own = columns.find(isRole) ?? role;
    return [{ ...column, sql: `CASE WHEN ${own.sql} <> '${roleWords.borrower}' THEN ${borrower.sql} END` }];
  }
  return inWords(column);
};

/** Returns the PDF variant of a report kind. */
export const onPaper = (kind: ReportKind): ReportKind => {
  const columns = withRoleFirst(kind.columns);
  return { ...kind, columns: columns.flatMap((column) => paperColumn(column, columns)) };
};

const sheetColumn = (column: KindColumn, columns: readonly KindColumn[]): KindColumn[] => {
  if (column === requester) {
    return [company, requesterDocument];
  }
  if (column === company && columns.includes(requester)) {
    return [];
  }
  if (column.name === 'causa_encerramento' && !columns.includes(reason)) {
    return inWords(reason);
  }
  return inWords(column);
};

/** Returns the Excel variant of a report kind. A list for people keeps its columns. */
export const inSpreadsheet = (kind: ReportKind): ReportKind => {
  const columns = withRoleFirst(kind.columns);
  return {
    ...kind,
    columns: kind.isList ? columns : columns.flatMap((column) => sheetColumn(column, columns)),
  };
};
