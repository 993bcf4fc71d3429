import { afterAll, beforeAll, expect, it } from 'vitest';
import { openTrinoEngine } from '../../src/lake/engines/trino.ts';
import { setProperties } from '../../src/lake/iceberg/tables.ts';
import { openConfiguredLake } from '../../src/lake/open-lake.ts';
import { withOpened } from '../../src/platform/cli/context.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { type Loading, startLoading } from '../files/loading.ts';
import { startTrinoServer, type TrinoServer } from '../services/servers/trino-server.ts';

let t: Loading;
let trino: TrinoServer;

beforeAll(async () => {
  t = await startLoading();
  const storage = [
    'fs.native-local.enabled=true',
    'local.location=/',
    'iceberg.expire-snapshots.min-retention=0s',
  ];
  trino = await startTrinoServer(t.database.url, t.home, undefined, { storage });
}, 1_800_000);
afterAll(async () => {
  await trino.stop();
  await t.close();
});

const load = async (table: string, rows: string, ...flags: string[]) =>
  t.load(await t.file(`${table}-${rows}.csv`, `dia,n\n${rows.replaceAll(' ', '\n')}\n`), table, ...flags);

const values = async (table: string): Promise<unknown[]> =>
  (await t.rows(`SELECT n FROM ${table} ORDER BY n`)).flat();

const expireOnTrino = (table: string): Promise<unknown> => {
  const engine = openTrinoEngine({ url: trino.url, user: 'ana', catalog: 'lake', writable: true });
  return Array.fromAsync(
    engine.query(`ALTER TABLE ${table} EXECUTE expire_snapshots(retention_threshold => '0s')`),
  );
};

/** Loads two rows, deletes one, loads a third, and undoes the deletion. */
const undelete = async (table: string): Promise<void> => {
  await load(table, 'a,1 b,2');
  const { stdout } = await t.lastro(['table', 'delete', table, '--where', 'n = 2', '--json']);
  await load(table, 'c,3');
  await t.lastro(['table', 'undelete', JSON.parse(stdout).runId]);
};

it('without the protection, Trino deletes a file that `table undelete` brought back', async () => {
  await undelete('e.control');
  const opening = openConfiguredLake({ config: parseConfig({ LASTRO_HOME: t.home }), pool: t.database.pool });
  await withOpened(opening, ({ lake }) => setProperties(lake, 'e.control', { 'gc.enabled': null }));

  await expireOnTrino('e.control');

  await expect(values('e.control')).rejects.toThrow('.parquet');
});

it('after `table undelete`, Trino refuses to expire snapshots until Lastro has expired the deletion', async () => {
  await undelete('e.undeleted');
  await expect(expireOnTrino('e.undeleted')).rejects.toThrow('GC is disabled');

  await t.lastro(['table', 'expire', 'e.undeleted', '--older-than', new Date().toISOString()]);
  await load('e.undeleted', 'd,4');
  await expireOnTrino('e.undeleted');

  expect(await values('e.undeleted')).toEqual([1, 2, 3, 4]);
});

it('the rollback of a replacing load is protected too', async () => {
  await load('e.replaced', 'a,1 b,2', '--constant', 'lote=x');
  const { runId } = await load('e.replaced', 'b,9', '--constant', 'lote=x', '--replace-by', 'lote');
  await load('e.replaced', 'c,3', '--constant', 'lote=y', '--append');
  await t.lastro(['load', 'rollback', String(runId)]);

  await expect(expireOnTrino('e.replaced')).rejects.toThrow('GC is disabled');
  expect(await values('e.replaced')).toEqual([1, 2, 3]);
});

it('a table that only returned to an earlier snapshot stays open to expiry, and keeps its files', async () => {
  await load('e.returned', 'a,1 b,2');
  const [[first] = []] =
    (await trino.ask('SELECT CAST(snapshot_id AS VARCHAR) FROM lake.e."returned$snapshots"')) ?? [];
  await t.lastro(['table', 'delete', 'e.returned', '--where', 'n = 2']);
  await t.lastro(['table', 'rollback', 'e.returned', '--to', String(first)]);
  await load('e.returned', 'c,3');

  await expireOnTrino('e.returned');

  expect(await values('e.returned')).toEqual([1, 2, 3]);
});
