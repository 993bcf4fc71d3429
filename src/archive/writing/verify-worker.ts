import { openArchivedFile } from '../table/parquet-reader.ts';
import { type RebuiltRows, rebuildRows, sharedFile } from './verify-rows.ts';

/** One row group of an archive file. */
export type RebuildTask = { readonly bytes: SharedArrayBuffer; readonly group: number };

/** Entry point of a verification thread: rebuilds the items of one row group. */
export default async ({ bytes, group }: RebuildTask): Promise<RebuiltRows> => {
  const file = await openArchivedFile(sharedFile(bytes), 'a file of the batch');
  return rebuildRows(await file.rows(group));
};
