import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Desk, openDesk, orderOf } from '../../../test/services/builders/desk.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

type Told = { event: string; id: string; data: Record<string, unknown> };

/** Reads the event stream until `enough` returns true, then disconnects. */
const listen = async (
  query: string,
  enough: (events: Told[]) => boolean,
  { as, lastEventId }: { as?: string; lastEventId?: string | undefined } = {},
): Promise<{ events: Told[]; lastId: string }> => {
  const gone = new AbortController();
  const answer = await fetch(`${desk.url}/v1/events${query}`, {
    signal: gone.signal,
    headers: {
      authorization: `Bearer ${as ?? (await desk.token('CRD01', 'orders:read orders:write'))}`,
      ...(lastEventId === undefined ? {} : { 'last-event-id': lastEventId }),
    },
  });
  expect(answer.status).toBe(200);
  expect(answer.headers.get('content-type')).toBe('text/event-stream');
  const events: Told[] = [];
  let lastId = '';
  let text = '';
  for await (const part of answer.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += part;
    const whole = text.split('\n\n');
    text = whole.pop() ?? '';
    for (const block of whole) {
      const fields = Object.fromEntries(block.split('\n').map((line) => line.split(/: (.*)/s).slice(0, 2)));
      lastId = fields.id ?? lastId;
      if (fields.event) events.push({ event: fields.event, id: lastId, data: JSON.parse(fields.data) });
    }
    if (enough(events)) break;
  }
  gone.abort();
  return { events, lastId };
};

const changesOf = (events: Told[], orderKey: string) =>
  events.filter(({ data }) => data.orderKey === orderKey).map(({ data }) => data.change);

it('streams order changes live, and replays missed ones after a reconnect', async () => {
  const { lastId } = await listen('?topics=orders', () => true);
  const { orderKey } = await desk.decide(orderOf('alone'));
  const missed = await listen('?topics=orders', (events) => changesOf(events, orderKey).includes('decide'), {
    lastEventId: lastId,
  });
  expect(changesOf(missed.events, orderKey)).toEqual(['create', 'decide']);
  expect(missed.events.at(-1)?.data.order).toMatchObject({
    verdict: 'quorum',
    requester: { name: 'Padaria Três Rios Ltda.' },
  });

  const live = listen('?topics=orders', (events) => events.length > 0, { lastEventId: missed.lastId });
  const next = await desk.place(orderOf('half'));
  expect((await live).events[0]).toMatchObject({ event: 'order', data: { orderKey: next.orderKey } });
});

it('hides the orders of other bank departments, and sends report events only to the requester', async () => {
  const { lastId } = await listen('', () => true);
  await desk.place(orderOf('alone'));
  const reportOf = (id: string, area: string) =>
    desk.db.query(
      `INSERT INTO relatorios (relatorio_id, cliente_id, solicitante, origem, finalidade, pedido, visao,
         impressao_digital, criado_em, nao_antes, status_relatorio)
       VALUES ($1, $2, $2, 'api', 'x', '{}', '{}', '', now(), now(), 'cancelado')`,
      [id, area],
    );
  await reportOf('rpt_1', 'area-CRD01');
  await reportOf('rpt_2', 'area-CRD02');
  const as = await desk.token('CRD02', 'orders:read reports:read');
  const { events } = await listen('', (all) => all.length > 0, { as, lastEventId: lastId });
  expect(events.map(({ event, data }) => [event, data])).toEqual([
    ['report', { id: 'rpt_2', status: 'cancelled' }],
  ]);
});

it('delivers events while an older transaction is still open', async () => {
  const { lastId } = await listen('?topics=orders', () => true);
  const client = await desk.db.connect();
  await client.query('BEGIN');
  await client.query('SELECT pg_current_xact_id()');
  try {
    const { orderKey } = await desk.place(orderOf('alone'));
    const { events } = await listen('?topics=orders', (all) => all.length > 0, { lastEventId: lastId });
    expect(changesOf(events, orderKey)[0]).toBe('create');
  } finally {
    await client.query('ROLLBACK');
    client.release();
  }
});

it.each(['nonsense', '1:9:1:', '7:1:1:', '1:1:9:8,7', "1:1:1:'"])(
  'the event stream tells the client to reload if it reconnects with the unrecognised Last-Event-ID %j',
  async (lastEventId) => {
    const { events } = await listen('', (all) => all.length > 0, { lastEventId });
    expect(events[0]?.event).toBe('reload');
  },
);

it('rejects an unknown topic and lists the valid ones', async () => {
  const wrong = await desk.call('GET', '/v1/events?topics=orders,weather');
  expect(wrong.status).toBe(422);
  expect(wrong.text).toContain('expected a comma-separated list of: orders, reports, runs');
});
