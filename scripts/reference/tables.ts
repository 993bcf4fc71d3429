import { readFile } from 'node:fs/promises';
import { code, page, table } from './markdown.ts';

/**
 * Headings for the tables that surface/current/lake-tables.json identifies only by source file and variable
 * name.
 */
const headings: Record<string, string> = {
  'archive/table/lookup-index.ts orderLookupDefinition': '`ordens.ordens_arquivadas_busca`',
  'archive/table/schema.ts archivedOrdersDefinition': '`ordens.ordens_arquivadas`',
  'consolidate/writing/tables.ts eventColumns': 'A consolidated table',
  'consolidate/writing/tables.ts quarantineColumns': '`TABLE_quarantine` of a consolidated table',
  'load/writing/quarantine.ts definition': '`TABLE_quarantine` of a loaded table',
  'models/batch/output-table.ts columns': 'The output table of batch scoring',
  'models/monitoring/score-counts.ts columns': '`gold.monitor_modelos`',
  'models/monitoring/score-counts.ts groupColumns': 'Further columns of `gold.monitor_grupos`',
  'pipelines/transform/changes/change-table.ts definition': '`mudancas.NAME` of a pipeline',
  'pipelines/extract/bronze.ts bronzeColumns': '`bronze.NAME` of a pipeline',
  'pipelines/quality/quality-tables.ts failingRowsDefinition': '`qualidade.linhas_reprovadas`',
  'pipelines/quality/quality-tables.ts resultsDefinition': '`qualidade.resultados`',
  'pipelines/quality/quality-tables.ts runColumns': 'Columns of both `qualidade` tables',
  'pipelines/streams/event-tables.ts eventColumns': '`bronze.NAME` of a stream',
  'pipelines/streams/event-tables.ts placeColumns': 'Columns of both tables of a stream',
  'pipelines/streams/event-tables.ts quarantineColumns': '`bronze.NAME_quarentena` of a stream',
  'pipelines/schema/silver-tables.ts closedColumns': 'Further columns of `silver.NAME_historico`',
  'pipelines/schema/silver-tables.ts quarantineColumns': '`silver.NAME_quarentena`',
  'pipelines/schema/silver-tables.ts trackColumns': 'Columns added to `silver.NAME` and its history',
};

const headingOf = (label: string): string => {
  if (!label.startsWith('src/')) return code(label);
  const heading = headings[label.slice('src/'.length)];
  if (!heading) throw new Error(`${label} has no heading; add one in scripts/reference/tables.ts`);
  return heading;
};

/** Builds the lake tables page from surface/current/lake-tables.json, so run `npm run surface` first. */
export const tablesPage = async (): Promise<string> => {
  const file = new URL('../../surface/current/lake-tables.json', import.meta.url);
  const tables: Record<string, Record<string, string>> = JSON.parse(await readFile(file, 'utf8'));
  return page(
    'Lake tables',
    'The built-in tables and their Iceberg types. Column names are Portuguese; see the [glossary](../start/glossario.md). `lastro table NAME` describes any table, including your own.',
    Object.entries(tables).flatMap(([name, columns]) => [
      `## ${headingOf(name)}`,
      table(
        ['Column', 'Type'],
        Object.entries(columns).map(([column, type]) => [code(column), type]),
      ),
    ]),
  );
};
