import { allRows } from '../../platform/duckdb/session.ts';
import { binDriftOf } from '../monitoring/drift.ts';
import { scorePsi } from '../monitoring/figures.ts';
import type { Drift } from '../monitoring/report.ts';
import type { Artefact } from '../training/artefact.ts';
import { type PeopleDeps, people } from '../training/people.ts';

/** The population stability index (PSI) of a batch's scores, and of each variable. */
export type Stability = {
  /** Null for an empty batch. */
  readonly psi: number | null;
  readonly psiLimit: number;
  readonly drift: readonly Omit<Drift, 'unknown'>[];
};

/** Compares a batch with the applicants of training, as monitoring does. `scored` is a table with `pontuacao`. */
export const stabilityOf = async (
  deps: PeopleDeps,
  artefact: Artefact,
  scored: string,
): Promise<Stability> => {
  const rows = await allRows(
    deps.session.connection,
    `SELECT pontuacao, count(*) AS linhas FROM ${scored} GROUP BY 1`,
  );
  const scores = rows.map((row) => ({ score: Number(row['pontuacao']), people: Number(row['linhas']) }));

  return {
    ...scorePsi(scores, artefact),
    drift: await binDriftOf(deps, artefact, `(SELECT *, 1 AS _amostra FROM ${people})`),
  };
};
