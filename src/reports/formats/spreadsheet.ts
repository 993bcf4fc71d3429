import { type DuckDBConnection, DuckDBScalarFunction, VARCHAR } from '@duckdb/node-api';
import { allRows } from '../../platform/duckdb/session.ts';
import type { OutputFile } from '../../platform/io/writers/report-file.ts';
import { writeWorkbook, writeXlsx } from '../../platform/io/writers/xlsx.ts';
import { role, roleWords } from '../kinds/client-role.ts';
import { amount } from '../kinds/outcome.ts';
import { jsonInWords } from './json-words.ts';

/** A DuckDB function of JSON text and the name of its column. */
export const jsonWordsFunction = 'lastro_json_words';

export const registerJsonWords = (connection: DuckDBConnection): void => {
  connection.registerScalarFunction(
    DuckDBScalarFunction.create({
      name: jsonWordsFunction,
      parameterTypes: [VARCHAR, VARCHAR],
      returnType: VARCHAR,
      mainFunction: (_info, input, output) => {
        const [texts, names] = [input.getColumnValues(0), input.getColumnValues(1)];
        for (const [row, text] of texts.entries()) {
          output.setItem(
            row,
            typeof text === 'string' ? jsonInWords(text, names[row] !== 'metadados') : null,
          );
        }
        output.flush();
      },
    }),
  );
};

/** SQL that sorts a customer's roles: what they owe comes first. */
export const roleOrderSql = (column: string): string =>
  `list_position(['${Object.values(roleWords).join("', '")}'], ${column})`;

/**
 * Writes a report's workbook, and returns the rows of its list. A customer's has a second sheet, which totals what they
 * borrow apart from what they guarantee.
 */
export const writeSpreadsheet = async (file: OutputFile): Promise<number> => {
  if (!file.columns.some(({ title }) => title === role.title)) {
    return writeXlsx(file);
  }

  const state = 'titled_rows."Situação"';
  await file.connection.run(
    `CREATE TEMP TABLE role_totals AS
     SELECT "${role.title}", coalesce(${state}, 'Todas') AS "Situação", count(*) AS "Ordens",
       CAST(sum(CAST("${amount.title} (R$)" AS DECIMAL(30, 2))) AS VARCHAR) AS "${amount.title} (R$)"
     FROM titled_rows GROUP BY "${role.title}", ROLLUP (${state})
     ORDER BY ${roleOrderSql(`"${role.title}"`)}, grouping(${state}) DESC, 3 DESC, 2`,
  );
  const [counted] = await allRows(file.connection, 'SELECT count(*)::INTEGER AS rows FROM role_totals');
  const totalRows = Number(counted?.rows);

  const totals: OutputFile = {
    ...file,
    rows: 'role_totals',
    expectedRows: totalRows,
    columns: [
      { name: role.title, title: role.title, type: 'text' },
      { name: 'Situação', title: 'Situação', type: 'text', wraps: true },
      { name: 'Ordens', title: 'Ordens', type: 'integer' },
      { name: `${amount.title} (R$)`, title: amount.title, type: 'text', cell: 'money' },
    ],
  };
  const sheets = [
    { name: 'Ordens', file },
    { name: 'Totais', file: totals },
  ];
  return (await writeWorkbook(sheets, file)) - totalRows;
};
