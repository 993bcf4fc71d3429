/**
 * Synthetic customers with dated events and credit bureau reports, and a credit model whose features are
 * computed from them.
 */
import { cpfOf } from '../../sandbox/documents.ts';
import { seeded } from './applicants.ts';

export const draw = seeded(9);
const hourMs = 3_600_000;
export const dayMs = 86_400_000;
export const iso = (ms: number): string => new Date(ms).toISOString();
export const dayOf = (ms: number): string => iso(ms - 3 * hourMs).slice(0, 10);
export const punctuated = (cpf: string): string => cpf.replace(/(...)(...)(...)(..)/, '$1.$2.$3-$4');
// Application times that include midnight in São Paulo and a time just after midnight UTC, to test day
// boundaries.
export const instants = [
  '2025-01-31T22:00:00-03:00',
  '2025-02-01T00:00:00-03:00',
  '2025-02-10T12:00:00-03:00',
].map(Date.parse);
export const customers = Array.from({ length: 2_400 }, (_, id) => {
  const [risk, at] = [draw(), instants[id % 3]];
  const events = Array.from({ length: Math.floor(6 * draw()) }, () => ({
    quando: at + Math.round((draw() - 0.8) * 24 * 12) * hourMs,
    tipo: draw() < 0.7 ? 'atraso' : 'pago',
    valor: Math.round(draw() * 1e4) / 100,
  }));
  const late = events.filter(({ quando, tipo }) => quando <= at && tipo === 'atraso').length;
  const mau = draw() < 1 / (1 + Math.exp(3.6 - 3 * risk - 0.6 * late));
  const reports = [
    {
      referencia: dayOf(at - 20 * dayMs),
      chegada: dayOf(at - Math.floor(draw() * 19) * dayMs),
      nota: Math.round(900 - 600 * risk),
    },
    // This credit bureau report is dated the day before the application but arrived after the customer
    // defaulted, so using it would leak the outcome.
    { referencia: dayOf(at - dayMs), chegada: dayOf(at + 100 * dayMs), nota: mau ? 100 : 950 },
  ];
  return { id, cpf: cpfOf(id * 7_919 + 1_000), at, mau, events, reports };
});

/** A reference implementation of the features, written from the documentation. */
export const expected = ({ events, reports }: (typeof customers)[number], at: number) => {
  const [known] = reports
    .filter(({ chegada }) => chegada < dayOf(at))
    .sort((one, next) => next.referencia.localeCompare(one.referencia));
  const recent = events.filter(({ quando }) => quando <= at && dayOf(quando) >= dayOf(at - 7 * dayMs));
  return {
    nota: known && known.referencia >= dayOf(at - 30 * dayMs) ? known.nota : null,
    atrasos: recent.filter(({ tipo }) => tipo === 'atraso').length,
    total: recent.reduce((sum, { valor }) => sum + Math.round(valor * 100), 0) / 100,
  };
};

export const bureau = {
  table: 'c.bureau',
  key: 'cpf',
  knownAt: 'chegada',
  eventAt: 'referencia',
  maxAgeDays: 30,
  values: { nota: { latest: 'nota' } },
};
export const events = {
  table: 'c.eventos',
  key: 'doc',
  knownAt: 'quando',
  values: {
    atrasos: { aggregate: 'count', days: 7, where: { tipo: 'atraso' } },
    total: { aggregate: 'sum', column: 'valor', days: 7 },
  },
};
export const variable = { kind: 'number', reason: 'Dado', source: 'x' };
export const model = {
  name: 'pf',
  about: 'x',
  area: 'CRD01',
  months: 3,
  applications:
    'SELECT id AS proposta_id, quando AS data_proposta, cpf, mau AS inadimplente FROM c.propostas',
  customer: 'cpf',
  features: [bureau, events],
  variables: { nota: variable, atrasos: variable, total: variable },
  approve: { maxProbability: 0.3 },
};
