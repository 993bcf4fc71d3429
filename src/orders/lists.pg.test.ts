// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, openDesk, orderOf } from '../../test/services/builders/desk.ts';
import { explainedPool } from '../../test/services/builders/explained.ts';
import { transactionsOver } from '../../test/services/builders/visibility.ts';
import { openMemoryStore } from '../../test/services/servers/memory-store.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { silentLog } from '../platform/log.ts';
import { readMessages } from '../platform/messaging/outbox.ts';
import { dayInBrazil } from '../shared/brazil-time.ts';
import { newId } from '../shared/ids.ts';
import { resumeWaiting } from './assembly/assembly.ts';
import { runHousekeeping } from './housekeeping.ts';
import { findOrders } from './view/find-orders.ts';
import type { OrderSummary } from './view/summary.ts';
import { readOrder } from './view/view.ts';

type Page = { items: OrderSummary[]; next: string | null };

describe('the list of orders', () => {
  let desk: Desk;
  const placed: OrderSummary[] = [];

  const list = async (query: string): Promise<Page> => {
    const { status, body } = await desk.call<Page>('GET', `/v1/orders?${query}`);
    expect(status).toBe(200);
    return body;
  };

  const keysOf = ({ items }: Page): string[] => items.map(({ orderKey }) => orderKey);

  beforeAll(async () => {
    desk = await openDesk({ worker: false });
    for (let count = 0; count < 7; count++) placed.push(await desk.place(orderOf('alone')));
  });
  afterAll(() => desk.close());

  it('lists orders newest first, with their summaries', async () => {
    const page = await list('');
    expect(keysOf(page)).toEqual(placed.map(({ orderKey }) => orderKey).reverse());
    expect(page.next).toBeNull();
    expect(page.items[0]).toMatchObject({ areaId: 'CRD01', status: 'draft', verdict: null });
  });

  it('pages through each order exactly once while new orders arrive', async () => {
    const before = keysOf(await list(''));
    const seen: string[] = [];
    let cursor = '';
    for (;;) {
      const page: Page = await list(`limit=2${cursor}`);
      seen.push(...keysOf(page));
      placed.push(await desk.place(orderOf('alone')));
      if (!page.next) break;
      cursor = `&cursor=${page.next}`;
    }
    expect(seen).toEqual(before);
  });

  it('the order list returns no cursor if its last page is exactly full', async () => {
    const all = keysOf(await list('limit=200'));
    const page = await list(`limit=${all.length}`);
    expect(page.next).toBeNull();
  });

  it('the order list filters by status, area and creation time, with an inclusive `from` and an exclusive `to`', async () => {
    const [first, second, third] = placed;
    await desk.call('POST', `/v1/orders/${second?.orderKey}/cancel`);
    expect(keysOf(await list('status=failed&areaId=CRD01'))).toEqual([second?.orderKey]);
    expect(keysOf(await list('status=completed'))).toEqual([]);
    const between = await list(`from=${second?.createdAt}&to=${third?.createdAt}`);
    expect(keysOf(between)).toEqual([second?.orderKey]);
    const offset = encodeURIComponent(first?.createdAt.replace('Z', '+00:00') ?? '');
    expect(keysOf(await list(`to=${offset}`))).toEqual([]);
    expect(keysOf(await list(`from=${third?.createdAt}&to=${first?.createdAt}`))).toEqual([]);
  });

  it('takes several states, and plain days in São Paulo', async () => {
    const { orderKey } = await desk.place(orderOf('alone'));
    await desk.call('POST', `/v1/orders/${orderKey}/cancel`);
    const all = keysOf(await list('limit=200'));

    const cancelled = keysOf(await list('state=cancelled'));
    expect(cancelled[0]).toBe(orderKey);
    expect(keysOf(await list('state=signed,cancelled'))).toEqual(cancelled);
    expect(keysOf(await list('state=deciding&state=cancelled&limit=200'))).toEqual(all);
    expect(await desk.call('POST', '/v1/orders/search', { body: { state: [] } })).toMatchObject({
      status: 200,
      body: { items: [] },
    });
    expect(await desk.call('GET', '/v1/orders?state=signed,open')).toMatchObject({
      status: 422,
      text: expect.stringContaining('awaiting_signatures'),
    });

    const today = dayInBrazil(new Date());
    expect(keysOf(await list(`from=${today}&updatedSince=${today}&limit=200`))).toEqual(all);
    expect(keysOf(await list(`to=${today}`))).toEqual([]);
    expect((await desk.call('GET', `/v1/messages?to=${today}`)).body.messages).toEqual([]);
  });

  it('the order list applies its filters on every page', async () => {
    const from = placed[2]?.createdAt;
    const first = await list(`from=${from}&limit=1`);
    const rest = await list(`from=${from}&limit=200&cursor=${first.next}`);
    expect([...keysOf(first), ...keysOf(rest)].at(-1)).toBe(placed[2]?.orderKey);
  });
});

describe('query plans with 10,000 orders', () => {
  const plans = { close: async () => {} };
  let explained: ReturnType<typeof explainedPool>;
  let keys: string[];

  beforeAll(async () => {
    const database = await testDatabase();
    const start = Date.UTC(2026, 0, 1);
    keys = Array.from({ length: 10_000 }, (_, index) => newId('ord', new Date(start + index * 60_000)));
    await database.pool.query(
      `INSERT INTO envelopes (envelope_id, area_id, status_envelope, plataforma_id, meio_assinatura_id, poder,
         requisitante_id, tipo_requisitante, numero_participantes, coro_completo, motivo_espera, parceiro_esperado,
         pedido, parametros, prazo_decisao, decidido_em, data_criacao, criado_por, data_atualizacao, atualizado_por)
       SELECT k, CASE WHEN n > 100 THEN 'A' || (n % 20) ELSE 'Z' || (n % 2) END, CASE WHEN n % 200 = 0 THEN 'em_processamento' ELSE 'concluido' END,
         'bankline', 'digital', 'p', 'c' || n % 5000, 'pessoa_juridica', 1, CASE WHEN n % 200 = 0 THEN NULL ELSE true END,
         CASE WHEN n % 200 = 0 THEN 'waiting_partner' END,
         CASE WHEN n % 200 = 0 THEN CASE WHEN n % 400 = 0 THEN 'powers' ELSE 'registry' END END,
         '{"requester":{},"guarantors":[],"metadata":{}}', '{"evidenceRetentionDays":3650}',
         CASE WHEN n % 2000 = 0 THEN now() - interval '1 hour' ELSE now() + interval '1 day' END,
         CASE WHEN n % 200 = 0 THEN NULL ELSE now() END, now(), 't', now(), 't'
       FROM unnest($1::text[]) WITH ORDINALITY v(k, n)`,
      [keys],
    );
    await database.pool.query('VACUUM ANALYZE envelopes');
    explained = explainedPool(database.url);
    plans.close = async () => {
      await explained.close();
      await database.drop();
    };
  });
  afterAll(() => plans.close());

  const principal = (areas: string[]) => ({
    principal: {
      clientId: 'c',
      subject: 's',
      scopes: new Set<string>(),
      areas: new Set(areas),
      clients: new Set<string>(),
    },
  });

  const planOf = async (work: () => Promise<unknown>): Promise<string> => {
    explained.plans();
    await work();
    const found = explained.plans().filter((plan) => plan.includes('envelopes'));
    expect(found.length).toBeGreaterThan(0);
    return found.join('\n');
  };

  const find = (areas: string[], filter: Omit<Parameters<typeof findOrders>[2], 'limit'>) =>
    planOf(() => findOrders({ db: explained.pool }, principal(areas), { ...filter, limit: 50 }));

  it.each<[string, string[], Omit<Parameters<typeof findOrders>[2], 'limit'>]>([
    ['one area', ['A3'], {}],
    ['one area and a status', ['A3'], { status: 'processing' }],
    ['a status that is rare', ['A0'], { areaId: 'A0', status: 'processing' }],
    ['a client of several areas', ['A1', 'A2'], { status: 'completed' }],
    ['a span of time', ['A3'], { from: new Date(Date.UTC(2026, 0, 3)), to: new Date(Date.UTC(2026, 0, 4)) }],
    ['every area', ['*'], {}],
  ])('uses an index to list orders: %s', async (_, areas, filter) => {
    const plan = await find(areas, filter);
    expect(plan).not.toContain('Seq Scan');
    expect(plan).toMatch(/Index (Only )?Scan|Bitmap Index Scan/);
  });

  it.each<[string, Omit<Parameters<typeof findOrders>[2], 'limit'>]>([
    ['a company', { text: 'aurora' }],
    ['a CNPJ', { text: '12ABC34501DE35' }],
    ['a contract', { text: 'CT-2026' }],
    ['a rare reason', { failureReason: 'forbidden' }],
    ['what somebody created', { createdBy: 'somebody' }],
  ])('uses an index to search for %s', async (_, filter) => {
    for (const areas of [['A3'], ['*']])
      expect(await find(areas, filter)).not.toMatch(/Seq Scan on envelopes/);
  });

  it('uses an index for a later page of a list', async () => {
    const plan = await find(['A3'], { after: keys[5_000] });
    expect(plan).not.toContain('Seq Scan');
  });

  it.each([[['Z1']], [['Z0', 'Z1']]])(
    'lists the orders of areas with few orders (%s) without scanning the orders of other areas',
    async (areas) => {
      for (const filter of [{}, { status: 'completed' } as const]) {
        const plan = await find(areas, filter);
        expect(plan).toContain('envelopes_por_area');
        expect(plan).not.toMatch(/Filter: .*area_id/);
      }
    },
  );

  it("reads an area's messages without scanning those of other areas", async () => {
    await explained.pool.query(
      `INSERT INTO mensagens (mensagem_id, area_id, envelope_id, tipo, corpo, data_criacao)
       SELECT 'msg_' || n, 'A' || (n % 20), 'ord_' || n, 't', '{}', now() FROM generate_series(1, 10000) n`,
    );
    // Wait for older transactions in any database to end. Until then, `readMessages` cannot return the new
    // rows, and the planner may pick any index.
    await transactionsOver(explained.pool);
    await explained.pool.query('ANALYZE mensagens');
    explained.plans();
    await readMessages(explained.pool, { areas: ['A3'], limit: 100 });
    expect(explained.plans().join('\n')).toContain('mensagens_por_area');
    await readMessages(explained.pool, { areas: null, limit: 100 });
    expect(explained.plans().join('\n')).toContain('mensagens_em_ordem');
  });

  it('uses an index to read one order', async () => {
    const plan = await planOf(() =>
      readOrder(
        { db: explained.pool, store: openMemoryStore().store, clock: () => new Date() },
        keys[7] ?? '',
        ['A7'],
        async () => ({
          text: '',
          people: {},
          remedies: [],
        }),
      ),
    );
    expect(plan).not.toMatch(/Seq Scan on envelopes/);
  });

  const jobs = { enqueue: async () => {}, enqueueAll: async () => {} };

  it('uses an index to find orders that wait for a partner', async () => {
    const deps = { db: explained.pool, jobs, clock: () => new Date(), log: silentLog() };
    let resumed = 0;
    const plan = await planOf(async () => {
      resumed = await resumeWaiting(deps, 'powers');
    });
    expect(resumed).toBe(25);
    expect(plan).not.toContain('Seq Scan');
    expect(plan).toContain('envelopes_em_espera');
  });

  it('uses an index to find overdue orders', async () => {
    const seal = { keys: {} as never, store: { list: async function* () {} } as never };
    const plan = await planOf(async () => {
      const report = await runHousekeeping({
        db: explained.pool,
        jobs,
        clock: () => new Date(),
        log: silentLog(),
        seal,
      });
      expect(report).toEqual({ overdue: 5, abandoned: 0, expired: 0, outdated: 0, sealed: 0 });
    });
    expect(plan).not.toContain('Seq Scan');
    expect(plan).toContain('envelopes_em_aberto');
  });
});
