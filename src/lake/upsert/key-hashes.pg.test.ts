// @module-tag slow
import { hash } from 'node:crypto';
import { afterAll, expect, it } from 'vitest';
import { openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import { commit } from '../commit.ts';
import { openFileCache } from '../file-cache.ts';
import { personalProperty } from '../iceberg/governance.ts';
import { createTable, loadTable } from '../iceberg/tables.ts';
import { compactTable } from '../maintenance/compact.ts';
import { expireSnapshots, listUnreferenced } from '../maintenance/expire.ts';
import { openUpsert } from './upsert.ts';

const fixture = await openLakeFixture();
afterAll(() => fixture.close());

const { lake, session } = fixture;
const cache = await openFileCache({ store: lake.store, folder: `${fixture.folder}/files` });
let opened = 0;
const files = {
  ...cache,
  holdScan: (scanned) => {
    opened += scanned.length;
    return cache.holdScan(scanned);
  },
};
const deps = { lake, session, files };

const upsert = async (name, where, value) => {
  const add = `(SELECT md5(i::VARCHAR) AS id, i % 7 AS shop, '${value}' AS name FROM range(600000) t(i) WHERE ${where})`;
  await using open = await openUpsert(deps, await loadTable(lake, name), { key: ['id', 'shop'], keys: add });
  await commit({ lake, pool: fixture.database.pool }, { fence: 'none' }, [await open.write({ add })]);
};

/** A table of four large files, which a later merge has searched. */
const searchedTable = async (name, properties = {}) => {
  const columns = Object.entries({ id: 'string', shop: 'long', name: 'string' });
  await createTable(lake, name, { columns: columns.map(([name, type]) => ({ name, type })), properties });
  for (const day of [0, 1, 2, 3]) await upsert(name, `i // 130000 = ${day}`, 'first');
  await upsert(name, 'i BETWEEN 520000 AND 520099', 'first');
};

const hashFiles = async (name) => {
  const { folder } = await listUnreferenced(lake, name);
  return Array.fromAsync(lake.store.list(`${folder}key-hashes/`), ({ key }) => key);
};

it('finds new random keys without opening the large data files, and still replaces stored ones', async () => {
  const name = 'hashes.sales';
  await searchedTable(name);

  opened = 0;
  await upsert(name, 'i BETWEEN 530000 AND 530099', 'new');
  expect(opened).toBe(1);

  await upsert(name, 'i IN (200000, 400000, 520000, 540000)', 'corrected');
  await upsert(name, 'i = 5', 'oldest');
  expect(
    await fixture.rows(name, {}, 'SELECT name, count(*)::INT AS n FROM t GROUP BY 1 ORDER BY 1'),
  ).toEqual([
    { name: 'corrected', n: 4 },
    { name: 'first', n: 520_096 },
    { name: 'new', n: 100 },
    { name: 'oldest', n: 1 },
  ]);
});

it('stores the first 48 bits of the MD5 of each key, which later releases must compute alike', async () => {
  const paths = (await hashFiles('hashes.sales')).map((key) => `${lake.store.url}/${key}`);
  using held = await cache.hold(paths);
  const stored = `read_parquet(${JSON.stringify(paths.map(held.localPath)).replaceAll('"', "'")})`;
  const expected = Number.parseInt(hash('md5', `${hash('md5', '12')}\x1f5`).slice(0, 12), 16);

  expect(await allRows(session.connection, `FROM ${stored} WHERE hash = ${expected}`)).toHaveLength(1);
});

it('keeps a hash file as long as its data file, and then treats it as an orphan', async () => {
  const name = 'hashes.sales';
  const orphans = async () => (await listUnreferenced(lake, name)).files.map(({ key }) => key);
  const hashes = await hashFiles(name);
  expect(hashes).toHaveLength(4);
  expect(await orphans()).toEqual([]);

  await compactTable(deps, name);
  await expireSnapshots(lake, name, { olderThan: new Date(Date.now() + 1_000), keepLast: 1 });

  expect(await orphans()).toEqual(expect.arrayContaining(hashes));
});

it('stores no hashes of a personal key', async () => {
  await searchedTable('hashes.people', { [personalProperty]: JSON.stringify({ id: { erase: 'delete' } }) });

  expect(await hashFiles('hashes.people')).toEqual([]);
});
