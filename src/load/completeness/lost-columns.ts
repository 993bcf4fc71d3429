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
import { countTargetRows } from '../writing/target.ts';
import type { KeyCheck } from '../writing/upsert.ts';
import type { Delivered } from './deliveries.ts';

/** A file that lacks an expected column, and the files before it. */
type PartialFile = {
  readonly name: string;
  readonly column: string;
  readonly part: Part;
  readonly others: readonly Part[];
};

const hasRow = async ({ session }: Work, rows: string): Promise<boolean> =>
  (await allRows(session.connection, `SELECT 1 FROM ${rows} LIMIT 1`)).length > 0;

/** Whether one of the table's rows has no value in the column. It reads no file whose statistics rule that out. */
const hasStoredNulls = async ({ deps, request, target, session }: Work, column: string): Promise<boolean> => {
  if (target.columns.length === 0) return false;
  if (!target.columns.some(({ name }) => name === column)) return true;

  const table = await loadTable(deps.lake, request.table);
  const plan = await planFiles(deps.lake, table, { filter: [{ column, op: 'is null' }] });
  const [nulls = 0] = await countRows({ ...deps, session }, plan, [`${quoteName(column)} IS NULL`]);
  return nulls > 0;
};

/** Whether an upserted file has a key that neither the table nor one of the `others` has. */
const addsKeys = async (
  work: Work,
  key: readonly string[],
  { part, others }: PartialFile,
  added: string | undefined,
): Promise<boolean> => {
  const { deps, request, target, session } = work;
  // The keys are compared as text, because the load may change their type.
  const asText = (rows: string | undefined): string =>
    `SELECT ${key.map((name) => `${quoteName(name)}::VARCHAR AS ${quoteName(name)}`).join(', ')} FROM ${rows}`;
  const own = `(${[part, ...numbered(others)].map(({ keys }) => asText(keys)).join(' EXCEPT ')})`;

  const storedKey = target.columns.filter(({ name }) => key.includes(name));
  if (request.replace || storedKey.length < key.length) return hasRow(work, own);
  if (added) return hasRow(work, `(FROM ${own} INTERSECT ${asText(added)})`);

  const casts = storedKey.map(
    ({ name, type }) => `TRY_CAST(${quoteName(name)} AS ${duckType(type)}) AS ${quoteName(name)}`,
  );
  const keys = `(SELECT ${casts.join(', ')} FROM ${own})`;
  const table = await loadTable(deps.lake, request.table);
  await using stored = await findByKey({ ...deps, session }, table, { key, keys, columns: [] });
  return await hasRow(work, `(${asText(keys)} EXCEPT ${asText(stored.matched)})`);
};

/** Whether the table's rows and the earlier files' all have the column, and are enough to expect it in this file. */
const isExpected = async (
  work: Work,
  column: string,
  { part, file }: Delivered,
  earlier: readonly Delivered[],
): Promise<boolean> => {
  if (await hasStoredNulls(work, column)) return false;

  const stored = work.target.columns.length === 0 ? 0 : await countTargetRows(work);
  const filled = stored + sumOf(earlier, (each) => each.file.rows);
  const isSparse = 'format' in part.input.file && part.input.file.format.isSparse;
  if (isSparse ? !isFieldLost(filled, file.rows) : filled === 0) return false;

  for (const { rows } of numbered(earlier.map(({ part }) => part))) {
    if (await hasRow(work, `(FROM ${rows} WHERE ${quoteName(column)} IS NULL)`)) return false;
  }
  return true;
};

const lostColumnError = ({ name, column }: PartialFile): ExpectedError =>
  new ExpectedError(
    `${name} lacks the column ${column}, which every earlier row has, so nothing was loaded. Get the file again or, to load its rows without ${column}, pass --evolve`,
    1,
  );

/**
 * An upserted file without new keys may lack any column, since each of its rows keeps its value. The returned check
 * decides that, so that it can use the upsert's own search of the table.
 * @throws ExpectedError
 */
export const checkLostColumns = async (
  work: Work,
  reading: Reading,
  delivered: readonly Delivered[],
): Promise<KeyCheck> => {
  const withRows = work.request.evolve ? [] : delivered.filter(({ file }) => file.rows > 0);
  const inFiles = reading.schema.columns.filter(({ name }) => !columnIn(reading.recipe, name)?.from);
  const { key } = reading.schema;
  const partials = new Map<Delivered, PartialFile>();

  for (const { name: column } of inFiles) {
    const at = withRows.findIndex(({ part }) => !part.names.includes(column));
    const [lacking, earlier] = [withRows[at], withRows.slice(0, at)];
    if (!lacking || partials.has(lacking) || !(await isExpected(work, column, lacking, earlier))) continue;

    const others = earlier.map(({ part }) => part);
    const partial = { name: lacking.file.name, column, part: lacking.part, others };
    if (key.length === 0) {
      throw lostColumnError(partial);
    }
    partials.set(lacking, partial);
  }

  return async (added) => {
    for (const partial of partials.values()) {
      if (await addsKeys(work, key, partial, added)) {
        throw lostColumnError(partial);
      }
    }
  };
};
