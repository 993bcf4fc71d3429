import { ExpectedError } from '../../platform/errors.ts';
import { sum } from '../../shared/sum.ts';
import { asRival } from '../features/rivals.ts';
import { type Preview, scoreRecent } from '../gate/comparisons.ts';
import { gatherForBoth } from '../gate/gather-both.ts';
import { unseenRows } from '../gate/unseen-rows.ts';
import { bandsOfCells, type Cell, compareScores } from '../scorecard/compare.ts';
import { ks, peopleOf, totalOf } from '../scorecard/counts.ts';
import { comparisonCells } from '../training/evaluation.ts';
import { currentSnapshots, queriesOf } from '../training/people.ts';
import type { TrainDeps } from '../training/train-deps.ts';
import type { TrainedVersion } from '../versions/versions.ts';
import type { Report, Side } from './report.ts';

type Contest = {
  readonly champion: TrainedVersion;
  readonly challenger: TrainedVersion;
  readonly asOf: string;
};

/** Scores today's applications, as the challenger's definition selects them, with both versions. */
const scoreBoth = async (
  deps: TrainDeps,
  { champion, challenger, asOf }: Contest,
  signal: AbortSignal,
): Promise<{ cells: Cell[]; preview: Preview }> => {
  const { declaration, artefact } = challenger;
  await deps.refreshSources(queriesOf(declaration));

  const rival = asRival(champion.artefact, declaration);
  const features = [...(declaration.features ?? []), ...(rival.features ?? [])];
  const moment = { asOf, snapshots: await currentSnapshots(deps, { ...declaration, features }) };
  await gatherForBoth(deps, champion, { ...challenger, moment }, { awaitsDefaults: true, signal });

  const { isUnseen } = await unseenRows(deps, champion, { declaration, moment }, signal);
  return {
    cells: await comparisonCells(deps, rival, artefact, isUnseen),
    preview: await scoreRecent(deps, rival, artefact),
  };
};

const comparisonOf = (cells: readonly Cell[], contest: Contest): Report['comparison'] => {
  const compared = compareScores(cells);
  if (!compared) return null;

  const side = (which: 0 | 1, { artefact }: TrainedVersion): Side => {
    const bands = bandsOfCells(cells, which);
    const approved = totalOf(bands.filter(({ score }) => score >= artefact.approve.from));
    const count = peopleOf(approved);
    return {
      auc: compared.auc[which],
      ks: ks(bands) ?? 0,
      approvalRate: count / peopleOf(totalOf(bands)),
      defaultRate: count === 0 ? null : approved.bad / count,
    };
  };
  return {
    people: Math.round(sum(cells.map(({ weight }) => weight))),
    champion: side(0, contest.champion),
    challenger: side(1, contest.challenger),
    error: compared.error,
  };
};

/**
 * Compares the challenger with the champion on today's applications. `comparison` uses those that neither was trained on,
 * and is null if there are none.
 * @returns undefined if the challenger's definition no longer fits its tables, which must not stop the champion's monitoring
 */
export const compareChallenger = async (
  deps: TrainDeps,
  contest: Contest,
  signal: AbortSignal,
): Promise<{ comparison: Report['comparison']; preview: Preview } | undefined> => {
  const scored = await scoreBoth(deps, contest, signal).catch((error: unknown) => {
    if (error instanceof ExpectedError && !signal.aborted) return undefined;
    throw error;
  });
  return scored && { comparison: comparisonOf(scored.cells, contest), preview: scored.preview };
};
