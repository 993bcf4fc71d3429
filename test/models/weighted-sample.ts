import { applicants } from './applicants.ts';

/** Applicants with a sampling weight, `peso`, which `weightOf` gives from the outcome and the position. */
export const weightedSample = (weightOf: (mau: number, at: number) => number, count = 3_000) =>
  applicants(count, { shift: 0.7 }).map(({ renda, atrasos, vinculo, mau }, id) => ({
    id,
    renda,
    atrasos,
    vinculo: vinculo || 'outro',
    regiao: id % 3 === 0 ? 'norte' : 'sul',
    mau,
    peso: weightOf(mau, id),
  }));

/** A definition over the columns of `weightedSample`. With manual `bins`, no test of significance chooses the bins. */
export const sampleModel = (name: string, applications: string, { bins = true } = {}) => {
  const variable = (kind: string, edges: unknown[]) => ({
    kind,
    reason: 'x',
    source: 'x',
    ...(bins && { bins: edges }),
  });
  return {
    name,
    about: 'x',
    area: 'CRD01',
    applications,
    months: 12,
    groups: ['regiao'],
    variables: {
      atrasos: variable('number', [0, 2]),
      renda: variable('number', [2_000, 4_000, 7_000]),
      vinculo: variable('category', [['autonomo', 'outro'], ['clt'], ['servidor']]),
    },
    approve: { maxProbability: 0.1 },
  };
};

export const sampleColumns = 'renda, atrasos, vinculo, regiao, mau = 1 AS inadimplente';
