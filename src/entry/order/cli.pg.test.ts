// @module-tag slow
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { processName } from '../../platform/cli/temp-dir.ts';
import { parseConfig } from '../../platform/config.ts';
import { addressOf } from '../../platform/postgres/pool.ts';
import { diagnose } from '../commands/diagnose.ts';
import { writeUpRecord } from '../home-lock.ts';
import { register as registerStatus } from '../installation/status-command.ts';
import { register } from './cli.ts';
import type { Delivery } from './text.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk({ env: { WEBHOOK_ALLOW_PRIVATE: 'true' } });
  const addresses = { api: desk.url, sandbox: desk.sandbox.url };
  await writeUpRecord(desk.home, {
    ...addresses,
    pid: process.pid,
    process: processName(),
    startedAt: new Date().toISOString(),
  });
});
afterAll(() => desk.close());

const order = async (line: string, { env = {}, stdin = '', exitCode = 0 } = {}): Promise<string> => {
  const options = { pool: desk.db, env: { LASTRO_HOME: desk.home, ...env }, stdin };
  const run = await runCommand(register, ['order', ...line.split(' ')], options);
  expect(run.exitCode).toBe(exitCode);
  return run.stdout;
};
const place = 'place 12.ABC.345/01DE-35 --amount 125.000,00';

it('takes an order to its last signature in the sandbox, by its exact contract id and without a token', async () => {
  const placed = await order(`${place} --contract-id CCB-1`);
  await order(`${place} --contract-id CCB-10`);
  expect(placed).toContain('CCB-1  CRD01  sign_credit_contract  R$ 125.000,00');
  expect(placed).toContain('may sign  90000000094  Ana Beatriz Moraes');

  expect(await order('sign CCB-1 900.000.000-94')).toMatch(/missing {3}(Bruno Teixeira|Carla Nogueira)\n/);
  expect(await order('sign CCB-1 90000000175')).toMatch(/^ord_\w+ {2}signed\n/);
  expect(await order('withdraw CCB-10 --reason Desistiu')).toMatch(/^ord_\w+ {2}withdrawn\n/);

  expect(
    JSON.parse(await order('list --state signed --updated-since 2020-01-01 --json')).items,
  ).toMatchObject([{ contractId: 'CCB-1' }]);
  for (const states of ['signed --state withdrawn', 'signed,withdrawn'])
    expect(JSON.parse(await order(`list --state ${states} --from 2020-01-01 --json`)).items).toHaveLength(2);
  for (const period of ['--to 2020-01-01', '--from 2099-01-01'])
    expect(await order(`list ${period}`)).toContain('No orders match');
  await expect(order('list --from 2020-01-01 --to 2020-01-01')).rejects.toThrow('the next day');
  expect(await order('list --limit 1')).toContain('There are more');
});

it("fails for a stranger's signature, and does not choose among the orders of one contract", async () => {
  await order(`${place} --contract-id CCB-2`);
  expect(await order('sign CCB-2 52998224725', { exitCode: 1 })).toContain(
    'does not count: not_a_representative',
  );

  await order(`${place} --contract-id CCB-2 --idempotency-key second`);
  await expect(order('show CCB-2')).rejects.toThrow('several orders');
});

it("shows a contract's order that replaced a withdrawn one, but changes it only by its key", async () => {
  await order(`${place} --contract-id CCB-8`);
  await order('withdraw CCB-8 --reason Errado');
  const { orderKey } = JSON.parse(await order(`${place} --contract-id CCB-8 --json`));

  expect(await order('show CCB-8')).toContain(`${orderKey}  awaiting_signatures`);
  await expect(order('sign CCB-8 90000000094')).rejects.toThrow('several orders');
  await expect(order('withdraw CCB-8 --reason Errado')).rejects.toThrow('several orders');
});

it('names a signer whose invitation did not arrive', async () => {
  const { orderKey } = await desk.decide(orderOf('joint'));
  await desk.until(orderKey, ({ notifications }) => notifications.length === 3);
  await desk.db.query(
    `UPDATE notificacoes SET situacao = 'devolvida', consultar_em = NULL WHERE (envelope_id, destinatario) IN (
       SELECT envelope_id, pessoa_id FROM participantes WHERE envelope_id = $1 AND nome = 'Bruno Teixeira')`,
    [orderKey],
  );

  expect(await order(`show ${orderKey}`)).toMatch(
    /Invitations: 2 of 3 missing signers reached\n {2}failed {2}Bruno Teixeira {2}\S+\n\nDeliveries/,
  );
});

it('places an order with its own deadline, and extends it', async () => {
  const [first, later] = [2, 4].map((days) => new Date(Date.now() + days * 86_400_000).toISOString());
  const placed = JSON.parse(await order(`${place} --deadline ${first} --json`));
  const extended = JSON.parse(await order(`extend ${placed.orderKey} ${later} --json`));

  expect([placed.signing.deadline, extended.signing.deadline]).toEqual([first, later]);
});

it('names the signer who declined', async () => {
  const { orderKey } = JSON.parse(await order(`${place} --json`));
  await desk.call('POST', `/v1/orders/${orderKey}/decline`, { body: { document: '90000000175' } });

  expect(await order(`show ${orderKey}`)).toContain('declined by Bruno Teixeira, reported by');
});

it('places an order from a file, and cancels it while it is undecided', async () => {
  await order('place --file - --contract-id CCB-3 --wait 0', {
    stdin: JSON.stringify(orderOf('contradictory_answer')),
  });

  await order('withdraw CCB-3 --reason Desistiu');

  expect(JSON.parse(await order('show CCB-3 --json')).failureReason).toBe('cancelada');
});

it('needs a token and explicit choices outside the sandbox', async () => {
  const remote = { LASTRO_HOME: `${desk.home}/other`, LASTRO_URL: desk.url };
  const env = { ...remote, LASTRO_TOKEN: await desk.token('CRD02', 'orders:read orders:write') };
  const choices = '--power sign_credit_contract --signature-method digital --platform';

  await expect(order('list', { env: remote })).rejects.toThrow('needs an access token');
  await expect(order(place, { env })).rejects.toThrow('--platform (bankline, mobile, web_portal)');
  await expect(order(`${place} ${choices} fax`, { env })).rejects.toMatchObject({ exitCode: 2 });
  expect(await order(`${place} ${choices} mobile`, { env })).toContain('CRD02');
});

it("shows an order's history, and its own undelivered messages if the token may see them", async () => {
  const receiver = createServer((_, response) => response.writeHead(410).end()).listen(0, '127.0.0.1');
  onTestFinished(() => receiver.close().closeAllConnections());
  await once(receiver, 'listening');
  const callbackUrl = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/orders`;
  for (const contractId of ['CCB-4', 'CCB-5'])
    await desk.decide(orderOf('alone', { contractId, callbackUrl }));
  await order('withdraw CCB-4 --reason Desistiu');

  const shown = await eventually('a dead delivery', async () => {
    const text = await order('show CCB-4');
    return text.includes('  dead  ') ? text : undefined;
  });
  expect(shown).toMatch(/History\n.*order_created.*decided by lastro: quorum\n.*withdrawn by .*Desistiu\n/s);
  expect(shown).toMatch(/0 of 2 delivered\n {2}dead {2}envelope.quorum_decided .*\n {4}attempt 1: .*410/);

  const env = { LASTRO_TOKEN: await desk.token('CRD01', 'orders:read') };
  expect(await order('show CCB-4', { env })).toMatch(/History\n.*not shown \(the token needs ops:read\)/s);
});

it('shows when a postponed delivery is attempted again', async () => {
  const receiver = createServer((_, response) => response.writeHead(503, { 'retry-after': '900' }).end());
  onTestFinished(() => receiver.close().closeAllConnections());
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  const callbackUrl = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/orders`;
  const { orderKey } = await desk.decide(orderOf('alone', { callbackUrl }));

  const as = await desk.token('CRD01', 'ops:read');
  await eventually('an attempt in over ten minutes', async () => {
    const { body } = await desk.call<{ items: Delivery[] }>('GET', `/v1/deliveries?orderKey=${orderKey}`, {
      as,
    });
    return body.items.find(({ nextAttemptAt = '' }) => Date.parse(nextAttemptAt) > Date.now() + 600_000);
  });
  expect(await order(`show ${orderKey}`)).toMatch(/attempt 1: .*503.*\n {4}next attempt: \d/);
});

it("shows a partner's last error, also once its circuit breaker is open", async () => {
  const fault = desk.sandbox.faults.add({ partner: 'powers', kind: 'error', status: 503 });
  onTestFinished(() => void desk.sandbox.faults.remove(fault.id));
  const errorOf = async (contractId: string): Promise<string> => {
    await desk.place(orderOf('joint', { contractId }));
    return eventually('an error', async () => /last error: .*/.exec(await order(`show ${contractId}`))?.[0]);
  };

  expect(await errorOf('CCB-6')).toContain('call to partner powers failed (server_error): status 503');
  expect(await errorOf('CCB-7')).toMatch(/circuit breaker is open.*status 503/);
});

it("`status` and /metrics give the installation's sizes, and `doctor` recognises its own API", async () => {
  await desk.parts.store.store.put('backup/base/1/volume', Buffer.alloc(2_500_000));
  const env = {
    DATABASE_URL: addressOf(desk.db),
    LASTRO_HOME: desk.home,
    LASTRO_PORT: new URL(desk.url).port,
  };

  const { stdout } = await runCommand(registerStatus, ['status'], { pool: desk.db, env });
  expect(stdout).toMatch(
    /^sizes +database [\d.]+ MB, store [\d.]+ k?B, backups 2.5 MB \(compressed, kept for 7 days\)$/m,
  );

  await expect
    .poll(async () => (await fetch(`${desk.url}/metrics`)).text())
    .toMatch(/size_bytes{part="database".* \d{7,}\n.*part="store".* \d+\n.*part="backups".* 2500000\n/);

  const findings = await diagnose(parseConfig(env));
  expect(findings.find(({ name }) => name === 'api port')).toMatchObject({ status: 'ok' });
});
