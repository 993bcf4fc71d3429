// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, eventually, openDesk } from '../../../test/services/builders/desk.ts';
import {
  declaredOrder,
  declaredPeople,
  notified,
  received,
  skipPause,
} from '../../../test/services/builders/signing.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(() => desk.close());

const people = declaredPeople;
const [first, second, third] = Object.keys(people);

/** Places an order that any two of three people sign. */
const place = async (): Promise<string> =>
  (await desk.decide(declaredOrder({ [first]: {}, [second]: {}, [third]: {} }, 2))).orderKey;

const post = (orderKey: string, action: string, body: object) =>
  desk.call('POST', `/v1/orders/${orderKey}/${action}`, { body });
const decline = (orderKey: string, who: string, reason = 'Viagem') =>
  post(orderKey, 'decline', { document: people[who], reason });
const sign = (orderKey: string, who: string, laterMs = 0) =>
  post(orderKey, 'signatures', {
    signatures: [{ document: people[who], signedAt: new Date(Date.now() + laterMs).toISOString() }],
  });

const messagesOf = async (orderKey: string) => {
  const sql = 'SELECT corpo FROM mensagens WHERE envelope_id = $1 ORDER BY sequencia';
  return (await desk.db.query(sql, [orderKey])).rows.map(({ corpo }) => JSON.parse(corpo));
};
const askedIn = ({ parties }) =>
  parties[0].people
    .filter(({ signer }) => signer)
    .map(({ document }) => document)
    .sort();

describe('a signer who declines', () => {
  it('is no longer asked or missing, and the others complete the order', async () => {
    const orderKey = await place();

    const { body } = await decline(orderKey, first);
    expect(body.state).toBe('awaiting_signatures');
    expect(askedIn(body)).toEqual([people[second], people[third]].sort());
    expect([body.signing.missing[0].anyOf.length, body.progress.missing.length]).toEqual([1, 1]);
    const left = { combinations: [body.signing.missing[0].anyOf[0].toSorted()], combinationsTotal: 1 };
    expect(body).toMatchObject({ combinations: 1, parties: [left] });
    expect((await messagesOf(orderKey)).at(-1)).toMatchObject({
      type: 'envelope.redecided',
      parties: [{ ...left, declined: [body.parties[0].people.find(({ signer }) => !signer).id] }],
    });
    expect(body.parties[0].explanation).toMatch(
      /que bastam \(1\)\n1\. .*\n(?!Ninguém).*\nAusências .*: nenhuma/,
    );
    expect(body.parties[0].decision.coalitions.total).toBe(3);
    expect(body.timeline).toContainEqual(
      expect.objectContaining({ type: 'declined', detail: expect.objectContaining({ reason: 'Viagem' }) }),
    );

    expect((await decline(orderKey, first)).body.timeline).toEqual(body.timeline);
    expect((await sign(orderKey, second)).body.signing.missing[0].anyOf).toHaveLength(1);
    expect((await decline(orderKey, second)).body.reason).toBe('already_signed');
    expect((await sign(orderKey, third)).body.state).toBe('signed');
  });

  it('is not offered as a co-signer in reminders', async () => {
    const orderKey = await place();
    const { modelo } = await eventually('a request to sign', async () => received(desk, orderKey)[0]);
    await notified(desk, orderKey, modelo, 3);
    await decline(orderKey, first);
    await skipPause(desk, orderKey);

    expect((await desk.call('POST', `/v1/orders/${orderKey}/remind`)).status).toBe(200);
    const { mensagem } = await eventually('a reminder', async () => received(desk, orderKey)[3]);
    expect(mensagem?.texto).toMatch(/bia e caio/i);
    expect(mensagem?.texto).not.toMatch(/\bana\b/i);
  });

  it('ends the order as not signed once no combination is left', async () => {
    const orderKey = await place();
    await sign(orderKey, third);
    await decline(orderKey, first);

    for (const _ of ['first try', 'retry'])
      expect((await decline(orderKey, second, 'Taxa')).body).toMatchObject({
        state: 'withdrawn',
        signing: { withdrawal: { cause: 'not_signed', reason: 'Taxa' } },
        parties: [{ presentation: { remedies: [] } }],
      });
    expect((await messagesOf(orderKey)).filter(({ type }) => type === 'envelope.withdrawn')).toMatchObject([
      { reason: 'Taxa' },
    ]);
  });

  it('may still sign, and then counts when another declines', async () => {
    const orderKey = await place();
    await decline(orderKey, first);
    await sign(orderKey, first);

    expect((await decline(orderKey, second)).body.state).toBe('awaiting_signatures');
    expect((await sign(orderKey, third)).body.state).toBe('signed');
  });

  it('must be one of the order, and of an area that the caller may use', async () => {
    const orderKey = await place();
    const as = await desk.token('CRD02', 'orders:read orders:write');

    expect((await post(orderKey, 'decline', { document: '52998224725' })).status).toBe(422);
    const body = { document: people[first] };
    expect((await desk.call('POST', `/v1/orders/${orderKey}/decline`, { body, as })).status).toBe(404);
  });
});

it("not-signed refuses one person's document, because it would end the whole order", async () => {
  const orderKey = await place();
  const response = await post(orderKey, 'not-signed', { document: people[first] });

  expect(response.status).toBe(422);
  expect(response.body).toMatchObject({ violations: [{ pointer: '/document' }] });
  expect((await desk.order(orderKey)).state).toBe('awaiting_signatures');
});

it('a signer who is reported twice counts once in the order and its messages', async () => {
  const orderKey = await place();
  await sign(orderKey, first);
  expect((await sign(orderKey, first, 5)).body.signing.signatures).toHaveLength(1);

  expect((await sign(orderKey, second, 10)).body.signing.signatures).toHaveLength(2);
  expect(
    (await messagesOf(orderKey)).slice(1).map(({ type, signatures }) => [type, signatures.length]),
  ).toEqual([
    ['envelope.partially_signed', 1],
    ['envelope.signed', 2],
  ]);
});
