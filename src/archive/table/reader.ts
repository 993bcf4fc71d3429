import type { AsyncBuffer } from 'hyparquet';
import {
  narrowPlan,
  type Predicate,
  planFiles,
  readLocation,
  type ScanFile,
  type Table,
} from '../../lake/lake.ts';
import type { Store } from '../../platform/store/store.ts';
import { monthOf } from '../eligibility.ts';
import type { Window } from '../journal/batches.ts';
import { type ArchivedRow, openArchivedFile } from './parquet-reader.ts';

/** A file up to this size is fetched in one request. The request for the footer would fetch all of it anyway. */
const maxWholeBytes = 512 * 1024;

/** The rows of a data file, a row group at a time. */
export async function* rowsOfFile(
  store: Store,
  file: { readonly path: string; readonly bytes: number },
): AsyncGenerator<ArchivedRow[]> {
  const stored = bufferOf(store, file);
  const buffer = file.bytes <= maxWholeBytes ? await stored.slice(0) : stored;
  const opened = await openArchivedFile(buffer, file.path);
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

/** Matches the rows of these areas, from the first to the last of these months. */
const spanFilter = (windows: readonly Window[]): Predicate => {
  const times = windows.map(({ month }) => month.getTime());
  const { from } = monthOf(new Date(Math.min(...times)));
  const { to } = monthOf(new Date(Math.max(...times)));

  return [
    { column: 'area_id', op: 'in', values: [...new Set(windows.map(({ areaId }) => areaId))] },
    { column: 'data_criacao', op: '>=', value: from.toISOString() },
    { column: 'data_criacao', op: '<', value: to.toISOString() },
  ];
};

/**
 * Returns the current Iceberg data files of an area and month, with the delete files that apply to them. Files whose
 * bounds rule out `more` are left out.
 */
export const scanWindow = async (
  lake: { readonly store: Store },
  table: Table,
  window: Window,
  more: Predicate = [],
): Promise<readonly ScanFile[]> => {
  const plan = await planFiles(lake, table, { filter: [...spanFilter([window]), ...more] });
  return plan.files;
};

/**
 * Reads the manifests once for several areas and months, and returns a function that gives the live files of one of
 * them. That function throws if another engine deleted rows in the files.
 */
export const planWindows = async (
  lake: { readonly store: Store },
  table: Table,
  windows: readonly Window[],
): Promise<(window: Window) => ScanFile['file'][]> => {
  const plan = await planFiles(lake, table, { filter: spanFilter(windows) });

  return (window) => {
    const { files } = narrowPlan(plan, spanFilter([window]));
    const deleted = files.find(({ deletes }) => deletes.length > 0);
    if (deleted) {
      throw new Error(
        `${deleted.file.path} has rows deleted by another engine; run \`lastro archive compact\` first`,
      );
    }
    return files.map(({ file }) => file);
  };
};
