/** Finds the declared fields that a source has stopped sending, as happens when an API renames one. */
import { currentSchema, findTable, scan } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { isFieldLost } from '../../shared/completeness.ts';
import { sourceFields } from '../definition/column-rules.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { PipelineError } from '../errors.ts';
import { silverTable } from '../schema/silver-tables.ts';
import type { Lines, SilverDeps } from './2-select/lines.ts';
import type { MergedSilver } from './3-merge/merge-lines.ts';
import { countEach, list } from './workspace.ts';

/** Each column's number of values. The number of rows has the reserved name `_rows`. */
type Counts = Readonly<Record<string, number>>;

const countValues = ({ session }: SilverDeps, rows: string, columns: readonly string[]): Promise<Counts> =>
  countEach(session, rows, {
    ...Object.fromEntries(columns.map((column) => [column, `${quoteName(column)} IS NOT NULL`])),
    _rows: 'true',
  });

const countStored = async (
  deps: SilverDeps,
  { name }: Pipeline,
  columns: readonly string[],
): Promise<Counts> => {
  const table = columns.length > 0 && (await findTable(deps.lake, silverTable(name)));
  if (!table) return {};

  using rows = await scan(deps, table);
  const { fields } = currentSchema(table.metadata);
  const stored = columns.filter((column) => fields.some((field) => field.name === column));
  return await countValues(deps, rows.relation, stored);
};

/** So many stored values do not vanish in one night by chance. */
const manyValues = 20;

/**
 * Returns the columns whose field is absent from every record that the merge would insert or, if there are none,
 * update, although earlier records make that unlikely.
 */
const findLostColumns = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  { fieldAbsences, hasNewFields, count }: Lines,
  merged: MergedSilver,
): Promise<string[]> => {
  const { key, sql, discontinued = [] } = pipeline.silver;
  // `silver.sql` may compute any column from the absent field.
  const mostAbsences = sql === undefined ? 0 : Math.max(...fieldAbsences.values());
  const absencesOf = (column: string): number => fieldAbsences.get(column) ?? mostAbsences;
  const suspects = merged.columns
    .map(({ name }) => name)
    .filter((name) => absencesOf(name) > 0 && !discontinued.includes(name));
  if (suspects.length === 0) return [];

  const versions = await merged.versions();
  const incoming = `(FROM ${versions} WHERE NOT _stored)`;
  const replaced = `(FROM ${versions} WHERE _stored AND NOT _removed)`;
  const after = await countValues(deps, incoming, suspects);
  const before = await countValues(deps, replaced, suspects);
  const ofNewKeys = await countValues(
    deps,
    `${incoming} a ANTI JOIN ${replaced} b USING (${list(key)})`,
    suspects,
  );
  const { _rows: records = 0, ...newest } = ofNewKeys['_rows'] ? ofNewKeys : after;

  const missing = suspects.filter((column) => newest[column] === 0 && absencesOf(column) >= records);
  const { _rows: storedRows = 0, ...stored } = await countStored(deps, pipeline, missing);

  return missing.filter((column) => {
    const filled = stored[column] ?? 0;
    const vanished = (before[column] ?? 0) - (after[column] ?? 0);
    // If other records still have the field, a few without it are only the first to leave it empty.
    const isException = absencesOf(column) < count && records < manyValues && !hasNewFields;
    if (filled === 0 || isException) return false;
    if (filled === storedRows) return vanished > 0 || hasNewFields || isFieldLost(filled, records);

    // Some fields, such as a payment date, are absent from new records and appear only in updates.
    const isUsual = 2 * filled > storedRows && vanished >= 0;
    return isUsual && (hasNewFields || (vanished >= manyValues && after[column] === 0));
  });
};

const renameAdvice = ({ silver }: Pipeline, column: string): string => {
  const fields = sourceFields(silver, column).map((field) => `'${field}'`);
  return column in silver.columns
    ? `declare ${column} with from: ['NEW_NAME', ${fields.join(', ')}]`
    : "declare its field with from: ['NEW_NAME', 'OLD_NAME']";
};

/** @throws PipelineError if the merge would store nulls for a field that the source no longer sends */
export const requireFields = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  lines: Lines,
  merged: MergedSilver,
): Promise<void> => {
  const lost =
    merged.rebuild || merged.counts.added === 0 ? [] : await findLostColumns(deps, pipeline, lines, merged);
  if (lost.length === 0) return;

  const renamed = lost.map((column) => renameAdvice(pipeline, column)).join(' and ');
  const accepted = [...(pipeline.silver.discontinued ?? []), ...lost].map((column) => `'${column}'`);
  throw new PipelineError(
    `${pipeline.name}: the newest records have no value for ${lost.join(', ')}, unlike the stored rows; nothing was committed to silver. If the source has renamed the field, ${renamed}. If it no longer sends it, declare silver.discontinued: [${accepted.join(', ')}], which keeps the stored values`,
  );
};
