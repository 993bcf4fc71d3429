// @module-tag slow
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { z } from 'zod';
import { type Desk, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { exportNow } from '../../test/services/builders/export-now.ts';
import { createTable } from '../lake/iceberg/tables.ts';
import { openConfiguredLake } from '../lake/open-lake.ts';
import { openCallCounter } from './partner-calls.ts';
import type { signingFiguresSchema } from './schema.ts';
import { deskViews } from './views.ts';

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk({ env: { PARTNER_PRICES: 'powers=0.20,registry=0.06' } });
});
afterAll(() => desk.close());

type Figures = { total: object; reasons: object[]; byArea: { key: string }[]; items: object[] };

const getFigures = async (path: string, as?: string): Promise<Figures> =>
  (await desk.call<Figures>('GET', `/v1/insights/${path}`, as === undefined ? {} : { as })).body;

describe('figures of the desk', () => {
  it('reports order outcomes, visible only to the bank area that placed the orders', async () => {
    const decided = await desk.decide(orderOf('joint'));
    const refused = await desk.decide(orderOf('all_reserved'));
    expect([decided.status, refused.status]).toEqual(['completed', 'failed']);
    await exportNow(desk);
    const mine = await getFigures('orders');
    expect(mine.total).toMatchObject({ orders: 2, quorum: 1, noQuorum: 1, quorumShare: 0.5 });
    expect(mine.reasons).toEqual([{ reason: refused.failureReason, orders: 1 }]);
    expect(mine.byArea).toMatchObject([{ key: 'CRD01' }]);
    const other = await desk.token('CRD02', 'orders:read');
    expect((await getFigures('orders', other)).total).toMatchObject({ orders: 0 });
    const denied = await desk.call('GET', '/v1/insights/orders?areaId=CRD01', { as: other });
    expect(denied.status).toBe(403);
    expect((await getFigures('stages')).items).toMatchObject([{ stage: 'processing', count: 2 }]);
    expect((await getFigures('adoption')).items).toMatchObject([
      { areaId: 'CRD01', orders: 2, activeDays: 1 },
    ]);
  });

  it('callers who may read the lake get the same order figures through SQL as through the API', async () => {
    const as = await desk.token('CRD01', 'lake:read');
    const sql = async (query: string) =>
      (
        await desk.call<{ rows: unknown[][]; detail: string }>('POST', '/v1/sql', {
          as,
          body: { sql: query },
        })
      ).body;
    const found = await sql('SELECT area_id, ordens, com_quorum, sem_quorum FROM gold.resultado_das_ordens');
    expect(found).toMatchObject({ rows: [['CRD01', 2, 1, 1]] });
    const dashboard = await readFile(
      new URL('../../monitoring/grafana/orders.json', import.meta.url),
      'utf8',
    );
    const { panels } = JSON.parse(dashboard) as { panels: { targets: { rawSQL: string }[] }[] };
    const rows = panels
      .flatMap(({ targets }) => targets)
      .map(({ rawSQL }) => rawSQL.replace(/\$__timeFilter\((\S+)\)/, '$1 IS NOT NULL'))
      .map((query) => `(SELECT count(*) > 0 FROM (${query}) q)`);
    const views = deskViews.map(({ name }) => `(SELECT count(*) >= 0 FROM (SELECT * FROM ${name}) v)`);
    const all = [...rows, ...views];
    expect(await sql(`SELECT ${all.join(', ')}`)).toMatchObject({ rows: [all.map(() => true)] });
    expect((await sql('SELECT * FROM gold.nada')).detail).toContain('table gold.nada not found');
    expect((await desk.call('POST', '/v1/sql', { body: { sql: 'SELECT 1' } })).status).toBe(403);
  });

  it("GET /v1/tables lists the gold orders table and its views, and a table's details show which columns are masked", async () => {
    const as = await desk.token('CRD01', 'lake:read');
    const { items } = (await desk.call<{ items: object[] }>('GET', '/v1/tables', { as })).body;
    expect(items).toContainEqual(
      expect.objectContaining({ table: 'gold.envelopes', rows: 2, readers: 'own_areas' }),
    );
    expect(items).toContainEqual(expect.objectContaining({ table: 'gold.motivos_sem_quorum', kind: 'view' }));
    const { body } = await desk.call<{ columns: object[] }>('GET', '/v1/tables/gold.envelopes', { as });
    expect(body.columns).toContainEqual(
      expect.objectContaining({ name: 'requisitante_id', shown: 'masked' }),
    );
    expect((await desk.call('GET', '/v1/tables/nada', { as })).status).toBe(404);
  });

  it('everything that GET /v1/tables lists has a card, also a view', async () => {
    const as = await desk.token('CRD01', 'lake:read');
    const { items } = (await desk.call<{ items: { table: string }[] }>('GET', '/v1/tables', { as })).body;
    const card = (table: string) =>
      desk.call<{ columns: { name: string }[] }>('GET', `/v1/tables/${table}`, { as });

    for (const { table } of items) expect([table, (await card(table)).status]).toEqual([table, 200]);
    const { columns } = (await card('gold.resultado_das_ordens')).body;
    expect(columns.map(({ name }) => name)).toContain('com_quorum');
  });

  it('a view over a closed table is listed and shown only to those who may read that table', async () => {
    const { lake, close } = await openConfiguredLake({ config: desk.parts.config, pool: desk.db });
    await createTable(lake, 'app.fechada', { columns: [{ name: 'id', type: 'long' }] }).finally(close);
    await desk.db.query(
      `INSERT INTO lake_views VALUES ('gold.da_fechada', '', 'SELECT id FROM app.fechada')`,
    );
    const seenBy = async (scopes: string) => {
      const as = await desk.token('*', scopes);
      const { text } = await desk.call('GET', '/v1/tables', { as });
      return [
        text.includes('gold.da_fechada'),
        (await desk.call('GET', '/v1/tables/gold.da_fechada', { as })).status,
      ];
    };

    expect(await seenBy('lake:read')).toEqual([false, 404]);
    expect(await seenBy('lake:read admin')).toEqual([true, 200]);
  });
});

it('counts partner calls with their cost, and loses none during a database outage', async () => {
  const { db, log } = desk.parts;
  let isDown = true;
  const flaky = new Proxy(db, {
    get: (target, name) =>
      name === 'query' && isDown
        ? () => Promise.reject(new Error('away'))
        : Reflect.get(target, name, target),
  });
  const clock = (): Date => new Date('2026-01-05T02:00:00Z');
  const counter = openCallCounter({ db: flaky, clock, log, prices: { powers: 0.2 } });
  const account = { areaId: 'CRD01', flow: 'assembly' } as const;
  for (const milliseconds of [10, 100, 1_000])
    counter.count({ partner: 'powers', outcome: 'ok', milliseconds, account });
  counter.count({ partner: 'people', outcome: 'timeout', milliseconds: 2_000, account: undefined });
  await counter.close();
  isDown = false;
  await counter.close();
  const found = await getFigures('partners?from=2026-01-04&to=2026-01-04');
  expect(found.items).toEqual([
    {
      partner: 'powers',
      calls: 3,
      failures: 0,
      medianMs: 100,
      p95Ms: 1_000,
      costCents: 60,
      flows: [{ flow: 'assembly', calls: 3, costCents: 60 }],
    },
  ]);
});

it('sums amounts, measures the time to sign and counts the backlog, for the areas of the token', async () => {
  type Signing = z.output<typeof signingFiguresSchema>;
  const signing = async (as?: string) =>
    (await desk.call<Signing>('GET', '/v1/insights/signing', { as })).body;
  const before = await signing();

  await desk.decide({ ...orderOf('joint'), amountCents: 1_000_000 });
  await desk.decide({ ...orderOf('expired_membership'), amountCents: 200_000 });
  const { orderKey, parties } = await desk.decide({ ...orderOf('joint'), amountCents: 30_000 });
  const signatures = parties.flatMap(({ people, combinations: [first = []] }) =>
    people.flatMap(({ id, document }) =>
      first.includes(id) ? { document, signedAt: new Date().toISOString() } : [],
    ),
  );
  await desk.call('POST', `/v1/orders/${orderKey}/signatures`, { body: { signatures } });
  await desk.db.query(
    `UPDATE envelopes SET desfecho_em = data_criacao + interval '3 hours' WHERE envelope_id = $1`,
    [orderKey],
  );

  const { total, backlog, byArea, expiredTerms } = await signing();
  expect(total).toEqual({
    orders: before.total.orders + 3,
    quorum: before.total.quorum + 2,
    amountCents: before.total.amountCents + 1_230_000,
    signed: 1,
    signedCents: 30_000,
    withdrawn: 0,
    expired: 0,
    refused: before.total.refused + 1,
    notTracked: 0,
    medianMs: 10_800_000,
    p90Ms: 10_800_000,
  });
  expect(byArea).toMatchObject([{ key: 'CRD01', signedCents: 30_000 }]);
  expect(backlog).toMatchObject([
    {
      stage: 'awaiting_signatures',
      amountCents: (before.backlog[0]?.amountCents ?? 0) + 1_000_000,
      olderThanWeek: 0,
    },
  ]);
  expect(expiredTerms).toEqual([
    { reason: 'all_reserved', orders: 1 },
    { reason: 'no_grouping', orders: 1 },
  ]);
  expect(await signing(await desk.token('CRD02', 'orders:read'))).toMatchObject({
    total: { orders: 0, medianMs: null },
    backlog: [],
    expiredTerms: [],
  });

  const withPapers = async (signedAfter: number, recordedAfter: string) => {
    await desk.db.query(
      `UPDATE assinaturas a SET informada_em = data_criacao + $3::interval,
         assinada_no_dia = (data_criacao AT TIME ZONE 'America/Sao_Paulo')::date + $2::int
       FROM envelopes e WHERE e.envelope_id = a.envelope_id AND a.envelope_id = $1`,
      [orderKey, signedAfter, recordedAfter],
    );
    return (await signing()).total.medianMs;
  };
  expect(await withPapers(0, '2 seconds')).toBe(2_000);
  expect(await withPapers(2, '5 days')).toBe(2 * 86_400_000);
  expect(await withPapers(0, '5 days')).toBeNull();
});

it('prices no call that the breaker stopped, and leaves comparisons out of the cost per order', async () => {
  const { db, log } = desk.parts;
  const day = '2026-01-10';
  const counter = openCallCounter({
    db,
    log,
    clock: () => new Date(`${day}T15:00:00Z`),
    prices: { powers: 0.2 },
  });
  const calls = [
    ['assembly', 'ok'],
    ['assembly', 'circuit_open'],
    ['comparison', 'ok'],
  ] as const;
  for (const [flow, outcome] of calls) {
    counter.count({ partner: 'powers', outcome, milliseconds: 1, account: { areaId: 'CRD01', flow } });
  }
  await counter.close();
  await db.query(
    `INSERT INTO ordens_por_dia SELECT (jsonb_populate_record(d, $1)).* FROM ordens_por_dia d WHERE area_id = 'CRD01' LIMIT 1`,
    [{ dia: day, ordens: 2 }],
  );

  expect(await getFigures(`partners?from=${day}&to=${day}`)).toMatchObject({
    costCents: 40,
    costPerOrderCents: 10,
  });
});

it('counts the amount of a contract that was withdrawn and placed again once', async () => {
  const signing = async () =>
    (await desk.call<z.output<typeof signingFiguresSchema>>('GET', '/v1/insights/signing')).body;
  const before = await signing();

  const contract = { ...orderOf('joint'), contractId: 'CONS-1' };
  const { orderKey } = await desk.decide({ ...contract, amountCents: 9_000_000 });
  await desk.call('POST', `/v1/orders/${orderKey}/withdraw`, { body: { reason: 'Minuta errada' } });
  await desk.decide({ ...contract, amountCents: 10_000_000 });

  const { total, byArea } = await signing();
  expect(total).toMatchObject({
    orders: before.total.orders + 2,
    withdrawn: 1,
    amountCents: before.total.amountCents + 10_000_000,
  });
  expect(byArea).toMatchObject([{ amountCents: total.amountCents }]);
});
