import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import type { App } from '../platform/http/app.ts';
import { openHttp } from '../platform/http/server.ts';
import { silentLog } from '../platform/log.ts';
import { openMetrics } from '../platform/metrics.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { configuredRules } from './alerts.ts';
import type { Alert } from './contract.ts';
import { alertRoutes } from './http.ts';
import { noRoutes } from './routing/routes-file.ts';
import { saveAlerts, saveReading } from './store.ts';

let database: TestDatabase;
let app: App;
const now = new Date('2026-12-18T12:00:00Z');

beforeAll(async () => {
  database = await testDatabase();
  app = await openHttp({
    log: silentLog(),
    metrics: openMetrics('test'),
    limits: { client: 1_000, address: 1_000, refused: 1_000 },
    ready: async () => {},
    // A test token is the subject, bank department and scopes, separated by spaces: `ana CRD01 ops:read`.
    authenticate: async (authorization = '') => {
      const [subject = '', area = '', ...scopes] = authorization.split(' ');
      return {
        subject,
        clientId: 'portal',
        areas: new Set([area]),
        scopes: new Set(scopes),
        clients: new Set(),
      };
    },
  });
  const queue = { queue: 'delivery', waiting: 2, deferred: 0, active: 1, dead: 3 };
  const dead = ['12:00', '11:00'].map((time) => ({
    error: { message: 'expected 2xx, found 503' },
    diedAt: `2026-12-18T${time}:00.000Z`,
  }));
  const jobs = { overview: async () => [queue], dead: async () => dead, redrive: async () => queue.dead };
  await alertRoutes({
    db: database.pool,
    clock: () => now,
    routes: noRoutes,
    rules: await configuredRules({}),
    jobs,
  })(app);
});
beforeEach(() => database.pool.query('TRUNCATE alerts, alert_messages, alert_silences CASCADE'));
afterAll(async () => {
  await app.close();
  await database.drop();
});

const call = async (as: string, method: 'GET' | 'POST' | 'DELETE', url: string, body?: object) => {
  const answer = await app.inject({
    method,
    url,
    headers: { authorization: as },
    ...(body ? { payload: body } : {}),
  });
  return { status: answer.statusCode, body: answer.json() };
};

const ana = 'ana * ops:read ops:write';
const bia = 'bia * ops:read ops:write';

let count = 0;
const add = async (change: Partial<Alert> = {}): Promise<string> => {
  const id = `alr_${String(count++).padStart(26, '0')}`;
  const alert: Alert = {
    id,
    name: 'PartnerAway',
    type: 'application',
    severity: 'warning',
    source: 'rules',
    state: 'firing',
    labels: { partner: id },
    annotations: { summary: 'O parceiro people não responde' },
    since: now,
    resolvedAt: null,
    acknowledged: null,
    ...change,
  };
  await transaction(database.pool, (tx) => saveAlerts(tx, [{ ...alert, settled: false }]));
  return id;
};

it('paginates open alerts, newest first, and hides the alerts of other bank departments', async () => {
  const [first, , , rural] = [
    await add(),
    await add({ state: 'pending' }),
    await add({ state: 'resolved', resolvedAt: now }),
    await add({ labels: { area: 'RUR01' } }),
  ];
  const last = await add({ labels: { area: 'CRD01' } });
  const page = await call(ana, 'GET', '/v1/alerts?limit=2');
  expect(page.body).toMatchObject({ items: [{ id: last, areaId: 'CRD01' }, { id: rural }], next: rural });
  expect((await call(ana, 'GET', `/v1/alerts?cursor=${rural}`)).body).toMatchObject({
    items: [{ id: first, summary: 'O parceiro people não responde' }],
    next: null,
  });
  const ofArea = await call('caio CRD01 ops:read', 'GET', '/v1/alerts?state=all');
  expect(ofArea.body.items.map(({ id }: { id: string }) => id)).not.toContain(rural);
  expect(ofArea.body.items).toHaveLength(3);
  expect((await call('caio CRD01 ops:read', 'GET', `/v1/alerts/${rural}`)).status).toBe(404);
  expect((await call('caio CRD01 orders:read', 'GET', '/v1/alerts')).status).toBe(403);
});

it('lets only the first user acknowledge an alert, and only that user remove the acknowledgement', async () => {
  await database.pool.query(`INSERT INTO usuarios_portal VALUES ('ana', 'Ana Moreira', now())`);
  const id = await add();
  const path = `/v1/alerts/${id}/acknowledge`;
  expect((await call('caio * ops:read', 'POST', path)).status).toBe(403);
  expect((await call(ana, 'POST', path)).body.acknowledged).toEqual({
    by: 'ana',
    name: 'Ana Moreira',
    at: now.toISOString(),
  });
  expect((await call(ana, 'POST', path)).status).toBe(200);
  expect(await call(bia, 'POST', path)).toMatchObject({ status: 409, body: { type: '/problems/conflict' } });
  expect((await call(bia, 'DELETE', path)).status).toBe(409);
  expect((await call(ana, 'DELETE', path)).body.acknowledged).toBeNull();
  expect((await call(bia, 'POST', path)).body.acknowledged.by).toBe('bia');
  const { rows } = await database.pool.query(
    'SELECT quem, acao FROM trilha_auditoria WHERE recurso = $1 ORDER BY sequencia',
    [id],
  );
  expect(rows.map(({ quem, acao }) => `${quem} ${acao}`)).toEqual([
    'ana alert.acknowledge',
    'ana alert.release',
    'bia alert.acknowledge',
  ]);
});

it("takes over a colleague's alert, unless a third person has it by then", async () => {
  const path = `/v1/alerts/${await add()}/acknowledge`;
  await call(ana, 'POST', path);

  expect((await call(bia, 'POST', `${path}?from=ana`)).body.acknowledged.by).toBe('bia');
  expect(await call('caio * ops:read ops:write', 'POST', `${path}?from=ana`)).toMatchObject({
    status: 409,
    body: { reason: 'alert_taken' },
  });
});

it('silences matching alerts until the silence ends, and rejects a silence without match criteria', async () => {
  const [one, other] = [
    await add({ labels: { partner: 'people' } }),
    await add({ labels: { partner: 'powers' } }),
  ];
  const silence = { match: { name: 'PartnerAway', partner: ['people'] }, hours: 2, reason: 'Manutenção' };
  const made = await call(ana, 'POST', '/v1/silences', silence);
  expect(made).toMatchObject({ status: 201, body: { by: 'ana', until: '2026-12-18T14:00:00.000Z' } });
  const silenced = async (id: string) => (await call(ana, 'GET', `/v1/alerts/${id}`)).body.silenced;
  expect([await silenced(one), await silenced(other)]).toEqual([true, false]);
  expect((await call(ana, 'GET', '/v1/silences')).body.items).toHaveLength(1);
  expect((await call(bia, 'DELETE', `/v1/silences/${made.body.id}`)).status).toBe(200);
  expect((await call(bia, 'DELETE', `/v1/silences/${made.body.id}`)).status).toBe(404);
  expect(await silenced(one)).toBe(false);
  expect((await call(ana, 'POST', '/v1/silences', { ...silence, match: {} })).status).toBe(422);
});

it('reports partner health across all processes, the state of job queues, and gaps in ingested data', async () => {
  const at = (secondsAgo: number): number => now.getTime() - secondsAgo * 1_000;
  const told = (partner: string, name: string, value: number, labels: object = {}) => ({
    labels: { ...labels, partner, __name__: name },
    value,
  });
  const calls = (partner: string, outcome: string, count: number) => [
    told(partner, 'lastro_partner_call_seconds_count', count, { outcome }),
    told(partner, 'lastro_partner_call_seconds_bucket', count / 2, { outcome, le: '0.1' }),
    told(partner, 'lastro_partner_call_seconds_bucket', count, { outcome, le: '0.2' }),
    told(partner, 'lastro_partner_call_seconds_bucket', count, { outcome, le: '+Inf' }),
  ];
  for (const [ago, count] of [
    [120, 0],
    [10, 100],
  ] as const) {
    await saveReading(database.pool, {
      instance: 'worker',
      service: 'worker',
      unread: [],
      ms: at(ago),
      samples: [
        told('people', 'lastro_partner_breaker_state', 0),
        ...calls('people', 'ok', count * 3),
        ...calls('people', 'timeout', count),
        told('powers', 'lastro_partner_breaker_state', 2),
        told('powers', 'lastro_orders_waiting', 14, { reason: 'waiting_partner' }),
      ],
    });
    await saveReading(database.pool, {
      instance: 'api',
      service: 'api',
      unread: [],
      ms: at(ago),
      samples: [told('powers', 'lastro_partner_breaker_state', 0)],
    });
  }
  await database.pool.query(
    `INSERT INTO intervals (pipeline, source, window_from, window_to, state, max_attempts, output, finished_at)
     VALUES ('bcb', 'sgs', '2026-12-16T03:00Z', '2026-12-17T02:00Z', 'done', 5, '{"rows": 12}', now()),
       ('bcb', 'sgs', '2026-12-17T02:00Z', '2026-12-17T03:00Z', 'hole', 5, NULL, NULL),
       ('utc', 'daily', '2026-12-17T00:00Z', '2026-12-18T00:00Z', 'hole', 5, NULL, NULL),
       ('utc', 'full', '2026-12-14T00:00Z', '2026-12-18T00:00Z', 'hole', 5, NULL, NULL)`,
  );
  expect((await call(ana, 'GET', '/v1/operations')).body).toMatchObject({
    partners: [
      { partner: 'people', state: 'unstable', slowestMs: 190, failureRate: 0.25, ordersWaiting: 0 },
      { partner: 'powers', state: 'away', slowestMs: null, failureRate: null, ordersWaiting: 14 },
    ],
    queues: [
      {
        queue: 'delivery',
        dead: 3,
        failures: [{ error: 'expected 2xx, found 503', lastAt: '2026-12-18T12:00:00.000Z' }],
      },
    ],
    sources: [
      { kind: 'bcb', source: 'sgs', days: [{ day: '2026-12-16', state: 'hole', rows: 12 }] },
      { source: 'daily', days: [{ day: '2026-12-17' }] },
      { source: 'full', days: [{ day: '2026-12-17' }] },
    ],
  });
  expect((await call('caio CRD01 ops:read', 'GET', '/v1/operations')).body.queues[0].failures).toEqual([]);
  expect((await call(ana, 'POST', '/v1/queues/delivery/redrive')).body).toEqual({
    queue: 'delivery',
    moved: 3,
  });
  expect((await call(ana, 'POST', '/v1/queues/nothing/redrive')).status).toBe(404);
});

it("ingests an Alertmanager's alerts without duplicates, and resolves them", async () => {
  const told = (status: string, labels: object = {}) => ({
    version: '4',
    groupKey: '{}',
    status,
    receiver: 'lastro',
    externalURL: 'http://alertmanager',
    alerts: [
      {
        status,
        fingerprint: 'f',
        startsAt: '2026-12-18T11:58:00.123456789Z',
        endsAt: '0001-01-01T00:00:00Z',
        labels: { alertname: 'NodeDown', node: 'n1', severity: 'page', ...labels },
        annotations: { summary: 'n1 does not answer' },
      },
    ],
  });
  const path = '/v1/alerts/alertmanager';
  expect((await call(ana, 'POST', path, told('resolved'))).body).toEqual({ taken: 0 });
  await call(ana, 'POST', path, told('firing'));
  await call(ana, 'POST', path, told('firing'));
  const open = (await call(ana, 'GET', '/v1/alerts')).body.items;
  expect(open).toMatchObject([
    { name: 'NodeDown', type: 'application', severity: 'warning', labels: { node: 'n1' } },
  ]);
  await call(ana, 'POST', path, told('resolved'));
  expect((await call(ana, 'GET', '/v1/alerts?state=all')).body.items).toMatchObject([
    { id: open[0].id, state: 'resolved' },
  ]);
  expect((await call(ana, 'POST', path, { version: '3', alerts: [] })).status).toBe(422);
  // PostgreSQL cannot store U+0000.
  expect((await call(ana, 'POST', path, told('firing', { node: 'n\0' }))).status).toBe(422);
});

it('stores a silence that matches no known rule, and suggests one', async () => {
  const made = await call(ana, 'POST', '/v1/silences', {
    match: { name: 'StoreFail' },
    hours: 1,
    reason: 'Typo',
  });

  expect(made).toMatchObject({
    status: 201,
    body: { warnings: [expect.stringContaining('did you mean StoreFails?')] },
  });
});
