import { type CliContext, withOpened } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { openModelDeps } from '../dependencies.ts';
import { compareStored } from '../gate/comparisons.ts';
import { judge } from '../gate/objections.ts';
import type { WantedCutOff } from '../lifecycle/changes.ts';
import { probabilityOf } from '../scorecard/calibration.ts';
import type { Artefact } from '../training/artefact.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { findVersion, type Version } from '../versions/versions.ts';

/**
 * Compares a version with the current champion, unless a comparison is already stored. If the comparison
 * fails, the promotion gate raises an objection.
 */
export const compareWithChampion = async (context: CliContext, version: Version): Promise<void> => {
  const pool = await context.postgres();
  const { lacksComparison, champion } = await judge(pool, version);
  if (!lacksComparison) return;
  const other = await findVersion(pool, version.model, String(champion));
  try {
    await withOpened(openModelDeps(context), (deps) => compareStored(deps, version, other, context.signal));
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    context.stderr.write(`cannot compare versions ${version.number} and ${champion}: ${error.message}\n`);
  }
};

/** A version's effective cut-off, and the highest probability of default that it approves. */
export type CutOffMeaning = { readonly cutOff: number; readonly maxProbability: number };

const meaningOf = ({ approve, calibration }: Artefact): CutOffMeaning => ({
  cutOff: approve.from,
  maxProbability: probabilityOf(calibration, approve.from),
});

export const cutOffMeaning = async (db: Db, model: string, number: number): Promise<CutOffMeaning> =>
  meaningOf(await loadWithCutOff(db, model, number));

/** A cut-off as `lastro model cut-off` takes it. */
export const statedCutOff = (wanted: WantedCutOff): string =>
  typeof wanted === 'number' ? String(wanted) : `${Number((wanted.probability * 100).toFixed(4))}%`;

export const showCutOff = ({ cutOff, maxProbability }: CutOffMeaning): string =>
  `approves from ${cutOff} points, a default probability of up to ${(maxProbability * 100).toFixed(1)} %`;
