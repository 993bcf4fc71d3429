import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Pool as HttpPool } from 'undici';
import { mintToken } from '../../sandbox/token.ts';
import type { OrderView } from '../../src/orders/view/view.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { quantile } from '../machine.ts';
import { writeMandates } from '../mandates/mandates-data.ts';
import { checkout, cpuSecondsOf, measure, postmasterPid } from '../processes.ts';
import { type Desk, openDesk } from './desk.ts';

// Measures orders from the request to the second signature. One client places the orders
// and reports each signature in a request of its own. Powers come from stored mandates.

export type SignedOptions = { orders: number; companies: number; concurrency: number; latencyMs: number };

export type Client = {
  desk: Desk;
  get: (path: string) => Promise<OrderView>;
  post: (path: string, body: object) => Promise<OrderView>;
};

export const openClient = async (
  closing: AsyncDisposableStack,
  options: Pick<SignedOptions, 'companies' | 'latencyMs'>,
  settings: Record<string, string> = {},
): Promise<Client> => {
  const env = {
    RATE_LIMIT_PER_MINUTE: '100000000',
    MANDATES_SERVE: 'parameters,domains,powers,people,registry',
    ...settings,
  };
  const desk = closing.use(await openDesk({ latencyMs: options.latencyMs, env }));
  // Periodic jobs would fall into some rounds and not others.
  await desk.db.query('DELETE FROM pgboss.schedule');

  const file = join(desk.home, 'mandates.json');
  await writeMandates(file, options.companies);
  await measure(process.execPath, [join(checkout, 'src/entry/lastro.ts'), 'mandates', 'apply', file], {
    env: desk.settings,
  });

  const { token } = await mintToken({
    issuer: desk.issuer,
    home: desk.home,
    area: 'CRD01',
    scope: 'orders:write orders:read',
  });
  const http = closing.adopt(new HttpPool(desk.url), (pool) => pool.close());
  const request = async (method: string, path: string, body?: object): Promise<OrderView> => {
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      'idempotency-key': randomUUID(),
    };
    const response = await http.request({ method, path, headers, body: body ? JSON.stringify(body) : null });

    const text = await response.body.text();
    if (response.statusCode >= 300) throw new Error(`${path} returned ${response.statusCode}: ${text}`);
    return JSON.parse(text) as OrderView;
  };
  return { desk, get: (path) => request('GET', path), post: (path, body) => request('POST', path, body) };
};

const forEachOrder = async (
  { orders, concurrency }: SignedOptions,
  work: (index: number) => Promise<void>,
): Promise<void> => {
  let next = 0;
  await Promise.all(
    Array.from({ length: concurrency }, async () => {
      while (next < orders) await work(next++);
    }),
  );
};

const pendingJobSql = `SELECT FROM pgboss.job WHERE name IN ('assembly', 'notification') AND state < 'completed' LIMIT 1`;

/** Returns the orders' keys once their signers have been notified. */
export const placeOrders = async ({ desk, post }: Client, options: SignedOptions): Promise<string[]> => {
  const keys: string[] = [];
  await forEachOrder(options, async (index) => {
    const { orderKey } = await post('/v1/orders', {
      areaId: 'CRD01',
      platform: 'bankline',
      signatureMethod: 'digital',
      power: 'sign_credit_contract',
      amountCents: 6_000_000 + index,
      requester: { type: 'company', document: cnpjNumber(index % options.companies) },
    });
    keys[index] = orderKey;
  });

  while ((await desk.db.query(pendingJobSql)).rowCount) await sleep(25);
  return keys;
};

export const signOrders = (
  { post }: Client,
  options: SignedOptions,
  keys: readonly string[],
): Promise<void> =>
  forEachOrder(options, async (index) => {
    for (const [director, expected] of ['awaiting_signatures', 'signed'].entries()) {
      const document = cpfNumber((index % options.companies) * 5 + director);
      const signatures = [{ document, signedAt: new Date().toISOString() }];

      const { signing } = await post(`/v1/orders/${keys[index]}/signatures`, { signatures });
      if (signing?.state !== expected) throw new Error(`expected ${expected}, found ${signing?.state}`);
    }
  });

const measureRound = async (client: Client, options: SignedOptions) => {
  const { api, worker, db } = client.desk;
  const postgres = await postmasterPid(db);
  const before = new Map([api.pid, worker.pid, postgres].map((pid) => [pid, cpuSecondsOf(pid)]));

  const began = performance.now();
  const keys = await placeOrders(client, options);
  const placed = performance.now();
  await signOrders(client, options, keys);
  const signed = performance.now();

  process.stderr.write(`${options.orders} orders signed in ${Math.round(signed - began)} ms\n`);

  const perSecond = (ms: number): number => (options.orders * 1_000) / ms;
  const cpuMsOf = (pid: number): number =>
    ((cpuSecondsOf(pid) - (before.get(pid) ?? 0)) * 1_000) / options.orders;
  return {
    signedOrdersPerSecond: perSecond(signed - began),
    placingPerSecond: perSecond(placed - began),
    signingPerSecond: perSecond(signed - placed),
    apiCpuMsPerOrder: cpuMsOf(api.pid),
    workerCpuMsPerOrder: cpuMsOf(worker.pid),
    postgresCpuMsPerOrder: cpuMsOf(postgres),
  };
};

type Figures = Record<string, number>;

const mediansOf = (results: readonly Figures[]): Figures => {
  const medianOf = (name: string): number =>
    quantile(
      results.map((result) => result[name] ?? NaN),
      0.5,
    );
  return Object.fromEntries(
    Object.keys(results[0] ?? {}).map((name) => [name, Number(medianOf(name).toFixed(2))]),
  );
};

/** Each figure is the median of the rounds that follow a warm-up. */
export const measureSignedOrders = async (
  options: SignedOptions,
  { rounds = 3, settings }: { rounds?: number; settings?: Record<string, string> } = {},
): Promise<object> => {
  await using closing = new AsyncDisposableStack();
  const client = await openClient(closing, options, settings);

  const [, ...results] = await Array.fromAsync({ length: rounds + 1 }, () => measureRound(client, options));
  return { ...options, ...mediansOf(results) };
};
