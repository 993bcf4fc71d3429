import { csvOf, seeded } from './applicants.ts';
import type { openModelDesk } from './model-desk.ts';

const dayMs = 86_400_000;
const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** Loads granted loans of 2024 and 2025, with their defaults, and the events of their customers. */
export const loadEditedBook = async ({ load }: Pick<Awaited<ReturnType<typeof openModelDesk>>, 'load'>) => {
  const draw = seeded(7);
  const loans: object[] = [];
  const events: object[] = [];

  for (let id = 1; id <= 3_000; id++) {
    const day = Date.UTC(2024, 0, 1 + Math.floor(draw() * 730));
    const [nota, renda, kind, arrears] = [600, 9_000, 3, 3].map((range) => Math.floor(draw() * range));
    const logOdds = 0.4 - nota / 200 - renda / 4_000 + 0.8 * (kind - 1) + 0.7 * arrears;
    const isBad = draw() < 1 / (1 + Math.exp(-logOdds));

    loans.push({
      proposta_id: `p${id}`,
      data_proposta: dayOf(day),
      cliente: `c${id}`,
      nota: 300 + nota,
      renda: 1_000 + renda,
      vinculo: ['servidor', 'clt', 'autonomo'][kind],
      regiao: id % 2 ? 'sul' : 'norte',
      data_contrato: dayOf(day),
      data_inadimplencia: isBad ? dayOf(day + (30 + (id % 140)) * dayMs) : '',
    });
    for (let at = 0; at <= arrears; at++) {
      events.push({
        cliente: `c${id}`,
        conhecido_em: dayOf(day - 20 * dayMs),
        tipo: at ? 'atraso' : 'pagamento',
      });
    }
  }

  await load('credito.propostas', csvOf(loans), '--readers', 'areas:CRD01');
  await load('credito.eventos', csvOf(events), '--readers', 'areas:CRD01');
};

const base = {
  name: 'pessoal',
  about: 'Crédito pessoal',
  area: 'CRD01',
  applications:
    'SELECT proposta_id, data_proposta, cliente, nota, renda, vinculo, regiao FROM credito.propostas',
  contracts: 'SELECT proposta_id, data_contrato, data_inadimplencia FROM credito.propostas',
  months: 6,
  customer: 'cliente',
  groups: ['regiao'],
  features: [
    {
      table: 'credito.eventos',
      key: 'cliente',
      keyType: 'id',
      knownAt: 'conhecido_em',
      values: { atrasos: { aggregate: 'count', days: 180, where: { tipo: 'atraso' } } },
    },
  ],
  variables: {
    nota: { kind: 'number', reason: 'Nota no bureau', source: 'bureau' },
    renda: { kind: 'number', reason: 'Renda mensal', source: 'proposta' },
    vinculo: { kind: 'category', reason: 'Vínculo', source: 'proposta' },
    atrasos: { kind: 'number', reason: 'Atrasos recentes', source: 'cobrança' },
  },
  approve: { maxProbability: 0.2 },
};

/** Values by their path, such as `approve.explore`. An undefined value removes the field. */
export type Edit = Record<string, unknown>;

/** The definition of a model on that book, after an edit. */
export const definitionWith = (edit: Edit) => {
  const definition = structuredClone(base);
  for (const [path, value] of Object.entries(edit)) {
    const keys = path.split('.');
    const last = keys.pop() ?? '';
    const parent = keys.reduce((object, key) => (object[key] ??= {}), definition);
    parent[last] = value;
  }
  return JSON.parse(JSON.stringify(definition));
};

const newValues: Edit = {
  about: 'Outro texto',
  area: 'CRD02',
  applications: `${base.applications} WHERE renda > 0`,
  contracts: undefined,
  weight: 'peso',
  customer: 'conta',
  months: 5,
  outOfTimeMonths: 2,
  groups: undefined,
  barred: ['cor'],
  promote: 'gate',
  onnx: { file: 'a.onnx', learnedUntil: '2024-06-30' },
  approve: { from: 540 },
  'approve.maxProbability': 0.1,
  'approve.explore': 0.05,
  'approve.maxMissing': 0.3,
  'variables.renda': undefined,
  'variables.sexo': { kind: 'category', reason: 'Sexo', source: 'cadastro', protected: true },
  'variables.nota.kind': 'category',
  'variables.nota.trend': 'falling',
  'variables.nota.special': [300],
  'variables.nota.bins': [450, 600],
  'variables.nota.reason': 'Nota',
  'variables.nota.reasons': { low: 'Nota baixa' },
  'variables.nota.source': 'outro bureau',
  'variables.nota.unknown': 'worst',
  'variables.nota.outOfRange': 'refer',
  'variables.nota.missing': 'sem cadastro',
  'variables.nota.protected': true,
  'variables.nota.justification': 'conhecida antes',
};

const newFeatureValues: Edit = {
  table: 'credito.outros',
  key: 'conta',
  keyType: undefined,
  knownAt: 'em',
  eventAt: 'em',
  maxAgeDays: 120,
  'values.atrasos.days': 90,
  'values.atrasos.where': undefined,
};

/** An ordinary edit or the removal of each field, after the field that a warning must name. */
export const everyEdit: [field: string, edit: Edit][] = [
  ...Object.entries(newValues).map(([path, value]): [string, Edit] => [path, { [path]: value }]),
  ['approve.exploreUpToCents', { 'approve.explore': 0.05, 'approve.exploreUpToCents': 1_000 }],
  ...Object.entries(newFeatureValues).map(([path, value]): [string, Edit] => [
    `features.0.${path}`,
    { [`features.0.${path}`]: value },
  ]),
];
