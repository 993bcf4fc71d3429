import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { asRival } from '../features/rivals.ts';
import { bandsOfCells, type Comparison, compareScores } from '../scorecard/compare.ts';
import { type Band, peopleOf, totalOf } from '../scorecard/counts.ts';
import type { Artefact } from '../training/artefact.ts';
import { type Distribution, readRecentDistribution } from '../training/distribution.ts';
import { type Backtest, backtest, comparisonCells } from '../training/evaluation.ts';
import type { PeopleDeps } from '../training/people.ts';
import { scoresOf } from '../training/scores.ts';
import { countSwaps, type SwapCounts, withSides } from '../training/swap-counts.ts';
import { loadTrained, type TrainedVersion, type Version } from '../versions/versions.ts';
import { gatherForBoth } from './gather-both.ts';
import { type TrainingRows, unseenRows } from './unseen-rows.ts';

/** A comparison of two model versions on the applicants that the later one was evaluated on. */
export type Pairing = {
  /** The AUC comparison, or null if the newest matured months lack good or bad outcomes. */
  readonly ranking: Comparison | null;
  /** The weighted outcomes behind `ranking`. Absent in comparisons stored before release 0.9. */
  readonly outcomes?: Band;
  readonly backtests: readonly [Backtest | null, Backtest | null];
  /** Absent in comparisons stored before release 0.6. */
  readonly trainingRows?: TrainingRows;
  /** Absent in comparisons stored before release 0.10. Monitoring keeps the challenger's up to date. */
  readonly recent?: RecentScores;
  /** Absent in comparisons stored before release 0.12. */
  readonly swaps?: SwapCounts;
};

/** The same recent applications, as each of two versions scores them. */
export type RecentScores = readonly [Distribution, Distribution];

/** What the preview of a promotion needs. */
export type Preview = Required<Pick<Pairing, 'recent' | 'swaps'>>;

export const scoreRecent = async (deps: PeopleDeps, first: Artefact, second: Artefact): Promise<Preview> => {
  const one = { artefact: first, scores: await scoresOf(deps, first) };
  const other = { artefact: second, scores: await scoresOf(deps, second) };

  return {
    recent: [
      await readRecentDistribution(deps, first, one.scores),
      await readRecentDistribution(deps, second, other.scores),
    ],
    swaps: await countSwaps(deps, one, other),
  };
};

/**
 * Compares two model versions on the applicants in the DuckDB session, which were loaded for the later
 * version.
 */
export const pairVersions = async (
  deps: PeopleDeps,
  earlier: TrainedVersion,
  later: TrainedVersion,
  signal?: AbortSignal,
): Promise<Pairing> => {
  const rival = asRival(earlier.artefact, later.declaration);
  const { isUnseen, trainingRows } = await unseenRows(deps, earlier, later, signal);

  const from = later.artefact.periods?.backtestFrom;
  const cells = await comparisonCells(deps, rival, later.artefact, isUnseen);
  return {
    ranking: compareScores(cells) ?? null,
    outcomes: totalOf(bandsOfCells(cells, 0)),
    backtests: [await backtest(deps, rival, from), await backtest(deps, later.artefact, from)],
    trainingRows,
    ...(await scoreRecent(deps, rival, later.artefact)),
  };
};

export const storePairing = async (
  db: Db,
  model: string,
  [earlier, later]: readonly [number, number],
  pairing: Pairing,
): Promise<void> => {
  await db.query(
    'INSERT INTO model_comparisons (model, earlier, later, result) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING',
    [model, earlier, later, JSON.stringify(pairing)],
  );
};

const reversedPreview = ({ recent, swaps }: Partial<Preview>): Partial<Preview> => ({
  ...(recent && { recent: [recent[1], recent[0]] }),
  ...(swaps && { swaps: withSides(swaps, [1, 0]) }),
});

/** Replaces the recent applications of two versions' comparison, unless it has later ones. */
export const storeRecentScores = async (
  db: Db,
  model: string,
  [first, second]: readonly [number, number],
  preview: Preview,
): Promise<void> => {
  await db.query(
    `UPDATE model_comparisons SET result = result || $4::jsonb
     WHERE model = $1 AND earlier = $2 AND later = $3 AND coalesce(result #>> '{recent,0,to}', '') <= $5`,
    [
      model,
      Math.min(first, second),
      Math.max(first, second),
      JSON.stringify(first < second ? preview : reversedPreview(preview)),
      preview.recent[0].to ?? '',
    ],
  );
};

const reversed = ({ ranking, backtests, ...rest }: Pairing): Pairing => ({
  ...rest,
  ...reversedPreview(rest),
  ranking: ranking && { ...ranking, auc: [ranking.auc[1], ranking.auc[0]], difference: -ranking.difference },
  backtests: [backtests[1], backtests[0]],
});

/** Reads the stored comparison of two versions, with the figures of `first` before those of `second`. */
export const readPairing = async (
  db: Db,
  model: string,
  first: number,
  second: number,
): Promise<Pairing | undefined> => {
  const { rows } = await db.query<{ result: Pairing }>(
    'SELECT result FROM model_comparisons WHERE model = $1 AND earlier = $2 AND later = $3',
    [model, Math.min(first, second), Math.max(first, second)],
  );
  const pairing = rows[0]?.result;
  return pairing && first > second ? reversed(pairing) : pairing;
};

export const aucComparisonSchema = z.object({
  champion: z.int(),
  championAuc: z.number(),
  auc: z.number(),
  error: z.number().describe('The standard error of the difference.'),
  loans: z
    .number()
    .optional()
    .describe('The weighted number of loans compared. A stored comparison may lack it.'),
  defaults: z.number().optional(),
});

export type AucComparison = z.output<typeof aucComparisonSchema>;

/** A version's AUC and the champion's on the same loans. Null if they are one version, or were not compared. */
export const readAucComparison = async (
  db: Db,
  { model, number }: Pick<Version, 'model' | 'number'>,
  champion: number | undefined,
): Promise<AucComparison | null> => {
  if (champion === undefined) {
    return null;
  }

  const { ranking, outcomes } = (await readPairing(db, model, champion, number)) ?? {};
  if (!ranking) {
    return null;
  }

  const sample = outcomes && { loans: peopleOf(outcomes), defaults: outcomes.bad };
  return { champion, championAuc: ranking.auc[0], auc: ranking.auc[1], error: ranking.error, ...sample };
};

/**
 * Compares two stored versions on the later one's snapshots, and stores the result.
 * @throws ExpectedError if the snapshots lack a variable of the earlier version
 */
export const compareStored = async (
  deps: PeopleDeps & { readonly pool: Db },
  one: Version,
  other: Version,
  signal?: AbortSignal,
): Promise<void> => {
  const [earlier, later] = one.number < other.number ? [one, other] : [other, one];
  const { model } = later;
  const before = await loadTrained(deps.pool, model, earlier.number);
  const after = await loadTrained(deps.pool, model, later.number);

  await gatherForBoth(deps, before, after, { signal });
  const pairing = await pairVersions(deps, before, after, signal);
  await storePairing(deps.pool, model, [earlier.number, later.number], pairing);
};
