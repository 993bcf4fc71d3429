import type { DuckDBConnection } from '@duckdb/node-api';
import { expect, it, vi } from 'vitest';
import { allRows, openDuckDb } from './session.ts';
import { openStream } from './stream.ts';

const firstOfEachChunk = async (connection: DuckDBConnection, sql: string) => {
  await using result = await openStream(connection, sql);
  return await Array.fromAsync(result, (chunk) => Number(chunk.getColumnVector(0).getItem(0)));
};

const preservesOrder = async (connection: DuckDBConnection) =>
  (await allRows(connection, "SELECT current_setting('preserve_insertion_order') AS value"))[0]?.['value'];

it('streams the chunks of a sorted query in their order', async () => {
  await using session = await openDuckDb({ threads: 4 });
  await session.connection.run('CREATE TABLE t AS FROM range(600_000) t(i)');

  for (let round = 0; round < 5; round++) {
    const firsts = await firstOfEachChunk(session.connection, 'FROM t ORDER BY i DESC');
    expect(firsts.length).toBeGreaterThan(200);
    expect(firsts).toEqual(firsts.toSorted((a, b) => b - a));
  }
});

it('throws the error of a query that fails after its first rows', async () => {
  await using session = await openDuckDb();
  const sql = "SELECT if(i = 3_000_000, error('late failure'), i) FROM range(4_000_000) t(i)";

  await expect(firstOfEachChunk(session.connection, sql)).rejects.toThrow('late failure');
  expect(await preservesOrder(session.connection)).toBe(false);
});

it('leaves the connection as it was, also if the rows are not read or the query is invalid', async () => {
  await using session = await openDuckDb();
  {
    await using result = await openStream(session.connection, 'FROM range(4_000_000)');
    await result.fetchChunk();
  }
  expect(await preservesOrder(session.connection)).toBe(false);

  await expect(openStream(session.connection, 'FROM missing')).rejects.toThrow('missing');
  expect(await preservesOrder(session.connection)).toBe(false);
});

// Closing a running query blocks the main thread, and so the server of byte ranges that the query may wait for.
it('ends a query that is left early before it closes the result', async () => {
  await using session = await openDuckDb();
  const result = await openStream(session.connection, 'FROM range(1_000_000_000_000)');
  await result.fetchChunk();

  const fetchChunk = vi.spyOn(result, 'fetchChunk');
  const closeSync = vi.spyOn(result, 'closeSync');
  await result[Symbol.asyncDispose]();

  expect(fetchChunk.mock.settledResults.at(-1)).toMatchObject({
    type: 'rejected',
    value: { message: expect.stringMatching(/interrupt/i) },
  });
  expect(closeSync).toHaveBeenCalledAfter(fetchChunk);
});
