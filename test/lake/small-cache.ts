import { join, relative } from 'node:path';
import { expect } from 'vitest';
import { commit, type DataFile, loadTable, streamDataFiles } from '../../src/lake/lake.ts';
import type { LoadSummary } from '../../src/load/load.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { sumOf } from '../../src/shared/sum.ts';
import { openTableSite } from '../files/table-site.ts';
import { startSlowLink } from '../services/servers/slow-link.ts';

const [erased, held, other] = ['52998224725', '11144477735', '44771278202'];

const daySql = (day: number): string =>
  `(SELECT n, DATE '2001-01-01' + ${day} AS dia, ['${erased}', '${held}', '${other}'][n % 3 + 1] AS cpf,
      array_to_string([to_base64(unhex(sha256(n || ' ' || i))) FOR i IN range(50)], '') AS nota
    FROM range(${day * 120}, ${(day + 1) * 120}) t(n))`;

/**
 * An installation on S3 with a cache of 1 MB, and the table `banco.mov` of more than five times that size. It has
 * 3,600 rows in 30 daily files, and each of three people has a third of every file.
 */
export const openSmallCacheSite = async () => {
  const t = await openTableSite('s3');
  const link = await startSlowLink(String(t.site.s3?.endpoint));
  Object.assign(t.site.env, {
    AWS_ENDPOINT_URL: link.endpoint,
    LAKE_CACHE: '1MB',
    LASTRO_TRANSFORMS: join(t.site.folder, 'transforms'),
  });

  await using session = await openDuckDb();
  const source = join(t.site.folder, 'mov.parquet');
  await session.connection.run(`COPY ${daySql(0)} TO '${source}'`);
  await t.lastro('load', source, '--table', 'banco.mov', '--personal', 'cpf:delete', '--readers', 'lake');

  const tableBytes = await t.site.withLake(async (lake) => {
    const table = await loadTable(lake, 'banco.mov');
    const append: DataFile[] = [];
    for (let day = 1; day < 30; day++)
      append.push(...(await streamDataFiles({ lake, session }, table, daySql(day))));

    await commit({ lake, pool: t.site.pool() }, { fence: 'none' }, [{ table, append }]);
    return sumOf(append, ({ bytes }) => bytes);
  });
  expect(tableBytes).toBeGreaterThan(5e6);

  return {
    ...t,
    traffic: link.traffic,
    /** Runs a command, and returns its result with the bytes that it downloaded, as a multiple of the table's size. */
    measure: async <Result>(command: () => Promise<Result>) => {
      const before = link.traffic.bytes;
      const result = await command();
      return { result, passes: (link.traffic.bytes - before) / tableBytes };
    },
    /** Returns the value of an aggregate, with a cache that holds the table. */
    total: async (table: string, aggregate = 'count(*)'): Promise<unknown> => {
      t.site.env['LAKE_CACHE'] = '1GB';
      const [value] = await t.values(table, aggregate);
      t.site.env['LAKE_CACHE'] = '1MB';
      return value;
    },
    close: async (): Promise<void> => {
      await t.close();
      link[Symbol.dispose]();
    },
  };
};

export type SmallCacheSite = Awaited<ReturnType<typeof openSmallCacheSite>>;

/**
 * Updates a row of every file, appends, deletes, and undoes all that.
 * @param readCost the most that reading a narrow column may download, as a multiple of the table's size
 */
export const expectLoadsToWork = async (t: SmallCacheSite, readCost: number): Promise<void> => {
  const load = async (name: string, csv: string, ...flags: string[]) => {
    const path = relative('.', await t.file(name, csv));
    return t.measure(() => t.lastro<LoadSummary>('load', path, '--table', 'banco.mov', ...flags));
  };
  const checksum = 'sum(hash(n, dia, cpf, nota))::VARCHAR';
  const updated = "sum(hash(n, dia, cpf, if(n % 121 = 0, 'nova', nota)))::VARCHAR";
  const [before, after] = [await t.total('banco.mov', checksum), await t.total('banco.mov', updated)];

  const corrections = Array.from({ length: 30 }, (_, day) => `${day * 121},nova\n`);
  const upsert = await load('correcoes.csv', `n,nota\n${corrections.join('')}`, '--key', 'n');
  expect(upsert.result.updated).toBe(30);
  // An upsert also rewrites 2 MB of small files, and its commit searches the new ones for personal data.
  expect(upsert.passes).toBeLessThan(readCost + 0.8);
  expect(await t.total('banco.mov', checksum)).toBe(after);

  const append = await load(
    'novas.csv',
    'n,nota\n7,repetida\n9000,outra\n',
    '--append',
    '--force',
    '--evolve',
  );
  expect(append.passes).toBeLessThan(0.3);

  const rollback = await t.measure(() => t.lastro('load', 'rollback', String(append.result.runId)));
  expect(rollback.passes).toBeLessThan(0.05);

  const preview = await t.measure(() => t.delete('banco.mov', 'n % 10 = 0', '--dry-run'));
  expect(preview.result).toMatchObject({ rows: 360, rowsBefore: 3600, preview: { length: 5 } });
  expect(preview.passes).toBeLessThan(readCost + 0.2);

  const deletion = await t.measure(() => t.delete('banco.mov', 'n % 10 = 0'));
  expect(deletion.result.rows).toBe(360);
  expect(deletion.passes).toBeLessThan(readCost + 1.1);

  await t.lastro('table', 'undelete', String(deletion.result.runId));
  await t.lastro('load', 'rollback', String(upsert.result.runId));
  expect(await t.total('banco.mov', checksum)).toBe(before);
};

/** Joins the files in pairs. The new files are too large to join, and both commands say so. */
const expectCompactionToWork = async (t: SmallCacheSite): Promise<void> => {
  const health = async (): Promise<string> => (await t.site.attempt('table', 'banco.mov')).stdout;
  const advice = 'LAKE_CACHE must hold four files to compact them: raise it to at least 2MB';

  expect(await health()).toContain('run `lastro table compact`');
  const first = await t.site.attempt('table', 'compact', 'banco.mov', '--json');
  expect(JSON.parse(first.stdout)).toMatchObject({ filesBefore: 30, filesAfter: 15 });
  expect(first.stderr).toContain(advice);

  expect(await health()).toContain(advice);
  expect(await t.site.attempt('table', 'compact', 'banco.mov')).toMatchObject({
    stdout: 'Nothing to compact.\n',
    stderr: expect.stringContaining(advice),
  });
};

/** Erases, holds, deletes, expires and compacts rows of `banco.mov`. Each step touches more than fits in the cache. */
export const expectRewritesToWork = async (t: SmallCacheSite): Promise<void> => {
  const heldCopy = async (): Promise<string | undefined> =>
    /\w+\.banco_mov_\w{8}/.exec((await t.site.attempt('tables', '--json')).stdout)?.[0];

  await expectCompactionToWork(t);

  expect(await t.site.attempt('report', 'subject', erased, '--purpose', 'LGPD-1', '--json')).toMatchObject({
    stdout: expect.stringContaining('banco.mov'),
    stderr: expect.stringContaining('banco.mov: the answer lacks the values of 200 rows'),
  });
  const erasure = await t.measure(() => t.site.attempt('erase', erased, '--reference', 'LGPD-2'));
  expect(erasure.passes).toBeLessThan(6);
  expect(await t.total('banco.mov')).toBe(2400);

  await t.lastro('hold', held, '--reason', 'Processo 1');
  await t.delete('banco.mov', 'n % 3 = 1', '--dry-run');
  await t.delete('banco.mov', 'n % 3 = 1 AND n > 1');
  await t.delete('banco.mov', 'n = 1');
  await t.lastro('table', 'expire', 'banco.mov', '--older-than', new Date().toISOString());
  const copy = String(await heldCopy());
  expect([await t.total('banco.mov'), await t.total(copy)]).toEqual([1200, 1200]);

  await t.lastro('hold', held, '--release');
  await t.lastro('table', 'maintain');
  expect((await heldCopy()) ? await t.total(copy) : 0).toBe(0);

  await t.lastro('retention', 'banco.mov', '--period', '5y', '--column', 'dia', '--confirm', '1200');
  await t.lastro('retention', 'banco.mov', '--apply');
  expect(await t.total('banco.mov')).toBe(0);
};
