/**
 * What an append does with a loaded file that has changed. If the file still has all its earlier rows, only the others
 * are added. Otherwise the table's answer decides whether it replaces those rows, or is another delivery.
 */
import { randomUUID } from 'node:crypto';
import { duckType, findTable, scan, scanRanges } from '../../lake/lake.ts';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Schema } from '../inputs/schema.ts';
import type { LoadedFile, RecordedFile } from '../journal.ts';
import { columnIn } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';
import { withoutKnownRows } from '../writing/overlap.ts';
import { isOfFileSql, quarantineOf } from '../writing/quarantine.ts';
import type { Part } from '../writing/relations.ts';
import { dataFileName, findRows, isStoredSql, type StoredPlan } from '../writing/stored-rows.ts';

/** Leaves out the rejected rows that the earlier version has already put in quarantine. */
const newRejects = async (work: Work, part: Part, earlier: LoadedFile): Promise<readonly string[]> => {
  const { deps, request, session } = work;
  const quarantine = part.rejects.length > 0 && (await findTable(deps.lake, quarantineOf(request.table)));
  if (!quarantine) return part.rejects;

  using stored = await scan({ ...deps, session }, quarantine);
  const known = quoteName(`known_${randomUUID()}`);
  await session.connection.run(
    `CREATE TABLE ${known} AS SELECT cells FROM ${stored.relation} WHERE ${isOfFileSql(quoteText(`/${earlier.name}`))}`,
  );
  return part.rejects.map((rejects) => `(FROM ${rejects} r ANTI JOIN ${known} USING (cells))`);
};

/** Counts a file's earlier rows, and returns its `added` rows unless it lacks an earlier one. */
const compareRows = async (
  work: Work,
  schema: Schema,
  part: Part,
  old: StoredPlan,
): Promise<{ before: number; added: string | undefined }> => {
  const { deps, target, session } = work;
  const compared = schema.columns.filter(
    ({ name }) => part.names.includes(name) && !columnIn(target.recipe, name)?.from,
  );
  const values = compared.map(({ name, type }) => {
    const isStored = target.columns.some((column) => column.name === name);
    return `TRY_CAST(${isStored ? quoteName(name) : 'NULL'} AS ${duckType(type)}) AS ${quoteName(name)}`;
  });

  using stored = await scanRanges({ ...deps, session }, old, { positions: true });
  const known = `(SELECT ${values.join(', ')} FROM ${stored.relation} WHERE ${isStoredSql(old, old.files)})`;
  const names = compared.map(({ name }) => name);
  const { rows, leftOut } = await withoutKnownRows(session, part.rows, names, [known]);

  const [counted] = await allRows(session.connection, `SELECT count(*) AS n FROM ${known}`);
  const before = Number(counted?.['n']);
  return { before, added: leftOut === before ? rows : undefined };
};

/** A file whose new lines are all that was read. */
export const asExtension = (part: Part, earlier: LoadedFile): Part => ({
  ...part,
  version: { earlier, keptFiles: earlier.dataFiles },
});

/**
 * Compares a file's rows with those of its earlier version.
 * @throws ExpectedError if the file has not only grown, and the table has no answer or cannot follow it
 */
export const asNewVersion = async (
  work: Work,
  schema: Schema,
  part: Part,
  earlier: RecordedFile,
): Promise<Part> => {
  const { request } = work;
  const { name } = part.input.file;
  const old = await findRows(work, earlier);

  const { before = 0, added: rows } = old ? await compareRows(work, schema, part, old) : {};
  if (old && rows) {
    const keptFiles = old.files.map(({ file, range }) => range ?? dataFileName(file));
    return { ...part, rows, rejects: await newRejects(work, part, earlier), version: { earlier, keptFiles } };
  }

  if (request.changedFiles === 'delivery') return part;
  if (old && request.changedFiles === 'correction') {
    const replaces = { stored: old.files, rows: before };
    return { ...part, version: { earlier, keptFiles: [], replaces } };
  }

  const asCorrection = old
    ? 'If it is a correction, which replaces its earlier rows, pass --changed-files correction'
    : "Its earlier rows can no longer be told from the others, so if it is a correction, load all of the table's files with --replace";
  throw new ExpectedError(
    `${name} has changed since ${earlier.runId} loaded it, so nothing was loaded. ${asCorrection}. If it is a new delivery, pass --changed-files delivery. The table remembers the answer`,
    1,
  );
};
