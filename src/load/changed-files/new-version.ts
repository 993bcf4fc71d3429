/**
 * What an append does with a loaded file that has changed. If the file still has all its earlier rows, only the others
 * are added. Otherwise the table's answer decides whether it replaces those rows, or is another delivery.
 */
import { randomUUID } from 'node:crypto';
import { basename } from 'node:path';
import {
  countAll,
  type DataFile,
  duckType,
  findTable,
  loadTable,
  planFiles,
  type ScanPlan,
  scan,
  scanRanges,
} from '../../lake/lake.ts';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { findRun } from '../../platform/jobs/runs.ts';
import { sumOf } from '../../shared/sum.ts';
import type { Schema } from '../inputs/schema.ts';
import type { LoadedFile, RecordedFile } from '../journal.ts';
import { columnIn } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';
import { withoutKnownRows } from '../writing/overlap.ts';
import { isOfFileSql, quarantineOf } from '../writing/quarantine.ts';
import type { Part } from '../writing/relations.ts';

export const dataFileName = ({ path }: Pick<DataFile, 'path'>): string => basename(path);

/** Finds the data files that have a loaded file's rows, and no others. Undefined if they have been rewritten since. */
const findRows = async (
  { deps, request, target }: Work,
  earlier: RecordedFile,
): Promise<ScanPlan | undefined> => {
  const plan = await planFiles(deps.lake, await loadTable(deps.lake, request.table));
  const { dataFiles, bytes, runId, snapshotId } = earlier;

  const named = plan.files.filter(({ file }) => dataFiles?.includes(dataFileName(file)));
  if (named.length === dataFiles?.length) return { ...plan, files: named };
  if (target.loaded.length === 1) return plan;
  if (bytes !== null) return undefined;

  // The journal has no data files for this load, but its snapshot tells them if it loaded nothing else.
  const added = plan.files.filter(({ file }) => file.snapshotId === snapshotId);
  const counts = (await findRun(deps.pool, runId))?.counts as { files?: number; rows?: number } | undefined;
  const isWhole = counts?.files === 1 && counts.rows === sumOf(added, ({ file }) => file.records);
  return isWhole ? { ...plan, files: added } : undefined;
};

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

/** Returns a file's rows without the earlier ones. Undefined if it lacks one of those. */
const addedRows = async (
  work: Work,
  schema: Schema,
  part: Part,
  old: ScanPlan,
): Promise<string | undefined> => {
  const { deps, target, session } = work;
  const compared = schema.columns.filter(
    ({ name }) => part.names.includes(name) && !columnIn(target.recipe, name)?.from,
  );
  const values = compared.map(({ name, type }) => {
    const isStored = target.columns.some((column) => column.name === name);
    return `TRY_CAST(${isStored ? quoteName(name) : 'NULL'} AS ${duckType(type)}) AS ${quoteName(name)}`;
  });

  using stored = await scanRanges({ ...deps, session }, old);
  const known = `(SELECT ${values.join(', ')} FROM ${stored.relation})`;
  const names = compared.map(({ name }) => name);
  const { rows, leftOut } = await withoutKnownRows(session, part.rows, names, [known]);

  const [counted] = await allRows(session.connection, `SELECT count(*) AS n FROM ${known}`);
  return leftOut === Number(counted?.['n']) ? rows : undefined;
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
  const { deps, request, session } = work;
  const { name } = part.input.file;
  const old = await findRows(work, earlier);

  const rows = old && (await addedRows(work, schema, part, old));
  if (old && rows) {
    const keptFiles = old.files.map(({ file }) => dataFileName(file));
    return { ...part, rows, rejects: await newRejects(work, part, earlier), version: { earlier, keptFiles } };
  }

  if (request.changedFiles === 'delivery') return part;
  if (old && request.changedFiles === 'correction') {
    const replaces = { files: old.files, rows: await countAll({ ...deps, session }, old) };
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
