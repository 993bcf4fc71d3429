import { randomUUID } from 'node:crypto';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { silentLog } from '../platform/log.ts';
import { collectedGauge, type GaugeRow } from '../platform/postgres/collected-gauge.ts';
import { configuredRules } from './alerts.ts';
import { deliverMessage } from './deliver.ts';
import { acknowledgeAlert } from './handling.ts';
import { silenceWarnings } from './routing/match-warnings.ts';
import { readRoutes } from './routing/routes-file.ts';
import { listAlerts } from './store.ts';
import { openWatch, type Watch, type WatchDeps } from './watch.ts';

const shipped = await configuredRules({});
const rules = { ...shipped, rules: shipped.rules.filter(({ name }) => name === 'PartnerRejects') };
const env = { PAGER: 'https://pager.example/' };
const routes = readRoutes(
  '{ receivers: { ana: { name: Ana, addresses: [{ webhook: PAGER }] } }, routes: [{ tell: ana }] }',
  'routes.yml',
  env,
);

let database: TestDatabase;
let now = Date.parse('2026-12-18T12:00:00Z');
let pages: string[];

beforeAll(async () => {
  database = await testDatabase();
});
beforeEach(async () => {
  pages = [];
  await database.pool.query('TRUNCATE alerts, alert_messages, metric_readings, leases CASCADE');
});
afterAll(() => database.drop());

const depsOf = (service: string): WatchDeps => ({
  db: database.pool,
  metrics: new Registry(),
  rules,
  routes,
  env,
  service,
  instance: randomUUID(),
  log: silentLog(),
  publicUrl: 'https://desk.example',
  sendWebhook: async (_, { body }) => void pages.push(JSON.parse(body).status),
  sendAlert: expect.unreachable,
  clock: () => new Date(now),
  jobs: { enqueue: async () => {} },
  allowed: new Set(),
});

type Read = () => Promise<GaugeRow[]>;
const failing: Read = async () => [{ labels: { partner: 'powers' }, value: 5 }];
const healthy: Read = async () => [];
const unreadable: Read = () => Promise.reject(new Error('timeout'));

/** Starts alert evaluation in a simulated process. The process exports the tested metric only if `read` is given. */
const start = (service: string, read?: Read, changes: Partial<WatchDeps> = {}): Watch => {
  const deps = { ...depsOf(service), ...changes };
  const gauge = { name: 'lastro_partner_consecutive_rejections', help: 'Test.', labelNames: ['partner'] };
  if (read) collectedGauge(deps, gauge, read);
  return openWatch(deps);
};

const rounds = async (count: number, ...processes: Watch[]): Promise<void> => {
  for (let round = 0; round < count; round++) {
    now += 15_000;
    for (const { tick } of processes) await tick();
  }
};

const alerts = () => listAlerts(database.pool, { state: 'all', areas: null, limit: 10 });

it('an alert keeps its id and acknowledgement until its own service answers without it', async () => {
  const api = start('api', healthy);
  await rounds(6, api, start('worker', failing));
  const [{ id = '' } = {}] = await alerts();
  await acknowledgeAlert(depsOf('api'), { by: 'ana', areas: null }, id);

  await rounds(6, api);
  await api.close();
  // A crash of the database empties this unlogged table.
  await database.pool.query('TRUNCATE metric_readings');
  const nextApi = start('api', healthy);
  await rounds(2, nextApi);
  await rounds(6, nextApi, start('worker', unreadable));
  await rounds(2, nextApi, start('worker', failing));
  expect(await alerts()).toMatchObject([{ id, state: 'firing', acknowledged: { by: 'ana' } }]);
  expect(pages).toEqual(['firing']);

  await rounds(5, nextApi, start('worker', healthy));
  expect(pages).toEqual(['firing', 'resolved']);
});

it("one worker's alert survives its missing a reading while another worker reports", async () => {
  const [other, reporter] = [start('worker', healthy), start('worker', failing)];
  await rounds(6, other, reporter);
  await rounds(2, other);
  await rounds(6, other, reporter);

  expect(pages).toEqual(['firing']);
});

it.each([
  ['its metric is retired', () => start('worker')],
  ['its rule is removed', () => start('api', undefined, { rules: { ...rules, rules: [] } })],
  ['`lastro up` replaces the worker and finds nothing', () => start('lastro', healthy)],
])('an alert resolves if %s', async (_, startNext) => {
  const worker = start('worker', failing);
  await rounds(5, worker);
  await worker.close();
  await rounds(5, startNext());

  expect(pages).toEqual(['firing', 'resolved']);
});

it('a retried message says "resolved" if its alert has resolved meanwhile', async () => {
  let read = failing;
  const worker = start('worker', () => read(), { sendWebhook: () => Promise.reject(new Error('500')) });
  await rounds(5, worker);
  read = healthy;
  await rounds(1, worker);

  const { rows } = await database.pool.query(
    `SELECT message_id AS "messageId" FROM alert_messages WHERE reason = 'new'`,
  );
  await deliverMessage(depsOf('worker'), rows[0], { attempt: 1 });
  expect(pages).toEqual(['resolved']);
});

it.each([
  [{ name: 'StoreFail' }, ['name=StoreFail matches no known rule; did you mean StoreFails?']],
  [{ name: ['RunFailed', 'Zebra'] }, ['name=Zebra matches no known rule']],
  [{ severity: 'crit' }, ['severity=crit matches no known rule; did you mean critical?']],
  [{ alertname: 'RunFailed' }, ['alertname is not a known label; did you mean name?']],
  [{ name: 'PartnerAway', partner: 'people', service: 'api', table: 'a.b' }, []],
])('a silence of %j gets the warnings %j', async (match, warnings) => {
  expect(await silenceWarnings(database.pool, shipped.rules, match)).toEqual(warnings);
});
