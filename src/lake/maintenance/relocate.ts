import { ExpectedError } from '../../platform/errors.ts';
import { newId } from '../../shared/ids.ts';
import { formatTableName, parseTableName } from '../iceberg/catalog.ts';
import { commitTable } from '../iceberg/commit.ts';
import { keyOf } from '../iceberg/io.ts';
import { liveFiles } from '../iceberg/live-files.ts';
import { currentSnapshot } from '../iceberg/metadata.ts';
import { mainBranch } from '../iceberg/refs.ts';
import { stageFiles, withSnapshot } from '../iceberg/snapshots.ts';
import type { Lake } from '../iceberg/table.ts';

export type Relocated = { readonly from: string; readonly to: string; readonly files: number };

/**
 * Rewrites a table's file paths to the store's current address, for engines that do not know its former ones.
 * No data file is written. The snapshot history is discarded, because it refers to the old address. Returns
 * null if the table is already there.
 * @throws ExpectedError for a table with delete files, branches or tags, which refer to files by their old
 * address
 */
export const relocateTable = async (lake: Lake, name: string): Promise<Relocated | null> => {
  const present = (location: string): string => {
    const key = keyOf(lake.store, location);
    if (key === null) throw new ExpectedError(`${location} is outside the object store ${lake.store.url}`, 1);
    return `${lake.store.url}/${key}`;
  };
  await lake.holds?.keep(name);

  let done: Relocated | null = null;
  const table = parseTableName(name);
  await commitTable(lake, table, undefined, async ({ metadata }) => {
    const location = present(metadata.location);
    if (location === metadata.location) return null;
    const files = await liveFiles(lake.store, metadata, currentSnapshot(metadata));
    const refs = Object.keys(metadata.refs).filter((ref) => ref !== mainBranch);
    if (files.some(({ content }) => content !== 'data') || refs.length > 0)
      throw new ExpectedError(
        `${formatTableName(table)} has ${refs.length > 0 ? `the branches or tags ${refs.join(', ')}` : 'delete files'}: drop them, or compact the table, then relocate it`,
        1,
      );
    const base = {
      ...metadata,
      location,
      refs: {},
      snapshots: [],
      'snapshot-log': [],
      'current-snapshot-id': null,
    };
    const moved = files.map((file) => ({
      ...file,
      path: present(file.path),
      dataSequenceNumber: file.sequenceNumber,
    }));
    done = { from: metadata.location, to: location, files: moved.length };
    const staged = await stageFiles(lake.store, base, moved);
    const change = { operation: 'replace' as const, staged, remove: new Set<string>(), summary: {} };
    return withSnapshot(lake, base, { ...change, commitId: newId('mov', lake.clock()) });
  });
  return done;
};
