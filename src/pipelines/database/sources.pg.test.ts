// @module-tag slow

import fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type Sources,
  sourceMissing,
  startSources,
} from '../../../test/services/builders/source-databases.ts';
import { startTcpProxy } from '../../../test/services/servers/tcp-proxy.ts';
import { withPostgres } from '../../platform/databases/postgres/connection.ts';
import { postgresRelation } from '../../platform/databases/postgres/relation.ts';
import type { CustomSource } from '../definition/declaration.ts';
import { proposeForTable } from '../sample/propose-table.ts';
import { type DatabaseSourceOptions, databaseSource } from './database-source.ts';
import { readJson, withTable } from './source-table.ts';

let t: Sources;
beforeAll(async () => {
  t = await startSources();
});
afterAll(() => t.close());

const readPage = async (
  options: DatabaseSourceOptions,
  request: Partial<Parameters<CustomSource['read']>[0]> = {},
) => {
  const first = { from: new Date(), to: new Date(), slice: {}, next: null, watermark: null, env: t.env };
  const page = await databaseSource(options).read({
    ...first,
    signal: new AbortController().signal,
    ...request,
  });
  return { ...page, records: JSON.parse(Buffer.from(page.body).toString()) as Record<string, string>[] };
};

const dialects = {
  postgres: { urlFrom: 'ERP_URL', instant: 'timestamptz', bytes: 'bytea', hex: "'\\x", password: 'PASSWORD' },
  mysql: {
    urlFrom: 'LOJA_URL',
    instant: 'timestamp',
    bytes: 'binary(16)',
    hex: "x'",
    password: 'IDENTIFIED BY',
  },
};

describe.each(['postgres', 'mysql'] as const)('%s', (kind) => {
  const { urlFrom, instant, bytes, hex, password } = dialects[kind];
  const idOf = (byte: string): string => `${hex}${byte.repeat(16)}'`;
  const totals = async (table: string): Promise<unknown[]> =>
    (await t.rows(`SELECT total::INT FROM ${table} ORDER BY dia`)).flat();

  beforeEach(({ skip }) => skip(sourceMissing[kind] !== undefined, sourceMissing[kind]));
  beforeAll(async () => {
    await t[kind]?.run(
      `CREATE TABLE pix (id int PRIMARY KEY, contrato_id ${bytes}, valor decimal(12,2), pago_em ${instant});
       INSERT INTO pix VALUES (1, ${idOf('ab')}, 100, '2026-03-31 10:00:00'), (2, ${idOf('ab')}, 200, '2026-03-31 22:30:00'),
         (3, ${idOf('ab')}, 400, '2026-04-01 09:00:00');
       CREATE VIEW pix_dia AS SELECT CAST(pago_em AS date) AS dia, sum(valor) AS total, max(pago_em) AS updated_at FROM pix GROUP BY 1;
       CREATE VIEW v_pix AS SELECT id, contrato_id, nullif(id, 2) AS numero, pago_em FROM pix;
       CREATE TABLE clientes (id int PRIMARY KEY, nome varchar(9), senha_hash varchar(9));
       INSERT INTO clientes VALUES (1, 'Ana', 'SEGREDO')`,
    );
  });

  it("load evaluates a view or query in the server's zone, or in one that the table remembers", async () => {
    const { url } = t[kind];
    await t.load(url, `${kind}.dias`, '--source-table', 'pix_dia');
    expect(await totals(`${kind}.dias`)).toEqual([300, 400]);

    const march = [
      '--query',
      "SELECT 1 AS dia, sum(valor) AS total FROM pix WHERE pago_em < '2026-04-01'",
      '--replace',
    ];
    for (const [options, total] of [
      [[], 300],
      [['--source-zone', '+03:00'], 100],
      [[], 100],
    ] as const) {
      await t.load(url, `${kind}.marco`, ...march, ...options);
      expect(await totals(`${kind}.marco`)).toEqual([total]);
    }
  });

  it('a table whose rows were evaluated in UTC by default keeps that zone, with a notice', async () => {
    const load = (...options: string[]) =>
      t.load(t[kind].url, `${kind}.antiga`, '--source-table', 'pix_dia', '--replace', ...options);
    const { runId } = await load('--source-zone', 'UTC');
    await t.database.pool.query('UPDATE loaded_files SET source_zone = NULL WHERE run_id = $1', [runId]);

    expect((await load()).notices.join()).toContain('--source-zone server');
    expect(await totals(`${kind}.antiga`)).toEqual([100, 600]);
    expect((await load('--source-zone', 'server')).notices).toEqual([]);
    expect(await totals(`${kind}.antiga`)).toEqual([300, 400]);
  });

  it('a pipeline follows a view by its declared key', async () => {
    const name = `dias${kind}`;
    expect(await t.propose(name, t[kind].url, 'pix_dia')).toMatch(/FAILED.*--key/);
    expect(await t.propose(name, t[kind].url, 'v_pix', '--key', 'contrato_id')).toContain('several rows');
    expect(await t.propose(name, t[kind].url, 'v_pix', '--key', 'numero')).toContain('numero is null');

    await t.propose(name, t[kind].url, 'pix_dia', '--key', 'dia');
    expect(await t.pipeline('run', name)).not.toMatch(/failed/i);
    expect(await totals(`silver.${name}`)).toEqual([300, 400]);
  });

  it("a view's cursor compares instants, and a page never ends within a repeated key", async () => {
    const options = { urlFrom, table: 'v_pix', cursor: 'pago_em', overlap: '11 hours', pageRows: 1 };
    const silver = { columns: {}, key: ['contrato_id'] };
    const { records, watermark } = await readPage(options, { silver });
    expect(records).toHaveLength(3);

    const changes = await readPage(options, { silver, watermark });
    expect(changes.records.map(({ pago_em }) => pago_em).sort()).toEqual([
      '2026-04-01T01:30:00Z',
      '2026-04-01T12:00:00Z',
    ]);
  });

  it("a binary key joins with a loaded table's, and its rows can change and be removed", async () => {
    const name = `contratos${kind}`;
    await t[kind].run(
      `CREATE TABLE ${name} (id ${bytes} PRIMARY KEY, n int, updated_at ${instant} DEFAULT now());
       INSERT INTO ${name} (id) VALUES (${idOf('ab')}), (${idOf('00')}), (${idOf('5c')})`,
    );
    expect(await t.propose(name, t[kind].url)).toContain('updated_at has no index');
    await t.pipeline('run', name);
    await t[kind].run(`DELETE FROM ${name} WHERE id = ${idOf('5c')}; UPDATE ${name} SET n = 1`);
    await t.pipeline('backfill', name, '--remove-missing');
    await t.load(t[kind].url, `${kind}.pix`, '--source-table', 'pix');

    const joined = `SELECT n, count(p.id)::INT FROM silver.${name} c LEFT JOIN ${kind}.pix p ON c.id = contrato_id GROUP BY c.id, n ORDER BY 2`;
    expect(await t.rows(joined)).toEqual([
      [1, 0],
      [1, 3],
    ]);
  });

  it('an excluded column is not read, even after a rollback, and a misspelled one stops the read', async () => {
    await t.propose(`clientes${kind}`, t[kind].url, 'clientes', '--exclude', 'senha_hash');
    expect((await t.definition(`clientes${kind}`)).match(/\w+: ..senha_hash|senha_hash:/g)).toEqual([
      "exclude: ['senha_hash",
    ]);

    const excluding = (column: string) => readPage({ urlFrom, table: 'clientes', exclude: [column] });
    expect((await excluding('senha_hash')).records).toEqual([{ id: '1', nome: 'Ana' }]);
    await expect(excluding('senha')).rejects.toThrow('no column senha');
    await expect(excluding('id')).rejects.toThrow('the key needs id');
  });

  it('a user with grants on some columns reads those, with a password from a file', async () => {
    await t[kind].run(
      `CREATE USER parcial ${password} 'x y'; GRANT SELECT (id, nome), UPDATE (senha_hash) ON clientes TO parcial`,
    );
    const url = Object.assign(new URL(kind === 'mysql' ? t.mysql.url : t.postgres.directUrl), {
      username: 'parcial',
      password: '',
    });
    url.searchParams.set('passwordfrom', `file://${await t.file('password', 'x y\n')}`);

    const { notices } = await t.load(url.href, `${kind}.clientes`, '--source-table', 'clientes');
    expect(notices.join()).toContain('may read only id, nome');
    const { records } = await readPage({ urlFrom, table: 'clientes' }, { env: { [urlFrom]: url.href } });
    expect(records).toEqual([{ id: '1', nome: 'Ana' }]);

    // Only PostgreSQL tells a revoked column from a dropped one.
    if (kind !== 'postgres') return;
    const silver = { columns: { senha_hash: { type: 'string' } }, key: ['id'] } as const;
    const revoked = readPage({ urlFrom, table: 'clientes' }, { silver, env: { [urlFrom]: url.href } });
    await expect(revoked).rejects.toThrow('may not select it');
  });

  it('pages that are copied as bytes have the JSON that decoding each value gives', async () => {
    const texts = fc.sample(fc.string({ unit: fc.constantFrom(...'aNã€😀 "\\\t\n\r\v\b\x01\x7f') }), 60);
    const textSql = (text: string): string => {
      const utf8 = `${hex}${Buffer.from(text).toString('hex')}'`;
      return kind === 'mysql' ? `CONVERT(${utf8} USING utf8mb4)` : `convert_from(${utf8}, 'UTF8')`;
    };
    const oddTimes =
      kind === 'mysql'
        ? ['0000-00-00']
        : ['infinity', '-infinity', '0044-03-15 BC', '12026-01-01', '0900-01-01'];
    const times = ['NULL', ...['2026-03-31 22:30:00.12', ...oddTimes].map((time) => `'${time}'`)];
    const rows = texts.map(
      (text, at) =>
        `(${textSql(`${at}-${text}`)}, ${textSql(text)}, ${at % 2 === 0}, ${idOf('5c')}, ${at} / 7.0, ${Array(3).fill(times[at % times.length])})`,
    );
    await t[kind].run(
      `CREATE TABLE variados (id varchar(40) PRIMARY KEY, texto text, ok boolean, b ${bytes}, n float, dia date,
         hora ${kind === 'mysql' ? 'datetime(6)' : 'timestamp'}, instante ${instant} NULL);
       INSERT ${kind === 'mysql' ? 'IGNORE' : ''} INTO variados VALUES ${rows}`,
    );

    await withTable({ url: t[kind].url, table: 'variados', nativeTypes: true }, t, async (table) => {
      const { columns, fromSql } = table;
      const values = columns.map(({ type, valueSql }) =>
        kind === 'mysql' && type !== 'binary' ? `CAST(${valueSql} AS CHAR)` : valueSql,
      );
      const decoded = (await table.query(`SELECT ${values} FROM ${fromSql} ORDER BY t.id`)).map((row) =>
        Object.fromEntries(
          columns.map(({ name, recordValue }, at) => [name, row[at] == null ? null : recordValue(row[at])]),
        ),
      );
      expect(decoded).toHaveLength(texts.length);

      let after: string[] | null = null;
      for (let start = 0; start <= decoded.length; start += 6) {
        const page = await readJson(table, { after, limit: 6 });
        expect(page.json.toString()).toBe(JSON.stringify(decoded.slice(start, start + 6)));
        after = page.next;
      }
    });
  });

  it('a row that changes behind a read is in the next one', async () => {
    await t[kind].run(
      'CREATE TABLE versoes (id int PRIMARY KEY, versao int); INSERT INTO versoes VALUES (1, 1), (2, 2), (3, 3)',
    );
    const options = { urlFrom, table: 'versoes', cursor: 'versao', overlap: '0', pageRows: 2 };
    const first = await readPage(options);
    await t[kind].run('UPDATE versoes SET versao = 10 * id WHERE id <> 2');
    const last = await readPage(options, { next: first.next });

    const { records } = await readPage(options, { watermark: last.watermark ?? first.watermark });
    expect(records.map(({ versao }) => versao)).toEqual(['10', '30']);
  });
});

it("reads a row that is larger than MySQL's sort buffer, with and without an index on the cursor", async ({
  skip,
}) => {
  skip(sourceMissing.mysql !== undefined, sourceMissing.mysql);
  await t.mysql.run(
    `CREATE TABLE propostas (id int PRIMARY KEY, bureau json, versao int);
     INSERT INTO propostas WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 200)
       SELECT n, JSON_OBJECT('n', REPEAT('x', IF(n = 199, 300000, 2000))), n FROM s`,
  );
  const options = { urlFrom: 'LOJA_URL', table: 'propostas', cursor: 'versao', overlap: '2' };
  const { records, watermark } = await readPage(options);
  expect(records).toHaveLength(200);

  await t.mysql.run('CREATE INDEX versao ON propostas (versao)');
  expect((await readPage(options, { watermark })).records).toHaveLength(3);
});

it("a new column gets the database's type, and a plain numeric holds a later quotient", async () => {
  await t.postgres.run(
    `CREATE TABLE taxas (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), parcela numeric, updated_at timestamptz DEFAULT now());
     INSERT INTO taxas (parcela) VALUES (10.25)`,
  );
  await t.propose('taxas', t.postgres.url);
  await t.pipeline('run', 'taxas');
  await t.postgres.run(
    'ALTER TABLE taxas ADD limite numeric(12,2) DEFAULT 500, ADD prazo int DEFAULT 6; INSERT INTO taxas (parcela, prazo) VALUES (10 / 3.0, 12)',
  );
  const summary =
    'SELECT count(*)::INT, min(parcela)::VARCHAR, typeof(max(limite)), max(prazo) FROM silver.taxas';
  const expected = [[2, '3.33333333333333330000', 'DECIMAL(12,2)', 12]];

  expect(await t.pipeline('run', 'taxas', '--refill')).toContain('"limite": added as decimal(12,2)');
  expect(await t.rows(summary)).toEqual(expected);
  await t.pipeline('run', 'taxas', '--rebuild');
  expect(await t.rows(summary)).toEqual(expected);
  expect(await t.pipeline('compare', 'taxas')).toContain('equals its source');
});

it("without nativeTypes, PostgreSQL's values keep the text that stored rows were hashed with", async () => {
  await t.postgres.run(
    `CREATE DOMAIN sinal AS boolean;
     CREATE TABLE textos (id char(4) PRIMARY KEY, prazo interval, ip inet, s sinal, ok boolean, n int GENERATED ALWAYS AS (1) STORED);
     INSERT INTO textos VALUES ('a', '1 day', '10.0.0.1', true, true)`,
  );
  const { records, types } = await readPage({ urlFrom: 'ERP_URL', table: 'textos' });
  expect(records).toEqual([{ id: 'a', prazo: 'P1D', ip: '10.0.0.1/32', s: 'true', ok: true }]);
  expect(types).toBeUndefined();
});

it('a slow query survives at an address that leads to several servers', async () => {
  // The second server accepts the same login.
  const { username, password, pathname } = new URL(t.database.url);
  await t.postgres.run(`CREATE DATABASE ${pathname.slice(1)}`);
  const role = `CREATE USER ${username}_${process.pid} PASSWORD '${password}'`;
  await Promise.all([t.postgres.run(role), t.database.pool.query(role)]);
  const proxy = await startTcpProxy(
    Object.assign(new URL(t.database.url), { username: `${username}_${process.pid}` }).href,
  );
  onTestFinished(proxy.close);

  const slow = withPostgres(
    proxy.url,
    (db) => {
      proxy.lead(t.postgres.directUrl);
      return db.query('SELECT 1 AS one FROM pg_sleep(1)');
    },
    { idleCheckMs: 100 },
  );
  expect((await slow).rows).toEqual([{ one: 1 }]);
});

it('pages through a MySQL view whose computed key has another collation than the connection', async ({
  skip,
}) => {
  skip(sourceMissing.mysql !== undefined, sourceMissing.mysql);
  await t.mysql.run(
    `SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci;
     CREATE VIEW uniao AS SELECT 'pix' AS origem, 1 AS id UNION ALL SELECT 'ted', 1`,
  );
  const options = { urlFrom: 'LOJA_URL', table: 'uniao', pageRows: 1 };
  const silver = { columns: {}, key: ['origem', 'id'] };

  const { next } = await readPage(options, { silver });
  expect((await readPage(options, { silver, next })).records).toEqual([{ origem: 'ted', id: '1' }]);
});

it('pages through repeated keys without WITH TIES, if the server is PostgreSQL 12', async () => {
  await t.postgres.run('CREATE VIEW repetidos AS SELECT n / 3 AS k FROM generate_series(0, 3) n');

  await withPostgres(t.postgres.directUrl, async (db) => {
    // Shadow the built-in `current_setting`, so that the server appears to be version 12.
    await db.query(
      `BEGIN; SET LOCAL search_path = public, pg_catalog;
       CREATE FUNCTION current_setting(text) RETURNS text RETURN '120000'`,
    );
    const { columns, page } = await postgresRelation(db, { url: '', table: 'repetidos' });
    const sent = vi.spyOn(db, 'query');
    const request = { columns, key: columns, limit: 2, where: 'true' };

    expect(await page({ ...request, after: null })).toMatchObject({ rows: 3, next: ['0'] });
    expect(await page({ ...request, after: ['0'] })).toMatchObject({ rows: 1, next: null });
    expect(sent.mock.calls.map(([query]) => Object(query).text).join()).not.toContain('WITH TIES');
  });
});

it('a proposal names its uuid columns only if the lake is in Glue', async () => {
  await t.postgres.run('CREATE TABLE chaves (id uuid PRIMARY KEY)');
  const notes = async (usesGlue: boolean): Promise<string> => {
    const context = { env: t.env, signal: new AbortController().signal, usesGlue };
    return (await proposeForTable('chaves', { url: t.postgres.url, table: 'chaves' }, context)).notes.join();
  };

  expect(await notes(true)).toContain('Athena may not read the type uuid (id)');
  expect(await notes(false)).not.toContain('Athena');
});
