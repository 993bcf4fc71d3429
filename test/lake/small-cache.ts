import { join } from 'node:path';
import { expect } from 'vitest';
import { commit, type DataFile, loadTable, streamDataFiles } from '../../src/lake/lake.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { sumOf } from '../../src/shared/sum.ts';
import { openTableSite } from '../files/table-site.ts';
import { startSlowLink } from '../services/servers/slow-link.ts';

const [erased, held, other] = ['52998224725', '11144477735', '44771278202'];

const daySql = (day: number): string =>
  `(SELECT n, DATE '2001-01-01' + ${day} AS dia, ['${erased}', '${held}', '${other}'][n % 3 + 1] AS cpf,
      array_to_string([to_base64(unhex(sha256(n || ' ' || i))) FOR i IN range(45)], '') AS nota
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

  await t.site.withLake(async (lake) => {
    const table = await loadTable(lake, 'banco.mov');
    const append: DataFile[] = [];
    for (let day = 1; day < 30; day++)
      append.push(...(await streamDataFiles({ lake, session }, table, daySql(day))));

    await commit({ lake, pool: t.site.pool() }, { fence: 'none' }, [{ table, append }]);
    expect(sumOf(append, ({ bytes }) => bytes)).toBeGreaterThan(5e6);
  });

  return {
    ...t,
    traffic: link.traffic,
    close: async (): Promise<void> => {
      await t.close();
      link[Symbol.dispose]();
    },
  };
};

export type SmallCacheSite = Awaited<ReturnType<typeof openSmallCacheSite>>;

/** Erases, holds, deletes, expires and compacts rows of `banco.mov`. Each step touches more than fits in the cache. */
export const expectRewritesToWork = async (t: SmallCacheSite): Promise<void> => {
  const count = async (table: string): Promise<unknown> => {
    t.site.env['LAKE_CACHE'] = '1GB';
    const [rows] = await t.values(table, 'count(*)');
    t.site.env['LAKE_CACHE'] = '1MB';
    return rows;
  };
  const heldCopy = async (): Promise<string | undefined> =>
    /\w+\.banco_mov_\w{8}/.exec((await t.site.attempt('tables', '--json')).stdout)?.[0];

  expect(await t.lastro('table', 'compact', 'banco.mov')).toMatchObject({ filesBefore: 30, filesAfter: 15 });
  expect(await t.lastro('table', 'compact', 'banco.mov')).toMatchObject({ filesBefore: 0 });

  expect(JSON.stringify(await t.lastro('report', 'subject', erased, '--purpose', 'LGPD-1'))).toContain(
    'banco.mov',
  );
  await t.site.attempt('erase', erased, '--reference', 'LGPD-2');
  expect(await count('banco.mov')).toBe(2400);

  await t.lastro('hold', held, '--reason', 'Processo 1');
  await t.delete('banco.mov', 'n % 3 = 1', '--dry-run');
  await t.delete('banco.mov', 'n % 3 = 1 AND n > 1');
  await t.delete('banco.mov', 'n = 1');
  await t.lastro('table', 'expire', 'banco.mov', '--older-than', new Date().toISOString());
  const copy = String(await heldCopy());
  expect([await count('banco.mov'), await count(copy)]).toEqual([1200, 1200]);

  await t.lastro('hold', held, '--release');
  await t.lastro('table', 'maintain');
  expect((await heldCopy()) ? await count(copy) : 0).toBe(0);

  await t.lastro('retention', 'banco.mov', '--period', '5y', '--column', 'dia', '--confirm', '1200');
  await t.lastro('retention', 'banco.mov', '--apply');
  expect(await count('banco.mov')).toBe(0);
};
