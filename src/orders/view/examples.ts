import { decisionExample, inputExample } from '../../quorum/quorum.ts';

/**
 * OpenAPI examples for orders, based on the README's order for a sandbox company. A test validates each
 * example against its schema.
 */
const orderKey = 'ord_01M81PDKKEBBWBKYMFH9KZJZRH';
const requester = { type: 'company' as const, document: '12ABC34501DE35' };
const signers = decisionExample.indispensable;
const names = ['Ana Souza', 'Bruno Lima'];
const certificate = 'eyJhbGciOiJFZERTQSIsImtpZCI6IjEifQ.eyJvcmRlcktleSI6Im9yZF8xIn0.c2lnbmF0dXJl';

export const newOrderExample = {
  areaId: 'CRD01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 12_500_000,
  requester,
};

export const draftExample = {
  ...newOrderExample,
  orderKey,
  contractId: null,
  state: 'deciding' as const,
  status: 'draft' as const,
  verdict: null,
  failureReason: null,
  waiting: null,
  guarantors: [],
  createdAt: '2026-11-22T12:00:00.000Z',
  decideBy: '2026-11-25T12:00:00.000Z',
  decidedAt: null,
  archivedAt: null,
};

export const summaryExample = {
  ...draftExample,
  requester: { ...requester, name: 'Ararim Alimentos S.A.' },
  outdated: false,
  hold: null,
  contradicted: false,
  combinations: 1,
  progress: {
    signed: [],
    needed: 2,
    missing: [signers.map((id, index) => ({ id, name: names[index] ?? null }))],
    missingText: 'Ana Souza e Bruno Lima',
  },
  createdBy: { id: 'ana', name: 'Ana Moreira' },
  state: 'awaiting_signatures' as const,
  updatedAt: '2026-11-22T12:00:00.080Z',
  status: 'completed' as const,
  signingState: 'awaiting_signatures' as const,
  verdict: 'quorum' as const,
  decidedAt: '2026-11-22T12:00:00.080Z',
};

const headline = 'Ana Souza e Bruno Lima assinam em conjunto';
const rule = 'A regra pede 2 pessoas do grupo Diretoria, em conjunto.';

const partyExample = {
  ...requester,
  name: 'Ararim Alimentos S.A.',
  role: 'requester' as const,
  verdict: 'quorum' as const,
  failureReason: null,
  people: signers.map((id, index) => ({
    id,
    document: ['52998224725', '11144477735'][index] ?? '',
    name: names[index] ?? null,
    email: 'a***@example.com',
    phone: null,
    status: 'eligible' as const,
    reasons: [],
    reserved: false,
    enabled: true,
    signer: true,
    groups: ['Diretoria'],
    impediments: [],
  })),
  combinations: [[...signers]],
  combinationsTotal: 1,
  remedies: [],
  doubts: [],
  presentation: {
    verdict: 'quorum' as const,
    role: 'Requisitante',
    headline,
    rule,
    details: [],
    combinations: [{ people: [...signers], text: 'Ana Souza e Bruno Lima, em conjunto' }],
    combinationsTotal: 1,
    people: signers.map((id, index) => ({
      id,
      name: names[index] ?? '',
      capacity: 'Diretoria',
      standing: 'signs' as const,
      notes: ['Assina em conjunto'],
    })),
    remedies: [],
    reviews: [],
    lastValidDay: null,
    validity: null,
  },
  input: inputExample,
  decision: decisionExample,
  explanation: 'HÁ QUÓRUM: este ato pode ser assinado pela combinação de pessoas indicada abaixo.',
  certificate,
};

export const orderExample = {
  ...summaryExample,
  presentation: {
    tone: 'good' as const,
    label: 'Com quórum, aguarda assinaturas',
    headline: 'Com quórum: 2 assinam em conjunto',
    details: [rule, `${headline}.`],
    signable: true,
    signersDeclared: false,
    lastValidDay: null,
  },
  signing: {
    state: 'awaiting_signatures' as const,
    deadline: null,
    endedAt: null,
    withdrawal: null,
    outdated: false,
    hold: null,
    contradictedAt: null,
    sufficient: false,
    signatures: [],
    missing: [{ party: 0, anyOf: [[...signers]] }],
    otherDecisions: [],
  },
  remindable: true,
  metadata: {},
  certificate,
  parties: [partyExample],
  evidence: [
    { partner: 'powers', receivedAt: '2026-11-22T12:00:00.030Z', sha256: '0123456789abcdef'.repeat(4) },
  ],
  notifications: signers.map((person, index) => ({
    person,
    name: names[index] ?? null,
    template: 'signature_requested' as const,
    channel: 'email',
    sentAt: '2026-11-22T12:00:00.110Z',
    status: 'delivered' as const,
    statusAt: '2026-11-22T12:01:02.000Z',
  })),
  timeline: [
    { type: 'order_created', at: '2026-11-22T12:00:00.000Z', by: 'area-CRD01', name: null, detail: {} },
    {
      type: 'decided',
      at: '2026-11-22T12:00:00.080Z',
      by: 'lastro',
      name: null,
      detail: { verdict: 'quorum' },
    },
  ],
};

export const messagesExample = {
  messages: [
    {
      type: 'envelope.quorum_decided' as const,
      id: 'msg_01M81PDKNT2V6W0Q4S8Y1Z3X5C',
      orderKey,
      areaId: 'CRD01',
      verdict: 'quorum' as const,
      failureReason: null,
      reasons: [],
      parties: [
        {
          ...requester,
          role: 'requester' as const,
          verdict: 'quorum' as const,
          reasons: [],
          failureReason: null,
          people: partyExample.people.map(
            ({ email: _1, phone: _2, status: _3, groups: _4, impediments: _5, ...told }) => told,
          ),
          combinations: [[...signers]],
          combinationsTotal: 1,
        },
      ],
      certificate,
      decidedAt: '2026-11-22T12:00:00.080Z',
    },
  ],
  next: '73412-18',
};
