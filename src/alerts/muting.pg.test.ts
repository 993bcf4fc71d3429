import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type MailSink, startMailSink } from '../../sandbox/mail.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { openHttpClients } from '../platform/connections/http-client.ts';
import { silentLog } from '../platform/log.ts';
import { openMailer } from '../platform/messaging/smtp.ts';
import { openMetrics } from '../platform/metrics.ts';
import { deliverMessage } from './deliver.ts';
import { acknowledgeAlert, silenceAlerts, unsilenceAlerts } from './handling.ts';
import { readRoutes } from './routing/routes-file.ts';
import { readRules } from './rules/rule-file.ts';
import { listAlerts, pendingMessages } from './store.ts';
import { openWatch, type Watch, type WatchDeps } from './watch.ts';

// The clock is simulated. The database and the mail server are real, and Slack is a local HTTP server.
const rules = readRules(
  `groups:
    - name: test
      rules:
        - { alert: WorkerGone, expr: 'absent(lastro_running)', labels: { type: infrastructure, severity: critical } }`,
  'rules.yml',
);
const routesFile = `
receivers:
  ana: { name: Ana, addresses: [{ email: ana@banco.example }, { slack: SLACK_PLANTAO }] }
  bia: { name: Bia, addresses: [{ email: bia@banco.example }, { slack: SLACK_PLANTAO }] }
routes: [{ tell: ana, repeat: 10m, escalate: { after: 30m, to: bia } }]`;

let database: TestDatabase;
let sink: MailSink;
let mailer: ReturnType<typeof openMailer>;
let deps: WatchDeps;
let watch: Watch;
let now = Date.parse('2026-12-18T12:00:00Z');
let slackPosts = 0;
let areProvidersDown = false;

const slack = createServer((request, response) => {
  slackPosts += areProvidersDown ? 0 : 1;
  request.resume();
  response.writeHead(areProvidersDown ? 503 : 200).end();
});

beforeAll(async () => {
  [database, sink] = await Promise.all([testDatabase(), startMailSink('127.0.0.1')]);
  await once(slack.listen(0, '127.0.0.1'), 'listening');
  mailer = openMailer({ url: sink.url, from: 'Lastro <lastro@banco.example>' });

  const env = { SLACK_PLANTAO: `http://127.0.0.1:${(slack.address() as AddressInfo).port}/hook` };
  deps = {
    db: database.pool,
    metrics: openMetrics('test'),
    rules,
    routes: readRoutes(routesFile, 'routes.yml', env),
    instance: 'worker',
    log: silentLog(),
    service: 'test',
    env,
    publicUrl: 'https://desk.example',
    sendMail: (mail) => (areProvidersDown ? Promise.reject(new Error('421')) : mailer.send(mail)),
    sendWebhook: expect.unreachable,
    sendAlert: openHttpClients([]).send,
    clock: () => new Date(now),
    jobs: { enqueue: async () => {} },
    allowed: new Set(),
  };
});
beforeEach(async () => {
  await database.pool.query(
    'TRUNCATE alerts, alert_messages, alert_silences, metric_readings, leases CASCADE',
  );
  watch = openWatch(deps);
});
afterEach(() => watch.close());
afterAll(async () => {
  mailer.close();
  slack.close();
  await sink.close();
  await database.drop();
});

/** Counts the e-mails and Slack messages that `act` causes. */
const sentBy = async (act: () => Promise<unknown>): Promise<{ email: number; slack: number }> => {
  sink.clear();
  slackPosts = 0;
  await act();
  return { email: sink.list().length, slack: slackPosts };
};

const sentDuring = (minutes: number) =>
  sentBy(async () => {
    for (let passed = 0; passed < minutes; passed += 5) {
      now += 300_000;
      await watch.tick();
    }
  });

const nothing = { email: 0, slack: 0 };
const oneEach = { email: 1, slack: 1 };
const twoEach = { email: 2, slack: 2 };

const silence = (hours: number) =>
  silenceAlerts(deps, 'ana', { match: { name: ['WorkerGone'] }, hours, reason: 'Manutenção' });

const acknowledge = async (taken: boolean): Promise<void> => {
  const [alert] = await listAlerts(database.pool, { state: 'open', areas: null, limit: 1 });
  await acknowledgeAlert(deps, { by: 'ana', areas: null }, alert?.id ?? '', taken);
};

/** The ways to mute the alert. Each returns a function that undoes it. */
const mutes = {
  'an acknowledged alert': async () => {
    await acknowledge(true);
    return () => acknowledge(false);
  },
  'a silenced alert': async () => {
    const { id } = await silence(24);
    return () => unsilenceAlerts(deps, 'ana', id);
  },
};

it('an alert that nobody handles is repeated by e-mail and Slack', async () => {
  expect(await sentDuring(10)).toEqual(oneEach);
  expect(await sentDuring(10)).toEqual(oneEach);
});

describe.each(Object.entries(mutes))('%s', (_, mute) => {
  it('is neither repeated nor escalated, until that is undone', async () => {
    expect(await sentDuring(10)).toEqual(oneEach);

    const undo = await mute();
    expect(await sentDuring(60)).toEqual(nothing);

    await undo();
    expect(await sentDuring(5)).toEqual(twoEach);
  });

  it('drops the messages that were waiting for a retry, and sends new ones once that is undone', async () => {
    areProvidersDown = true;
    await sentDuring(10);
    areProvidersDown = false;
    const waiting = await pendingMessages(database.pool);
    expect(waiting).toHaveLength(2);

    const undo = await mute();
    const retry = () => Promise.all(waiting.map((each) => deliverMessage(deps, each, { attempt: 1 })));
    expect(await sentBy(retry)).toEqual(nothing);
    expect(await sentDuring(10)).toEqual(nothing);

    await undo();
    expect(await sentDuring(5)).toEqual(oneEach);
  });
});

it('an alert that fires during a silence is sent when the silence runs out', async () => {
  await silence(1);

  expect(await sentDuring(55)).toEqual(nothing);
  expect(await sentDuring(5)).toEqual(oneEach);
});
