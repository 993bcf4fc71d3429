import { type CommitDeps, currentSchema, rawColumns, type Table } from '../../lake/lake.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import { type LoadedFile, recordedFiles } from '../journal.ts';
import { columnIn, type Recipe, recipeOf } from '../recipe/recipe.ts';
import { loadedValues } from '../replacing/file-values.ts';
import { isOfFileSql } from './quarantine.ts';

/** Returns SQL that parses a date. It requires a four-digit year, so that no row is deleted over an ambiguous date. */
const dateSql = (text: string, order: Recipe['dateOrder']): string => {
  const day = `translate(regexp_extract(${text}, '^\\s*(\\d{4}-\\d\\d-\\d\\d|\\d\\d?[-/.]\\d\\d?[-/.]\\d{4})', 1), '/.', '--')`;
  const local = order === 'mdy' ? '%m-%d-%Y' : '%d-%m-%Y';
  return `try_strptime(${day}, ['${local}', '%Y-%m-%d'])::DATE`;
};

/**
 * Returns SQL that gives `factOf(file)` for a quarantined row's source file, matched by run id and path suffix. The
 * result is null if no file matches, or if the matching files give different values.
 */
const fileFactSql = (files: readonly LoadedFile[], factOf: (file: LoadedFile) => string): string => {
  if (files.length === 0) return 'NULL::VARCHAR';

  const rows = files.map(
    (file) => `(${[file.runId, `/${file.name}`, factOf(file)].map(quoteText).join(', ')})`,
  );
  return `(SELECT if(min(fact) = max(fact), min(fact), NULL) FROM (VALUES ${rows.join(', ')}) files (file_run, file_path, fact)
    WHERE file_run = run_id AND ${isOfFileSql('file_path')})`;
};

/**
 * Returns a SQL expression, for a query on `table`'s quarantine, that reads a rejected row's date for `column`. The
 * expression is null if the row has no readable date.
 * @param otherwise SQL for the result if it is not certain which cell holds the date
 */
export const quarantinedDateSql = async (
  deps: CommitDeps,
  table: Table,
  column: string,
  otherwise = 'NULL',
): Promise<string> => {
  const recipe = await recipeOf(deps.lake, table);
  const files = await recordedFiles(deps.pool, table);
  const { from, dateOrder = recipe.dateOrder } = columnIn(recipe, column) ?? {};
  if (from)
    return `TRY_CAST(${fileFactSql(files, (file) => loadedValues(recipe, file)[column] ?? '')} AS DATE)`;

  const field = currentSchema(table.metadata).fields.find(({ name }) => name === column);
  if (!field) return 'NULL::DATE';

  const columnIds = `TRY_CAST(${fileFactSql(files, (file) => JSON.stringify(file.columnIds ?? []))} AS INT[])`;
  const cells = `from_json(TRY_CAST(${rawColumns.loadQuarantine.cells} AS JSON), '["VARCHAR"]')`;
  const cell = `list_extract(${cells}, list_position(${columnIds}, ${field.id}))`;
  return `if(len(${cells}) = len(${columnIds}), ${dateSql(cell, dateOrder)}, ${otherwise})`;
};
