// @module-tag slow
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { SqlValue } from '../../result-rows.ts';
import { runInChildProcess } from './run-in-process.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-isolation-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const ask = async (sql: string, signal = new AbortController().signal): Promise<SqlValue[][]> => {
  const query = { sql, parameters: [], views: [], files: [], maxRows: 10 };
  const limits = { memoryLimit: '100MB', temporaryParent: folder };
  const batches = await Array.fromAsync(runInChildProcess(query, limits, signal));
  return batches.flatMap(({ rows }) => [...rows]);
};

it("returns rows from a child process, and passes on DuckDB's errors", async () => {
  expect(await ask('SELECT 42')).toEqual([[42]]);
  await expect(ask('SELECT x')).rejects.toThrow('Binder Error');
});

it('kills a query that exceeds the memory limit through allocations that DuckDB does not track', async () => {
  await expect(
    ask("SELECT sum(length(repeat('x', 10000000 + i::INT))) FROM range(2000) t(i)"),
  ).rejects.toThrow('Out of Memory');
});

it('a query whose child process cannot be started fails with the spawn error, without crashing the parent process', async () => {
  const { execPath } = process;
  // A failed query ends the child that an earlier one left idle.
  await expect(ask('SELECT x')).rejects.toThrow('Binder Error');
  process.execPath = join(folder, 'nothing');
  await expect(ask('SELECT 1').finally(() => (process.execPath = execPath))).rejects.toThrow('ENOENT');
});

it('stops the query on abort and leaves no temporary files', async () => {
  await expect(ask('SELECT count(*) FROM range(1000000000000)', AbortSignal.timeout(50))).rejects.toThrow(
    'timeout',
  );
  expect(await readdir(folder)).toEqual([]);
});
