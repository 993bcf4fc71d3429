// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { jsonResponse, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { load } from '../../load/load.ts';
import { definePipeline } from '../../pipelines/define.ts';
import { commit } from '../commit.ts';
import { openDuckDbEngine } from '../engines/duckdb.ts';
import { type FileCache, openFileCache } from '../file-cache.ts';
import type { PersonalColumn, Readers } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { listTables, loadTable } from '../iceberg/tables.ts';
import { listLake, showTable } from '../listing.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { reviewPolicies } from '../policy-review.ts';
import { ensureTable } from '../privacy/ownership.ts';
import { type LakeEngine, QueryError } from '../query/engine.ts';
import { buildModel } from '../sql-models/build.ts';
import { policyOfTable } from './decide.ts';
import { guardTables, type PersonalRead } from './guard-tables.ts';
import { readPolicies } from './policies.ts';
import { hasMasks, mayRead } from './table-policy.ts';

let fixture: LakeFixture;
let files: FileCache;
let engine: LakeEngine;
let builtIn: Policies;
const reads: PersonalRead[] = [];

const cpfs = { CRD01: '52998224725', CRD02: '11144477735' };
const people = `('ord_1', 'CRD01', '${cpfs.CRD01}'), ('ord_2', 'CRD02', '${cpfs.CRD02}')`;

type Definition = { owner?: string; readers?: Readers };

const create = async (name: string, columns: string[], values: string, definition: Definition = {}) => {
  await ensureTable(fixture.lake, name, {
    columns: columns.map((column) => ({ name: column, type: 'string' })),
    ...definition,
  });
  await fixture.write(name, `(FROM (VALUES ${values}) t (${columns.join(', ')}))`);
};

const build = async (table: string, sql: string, more: Partial<SqlModel> = {}): Promise<void> => {
  const deps = { ...fixture, files, pool: fixture.database.pool };
  const reads = [...new Set(sql.match(/\b(gold|silver)\.\w+/g))];
  const model = { table, label: table, owner: 'pipelines', sql, hash: sql, reads, allowNullKey: true };
  const { changes } = await buildModel(deps, { ...model, readers: 'lake', key: ['id'], ...more }, null);
  await commit(deps, { fence: 'none' }, changes);
};

const policiesOf = async (tables: object): Promise<Policies> => {
  const file = join(fixture.folder, 'policies.json');
  const patterns = {
    'gold.*': { about: '' },
    'silver.*': { about: '' },
    '*': { about: '', readers: 'admin' },
  };
  await writeFile(file, JSON.stringify({ purposes: {}, tables: { ...patterns, ...tables } }));
  return readPolicies(file);
};

const token = (area: string, scope = 'lake:read') => ({ scopes: new Set([scope]), areas: new Set([area]) });

/** Runs a query with a token, and returns its rows or `refused`. */
const ask = async (sql: string, policies = builtIn, reader = token('CRD02')) => {
  const guard = guardTables(
    policies,
    { ...reader, granted: new Set() },
    async (read) => void reads.push(read),
  );
  try {
    return (await Array.fromAsync(engine.query(sql, { guard }))).flatMap(({ rows }) => rows);
  } catch (error) {
    if (error instanceof QueryError && error.message.includes('is restricted')) return 'refused';
    throw error;
  }
};

beforeAll(async () => {
  fixture = await openLakeFixture();
  builtIn = await readPolicies();
  files = await openFileCache({
    store: fixture.lake.store,
    folder: join(fixture.folder, 'q'),
    maxBytes: 1e9,
  });
  engine = openDuckDbEngine({
    open: async () => ({ lake: fixture.lake, cache: files }),
    limits: { threads: 1 },
  });
  await create('gold.envelopes', ['id', 'area_id', 'requisitante_id'], people);
  await create('silver.metas', ['id', 'meta'], `('1', '5')`, { owner: 'pipeline metas', readers: 'lake' });
});
afterAll(async () => {
  await engine.close();
  await fixture.close();
});

describe('a model over a masked and filtered table', () => {
  const masked = '***.444.777-**';
  const from = 'FROM gold.envelopes';
  let count = 0;
  it.each([
    [
      `SELECT e.id, e.area_id, e.requisitante_id, m.meta ${from} e LEFT JOIN silver.metas m ON m.id = '1'`,
      [['ord_2', 'CRD02', masked, '5']],
    ],
    [
      `WITH e AS (SELECT * ${from}) SELECT area_id AS id, count(DISTINCT requisitante_id) AS n FROM e GROUP BY 1`,
      [['CRD02', 1]],
    ],
    [
      `SELECT id, area_id, requisitante_id[1:3] AS a, rank() OVER (PARTITION BY area_id ORDER BY id) AS n ${from}`,
      [['ord_2', 'CRD02', null, 1]],
    ],
    [
      `SELECT * ${from} a JOIN (SELECT area_id, max(id) AS m ${from} GROUP BY ALL) b USING (area_id)`,
      [['ord_2', 'CRD02', masked, 'ord_2']],
    ],
    [
      `SELECT e.id, e.area_id, e.requisitante_id, m.meta ${from} e ASOF LEFT JOIN silver.metas m ON e.id >= m.id`,
      [['ord_2', 'CRD02', masked, '5']],
    ],
    [
      `SELECT a.id, a.area_id, b.id AS m ${from} a ASOF JOIN gold.envelopes b ON a.area_id = b.area_id AND a.id >= b.id`,
      [['ord_2', 'CRD02', 'ord_2']],
    ],
    [`SELECT e.id, e.area_id FROM silver.metas m ASOF JOIN gold.envelopes e ON m.id <= e.id`, 'refused'],
    [`SELECT a.id, a.area_id, b.id AS m ${from} a ASOF JOIN gold.envelopes b USING (area_id)`, 'refused'],
    [
      `SELECT a.id, a.area_id, b.requisitante_id ${from} a JOIN gold.envelopes b
       ON a.area_id = b.area_id AND replace(a.requisitante_id, '.', '') = b.requisitante_id`,
      [['ord_2', 'CRD02', masked]],
    ],
    [`SELECT e.id, e.area_id ${from} e JOIN silver.metas m ON e.requisitante_id[1:1] = m.id`, 'refused'],
    [`SELECT e.id, e.area_id ${from} e JOIN silver.metas m ON e.requisitante_id[1:1] = '1'`, 'refused'],
    [`SELECT count(*) AS id ${from}`, 'refused'],
    [`SELECT id, area_id, max(id) OVER () AS m ${from}`, 'refused'],
    [`SELECT id, area_id, (SELECT min(id) ${from}) AS m ${from}`, 'refused'],
    [`SELECT id, area_id ${from} WHERE requisitante_id LIKE '111%'`, 'refused'],
    [
      `SELECT e.id, area_id, c ${from} e JOIN (VALUES ('${cpfs.CRD02}')) v (c) ON c = requisitante_id`,
      'refused',
    ],
    [`SELECT COLUMNS('.*') ${from}`, 'refused'],
  ])(
    "a SQL model inherits its source table's column mask and row filter, or refuses the reader if they cannot be carried over: %s",
    async (sql, rows) => {
      const table = `gold.modelo_${++count}`;
      await build(table, sql);
      expect(await ask(`FROM ${table}`)).toEqual(rows);
      expect((await reviewPolicies(fixture.lake, builtIn)).closed.includes(table)).toBe(rows === 'refused');
    },
  );

  it("a model declared exempt from its sources' protection (declassified) is readable, and the exemption is audited once", async () => {
    const declassify = 'Só o total';
    for (const _ of [1, 2]) await build('gold.total', `SELECT count(*) AS id ${from}`, { declassify });
    expect(await ask('FROM gold.total')).toEqual([[2]]);
    const audited = await fixture.database.pool.query(
      `SELECT recurso FROM trilha_auditoria WHERE acao = 'lake.declassify'`,
    );
    expect(audited.rows).toEqual([{ recurso: 'gold.total' }]);
  });

  it('a declassified column loses only its inherited mask, and opens no closed model', async () => {
    const sql = `SELECT id, area_id, requisitante_id, left(requisitante_id, 1) AS x, right(requisitante_id, 1) AS y ${from}`;
    const declassifiedColumns = { x: 'Um dígito' };
    await build('gold.digito', sql, { declassifiedColumns });
    await build('gold.fechada', `${sql} WHERE requisitante_id > '1'`, { declassifiedColumns });
    await build('gold.propria', sql, { declassifiedColumns, personal: { x: 'hidden' } });

    expect(await ask('FROM gold.digito')).toEqual([['ord_2', 'CRD02', masked, '1', null]]);
    expect(await ask('SELECT x FROM gold.fechada')).toBe('refused');
    expect(await ask('SELECT x FROM gold.propria')).toEqual([[null]]);
  });

  it("time travel still masks a SQL model's column that held personal data before the model's SQL was changed", async () => {
    await build('gold.mudou', `SELECT id, area_id, requisitante_id AS x ${from}`);
    const first = (await loadTable(fixture.lake, 'gold.mudou')).metadata['current-snapshot-id'];
    await build('gold.mudou', `SELECT id, area_id, 'livre' AS x ${from}`);
    expect(await ask('SELECT x FROM gold.mudou')).toEqual([['livre']]);
    expect(await ask(`SELECT x FROM gold.mudou AT (VERSION => ${first})`)).toEqual([[masked]]);
  });

  it('a model that an earlier release built without recording its lineage is restricted', async () => {
    await create('gold.antigo', ['id', 'area_id', 'cpf'], people, { owner: 'pipelines', readers: 'lake' });
    const modelSources = new Map([['gold.antigo', ['gold.envelopes']]]);
    expect(await ask('FROM gold.antigo', { ...builtIn, modelSources })).toBe('refused');
  });
});

describe('a model that filters by a constant area', () => {
  const mine = `FROM gold.envelopes WHERE area_id = 'CRD02'`;
  const admin = token('*', 'admin');
  let count = 0;

  it.each([
    [`SELECT count(*) AS id ${mine}`, [[1]]],
    [
      `SELECT id, requisitante_id FROM gold.envelopes e WHERE id > '' AND 'CRD02' = e.area_id`,
      [['ord_2', '***.444.777-**']],
    ],
    [
      `SELECT id, count(*) OVER () AS n, (SELECT min(id) ${mine}) AS m ${mine} LIMIT 1`,
      [['ord_2', 1, 'ord_2']],
    ],
    [
      `WITH a AS (SELECT area_id, count(*) AS id FROM gold.envelopes GROUP BY 1) SELECT id FROM a WHERE area_id = 'CRD02'`,
      [[1]],
    ],
    [
      `SELECT count(*) AS id FROM gold.envelopes a JOIN gold.envelopes b USING (area_id) WHERE a.area_id = 'CRD02'`,
      [[1]],
    ],
  ])('is read by that area alone, with its masks: %s', async (sql, rows) => {
    const table = `gold.area_${++count}`;
    await build(table, sql);

    expect(await ask(`FROM ${table}`)).toEqual(rows);
    expect(await ask(`FROM ${table}`, builtIn, admin)).toEqual(rows);
    expect(await ask(`FROM ${table}`, builtIn, token('CRD01'))).toBe('refused');
  });

  it.each([
    `SELECT count(*) AS id ${mine} OR true`,
    `SELECT count(*) AS id FROM gold.envelopes WHERE NOT area_id = 'CRD02'`,
    `SELECT count(*) AS id FROM gold.envelopes WHERE area_id <= 'CRD02'`,
    `SELECT count(*) AS id FROM gold.envelopes WHERE id = 'CRD02'`,
    `SELECT count(*) AS id ${mine} COLLATE NOCASE`,
    `SELECT count(*) AS id FROM (SELECT 'CRD02' AS area_id FROM gold.envelopes) WHERE area_id = 'CRD02'`,
    `SELECT count(*) FILTER (area_id = 'CRD02') AS id, count(*) AS n FROM gold.envelopes`,
    `SELECT id, (SELECT min(id) FROM gold.envelopes) AS m ${mine}`,
    `SELECT id ${mine} UNION ALL SELECT id FROM gold.envelopes WHERE area_id = 'CRD01'`,
    `SELECT b.id FROM gold.envelopes a, gold.envelopes b WHERE a.area_id = 'CRD02'`,
    `SELECT e.id FROM gold.envelopes e LEFT JOIN silver.metas m ON e.area_id = 'CRD02'`,
    `SELECT e.id FROM silver.metas m ASOF JOIN gold.envelopes e ON m.id <= e.id WHERE e.area_id = 'CRD02'`,
    `SELECT n AS id FROM (SELECT area_id, count(*) OVER () AS n FROM gold.envelopes) WHERE area_id = 'CRD02'`,
    `SELECT id FROM (FROM gold.envelopes ORDER BY id LIMIT 2) WHERE area_id = 'CRD02'`,
    `WITH e AS (FROM gold.envelopes) SELECT id FROM e WHERE area_id = 'CRD02' UNION SELECT id FROM e`,
  ])("stays closed if another area's rows can affect it: %s", async (sql) => {
    const table = `gold.area_${++count}`;
    await build(table, sql);

    expect(await ask(`FROM ${table}`)).toBe('refused');
  });

  it('keeps its declared readers', async () => {
    await build('gold.diretoria', `SELECT id ${mine}`, { readers: 'admin' });
    await build('gold.alheio', `SELECT id ${mine}`, { readers: { areas: ['CRD01'] } });

    for (const table of ['gold.diretoria', 'gold.alheio'])
      for (const area of ['CRD01', 'CRD02'])
        expect(await ask(`FROM ${table}`, builtIn, token(area))).toBe('refused');
  });

  it('passes the restriction on to the models over it, and to credit models', async () => {
    await build('gold.so_dois', `SELECT id ${mine}`);
    await build('gold.so_um', `SELECT id FROM gold.envelopes WHERE area_id = 'CRD01'`);
    await build('gold.copia', 'FROM gold.so_dois');
    await build('gold.ambos', 'FROM gold.so_um UNION ALL FROM gold.so_dois');
    const creditModel = { ...token('CRD01'), isOperator: true };

    expect(await ask('FROM gold.copia')).toEqual([['ord_2']]);
    expect(await ask('FROM gold.copia', builtIn, token('CRD01'))).toBe('refused');
    expect(await ask('FROM gold.copia', builtIn, creditModel)).toBe('refused');
    expect(await ask('FROM gold.ambos')).toBe('refused');
  });

  it("does not copy a filter's CPF into the table's metadata", async () => {
    await build('gold.pessoa', `SELECT id ${mine} AND requisitante_id = '${cpfs.CRD02}'`);

    const { properties } = (await loadTable(fixture.lake, 'gold.pessoa')).metadata;
    expect(JSON.stringify(properties)).not.toContain(cpfs.CRD02);
  });
});

it('a model that is closed by a mask gives an administrator without a grant an error, not nulls', async () => {
  await build('gold.fechado', `SELECT id FROM gold.envelopes WHERE requisitante_id LIKE '111%'`);
  await build('gold.depois', 'FROM gold.fechado');

  for (const table of ['gold.fechado', 'gold.depois'])
    await expect(ask(`FROM ${table}`, builtIn, token('*', 'admin'))).rejects.toThrow(`${table} is closed (`);
});

describe('a policy file', () => {
  const mask = { about: '', personal: { cpf: 'masked' } };

  it('a restricted table stays closed to other readers if the policy file omits it or only masks one of its columns', async () => {
    await create('silver.fechada', ['id', 'area', 'cpf'], people);
    await create('silver.soarea', ['id', 'area', 'cpf'], people, { readers: { areas: ['CRD01'] } });
    for (const policies of [
      await policiesOf({}),
      await policiesOf({ 'silver.fechada': mask, 'silver.soarea': mask }),
    ]) {
      expect(await ask('FROM silver.fechada', policies)).toBe('refused');
      expect(await ask('FROM silver.soarea', policies)).toBe('refused');
      expect(await ask('SELECT id FROM silver.soarea', policies, token('CRD01'))).toHaveLength(2);
      expect(await ask('FROM gold.envelopes', policies)).toEqual([['ord_2', 'CRD02', '***.444.777-**']]);
    }
  });

  it('an administrator of one area can neither read nor list admin-only tables or those of other areas', async () => {
    const admin = token('CRD02', 'admin');
    expect(await ask('FROM silver.soarea', builtIn, admin)).toBe('refused');
    expect(await ask('FROM silver.fechada', builtIn, admin)).toBe('refused');
    expect(await ask('FROM silver.fechada', builtIn, token('*', 'admin'))).toHaveLength(2);
    const listed = (await listLake(fixture.lake, builtIn, { reader: admin })).map(({ table }) => table);
    expect(listed.filter((name) => name.startsWith('silver.'))).toEqual(['silver.metas']);
    expect(await showTable(fixture.lake, builtIn, 'silver.fechada', admin)).toBeNull();
  });

  it('in a masked column, a value that is not a recognisable CPF, CNPJ, e-mail address or phone number is returned as null', async () => {
    const hidden = [
      'Maria Souza Lima',
      '12.345.678-9',
      '529.982.247.25',
      'Maria 529.982.247-25',
      '00052998224725',
    ];
    const shown = {
      '529.982.247-25': '***.982.247-**',
      'maria@x.example': 'm***@x.example',
      '(11) 98765-4321': '***4321',
      '12ABC34501DE35': '12ABC34501DE35',
    };
    const values = [...hidden, ...Object.keys(shown)].map((value, at) => `('${at}', '${value}')`);
    await create('silver.textos', ['id', 'cpf'], values.join(', '), { readers: 'lake' });
    const rows = await ask(
      'SELECT cpf FROM silver.textos ORDER BY id',
      await policiesOf({ 'silver.textos': mask }),
    );
    expect(rows).toEqual([...hidden.map(() => null), ...Object.values(shown)].map((value) => [value]));
  });

  it('a masked column that is a list of strings is masked element by element, and a masked number or list of numbers is returned as null', async () => {
    const list = (element: 'string' | 'long') => ({ list: element });
    const columns = [
      { name: 'cpfs', type: list('string') },
      { name: 'numeros', type: list('long') },
      { name: 'numero', type: 'long' },
    ] as const;
    await ensureTable(fixture.lake, 'silver.listas', { columns, readers: 'lake' });
    const cpf = cpfs.CRD01;
    await fixture.write(
      'silver.listas',
      `(SELECT ['${cpf}', 'Ana'] AS cpfs, [${cpf}] AS numeros, ${cpf} AS numero)`,
    );
    const personal = { cpfs: 'masked', numeros: 'masked', numero: 'masked' };
    const policies = await policiesOf({ 'silver.listas': { about: '', personal } });
    expect(await ask('FROM silver.listas', policies)).toEqual([[['***.982.247-**', null], null, null]]);
  });

  it('a token limited to one area cannot query a table that lacks the column that its row filter names', async () => {
    const policies = await policiesOf({ 'silver.metas': { about: '', area: 'area' } });
    await expect(ask('FROM silver.metas', policies)).rejects.toThrow('to have the column area');
    expect(await ask('FROM silver.metas', policies, token('*'))).toHaveLength(1);
  });

  it('a policy file with a misspelt key is rejected', async () => {
    const misspelt = policiesOf({ 'silver.metas': { about: '', personel: { meta: 'hidden' } } });
    await expect(misspelt).rejects.toThrow('personel');
  });

  it('an entry that misspells its table closes that table, unless it declares no mask', async () => {
    const misspelt = await policiesOf({ 'silver.metsa': { about: '', personal: { meta: 'hidden' } } });
    expect(await ask('FROM silver.metas', misspelt)).toBe('refused');
    expect((await reviewPolicies(fixture.lake, misspelt)).misspelt).toEqual(['silver.metsa (silver.metas)']);

    const harmless = await policiesOf({ 'silver.metsa': { about: '' } });
    expect(await ask('FROM silver.metas', harmless)).toHaveLength(1);
  });

  it.each([
    ['silver.metsa', { area: 'id' }],
    ['silver.metsa', { readers: 'admin' }],
    ['silvr.*', { personal: { meta: 'hidden' } }],
  ])('the misspelt entry %s with %j closes the table that it was meant for', async (name, entry) => {
    const policies = await policiesOf({ [name]: { about: '', ...entry } });

    expect(await ask('FROM silver.metas', policies)).toBe('refused');
    expect((await reviewPolicies(fixture.lake, policies)).misspelt).toContain(`${name} (silver.metas)`);
  });

  it('a misspelt entry also closes the tables that are derived from its table', async () => {
    await create('silver.salarios', ['id', 'valor'], `('1', '4')`, { owner: 'test', readers: 'lake' });
    await build('gold.folha', 'SELECT id, valor FROM silver.salarios');
    const policies = await policiesOf({ 'silver.salario': { about: '', personal: { valor: 'hidden' } } });

    expect(await ask('FROM gold.folha')).toHaveLength(1);
    expect(await ask('FROM gold.folha', policies)).toBe('refused');
  });

  it("an entry for next year's table, or for another short namespace, closes nothing", async () => {
    await create('rh.metas_2026', ['id', 'meta'], `('1', '4')`, { owner: 'test', readers: 'lake' });
    const entry = { about: '', personal: { meta: 'hidden' } };
    const policies = await policiesOf({ '*': { about: '' }, 'rh.metas_2027': entry, 'ri.*': entry });

    expect(await ask('FROM rh.metas_2026', policies)).toEqual([['1', '4']]);
  });

  it('a policy on a silver table also masks its history and restricts its quarantine', async () => {
    const own = { owner: 'pipeline metas', readers: 'lake' } as const;
    await create('silver.metas_historico', ['id', 'meta'], `('1', '4')`, own);
    await create('silver.metas_quarentena', ['registro'], `('{"meta":2}')`, own);
    expect(await ask('FROM silver.metas_quarentena')).toHaveLength(1);
    const policies = await policiesOf({ 'silver.metas': { about: '', personal: { meta: 'hidden' } } });
    expect(await ask('FROM silver.metas_historico', policies)).toEqual([['1', null]]);
    expect(await ask('FROM silver.metas_quarentena', policies)).toBe('refused');
    expect(await ask('FROM silver.metas_quarentena', policies, token('*', 'admin'))).toHaveLength(1);
    expect(reads.at(-1)).toEqual({ table: 'silver.metas_quarentena', columns: ['registro'], clear: true });
  });

  it("checking the lake's access policies reports each policy entry whose name or wildcard matches no table", async () => {
    const policies = await policiesOf({ 'gold.devedors': mask, 'ouro.*': mask, 'gold.areas': { about: '' } });
    expect((await reviewPolicies(fixture.lake, policies)).unmatched).toEqual(['gold.devedors', 'ouro.*']);
  });
});

it('personal columns read through a PIVOT are audited', async () => {
  reads.length = 0;
  await ask(`SELECT p FROM gold.envelopes PIVOT (count(area_id) FOR area_id IN ('CRD01')) p`);
  expect(reads).toMatchObject([{ columns: ['requisitante_id'] }]);
});

/**
 * Fills `silver.<name>` with a file load, or with two pipeline runs that leave rows in its history, change
 * and quarantine tables.
 */
const fill = async (writer: 'load' | 'pipeline', name: string, personal: Record<string, PersonalColumn>) => {
  const { lake, folder, database } = fixture;
  const rows = Object.entries(cpfs).map(([area, cpf], at) => ({ id: `ord_${at + 1}`, area, cpf }));
  if (writer === 'load') {
    const file = join(folder, 'input.csv');
    await writeFile(file, ['id,area,cpf', ...rows.map((row) => Object.values(row).join())].join('\n'));
    const request = { from: [file], table: `silver.${name}`, readers: 'lake', personal } as const;
    await load({ lake, pool: database.pool, files, workFolder: folder }, request);
    return;
  }
  const text = { type: 'string' } as const;
  const pipeline = definePipeline({
    name,
    about: name,
    readers: 'lake',
    personal,
    source: { kind: 'http', base: { env: 'FONTE_URL', default: 'https://api.example' }, path: '/' },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: text, area: text, cpf: text }, key: ['id'], budget: { rows: 1 } },
  });
  let answer: object[] = [...rows.map((row) => ({ ...row, cpf: `${row.cpf} antes` })), { cpf: cpfs.CRD01 }];
  const pipelines = await pipelineFixture(database.pool, { lake, folder, api: () => jsonResponse(answer) });
  await pipelines.run(pipeline);
  answer = rows;
  pipelines.setClock('2024-01-11T02:00:00Z');
  await pipelines.run(pipeline);
};

describe('random chains of loads, pipelines, models, views and policy files', () => {
  /**
   * Each query reads the previous table in the chain (`$t`), and returns the columns id, area and cpf again.
   */
  const steps = [
    'SELECT * FROM $t',
    'SELECT id, area, reverse(cpf) AS cpf FROM $t',
    'SELECT cpf AS id, area, id AS cpf FROM $t',
    `SELECT id, 'CRD02' AS area, cpf FROM $t`,
    'SELECT id, area, t::VARCHAR AS cpf FROM $t t',
    'SELECT id, area, lag(id) OVER (ORDER BY id) AS cpf FROM $t',
    'SELECT id, area, (SELECT string_agg(id) FROM $t) AS cpf FROM $t',
    'SELECT a.id, b.area, a.cpf FROM $t a, $t b',
    'SELECT a.id, area, b.cpf FROM $t a FULL JOIN $t b USING (area)',
    'SELECT a.id, b.area, a.cpf FROM $t a JOIN $t b ON a.area = b.area OR a.area < b.area',
    'SELECT max(id) AS id, area, string_agg(cpf) AS cpf FROM $t GROUP BY ROLLUP (area)',
    'SELECT min(id) AS id, max(area) AS area, min(cpf) AS cpf FROM $t',
    `FROM $t UNION ALL SELECT cpf, 'CRD02', id FROM $t`,
    'FROM $t UNION ALL BY NAME SELECT area, cpf AS id FROM $t',
    'SELECT id, area, u.x AS cpf FROM $t, unnest([cpf]) u (x)',
    'WITH c (cpf, area, id) AS (FROM $t) SELECT id, area, cpf FROM c',
    'SELECT * REPLACE (list_transform([1], x -> cpf)[1] AS id) FROM $t',
    `SELECT #3 AS id, area, '' AS cpf FROM $t`,
  ];
  const chains = fc.record({
    declaredIn: fc.constantFrom('definition', 'file'),
    shown: fc.constantFrom('masked' as const, 'hidden' as const),
    isFiltered: fc.boolean(),
    writer: fc.constantFrom('load' as const, 'pipeline' as const),
    readsHistory: fc.boolean(),
    links: fc.array(fc.record({ sql: fc.constantFrom(...steps), isView: fc.boolean() }), {
      minLength: 1,
      maxLength: 3,
    }),
  });
  let count = 0;

  it('no random chain of SQL models and views shows a reader a value that is masked or filtered out for them in the source table', async () => {
    let open = 0;
    await fc.assert(
      fc.asyncProperty(chains, async ({ declaredIn, shown, isFiltered, writer, readsHistory, links }) => {
        const root = `silver.fonte_${++count}`;
        const personal = { cpf: { shown } };
        await fill(writer, `fonte_${count}`, declaredIn === 'file' ? {} : personal);
        const names = (await listTables(fixture.lake))
          .map(({ namespace, name }) => `${namespace}.${name}`)
          .filter((name) => new RegExp(`fonte_${count}(_|$)`).test(name));
        let source = `(SELECT id, area, cpf FROM ${root}${writer === 'pipeline' && readsHistory ? '_historico' : ''})`;
        for (const [at, { sql, isView }] of links.entries()) {
          const [name, query] = [`gold.elo_${count}_${at}`, sql.replaceAll('$t', source)];
          if (isView)
            await fixture.database.pool.query(`INSERT INTO lake_views VALUES ($1, '', $2)`, [name, query]);
          else await build(name, `SELECT DISTINCT * FROM (${query})`, { key: ['id', 'area', 'cpf'] });
          names.push(name);
          source = name;
        }
        // The policy file is written last, to check that it also applies to models that were built before it.
        const entry = {
          about: '',
          ...(declaredIn === 'file' && { personal }),
          ...(isFiltered && { area: 'area' }),
        };
        const policies = await policiesOf({ [root]: entry });
        const secrets = Object.values(cpfs).flatMap((cpf) => [cpf, [...cpf].reverse().join('')]);
        for (const name of names) {
          const rows = await ask(`FROM ${name}`, policies);
          if (rows !== 'refused' && rows.length > 0) open++;
          for (const secret of [...secrets, ...(isFiltered ? ['ord_1', '982.247'] : [])])
            expect(JSON.stringify(rows), name).not.toContain(secret);
          // The REST catalog exposes the raw files of tables that have no masks or row filter, so those files
          // must hold no more rows than the query returned.
          const table = await loadTable(fixture.lake, name).catch(() => null);
          const policy = table && (await policyOfTable(fixture.lake, policies, table, 'all'));
          if (policy && mayRead(policy, token('CRD02')) && !hasMasks(policy) && policy.area === undefined)
            expect(await fixture.rows(name)).toHaveLength(rows.length);
        }
      }),
      { seed: 45, numRuns: Number(process.env.LASTRO_TEST_RUNS ?? 6), endOnFailure: true },
    );
    expect(open).toBeGreaterThan(count);
  });
});
