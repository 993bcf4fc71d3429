// @module-tag slow
// @module-tag extended
import { hash } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Bank, openBank } from '../../../test/guarantees/bank.ts';
import { isDecided } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { hasPoppler, pagesOf } from '../../../test/services/builders/presented.ts';
import { contractPdf, signPdf } from '../../../test/services/builders/signed-pdfs.ts';
import { inDays } from '../../../test/services/builders/signing-authority.ts';
import { orderText } from '../../entry/order/text.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { markAffectedOrders } from '../store/affected-orders.ts';
import type { OrderView } from '../view/view.ts';

const daysAgo = (days: number): string => dayInBrazil(new Date(Date.now() - days * 86_400_000));
const director = (n: number, term = {}) => ({
  cpf: cpfNumber(n),
  name: `Pessoa ${n}`,
  role: 'diretor',
  ...term,
});

let bank: Bank;
beforeAll(async () => {
  bank = await openBank();
});
afterAll(() => bank.close());

/** Places an order for a new company of three directors, any two of whom sign. `term` is the first one's. */
const newOrder = async (term = {}) => {
  const cnpj = cnpjNumber(bank.next());
  const rules = [{ power: '*', signers: [{ diretor: 2 }] }];
  const store = (people: object[]) =>
    bank.desk.apply({ companies: [{ cnpj, name: 'Aurora', people, rules }] });
  await store([director(1, term), director(2), director(3)]);
  // Otherwise the worker could take the new company for a change to the order.
  await markAffectedOrders(bank.desk.db);

  const { orderKey } = await bank.post('/v1/orders', bank.system, {
    areaId: 'JUR01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents: 100_000,
    requester: { type: 'company', document: cnpj },
  });
  const path = `/v1/orders/${orderKey}`;
  const until = (test: (order: OrderView) => boolean) => bank.desk.until(orderKey, test, { as: bank.system });
  await until(isDecided);

  const sign = async (signedOn: string, signers = [1, 2]): Promise<OrderView> => {
    const signatures = signers.map((n) => ({ document: cpfNumber(n), signedOn }));
    return (await bank.call('POST', `${path}/signatures`, bank.author, { signatures })).body;
  };
  const answer = ({ signing }: OrderView, outcome: string, as = bank.approver) =>
    bank.call('POST', `${path}/review`, as, {
      reason: 'Conferida a data do reconhecimento de firma.',
      evidence: 'Selo do cartório.',
      settlements: signing?.hold?.questions.map(({ party, fact }) => ({
        kind: 'fact',
        party,
        fact,
        outcome,
      })),
    });
  const acceptPdf = async (days: number): Promise<OrderView> => {
    const pdf = [1, 2].reduce(
      (file, n) => signPdf(file, bank.authority.person(`PESSOA ${n}`, cpfNumber(n)), { at: inDays(-days) }),
      contractPdf([`CONTRATO ${cnpj}`]),
    );
    await bank.desk.upload(`${path}/signed-document`, bank.author, pdf);
    return bank.post(`${path}/signed-documents/${hash('sha256', pdf)}/accept`, bank.approver, {
      reason: 'Conferido.',
    });
  };
  return { path, store, until, sign, answer, acceptPdf };
};

const reasonOf = ({ signing }: OrderView) =>
  signing?.signatures.find(({ document }) => document === cpfNumber(1))?.reason;

it.for([0, 9])(
  'paper signed %i days before the order counts once, and the receipt has its day',
  async (days) => {
    const { path, sign } = await newOrder();
    const signedOn = daysAgo(days);

    await sign(signedOn);
    const order = await sign(signedOn);
    const { signing, createdAt, presentation } = order;
    const day = signedOn.split('-').reverse().join('/');

    const signature = { signedOn, onPaper: true, counts: true };
    expect(signing).toMatchObject({ state: 'signed', signatures: [signature, signature] });
    expect(Date.parse(signing?.endedAt ?? '')).toBeGreaterThanOrEqual(Date.parse(createdAt));
    expect(presentation.details).toEqual([
      `A última assinatura é de ${day}.`,
      expect.stringContaining('ficou registrado que as assinaturas bastam'),
    ]);
    expect(orderText(order)).toContain(`  ${day}  Pessoa 1  on paper`);
    if (!hasPoppler) return;
    const response = await fetch(`${bank.desk.url}${path}/document`, {
      headers: { authorization: `Bearer ${bank.system}` },
    });
    const [page] = pagesOf(Buffer.from(await response.arrayBuffer()));
    for (const text of [
      `em papel, em ${day}.`,
      `A última assinatura é de ${day}.`,
      'Forma Assinatura em papel',
    ])
      expect(page).toContain(text);
    expect(page).not.toContain('completaram o quórum');
  },
);

it.for([{ from: daysAgo(8) }, { until: daysAgo(10) }])(
  'a signature on a day outside the term of office does not count (%#)',
  async (term) => {
    const order = await (await newOrder(term)).sign(daysAgo(9));

    expect([order.signingState, order.signing?.hold, reasonOf(order)]).toEqual([
      'awaiting_signatures',
      null,
      'no_power',
    ]);
  },
);

it('if the term has ended since, a person other than the recorder confirms the day, in one review', async () => {
  const { sign, answer, until } = await newOrder({ until: daysAgo(9) });
  const held = await sign(daysAgo(9));
  expect([held.signing?.hold?.reason, reasonOf(held)]).toEqual(['needs_review', 'unconfirmed']);

  expect((await answer(held, 'holds', bank.author)).text).toContain('second-person-required');
  await answer(held, 'holds');

  expect(reasonOf(await until(({ signingState }) => signingState === 'signed'))).toBeNull();
});

it('the signature of a director who was removed that day does not count if the reviewer denies it', async () => {
  const { store, sign, answer, until } = await newOrder();
  await store([director(2), director(3)]);
  const held = await sign(daysAgo(0));
  expect(reasonOf(held)).toBe('unconfirmed');

  await answer(held, 'does_not_hold');

  const order = await until((one) => reasonOf(one) !== 'unconfirmed');
  expect([order.signingState, reasonOf(order)]).toEqual(['awaiting_signatures', 'no_power']);
});

it('a day in the future, or with a mistyped year, is refused', async () => {
  const { sign } = await newOrder();

  for (const day of [daysAgo(-2), daysAgo(3_650)])
    expect(await sign(day)).toMatchObject({ violations: [{ pointer: '/signatures/0/signedOn' }, {}] });
});

it('another day for the same signer corrects the first, and the powers of the new day decide', async () => {
  const { sign } = await newOrder({ from: daysAgo(8) });
  expect(reasonOf(await sign(daysAgo(5), [1]))).toBeNull();

  const { signing, timeline } = await sign(daysAgo(9), [1]);

  expect(signing?.signatures).toMatchObject([{ signedOn: daysAgo(9), reason: 'no_power' }]);
  expect(timeline.filter(({ type }) => type === 'signature_corrected')).toMatchObject([
    { by: 'ana', detail: { from: daysAgo(5), to: daysAgo(9) } },
  ]);
});

it('a corrected day keeps its scan, and the audit trail has both days but not the signer', async () => {
  const { path, sign } = await newOrder();
  const scan = contractPdf(['PAPEL']);
  const [paper, from, to] = [hash('sha256', scan), daysAgo(5), daysAgo(6)];
  await bank.desk.upload(`${path}/papers?name=papel.pdf`, bank.author, scan);
  await bank.post(`${path}/signatures`, bank.author, {
    signatures: [{ document: cpfNumber(1), signedOn: from, paper }],
  });

  const { orderKey, signing, timeline } = await sign(to, [1]);

  const person = signing?.signatures[0]?.person;
  expect((await bank.call('GET', `${path}/papers`, bank.author)).body).toMatchObject({
    items: [{ signers: [person] }],
  });
  expect(timeline.find(({ type }) => type === 'signature_corrected')?.detail).toEqual({ from, to, person });
  const { rows } = await bank.desk.db.query(
    `SELECT detalhe::json FROM trilha_auditoria WHERE recurso = $1 AND acao LIKE 'order.signature%' ORDER BY sequencia`,
    [orderKey],
  );
  expect(rows.map(({ detalhe }) => detalhe)).toEqual([
    { count: 1, files: [paper], days: [from] },
    { from, to },
    { count: 1, files: [paper], days: [to] },
  ]);
});

it('a corrected day ends the review of the mistyped one', async () => {
  const { sign } = await newOrder({ until: daysAgo(9) });
  expect((await sign(daysAgo(9), [1])).signing?.hold?.reason).toBe('needs_review');

  expect((await sign(daysAgo(2), [1])).signing).toMatchObject({
    hold: null,
    signatures: [{ reason: 'no_power' }],
  });
});

it('a signed order refuses another day for a signer, and keeps the recorded one', async () => {
  const { sign } = await newOrder();
  await sign(daysAgo(5));

  expect(await sign(daysAgo(4), [1])).toMatchObject({ status: 409, reason: 'signed' });

  expect((await sign(daysAgo(5))).signing?.signatures).toMatchObject([{ counts: true }, { counts: true }]);
});

it('an accepted digital signature from before the order is judged by the powers of its day', async () => {
  expect((await (await newOrder()).acceptPdf(9)).signingState).toBe('signed');
  expect(reasonOf(await (await newOrder({ from: daysAgo(8) })).acceptPdf(9))).toBe('no_power');
});

it("if the term has ended since an early digital signature, a person other than the file's sender confirms its day", async () => {
  const { acceptPdf, answer, until } = await newOrder({ until: daysAgo(8) });
  const held = await acceptPdf(9);
  expect([held.signing?.hold?.reason, reasonOf(held)]).toEqual(['needs_review', 'unconfirmed']);

  expect((await answer(held, 'holds', bank.author)).text).toContain('second-person-required');
  await answer(held, 'holds');

  expect(reasonOf(await until(({ signingState }) => signingState === 'signed'))).toBeNull();
});
