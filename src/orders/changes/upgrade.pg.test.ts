// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { notified, received, skipPause } from '../../../test/services/builders/signing.ts';
import { checkOrders } from '../../entry/doctor/order-checks.ts';
import type { WorkItem } from '../../mandates/worklist/schema.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { expireOverdue } from '../store/deadlines.ts';
import type { OrderView } from '../view/view.ts';
import { checkEarlierDecisions } from './upgrade.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk({
    PARTNERS_URL: undefined,
    MANDATES_SERVE: 'parameters,domains,powers,people,registry',
  });
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', signingDeadlineDays: 5 }] });
});
afterAll(() => desk.close());

const [A, B] = [representative('A', 'diretor'), representative('B', 'diretor')];
const directors = (diretor: number, more = {}) => [{ power: '*', signers: [{ diretor }], ...more }];

/**
 * Places an order that either director may sign, as an earlier release's. The stored version is then rewritten in place,
 * so that this release reads other rules from it although no change is on record.
 */
const earlierOrder = async (rules = directors(1)) => {
  const company = await desk.company([A, B], directors(1));
  const order = await desk.orderFor(company.cnpj);
  await notified(desk, order.orderKey, 'signature_requested', 2);
  await skipPause(desk, order.orderKey);

  await desk.db.query('UPDATE envelopes SET versao_decisao = NULL WHERE envelope_id = $1', [order.orderKey]);
  await desk.db.query(
    `UPDATE versoes_mandato SET conteudo = jsonb_set(conteudo::jsonb, '{rules}', $2)::text WHERE chave = $1`,
    [company.cnpj, JSON.stringify(rules)],
  );
  return { company, order };
};

const startWorker = async (): Promise<void> => {
  await checkEarlierDecisions(desk.deps);
  await desk.settle();
};

const answer = async (order: OrderView, outcome: string): Promise<void> => {
  const as = await desk.token('*', 'orders:review orders:read');
  const { body } = await desk.call<{ questions: { fact: string }[] }>(
    'GET',
    `/v1/orders/${order.orderKey}/review`,
    { as },
  );
  const settlements = body.questions.map(({ fact }) => ({ kind: 'fact', party: 0, fact, outcome }));
  const { status } = await desk.post(
    order,
    'review',
    { reason: 'Conferi os documentos.', evidence: 'Contrato social', settlements },
    as,
  );
  expect(status).toBe(202);
};

const review = async (order: OrderView, outcome: string): Promise<OrderView> => {
  await answer(order, outcome);
  return eventually('the review to apply', async () => {
    const after = await desk.read(order);
    return after.hold === 'needs_review' || after.hold === 'changed' ? undefined : after;
  });
};

const doctor = async (): Promise<string> =>
  JSON.stringify(await checkOrders({ ...desk.parts.config, DATABASE_URL: desk.databaseUrl }));

const workItem = async ({ orderKey }: OrderView, area = '*'): Promise<WorkItem | undefined> => {
  const as = await desk.token(area, 'mandates:read orders:read');
  const { body } = await desk.call<{ items: WorkItem[] }>('GET', '/v1/mandates/worklist?list=waiting', {
    as,
  });
  return body.items.find(({ ref }) => ref === orderKey);
};

it.each(['revalidate', 'remind'])(
  '%s holds an order whose verdict only the release changed',
  async (action) => {
    const { order } = await earlierOrder(directors(3));

    expect((await desk.post(order, action)).body.reason).toBe('needs_review');
    expect((await desk.post(order, action)).body.reason).toBe('needs_review');

    const held = await desk.read(order);
    expect(held).toMatchObject({ state: 'on_hold', verdict: 'no_quorum', presentation: { signable: false } });
    expect(held.presentation.details[0]).toContain('nova versão');
    expect(await desk.messagesOf(order)).toEqual(['quorum_decided', 'held']);
    expect(received(desk, order.orderKey)).toHaveLength(2);
  },
);

it('names a held order in doctor and the work list until a reviewer confirms the verdict', async () => {
  const { company, order } = await earlierOrder(directors(3));
  expect(await doctor()).toContain('not checked yet: 1');

  await startWorker();
  expect(await doctor()).toContain(`${order.orderKey} (${company.cnpj})`);
  expect(await workItem(order)).toMatchObject({ kind: 'order', company: { name: company.name } });
  expect(await workItem(order, 'CRD01')).toBeUndefined();

  expect((await review(order, 'holds')).hold).toBe('no_quorum');
  expect(await doctor()).not.toContain(order.orderKey);
  expect(await workItem(order)).toBeUndefined();
  await desk.post(order, 'revalidate');
  expect((await desk.read(order)).state).toBe('withdrawn');
});

it('keeps the order open and listed if the reviewer disagrees, and reopens it when the mandate is corrected', async () => {
  const { company, order } = await earlierOrder(directors(3));
  await startWorker();

  await review(order, 'does_not_hold');
  await desk.post(order, 'revalidate');
  expect((await desk.read(order)).state).toBe('on_hold');
  expect(await workItem(order)).toBeDefined();

  await desk.store({ ...company, rules: directors(2) });
  expect(await workItem(order)).toBeUndefined();
  expect((await desk.sign(order, 'AB')).state).toBe('signed');
});

it('stops the signing clock during the hold, and gives back the time that was left', async () => {
  const { company, order } = await earlierOrder(directors(3));
  const inDays = (days: number) => () => new Date(Date.now() + days * 86_400_000);
  const expires = async (days: number) =>
    (await expireOverdue({ ...desk.deps, clock: inDays(days) }, order.orderKey)) > 0;
  const deadline = async () => (await desk.read(order)).signing?.deadline;
  const original = await deadline();

  await startWorker();
  await review(order, 'does_not_hold');
  expect([await expires(60), await deadline()]).toEqual([false, null]);

  await desk.store({ ...company, rules: directors(2) });
  await eventually('the deadline to return', async () => (await deadline()) ?? undefined);
  expect(Date.parse(String(await deadline()))).toBeGreaterThan(Date.parse(String(original)));
  expect([await expires(4), await expires(6)]).toEqual([false, true]);
});

it("asks only the engine's question if the release leaves the verdict undetermined", async () => {
  const { order } = await earlierOrder(directors(1, { needs: ['conselho'] }));
  await startWorker();

  expect((await desk.read(order)).signing?.hold).toMatchObject({ reason: 'needs_review', questions: [] });
  expect(await workItem(order)).toBeDefined();
  expect((await review(order, 'holds')).state).toBe('awaiting_signatures');
});

it('keeps a decision that the release agrees with, and replaces one whose signers differ', async () => {
  const [same, other] = [await earlierOrder(), await earlierOrder(directors(2))];
  await startWorker();

  const { certificate, updatedAt } = same.order;
  expect(await desk.read(same.order)).toMatchObject({ certificate, updatedAt });
  expect(combinationsOf(await desk.read(other.order))).toEqual(['A + B']);
  expect(await doctor()).not.toContain('not checked yet');
});

const onlyA = [{ power: '*', signers: [{ mandatory: [A.cpf] }] }];

it('holds an order that loses an invited signer, until a reviewer confirms it or the mandate is corrected', async () => {
  const [confirmed, corrected] = [await earlierOrder(onlyA), await earlierOrder(onlyA)];
  await startWorker();

  const held = await desk.read(confirmed.order);
  expect(held).toMatchObject({ state: 'on_hold', hold: 'needs_review', presentation: { signable: false } });
  expect(held.signing?.hold?.questions).toMatchObject([{ text: expect.stringContaining('poderes de B ') }]);
  expect(await workItem(confirmed.order)).toMatchObject({ company: { name: confirmed.company.name } });
  expect(combinationsOf(await review(confirmed.order, 'holds'))).toEqual(['A']);

  await answer(corrected.order, 'does_not_hold');
  await desk.post(corrected.order, 'revalidate');
  expect((await desk.read(corrected.order)).hold).toBe('needs_review');
  await desk.store({ ...corrected.company, name: 'Corrigida' });
  expect((await desk.read(corrected.order)).state).toBe('awaiting_signatures');
});

it('holds an order that loses a counted signature, though its signers are the same', async () => {
  const company = await desk.company([A, B], directors(2));
  const order = await desk.orderFor(company.cnpj);
  const daysAgo = (days: number): string => dayInBrazil(new Date(Date.now() - days * 86_400_000));
  await desk.post(order, 'signatures', { signatures: [{ document: A.cpf, signedOn: daysAgo(40) }] });

  // Release 0.5.0 ignores the date of this ata.
  const instruments = [{ id: 'ata', kind: 'ata', issued: daysAgo(10) }];
  const content = { ...company, instruments, people: [{ ...A, instrument: 'ata' }, B] };
  await desk.db.query('UPDATE versoes_mandato SET conteudo = $2 WHERE chave = $1', [
    company.cnpj,
    JSON.stringify(content),
  ]);
  await desk.db.query("UPDATE envelopes SET versao_decisao = '0.5.0' WHERE envelope_id = $1", [
    order.orderKey,
  ]);
  await startWorker();
  await desk.post(order, 'revalidate');

  expect((await desk.read(order)).signing).toMatchObject({
    hold: { reason: 'needs_review' },
    signatures: [{ reason: 'no_power' }],
  });
  expect((await review(order, 'holds')).state).toBe('awaiting_signatures');
});

it('repeats a decision from the version that its certificate cites, whatever the clocks said', async () => {
  const { company, order } = await earlierOrder();
  await desk.db.query(
    "UPDATE versoes_mandato SET vigente_desde = now() - interval '1 hour' WHERE chave = $1",
    [company.cnpj],
  );
  await desk.db.query(
    `INSERT INTO versoes_mandato (tipo, chave, versao, conteudo, vigente_desde, alteracao_id, autor)
     SELECT tipo, chave, 2, $2, vigente_desde, alteracao_id, autor FROM versoes_mandato WHERE chave = $1`,
    [company.cnpj, JSON.stringify({ ...company, rules: directors(3) })],
  );

  await desk.settle();
  expect((await desk.read(order)).hold).toBe('no_quorum');
});

it('does not blame the release for a backdated edit', async () => {
  const { company, order } = await earlierOrder();
  await desk.store({ ...company, people: [A, B].map((one) => ({ ...one, until: '2020-01-01' })) });

  expect((await desk.read(order)).hold).toBe('no_quorum');
  await desk.post(order, 'revalidate');
  expect((await desk.read(order)).state).toBe('withdrawn');
});
