import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { mintToken } from '../../sandbox/token.ts';
import { largeOrder } from '../../test/quorum/large-order.ts';
import { machine, quantile } from '../machine.ts';
import { openDesk } from './desk.ts';

// Measures how much one API client can slow another. The greedy client sends as much as its limits allow for
// one bank department (area CRD01). The modest client reads and places an order for another (CRD02) every 100
// ms.

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '10' },
    only: { type: 'string', multiple: true },
    json: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

if (values.help) {
  process.stdout.write('npm run bench -- fairness [--seconds 10, of each attack] [--only NAME]… [--json]\n');
  process.exit(0);
}

/** The p99 latency targets, and the time that the API has to stop, in milliseconds. */
const promised = { get: 200, order: 2_000, stop: 25_000 };

await using closing = new AsyncDisposableStack();
const { url, issuer, home, db, api } = closing.use(
  await openDesk({ env: { WEBHOOK_ALLOW_PRIVATE: 'true' } }),
);
const silent = createServer(() => {}).listen(0, '127.0.0.1');
closing.defer(async () => {
  silent.closeAllConnections();
  silent.close();
});

const tokenOf = async (area: string): Promise<string> => {
  const scope = 'orders:read orders:write quorum:decide';
  return (await mintToken({ issuer, home, area, scope })).token;
};

type Call = (
  method: 'GET' | 'POST',
  path: string,
  body?: object,
) => Promise<{ status: number; text: string }>;

const clientOf =
  (token: string): Call =>
  async (method, path, body) => {
    const answer = await fetch(`${url}${path}`, {
      method,
      headers: { authorization: `Bearer ${token}`, ...(body ? { 'content-type': 'application/json' } : {}) },
      ...(body ? { body: JSON.stringify(body) } : {}),
    });
    return { status: answer.status, text: await answer.text() };
  };

const greedyToken = await tokenOf('CRD01');
const { token: staffToken } = await mintToken({
  issuer,
  home,
  area: 'CRD01',
  scope: 'mandates:read mandates:write',
});
const greedy = clientOf(greedyToken);
const modest = clientOf(await tokenOf('CRD02'));

const order = (areaId: string, change: object = {}) => ({
  areaId,
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 12_500_000,
  requester: { type: 'company', document: '12ABC34501DE35' },
  ...change,
});

const keyOf = ({ status, text }: { status: number; text: string }): string => {
  if (status !== 201) throw new Error(`expected a new order, found ${status}: ${text.slice(0, 500)}`);
  return (JSON.parse(text) as { orderKey: string }).orderKey;
};

const untilDecided = async (call: Call, orderKey: string): Promise<void> => {
  for (;;) {
    const { text } = await call('GET', `/v1/orders/${orderKey}`);
    if (/"status":"(completed|failed)"/.test(text)) return;
    await sleep(20);
  }
};

/**
 * Returns the milliseconds from request to decision. Reads the database, because polling the API would add
 * load.
 */
const decisionTimes = async (orders: { orderKey: string; askedAt: number }[]): Promise<number[]> => {
  for (;;) {
    const { rows } = await db.query<{ ms: number | null }>(
      `SELECT extract(epoch FROM decidido_em)::float8 * 1000 - asked AS ms
       FROM unnest($1::text[], $2::float8[]) AS o (envelope_id, asked) JOIN envelopes USING (envelope_id)`,
      [orders.map(({ orderKey }) => orderKey), orders.map(({ askedAt }) => askedAt)],
    );
    const times = rows.map(({ ms }) => ms).filter((ms) => ms !== null);
    if (times.length === orders.length) return times;
    await sleep(100);
  }
};

const callbackUrl = `http://127.0.0.1:${(silent.address() as AddressInfo).port}/`;

/** The `workerData` of the greedy client's thread. */
export type Greedy = {
  url: string;
  token: string;
  staffToken: string;
  attack: string;
  orderKey: string;
  simpleOrder: string;
  /** A repeated load starts above 0, so that its requests are new. It needs no warm-up. */
  firstIndex: number;
};

/** The number of the greedy client's requests by status, and its longest wait. */
export type Responses = { statuses: Record<string, number>; slowestMs: number };

const attacks = [
  'nothing',
  'simulations',
  'large orders',
  'simulations of 1 MiB',
  'orders of 1 MiB',
  'invalid bodies of 1 MiB',
  'reading a large order',
  'lists of large orders',
  'hard batches',
  'violations without end',
  'a silent receiver',
  'sheets of 45,000 rows',
  'company analyses',
];

/** Starts a load. The returned function sends no further request, and waits for the responses to those under way. */
const startLoad = async (
  attack: string,
  orderKey: string,
  firstIndex = 0,
): Promise<() => Promise<Responses>> => {
  const simpleOrder = JSON.stringify(order('CRD01', { callbackUrl }));
  const workerData: Greedy = {
    url,
    token: greedyToken,
    staffToken,
    attack,
    orderKey,
    simpleOrder,
    firstIndex,
  };
  const thread = new Worker(new URL('./fairness-greedy.ts', import.meta.url), { workerData });
  await once(thread, 'message');

  return async () => {
    thread.postMessage('stop');
    const [responses] = (await once(thread, 'message')) as [Responses];
    await thread.terminate();
    return responses;
  };
};

/** Whether every request got a result or a refusal. */
const isAnswered = ({ statuses }: Responses): boolean =>
  Object.keys(statuses).every((status) => Number(status) < 500 || status === '503');

const responsesText = ({ statuses, slowestMs }: Responses): string =>
  `greedy ${JSON.stringify(statuses)}, slowest ${slowestMs} ms`;

const measure = async (attack: string, orderKey: string) => {
  const endLoad = await startLoad(attack, orderKey);
  const end = performance.now() + Number(values.seconds) * 1_000;
  const gets: number[] = [];
  const orders: Promise<{ orderKey: string; askedAt: number }>[] = [];
  while (performance.now() < end) {
    const before = performance.now();
    const askedAt = Date.now();
    const placing = modest('POST', '/v1/orders', order('CRD02'));
    orders.push(placing.then((placed) => ({ orderKey: keyOf(placed), askedAt })));
    await modest('GET', '/v1/orders?limit=10');
    gets.push(performance.now() - before);
    await sleep(Math.max(0, 100 - (performance.now() - before)));
  }
  const decided = await decisionTimes(await Promise.all(orders));

  return {
    get: Math.round(quantile(gets, 0.99)),
    order: Math.round(quantile(decided, 0.99)),
    samples: gets.length,
    load: loadavg()[0] ?? 0,
    greedy: await endLoad(),
  };
};

// Warm up the connections, threads and cached partner parameters.
const largeKey = keyOf(await greedy('POST', '/v1/orders', largeOrder(0)));
await untilDecided(greedy, largeKey);
for (let count = 0; count < 50; count++)
  await untilDecided(modest, keyOf(await modest('POST', '/v1/orders', order('CRD02'))));

const results: Record<string, Awaited<ReturnType<typeof measure>>> = {};
const report = (isFast: boolean, responses: Responses, figures: string): void => {
  const speed = isFast ? 'kept ' : 'MISSED';
  if (!isAnswered(responses)) process.exitCode = 1;
  process.stderr.write(
    `${isAnswered(responses) ? speed : 'NO RESPONSE'} ${figures}, ${responsesText(responses)}\n`,
  );
};

const chosen = attacks.filter((name) => values.only?.includes(name) ?? true);
for (const name of chosen) {
  const found = await measure(name, largeKey);
  results[name] = found;
  report(
    found.get < promised.get && found.order < promised.order,
    found.greedy,
    `${name.padEnd(24)} GET p99 ${found.get} ms, order p99 ${found.order} ms (${found.samples} each), load ${found.load.toFixed(1)}`,
  );
}

const endLoad = await startLoad(chosen.at(-1) ?? 'nothing', largeKey, 500);
await sleep(2_000);
const [interrupted, stopping] = [endLoad(), performance.now()];
await api.stop();
const stopMs = Math.round(performance.now() - stopping);
report(stopMs < promised.stop, await interrupted, `the API stopped in ${stopMs} ms under the last load`);

process.stdout.write(
  values.json ? `${JSON.stringify({ machine: machine(), promised, results, stopMs })}\n` : `${machine()}\n`,
);
