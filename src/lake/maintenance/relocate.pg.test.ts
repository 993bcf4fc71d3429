import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { parseConfig } from '../../platform/config.ts';
import { allRows, openDuckDb } from '../../platform/duckdb/session.ts';
import { openFileCache } from '../file-cache.ts';
import { planFiles, scanLocations, scanSql } from '../iceberg/scan/scan.ts';
import type { Lake } from '../iceberg/table.ts';
import { append, createTable, loadTable } from '../iceberg/tables.ts';
import { openConfiguredLake } from '../open-lake.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import { relocateTable } from './relocate.ts';

it('reads and writes tables after the store has moved, and relocates their paths on request', async () => {
  const database: TestDatabase = await testDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-moved-'));
  const session = await openDuckDb({ temporaryParent: folder });
  const at = async <T>(place: string, work: (lake: Lake) => Promise<T>): Promise<T> => {
    const env = { LASTRO_HOME: folder, OBJECT_STORE: pathToFileURL(join(folder, place)).href };
    const opened = await openConfiguredLake({ config: parseConfig(env), pool: database.pool });
    return work(opened.lake).finally(opened.close);
  };
  const add = async (lake: Lake, id: number): Promise<void> => {
    const table = await loadTable(lake, 'desk.moved');
    await append(lake, 'desk.moved', {
      add: await writeDataFiles({ lake, session }, table, `(SELECT ${id}::BIGINT AS id)`),
    });
  };
  const ids = async (lake: Lake): Promise<unknown[]> => {
    const plan = await planFiles(lake, await loadTable(lake, 'desk.moved'));
    const files = await openFileCache({ store: lake.store, folder: join(folder, 'cache'), maxBytes: 1e9 });
    const held = await files.hold(scanLocations(plan));
    const rows = await allRows(
      session.connection,
      `SELECT id::INT AS id FROM ${scanSql(plan, held.localPath)} ORDER BY id`,
    );
    return rows.map(({ id }) => id);
  };
  try {
    await at('first', async (lake) => {
      await createTable(lake, 'desk.moved', { columns: [{ name: 'id', type: 'long' }] });
      await add(lake, 1);
    });
    await rename(join(folder, 'first'), join(folder, 'second'));
    await at('second', async (lake) => {
      expect(await ids(lake)).toEqual([1]);
      await add(lake, 2);
      const moved = await relocateTable(lake, 'desk.moved');
      expect(moved).toMatchObject({ files: 2, to: expect.stringContaining('/second/') });
      expect(await relocateTable(lake, 'desk.moved')).toBeNull();
      const plan = await planFiles(lake, await loadTable(lake, 'desk.moved'));
      expect(plan.files.every(({ file }) => file.path.startsWith(`${lake.store.url}/`))).toBe(true);
    });
    // Copy the store: the original and the copy must each be readable under its own address.
    await cp(join(folder, 'second'), join(folder, 'third'), { recursive: true });
    expect(await at('third', ids)).toEqual([1, 2]);
    expect(await at('second', ids)).toEqual([1, 2]);
  } finally {
    await session.close();
    await database.drop();
    await rm(folder, { recursive: true, force: true });
  }
});
