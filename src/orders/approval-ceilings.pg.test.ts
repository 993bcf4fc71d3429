// @module-tag slow
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../test/services/builders/changing-desk.ts';
import { cnpjNumber } from '../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../test/services/builders/mandates.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { dayInBrazil } from '../shared/brazil-time.ts';
import { releaseLostUses } from './restore/limit-uses.ts';
import { replaceApprovalUses } from './store/approval-uses.ts';
import { expireOverdue } from './store/deadlines.ts';
import type { OrderView } from './view/view.ts';

const [A, B] = [representative('A', 'diretor'), representative('B', 'diretor')];
const loan = 'sign_credit_contract';
const boardAboveOneMillion = [
  { power: loan, allow: [{ diretor: 1 }] },
  { power: loan, above: '1000000.00', forbid: true, unless: ['conselho'] },
];
const aloneWithBoard = [
  { power: loan, allow: [{ diretor: 2 }, { roles: { diretor: 1 }, needs: ['conselho'] }] },
];
const fiveMillion = { fact: 'conselho', upTo: '5000000.00' };

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: false, signingDeadlineDays: 5 }] });
});
afterAll(() => desk.close());

const companyWith = (approvals: object[], rules: object[] = boardAboveOneMillion) =>
  desk.company([A, B], rules, { facts: { conselho: 'aprovação do Conselho' }, approvals });

const place = ({ cnpj }: { cnpj: string }, millions: number) =>
  desk.orderFor(cnpj, { amountCents: millions * 100_000_000 });

const outcomeOf = ({ waiting, verdict }: OrderView) => waiting?.reason ?? verdict;

const placeEach = async (company: { cnpj: string }, ...amounts: number[]) => {
  const outcomes = [];
  for (const millions of amounts) outcomes.push(outcomeOf(await place(company, millions)));
  return outcomes;
};

it('an order that exceeds the rest of the ceiling waits for a reviewer, who is told why', async () => {
  const company = await companyWith([fiveMillion]);
  expect((await desk.sign(await place(company, 3), 'A')).state).toBe('signed');

  const excess = await place(company, 4);
  const as = await desk.token('*', 'orders:review orders:read');
  const { body } = await desk.call('GET', `/v1/orders/${excess.orderKey}/review`, { as });

  expect(body).toMatchObject({ questions: [{ fact: 'conselho', text: expect.stringContaining('teto') }] });
  expect(await placeEach(company, 2, 1.5)).toEqual(['quorum', 'needs_review']);
});

it('an order that needs no approval takes nothing from it', async () => {
  const company = await companyWith([fiveMillion]);

  expect(await placeEach(company, 1, 5, 1)).toEqual(['quorum', 'quorum', 'quorum']);
});

it('`perOrder` makes the ceiling hold for each order', async () => {
  const company = await companyWith([{ ...fiveMillion, perOrder: true }]);

  expect(await placeEach(company, 4, 4, 6)).toEqual(['quorum', 'quorum', 'needs_review']);
});

it('orders that are placed together do not share the same rest', async () => {
  const company = await companyWith([fiveMillion]);
  const orders = await Promise.all(Array.from({ length: 8 }, () => place(company, 2)));

  expect(orders.map(outcomeOf).sort()).toEqual([...Array(6).fill('needs_review'), 'quorum', 'quorum']);
});

it.each<[string, (order: OrderView) => Promise<unknown>]>([
  ['withdrawn', (order) => desk.post(order, 'withdraw', { reason: 'O cliente desistiu.' })],
  ['not signed', (order) => desk.post(order, 'not-signed')],
  [
    'expired',
    ({ orderKey }) =>
      expireOverdue({ ...desk.deps, clock: () => new Date(Date.now() + 10 * 86_400_000) }, orderKey),
  ],
])('an order that is %s gives its share to one that waits', async (_, end) => {
  const company = await companyWith([fiveMillion]);
  const [first, second] = [await place(company, 4), await place(company, 4)];
  expect(outcomeOf(second)).toBe('needs_review');

  await end(first);

  await desk.until(second.orderKey, ({ verdict }) => verdict === 'quorum', { as: await desk.own() });
  expect(await placeEach(company, 4)).toEqual(['needs_review']);
});

it('a refused order takes nothing, and an excess that a reviewer admits counts', async () => {
  const company = await companyWith([fiveMillion]);
  const as = await desk.own();
  const review = async (outcome: string) => {
    const order = await place(company, 4);
    await desk.answerAll(order, outcome);
    return (await desk.until(order.orderKey, ({ decidedAt }) => decidedAt !== null, { as })).verdict;
  };
  const first = await place(company, 2);

  expect(await review('does_not_hold')).toBe('no_quorum');
  expect(await placeEach(company, 1.5)).toEqual(['quorum']);
  expect(await review('holds')).toBe('quorum');
  expect(await placeEach(company, 1.5)).toEqual(['needs_review']);
  expect((await desk.sign(first, 'A')).state).toBe('signed');
});

it('signers who need no approval give the share back, and are the only ones asked meanwhile', async () => {
  const company = await companyWith([fiveMillion], aloneWithBoard);
  const [first, second] = [await place(company, 4), await place(company, 4)];
  expect([combinationsOf(first), combinationsOf(second)]).toEqual([['A', 'B'], ['A + B']]);
  expect((await desk.sign(second, 'A')).state).not.toBe('signed');
  await desk.post(second, 'withdraw', { reason: 'O cliente desistiu.' });

  expect((await desk.sign(first, 'AB')).state).toBe('signed');

  expect(combinationsOf(await place(company, 4))).toEqual(['A', 'B']);
});

it('an edited approval keeps its uses, and a further one adds its own ceiling', async () => {
  const company = await companyWith([fiveMillion]);
  await desk.sign(await place(company, 4), 'A');
  const edited = { fact: 'conselho', upTo: '6000000.00', text: 'Ata rerratificada.' };

  await desk.store({ ...company, approvals: [{ fact: 'conselho', contract: 'CT-9' }, edited] });
  expect(await placeEach(company, 2)).toEqual(['quorum']);

  await desk.store({ ...company, approvals: [edited, { ...fiveMillion, from: dayInBrazil(new Date()) }] });
  expect(await placeEach(company, 5, 1.5)).toEqual(['quorum', 'needs_review']);
});

it('a lowered ceiling holds the later open order, and leaves signed ones as they are', async () => {
  const company = await companyWith([{ ...fiveMillion, upTo: '8000000.00' }]);
  const orders = [await place(company, 2), await place(company, 3), await place(company, 3)];
  await desk.sign(orders[2], 'A');

  await desk.store({ ...company, approvals: [{ ...fiveMillion, upTo: '4000000.00' }] });

  const after = await Promise.all(orders.map(desk.read));
  expect(after.map(({ state }) => state)).toEqual(['awaiting_signatures', 'on_hold', 'signed']);
  expect(after[2].signing?.contradictedAt).toBeNull();
});

it("a branch's orders use its head office's ceiling", async () => {
  const company = { ...(await companyWith([fiveMillion])), cnpj: cnpjNumber(900) };
  const branch = { cnpj: cnpjNumber(900, 2), name: 'Filial' };
  await desk.store(company, branch);

  expect([...(await placeEach(branch, 4)), ...(await placeEach(company, 4))]).toEqual([
    'quorum',
    'needs_review',
  ]);
});

it('a signed order keeps its share after it is deleted, and after a restore that lost it', async () => {
  const company = await companyWith([fiveMillion]);
  const { orderKey } = await desk.sign(await place(company, 4), 'A');
  // The worker ships journal entries as soon as they are committed.
  const { rows } = await transaction(desk.db, async (tx) => {
    await tx.query('UPDATE approval_uses SET fact = fact WHERE envelope_id = $1', [orderKey]);
    return tx.query(
      `SELECT body->'orders'->$1 AS uses FROM journal_entries WHERE kind = 'desk.approval-uses' AND body->'orders' ? $1`,
      [orderKey],
    );
  });
  const simulate = async () => {
    const { request } = (await desk.call('GET', `/v1/orders/${probe.orderKey}/request`, { as })).body;
    return (await desk.call('POST', '/v1/orders/simulate', { as, body: request })).body.verdict;
  };
  const as = await desk.own();
  const probe = await place(company, 4);
  await desk.post(probe, 'cancel');

  await desk.db.query('DELETE FROM envelopes WHERE envelope_id = $1', [orderKey]);
  expect(await simulate()).toBe('undetermined');

  await releaseLostUses(desk.db, [orderKey], { by: 'ana', at: new Date(), reason: 'Não foi assinada.' });
  expect(await simulate()).toBe('quorum');

  await transaction(desk.db, (tx) => replaceApprovalUses(tx, [orderKey], JSON.stringify(rows[0].uses)));
  expect(await simulate()).toBe('undetermined');
});

it('the migration finds the uses of stored orders, also of archived ones and through a holding company', async () => {
  const company = await companyWith([{ ...fiveMillion, upTo: '9000000.00' }]);
  const subsidiary = await desk.company(
    [{ cnpj: company.cnpj, name: company.name, role: 'administrador' }],
    [{ power: loan, allow: [{ administrador: 1 }] }],
  );
  const [open, archived, withdrawn] = [
    await place(company, 2),
    await place(company, 3),
    await place(company, 2),
  ];
  const [small, indirect] = [await place(company, 1), await place(subsidiary, 2)];
  await desk.sign(archived, 'A');
  await desk.post(withdrawn, 'not-signed');

  const migration = await readFile(
    new URL('../../migrations/0134_standing_restrictions.sql', import.meta.url),
    'utf8',
  );
  const [backfill] = /^WITH live AS[\s\S]*?;$/m.exec(migration) ?? [''];
  const keys = [open, archived, withdrawn, small, indirect].map(({ orderKey }) => orderKey);
  const uses = async () =>
    (await desk.db.query('SELECT * FROM approval_uses WHERE envelope_id = ANY ($1) ORDER BY 1', [keys])).rows;
  const recorded = await uses();

  await desk.db.query('DELETE FROM approval_uses WHERE envelope_id = ANY ($1)', [keys]);
  await desk.db.query('UPDATE partes SET entrada = NULL WHERE envelope_id = $1', [archived.orderKey]);
  await desk.db.query(backfill);

  expect(recorded.map((use) => use.envelope_id)).toEqual([
    open.orderKey,
    archived.orderKey,
    indirect.orderKey,
  ]);
  expect(await uses()).toEqual(recorded);
});
