import { quoteText } from '../../platform/duckdb/session.ts';
import { plainDocument, readDocument } from '../../shared/written/document.ts';
import { company, punctuatedSql, requester } from './columns.ts';
import type { KindColumn } from './kind.ts';

/** What a customer is in an order. A participant neither borrows nor guarantees: they may sign for someone who does. */
export const roleWords = {
  borrower: 'Tomador',
  guarantor: 'Garantidor',
  participant: 'Participante',
} as const;

/** The desk's role for a guarantor, and the usual names in a bank's own table. */
const guarantorRole = '(?i)^(garant|aval|fiador|fiança|fianca|coobrigad|devedor.?solid|guarant|surety)';

/** The report has only the customer's orders, so an id's punctuation and zeros can be ignored. */
const digitsOf = (id: string): string => plainDocument(id).replace(/^0+/, '');
const digitsSql = (id: string): string => `ltrim(regexp_replace(upper(${id}), '[ ./?-]', '', 'g'), '0')`;

/** The role that any of these customers has in an order. Borrowing comes first. */
export const clientRole = (clients: readonly string[]): KindColumn => {
  const isClient = (id: string): string =>
    `list_contains([${clients.map(digitsOf).map(quoteText).join(', ')}]::VARCHAR[], ${digitsSql(id)})`;
  const roleAt = `json_extract_string(o.metadados_participante, '$[' || (i - 1) || ']._atributos.papel')`;
  const guarantees = `list_transform(o.cliente_participante_id,
    lambda p, i: ${isClient('p')} AND regexp_matches(${roleAt}, '${guarantorRole}'))`;

  // The bank's order may not list a guarantor of the desk order that it replaces. A company has no other role there.
  const areCompanies = clients.every((id) => readDocument(id)?.length === 14);

  return {
    name: 'papel_cliente',
    title: 'Papel do cliente',
    type: 'text',
    sql: `CASE WHEN ${isClient(requester.sql)} THEN '${roleWords.borrower}'
      WHEN list_contains(${guarantees}, true) OR (${areCompanies} AND o.is_selected_at_desk) THEN '${roleWords.guarantor}'
      ELSE '${roleWords.participant}' END`,
  };
};

/** Stands for the role of the request's customer; see `requestedKind`. */
export const role = clientRole([]);

/** The order's requester by name, or else by document. */
export const borrower: KindColumn = {
  ...company,
  title: roleWords.borrower,
  sql: `coalesce(${company.sql}, ${punctuatedSql(requester.sql)})`,
  ids: 'requester',
};
