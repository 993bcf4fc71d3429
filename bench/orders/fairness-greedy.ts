import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { Agent, request } from 'undici';
import { largeCase } from '../../test/quorum/large-case.ts';
import { largeOrder } from '../../test/quorum/large-order.ts';
import { newRandom } from '../../test/quorum/random.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import type { Greedy, Responses } from './fairness.ts';

// The greedy client of `bench/orders/fairness.ts`. It has its own thread, so that building its request bodies does
// not delay the client whose latency is measured.

const { url, token, staffToken, attack, orderKey, simpleOrder, firstIndex } = workerData as Greedy;
/** A request counts as unanswered after this long. It may wait behind all of its client's other requests. */
const patienceMs = 180_000;
const dispatcher = new Agent({ headersTimeout: patienceMs, bodyTimeout: patienceMs });
let isStopped = false;

const call = async (method: 'GET' | 'POST', path: string, body?: string): Promise<number> => {
  const answer = await request(`${url}${path}`, {
    method,
    dispatcher,
    body,
    headers: {
      authorization: `Bearer ${path.startsWith('/v1/mandates') ? staffToken : token}`,
      ...(body
        ? { 'content-type': path.includes('/sheets') ? 'application/octet-stream' : 'application/json' }
        : {}),
    },
  });
  await answer.body.dump();
  return answer.statusCode;
};

const largeOrders = Array.from({ length: 20 }, (_, seed) => JSON.stringify(largeOrder(seed)));
const anyLarge = (index: number) => largeOrders[index % largeOrders.length];
const largest = JSON.stringify(largeOrder(0, 200, 24));
const invalid = JSON.stringify({ ...largeOrder(0), guarantors: new Array(300_000).fill({}) });
const hard = largeCase(newRandom(1), { people: 40, groups: 6, overlap: 0.3, pairs: 30 });

/** 100 companies with 450 people each. */
const sheet = [
  'cnpj;empresa;cpf;nome;cargo',
  ...Array.from(
    { length: 45_000 },
    (_, row) => `${cnpjNumber(row % 100)};Empresa ${row % 100} Ltda;${cpfNumber(row)};Pessoa ${row};diretor`,
  ),
].join('\n');

/**
 * Returns a request body for a company with 500 people and 200 rules. The rules' amounts depend on `index`,
 * so that the API cannot reuse a cached analysis.
 */
const largeCompany = (index: number): string => {
  const people = Array.from({ length: 500 }, (_, n) => ({
    cpf: cpfNumber(n),
    name: `Pessoa ${n}`,
    role: `cargo-${n % 20}`,
  }));
  const rules = Array.from({ length: 200 }, (_, n) => ({
    power: '*',
    upTo: `${1_000 * (n + 1) + index}.00`,
    signers: [{ [`cargo-${n % 20}`]: 1 + (n % 3) }],
  }));
  return JSON.stringify({
    records: { companies: [{ cnpj: cnpjNumber(index), name: 'Grande S.A.', people, rules }] },
  });
};

/** The load scenarios: the request that each repeats continuously, and its number of connections. */
const attacks: Record<string, { connections: number; ask: (index: number) => Promise<number> }> = {
  simulations: {
    connections: 64,
    ask: (index) => call('POST', '/v1/orders/simulate', anyLarge(index)),
  },
  'large orders': { connections: 64, ask: (index) => call('POST', '/v1/orders', anyLarge(index)) },
  'simulations of 1 MiB': { connections: 64, ask: () => call('POST', '/v1/orders/simulate', largest) },
  'orders of 1 MiB': { connections: 64, ask: () => call('POST', '/v1/orders', largest) },
  'invalid bodies of 1 MiB': { connections: 64, ask: () => call('POST', '/v1/orders', invalid) },
  'reading a large order': { connections: 64, ask: () => call('GET', `/v1/orders/${orderKey}`) },
  'lists of large orders': { connections: 64, ask: () => call('GET', '/v1/orders?limit=200') },
  'hard batches': {
    connections: 8,
    ask: () => call('POST', '/v1/quorum/decisions', JSON.stringify({ cases: new Array(200).fill(hard) })),
  },
  'violations without end': {
    connections: 2,
    ask: () => call('POST', '/v1/quorum/decisions', `{${'"a":1,'.repeat(2_300_000)}"a":1}`),
  },
  'a silent receiver': { connections: 64, ask: () => call('POST', '/v1/orders', simpleOrder) },
  'sheets of 45,000 rows': {
    connections: 4,
    ask: () => call('POST', '/v1/mandates/sheets?name=a.csv', sheet),
  },
  'company analyses': {
    connections: 4,
    ask: (index) => call('POST', '/v1/mandates/changes/preview', largeCompany(index)),
  },
};

const responses: Responses = { statuses: {}, slowestMs: 0 };
const { connections = 0, ask = async () => 0 } = attacks[attack] ?? {};
let index = firstIndex;

const askOnce = async (): Promise<void> => {
  const started = performance.now();
  const status = await ask(index++).catch(() => 'no answer');
  responses.statuses[status] = (responses.statuses[status] ?? 0) + 1;
  responses.slowestMs = Math.max(responses.slowestMs, Math.round(performance.now() - started));

  // The per-minute rate limit was reached: pause briefly, then retry.
  if (status === 429) await sleep(1_000);
};

const stopped = once(parentPort as MessagePort, 'message').then(() => {
  isStopped = true;
});
// The API starts its threads on first use, which on a busy machine can take as long as the measurement.
if (firstIndex === 0) await Promise.all(Array.from({ length: Math.min(connections, 2) }, askOnce));
parentPort?.postMessage('ready');

await Promise.all([
  stopped,
  ...Array.from({ length: connections }, async () => {
    while (!isStopped) await askOnce();
  }),
]);
parentPort?.postMessage(responses);
