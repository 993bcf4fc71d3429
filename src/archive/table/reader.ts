import type { AsyncBuffer } from 'hyparquet';
import { type Predicate, planFiles, readLocation, type ScanFile, type Table } from '../../lake/lake.ts';
import type { Store } from '../../platform/store/store.ts';
import { monthOf } from '../eligibility.ts';
import type { Window } from '../journal/batches.ts';
import { type ArchivedRow, openArchivedFile } from './parquet-reader.ts';

/** The rows of a data file, a row group at a time. */
export async function* rowsOfFile(
  store: Store,
  file: { readonly path: string; readonly bytes: number },
): AsyncGenerator<ArchivedRow[]> {
  const opened = await openArchivedFile(bufferOf(store, file), file.path);
  for (let group = 0; group < opened.groups; group++) yield await opened.rows(group);
}

/** Exposes a lake file to hyparquet through range reads. */
export const bufferOf = (store: Store, { path, bytes }: { path: string; bytes: number }): AsyncBuffer => ({
  byteLength: bytes,
  slice: async (start, end = bytes) => {
    const [from, to] = [start < 0 ? bytes + start : start, Math.min(end, bytes)];
    const part = await readLocation(store, path, { range: { start: from, end: to } });
    if (part.length !== to - from)
      throw new Error(`${path}: requested ${to - from} bytes, got ${part.length}`);
    const copy = new ArrayBuffer(part.length);
    new Uint8Array(copy).set(part);
    return copy;
  },
});

/**
 * Returns the current Iceberg data files of an area and month, with the delete files that apply to them. Files whose
 * bounds rule out `more` are left out.
 */
export const scanWindow = async (
  lake: { readonly store: Store },
  table: Table,
  { areaId, month }: Window,
  more: Predicate = [],
): Promise<readonly ScanFile[]> => {
  const { from, to } = monthOf(month);
  const plan = await planFiles(lake, table, {
    filter: [
      { column: 'area_id', op: '=', value: areaId },
      { column: 'data_criacao', op: '>=', value: from.toISOString() },
      { column: 'data_criacao', op: '<', value: to.toISOString() },
      ...more,
    ],
  });
  return plan.files;
};

/** The live files of an area and month. @throws Error if another engine deleted rows in them */
export const windowFiles = async (
  lake: { readonly store: Store },
  table: Table,
  window: Window,
): Promise<ScanFile['file'][]> => {
  const files = await scanWindow(lake, table, window);
  const deleted = files.find(({ deletes }) => deletes.length > 0);
  if (deleted) {
    throw new Error(
      `${deleted.file.path} has rows deleted by another engine; run \`lastro archive compact\` first`,
    );
  }
  return files.map(({ file }) => file);
};
