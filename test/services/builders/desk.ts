import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { demoCompanies } from '../../../sandbox/demo-companies.ts';
import type { DemoCompany } from '../../../sandbox/demo-company.ts';
import { type Sandbox, startSandbox } from '../../../sandbox/sandbox.ts';
import { mintToken } from '../../../sandbox/token.ts';
import { startApi } from '../../../src/entry/api.ts';
import { openParts, type Parts } from '../../../src/entry/services.ts';
import { startWorker } from '../../../src/entry/worker.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import type { PartnersDeps } from '../../../src/partners/partners.ts';
import { parseConfig } from '../../../src/platform/config.ts';
import type { Jobs } from '../../../src/platform/jobs/jobs.ts';
import { sandboxSecretFile } from '../../../src/platform/sandbox.ts';
import { homeSecret } from '../../../src/platform/security/home-secret.ts';
import type { ReportMaker } from '../../../src/reports/reports.ts';
import { type TestDatabase, testDatabase } from '../servers/postgres.ts';
import { assertDocumented } from '../suites/documented-response.ts';

export type ApiResponse<Body> = { status: number; headers: Headers; text: string; body: Body };

export type CallOptions = {
  /** The bearer token, or null for none. Default: a token of area CRD01 that can read and write orders. */
  as?: string | null;
  /** The request body. An object is sent as JSON, and a string unchanged. */
  body?: unknown;
  headers?: Record<string, string>;
};

/** A whole order desk: API, worker and sandbox in this process, on free ports, over a database of its own. */
export type Desk = {
  readonly url: string;
  readonly db: pg.Pool;
  readonly databaseUrl: string;
  readonly home: string;
  readonly sandbox: Sandbox;
  readonly parts: Parts;
  readonly token: (area: string, scope: string) => Promise<string>;
  readonly call: <Body = OrderView>(
    method: string,
    path: string,
    options?: CallOptions,
  ) => Promise<ApiResponse<Body>>;
  /** Places a new order, and throws unless it is accepted. */
  readonly place: (request: object, options?: CallOptions) => Promise<OrderView>;
  readonly order: (orderKey: string, options?: CallOptions) => Promise<OrderView>;
  /** Polls an order until the predicate `is` returns true. */
  readonly until: (
    orderKey: string,
    is: (order: OrderView) => boolean,
    options?: CallOptions,
  ) => Promise<OrderView>;
  /** Places an order and waits until it is completed or failed. */
  readonly decide: (request: object, options?: CallOptions) => Promise<OrderView>;
  /** Waits until any new timestamp is later than all earlier ones, since timestamps count whole milliseconds. */
  readonly tick: () => Promise<void>;
  readonly startWorker: () => Promise<void>;
  readonly close: () => Promise<void>;
};

export type DeskOptions = {
  env?: Record<string, string>;
  /** If false, no jobs run until `startWorker` is called. */
  worker?: boolean;
  /** The database to use. Default: a new one on the test run's server. */
  database?: TestDatabase;
  /** Replaces the generator of report files. */
  maker?: ReportMaker;
  resilience?: PartnersDeps['resilience'];
};

export const isDecided = ({ status }: OrderView): boolean => status === 'completed' || status === 'failed';
export const isWaiting = ({ waiting }: OrderView): boolean => waiting !== null;

/**
 * Generating the issuer's keys is the slowest part of starting the sandbox, so all desks in a process share
 * one set.
 */
export const sandboxHome = join(tmpdir(), `lastro-issuer-${process.pid}`);

/**
 * Ignores hourly and daily schedules, so that retention and maintenance do not change a test's data at certain
 * times of day. Also ignores the schedule that would start every bundled pipeline in its own process.
 */
const withMinuteSchedulesOnly = (jobs: Jobs): Jobs => ({
  ...jobs,
  schedule: async (schedule) => {
    if (schedule.cron === '* * * * *' && schedule.queue.name !== 'pipelines_due')
      await jobs.schedule(schedule);
  },
});

export const openDesk = async ({
  env = {},
  worker = true,
  database: given,
  maker,
  resilience,
}: DeskOptions = {}): Promise<Desk> => {
  await using opened = new AsyncDisposableStack();
  const home = await mkdtemp(join(tmpdir(), 'lastro-desk-'));
  opened.defer(() => rm(home, { recursive: true, force: true }));
  const database = given ?? (await testDatabase());
  opened.defer(database.drop);
  const sandbox = await startSandbox({ port: 0, home: sandboxHome, companies: 10 });
  opened.defer(() => sandbox.close());
  await homeSecret(sandboxSecretFile(home), () => sandbox.secret);
  const config = parseConfig({
    LASTRO_HOME: home,
    LASTRO_PORT: '0',
    LASTRO_LOG_LEVEL: 'fatal',
    // A long timeout, so that a busy machine does not cause partner timeouts.
    PARTNERS_TIMEOUT_MS: '30000',
    // Loading the alert rules doubles the startup time, and few tests need them.
    ALERT_RULES: 'off',
    OIDC_ISSUER: sandbox.issuer,
    LASTRO_SANDBOX_PORT: new URL(sandbox.url).port,
    PARTNERS_URL: sandbox.url,
    ...env,
  });
  const all = await openParts(
    { config, databaseUrl: database.url },
    { service: 'desk', works: true, resilience },
  );
  opened.defer(all.close);
  const parts = maker ? { ...all, reports: { ...all.reports, maker } } : all;
  const work = async (): Promise<() => Promise<void>> => {
    const { close } = await startWorker({ ...parts, jobs: withMinuteSchedulesOnly(parts.jobs) });
    return close;
  };
  if (worker) opened.defer(await work());
  const api = await startApi(parts);
  opened.defer(api.close);
  const kept = opened.move();
  const tokens = new Map<string, Promise<string>>();
  const desk = { url: api.url, db: database.pool, databaseUrl: database.url, home, sandbox, parts };
  return {
    ...desk,
    ...clientOf(api.url, (area, scope) => {
      const found =
        tokens.get(`${area} ${scope}`) ??
        mintToken({ issuer: sandbox.issuer, area, scope }).then(({ token }) => token);
      tokens.set(`${area} ${scope}`, found);
      return found;
    }),
    tick: async () => {
      const latest = parts.clock().getTime();
      while (parts.clock().getTime() <= latest) await sleep(1);
    },
    startWorker: async () => {
      kept.defer(await work());
    },
    close: () => kept.disposeAsync(),
  };
};

type Client = Pick<Desk, 'token' | 'call' | 'place' | 'order' | 'until' | 'decide'>;

const clientOf = (url: string, token: Desk['token']): Client => {
  const call: Desk['call'] = async <Body>(
    method: string,
    path: string,
    { as, body, headers = {} }: CallOptions = {},
  ) => {
    const bearer = as === undefined ? await token('CRD01', 'orders:read orders:write') : as;
    const response = await fetch(`${url}${path}`, {
      method,
      redirect: 'manual',
      headers: {
        ...(bearer === null ? {} : { authorization: `Bearer ${bearer}` }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const text = await response.text();
    const isJson = /json/.test(response.headers.get('content-type') ?? '');
    const parsed: unknown = isJson && text !== '' ? JSON.parse(text) : undefined;
    if (parsed !== undefined)
      await assertDocumented(url, { method, url: path, status: response.status, body: parsed });
    return { status: response.status, headers: response.headers, text, body: parsed as Body };
  };
  const order: Desk['order'] = async (orderKey, { as } = {}) => {
    const answer = await call('GET', `/v1/orders/${orderKey}`, { ...(as === undefined ? {} : { as }) });
    if (answer.status !== 200) throw new Error(`expected the order ${orderKey}, found ${answer.text}`);
    return answer.body;
  };
  const placed = new Set<string>();
  const place: Desk['place'] = async (request, options) => {
    // Without a key of its own, a contract's repeated request would get the first order.
    const isRepeated = 'contractId' in request && placed.has(JSON.stringify(request));
    const headers = { ...(isRepeated && { 'idempotency-key': randomUUID() }), ...options?.headers };
    placed.add(JSON.stringify(request));

    const answer = await call('POST', '/v1/orders', { ...options, headers, body: request });
    if (answer.status !== 201) throw new Error(`expected a new order, found ${answer.text}`);
    return answer.body;
  };
  const until: Desk['until'] = async (orderKey, is, options) => {
    let found: OrderView | undefined;
    return eventually(
      'the order to become as asked',
      async () => {
        found = await order(orderKey, options);
        return is(found) ? found : undefined;
      },
      () => JSON.stringify(found),
    );
  };
  return {
    token,
    call,
    order,
    place,
    until,
    decide: async (request, options) => until((await place(request, options)).orderKey, isDecided, options),
  };
};

const demos = demoCompanies();

/** One of the sandbox's named companies. */
export const demo = (key: string): DemoCompany => {
  const found = demos.get(key);
  if (!found) throw new Error(`expected a demo company of the sandbox, found "${key}"`);
  return found;
};

/**
 * Returns an order request from the bank department (area) CRD01 for one of the sandbox's named companies.
 */
export const orderOf = (key: string, change: object = {}) => ({
  areaId: 'CRD01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 12_500_000,
  requester: { type: 'company', document: demo(key).company.cnpj },
  ...change,
});

const timeoutMs = 90_000;

/**
 * Polls `look` with backoff until it returns a value. The timeout is far above what a busy machine needs, so
 * it only catches hangs.
 */
export const eventually = async <T>(
  what: string,
  look: () => Promise<T | undefined>,
  seen: () => string = () => 'nothing',
): Promise<T> => {
  const end = Date.now() + timeoutMs;
  for (let pause = 20; Date.now() < end; pause = Math.min(pause * 1.2, 100)) {
    const found = await look();
    if (found !== undefined) return found;
    await sleep(pause);
  }
  throw new Error(`expected ${what}, waited ${timeoutMs / 1_000} s for it in vain; found last: ${seen()}`);
};
