// @module-tag slow
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { loadTable, openConfiguredLake } from '../../lake/lake.ts';
import { parseConfig } from '../../platform/config.ts';

let t: Loading;
let first: string;
let second: string;
beforeAll(async () => {
  t = await startLoading();
  first = await t.file('first.csv', 'id,n\n1,2\n');
  second = await t.file('second.csv', 'id,n\n2,3\n');
});
afterAll(() => t.close());

const readersOf = async (table: string): Promise<string | undefined> => {
  const config = parseConfig({ LASTRO_HOME: t.home });
  const { lake, close } = await openConfiguredLake({ config, pool: t.database.pool });
  await using _ = { [Symbol.asyncDispose]: close };
  return (await loadTable(lake, table)).metadata.properties['lastro.readers'];
};

/**
 * Returns who may read the table while a load is blocked inside its commit: the state that a crash there
 * would leave.
 */
const readersDuringCommit = async (table: string, ...args: string[]): Promise<string | undefined> => {
  const { pool } = t.database;
  const holder = await pool.connect();
  await holder.query('BEGIN; LOCK loaded_files IN SHARE MODE');
  const loading = t.load(second, table, ...args);
  try {
    const waiting = `SELECT FROM pg_locks WHERE NOT granted AND relation = 'loaded_files'::regclass
      AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;
    await vi.waitUntil(async () => (await pool.query(waiting)).rowCount, { timeout: 60_000 });
    return await readersOf(table);
  } finally {
    await holder.query('ROLLBACK');
    holder.release();
    await loading;
  }
};

it('--readers changes who may read a table even if every file is already loaded, except in a dry run', async () => {
  await t.load(first, 'r.repeated', '--readers', 'lake');
  await t.load(first, 'r.repeated', '--readers', 'admin', '--dry-run');
  expect((await t.load(first, 'r.repeated')).notices).toEqual([]);
  expect(await readersOf('r.repeated')).toBe('lake');
  const closed = await t.load(first, 'r.repeated', '--readers', 'admin');
  expect(await readersOf('r.repeated')).toBe('admin');
  expect(closed).toMatchObject({ rows: 0, notices: ['changed the readers of r.repeated to admin'] });
  expect((await t.load(first, 'r.repeated', '--readers', 'admin')).notices).toEqual([]);
});

it.each([
  ['admin', 'lake'],
  ['lake', 'admin'],
])('a table keeps its readers (%s) if a load with --readers %s is rejected', async (before, requested) => {
  const table = `r.rejected_${before}`;
  await t.load(first, table, '--readers', before);
  const bad = await t.file('bad.csv', 'id,n\n2,x\n');
  await expect(t.load(bad, table, '--readers', requested)).rejects.toThrow(/nothing was loaded/);
  expect(await readersOf(table)).toBe(before);
});

it.each([
  ['opened', 'admin', 'lake', 'admin'],
  ['closed', 'lake', 'admin', 'admin'],
  ['narrowed', 'lake', 'areas:A', 'areas:A'],
  ['widened', 'areas:A', 'lake', 'areas:A'],
  ['overlapping', 'areas:A,B', 'areas:B,C', 'areas:B'],
  ['disjoint', 'areas:A', 'areas:B', 'admin'],
  ['undeclared', undefined, 'areas:A', 'admin'],
])(
  "during a load's commit, only readers in both the old and the new list have access: %s",
  async (name, before, requested, during) => {
    const table = `r.${name}`;
    await t.load(first, table, ...(before ? ['--readers', before] : []));
    expect(await readersDuringCommit(table, '--readers', requested)).toBe(during);
    expect(await readersOf(table)).toBe(requested);
  },
);

it("sets a new table's readers only after its first commit, so that a killed load leaves no readers behind", async () => {
  expect(await readersDuringCommit('r.created', '--readers', 'lake')).toBe('undeclared');
  expect(await readersOf('r.created')).toBe('lake');
});

it('a table keeps its list of readers after its loads are rolled back, and after it is re-created with other column types', async () => {
  const opened = await t.load(first, 'r.undone', '--readers', 'lake');
  const closed = await t.load(second, 'r.undone', '--key', 'id', '--readers', 'areas:A');
  for (const { runId } of [closed, opened]) await t.lastro(['load', 'rollback', runId ?? '']);
  expect(await readersOf('r.undone')).toBe('areas:A');
  await t.load(first, 'r.undone', '--type', 'n=string');
  expect(await readersOf('r.undone')).toBe('areas:A');
});
