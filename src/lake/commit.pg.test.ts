import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../test/services/builders/lake-fixture.ts';
import { acquireLease, FenceLostError, releaseLease } from '../platform/ledger/leases.ts';
import { type Change, type CommitDeps, commit, createTable, loadTable, writeDataFiles } from './lake.ts';

let fixture: LakeFixture;
let deps: CommitDeps;

beforeAll(async () => {
  fixture = await openLakeFixture();
  deps = { lake: fixture.lake, pool: fixture.database.pool };
});
afterAll(() => fixture.close());

const oneRow = async (name: string): Promise<Change> => {
  const table = await createTable(fixture.lake, name, { columns: [{ name: 'id', type: 'int' }] });
  return { table, append: await writeDataFiles(fixture, table, '(SELECT 1 AS id)') };
};

it('commits several tables together, reports their snapshots, and ignores a repeat with the same commit id', async () => {
  const changes = [await oneRow('once.b'), await oneRow('once.a')];
  const first = await commit(deps, { fence: 'none', id: 'c1' }, changes);
  expect(Object.keys(first.snapshots)).toEqual(['once.a', 'once.b']);
  expect(await commit(deps, { fence: 'none', id: 'c1' }, changes)).toEqual(first);
  expect(await fixture.rows('once.b')).toEqual([{ id: 1 }]);
});

it('writes one metadata file for rows and their properties, and sets properties without new rows too', async () => {
  const change = await oneRow('described.a');
  const commitWith = async (each: Change, stage: string) => {
    await commit(deps, { fence: 'none', id: 'c1' }, [{ ...each, properties: { stage } }]);
    const { metadata } = await loadTable(fixture.lake, 'described.a');
    return [metadata.properties['stage'], metadata['metadata-log'].length, metadata.snapshots.length];
  };

  expect(await commitWith(change, 'first')).toEqual(['first', 1, 1]);
  expect(await commitWith(change, 'repeated')).toEqual(['repeated', 2, 1]);
  expect(await commitWith({ table: 'described.a', append: [] }, 'empty')).toEqual(['empty', 3, 1]);
});

it('commits nothing if the lease has passed to another holder', async () => {
  const taken = await acquireLease(deps.pool, { name: 'writer', holder: 'old', ttlMs: 60_000 });
  if (!taken.acquired) throw new Error('the lease was not free');
  await releaseLease(deps.pool, taken.lease);
  await acquireLease(deps.pool, { name: 'writer', holder: 'new', ttlMs: 60_000 });
  await expect(commit(deps, { fence: taken.lease }, [await oneRow('fenced.a')])).rejects.toThrow(
    FenceLostError,
  );
  expect(await fixture.rows('fenced.a')).toEqual([]);
});

it('a lake commit adds no rows if a later step of the same database transaction fails', async () => {
  const failing = () => Promise.reject(new Error('ledger'));
  await expect(commit(deps, { fence: 'none' }, [await oneRow('atomic.a')], failing)).rejects.toThrow(
    'ledger',
  );
  expect(await fixture.rows('atomic.a')).toEqual([]);
});

it('rejects two changes to one table under the same commit id', async () => {
  const change = await oneRow('twice.a');
  await expect(commit(deps, { fence: 'none', id: 'c1' }, [change, change])).rejects.toThrow('its own id');
});
