import { quoteText } from '../../platform/duckdb/session.ts';
import { documentSpellings } from '../../shared/written/document.ts';
import { company, requester } from './columns.ts';
import type { KindColumn, ReportKind, ReportParameters } from './kind.ts';

/** Returns a column's SQL in a PDF, or null to leave it out. The company is named only once. */
const paperSql = (
  column: KindColumn,
  { columns }: ReportKind,
  { clientId }: ReportParameters,
): string | null => {
  // A PDF shows the requester by name. It looks up a remaining CNPJ at the desk, which may not know DynamoDB's companies.
  if (column === requester) {
    const named = `coalesce(${company.sql}, ${requester.sql})`;
    return columns.includes(company)
      ? named
      : `CASE WHEN o.estado IS NULL THEN ${named} ELSE ${requester.sql} END`;
  }
  if (column === company && columns.includes(requester)) return null;

  // A client's report names them in its heading, which leaves the companies whose orders they take part in.
  if (column === company && clientId !== undefined) {
    const own = documentSpellings(clientId).map(quoteText).join(', ');
    return `CASE WHEN ${requester.sql} NOT IN (${own}) THEN ${company.sql} END`;
  }

  return column.onPaper === undefined ? column.sql : column.onPaper;
};

/** Returns the PDF variant of a report kind, with display values instead of ids. */
export const onPaper = (kind: ReportKind, parameters: ReportParameters): ReportKind => ({
  ...kind,
  columns: kind.columns.flatMap((column) => {
    const sql = paperSql(column, kind, parameters);
    return sql === null ? [] : { ...column, sql };
  }),
});
