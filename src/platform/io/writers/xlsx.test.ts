import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { openDuckDb } from '../../duckdb/session.ts';
import { writeXlsx } from './xlsx.ts';

// Two statements at once on one DuckDB connection can crash the process.
it('writeXlsx ends its DuckDB query before it reports a failure', async () => {
  await using session = await openDuckDb();
  const { connection } = session;
  const run = vi.spyOn(connection, 'run');
  const stop = new AbortController();
  const writing = writeXlsx({
    connection,
    rows: "(SELECT 'x' AS texto FROM range(200000))",
    columns: [{ name: 'texto', title: 'Texto', type: 'text' }],
    expectedRows: 200_000,
    path: join(session.folder, 'report.xlsx'),
    signal: stop.signal,
    progress: () => stop.abort(new Error('cancelled')),
  });
  await expect(writing).rejects.toThrow('cancelled');
  // `openStream` ends with this statement, after it has closed the result.
  expect(run).toHaveBeenLastCalledWith('RESET SESSION preserve_insertion_order');
  expect(run.mock.settledResults.filter(({ type }) => type !== 'fulfilled')).toEqual([]);
});
