import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { silentLog } from '../../platform/log.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { Alert } from '../contract.ts';
import { saveAlerts } from '../store.ts';
import { type Actions, openActions } from './actions.ts';
import { actionsForAlerts, alertActionQueue, planActions, runAction, undoAction } from './run.ts';

let database: TestDatabase;
let planned: string[];
let redriven: string[];
let redrive: (queue: string) => Promise<number>;
const now = new Date('2026-12-18T12:00:00Z');
const log = silentLog();

beforeAll(async () => {
  database = await testDatabase();
});
beforeEach(async () => {
  [planned, redriven] = [[], []];
  redrive = async (queue) => redriven.push(queue);
  await database.pool.query('TRUNCATE alerts CASCADE');
});
afterAll(() => database.drop());

let count = 0;
const firing = async (labels: Record<string, string>): Promise<Alert> => {
  const alert: Alert = {
    id: `alr_${count++}`,
    name: 'JobsDead',
    type: 'application',
    severity: 'warning',
    source: 'rules',
    state: 'firing',
    labels: { ...labels, n: String(count) },
    annotations: {},
    since: now,
    resolvedAt: null,
    acknowledged: null,
  };
  await transaction(database.pool, (tx) => saveAlerts(tx, [{ ...alert, settled: false }]));
  return alert;
};
const plan = (alerts: Alert[], allowed = ['redrive', 'block']): Promise<void> => {
  const enqueue = async (...[, , data]: unknown[]): Promise<void> =>
    void planned.push((data as { actionId: string }).actionId);
  return planActions({ db: database.pool, jobs: { enqueue }, allowed: new Set(allowed) }, alerts, now);
};
const run = (actionId: string, attempt = 0): Promise<void> => {
  const jobs = { redrive: (queue: string) => redrive(queue), enqueue: async () => {} };
  const actions: Actions = openActions({ db: database.pool, jobs, retries: {} });
  return runAction({ db: database.pool, clock: () => now, log, actions }, { actionId }, { attempt });
};
const states = async (alert: Alert): Promise<unknown[]> =>
  (await actionsForAlerts(database.pool, [alert.id])).map(({ state, target }) => [state, target]);

it('runs an automatic action only if it is allowed, and only once per alert even if it is enqueued or its job runs twice', async () => {
  const alert = await firing({ action: 'redrive', queue: 'delivery_dead' });
  await plan([alert], ['block']);
  expect(planned).toEqual([]);
  await plan([alert]);
  await plan([alert]);
  expect(planned).toHaveLength(1);
  await Promise.all([run(planned[0] ?? ''), run(planned[0] ?? '')]);
  expect(redriven).toEqual(['delivery']);
  expect(await states(alert)).toEqual([['done', 'delivery']]);
});

it('refuses an action that already ran three times in a day on the same target', async () => {
  const alerts = [];
  for (let each = 0; each < 4; each++) alerts.push(await firing({ action: 'redrive', queue: 'mail_dead' }));
  await plan(alerts);
  for (const id of planned) await run(id);
  expect(redriven).toEqual(['mail', 'mail', 'mail']);
  expect((await Promise.all(alerts.map(states))).flat()).toContainEqual(['refused', 'mail']);
});

it('retries a failing action, and marks it as failed after the last attempt', async () => {
  const alert = await firing({ action: 'redrive', queue: 'delivery_dead' });
  await plan([alert]);
  redrive = () => Promise.reject(new Error('no connection'));
  await expect(run(planned[0] ?? '')).rejects.toThrow('no connection');
  expect(await states(alert)).toEqual([['planned', '']]);
  await run(planned[0] ?? '', alertActionQueue.retryLimit);
  expect(await states(alert)).toEqual([['failed', 'delivery']]);
});

it('blocks a public address for an hour, never blocks a private one, and can undo the block', async () => {
  const [stranger, proxy] = [
    await firing({ action: 'block', address: '8.8.4.4' }),
    await firing({ action: 'block', address: '10.0.0.7' }),
  ];
  await plan([stranger, proxy]);
  for (const id of planned) await run(id, alertActionQueue.retryLimit);
  const [blocked] = await actionsForAlerts(database.pool, [stranger.id]);
  expect(blocked).toMatchObject({
    state: 'done',
    target: '8.8.4.4',
    endsAt: new Date('2026-12-18T13:00:00Z'),
  });
  expect(await states(proxy)).toEqual([['failed', '10.0.0.7']]);
  const deps = { db: database.pool, clock: () => now };
  expect(await undoAction(deps, 'ana', blocked?.id ?? '')).toMatchObject({ undoneBy: 'ana' });
  await expect(undoAction(deps, 'ana', blocked?.id ?? '')).rejects.toThrow('is not in effect');
});
