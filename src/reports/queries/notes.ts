import type { DuckDBConnection } from '@duckdb/node-api';
import type { NamedValue } from '../../lake/lake.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { OutputFile } from '../../platform/io/writers/report-file.ts';
import { maskText } from '../../shared/mask.ts';
import { type QueryNotice, queryNoticeWords } from '../../shared/wording/query-notices.ts';

/** A sheet of text that explains a workbook's results. */
export type Note = { readonly titles: readonly string[]; readonly rows: readonly (readonly string[])[] };

/** Stands in for a panel that the requester may not read, so that the other sheets keep their numbers. */
export const closedPanelNote = (table: string): Note => ({
  titles: ['aviso'],
  rows: [[`Quadro omitido: você não tem acesso aos dados de ${table}.`]],
});

const valueWords = ({ type, value }: NamedValue): string => {
  if (value === null) return 'sem valor';
  if (type === 'date') return value.split('-').reverse().join('/');
  if (type === 'boolean') return value === 'true' ? 'sim' : 'não';

  // An erasure finds a file by the tables that it read, so it would miss a document that is only in a filter.
  return maskText(type === 'decimal' ? value.replace('.', ',') : value);
};

/** States each filter's value for each query, or that the query ignores it. It has no rows if there are no filters. */
export const filtersNote = (
  statements: readonly { readonly name: string; readonly parameters: readonly NamedValue[] }[],
): Note => {
  const filters = new Set(statements.flatMap(({ parameters }) => parameters.map(({ name }) => name)));
  const rows = statements.flatMap(({ name, parameters }) =>
    [...filters].map((filter) => {
      const parameter = parameters.find((each) => each.name === filter);
      return [name, filter, parameter ? valueWords(parameter) : 'não se aplica'];
    }),
  );

  return { titles: ['consulta', 'filtro', 'valor'], rows };
};

export type NamedNotices = { readonly name: string; readonly notices: readonly QueryNotice[] };

/** Repeats each query's notices for whoever receives only the file. */
export const noticesNote = (queries: readonly NamedNotices[]): Note => ({
  titles: ['consulta', 'aviso', 'o que fazer'],
  rows: queries.flatMap(({ name, notices }) =>
    queryNoticeWords(notices).map(({ title, remedy }) => [name, title, remedy]),
  ),
});

/** Prepares a note for the workbook writer, on a connection of its own. */
export const noteFile = async (
  connection: DuckDBConnection,
  { titles, rows }: Note,
  output: Pick<OutputFile, 'path' | 'signal' | 'progress'>,
): Promise<OutputFile> => {
  const values = rows.map((row, at) => `(${at}, ${row.map(quoteText).join(', ')})`).join(', ');
  await connection.run(
    `CREATE VIEW note AS FROM (VALUES ${values}) t(line, ${titles.map(quoteName).join(', ')})`,
  );

  const width = 120 / titles.length;
  const columns = titles.map((name) => ({ name, title: name, type: 'text' as const, width }));
  return { ...output, connection, rows: 'note ORDER BY line', columns, expectedRows: rows.length };
};
