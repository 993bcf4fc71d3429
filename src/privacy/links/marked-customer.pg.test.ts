// @module-tag slow
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { type CodedBank, openCodedBank, zilda } from '../../../test/erasure/coded-bank.ts';
import { maintain, objectsNaming } from '../../../test/recovery/installation.ts';
import { jsonResponse, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openBiDatabase } from '../../../test/services/servers/bi-database.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { openConfiguredLake } from '../../lake/lake.ts';
import { definePipeline } from '../../pipelines/define.ts';
import { parseConfig } from '../../platform/config.ts';
import { answerDocument } from '../access/document.ts';

let bank: CodedBank;
beforeEach(async () => {
  bank = await openCodedBank();
});
afterEach(() => bank.close());

const filesWithHer = () => objectsNaming(bank, ['Zilda', 'ZIL2', zilda]);

const cards = definePipeline({
  name: 'cartoes',
  about: 'Cartões',
  source: {
    kind: 'http',
    base: { env: 'CRM_URL', default: 'https://crm.example' },
    path: '/cartoes',
    records: 'itens',
  },
  windows: { full: true, every: 'day' },
  personal: { cod_cliente: { erase: 'delete', via: 'core.clientes' } },
  silver: {
    columns: {
      id: { type: 'long' },
      cod_cliente: { type: 'long', from: 'cliente' },
      nota: { type: 'string' },
      limite: { type: 'long' },
    },
    key: ['id'],
  },
  gold: [{ name: 'limites', sql: 'SELECT id, cod_cliente, nota, limite FROM silver.cartoes', key: ['id'] }],
});

/** Opens a pipeline of credit cards. Each `run` loads one more day, with every card's limit raised by 1. */
const openCards = async () => {
  let day = 0;
  const { lake, close } = await openConfiguredLake({ config: parseConfig(bank.env), pool: bank.pool() });
  const api = () =>
    jsonResponse({
      itens: [
        { id: 1, cliente: 770077, nota: 'Zilda', limite: day },
        { id: 2, cliente: 2, nota: 'Regina', limite: 770076 + day },
      ],
    });
  const fixture = await pipelineFixture(bank.pool(), { lake, api });

  return {
    run: async (): Promise<void> => {
      day++;
      fixture.setClock(new Date(fixture.deps.clock().getTime() + 86_400_000).toISOString());
      expect(
        (await fixture.run(cards, {}, { env: bank.env })).windows.flatMap(({ error }) => error ?? []),
      ).toEqual([]);
    },
    [Symbol.asyncDispose]: () => fixture.close().then(close),
  };
};

it("a customer is in the answer whole, and in no table or file after her erasure and the next day's files", async () => {
  const server = await testDatabase();
  onTestFinished(server.drop);
  const bi = await openBiDatabase(server.url, ['bi']);
  onTestFinished(bi.close);
  await using pipeline = await openCards();
  const events = [
    { cliente: 770077, nota: 'Zilda' },
    { cliente: 2, valor: 770077 },
  ];
  const deliver = async (): Promise<void> => {
    await bank.reload('clientes');
    await bank.reload(
      'contratos',
      ['Zilda,0770077,1,never', 'R2,2,770077,never'],
      '--type',
      'cod_cliente=long',
      '--type',
      'fim=date',
    );
    await bank.reload('pagamentos');
    await bank.consolidate(events);
    await pipeline.run();
  };
  await bank.loadDeclared();
  await bank.setPolicy('app.eventos', {
    document: { shown: 'clear', erase: 'delete', field: 'cliente', via: 'core.clientes.cod_cliente' },
  });
  await deliver();
  await bank.reload('pagamentos', [], '--readers', 'lake');
  bank.env['LASTRO_CONNECTIONS'] = JSON.stringify({ databases: { bi: bi.connection } });
  await bank.lastro('publish', 'set', 'bi', 'core.pagamentos', '--to', 'bi', '--area', 'CRD01');

  const answer = await bank.answer(zilda);
  const counts = Object.fromEntries(answer.lake.map(({ table, records }) => [table, records.length]));
  expect(counts).toMatchObject({
    'core.clientes': 2,
    'core.contratos': 2,
    'core.pagamentos': 2,
    'app.eventos': 1,
    'silver.cartoes': 1,
    'gold.limites': 1,
  });
  expect(answer.recipients).toMatchObject([{ kind: 'publications' }]);
  expect(JSON.stringify(answer.lake)).not.toMatch(/Regina|"R1"/);
  const printed = answerDocument(answer, zilda, parseConfig(bank.env)).sections.flatMap(({ rows }) => rows);
  expect(printed).toContainEqual(['Cartões', expect.stringContaining('nota: Zilda')]);
  expect(printed.filter((row) => /bronze|quarantine/.test(row.join()))).toHaveLength(1);

  expect((await bank.erase(zilda)).remaining).toMatchObject([{ place: 'publication bi' }]);
  expect(await bank.lines('SELECT nota, limite FROM gold.limites')).toEqual(['Regina,770077']);
  await deliver();
  await bank.lastro('publish', 'refresh', 'bi');

  expect(await bank.lines('FROM core.contratos')).toEqual(['R1,2,770077.00,2001-01-01']);
  expect(await bank.lines('FROM core.pagamentos')).toEqual(['3,R1,ZIL1', '4,,avulso']);
  expect(await bank.lines('SELECT cells ->> 0 FROM core.contratos_quarantine')).toEqual(['R2', 'R2']);
  expect(await bank.lines('SELECT DISTINCT document FROM app.eventos')).toEqual([JSON.stringify(events[1])]);
  expect((await bi.reader.query('SELECT id::int FROM bi.core_pagamentos ORDER BY 1')).rows).toEqual([
    { id: 3 },
    { id: 4 },
  ]);
  expect((await bank.pool().query('SELECT FROM open_codes')).rowCount).toBe(0);

  expect(await filesWithHer()).not.toEqual([]);
  bank.passDays(30);
  await maintain(bank);
  expect(await filesWithHer()).toEqual([]);
}, 120_000);
