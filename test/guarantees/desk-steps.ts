import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import { dayInBrazil } from '../../src/shared/brazil-time.ts';
import { eventually, isDecided, isWaiting } from '../services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { contractPdf, signPdf } from '../services/builders/signed-pdfs.ts';
import type { Bank, Request, Step } from './bank.ts';

const director = { cpf: cpfNumber(1), name: 'Dora Reis', role: 'diretor' };
const newcomer = { cpf: cpfNumber(2), name: 'Nuno Sales', role: 'diretor' };
const alone = { power: '*', signers: [{ diretor: 1 }] };
const together = { power: '*', signers: [{ diretor: 2 }] };

/**
 * Stores a new company's record. The returned `store` function applies the record again with some fields
 * replaced, as an administrator would.
 */
const newCompany = async ({ desk, next }: Bank, fields: object = {}) => {
  const record = { cnpj: cnpjNumber(next()), name: 'Empresa', people: [director], rules: [alone], ...fields };
  const store = (change: object) => desk.apply({ companies: [{ ...record, ...change }] });
  await store({});
  return { record, cnpj: record.cnpj, store };
};

const orderOf = (cnpj: string, change: object = {}) => ({
  areaId: 'JUR01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 100_000,
  requester: { type: 'company', document: cnpj },
  ...change,
});

const hasQuorum = async (bank: Bank, order: object, as = bank.system): Promise<boolean> =>
  (await bank.call('POST', '/v1/orders/simulate', as, order)).body.verdict === 'quorum';

const settled = ({ desk, system }: Bank, orderKey: string) =>
  desk.until(orderKey, (order) => isDecided(order) || isWaiting(order), { as: system });

const place = async (bank: Bank, cnpj: string, as: string): Promise<string> =>
  (await settled(bank, (await bank.post('/v1/orders', as, orderOf(cnpj))).orderKey)).orderKey;

const propose = async (bank: Bank, records: object): Promise<Pick<Request, 'shown' | 'approve'>> => {
  const { id } = await bank.post('/v1/mandates/changes', bank.author, { records, reason: 'Ata de eleição.' });
  const { digest, records: shown } = await bank.get(`/v1/mandates/changes/${id}`, bank.approver);
  return { shown, approve: (as) => bank.call('POST', `/v1/mandates/changes/${id}/approve`, as, { digest }) };
};

const mandateSteps: Step[] = [
  {
    name: "a change of a company's mandate",
    operationId: 'approveMandateChange',
    request: async (bank) => {
      const { record, cnpj, store } = await newCompany(bank, { rules: [{ ...alone, upTo: '10.00' }] });
      const changed = { ...record, name: 'Nova', people: [newcomer], rules: [alone] };
      return {
        ...(await propose(bank, { companies: [changed] })),
        changes: [
          {
            gains: [newcomer.name],
            loses: [director.name],
            differences: [
              { before: { name: 'Empresa' }, after: { name: 'Nova' } },
              { section: 'people', before: null, after: newcomer },
              { section: 'people', before: director, after: null },
              {
                section: 'rules',
                before: { upTo: '10.00' },
                after: expect.toSatisfy((rule) => isDeepStrictEqual(rule, alone)),
              },
            ],
          },
        ],
        isInEffect: () => hasQuorum(bank, orderOf(cnpj)),
        alter: () => store({ name: 'Outra' }),
      };
    },
  },
  {
    name: "a board's approval on record",
    operationId: 'approveMandateChange',
    request: async (bank) => {
      const { record, cnpj, store } = await newCompany(bank, { rules: [{ ...alone, needs: ['conselho'] }] });
      const approval = { fact: 'conselho', upTo: '5000.00' };
      return {
        ...(await propose(bank, { companies: [{ ...record, approvals: [approval] }] })),
        changes: [{ differences: [{ section: 'approvals', before: null, after: approval }] }],
        isInEffect: () => hasQuorum(bank, orderOf(cnpj)),
        alter: () => store({ people: [newcomer] }),
      };
    },
  },
  {
    name: 'an imported spreadsheet',
    operationId: 'approveMandateChange',
    request: async (bank) => {
      const { cnpj, store } = await newCompany(bank, { rules: [together] });
      const sheet = `CNPJ;CPF;Nome;Cargo\n${cnpj};${newcomer.cpf};${newcomer.name};diretor`;
      const path = '/v1/mandates/sheets?name=a.csv';
      const { body } = await bank.desk.upload<{ records: object }>(path, bank.author, sheet);
      return {
        ...(await propose(bank, body.records)),
        changes: [{ gains: expect.arrayContaining([newcomer.name]), differences: [{ after: newcomer }] }],
        isInEffect: () => hasQuorum(bank, orderOf(cnpj)),
        alter: () => store({ name: 'Outra' }),
      };
    },
  },
  {
    name: "a change of an individual's record",
    operationId: 'approveMandateChange',
    request: async (bank) => {
      const person = { cpf: cpfNumber(100 + bank.next()), name: 'Ivo Lins', born: '1980-01-01' };
      const { cnpj } = await newCompany(bank, {
        people: [{ ...director, cpf: person.cpf, name: person.name }],
      });
      await bank.desk.apply({ people: [{ ...person, deceased: true }] });
      return {
        ...(await propose(bank, { people: [{ ...person, deceased: false }] })),
        changes: [
          {
            represents: ['Empresa'],
            differences: [{ before: { deceased: true }, after: { deceased: false } }],
          },
        ],
        isInEffect: () => hasQuorum(bank, orderOf(cnpj)),
        alter: () => bank.desk.apply({ people: [{ ...person, capacity: 'represented' }] }),
      };
    },
  },
  {
    name: 'a change that loosens an area',
    operationId: 'approveMandateChange',
    gain: 'refused',
    request: async (bank) => {
      const { cnpj } = await newCompany(bank);
      const area = { id: `ARE${10 + bank.next()}`, name: 'Área', notify: false, maxAmount: '10.00' };
      await bank.desk.apply({ areas: [area] });
      return {
        ...(await propose(bank, { areas: [{ ...area, maxAmount: '5000.00' }] })),
        changes: [{ parameters: [{ name: 'maxAmount', before: '10.00', after: '5000.00', loosens: true }] }],
        isInEffect: () => hasQuorum(bank, orderOf(cnpj, { areaId: area.id })),
        alter: () => bank.desk.apply({ areas: [{ ...area, name: 'Outra' }] }),
        beneficiary: await bank.person('caio', { scope: 'mandates:approve', areas: [area.id] }),
      };
    },
  },
  {
    name: 'a change of the catalog of powers',
    operationId: 'approveMandateChange',
    request: async (bank) => {
      const power = { key: `power_${bank.next()}`, name: 'Poder', hasAmount: true };
      await bank.desk.apply({ powers: [power] });
      const stored = async () => (await bank.get('/v1/mandates/catalog', bank.system)).powers;
      return {
        ...(await propose(bank, { powers: [{ ...power, name: 'Novo' }] })),
        changes: [{ differences: [{ before: { name: 'Poder' }, after: { name: 'Novo' } }] }],
        isInEffect: async () => JSON.stringify(await stored()).includes(`"${power.key}","name":"Novo"`),
        alter: () => bank.desk.apply({ powers: [{ ...power, hasAmount: false }] }),
      };
    },
  },
];

const until = dayInBrazil(new Date(Date.now() + 30 * 86_400_000));
const grounds = { reason: 'Lida a ata do conselho.', evidence: 'Ata 12' };

/**
 * Places an order as the author. It waits for a reviewer to confirm that the company's board has approved.
 */
const waitingOrder = async (bank: Bank, more: object = {}) => {
  const text = 'aprovação do conselho';
  const fields = { rules: [{ ...alone, needs: ['ata'] }], facts: { ata: text } };
  const { cnpj, store } = await newCompany(bank, fields);
  const orderKey = await place(bank, cnpj, bank.author);
  const path = `/v1/orders/${orderKey}/review`;
  const { questions, digest } = await bank.get(path, bank.approver);
  const settlements = [{ kind: 'fact', party: 0, fact: 'ata', outcome: 'holds' }];
  return {
    cnpj,
    orderKey,
    shown: questions,
    changes: [{ kind: 'fact', text }],
    approve: async (as: string) => {
      const reply = await bank.call('POST', path, as, { ...grounds, settlements, digest, ...more });
      // After an accepted review, the order is either decided or has new review questions. Either way, the
      // digest of its review questions changes.
      const isAnswered = async () => (await bank.get(path, as)).digest !== digest || undefined;
      if (reply.status === 202) await eventually('the order to be decided again', isAnswered);
      return reply;
    },
    alter: () => store({ facts: { ata: 'aprovação da assembleia' } }),
  };
};

type Doubt = {
  /**
   * Returns fields for a company's record that make its orders need a review. `text` is the free-text clause
   * that the reviewer must interpret.
   */
  readonly fields: (text: string) => object;
  readonly answer: (question: { rule?: string; person?: { id: string } }) => object;
  readonly shown: object;
};

/**
 * Builds a test of second-person approval in which a reviewer answers a question on an order of R$ 1,000, and
 * asks to reuse the answer for later orders of up to R$ 9,000.
 */
const ceilingStep = (name: string, { fields, answer, shown }: Doubt): Step => ({
  name,
  operationId: 'approveReviewCeiling',
  gain: 'excluded',
  request: async (bank) => {
    const text = 'Conforme o acordo de sócios.';
    const { cnpj, store } = await newCompany(bank, fields(text));
    const orderKey = await place(bank, cnpj, bank.system);
    const path = `/v1/orders/${orderKey}/review`;
    const [question] = (await bank.get(path, bank.author)).questions;
    const settlements = [{ party: 0, ...answer(question) }];
    await bank.post(path, bank.author, { ...grounds, settlements, keep: { until, upToCents: 900_000 } });
    await bank.desk.until(orderKey, isDecided, { as: bank.system });
    const { items } = await bank.get('/v1/reviews/ceilings', bank.approver);
    const ceiling = items.find((item: { orderKey: string }) => item.orderKey === orderKey);
    return {
      shown: ceiling,
      changes: {
        ...grounds,
        areaId: 'JUR01',
        contractId: null,
        reviewedCents: 100_000,
        upToCents: 900_000,
        validTo: expect.any(String),
        answers: [{ party: cnpj, power: 'sign_credit_contract', text, ...shown }],
      },
      approve: (as) => bank.call('POST', `/v1/reviews/ceilings/${ceiling.reviewId}/approve`, as),
      isInEffect: (as) => hasQuorum(bank, orderOf(cnpj, { amountCents: 900_000 }), as),
      alter: () => store(fields('Outro texto.')),
    };
  },
});

/** The author sends a signed PDF to an order, which `creator` placed. */
const documentStep = (
  name: string,
  action: 'confirm' | 'accept',
  creator: 'author' | 'system' = 'author',
): Step => ({
  name,
  operationId: `${action}SignedDocument`,
  request: async (bank) => {
    const isDoubted = action === 'accept';
    const found = isDoubted ? { doubts: [{ code: 'weak_algorithm' }] } : { status: 'valid' };
    const body = isDoubted ? { reason: 'Conferido.' } : undefined;

    const { cnpj } = await newCompany(bank);
    const path = `/v1/orders/${await place(bank, cnpj, bank[creator])}`;
    const signer = bank.authority.person('DORA REIS', director.cpf);
    const upload = async (text: string): Promise<string> => {
      const pdf = signPdf(contractPdf([`${text} ${cnpj}`]), signer, {
        digest: isDoubted ? 'sha1' : 'sha256',
      });
      await bank.desk.upload(`${path}/signed-document`, bank.author, pdf);
      return hash('sha256', pdf);
    };
    const listed = async () => (await bank.get(`${path}/signed-documents`, bank.approver)).items;
    const sha256 = await upload('CONTRATO');
    let other = '';
    return {
      shown: await listed(),
      changes: [{ sha256, otherOrders: [], check: { signatures: [{ cpf: director.cpf, ...found }] } }],
      approve: (as) => bank.call('POST', `${path}/signed-documents/${sha256}/${action}`, as, body),
      isInEffect: async () => (await bank.get(path, bank.system)).signingState === 'signed',
      alter: async () => {
        other = await upload('OUTRO');
      },
      isAlteredInEffect: async () =>
        (await listed()).find((file: { sha256: string }) => file.sha256 === other).match !== 'unconfirmed',
    };
  },
});

const orderSteps: Step[] = [
  {
    name: 'the review of an order',
    operationId: 'reviewOrder',
    request: async (bank) => {
      const order = await waitingOrder(bank);
      const path = `/v1/orders/${order.orderKey}`;
      return {
        ...order,
        isInEffect: async () => (await settled(bank, order.orderKey)).verdict === 'quorum',
        // A background job applies a mandate change to open orders. If the review is processed before that
        // job, the job puts the order on hold.
        isAlteredInEffect: async () => {
          const asksAgain = async () => JSON.stringify(await bank.get(`${path}/review`, bank.approver));
          await expect.poll(asksAgain).toContain('aprovação da assembleia');
          return !isWaiting(await bank.get(path, bank.system));
        },
      };
    },
  },
  {
    name: 'an answer that is kept for later orders',
    operationId: 'reviewOrder',
    gain: 'excluded',
    request: async (bank) => {
      const order = await waitingOrder(bank, { keep: { until } });
      return { ...order, isInEffect: (as = bank.author) => hasQuorum(bank, orderOf(order.cnpj), as) };
    },
  },
  {
    name: "the confirmation of a guarantor's details, kept for later orders",
    operationId: 'reviewOrder',
    gain: 'excluded',
    request: async (bank) => {
      const { cnpj } = await newCompany(bank);
      const document = cpfNumber(1_000 + bank.next());
      const spouse = { document: cpfNumber(900), name: 'Eva Lins', email: 'eva@example.com' };
      const details = {
        document,
        name: 'Ivo Lins',
        birthDate: '1970-03-15',
        maritalStatus: 'married',
        spouse,
      };
      const order = () =>
        orderOf(cnpj, { guarantors: [{ type: 'person', document }], guarantorDetails: [details] });

      const { orderKey } = await settled(
        bank,
        (await bank.post('/v1/orders', bank.author, order())).orderKey,
      );
      const path = `/v1/orders/${orderKey}/review`;
      const { questions, digest } = await bank.get(path, bank.approver);
      const settlements = [{ kind: 'fact', party: 1, fact: questions[0].fact, outcome: 'holds' }];
      const review = {
        reason: 'Conferido com a certidão.',
        evidence: 'Certidão',
        settlements,
        digest,
        keep: { until },
      };

      return {
        shown: questions,
        changes: [{ declared: details }],
        approve: (as) => bank.call('POST', path, as, review),
        isInEffect: (as = bank.author) => hasQuorum(bank, order(), as),
        alter: async () => Object.assign(spouse, { email: 'outra@example.com' }),
      };
    },
  },
  ceilingStep('a higher ceiling for the reading of a rule', {
    fields: (text) => ({ rules: [{ power: '*', review: true, text }] }),
    answer: ({ rule }) => ({
      kind: 'rule',
      rule,
      outcome: 'applies',
      alternatives: [{ id: 'a', requires: [{ group: 'diretor', min: 1 }] }],
    }),
    shown: { outcome: 'applies', alternatives: [{ requires: [{ group: 'diretor', min: 1 }] }] },
  }),
  ceilingStep('a higher ceiling for a lifted reservation', {
    fields: (text) => ({ people: [{ ...director, reservations: [text] }] }),
    answer: ({ person }) => ({
      kind: 'reservation',
      person: person?.id,
      reservation: 0,
      outcome: 'does_not_apply',
    }),
    shown: { outcome: 'does_not_apply', person: director.name },
  }),
  documentStep("the confirmation of a signed PDF as an order's contract", 'confirm'),
  documentStep('the acceptance of a signature that is in doubt', 'accept'),
  documentStep("the acceptance of a file that a person sent to a system's order", 'accept', 'system'),
];

export const deskSteps: readonly Step[] = [...mandateSteps, ...orderSteps];
