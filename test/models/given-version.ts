import type { Pool } from 'pg';
import giro from '../../examples/models/giro-pj.ts';
import type { ModelDeclaration } from '../../src/models/definition/declaration.ts';
import { modelKit } from '../../src/models/definition/define.ts';
import { type Artefact, writeArtefact } from '../../src/models/training/artefact.ts';
import type { Evaluation } from '../../src/models/training/evaluation.ts';
import { storeVersion, type Version } from '../../src/models/versions/versions.ts';
import { runUnderLease } from '../../src/platform/jobs/runs.ts';
import { transaction } from '../../src/platform/postgres/pool.ts';

const bin = (upTo: number | null, points: number) => ({ upTo, points, good: 1, bad: 1, woe: 0 });
const missing = { missing: true as const, points: 0, good: 0, bad: 0, woe: 0 };
const variable = (name: string, bins: readonly ReturnType<typeof bin>[]) => ({
  variable: name,
  kind: 'number' as const,
  weight: -1,
  value: 1,
  bins: [...bins, missing],
});

/** A small scorecard in which late payments and high limit usage lose points. */
export const smallArtefact: Artefact = {
  format: 1,
  model: 'giro',
  area: 'CRD01',
  months: 6,
  approve: { from: 560, explore: 0.1, exploreUpToCents: 1_000_00 },
  variables: {
    atrasos: { reason: 'Atrasos nos últimos 12 meses', source: 'bureau' },
    uso: { reason: 'Uso do limite', source: 'conta' },
  },
  card: {
    base: 560,
    characteristics: [
      variable('atrasos', [bin(0, 20), bin(null, -74)]),
      variable('uso', [bin(0.5, 12), bin(null, -41)]),
    ],
  },
  calibration: { intercept: 10, slope: -0.02, people: 1_000 },
  population: { scores: [], bins: {} },
};

export const smallEvaluation: Evaluation = {
  people: 20_000,
  bad: 900,
  unripe: 0,
  auc: 0.7,
  aucError: 0.01,
  ks: 0.4,
  cutOffs: [],
  recent: null,
  unexplained: [],
  left: {},
  blind: false,
};

/** Stores a fixed model version without training. */
export const givenVersion = (
  pool: Pool,
  change: Partial<Artefact> = {},
  objections: readonly string[] = [],
  declared: Partial<ModelDeclaration> = {},
): Promise<Version> => {
  const artefact = { ...smallArtefact, ...change };
  const declaration = { ...giro(modelKit), name: artefact.model, area: artefact.area, ...declared };
  const fitted = { artefact, ...writeArtefact(artefact), evaluation: smallEvaluation };
  const run = { kind: 'model_train', subject: artefact.model, source: 'test' };
  return runUnderLease({ pool, clock: () => new Date() }, run, ({ runId, at }) =>
    transaction(pool, async (tx) => {
      const moment = { asOf: '2026-09-01', snapshots: {} };
      const kept = { declaration, moment, fitted, objections, runId, by: 'test', at };
      return (await storeVersion(tx, kept)).version;
    }),
  );
};
