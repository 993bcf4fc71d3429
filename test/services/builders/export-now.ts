import { exportDeskChanges } from '../../../src/insights/export/export-desk.ts';
import { openFileCache } from '../../../src/lake/file-cache.ts';
import { openConfiguredLake } from '../../../src/lake/open-lake.ts';
import { type Desk, eventually } from './desk.ts';

/**
 * Exports the desk's orders and related data to the lake immediately. A worker would not do so before the
 * next full minute.
 */
export const exportNow = async ({ home, parts: { config, db } }: Desk): Promise<void> => {
  const { lake, close } = await openConfiguredLake({ config, pool: db });
  const files = await openFileCache({ store: lake.store, folder: `${home}/files`, maxBytes: 1e9 });
  const signal = new AbortController().signal;

  // The worker's scheduled export may hold the lease.
  await eventually(
    'the export',
    async () =>
      (await exportDeskChanges({ pool: db, lake, files, folder: `${home}/export`, signal })) !== null ||
      undefined,
  );
  await close();
};
