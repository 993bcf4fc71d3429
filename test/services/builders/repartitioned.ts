import { join } from 'node:path';
import { openFileCache } from '../../../src/lake/file-cache.ts';
import type { LakeFixture } from './lake-fixture.ts';
import { pipelineFixture } from './pipelines.ts';
import { openTransforms } from './transforms.ts';

/** Builds `layout.edited` by day, and then by month, so that its first partition column is gone. */
export const buildRepartitioned = async ({ lake, database, folder: root }: LakeFixture): Promise<void> => {
  await using opened = new AsyncDisposableStack();
  const { deps, close } = await pipelineFixture(database.pool);
  opened.defer(close);

  const files = await openFileCache({ store: lake.store, folder: join(root, 'layout-cache'), maxBytes: 1e9 });
  const folder = opened.use(await openTransforms({ deps: { ...deps, lake, files } }, {}));
  await folder.put('layout.source', "SELECT DATE '2026-01-30' + range::INT AS dia FROM range(4)");

  for (const text of [
    '-- partition: dia\nSELECT dia, 1 AS n FROM layout.source',
    '-- partition: mes\nSELECT month(dia) AS mes, count(*) AS n FROM layout.source GROUP BY mes',
  ]) {
    await folder.write({ 'layout/edited.sql': text });
    await folder.run();
  }
};

export const metadataTables = [
  'all_manifests',
  'manifests',
  'all_files',
  'files',
  'entries',
  'partitions',
  'snapshots',
];
