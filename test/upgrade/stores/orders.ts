import assert from 'node:assert/strict';
import type { Order } from '../../../src/library/client.ts';
import { queryHome } from '../database.ts';
import { type Lastro, put, until } from '../driver.ts';
import { isSince, type Version } from '../releases.ts';
import type { Store } from './store.ts';

/** The values of an order that were stored with its request and its decision. */
export const storedValuesOf = (order: Order) => ({
  orderKey: order.orderKey,
  areaId: order.areaId,
  power: order.power,
  amountCents: order.amountCents,
  requester: order.requester.document,
  createdAt: order.createdAt,
  status: order.status,
  failureReason: order.failureReason,
  parties: order.parties.map(({ document, certificate, decision }) => ({
    document,
    certificate,
    coalitions: decision?.coalitions,
  })),
});

export const savePdf = async ({ site, http }: Lastro, orderKey: string, path: string): Promise<void> => {
  const { status, bytes } = await http('GET', `/v1/orders/${orderKey}/document`);
  assert.equal(status, 200, String(bytes));

  put(site, path, bytes);
};

/** Reads the database, because the API of the first releases does not return a certificate's input. */
const saveCertificates = async ({ site }: Lastro, orderKey: string): Promise<void> => {
  const sql =
    'SELECT certificado AS certificate, entrada::json AS input FROM partes WHERE envelope_id = $1 ORDER BY parte';

  put(site, 'signed/partners-order.json', {
    orderKey,
    parties: await queryHome(site, sql, [orderKey]),
  });
};

/** Releases before 0.3.0 accepted a guarantor whom the people partner does not know, as in this example. */
const isCorrected = (name: string, version: Version): boolean =>
  name === 'company and person as guarantors' && !isSince(version, '0.3.0');

/** Places an order for every third example of `lastro sandbox cases`, unless the example expects an HTTP error. */
const placeExamples = async (old: Lastro) => {
  const placed = [];
  for (const [index, { name, request, expect }] of (await old.json('sandbox', 'cases')).entries()) {
    if (!expect.status && index % 3 === 0) {
      const headers = { 'idempotency-key': `kept-${index}` };
      const { orderKey } = await old.call('POST', '/v1/orders', { body: request, headers });
      placed.push({ name, request, headers, orderKey });
    }
  }

  return Array.fromAsync(placed, async (example) => ({
    ...example,
    values: storedValuesOf(await old.decided(example.orderKey)),
  }));
};

const messagesOf = async ({ call }: Lastro, query: string): Promise<string[]> =>
  (await call('GET', `/v1/messages?${query}`)).messages.map(
    ({ id, type, orderKey }) => `${id} ${type} ${orderKey}`,
  );

type Kept = { examples: Awaited<ReturnType<typeof placeExamples>>; cursor: string; messages: string[] };

/** Orders that were decided on the partners' data, with their certificates, messages and idempotency keys. */
export const orders: Store<Kept> = {
  since: '0.1.0',
  isServed: true,

  fill: async (old, version) => {
    const examples = await placeExamples(old);
    const [{ orderKey }] = examples;

    await saveCertificates(old, orderKey);
    put(old.site, 'signed/jwks.json', await old.call('GET', '/.well-known/jwks.json'));
    if (isSince(version, '0.2.0')) {
      await savePdf(old, orderKey, 'signed/order.pdf');
    }

    const { next: cursor } = await old.call('GET', '/v1/messages?limit=2');
    return { examples, cursor, messages: await messagesOf(old, `after=${cursor}`) };
  },

  read: async (current, { examples, cursor, messages }, version) => {
    for (const { name, orderKey, values } of examples) {
      const readOrder = () => current.call('GET', `/v1/orders/${orderKey}`);

      if (isCorrected(name, version)) {
        await until('the hold', async () => (await readOrder()).state === 'on_hold');

        // An order on hold shows the decision that holds it.
        const held = storedValuesOf(await readOrder());
        assert.deepEqual(held, { ...values, failureReason: 'person_unknown', parties: held.parties }, name);
      } else {
        assert.deepEqual(storedValuesOf(await readOrder()), values, name);
      }
    }

    put(current.site, 'inputs/order.json', await current.call('GET', `/v1/orders/${examples[0].orderKey}`));
    await current.text('quorum', 'verify', 'inputs/order.json', '--jwks', 'signed/jwks.json');

    assert.notEqual(messages.length, 0);
    assert.deepEqual(await messagesOf(current, `after=${cursor}&limit=${messages.length}`), messages);
  },

  write: async ({ call, decided }, { examples: [{ request: body, headers, orderKey, values }] }) => {
    assert.equal((await call('POST', '/v1/orders', { body, headers })).orderKey, orderKey);

    const { parties } = await decided((await call('POST', '/v1/orders', { body })).orderKey);
    assert.deepEqual(
      parties[0].decision.coalitions,
      values.parties[0].coalitions,
      'the same people may sign',
    );
  },
};
