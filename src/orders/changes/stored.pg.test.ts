// @module-tag slow
// @module-tag extended

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { cnpjOf } from '../../../sandbox/documents.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative as p,
  reasonsOf,
} from '../../../test/services/builders/changing-desk.ts';
import { confirmedIn } from '../../../test/services/builders/confirmed.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import { declaredOrder, notified, skipPause } from '../../../test/services/builders/signing.ts';
import type { ChangeView } from '../../mandates/changes/schema.ts';
import { eraseFromMandates } from '../../mandates/mandates.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { codeOf } from '../document/confirmation.ts';
import { expireOverdue } from '../store/deadlines.ts';
import type { OrderView } from '../view/view.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  // Stored mandates replace every partner except the notification service, which the sandbox provides.
  desk = await openChangingDesk({
    PARTNERS_URL: undefined,
    MANDATES_SERVE: 'parameters,domains,powers,people,registry',
  });
  await desk.apply({
    areas: [{ id: 'JUR01', name: 'Jurídico', signingDeadlineDays: 5, declaredPowers: ['sign_receipt_term'] }],
  });
});
afterAll(() => desk.close());

const inDays = (days: number): string => dayInBrazil(new Date(Date.now() + days * 86_400_000));
const [A, B, P] = [p('A', 'diretor'), p('B', 'diretor'), p('P', 'procurador')];
const revoked = { ...P, until: inDays(-1) };
const rule = (...signers: object[]) => ({ power: '*', signers });
const usual = () => desk.company([A, B, P], [rule({ diretor: 2 }, { procurador: 1 })]);
const attorneyOnly = () => desk.company([P], [rule({ procurador: 1 })]);
const held = (hold: string) => ({
  signingState: 'awaiting_signatures',
  hold,
  remindable: false,
  presentation: { signable: false },
});
const publicCheck = async ({ orderKey, certificate }: OrderView) =>
  (
    await desk.call<object>('GET', `/v1/orders/${orderKey}/verification/${codeOf(certificate ?? '')}`, {
      as: null,
    })
  ).body;
const firstPage = async ({ orderKey }: OrderView): Promise<string> => {
  const headers = { authorization: `Bearer ${await desk.own()}` };
  const response = await fetch(`${desk.url}/v1/orders/${orderKey}/document`, { headers });
  return pagesOf(Buffer.from(await response.arrayBuffer()))[0] ?? '';
};

describe('signatures made after a mandate change', () => {
  it.each<[string, object, string]>([
    ["the attorney's term ended", { people: [A, B, revoked] }, 'P'],
    ['the attorney was removed', { people: [A, B] }, 'P'],
    ['the attorney lost access', { people: [A, B, { ...P, access: false }] }, 'P'],
    ['the company was closed', { active: false }, 'A'],
  ])(
    "does not count a signature made after a mandate change took away the signer's power: %s",
    async (_, change, signer) => {
      const company = await usual();
      const order = await desk.orderFor(company.cnpj);
      await desk.store({ ...company, ...change });
      const after = await desk.sign(order, signer);
      expect([after.signingState, reasonsOf(after)]).toEqual(['awaiting_signatures', ['no_power']]);
    },
  );

  it("does not count a signature for a subsidiary's branch after the signer's term ended in the holding company", async () => {
    const holding = await usual();
    const child = await desk.company(
      [{ cnpj: holding.cnpj, name: 'H', role: 'sócia' }],
      [rule({ sócia: 1 })],
    );
    const order = await desk.orderFor(cnpjOf(`${child.cnpj.slice(0, 8)}0002`));
    await desk.store({ ...holding, people: [A, B, revoked] });
    expect(combinationsOf(await desk.read(order))).toEqual(['A + B']);
    expect(reasonsOf(await desk.sign(order, 'P'))).toEqual(['no_power']);
  });

  it("a signature stays unconfirmed, and a revoked signer's is rejected, after an unreviewed free-text clause is added to the mandate", async () => {
    const company = await usual();
    const order = await desk.orderFor(company.cnpj);
    const clause = { power: '*', review: true, text: 'Conforme o acordo de sócios.' };
    await desk.store({ ...company, people: [A, B, revoked], rules: [...company.rules, clause] });
    await desk.sign(order, 'P');
    expect(reasonsOf(await desk.sign(order, 'A'))).toEqual(['no_power', 'unconfirmed']);
    await desk.store(...(await confirmedIn(desk.db, [company])));
    expect((await desk.read(order)).hold).toBeNull();
  });

  it("does not count a signature for a company's branch after the head office was closed, even if the branch has its own mandate", async () => {
    const headOffice = await attorneyOnly();
    const cnpj = cnpjOf(`${headOffice.cnpj.slice(0, 8)}0002`);
    await desk.store({ ...headOffice, cnpj });
    const order = await desk.orderFor(cnpj);
    await desk.store({ ...headOffice, active: false });
    expect(await desk.read(order)).toMatchObject(held('no_quorum'));
    expect(reasonsOf(await desk.sign(order, 'P'))).toEqual(['no_power']);
  });

  it("does not count a signature made after the company's board refused an approval that the signing rule requires", async () => {
    const approvals = [{ fact: 'conselho' }];
    const company = await desk.company([A], [{ ...rule({ diretor: 1 }), needs: ['conselho'] }], {
      approvals,
    });
    const order = await desk.orderFor(company.cnpj);
    await desk.store({ ...company, approvals: [{ fact: 'conselho', holds: false }] });
    const after = await desk.sign(order, 'A');
    expect(after).toMatchObject(held('no_quorum'));
    expect(reasonsOf(after)).toEqual(['no_power']);
  });

  it('does not count a signature made after its signer was removed from the mandate, even if it is reported after the order is decided again', async () => {
    const company = await usual();
    const order = await desk.orderFor(company.cnpj);
    await desk.store({ ...company, people: [A, B] });
    const signedAt = new Date();
    expect(combinationsOf((await desk.post(order, 'revalidate')).body)).toEqual(['A + B']);
    expect(reasonsOf(await desk.sign(order, 'P', signedAt))).toEqual(['no_power']);
  });

  it("holds an order whose new decision needs a review, rejects a revoked signer's signature, and reopens the order after the review", async () => {
    const company = await usual();
    const order = await desk.orderFor(company.cnpj);
    await desk.store({
      ...company,
      people: [{ ...A, reservations: ['Afastamento em discussão.'] }, B, revoked],
    });
    expect((await desk.post(order, 'revalidate')).body.reason).toBe('needs_review');
    expect(await desk.sign(order, 'P')).toMatchObject({ ...held('needs_review'), verdict: 'undetermined' });
    expect(await publicCheck(await desk.read(order))).toMatchObject({
      verdict: 'undetermined',
      signable: false,
    });
    expect(reasonsOf(await desk.sign(order, 'A'))).toEqual(['no_power', 'unconfirmed']);

    const as = await desk.token('*', 'orders:review orders:read');
    const queue = await desk.call<{ items: OrderView[] }>('GET', '/v1/reviews', { as });
    expect(queue.body.items).toMatchObject([{ orderKey: order.orderKey, doubts: { reservations: 1 } }]);
    const person = order.parties[0]?.people.find(({ name }) => name === 'A')?.id;
    const settlements = [
      { kind: 'reservation', party: 0, person, reservation: 0, outcome: 'does_not_apply' },
    ];
    await desk.post(
      order,
      'review',
      { reason: 'Não houve afastamento.', evidence: 'Ata 1', settlements },
      as,
    );
    await desk.until(order.orderKey, ({ presentation }) => presentation.signable, { as });
    expect((await desk.sign(order, 'B')).signingState).toBe('signed');
  });
});

describe('open orders after a mandate change', () => {
  it("an approved mandate change updates the page, PDF, public verification and reminders of an open order listed in the change's preview", async () => {
    const company = await usual();
    const order = await desk.orderFor(company.cnpj, { contractId: 'CCB-7' });
    await notified(desk, order.orderKey, 'signature_requested', 3);
    const scopes = 'orders:read mandates:read mandates:write mandates:approve';
    const body = {
      records: { companies: [{ ...company, people: [A, B, revoked] }] },
      reason: 'Procuração revogada.',
    };
    const proposed = await desk.call<ChangeView>('POST', '/v1/mandates/changes', {
      as: await desk.own(scopes),
      body,
    });
    const { id, digest, openOrders } = proposed.body;
    expect(openOrders).toMatchObject({
      total: 1,
      items: [{ orderKey: order.orderKey, contractId: 'CCB-7' }],
    });
    const as = await desk.token('CRD01', scopes);
    const seenElsewhere = await desk.call<ChangeView>('GET', `/v1/mandates/changes/${id}`, { as });
    expect(seenElsewhere.body.openOrders).toEqual({ total: 1, items: [] });
    await skipPause(desk, order.orderKey);
    await desk.call('POST', `/v1/mandates/changes/${id}/approve`, { as, body: { digest } });

    // Send the reminder immediately, before a worker has processed the change.
    const { body: after } = await desk.post(order, 'remind');
    expect(combinationsOf(after)).toEqual(['A + B']);
    const reminded = (await notified(desk, order.orderKey, 'signature_requested', 5)).slice(3);
    expect(reminded.map(({ destinatario }) => destinatario.nome).sort()).toEqual(['A', 'B']);
    expect(await publicCheck(order)).toMatchObject({ superseded: true, signable: false });
    expect(await publicCheck(after)).toMatchObject({ superseded: false, signable: true });
    if (hasPoppler) expect(await firstPage(order)).toContain('A e B, em conjunto');
  });

  it("holds an order when a mistyped date ends a signer's term, and reopens it with the existing signature once the mandate is corrected", async () => {
    const company = await desk.company([A, B], [rule({ diretor: 2 })]);
    const order = await desk.orderFor(company.cnpj);
    await desk.sign(order, 'A');
    await desk.store({ ...company, people: [{ ...A, until: '2016-01-01' }, B] });
    const onHold = await desk.read(order);
    expect(onHold).toMatchObject({ ...held('no_quorum'), verdict: 'no_quorum', signing: { missing: [] } });
    expect((await desk.post(order, 'remind')).body.reason).toBe('on_hold');
    expect((await desk.post(order, 'revalidate?hold=true')).body).toMatchObject(held('no_quorum'));
    for (const document of [order, onHold])
      expect(await publicCheck(document)).toMatchObject({ signable: false, hold: 'no_quorum' });
    if (hasPoppler) expect(await firstPage(order)).toContain('SUSPENSA, SEM QUÓRUM');

    await desk.store(...(await confirmedIn(desk.db, [company])));
    const reopened = await desk.read(order);
    expect([reopened.presentation.signable, reasonsOf(reopened)]).toEqual([true, [null]]);
    expect((await desk.sign(order, 'B')).signingState).toBe('signed');
    expect(await desk.messagesOf(order)).toEqual([
      'quorum_decided',
      'partially_signed',
      'held',
      'partially_signed',
      'redecided',
      'partially_signed',
      'signed',
    ]);
  });

  it('names the signer whose removal holds an order', async () => {
    const company = await desk.company([A, B, P], [rule({ diretor: 2 })]);
    const order = await desk.orderFor(company.cnpj);

    await desk.store({ ...company, people: [B] });

    const { details } = (await desk.read(order)).presentation;
    expect(details.filter((sentence) => sentence.includes('já não consta'))).toEqual([
      'A podia assinar, mas já não consta entre os representantes.',
    ]);
  });

  it('announces which signatures count and who is missing after each revocation', async () => {
    const [C, D] = [p('C', 'diretor'), p('D', 'diretor')];
    const company = await desk.company([A, B, C, D], [rule({ diretor: 2 })]);
    const order = await desk.sign(await desk.orderFor(company.cnpj), 'A');

    for (const { people, signatures } of [
      { people: [A, B, C], signatures: [{ document: cpfOfLetter('A') }] },
      { people: [B, C], signatures: [] },
    ]) {
      await desk.store({ ...company, people });
      const { signing } = await desk.read(order);

      const { rows } = await desk.db.query<{ message: object }>(
        'SELECT corpo::json AS message FROM mensagens WHERE envelope_id = $1 ORDER BY sequencia',
        [order.orderKey],
      );
      expect(rows.slice(-2).map(({ message }) => message)).toMatchObject([
        { type: 'envelope.redecided' },
        { type: 'envelope.partially_signed', signatures, missing: signing?.missing },
      ]);
    }
  });

  it("completes an order once a signer's mistaken removal is corrected, if the other signer signed meanwhile", async () => {
    const company = await desk.company([A, B], [rule({ diretor: 2 })]);
    const order = await desk.orderFor(company.cnpj);
    await desk.sign(order, 'A');
    await desk.store({ ...company, people: [B] });
    expect(reasonsOf(await desk.sign(order, 'B'))).toEqual(['power_ended', null]);
    await desk.store(company);
    expect(await desk.read(order)).toMatchObject({ signingState: 'signed', hold: null, verdict: 'quorum' });
  });

  it('does not complete an order just because a rule was relaxed after a signature was made', async () => {
    const company = await desk.company([A, B], [rule({ diretor: 2 })]);
    const order = await desk.orderFor(company.cnpj);
    await desk.sign(order, 'A');
    await desk.store({ ...company, rules: [rule({ diretor: 1 })] });
    expect((await desk.read(order)).signingState).toBe('awaiting_signatures');
    expect((await desk.sign(order, 'A')).signingState).toBe('signed');
  });

  it("keeps an open order's decision after a mandate change if none of the decision's inputs changed", async () => {
    const company = await attorneyOnly();
    const order = await desk.orderFor(company.cnpj);
    await desk.store({ ...company, people: [{ ...P, email: 'new@empresa.example' }] });
    const after = await desk.read(order);
    expect([after.certificate, after.presentation.signable]).toEqual([order.certificate, true]);
    expect(after.parties[0]?.people[0]?.email).toMatch(/^n/);
  });

  it("an open order is rechecked when the record of a guarantor's signer changes", async () => {
    const [requester, guarantor] = [
      await usual(),
      await desk.company([p('G', 'diretor')], [rule({ diretor: 1 })]),
    ];
    const order = await desk.orderFor(requester.cnpj, {
      guarantors: [{ type: 'company', document: guarantor.cnpj }],
    });
    await desk.apply({ people: [{ cpf: cpfOfLetter('G'), name: 'G', deceased: true }] });
    await desk.settle();
    expect(await desk.sign(order, 'PG')).toMatchObject(held('no_quorum'));
    expect((await desk.post(order, 'withdraw', { reason: 'Desistiu.' })).body).toMatchObject({
      hold: null,
      waiting: null,
    });
  });

  it('an order awaiting its first review is decided again when the mandate changes', async () => {
    const company = await desk.company([A], [{ ...rule({ diretor: 1 }), needs: ['conselho'] }]);
    const { orderKey, verdict } = await desk.orderFor(company.cnpj);
    expect(verdict).toBe('undetermined');
    await desk.store({ ...company, approvals: [{ fact: 'conselho' }] });
    await desk.until(orderKey, (order) => order.verdict === 'quorum', { as: await desk.own() });
  });

  it('an open order is rechecked when the stored review answer on which its decision relied is revoked', async () => {
    const { cnpj } = await desk.company([A], [{ ...rule({ diretor: 1 }), needs: ['conselho'] }]);
    const as = await desk.token('*', 'orders:review orders:read');
    const settlements = [{ kind: 'fact', party: 0, fact: 'conselho', outcome: 'holds' }];
    const review = {
      reason: 'O conselho aprovou.',
      evidence: 'Ata 1',
      settlements,
      keep: { until: inDays(9) },
    };
    await desk.post(await desk.orderFor(cnpj), 'review', review, as);
    const [early, late] = [await desk.orderFor(cnpj), await desk.orderFor(cnpj)];
    const signedAt = await desk.instant();
    const { rows } = await desk.db.query('SELECT resposta_id FROM respostas_revisao WHERE parte = $1', [
      cnpj,
    ]);
    await desk.call('POST', `/v1/mandates/approvals/${rows[0].resposta_id}/revoke`, { as });
    await desk.settle();
    expect(await desk.sign(late, 'A')).toMatchObject(held('needs_review'));
    expect((await desk.sign(early, 'A', signedAt)).signingState).toBe('signed');
  });

  it('an order that is on hold still expires', async () => {
    const company = await attorneyOnly();
    const order = await desk.orderFor(company.cnpj);
    await desk.store({ ...company, people: [revoked] });
    await expireOverdue({ ...desk.deps, clock: () => new Date(Date.now() + 6 * 86_400_000) }, order.orderKey);
    expect(await desk.read(order)).toMatchObject({
      signingState: 'expired',
      hold: null,
      presentation: { tone: 'off' },
    });
  });
});

describe('a signature made before a change', () => {
  it.each<[string, object, string]>([
    ['counts if the attorney is removed', { people: [] }, 'signed'],
    ['counts if a ceiling is added', { people: [{ ...P, upTo: '1.00' }] }, 'signed'],
    ['counts if the company is closed', { active: false }, 'signed'],
    ['does not count if the term had ended by then', { people: [revoked] }, 'awaiting_signatures'],
  ])('a signature made before a mandate change, but reported after it, %s', async (_, change, state) => {
    const company = await attorneyOnly();
    const order = await desk.orderFor(company.cnpj);
    const signedAt = new Date();
    await desk.store({ ...company, ...change });
    expect((await desk.sign(order, 'P', signedAt)).signingState).toBe(state);
  });

  it("a signed order stays signed, and is flagged as contradicted while the mandate shows that the signer's term had already ended", async () => {
    const company = await attorneyOnly();
    const order = await desk.sign(await desk.orderFor(company.cnpj), 'P');
    expect(order.signingState).toBe('signed');
    await desk.store({ ...company, people: [{ ...P, suspended: true }] });
    expect((await desk.read(order)).contradicted).toBe(false);
    await desk.store({ ...company, people: [{ ...revoked, suspended: false }] });
    expect(await desk.read(order)).toMatchObject({
      signingState: 'signed',
      contradicted: true,
      presentation: { tone: 'warn', headline: 'Assinada por P' },
    });
    expect(await publicCheck(order)).toMatchObject({ signingState: 'signed', contradicted: true });
    await desk.store(company);
    expect((await desk.read(order)).contradicted).toBe(false);
    expect(await desk.messagesOf(order)).toEqual([
      'quorum_decided',
      'signed',
      'contradicted',
      'contradicted',
    ]);
  });

  it("does not flag a signed order as contradicted when its signer's personal data is erased from the mandate", async () => {
    const company = await desk.company([A, p('E', 'diretor')], [rule({ diretor: 1 })]);
    const order = await desk.sign(await desk.orderFor(company.cnpj), 'E');
    await desk.store({ ...company, people: [A] });
    const request = { at: new Date(), by: 'dpo', reference: 'R-1', isHeld: false, dryRun: false };
    expect((await eraseFromMandates(desk.db, cpfOfLetter('E'), request)).versions).toBe(1);
    await desk.store({ ...company, people: [A, B] });
    expect((await desk.read(order)).contradicted).toBe(false);
  });
});

it('the order summary and the PDF state that the signers were declared in the order and their powers were not checked', async () => {
  const { cnpj } = await usual();
  const declared = declaredOrder({ ana: {} }, 1, {
    areaId: 'JUR01',
    requester: { type: 'company', document: cnpj },
  });
  const order = await desk.orderFor(cnpj, declared);
  expect(order.presentation).toMatchObject({ signable: true, signersDeclared: true });
  expect(order.presentation.details[0]).toContain('declarados na própria ordem');
  expect((await desk.orderFor(cnpj)).presentation.signersDeclared).toBe(false);
  if (!hasPoppler) return;
  const page = await firstPage(order);
  expect(page).toContain('Declarados na ordem, sem conferência de poderes');
  expect(page).not.toContain('Conferência de poderes para assinatura');
});

describe('an order whose borrower has signed', () => {
  const signedByBorrower = async () => {
    const borrower = await attorneyOnly();
    const guarantor = await desk.company([A], [rule({ diretor: 1 })]);
    const guarantors = [{ type: 'company', document: guarantor.cnpj }];
    const order = await desk.orderFor(borrower.cnpj, { guarantors });
    await notified(desk, order.orderKey, 'signature_requested', 2);
    await desk.sign(order, 'P');
    return { borrower, guarantor, order };
  };

  it('keeps the order open when the borrower loses its quorum after signing, and lets the guarantor complete it', async () => {
    const { borrower, order } = await signedByBorrower();
    await desk.store({ ...borrower, people: [] });
    expect((await desk.post(order, 'revalidate')).body).toMatchObject(held('no_quorum'));
    expect((await desk.sign(order, 'A')).signingState).toBe('signed');
  });

  it("reminds a person who has already signed if they later become the guarantor's signer", async () => {
    const { guarantor, order } = await signedByBorrower();
    await desk.store({ ...guarantor, people: [p('P', 'diretor')] });
    await skipPause(desk, order.orderKey);
    expect((await desk.post(order, 'remind')).status).toBe(200);
    const sent = await notified(desk, order.orderKey, 'signature_requested', 3);
    expect(sent.at(-1)?.destinatario.nome).toBe('P');
  });
});
