import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { copyInto, copyOutOf } from './copy.ts';
import { transaction } from './pool.ts';

let database: TestDatabase;
beforeAll(async () => {
  database = await testDatabase({ max: 1 });
  await database.pool.query('CREATE TABLE numbers (n integer)');
});
afterAll(() => database.drop());

const load = (text, statement = 'COPY numbers FROM STDIN') =>
  transaction(database.pool, (tx) => copyInto(tx, statement, text));

const sessionAndRows = async () =>
  (await database.pool.query('SELECT pg_backend_pid() AS pid, (SELECT count(*)::int FROM numbers) AS rows'))
    .rows[0];

const block = Buffer.from('1\n'.repeat(100_000));

it('loads input whose rows span several blocks, and accepts empty input', async () => {
  expect(await load([Buffer.from('1\n2'), Buffer.from('3\n')])).toBe(2);
  expect(await load([])).toBe(0);
  expect((await database.pool.query('SELECT n FROM numbers ORDER BY n')).rows).toEqual([{ n: 1 }, { n: 23 }]);
});

it('stops reading its input when the server rejects a row or the statement, and keeps the connection', async () => {
  const before = await sessionAndRows();
  function* endless() {
    yield Buffer.from('x\n');
    for (;;) yield block;
  }
  await expect(load(endless())).rejects.toMatchObject({ code: '22P02' });
  await expect(load([Buffer.from('x\n')])).rejects.toMatchObject({ code: '22P02' });
  await expect(load(endless(), 'COPY missing FROM STDIN')).rejects.toMatchObject({ code: '42P01' });
  expect(await sessionAndRows()).toEqual(before);
});

it.each([0, 3])(
  'rolls back and reports the error if the input stream fails after %i blocks',
  async (blocks) => {
    const before = await sessionAndRows();
    async function* failing() {
      yield* new Array(blocks).fill(block);
      throw new Error('disk failed');
    }
    await expect(load(failing())).rejects.toThrow('disk failed');
    expect(await sessionAndRows()).toEqual(before);
  },
);

it('fails when the connection is lost during a load', async () => {
  const client = await database.pool.connect();
  client.on('error', () => {});
  function* cut() {
    yield block;
    client.connection.stream.destroy();
    for (;;) yield block;
  }
  await expect(copyInto(client, 'COPY numbers FROM STDIN', cut())).rejects.toThrow(/Connection terminated/);
  client.release(true);
});

const read = (query) =>
  transaction(database.pool, (tx) => Array.fromAsync(copyOutOf(tx, `COPY (${query}) TO STDOUT`)));

it('yields COPY output in blocks of whole rows, even if a row is larger than the block size', async () => {
  const widths = [...new Array(3_000).fill(999), 3_000_000, 5];
  const blocks = await read(`SELECT repeat('x', width) FROM unnest(ARRAY[${widths}]) width`);
  expect(blocks.length).toBeGreaterThan(2);
  expect(blocks.map((one) => one.at(-1))).toEqual(blocks.map(() => 0x0a));
  const lines = Buffer.concat(blocks).toString().trimEnd().split('\n');
  expect(lines.map((line) => line.length)).toEqual(widths);
  expect(await read('SELECT 1 WHERE false')).toEqual([]);
});

it('fails when the query fails after its first rows', async () => {
  await expect(read('SELECT 1 / (500000 - n) FROM generate_series(1, 500000) n')).rejects.toMatchObject({
    code: '22012',
  });
});
