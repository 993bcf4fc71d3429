/** Opens a load's inspected files as SQL relations with the table's columns. */
import { allRows, type DuckSession } from '../platform/duckdb/session.ts';
import { sizeOf } from '../platform/io/source.ts';
import { earlierVersions } from './changed-files/earlier-version.ts';
import { asExtension, asNewVersion } from './changed-files/new-version.ts';
import { hasLines } from './inputs/input.ts';
import { countLoadedLines } from './inputs/loaded-lines.ts';
import { zoneIn } from './inputs/schema.ts';
import type { RecordedFile } from './journal.ts';
import { type Reading, readingOptions } from './reading.ts';
import type { Recipe } from './recipe/recipe.ts';
import type { Work } from './work.ts';
import { minBatchFiles, numbered, readTogether, shapeOf } from './writing/batches.ts';
import { withoutErased } from './writing/erased-rows.ts';
import { openOverlapFilter } from './writing/overlap.ts';
import { type MappedInput, mappingOf, type Part, partOf } from './writing/relations.ts';

const maxSmallBytes = 1024 * 1024;
const maxBatch = { files: 10_000, bytes: 32 * 1024 * 1024 };

type Pending = MappedInput & { readonly recipe: Recipe; readonly earlier: RecordedFile | undefined };

/**
 * Returns the time zone of a column's local times. It has a default if the column's type was stated
 * explicitly.
 * @throws ExpectedError if the zone is unknown
 */
const zoneOf = ({ request }: Work, { recipe, schema }: Reading, name: string): string =>
  zoneIn(
    schema.stated.has(name)
      ? { ...recipe, timeZone: recipe.timeZone ?? request.defaultZone ?? 'UTC' }
      : recipe,
    request.reader ?? {},
    name,
  );

/** Divides the inputs into runs: consecutive small text files, or one file that is large or needs a comparison. */
async function* runsOf(work: Work, reading: Reading): AsyncGenerator<Pending[]> {
  const earlierOf = earlierVersions(work);
  // An upsert's screening depends on the files before, so it cannot take them out of order.
  const keepsOrder = work.request.key !== undefined && !work.screening.isIdle;
  let run: Pending[] = [];
  let bytes = 0;

  for (const [fileNumber, { input, recipe }] of reading.inputs.entries()) {
    const mapping = mappingOf(input, reading.schema, (name) => zoneOf(work, reading, name));
    const next: Pending = { input, fileNumber, mapping, recipe, earlier: earlierOf(input.file) };

    const size = await sizeOf(input.file.path);
    const isSmall = 'text' in input && !input.file.format.identity && !next.earlier && size <= maxSmallBytes;
    const isFull = run.length === maxBatch.files || bytes + size > maxBatch.bytes;
    const changesShape = keepsOrder && run[0] !== undefined && shapeOf(run[0]) !== shapeOf(next);
    if (!isSmall || isFull || changesShape) {
      yield run;
      [run, bytes] = [[], 0];
    }

    if (isSmall) {
      run.push(next);
      bytes += size;
    } else {
      yield [next];
    }
  }
  yield run;
}

/**
 * Opens each input file in turn as SQL relations of its valid and rejected rows, converted to the table's columns.
 * @throws FileError
 */
export async function* readParts(work: Work, reading: Reading): AsyncGenerator<Part> {
  const { schema } = reading;
  const withoutOverlap = openOverlapFilter(work, reading.oldRows?.condition.sql);
  const upserted: Part[] = [];
  const upsertedRows = () => (work.screening.isIdle ? [] : numbered(upserted));
  const optionsOf = ({ recipe, input }: Pending) => readingOptions(work, recipe, input.file, 'reading');

  const readAlone = async (file: Pending): Promise<Part> => {
    const { input, earlier } = file;
    const afterLine =
      earlier && hasLines(input) ? await countLoadedLines(work, input.file, earlier) : undefined;
    const part = await partOf(work, schema, file, { ...optionsOf(file), afterLine });
    const screened = await withoutErased(work, schema, part, { earlier: upsertedRows() });

    if (!earlier) return withoutOverlap(screened);
    return afterLine ? asExtension(screened, earlier) : asNewVersion(work, schema, screened, earlier);
  };

  const readShape = async ([first, ...others]: readonly Pending[]): Promise<Part[]> => {
    if (!first || others.length === 0) return first ? [await readAlone(first)] : [];

    const small = (file: Pending) => ({ ...file, options: () => optionsOf(file) });
    return readTogether(work, schema, [small(first), ...others.map(small)], upsertedRows());
  };

  for await (const run of runsOf(work, reading)) {
    const isBatched = run.length >= minBatchFiles;
    const parts: Part[] = [];

    for (const files of isBatched ? Map.groupBy(run, shapeOf).values() : run.map((file) => [file])) {
      const read = await readShape(files);
      parts.push(...read);
      if (work.request.key) upserted.push(...read);
    }
    yield* parts.sort((one, other) => one.fileNumber - other.fileNumber);
  }
}

/**
 * Counts the valid rows of one file. In a load without a key, this evaluates every value, so that a dry run
 * fails where the real load would.
 */
export const countRows = async ({ connection }: DuckSession, part: Part): Promise<number> => {
  const { rows, keys, batch, fileNumber } = part;
  if (batch) return batch.counts.get(fileNumber) ?? 0;

  const [found] = await allRows(
    connection,
    `SELECT count(*) AS "__rows", count(COLUMNS(*)) FROM ${keys ?? rows}`,
  );
  return Number(found?.['__rows']);
};
