// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type MailSink, startMailSink } from '../../../sandbox/mail.ts';
import {
  type ChangingDesk,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import { replayOrders } from '../restore/replay.ts';
import { expireOverdue } from '../store/deadlines.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent } from '../store/write-change.ts';
import type { OrderView } from '../view/view.ts';

const inDays = (days: number): Date => new Date(Date.now() + days * 86_400_000);

let sink: MailSink;
let desk: ChangingDesk;
let cnpj: string;
beforeAll(async () => {
  sink = await startMailSink('127.0.0.1');
  desk = await openChangingDesk({ SMTP_URL: sink.url });
  const people = [representative('A', 'diretor'), representative('B', 'diretor')];
  ({ cnpj } = await desk.company(people, [{ power: '*', signers: [{ diretor: 2 }] }]));
});
afterAll(async () => {
  await desk.close();
  await sink.close();
});

const setArea = (fields: object) => desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', ...fields }] });
const extend = (order: OrderView, signingDeadline: Date | string, as?: string) =>
  desk.post(order, 'extend', { signingDeadline }, as);
const expireAt = (at: Date, { orderKey }: OrderView) =>
  expireOverdue({ ...desk.deps, clock: () => at }, orderKey);

it('an order has its own deadline, and an extension keeps its signatures and is audited and announced once', async () => {
  await setArea({ signingDeadlineDays: 10 });
  const [previousDeadline, deadline] = [inDays(2).toISOString(), inDays(5).toISOString()];
  const order = await desk.orderFor(cnpj, { signingDeadline: previousDeadline });
  expect(order.signing?.deadline).toBe(previousDeadline);
  await desk.sign(order, 'A');

  await extend(order, deadline);
  const { body } = await extend(order, deadline);

  expect([body.signing?.deadline, reasonsOf(body)]).toEqual([deadline, [null]]);
  expect(await desk.messagesOf(order)).toEqual(['quorum_decided', 'partially_signed', 'extended']);
  const rowsOf = async (sql: string) => (await desk.db.query(sql, [order.orderKey])).rows;
  expect(
    await rowsOf("SELECT detalhe::json FROM trilha_auditoria WHERE recurso = $1 AND acao = 'order.extend'"),
  ).toEqual([{ detalhe: { previousDeadline, deadline } }]);

  const notices =
    'SELECT m.destinatario, corpo FROM notificacoes JOIN emails m ON email_id = notificacao_id WHERE envelope_id = $1 AND rodada = 1';
  const day = dayInBrazil(new Date(deadline)).split('-').reverse().join('/');
  await expect
    .poll(() => rowsOf(notices))
    .toEqual([{ destinatario: 'b@empresa.example', corpo: expect.stringContaining(day) }]);

  expect([await expireAt(inDays(3), order), await expireAt(inDays(6), order)]).toEqual([0, 1]);
  expect((await extend(order, inDays(8))).body.reason).toBe('expired');
});

it("a deadline beyond the area's is refused until the setting that the refusal names is raised", async () => {
  await setArea({ signingDeadlineDays: 10 });
  const order = await desk.orderFor(cnpj);
  const signingDeadline = dayInBrazil(inDays(15));

  await expect(desk.orderFor(cnpj, { signingDeadline })).rejects.toThrow('maxSigningDeadlineDays');
  expect(JSON.stringify((await extend(order, signingDeadline)).body)).toContain('maxSigningDeadlineDays');

  await setArea({ signingDeadlineDays: 10, maxSigningDeadlineDays: 20 });
  expect((await extend(order, signingDeadline)).status).toBe(200);
  expect((await extend(order, inDays(12))).status).toBe(422);
  expect((await extend(order, inDays(18), await desk.token('CRD01', 'orders:write'))).status).toBe(404);
});

it('an order without a deadline has none to extend', async () => {
  await setArea({});
  expect((await extend(await desk.orderFor(cnpj), inDays(5))).body.reason).toBe('no_deadline');
});

it('an extension that the database lost is applied again from its journal entry, once', async () => {
  await setArea({ signingDeadlineDays: 10 });
  const [previousDeadline, deadline] = [inDays(2), inDays(5)];
  const order = await desk.orderFor(cnpj, { signingDeadline: previousDeadline });

  const entries = await transaction(desk.db, async (tx) => {
    const head = (await readSigning(tx, order.orderKey, { lock: true })) as SigningRow;
    const event = { type: 'extended', previousDeadline, deadline, reason: null } as const;
    await tx.query('SAVEPOINT backup');
    await applyEvent(desk.deps, tx, head, event, { author: 'ana', requestId: 'req_1' });
    const { rows } = await tx.query(
      "SELECT kind, body, now()::text AS at FROM journal_entries WHERE body->>'order' = $1",
      [order.orderKey],
    );
    await tx.query('ROLLBACK TO backup');
    return rows;
  });
  const replay = () => replayOrders(desk.deps, { entries, segments: [], unreadable: [], head: undefined });

  expect([...(await replay()), ...(await replay())]).toMatchObject([
    { reapplied: true },
    { reapplied: true },
  ]);
  expect((await desk.read(order)).signing?.deadline).toBe(deadline.toISOString());
  expect(await desk.messagesOf(order)).toEqual(['quorum_decided', 'extended']);
});
