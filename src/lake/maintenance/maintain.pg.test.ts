import { readdir, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { openFileCache } from '../file-cache.ts';
import { createTable, loadTable } from '../iceberg/tables.ts';
import { autoCompactionProperty, maintainTables } from './maintain.ts';

let fixture: LakeFixture;
beforeAll(async () => {
  fixture = await openLakeFixture();
});
afterAll(() => fixture.close());

const dayMs = 86_400_000;

it('expires old snapshots, removes orphans, and compacts tables that allow it', async () => {
  const { lake, session, folder } = fixture;
  const columns = [{ name: 'id', type: 'long' }] as const;
  await createTable(lake, 'desk.events', { columns, properties: { [autoCompactionProperty]: 'true' } });
  await createTable(lake, 'desk.proven', { columns });
  for (let id = 0; id < 9; id++) {
    for (const name of ['desk.events', 'desk.proven'])
      await fixture.write(name, `(SELECT ${id}::BIGINT AS id)`);
  }
  const filesOf = async (name: string): Promise<string[]> => {
    const place = (await loadTable(lake, name)).metadata.location.replace('file://', '');
    const found = await readdir(place, { recursive: true, withFileTypes: true });
    return found.filter((each) => each.isFile()).map((each) => join(each.parentPath, each.name));
  };
  const before = { events: await filesOf('desk.events'), proven: await filesOf('desk.proven') };
  for (const path of [...before.events, ...before.proven]) await utimes(path, 0, 0);

  const later = { ...lake, clock: () => new Date(Date.now() + 6 * dayMs) };
  const files = await openFileCache({ store: lake.store, folder: join(folder, 'maintain'), maxBytes: 1e9 });
  const rewriteDeps = async () => ({ lake: later, session, files });
  const { signal } = new AbortController();
  const done = await maintainTables(later, {
    names: ['desk.events', 'desk.gone', 'desk.proven'],
    scope: 'files',
    signal,
    rewriteDeps,
  });
  expect(done).toMatchObject([
    { table: 'desk.events', joinedFiles: 9 },
    { table: 'desk.gone', error: expect.stringContaining('table desk.gone not found') },
    { table: 'desk.proven', joinedFiles: 0, snapshots: 8 },
  ]);
  for (const name of ['desk.events', 'desk.proven']) {
    expect((await fixture.rows(name)).map(({ id }) => Number(id))).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
    expect((await loadTable(lake, name)).metadata.snapshots.length).toBeLessThan(3);
  }
  const data = (await filesOf('desk.events')).filter((path) => path.endsWith('.parquet'));
  expect(data).toHaveLength(1);
  expect((await filesOf('desk.proven')).length).toBeLessThan(before.proven.length);
});
