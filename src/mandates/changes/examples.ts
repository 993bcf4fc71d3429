import { mergeRows } from '../analysis/merge.ts';
import type { CompanyView } from '../view/schema.ts';
import type { ChangeSummary, ChangeView, Preview } from './schema.ts';

/** Examples for the API's documentation. */

const at = '2026-11-22T15:00:00.000Z';
const cnpj = '11222333000181';
const name = 'Padaria Aurora Ltda';
const anyAct = { power: null, channel: null, product: null, amount: { from: 0, upTo: null } };

export const companyExample = {
  cnpj,
  name,
  people: [{ cpf: '90000030163', name: 'Helena Prado', role: 'diretor' }],
  rules: [{ power: '*', allow: [{ diretor: 1 }] }],
};

export const documentExample = {
  sha256: '9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08',
  name: 'contrato-social.pdf',
  mediaType: 'application/pdf',
  size: 48_213,
  uploadedBy: 'Ana Moreira',
  byClient: false,
  uploadedAt: at,
};

const inForce = { state: 'in_force', from: null, until: null, revokedAt: null } as const;

const signingExample: CompanyView['signing'] = [
  {
    ...anyAct,
    outcome: 'quorum',
    combinations: [['Helena Prado']],
    total: 1,
    conditional: [],
    needs: [],
    subjectTo: [],
  },
];

export const companyViewExample: CompanyView = {
  version: 1,
  day: '2026-11-22',
  reading: 'stored',
  isBeforeRecord: false,
  record: companyExample,
  states: { people: [inForce], instruments: [], rules: [inForce], approvals: [] },
  names: {},
  signing: signingExample,
  mergedSigning: mergeRows(signingExample),
  isWhole: true,
  lapses: [],
  facts: [],
  keptAnswers: [],
  documents: [documentExample],
  history: [],
  pendingChanges: [],
  orders: [],
};

export const companyEntryExample = { cnpj, name, version: 1, changedAt: at };

export const searchExample = {
  companies: [{ ...companyEntryExample, standing: 'active', vacantRoles: [], quorumUntil: null }],
  people: [],
  pending: [],
};

export const previewExample: Preview = {
  kind: 'companies',
  key: cnpj,
  name,
  basedOn: 0,
  differences: [
    { section: 'people', before: null, after: { cpf: '90000030163', name: 'Helena Prado', role: 'diretor' } },
  ],
  names: { '90000030163': 'Helena Prado' },
  comparedWith: 'stored',
  parameters: [],
  needsOutsideApprover: false,
  namedPowers: [],
  departures: [],
  gains: ['Helena Prado'],
  loses: [],
  losesCosigner: [],
  acts: [{ ...anyAct, from: null, ifApproved: false, gained: [['Helena Prado']], lost: [] }],
  isWhole: true,
  findings: [],
  represents: [],
};

export const changeSummaryExample: ChangeSummary = {
  id: 'chg_01KAPZ3V9W7H2M5T8QXR4C6DNE',
  status: 'pending',
  subjects: [name],
  reason: 'Contrato social de 10/11/2026.',
  isCorrection: false,
  author: { id: 'ana.operadora', name: 'Ana Moreira' },
  owner: { id: 'ana.operadora', name: 'Ana Moreira' },
  contributors: [],
  proposedAt: at,
  decidedBy: null,
  decidedAt: null,
  note: null,
};

export const changeExample: ChangeView = {
  ...changeSummaryExample,
  document: null,
  digest: documentExample.sha256,
  isOutdated: false,
  names: {},
  records: [previewExample],
  openOrders: { total: 0, items: [] },
  affectedOrders: { total: 0, items: [], isWhole: true },
  correctedOrders: { total: 0, items: [], isWhole: true },
  correction: null,
  resubmits: null,
  resubmittedAs: null,
};
