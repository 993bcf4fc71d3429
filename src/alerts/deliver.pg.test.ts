import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { silentLog } from '../platform/log.ts';
import type { Mail } from '../platform/messaging/mail.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { register } from './cli.ts';
import type { Alert } from './contract.ts';
import { alertMessageQueue, type DeliverDeps, deliverMessage, sendMessage } from './deliver.ts';
import { messagesForAlerts, saveAlerts, saveMessages } from './store.ts';

let database: TestDatabase;
const now = new Date('2026-12-18T12:00:00Z');

beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

const add = async (id: string): Promise<void> => {
  const message = {
    id,
    receiver: 'ana',
    channel: 'email',
    target: 'ana@banco.example',
    group: 'PartnerAway',
    ...({ reason: 'new', begun: [id], ended: [], at: now, state: 'pending', sentAt: null } as const),
  };
  await transaction(database.pool, (tx) => saveMessages(tx, [message]));
};

const deps = (sendMail: (mail: Mail) => Promise<void>): DeliverDeps => ({
  db: database.pool,
  log: silentLog(),
  clock: () => now,
  env: {},
  publicUrl: 'https://desk.example',
  sendMail,
  sendWebhook: async () => {},
});

it('sends a message once despite duplicate jobs, and holds no database connection while calling the provider', async () => {
  await add('alm_1');
  const sent: string[] = [];
  const { pool } = database;
  const [asked, answered] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const slow = deps(async ({ id }) => {
    sent.push(id);
    asked.resolve();
    await answered.promise;
  });
  const deliver = () => deliverMessage(slow, { messageId: 'alm_1' }, { attempt: 0 });
  const first = deliver();
  await asked.promise;
  expect(pool.totalCount - pool.idleCount).toBe(0);
  for (const twin of [deliver(), deliver()]) await expect(twin).rejects.toThrow('is held by');
  answered.resolve();
  await first;
  await deliver();
  expect(sent).toEqual(['alm_1']);
  expect((await pool.query('SELECT FROM leases')).rowCount).toBe(0);
});

it("records a provider's error without personal data, and marks the message dead after the last attempt", async () => {
  await add('alm_2');
  const refusing = deps(async () => Promise.reject(new Error('no mailbox ana@banco.example')));
  const attempt = (attempt: number) => deliverMessage(refusing, { messageId: 'alm_2' }, { attempt });
  await expect(attempt(0)).rejects.toThrow('alm_2 was not delivered: no mailbox');
  expect(await messagesForAlerts(database.pool, ['alm_2'])).toMatchObject([{ state: 'pending' }]);
  await expect(attempt(alertMessageQueue.retryLimit)).rejects.toThrow('was not delivered');
  expect(await messagesForAlerts(database.pool, ['alm_2'])).toMatchObject([{ state: 'dead' }]);
  const { rows } = await database.pool.query(
    `SELECT attempts, last_error FROM alert_messages WHERE message_id = 'alm_2'`,
  );
  expect(rows).toEqual([{ attempts: 2, last_error: expect.not.stringContaining('ana@banco.example') }]);
  // Simulate redriving the dead job after the recipient's missing mailbox was created.
  await deliverMessage(
    deps(async () => {}),
    { messageId: 'alm_2' },
    { attempt: 0 },
  );
  expect(await messagesForAlerts(database.pool, ['alm_2'])).toMatchObject([{ state: 'sent' }]);
});

it("adds a failed check's values, row count and query to its message", async () => {
  await add('alm_3');
  const alert = {
    ...({
      id: 'alm_3',
      name: 'CheckFailed',
      type: 'business',
      severity: 'warning',
      source: 'rules',
      state: 'firing',
    } as const),
    ...{
      labels: { pipeline: 'pix', check: "teto d'água" },
      annotations: {},
      since: now,
      resolvedAt: null,
      acknowledged: null,
    },
  };
  await transaction(database.pool, (tx) => saveAlerts(tx, [{ ...alert, settled: false }]));
  await database.pool.query(
    `INSERT INTO pipeline_checks (pipeline, check_hash, outcome, checked_at, check_name, failing_rows, shown)
     VALUES ('pix', 'a', 'fail', now(), 'teto d''água', 2, 'taxa = 50')`,
  );

  const texts: string[] = [];
  await deliverMessage(
    deps(async ({ text }) => void texts.push(text)),
    { messageId: 'alm_3' },
    { attempt: 0 },
  );

  expect(texts[0]).toContain('Valores: taxa = 50\nLinhas reprovadas: 2.');
  expect(texts[0]).toContain("verificacao = 'teto d''água' ORDER BY verificado_em DESC LIMIT 2");
});

it('`lastro alerts` names a receiver as notified only once a message has reached it', async () => {
  await add('alm_4');
  const alert = { id: 'alm_4', name: 'TokensTried', labels: {}, annotations: {}, since: now };
  const kind = { type: 'security', severity: 'warning', source: 'rules', state: 'firing' } as const;
  await transaction(database.pool, (tx) =>
    saveAlerts(tx, [{ ...alert, ...kind, resolvedAt: null, acknowledged: null, settled: false }]),
  );
  const listAfter = async (attempt: number, send: () => Promise<void>): Promise<string> => {
    await deliverMessage(deps(send), { messageId: 'alm_4' }, { attempt }).catch(() => {});
    const args = ['alerts', 'list', '--type', 'security'];
    return (await runCommand(register, args, { pool: database.pool, env: {} })).stdout;
  };
  const refuse = () => Promise.reject(new Error('answered 503'));

  expect(await listAfter(0, refuse)).toMatch(/ana \(not delivered yet\).*will be retried\): answered 503/s);
  expect(await listAfter(alertMessageQueue.retryLimit, refuse)).toMatch(/ana \(not delivered\).*jobs dead/s);
  expect(await listAfter(0, async () => {})).toMatch(/TokensTried +ana\s*$/);
});

it("links to a shipped runbook at ALERT_RUNBOOK_URL, and leaves a rule's own runbook alone", async () => {
  const alerts = ['docs/runbooks/partner-away.md', 'https://wiki.example/own'].map(
    (runbook): Alert => ({
      id: runbook,
      name: 'PartnerAway',
      type: 'application',
      severity: 'warning',
      source: 'rules',
      state: 'firing',
      labels: {},
      annotations: { runbook },
      since: now,
      resolvedAt: null,
      acknowledged: null,
    }),
  );
  const address = { receiver: 'ana', channel: 'email', target: 'ana@banco.example' };
  const begun = alerts.map(({ id }) => id);
  const sent: string[] = [];

  await sendMessage(
    {
      ...deps(async ({ text }) => void sent.push(text)),
      runbookUrl: 'https://git.example/runbooks/{name}.md',
    },
    { ...address, id: 'alm_url', group: 'PartnerAway', reason: 'new', begun, ended: [], at: now },
    alerts,
  );

  expect(sent[0]?.match(/O que fazer: .*/g)).toEqual([
    'O que fazer: https://git.example/runbooks/partner-away.md',
    'O que fazer: https://wiki.example/own',
  ]);
});
