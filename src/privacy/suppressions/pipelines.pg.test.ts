// @module-tag slow
// @module-tag extended

import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { openReturnsSite, type ReturnsSite } from '../../../test/erasure/returns-site.ts';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { startLogicalPostgres } from '../../../test/services/servers/logical-postgres.ts';
import { type ConfiguredLake, formatTableName, listTables, openConfiguredLake } from '../../lake/lake.ts';
import { pgLogicalSource } from '../../pipelines/cdc/pg-logical.ts';
import { compareWithSource } from '../../pipelines/compare/compare.ts';
import { databaseSource } from '../../pipelines/database/database-source.ts';
import { definePipeline } from '../../pipelines/define.ts';
import type { Pipeline } from '../../pipelines/definition/declaration.ts';
import { dueWindows } from '../../pipelines/due-windows.ts';
import { rollbackPipeline } from '../../pipelines/rollback.ts';
import type { RunOptions } from '../../pipelines/run.ts';
import { withSession } from '../../pipelines/session.ts';
import { consumeStream } from '../../pipelines/streams/consume-stream.ts';
import { parseConfig } from '../../platform/config.ts';
import type { Notice } from '../../shared/notice.ts';

const [zilda, regina] = ['82640193740', '61520487371'];
const leftOut = '1 record left out, as erased before (R1)';

let site: ReturnsSite;
let opened: ConfiguredLake;
let fixture: PipelineFixture;
let served: { id: number; cpf: string; nome: string; saldo: number; fim?: string }[];

beforeEach(async () => {
  served = [
    { id: 1, cpf: zilda, nome: 'Zilda', saldo: 10, fim: '2001-01-01' },
    { id: 2, cpf: regina, nome: 'Regina', saldo: 20 },
  ];
  site = await openReturnsSite();
  opened = await openConfiguredLake({ config: parseConfig(site.env), pool: site.pool() });
  fixture = await pipelineFixture(site.pool(), {
    lake: opened.lake,
    api: ({ url }) => {
      if (String(url).endsWith('/contas'))
        return jsonResponse({ itens: served.map(({ id, saldo }) => ({ id, saldo })) });

      const own = served.filter(({ cpf }) => String(url).includes(cpf)).map(({ cpf, ...rest }) => rest);
      return jsonResponse({ itens: own.length > 0 ? own : served });
    },
  });
});
afterEach(async () => {
  await fixture.close();
  await opened.close();
  await site.close();
});

const columns = {
  id: { type: 'long' },
  cpf: { type: 'string' },
  nome: { type: 'string' },
  saldo: { type: 'long' },
} as const;
const api = {
  kind: 'http',
  base: { env: 'CRM_URL', default: 'https://crm.example' },
  path: '/clientes',
  records: 'itens',
} as const;

const pipelineOf = (more: Partial<Pipeline> = {}): Pipeline =>
  definePipeline({
    name: 'clientes',
    about: 'Customers',
    source: api,
    windows: { full: true, every: 'day' },
    personal: { cpf: { erase: 'delete' }, nome: 'hidden' },
    silver: { columns, key: ['id'] },
    ...more,
  });

const nextDay = (): void =>
  fixture.setClock(new Date(fixture.deps.clock().getTime() + 86_400_000).toISOString());

/** Runs a pipeline on the next day, and returns its result as text. */
const run = async (pipeline: Pipeline, options: Partial<RunOptions> = {}): Promise<string> => {
  if (pipeline.source.kind !== 'stream') nextDay();
  const result = await fixture.run(pipeline, options, { env: site.env });
  expect(result.windows.flatMap(({ error }) => error ?? [])).toEqual([]);
  return JSON.stringify(result);
};

const tablesWithHer = async (): Promise<string[]> => {
  const found: string[] = [];
  for (const table of (await listTables(opened.lake)).map(formatTableName))
    if (new RegExp(`${zilda}|Zilda`).test(JSON.stringify(await fixture.rows(table, 'COLUMNS(*)::VARCHAR'))))
      found.push(table);
  return found;
};

const silver = async (): Promise<string[]> =>
  (await fixture.rows('silver.clientes', 'id, nome, saldo')).map((row) => Object.values(row).join());

const raiseBalances = (): void => {
  for (const record of served) record.saldo++;
};

it('a changed list brings her into no layer and fails no count, until the suppression ends', async () => {
  const pipeline = pipelineOf({
    windows: { full: true, every: 'day', guard: { minRows: 2 } },
    checks: [
      { kind: 'row_count', min: 2, onFail: 'stop' },
      { kind: 'sql', name: 'total', sql: 'SELECT sum(saldo) FROM silver.clientes HAVING sum(saldo) < 30' },
    ],
    gold: [{ name: 'saldos', sql: 'SELECT id, cpf, nome FROM silver.clientes', key: ['id'] }],
  });
  await run(pipeline);
  await site.erase(zilda, 'R1');

  raiseBalances();
  const output = await run(pipeline);
  expect(output).toContain(leftOut);
  expect(output).toContain('found 1 row (erasures left out 1 row of silver.clientes, which must stay out)');
  await run(pipeline, { rebuild: true });
  expect(await tablesWithHer()).toEqual([]);
  expect(await silver()).toEqual(['2,Regina,21']);

  served.push({ id: 3, cpf: zilda, nome: 'Nova', saldo: 1 });
  expect(await run(pipeline)).toContain('silver.clientes: 1 record of people who were erased (R1)');
  await site.lastro('suppression', 'R1', '--end', '--reason', 'Nova conta');
  await run(pipeline);
  expect(await silver()).toEqual(['1,Zilda,11', '2,Regina,21', '3,Nova,1']);
});

it('a failing reference check names the erased rows, and only a table that may be about people is listed as unsearched', async () => {
  const withoutCpfs: Partial<Pipeline> = {
    source: { ...api, path: '/contas' },
    personal: {},
    silver: { columns: { id: columns.id, saldo: columns.saldo }, key: ['id'] },
  };
  const accounts = pipelineOf({
    ...withoutCpfs,
    name: 'contas',
    checks: [{ kind: 'reference', column: 'id', table: 'silver.clientes', to: 'id' }],
  });
  await run(pipelineOf());
  await run(pipelineOf({ ...withoutCpfs, name: 'brasilapi_bancos' }));
  expect(await run(accounts)).not.toContain('erasures left out');

  const { stdout } = await site.attempt('erase', zilda, '--reference', 'R1', '--json');
  expect(JSON.parse(stdout).lake.unlinked).toEqual(['silver.contas']);

  raiseBalances();
  expect(await run(accounts)).toContain('(erasures left out 1 row of silver.clientes, which must stay out)');
});

it('neither an unchanged list nor a rollback brings her back', async () => {
  const pipeline = pipelineOf();
  await run(pipeline);
  raiseBalances();
  const [{ runId }] = JSON.parse(await run(pipeline)).windows;
  await site.erase(zilda, 'R1');

  await run(pipeline);
  expect(await tablesWithHer()).toEqual([]);
  const signal = AbortSignal.timeout(60_000);
  await rollbackPipeline({ ...fixture.deps, pipelines: [pipeline] }, pipeline, {
    run: runId,
    before: true,
    signal,
  });
  expect([await tablesWithHer(), await silver()]).toEqual([[], ['2,Regina,20']]);
});

it("a pipeline's copies stay under her hold, and a model without CPFs is listed for her and for no stranger", async () => {
  const gold = [
    { name: 'alvo', sql: 'SELECT id, cpf, nome FROM silver.clientes', key: ['id'] },
    { name: 'mala', sql: 'SELECT id, nome FROM gold.alvo', key: ['id'] },
  ];
  const remaining = async (cpf: string): Promise<string[]> => {
    const { stdout } = await site.attempt('erase', cpf, '--reference', 'R1', '--json');
    return JSON.parse(stdout).lake.remaining.map(({ table, ground }) => `${ground} ${table}`);
  };
  await run(pipelineOf({ gold }));

  await site.lastro('hold', zilda, '--reason', 'Processo 1');
  const held = await remaining(zilda);
  expect(held).toEqual(expect.arrayContaining(['legal_hold bronze.clientes', 'legal_hold gold.alvo']));
  expect(held.filter((each) => !each.startsWith('legal_hold'))).toEqual([]);

  served.push({ id: 3, cpf: zilda, nome: 'Nova', saldo: 1 });
  expect(await run(pipelineOf({ gold }))).toContain('1 record of people whose erasure is deferred (R1)');

  await site.lastro('hold', zilda, '--release');
  for (const _ of [1, 2]) expect(await remaining(zilda)).toEqual(['rebuild gold.mala']);
  expect(await remaining('52998224725')).toEqual([]);
  expect(await site.lastro('report', 'subject', zilda, '--purpose', 'Pedido do titular')).toMatchObject({
    lake: [{ table: 'gold.mala', isIndirect: true, stated: { purposes: [], source: '' } }],
  });
});

it('an unchanged list brings her back once the suppression has ended', async () => {
  await run(pipelineOf());
  await site.erase(zilda, 'R1');
  await site.lastro('suppression', '--cpf', zilda, '--end', '--reason', 'Nova conta');

  await run(pipelineOf());
  expect(await silver()).toEqual(['1,Zilda,10', '2,Regina,20']);
});

it('an anonymised row stays anonymised, and follows its source', async () => {
  const pipeline = pipelineOf({ personal: { cpf: { erase: 'anonymise' }, nome: 'hidden' } });
  await run(pipeline);
  await site.erase(zilda, 'R1');

  raiseBalances();
  expect(await run(pipeline)).toContain('1 record anonymised');
  expect(await silver()).toEqual(['1,,11', '2,Regina,21']);
  expect(await tablesWithHer()).toEqual([]);
});

it('an anonymised row survives a rebuild, although bronze keeps nothing else of her record', async () => {
  Object.assign(served[0], { apelido: 'Zilda', conta: { numero: 7, titular: 'Zilda' } });
  const pipeline = pipelineOf({
    personal: { cpf: { erase: 'anonymise' }, nome: 'hidden' },
    silver: {
      columns: { ...columns, conta: { type: 'long', from: 'conta.numero' } },
      key: ['id'],
      ignore: ['apelido', 'conta.titular'],
    },
  });
  await run(pipeline);
  await site.erase(zilda, 'R1');

  await fixture.run(pipeline, { rebuild: true, windows: [] }, { env: site.env });

  expect(await silver()).toEqual(['1,,10', '2,Regina,20']);
  expect(await fixture.rows('silver.clientes', 'max(conta)::INT AS conta')).toEqual([{ conta: 7 }]);
  expect(await tablesWithHer()).toEqual([]);
});

it('an anonymised row does not stop a rebuild whose check forbids its null', async () => {
  const pipeline = pipelineOf({
    personal: { cpf: { erase: 'anonymise' }, nome: 'hidden' },
    checks: [{ kind: 'not_null', column: 'cpf', onFail: 'stop' }],
  });
  await run(pipeline);
  await site.erase(zilda, 'R1');

  await run(pipeline, { rebuild: true, windows: [] });

  expect(await silver()).toEqual(['2,Regina,20']);
});

it.each([
  ['delete', []],
  ['anonymise', ['1,,11']],
] as const)(
  'with %s, a retained row keeps arriving, and a rebuild does not restore the erased one',
  async (erase, rest) => {
    served.push({ id: 3, cpf: zilda, nome: 'Zilda', saldo: 30, fim: '2999-01-01' });
    const pipeline = pipelineOf({
      personal: { cpf: { erase, retain: { from: 'fim', days: 30 } }, nome: 'hidden' },
    });
    await run(pipeline);
    const { stdout } = await site.attempt('erase', zilda, '--reference', 'R1', '--json');
    for (const table of ['silver.clientes', 'bronze.clientes'])
      expect(JSON.parse(stdout).lake.remaining).toContainEqual(
        expect.objectContaining({ table, ground: 'retention', until: '2999-01-31' }),
      );

    raiseBalances();
    for (const rebuild of [false, true]) {
      expect(await run(pipeline, { rebuild })).not.toContain('accepted as new');
      expect(await silver()).toEqual([...rest, '2,Regina,21', '3,Zilda,31']);
    }
  },
);

it('a request that is made for her is stored without her CPF and its response', async () => {
  const pipeline = pipelineOf({
    source: {
      ...api,
      path: '/clientes/{slice.cpf}',
      parent: { path: '/clientes', records: 'itens', slice: { cpf: 'cpf' } },
    },
    silver: { columns: { ...columns, cpf: { type: 'string', from: { slice: 'cpf' } } }, key: ['id'] },
  });
  await run(pipeline);
  await site.erase(zilda, 'R1');

  expect(await run(pipeline)).toContain('2 records left out');
  expect(await tablesWithHer()).toEqual([]);
  expect(await silver()).toEqual(['2,Regina,20']);
});

it('a cursor, a backfill and change data capture leave her out, and the comparison allows for it', async () => {
  const source = await startLogicalPostgres();
  onTestFinished(source.close);
  site.env['SOURCE_URL'] = source.url;
  await source.run(`CREATE TABLE t (id bigint PRIMARY KEY, cpf text, nome text, saldo bigint, em timestamp NOT NULL DEFAULT now());
    INSERT INTO t VALUES (1, '${zilda}', 'Zilda', 10), (2, '${regina}', 'Regina', 20); CREATE PUBLICATION p FOR TABLE t`);
  const table = { urlFrom: 'SOURCE_URL', table: 't' };
  const byCursor = pipelineOf({
    source: databaseSource({ ...table, cursor: 'em', overlap: '10 minutes' }),
    checks: [{ kind: 'source' }],
  });
  const byLog = pipelineOf({
    name: 'log',
    source: pgLogicalSource({ ...table, publication: 'p' }),
    silver: {
      columns: { ...columns, lsn: { type: 'long', from: '_lsn' }, seq: { type: 'int', from: '_seq' } },
      key: ['id'],
      newest: ['lsn', 'seq'],
      deletes: { field: '_op', value: 'delete' },
    },
  });
  for (const pipeline of [byCursor, byLog]) await run(pipeline);
  await site.erase(zilda, 'R1');

  await source.run('UPDATE t SET saldo = saldo + 1, em = now()');
  for (const pipeline of [byCursor, byLog]) {
    expect(await run(pipeline)).toContain(leftOut);
    const comparison = await withSession(fixture.deps, (session) =>
      compareWithSource({ ...fixture.deps, env: site.env, session }, pipeline, AbortSignal.timeout(60_000)),
    );
    expect(comparison).toMatchObject({
      isEqual: true,
      sums: [{ source: '21', silver: '21' }],
      erased: { count: 1, references: ['R1'] },
    });
  }
  const latest = await dueWindows(site.pool(), byCursor, { now: fixture.deps.clock(), refill: true });
  const windows = latest.map((window) => ({ ...window, readsAll: true }));
  expect(await run(byCursor, { windows, lostKeys: 'remove' })).toContain(leftOut);
  expect(await tablesWithHer()).toEqual([]);
});

/** Writes events to `bronze.eventos` in one commit, and returns the notices. */
const publish = async (...values: string[]): Promise<string[]> => {
  nextDay();
  const [at, ended, notices] = [fixture.deps.clock(), new AbortController(), [] as string[]];
  const events = values.map((value, n) => ({
    partition: '0',
    position: BigInt(at.getTime() + n),
    publishedAt: at,
    key: null,
    headers: [],
    value: Buffer.from(value),
  }));
  const read = async () => ({ events, reached: new Map([['0', { next: '0', readUntil: at, lost: 0n }]]) });

  const deps = {
    ...fixture.deps,
    gatherMs: 0,
    onCommit: () => ended.abort(),
    notice: ({ message }: Notice) => notices.push(message),
  };
  await consumeStream(deps, 'eventos', () => ({ read, close: async () => {} }), ended.signal);
  return notices;
};

it('a stream leaves out her events, readable or not, and announces a new one', async () => {
  const inEvent = Object.entries(columns).map(([name, column]) => [
    name,
    { ...column, from: `documento.${name}` },
  ]);
  const pipeline = pipelineOf({
    source: { kind: 'stream', name: 'eventos' },
    windows: [{ every: 'minute', from: '2024-01-10', catchUpSpan: 100_000 }],
    silver: { columns: Object.fromEntries(inEvent), key: ['id'] },
  });
  const deliver = async (): Promise<string[]> => {
    const notices = await publish(...served.map((record) => JSON.stringify(record)), `{"cpf": "${zilda}"`);
    await publish(JSON.stringify(served[1]));
    await run(pipeline);
    return notices;
  };
  await deliver();
  await site.erase(zilda, 'R1');

  raiseBalances();
  expect(await deliver()).toEqual([`bronze.eventos: ${leftOut}`, `bronze.eventos_quarentena: ${leftOut}`]);
  expect(await tablesWithHer()).toEqual([]);
  expect(await silver()).toEqual(['2,Regina,21']);
  expect(await publish(JSON.stringify({ id: 3, cpf: zilda }))).toEqual([
    expect.stringContaining('accepted as new'),
  ]);
});

it('a block keeps a daily list that is keyed by the CPF out of bronze and silver', {
  tags: ['long'],
}, async () => {
  const pipeline = pipelineOf({ silver: { columns, key: ['cpf'] } });
  await run(pipeline);
  await site.lastro('erase', zilda, '--reference', 'R1', '--block');

  raiseBalances();
  expect(await run(pipeline)).toContain('1 record left out, as the person is blocked (R1)');
  expect([await tablesWithHer(), await silver()]).toEqual([[], ['2,Regina,21']]);
});

it("a stream's events are erased and screened by a party's code", { tags: ['long'] }, async () => {
  const via = 'core.clientes';
  const parties = { 'de.cod': { erase: 'delete', via }, 'para.cod': { erase: 'anonymise', via } };
  const tables = {
    '*': { about: '' },
    'bronze.eventos': { about: '', personal: { documento: { parties } } },
  };
  site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify({ purposes: {}, tables }));
  await fixture.close();
  await opened.close();
  opened = await openConfiguredLake({ config: parseConfig(site.env), pool: site.pool() });
  fixture = await pipelineFixture(site.pool(), { lake: opened.lake });

  const [her, other] = [{ cod: 1, nome: 'Zilda' }, { cod: 2 }];
  const events = [
    { de: her, para: other },
    { de: other, para: her },
  ].map((event) => JSON.stringify(event));
  await site.load(via, ['cod,cpf', `1,${zilda}`, `2,${regina}`], '--personal', 'cpf:delete');
  await publish(...events);
  await site.erase(zilda, 'R1');
  await publish(...events);

  expect(await site.lines('SELECT documento FROM bronze.eventos')).toEqual(Array(2).fill('{"de":{"cod":2}}'));
});

it("a loan's linked period keeps a blocked borrower's changed record, until the period ends", {
  tags: ['long'],
}, async () => {
  const pipeline = pipelineOf({ silver: { columns, key: ['cpf'] } });
  const flags = ['--replace', '--personal', 'id:delete:via=silver.clientes', '--retain', 'fim:30:linked'];
  await run(pipeline);
  await site.load('core.contratos', ['id,fim', '1,2999-01-01'], ...flags);
  await site.attempt('erase', zilda, '--reference', 'R1', '--block');

  raiseBalances();
  await run(pipeline);
  await site.erase(zilda, 'R1');
  expect(await silver()).toContain('1,Zilda,11');
  expect(await tablesWithHer()).toContain('silver.clientes_historico');

  await site.load('core.contratos', ['id,fim', '1,2001-01-01', '2,2001-01-01'], ...flags);
  await site.erase(zilda, 'R1');
  expect(await tablesWithHer()).toEqual([]);
});

it("a pipeline's contract keeps its payments by its current date, or by its history if it has left", {
  tags: ['long'],
}, async () => {
  const pipeline = pipelineOf({
    personal: { cpf: { erase: 'delete', retain: { from: 'fim', days: 30, linked: true } } },
    silver: { columns: { ...columns, fim: { type: 'date' } }, key: ['id'] },
  });
  served = Array.from({ length: 20 }, (_, id) => ({ id, cpf: id < 3 ? zilda : regina, nome: '', saldo: 0 }));
  await run(pipeline);
  served[0].fim = '2001-01-01';
  served.splice(1, 1);
  await run(pipeline);
  await site.load(
    'core.pagamentos',
    ['id,valor', '0,5', '1,5', '2,5'],
    '--personal',
    'id:delete:via=silver.clientes',
  );

  await site.erase(zilda, 'R1');

  expect(await site.lines('SELECT id FROM core.pagamentos')).toEqual(['1', '2']);
});
