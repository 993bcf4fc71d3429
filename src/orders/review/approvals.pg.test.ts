// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, demo, isDecided, isWaiting, orderOf } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
  pdfOf,
} from '../../../test/services/builders/mandates.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { OrderView } from '../view/view.ts';
import type { reviewQuestions } from './questions.ts';

type Questions = Awaited<ReturnType<typeof reviewQuestions>>;

// As with `lastro up`, stored mandates are consulted first, then the sandbox partners.
let desk: MandatesDesk;
let reviewer: string;
beforeAll(async () => {
  desk = await openMandatesDesk({ PARTNERS_URL: undefined, MANDATES_FIRST: 'true' });
  reviewer = await desk.token('*', 'orders:read orders:review mandates:read');
});
afterAll(() => desk.close());

const questionsOf = async ({ orderKey }: OrderView): Promise<Questions> =>
  (await desk.call<Questions>('GET', `/v1/orders/${orderKey}/review`, { as: reviewer })).body;

const answer = ({ orderKey }: OrderView, settlements: object[], more: object = {}) =>
  desk.call<{ violations: object[] }>('POST', `/v1/orders/${orderKey}/review`, {
    as: reviewer,
    body: { reason: 'Lida a ata do conselho.', evidence: 'Ata de 10/11', settlements, ...more },
  });

const review = async (order: OrderView, settlements: object[], more: object = {}): Promise<OrderView> => {
  const { status, text } = await answer(order, settlements, more);
  expect(status, text).toBe(202);
  return desk.until(order.orderKey, isDecided, { as: reviewer });
};

const placed = async (request: object, place: Desk['place'] = desk.place): Promise<OrderView> =>
  desk.until((await place(request)).orderKey, (order) => isDecided(order) || isWaiting(order));

const attach = async ({ orderKey }: OrderView, text: string): Promise<string> =>
  (
    await desk.upload<{ sha256: string }>(
      `/v1/orders/${orderKey}/review/documents?name=ata.pdf`,
      reviewer,
      pdfOf(text),
    )
  ).body.sha256;

const until = dayInBrazil(new Date(Date.now() + 30 * 86_400_000));
const ofSandbox = (document: string, change: object = {}) =>
  orderOf('joint', { requester: { type: 'company', document }, ...change });

describe('a signer restriction, reported by a partner, that requires board approval', () => {
  const needsBoard = (change: object = {}) => placed(ofSandbox('70000032000172', change));
  const lifted = async (order: OrderView) => {
    const [question] = (await questionsOf(order)).questions;
    if (question?.kind !== 'reservation') throw new Error('expected a reservation');
    return {
      kind: 'reservation',
      party: 0,
      person: question.person.id,
      reservation: question.reservation,
      outcome: 'does_not_apply',
    };
  };

  it('the reviewer of a later order sees the earlier answer to the same question, and its supporting document', async () => {
    const first = await needsBoard();
    const document = await attach(first, 'primeira');
    const settlement = await lifted(first);
    expect((await answer(first, [settlement], { document: 'f'.repeat(64) })).body.violations).toMatchObject([
      { pointer: '/document' },
    ]);
    expect((await review(first, [settlement], { document })).verdict).toBe('quorum');

    const second = await needsBoard();
    expect(await questionsOf(second)).toMatchObject({
      questions: [
        {
          earlier: { settlement, orderKey: first.orderKey, document: { sha256: document, name: 'ata.pdf' } },
        },
      ],
      documents: [{ party: 0, document: { sha256: document } }],
    });
    expect(
      (await desk.call('GET', `/v1/orders/${second.orderKey}/review/documents/${document}`, { as: reviewer }))
        .text,
    ).toContain('primeira');
    const other = await placed(ofSandbox('70000034000161'));
    expect(
      (await desk.call('GET', `/v1/orders/${other.orderKey}/review/documents/${document}`, { as: reviewer }))
        .status,
    ).toBe(404);
  });

  it('reuses a stored review answer within its amount limit, area and validity period, until it is revoked', async () => {
    const first = await needsBoard();
    const document = await attach(first, 'segunda');
    expect(
      (await answer(first, [await lifted(first)], { keep: { until: '2020-01-01' } })).body.violations,
    ).toMatchObject([{ pointer: '/keep/until' }]);
    await review(first, [await lifted(first)], { document, keep: { until } });

    const reused = await needsBoard();
    expect(reused.verdict).toBe('quorum');
    expect(dayInBrazil(new Date(Date.parse(reused.parties[0]?.decision.stableUntil ?? '') - 1))).toBe(until);
    const { rows } = await desk.db.query(
      "SELECT entrada::json->'context'->'approvals' AS used FROM partes WHERE envelope_id = $1",
      [reused.orderKey],
    );
    expect(rows[0].used).toMatchObject([{ reviewer: 'staff-bank', document: { sha256: document } }]);

    expect((await needsBoard({ amountCents: 12_500_001 })).waiting?.reason).toBe('needs_review');
    const as = await desk.token('CRD02', 'orders:read orders:write');
    const foreign = await desk.place(ofSandbox('70000032000172', { areaId: 'CRD02' }), { as });
    expect(
      (await questionsOf(await desk.until(foreign.orderKey, isWaiting, { as }))).questions,
    ).toMatchObject([{ earlier: null }]);

    const revoke = (token: string) =>
      desk.call('POST', `/v1/mandates/approvals/${rows[0].used[0].id}/revoke`, { as: token });
    expect((await revoke(await desk.token('CRD02', 'orders:review'))).status).toBe(404);
    expect((await revoke(reviewer)).status).toBe(200);
    expect((await needsBoard()).waiting?.reason).toBe('needs_review');
  });
});

describe('the two-person rule for stored answers', () => {
  const company = async (n: number): Promise<string> => {
    const people = [{ cpf: cpfNumber(1), name: 'Ana', role: 'Diretor' }];
    const rules = [{ power: '*', needs: ['ata'], signers: [{ diretor: 1 }] }];
    await desk.apply({ companies: [{ cnpj: cnpjNumber(n), name: 'E', people, rules }] });
    return cnpjNumber(n);
  };
  const holds = [{ kind: 'fact', party: 0, fact: 'ata', outcome: 'holds' }];

  it('a stored review answer can be limited to one contract only if the order has a contract id', async () => {
    const order = await placed(ofSandbox(await company(23), { contractId: undefined }));
    expect(
      (await answer(order, holds, { keep: { until, sameContract: true } })).body.violations,
    ).toMatchObject([{ pointer: '/keep/sameContract' }]);
  });

  it('a review answer stored for an order without an amount does not apply to orders with an amount', async () => {
    const cnpj = await company(24);
    const unpriced = { amountCents: null, power: 'open_account' };
    const order = await desk.orderFor(cnpj, unpriced);
    await review(order, holds, { keep: { until } });
    expect((await desk.orderFor(cnpj, unpriced)).verdict).toBe('quorum');
    expect((await desk.orderFor(cnpj, { ...unpriced, amountCents: 1 })).waiting?.reason).toBe('needs_review');
  });

  it('a stored review answer never applies to an order or simulation made by its own reviewer', async () => {
    const request = ofSandbox(await company(20));
    await review(await placed(request), holds, { keep: { until } });
    expect((await placed(request)).verdict).toBe('quorum');
    const as = await desk.token('*', 'orders:read orders:write');
    expect((await placed(request, (body) => desk.place(body, { as }))).waiting?.reason).toBe('needs_review');
    expect((await desk.call('POST', '/v1/orders/simulate', { as, body: request })).body.verdict).toBe(
      'undetermined',
    );
  });

  it.each([
    [900_000, 21],
    [null, 22],
  ])(
    "a stored review answer covers amounts above the reviewed order's only after a second person approves (limit in cents: %s)",
    async (upToCents, n) => {
      const cnpj = await company(n);
      const orderOfCents = (amountCents: number) => placed(ofSandbox(cnpj, { amountCents }));
      const first = await orderOfCents(100_000);
      await review(first, holds, { keep: { until, upToCents } });
      expect((await orderOfCents(100_000)).verdict).toBe('quorum');
      expect((await orderOfCents(100_001)).waiting?.reason).toBe('needs_review');

      const listed = async (as: string) =>
        (await desk.call('GET', '/v1/reviews/ceilings', { as })).body.items.filter(
          ({ orderKey }) => orderKey === first.orderKey,
        );
      const [open] = await listed(reviewer);
      expect(open).toMatchObject({
        reviewedCents: 100_000,
        upToCents,
        answers: [{ party: cnpj, text: 'ata', outcome: 'holds' }],
      });
      const approve = (as: string) =>
        desk.call('POST', `/v1/reviews/ceilings/${open.reviewId}/approve`, { as });
      const foreign = await desk.token('CRD02', 'orders:review');
      expect(await listed(foreign)).toEqual([]);
      expect((await approve(foreign)).status).toBe(404);
      const second = await desk.token('CRD01', 'orders:review');
      expect([(await approve(second)).status, (await approve(second)).status]).toEqual([200, 200]);
      expect(await listed(reviewer)).toEqual([]);
      expect((await orderOfCents(900_000)).verdict).toBe('quorum');

      const { rows } = await desk.db.query(
        "SELECT acao, detalhe::json FROM trilha_auditoria WHERE recurso = $1 AND acao LIKE 'review.%' ORDER BY quando",
        [first.orderKey],
      );
      expect(rows).toMatchObject([
        { acao: 'review.keep', detalhe: { upToCents } },
        { acao: 'review.approve_ceiling' },
      ]);
    },
  );
});

describe('each kind of review question', () => {
  const ana = { cpf: cpfNumber(1), name: 'Ana', role: 'Diretor' };
  const waitingFor = async (n: number, more: object): Promise<[OrderView, Questions['questions']]> => {
    await desk.apply({
      companies: [
        {
          cnpj: cnpjNumber(n),
          name: 'E',
          people: [ana],
          rules: [{ power: '*', signers: [{ diretor: 1 }] }],
          ...more,
        },
      ],
    });
    const order = await desk.orderFor(cnpjNumber(n));
    return [order, (await questionsOf(order)).questions];
  };

  it("shows the text of a partner's rule", async () => {
    expect((await questionsOf(await placed(ofSandbox('70000034000161')))).questions).toMatchObject([
      { kind: 'rule', text: expect.stringMatching(/\w+ \w+/) },
    ]);
  });

  it("reuses a reviewer's interpretation of a stored rule until the rule's text changes", async () => {
    const rules = [{ power: '*', review: true, text: 'Conforme o acordo de sócios.' }];
    const [order, questions] = await waitingFor(1, { rules });
    expect(questions).toMatchObject([
      { kind: 'rule', text: 'Conforme o acordo de sócios.', groups: [{ id: 'diretor', name: 'Diretor' }] },
    ]);
    const alternatives = [{ id: 'a', requires: [{ group: 'diretor', min: 1 }] }];
    await review(order, [{ kind: 'rule', party: 0, rule: 'regra-1', outcome: 'applies', alternatives }], {
      keep: { until },
    });
    expect((await desk.orderFor(cnpjNumber(1))).verdict).toBe('quorum');
    expect((await waitingFor(1, { rules: [{ ...rules[0], text: 'Outro texto.' }] }))[1]).toMatchObject([
      { earlier: null },
    ]);
  });

  it.each([
    ['holds', 'quorum', 2],
    ['does_not_hold', 'no_quorum', 3],
  ])(
    "a reviewer's answer on a fact that a rule requires decides the order, and later ones until it expires (answer: %s, verdict: %s)",
    async (outcome, verdict, n) => {
      const [order, questions] = await waitingFor(n, {
        rules: [{ power: '*', needs: ['ata'], signers: [{ diretor: 1 }] }],
        facts: { ata: 'ata da assembleia' },
      });
      expect(questions).toMatchObject([{ kind: 'fact', fact: 'ata', text: 'ata da assembleia' }]);
      expect(
        (await review(order, [{ kind: 'fact', party: 0, fact: 'ata', outcome }], { keep: { until } }))
          .verdict,
      ).toBe(verdict);
      expect((await desk.orderFor(cnpjNumber(n))).verdict).toBe(verdict);
      await desk.db.query(
        "UPDATE respostas_revisao SET valida_ate = now() - interval '1 second' WHERE envelope_id = $1",
        [order.orderKey],
      );
      expect((await questionsOf(await desk.orderFor(cnpjNumber(n)))).questions).toMatchObject([
        { earlier: null },
      ]);
    },
  );

  it("a review resolves an unconfirmed term of office and a restriction on one of a person's roles", async () => {
    const people = [
      { ...ana, until: '2020-01-01', afterTerm: 'unconfirmed', reservations: ['Só com aval.'] },
      { ...ana, role: 'sócio' },
    ];
    const [order, questions] = await waitingFor(4, { people });
    expect(questions).toMatchObject([
      { kind: 'term', group: { id: 'diretor' } },
      { kind: 'reservation', group: { id: 'diretor' }, text: 'Só com aval.' },
    ]);
    const owner = { party: 0, person: order.parties[0]?.people[0]?.id, group: 'diretor' };
    const settlements = [
      { kind: 'term', ...owner, outcome: 'renewed' },
      { kind: 'reservation', ...owner, reservation: 0, outcome: 'does_not_apply' },
    ];
    expect((await review(order, settlements)).verdict).toBe('quorum');
  });

  it.each([
    ['open', { openAmount: true }, 5],
    ['missing', {}, 6],
  ])(
    'a signer whose restriction a reviewer dismissed may sign an order that states no amount (the amount is %s)',
    async (_, act, n) => {
      const limited = { cpf: cpfNumber(2), name: 'Bia', role: 'Diretor', upTo: '1.00' };
      await waitingFor(n, { people: [{ ...ana, reservations: ['Só com aval.'] }, limited] });
      const order = await desk.orderFor(cnpjNumber(n), { amountCents: null, ...act });
      const [question] = (await questionsOf(order)).questions;
      if (question?.kind !== 'reservation') throw new Error('expected a reservation');
      const owner = { party: 0, person: question.person.id, group: question.group?.id };
      const lifted = { kind: 'reservation', ...owner, reservation: 0, outcome: 'does_not_apply' };
      expect(combinationsOf(await review(order, [lifted]))).toEqual(['Ana']);
    },
  );

  const guaranteedBy = async (n: number, more: object): Promise<[OrderView, object]> => {
    await desk.apply({
      people: [{ cpf: cpfNumber(n), name: 'Fábio', born: '1980-01-01', maritalStatus: 'married', ...more }],
    });
    const order = await placed(
      ofSandbox(demo('joint').company.cnpj, { guarantors: [{ type: 'person', document: cpfNumber(n) }] }),
    );
    const [question] = (await questionsOf(order)).questions;
    if (question?.kind !== 'relative') throw new Error('expected a question about a relative');
    return [order, { party: 1, person: question.person.id, reservation: question.reservation }];
  };
  const spouse = { kind: 'relative', name: 'Gabriela', email: 'gabriela@example.com' };

  it("a guarantor's spouse who has no record in the people system needs a name and an e-mail address from the reviewer, and is asked to sign", async () => {
    const [order, doubt] = await guaranteedBy(10, { spouse: cpfNumber(11) });
    expect((await answer(order, [{ kind: 'reservation', ...doubt, outcome: 'does_not_apply' }])).status).toBe(
      422,
    );
    const decided = await review(order, [{ ...spouse, ...doubt }]);
    expect(combinationsOf(decided, 1)).toEqual(['Fábio + Gabriela']);
    const id = decided.parties[1]?.people.find(({ name }) => name === 'Gabriela')?.id;
    await desk.until(order.orderKey, ({ notifications }) =>
      notifications.some(({ person }) => person === id),
    );
  });

  it("a guarantor's unidentified spouse needs a CPF from the reviewer, and the answer is reused for the next order", async () => {
    const [order, doubt] = await guaranteedBy(12, {});
    expect((await answer(order, [{ ...spouse, ...doubt }])).body.violations).toMatchObject([
      { pointer: '/settlements/0/cpf' },
    ]);
    await review(order, [{ ...spouse, ...doubt, cpf: cpfNumber(13).replace(/(\d\d)$/, '-$1') }], {
      keep: { until },
    });
    const next = await placed(
      ofSandbox(demo('joint').company.cnpj, { guarantors: [{ type: 'person', document: cpfNumber(12) }] }),
    );
    expect(combinationsOf(next, 1)).toEqual(['Fábio + Gabriela']);
    const { rows } = await desk.db.query('SELECT entrada FROM partes WHERE envelope_id = $1 AND parte = 1', [
      next.orderKey,
    ]);
    expect(rows[0].entrada).not.toMatch(new RegExp(`gabriela|${cpfNumber(13)}`, 'i'));
  });
});
