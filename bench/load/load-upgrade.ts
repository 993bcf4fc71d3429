import { deepStrictEqual, ok, partialDeepStrictEqual } from 'node:assert/strict';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { LoadSummary } from '../../src/load/load.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { measure } from '../processes.ts';
import { bankCsv, portfolioCsv } from './load-data.ts';

// node bench/load/load-upgrade.ts CHECKOUT_OF_AN_EARLIER_RELEASE
// Checks that both releases load a file into identical tables, and that this release can update the table
// that the earlier release wrote.
const [earlier] = process.argv.slice(2);
if (earlier === undefined) throw new Error('expected the folder of an earlier release');
const current = join(import.meta.dirname, '../..');
const dataFolder = join(import.meta.dirname, '../.data');
await mkdir(dataFolder, { recursive: true });
const { path } = await bankCsv(await portfolioCsv(dataFolder, 6));
await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
const home = join(scratch.path, 'home');
const postgres = await startEmbeddedPostgres({ home });

const lastro = async <Result>(release: string, ...args: string[]): Promise<Result> => {
  const program = resolve(release, 'src/entry/lastro.ts');
  const env = { LASTRO_HOME: home, DATABASE_URL: postgres.url };
  return JSON.parse((await measure(process.execPath, [program, ...args, '--json'], { env })).stdout);
};
const load = (release: string, file: string, table: string): Promise<LoadSummary> =>
  lastro(release, 'load', file, '--table', table, '--key', 'id');
const digest = (table: string, where = 'true'): Promise<unknown> =>
  lastro(current, 'sql', `SELECT count(*) AS n, sum(hash(t)) AS digest FROM ${table} t WHERE ${where}`);

try {
  const theirs = await load(earlier, path, 'bench.earlier');
  const ours = await load(current, path, 'bench.current');
  deepStrictEqual(ours.columns, theirs.columns);
  // A later release may add fields to a file's summary.
  partialDeepStrictEqual(ours.files, theirs.files);
  const before = await digest('bench.earlier');
  deepStrictEqual(await digest('bench.current'), before);
  console.log(`both releases load the same ${ours.rows} rows, and quarantine the same ${ours.quarantined}`);

  deepStrictEqual((await load(current, path, 'bench.earlier')).alreadyLoaded.length, 1);
  const others = await digest('bench.earlier', 'id NOT IN (7, -1)');
  const increment = join(scratch.path, 'increment.csv');
  await writeFile(increment, 'id;valor\n7;1.250,50\n-1;3,00\n');
  const next = await load(current, increment, 'bench.earlier');
  deepStrictEqual([next.rows, next.updated, next.columns], [2, 1, theirs.columns]);
  deepStrictEqual(await digest('bench.earlier', 'id NOT IN (7, -1)'), others);
  ok(next.runId);
  await lastro(current, 'load', 'rollback', next.runId);
  deepStrictEqual(await digest('bench.earlier'), before);
  console.log("the earlier release's table takes an increment, with no other row changed, and rolls it back");
} finally {
  await postgres.stop();
}
