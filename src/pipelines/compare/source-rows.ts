/** Reads a source without storing anything in bronze, and converts its records as a run would. */
import { open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sourceFields } from '../definition/column-rules.ts';
import type { Pipeline, SourcePage } from '../definition/declaration.ts';
import type { IndexedCapture } from '../extract/capture-sets.ts';
import { countRecords, listAt, at as valueAt } from '../extract/records.ts';
import { modesOf } from '../schema/contract.ts';
import type { ResultColumn } from '../schema/silver-tables.ts';
import { type Typed, typeRecords } from '../transform/1-type/type-records.ts';
import { type SilverDeps, selectRows, storedColumns } from '../transform/2-select/lines.ts';
import type { Body } from '../transform/bodies.ts';
import { view, workFolder } from '../transform/workspace.ts';

export type SourceRows = Pick<Typed, 'typed'> & {
  /** A relation of the rows as silver would get them, with `_deletes`. */
  readonly rows: string;
  readonly columns: readonly ResultColumn[];
  /** The fields that silver has a column for, but the records lack. */
  readonly missingFields: readonly string[];
};

/** Saves every page in the session's folder, so that only one is in memory. */
export const savePages = async (
  { session }: SilverDeps,
  name: string,
  read: (next: string | null, scope: AsyncDisposableStack) => Promise<SourcePage>,
): Promise<IndexedCapture[]> => {
  const folder = await workFolder(session);
  const at = new Date(0);
  const shared = { setId: name, request: 0, slice: {}, rangeFrom: at, rangeTo: at, fetchedAt: at };
  const pages: IndexedCapture[] = [];

  await using scope = new AsyncDisposableStack();
  let next: string | null = null;
  do {
    const page: SourcePage = await read(next, scope);
    const id = `${name}_${pages.length}`;
    const file = join(folder, `${id}.json`);
    await writeFile(file, page.body, { mode: 0o600 });

    const records = countRecords(page.body, undefined);
    pages.push({
      ...shared,
      captureId: id,
      bodyOf: id,
      bodyHash: id,
      file,
      bytes: page.body.length,
      records,
    });
    next = page.next;
  } while (next !== null);
  return pages.filter(({ records }) => records > 0);
};

/** Yields the saved response bodies. They share one buffer, so each body is valid only until the next is requested. */
async function* savedBodies(pages: readonly IndexedCapture[]): AsyncGenerator<Body> {
  const buffer = Buffer.allocUnsafe(pages.reduce((max, { bytes }) => Math.max(max, bytes), 0));

  for (const page of pages) {
    await using file = await open(page.file);
    const { bytesRead } = await file.read(buffer, 0, page.bytes, 0);
    yield { ...page, body: bytesRead === page.bytes ? buffer.subarray(0, bytesRead) : await file.readFile() };
  }
}

/** Every record of a table has all its columns, so the first one shows which are gone. */
const missingFields = async (
  { silver }: Pipeline,
  undeclared: Iterable<string>,
  [page]: readonly IndexedCapture[],
): Promise<string[]> => {
  if (!page) return [];
  const [record] = listAt(JSON.parse(await readFile(page.file, 'utf8')), undefined);

  const isMissing = (field: string): boolean =>
    valueAt(record, field) === undefined && valueAt(record, field.replace(/\..*/s, '')) === undefined;
  const declared = Object.keys(silver.columns)
    .map((name) => sourceFields(silver, name))
    .filter((fields) => fields.every(isMissing));
  return [...new Set([...declared.flat(), ...undeclared])].filter(isMissing);
};

/** Converts saved pages to rows. A record that would stop a run is only rejected, so that it can be reported. */
export const typePages = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  name: string,
  pages: readonly IndexedCapture[],
): Promise<SourceRows> => {
  const { columns, types } = modesOf(pipeline);
  const contract = {
    ...(pipeline.silver.contract?.columns && { columns: columns === 'freeze' ? 'evolve' : columns }),
    types: types === 'freeze' ? 'quarantine_row' : types,
  } as const;
  const lenient = { ...pipeline, silver: { ...pipeline.silver, contract } };

  const { known, table } = await storedColumns(deps, pipeline);
  const target = { known, table, bodies: savedBodies, isForComparison: true, prefix: `${name}_` };
  const typed = await typeRecords({ ...deps, assistance: undefined }, lenient, pages, target);
  const selected = await selectRows(deps.session, pipeline, typed);
  const rows = await view(deps.session, `${name}_rows`, selected.select);
  return {
    typed: typed.typed,
    rows,
    columns: selected.columns,
    missingFields: await missingFields(pipeline, known.keys(), pages),
  };
};
