/** Finds a file that lacks a column which has a value in every earlier row. Once such a file is accepted, it has nulls. */
import { countRows, duckType, findByKey, loadTable, planFiles } from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { isFieldLost } from '../../shared/completeness.ts';
import { sumOf } from '../../shared/sum.ts';
import type { Reading } from '../reading.ts';
import { columnIn } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';
import { numbered } from '../writing/batches.ts';
import type { Part } from '../writing/relations.ts';
import type { Delivered } from './deliveries.ts';

const hasRow = async ({ session }: Work, rows: string): Promise<boolean> =>
  (await allRows(session.connection, `SELECT 1 FROM ${rows} LIMIT 1`)).length > 0;

/** Counts the table's rows. Returns undefined if one of them has no value in the column. */
const countStored = async ({ deps, request, target, session }: Work, column: string) => {
  if (target.columns.length === 0) return 0;
  if (!target.columns.some(({ name }) => name === column)) return undefined;

  const plan = await planFiles(deps.lake, await loadTable(deps.lake, request.table));
  const [rows = 0, nulls] = await countRows({ ...deps, session }, plan, [
    'true',
    `${quoteName(column)} IS NULL`,
  ]);
  return nulls ? undefined : rows;
};

/** Whether an upserted file has a key that neither the table nor one of the `others` has. */
const addsKeys = async (work: Work, key: readonly string[], part: Part, others: readonly Part[]) => {
  const { deps, request, target, session } = work;
  // The keys are compared as text, because the load may change their type.
  const asText = (rows: string | undefined): string =>
    `SELECT ${key.map((name) => `${quoteName(name)}::VARCHAR AS ${quoteName(name)}`).join(', ')} FROM ${rows}`;
  const own = `(${[part, ...numbered(others)].map(({ keys }) => asText(keys)).join(' EXCEPT ')})`;

  const storedKey = target.columns.filter(({ name }) => key.includes(name));
  if (request.replace || storedKey.length < key.length) return hasRow(work, own);

  const casts = storedKey.map(
    ({ name, type }) => `TRY_CAST(${quoteName(name)} AS ${duckType(type)}) AS ${quoteName(name)}`,
  );
  const keys = `(SELECT ${casts.join(', ')} FROM ${own})`;
  const table = await loadTable(deps.lake, request.table);
  await using stored = await findByKey({ ...deps, session }, table, { key, keys, columns: [] });
  return await hasRow(work, `(${asText(keys)} EXCEPT ${asText(stored.matched)})`);
};

const isLost = async (
  work: Work,
  { schema }: Reading,
  column: string,
  { part, file }: Delivered,
  earlier: readonly Delivered[],
): Promise<boolean> => {
  const stored = await countStored(work, column);
  if (stored === undefined) return false;

  const filled = stored + sumOf(earlier, (each) => each.file.rows);
  const isSparse = 'format' in part.input.file && part.input.file.format.isSparse;
  if (isSparse ? !isFieldLost(filled, file.rows) : filled === 0) return false;

  const others = earlier.map((each) => each.part);
  for (const { rows } of numbered(others)) {
    if (await hasRow(work, `(FROM ${rows} WHERE ${quoteName(column)} IS NULL)`)) return false;
  }

  return schema.key.length === 0 || addsKeys(work, schema.key, part, others);
};

/** @throws ExpectedError */
export const checkLostColumns = async (
  work: Work,
  reading: Reading,
  delivered: readonly Delivered[],
): Promise<void> => {
  if (work.request.evolve) return;

  const withRows = delivered.filter(({ file }) => file.rows > 0);
  const inFiles = reading.schema.columns.filter(({ name }) => !columnIn(reading.recipe, name)?.from);

  for (const { name } of inFiles) {
    const at = withRows.findIndex(({ part }) => !part.names.includes(name));
    const lacking = withRows[at];
    if (lacking && (await isLost(work, reading, name, lacking, withRows.slice(0, at)))) {
      throw new ExpectedError(
        `${lacking.file.name} lacks the column ${name}, which every earlier row has, so nothing was loaded. Get the file again or, to load its rows without ${name}, pass --evolve`,
        1,
      );
    }
  }
};
