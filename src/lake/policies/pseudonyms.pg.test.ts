// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type TestLake, testLake } from '../../../test/services/builders/lake.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { personIdsFromKeys } from '../../platform/privacy/person-ids.ts';
import type { QueryNotice } from '../../shared/wording/query-notices.ts';
import { declareViews } from '../catalog/views.ts';
import { openDuckDbEngine } from '../engines/duckdb.ts';
import { openFileCache } from '../file-cache.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { declarePersonal } from '../privacy/ownership.ts';
import type { LakeEngine } from '../query/engine.ts';
import { guardTables, type PersonalRead } from './guard-tables.ts';
import { readPolicies } from './policies.ts';
import { pseudonymsOf } from './pseudonyms.ts';

let database: TestDatabase;
let test: TestLake;
let engine: LakeEngine;
let policies: Policies;

const key = 'ab'.repeat(32);
const cpf = '01234567890';
const spellings = [cpf, '012.345.678-90', ' 012 345 678/90', '1234567890', '1234567890.0', `000${cpf}`];

beforeAll(async () => {
  policies = { ...(await readPolicies()), personIdKeys: () => [key] };
  database = await testDatabase();
  test = await testLake(database.pool);
  const cache = await openFileCache({ store: test.lake.store, folder: join(test.folder, 'cache') });
  engine = openDuckDbEngine({ open: async () => ({ lake: test.lake, cache }) });

  const texts = ['cpf', 'uf', 'cpf_oculto'].map((name) => ({ name, type: 'string' }) as const);
  const numbers = ['cpf_numero', 'renda'].map((name) => ({ name, type: 'long' }) as const);
  const table = await test.create('an.t', {
    columns: [...texts, ...numbers],
    readers: 'lake',
    owner: 'test',
  });
  await declarePersonal(test.lake, table, {
    cpf: 'masked',
    cpf_oculto: 'hidden',
    cpf_numero: 'masked',
    renda: 'masked',
  });
  await test.add(
    'an.t',
    `(SELECT *, cpf AS cpf_oculto, ${Number(cpf)} AS cpf_numero, 5000 AS renda FROM (
       SELECT unnest(['${spellings.join("', '")}']) AS cpf, 'SP' AS uf
       UNION ALL SELECT unnest(['11.222.333/0001-81', '11222333000181']), 'PJ'
       UNION ALL SELECT unnest(['Maria', '', '0', '01310-100', NULL]), 'XX'))`,
  );
  const columns = [
    ...['cpf', 'contrato', 'cod_produto'].map((name) => ({ name, type: 'string' }) as const),
    { name: 'valor', type: 'double' },
    { name: 'pago_em', type: 'timestamp' },
  ] as const;
  const contracts = await test.create('an.c', { columns: [...columns], readers: 'lake', owner: 'test' });
  await declarePersonal(test.lake, contracts, { cpf: 'masked' });
  await declareViews(database.pool, [{ name: 'an.v', about: '', sql: 'SELECT cpf AS quem, uf FROM an.t' }]);
});
afterAll(async () => {
  await engine.close();
  await test.close();
  await database.drop();
});

const run = async (sql: string, { area = 'CRD01', granted = false } = {}) => {
  const reads: PersonalRead[] = [];
  const notices: QueryNotice[] = [];
  const reader = { scopes: new Set(['lake:read']), areas: new Set([area]), granted: { has: () => granted } };
  const guard = guardTables(policies, reader, async (read) => void reads.push(read));

  const batches = await Array.fromAsync(
    engine.query(sql, {
      guard,
      named: [{ name: 'cpf', type: 'text', value: cpf }],
      onNotices: (found) => notices.push(...found),
    }),
  );
  return { values: batches.flatMap(({ rows }) => rows.flat()), reads, notices };
};

it("a phone number without punctuation gets a phone's mask, never a CPF's or a CNPJ's", async () => {
  const names = ['celular', 'chave_pix', 'cpf'];
  const table = await test.create('an.fones', {
    columns: names.map((name) => ({ name, type: 'string' }) as const),
    readers: 'lake',
    owner: 'test',
  });
  await declarePersonal(test.lake, table, { celular: 'masked', chave_pix: 'masked', cpf: 'masked' });
  await test.add(
    'an.fones',
    `(SELECT x AS celular, x AS chave_pix, x AS cpf
      FROM unnest(['11987650112', '52998224725', '11144477735', '01511987650112', '(11) 98765-0112',
        '02558157000162', '11222333000181']) t (x))`,
  );

  expect((await run("SELECT concat_ws(' ', celular, chave_pix, cpf) FROM an.fones")).values).toEqual([
    '***0112 ***0112 ***.876.501-**',
    '***4725 ***.982.247-** ***.982.247-**',
    '***.444.777-** ***.444.777-** ***.444.777-**',
    '***0112 01511987650112 01511987650112',
    '***0112 ***0112 ***0112',
    '02558157000162 02558157000162 02558157000162',
    '11222333000181 11222333000181 11222333000181',
  ]);
});

describe('a pseudonym', () => {
  const ofPerson =
    "SELECT DISTINCT unnest([cpf_pseudonimo, cpf_numero_pseudonimo]) FROM an.t WHERE uf = 'SP'";

  it('is equal for every spelling and for a number, also under a grant, and its read is audited', async () => {
    const { values, reads } = await run(ofPerson);

    expect(values).toEqual(pseudonymsOf(policies, 'CRD01', cpf));
    expect((await run(ofPerson, { granted: true })).values).toEqual(values);
    expect(reads).toEqual([{ table: 'an.t', columns: ['cpf', 'cpf_numero'], clear: false }]);
  });

  it('differs by area, by key and from the id in certificates', async () => {
    const ids = [
      ...(await run(ofPerson, { area: 'CRD02' })).values,
      ...pseudonymsOf({ ...policies, personIdKeys: () => [key, 'cd'.repeat(32)] }, 'CRD01', cpf),
      personIdsFromKeys(key, [])(cpf),
    ];

    expect(new Set(ids.map((id) => String(id).slice(-20))).size).toBe(4);
  });

  it('counts a CNPJ once, and is null for any other value', async () => {
    const { values } = await run(
      'SELECT uf, count(cpf_pseudonimo), count(DISTINCT cpf_pseudonimo) FROM an.t GROUP BY 1 ORDER BY 1',
    );

    expect(values).toEqual(['PJ', 2, 1, 'SP', 6, 1, 'XX', 0, 0]);
  });

  it.each([
    'SELECT cpf_oculto_pseudonimo FROM an.t',
    'SELECT renda_pseudonimo FROM an.t',
    `SELECT cpf_pseudonimo FROM (SELECT '${cpf}' AS cpf FROM an.t)`,
  ])('does not exist in %s', (sql) => expect(run(sql)).rejects.toThrow('not found'));

  it('is not among the columns of SELECT *', async () => {
    expect((await run("FROM an.t WHERE uf = 'SP' LIMIT 1")).values).toHaveLength(5);
  });

  it('has a key that a query cannot read', async () => {
    const reading = (value: string) =>
      run(`SELECT ${value} FROM range(50000) r(i), (SELECT min(cpf_pseudonimo) FROM an.t)`);

    for (const call of [
      'string_agg(pg_get_viewdef(i))',
      "getvariable('pseudonym_key')",
      "json_serialize_plan('FROM an.t')",
    ])
      await expect(reading(call)).rejects.toThrow('not allowed');
  });
});

describe('a query that tells people apart by their masks alone', () => {
  it.each([
    'SELECT count(DISTINCT cpf) FROM an.t',
    'SELECT count(DISTINCT cpf_numero), count(cpf_pseudonimo) FROM an.t',
    'SELECT cpf, count(*) FROM an.t GROUP BY 1',
    'SELECT cpf AS quem, count(*) FROM an.t GROUP BY ALL',
    'SELECT count(*) FROM an.v GROUP BY quem',
    'SELECT cpf FROM an.t UNION SELECT uf FROM an.t',
    'SELECT count(*) FROM (SELECT DISTINCT cpf FROM an.t)',
    'SELECT uf FROM an.t QUALIFY row_number() OVER (PARTITION BY cpf) = 1',
    'SELECT count(*) FROM an.t a JOIN an.t b USING (cpf)',
    "SELECT count(*) FROM an.t a LEFT JOIN an.v b ON a.cpf = b.quem AND b.uf = 'SP'",
    'SELECT count(*) FROM an.t a, an.v b WHERE a.cpf = b.quem',
    'SELECT uf FROM an.t WHERE cpf IN (SELECT quem FROM an.v)',
    'SELECT uf, cpf, count(*) FROM an.t GROUP BY ALL',
    'SELECT count(*) FROM an.t a JOIN an.t b USING (uf, cpf)',
    'SELECT count(*) FROM an.t a JOIN an.t b ON a.uf = b.uf WHERE a.cpf = b.cpf',
    'SELECT cod_produto, cpf, sum(valor) FROM an.c GROUP BY ALL',
    "SELECT date_trunc('month', pago_em), cpf, sum(valor) FROM an.c GROUP BY 1, 2",
    'SELECT count(*) FROM an.c a JOIN an.c b ON a.cpf = b.cpf AND a.pago_em < b.pago_em',
  ])('is refused, and is told the pseudonym: %s', async (sql) => {
    await expect(run(sql)).rejects.toMatchObject({
      message: expect.stringMatching(/cpf(_numero)?_pseudonimo/),
      mistake: { code: 'masked_key' },
    });
  });

  it('runs under a grant', async () => {
    const sql = "SELECT count(DISTINCT cpf) FROM an.t WHERE uf = 'PJ'";

    expect((await run(sql, { granted: true })).values).toEqual([2]);
  });
});

describe('the notice of a masked column', () => {
  it.each([
    'SELECT contrato, cpf, count(*) FROM an.c GROUP BY ALL',
    'SELECT DISTINCT * FROM an.c',
    'SELECT DISTINCT cpf, valor FROM an.c',
    'WITH x AS (SELECT contrato AS k, cpf FROM an.c) SELECT count(*) FROM x a JOIN x b USING (k, cpf)',
    'SELECT count(*) FROM an.c a JOIN an.c b ON a.contrato = b.contrato WHERE a.cpf = b.cpf',
    'SELECT length(cpf), count(*) FROM an.t GROUP BY 1',
    "SELECT uf FROM an.t JOIN (SELECT '11222333000181' AS cpf) USING (cpf)",
    `SELECT uf FROM an.t WHERE cpf = '${cpf}'`,
    `SELECT uf FROM an.t WHERE cpf IN ('11222333000181', '${cpf}')`,
    "SELECT uf FROM an.t WHERE cpf = '00000000000191'",
    "SELECT uf FROM an.t WHERE cpf <> '11222333000181'",
    'SELECT cpf.trim(), count(*) FROM an.t GROUP BY ALL',
    'WITH c AS (SELECT upper(cpf) AS x FROM an.t) SELECT DISTINCT x FROM c',
    "SELECT 1 WHERE 'x' IN (SELECT cpf FROM an.t)",
    "SELECT count(*) FILTER (cpf LIKE '0%') FROM an.t",
    'SELECT count(DISTINCT x) FROM (SELECT cpf AS x FROM an.t TABLESAMPLE 5)',
  ])('is given for %s', async (sql) => {
    expect((await run(sql)).notices).toMatchObject([
      { table: /an\.\w/.exec(sql)?.[0], column: 'cpf', pseudonym: 'cpf_pseudonimo' },
    ]);
  });

  it.each([
    "SELECT * FROM an.t a JOIN an.v b USING (uf) WHERE uf = 'SP' ORDER BY cpf LIMIT 5",
    'SELECT uf, min(cpf) FROM an.t GROUP BY ALL HAVING count(cpf) > 1',
    'SELECT cpf_pseudonimo, cpf, count(*) FROM an.t GROUP BY ALL',
    'SELECT cpf FROM an.t UNION ALL SELECT quem FROM an.v',
    'SELECT cpf FROM an.t TABLESAMPLE 5',
    "SELECT uf FROM an.t WHERE uf = 'PJ' AND cpf = '11222333000181'",
    "SELECT uf FROM an.v WHERE quem IN ('11.222.333/0001-81', '12ABC34501DE35')",
  ])('is not given for %s', async (sql) => expect((await run(sql)).notices).toEqual([]));

  it.each(['cpf_oculto', 'cpf_numero'])('is given for a CNPJ in %s, which shows none', async (column) => {
    expect((await run(`FROM an.t WHERE ${column} = '11222333000181'`)).notices).toMatchObject([{ column }]);
  });

  it('leaves a way to join by CNPJ: without punctuation', async () => {
    const sql = `SELECT uf FROM an.t JOIN (SELECT '11.222.333/0001-81' AS cnpj)
      ON translate(cpf, './-', '') = translate(cnpj, './-', '')`;

    expect((await run(sql)).values).toEqual(['PJ', 'PJ']);
  });

  it('leaves a way to find a person: by the mask', async () => {
    expect((await run("SELECT DISTINCT uf FROM an.t WHERE cpf = '***.345.678-**'")).values).toEqual(['SP']);
  });

  it('names no pseudonym for a hidden column, and is not given under a grant', async () => {
    const sql = 'SELECT uf FROM an.t WHERE cpf_oculto IS NOT NULL';

    expect((await run(sql)).notices).toMatchObject([{ column: 'cpf_oculto', pseudonym: null }]);
    expect((await run(sql, { granted: true })).notices).toEqual([]);
  });
});

it('gives a notice for the pseudonym of a code, which is null', async () => {
  const columns = [{ name: 'cod_cliente', type: 'string' }] as const;
  const table = await test.create('an.codigos', { columns: [...columns], readers: 'lake', owner: 'test' });
  await declarePersonal(test.lake, table, { cod_cliente: 'masked' });
  await test.add('an.codigos', "(SELECT 'C1' AS cod_cliente)");

  const { notices } = await run('SELECT count(DISTINCT cod_cliente_pseudonimo) FROM an.codigos');
  expect(notices).toMatchObject([{ code: 'null_pseudonym', column: 'cod_cliente_pseudonimo' }]);
});

describe('the notice of a value', () => {
  const noticesOf = async (condition: string) => {
    const rows = "SELECT *, cpf_pseudonimo AS pessoa, DATE '2026-01-01' AS dia FROM an.t";
    return (await run(`SELECT count(*) FROM (${rows}) WHERE ${condition}`, { granted: true })).notices;
  };

  it.each([
    ['renda > 50.000', { code: 'ambiguous_number', literal: '50.000', readAs: '50' }],
    ["renda::DOUBLE BETWEEN '1.500' AND 9000", { code: 'ambiguous_number', readAs: '1.5' }],
    ["dia >= '01/03/26'", { code: 'ambiguous_date', literal: '01/03/26', readAs: '0001-03-26' }],
    ["dia >= TIMESTAMP '1-3-26 10:00'", { code: 'ambiguous_date', readAs: '0001-03-26' }],
    [`cpf_pseudonimo = '${cpf}'`, { code: 'not_a_pseudonym', column: 'cpf_pseudonimo' }],
    ['pessoa IN ($cpf)', { code: 'not_a_pseudonym' }],
    ['uf = cpf_pseudonimo', { code: 'not_a_pseudonym' }],
    ['cpf = cpf_pseudonimo', { code: 'not_a_pseudonym' }],
    [`pessoa = 'CRD02-${'a'.repeat(20)}'`, { code: 'not_a_pseudonym' }],
  ])('is given for %s', async (condition, notice) => {
    const notices = await noticesOf(condition);

    expect(notices).toMatchObject([notice]);
    expect(JSON.stringify(notices)).not.toContain(cpf);
  });

  it.each([
    'renda IN (50000, 50.0000, 0.125, 1000.500, 50.00)',
    "uf IN ('01/03/26', '50.000') OR strftime(dia, '%d/%m/%y') = '01/03/26'",
    "dia BETWEEN '2026-03-01' AND strptime('01/03/26', '%d/%m/%y')",
    `pessoa IN (cpf_pseudonimo, '', 'CRD01-${'a'.repeat(20)}')`,
  ])('is not given for %s', async (condition) => expect(await noticesOf(condition)).toEqual([]));
});
