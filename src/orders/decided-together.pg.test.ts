import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { recordChanges } from '../partners/partners.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { insertEvidence, readEvidence } from './store/evidence.ts';
import { loadOrder, markProcessing } from './store/orders.ts';
import { type Outcome, writeOutcomeInBatch } from './store/outcome.ts';

// Concurrent orders share batched statements. These tests check that one order never affects another.

let desk: Desk;

beforeAll(async () => {
  desk = await openDesk({ worker: false });
});
afterAll(() => desk.close());

const placed = async (): Promise<string> => (await desk.place(orderOf('alone'))).orderKey;

const failing = (orderKey: string, change: Partial<Outcome> = {}): Outcome => ({
  orderKey,
  at: new Date(),
  status: 'failed',
  failureReason: 'no_grouping',
  wait: null,
  parties: [],
  certificates: [],
  event: { type: 'decided', action: 'order.decide' },
  lapsesAt: null,
  message: { id: `msg_${randomUUID()}`, type: 'test', body: '{}', orderKey, areaId: 'CRD01', at: new Date() },
  ...change,
});

const write = (outcome: Outcome): Promise<boolean> => writeOutcomeInBatch(desk.db, outcome);

const answerOf = (orderKey: string, raw = '{}') =>
  insertEvidence(desk.db, {
    orderKey,
    items: [
      { partner: 'powers', query: 'q', raw, sha256: '0'.repeat(64), receivedAt: new Date().toISOString() },
    ],
  });

const messagesOf = async (orderKey: string): Promise<string[]> => {
  const { rows } = await desk.db.query<{ mensagem_id: string }>(
    'SELECT mensagem_id FROM mensagens WHERE envelope_id = $1',
    [orderKey],
  );
  return rows.map(({ mensagem_id }) => mensagem_id);
};

/** Locks an order's row until `letGo` is called, like an abandoned database session. */
const holding = async (orderKey: string): Promise<{ letGo: () => Promise<void> }> => {
  const client = new pg.Client({ connectionString: desk.databaseUrl });
  await client.connect();
  await client.query('BEGIN');
  await client.query('SELECT FROM envelopes WHERE envelope_id = $1 FOR UPDATE', [orderKey]);
  return { letGo: () => client.end() };
};

describe('batched outcome writes', () => {
  it('writes each batched outcome with its own message and event', async () => {
    const keys = await Promise.all([placed(), placed(), placed()]);
    const outcomes = keys.map((key) => failing(key));
    expect(await Promise.all(outcomes.map(write))).toEqual([true, true, true]);
    for (const { orderKey, message } of outcomes) {
      expect(await messagesOf(orderKey)).toEqual([message?.id]);
      expect((await desk.order(orderKey)).timeline.map(({ type }) => type)).toEqual([
        'order_created',
        'decided',
      ]);
    }
  });

  it('writes only one of two outcomes for the same order in a batch', async () => {
    const [orderKey, other] = await Promise.all([placed(), placed()]);
    const twins = [failing(orderKey), failing(orderKey), failing(other)];
    const written = await Promise.all(twins.map(write));
    expect(written.filter(Boolean)).toHaveLength(2);
    expect(written[2]).toBe(true);
    const winner = twins.find((_, index) => written[index]);
    expect(await messagesOf(orderKey)).toEqual([winner?.message?.id]);
  });

  it('a batched outcome write skips an order that is already decided', async () => {
    const [decided, open] = await Promise.all([placed(), placed()]);
    await write(failing(decided));
    expect(await Promise.all([write(failing(decided)), write(failing(open))])).toEqual([false, true]);
    expect(await messagesOf(decided)).toHaveLength(1);
  });

  it("if one order's outcome in a batch cannot be stored, the outcomes of the other orders are still written", async () => {
    const [good, bad] = await Promise.all([placed(), placed()]);
    const [written, refused] = await Promise.allSettled([
      write(failing(good)),
      write(failing(bad, { failureReason: null })),
    ]);
    expect(written).toMatchObject({ status: 'fulfilled', value: true });
    expect(refused).toMatchObject({ status: 'rejected', reason: { code: '23514' } });
    expect((await desk.order(bad)).status).toBe('draft');
  });
});

describe('batched evidence writes', () => {
  it('a batched evidence write stores each partner response under its own order', async () => {
    const keys = await Promise.all([placed(), placed()]);
    await Promise.all(keys.map((key, index) => answerOf(key, JSON.stringify({ index }))));
    const loaded = await Promise.all(
      keys.map((orderKey) => loadOrder(desk.db, { orderKey, now: new Date(), freshSeconds: 120 })),
    );
    expect(loaded.map((found) => found?.evidence.map(({ raw }) => raw))).toEqual([
      ['{"index":0}'],
      ['{"index":1}'],
    ]);
  });

  it('in a batched evidence write, only the entry for an order that no longer exists fails', async () => {
    const orderKey = await placed();
    const [gone, kept] = await Promise.allSettled([
      answerOf('ord_00000000000000000000000000'),
      answerOf(orderKey),
    ]);
    expect(gone).toMatchObject({ status: 'rejected', reason: { code: '23503' } });
    expect(kept.status).toBe('fulfilled');
  });

  it('reuses a stored partner response until that partner reports a change to a party of the order or to its representatives', async () => {
    const [orderKey, undecided] = await Promise.all([placed(), placed()]);
    await Promise.all([answerOf(orderKey), answerOf(undecided)]);
    await desk.db.query(
      `WITH parte AS (INSERT INTO partes (envelope_id, parte, papel, tipo_pessoa, documento, veredito)
         VALUES ($1, 0, 'requisitante', 'pessoa_juridica', 'company', 'undetermined'))
       INSERT INTO participantes (envelope_id, parte, pessoa_id, documento, reservado, habilitado, signatario)
       VALUES ($1, 0, 'pes_1', 'another', false, false, false)`,
      [undecided],
    );
    const used = async (key = orderKey): Promise<number | undefined> =>
      (await loadOrder(desk.db, { orderKey: key, now: new Date(), freshSeconds: 120 }))?.evidence.length;
    const party = orderOf('alone').requester.document;
    const note = (stream: string, key: string): Promise<void> =>
      transaction(desk.db, (tx) => recordChanges(tx, stream, [key], new Date()));
    await note('people', party);
    await note('powers', 'another');
    expect([await used(), await used(undecided)]).toEqual([1, 0]);
    await note('powers', party);
    expect(await used()).toBe(0);
  });
});

it('writes outcomes and evidence without waiting for another order that is locked', async () => {
  const [held, free] = await Promise.all([placed(), placed()]);
  const session = await holding(held);
  const waiting = Promise.all([write(failing(held)), answerOf(held)]);
  expect(await Promise.all([write(failing(free)), answerOf(free)])).toEqual([true, undefined]);
  expect((await desk.order(held)).status).toBe('draft');
  await session.letGo();
  expect(await waiting).toEqual([true, undefined]);
});

it('marks only draft orders as processing, and skips locked orders', async () => {
  const [held, decided, draft] = await Promise.all([placed(), placed(), placed()]);
  await write(failing(decided));
  const session = await holding(held);
  await Promise.all([held, decided, draft].map((key) => markProcessing(desk.db, key)));
  await session.letGo();
  const found = await Promise.all([held, decided, draft].map((key) => desk.order(key)));
  expect(found.map(({ status }) => status)).toEqual(['draft', 'failed', 'processing']);
});

describe('batched order loading', () => {
  it('loading several orders in one batch returns each requested order, and null for an unknown key', async () => {
    const [one, other] = await Promise.all([placed(), placed()]);
    const asked = [one, 'ord_00000000000000000000000000', other, one];
    const loaded = await Promise.all(
      asked.map((orderKey) => loadOrder(desk.db, { orderKey, now: new Date(), freshSeconds: 120 })),
    );
    expect(loaded.map((found) => found?.order.orderKey)).toEqual([one, undefined, other, one]);
  });
});

it('an unchanged response is stored once per order, with every time at which it was received', async () => {
  const [orderKey, other] = [await placed(), await placed()];
  const items = ['"a"', '"a"', '"a"', '"b"', '"b"', '"a"'].map((raw, second) => ({
    partner: 'powers' as const,
    query: 'q',
    raw,
    sha256: raw.charAt(1).repeat(64),
    receivedAt: new Date(second * 1_000).toISOString(),
  }));

  await insertEvidence(desk.db, { orderKey: other, items: items.slice(0, 1) });
  // The last two batches are retries.
  for (const [from, to] of [
    [0, 1],
    [1, 3],
    [3, 4],
    [4, 5],
    [5, 6],
    [0, 1],
    [0, 6],
  ])
    await insertEvidence(desk.db, { orderKey, items: items.slice(from, to) });

  const { rows } = await desk.db.query(
    'SELECT corpo FROM evidencias WHERE envelope_id = $1 ORDER BY recebida_em',
    [orderKey],
  );
  expect(rows.map(({ corpo }) => corpo)).toEqual(['"a"', '"b"', '"a"']);
  expect(await readEvidence(desk.db, orderKey)).toEqual(items);
  expect(await readEvidence(desk.db, other)).toEqual(items.slice(0, 1));
});
