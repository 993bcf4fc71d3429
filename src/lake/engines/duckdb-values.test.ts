import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openDuckDbEngine } from './duckdb.ts';

it('a struct with unnamed fields keeps all its values, as field0, field1 and so on, in query results and in exported files', async () => {
  const engine = openDuckDbEngine({ open: () => Promise.reject(new Error('no table is read')) });
  const sql = "SELECT row(1, 2, 3) AS r, [row('a', row(4, 5))] AS nested, map([1], [row(6, 7)]) AS m";
  const expected = {
    r: { field0: 1, field1: 2, field2: 3 },
    nested: [{ field0: 'a', field1: { field0: 4, field1: 5 } }],
    m: { 1: { field0: 6, field1: 7 } },
  };
  const [batch] = await Array.fromAsync(engine.query(sql));
  expect(batch?.rows).toEqual([Object.values(expected)]);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-values-'));
  const file = join(folder.path, 'rows.ndjson');
  await engine.copyTo(sql, { file, format: 'ndjson' });
  expect(JSON.parse(await readFile(file, 'utf8'))).toEqual(expected);
});
