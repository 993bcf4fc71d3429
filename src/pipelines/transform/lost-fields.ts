/** Finds the declared fields that a source has stopped sending, as happens when an API renames one. */
import { currentSchema, findTable, scan } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { sourceFields } from '../definition/column-rules.ts';
import type { Pipeline } from '../definition/declaration.ts';
import type { CaptureSet } from '../extract/capture-sets.ts';
import { silverTable } from '../schema/silver-tables.ts';
import type { Lines, SilverDeps } from './2-select/lines.ts';
import type { MergedSilver } from './3-merge/merge-lines.ts';
import { countEach, list } from './workspace.ts';

/** A column whose fields the source stopped sending. `fields` are the paths that the column read at that time. */
export type LostField = { readonly column: string; readonly fields: readonly string[] };

/**
 * Many APIs omit empty fields, so a field may be absent by chance. It counts as lost only if the probability of that is
 * below this threshold.
 */
const maxChance = 0.05;

export const describeLostField = ({ column, fields }: LostField): string =>
  `field "${fields[0]}" is missing from the newest records, so their ${column} is null; ` +
  `if it was renamed, declare from: ['NEW_NAME', ${fields.map((field) => `'${field}'`).join(', ')}]`;

/**
 * Returns the fields that the source had stopped sending as of the latest merge. Skips a column if the user has since
 * changed its `from`, for example to follow a renamed field.
 */
export const readLostFields = async (db: Db, { name, silver }: Pipeline): Promise<LostField[]> => {
  const { rows } = await db.query<{ lost: LostField[] }>(
    `SELECT progress -> 'lostFields' AS lost FROM pipeline_sets
     WHERE pipeline = $1 AND state = 'merged' AND progress ? 'lostFields' ORDER BY completed_at DESC LIMIT 1`,
    [name],
  );
  return (rows[0]?.lost ?? []).filter(
    ({ column, fields }) => column in silver.columns && sourceFields(silver, column).join() === fields.join(),
  );
};

/**
 * Stores the fields that the source stopped sending. They go on the `pipeline_sets` row of the data being merged, so
 * that rolling back this merge restores the previous list.
 */
export const storeLostFields = async (
  db: Db,
  { setId }: CaptureSet,
  lost: readonly LostField[],
): Promise<void> => {
  await db.query('UPDATE pipeline_sets SET progress = progress || $2::jsonb WHERE set_id = $1', [
    setId,
    JSON.stringify({ lostFields: lost }),
  ]);
};

/** Counts each column's non-null values. The row count is returned under the reserved name `_rows`. */
const countValues = (
  { session }: SilverDeps,
  rows: string,
  columns: readonly string[],
): Promise<Record<string, number>> =>
  countEach(session, rows, {
    ...Object.fromEntries(columns.map((column) => [column, `${quoteName(column)} IS NOT NULL`])),
    _rows: 'true',
  });

/** Returns the share of silver's rows that had a value in each column before the merge. */
const storedShares = async (
  deps: SilverDeps,
  { name }: Pipeline,
  columns: readonly string[],
): Promise<Map<string, number>> => {
  const table = columns.length > 0 && (await findTable(deps.lake, silverTable(name)));
  if (!table) return new Map();

  using rows = await scan(deps, table);
  const stored = columns.filter((column) =>
    currentSchema(table.metadata).fields.some((field) => field.name === column),
  );
  const counts = await countValues(deps, rows.relation, stored);
  return new Map(stored.map((column) => [column, (counts[column] ?? 0) / (counts['_rows'] || 1)]));
};

/**
 * Returns the fields that the source has stopped sending, or undefined if there is nothing to record. Examines the
 * records that the merge inserted or, if there are none, those that it updated. A field that an earlier merge found
 * lost stays on the list until the examined records have it again.
 */
export const findLostFields = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  { fieldAbsences, hasNewFields }: Lines,
  merged: MergedSilver,
): Promise<LostField[] | undefined> => {
  if (merged.rebuild || merged.counts.added === 0) return undefined;

  const earlier = (await readLostFields(deps.pool, pipeline)).map(({ column }) => column);
  const suspects = merged.columns
    .map(({ name }) => name)
    .filter((name) => fieldAbsences.get(name) || earlier.includes(name));
  if (suspects.length === 0) return undefined;

  const versions = await merged.versions();
  const [incoming, replaced] = [`(FROM ${versions} WHERE NOT _stored)`, `(FROM ${versions} WHERE _stored)`];
  const after = await countValues(deps, incoming, suspects);
  const before = await countValues(deps, replaced, suspects);
  const ofNewKeys = await countValues(
    deps,
    `${incoming} a ANTI JOIN ${replaced} b USING (${list(pipeline.silver.key)})`,
    suspects,
  );
  const { _rows: records = 0, ...newest } = ofNewKeys['_rows'] ? ofNewKeys : after;

  const missing = suspects.filter(
    (column) => newest[column] === 0 && (fieldAbsences.get(column) ?? 0) >= records,
  );
  const shares = await storedShares(
    deps,
    pipeline,
    missing.filter((column) => !earlier.includes(column)),
  );
  const isLost = (column: string): boolean => {
    const share = shares.get(column) ?? 0;
    // Some fields, such as a payment date, are absent from new records and appear only in updates.
    const arrivesLater = (after[column] ?? 0) > (before[column] ?? 0);
    return share > 0 && (hasNewFields || (!arrivesLater && (1 - share) ** records < maxChance));
  };

  const lost = missing.filter((column) => earlier.includes(column) || isLost(column));
  if (lost.length === 0 && earlier.length === 0) return undefined;
  return lost.map((column) => ({ column, fields: sourceFields(pipeline.silver, column) }));
};
