import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { sum } from '../../shared/sum.ts';
import { divergence, divergenceLimit } from '../scorecard/counts.ts';
import { type Characteristic, namedCategories } from '../scorecard/scorecard.ts';
import { withSpellings } from '../scorecard/spelling.ts';
import type { Artefact } from '../training/artefact.ts';
import { type PeopleDeps, people, undatedMonth } from '../training/people.ts';
import { dateSql } from '../training/periods.ts';
import { countBins, effectiveSizeOf, inPeriodSql } from '../training/population.ts';
import type { Scores } from '../training/scores.ts';
import { psiWarningThreshold, scorePsi } from './figures.ts';
import { minDecisions } from './live-alerts.ts';
import type { Drift, MonthFigures } from './report.ts';

/** From about this many applications, chance alone rarely gives a variable a PSI of 0.1. */
export const enoughApplications = 200;

export type Watched = {
  readonly artefact: Artefact;
  /** The as-of date of the version's training. */
  readonly trainedAsOf: string;
};

/** Returns SQL for the first month whose applications had no matured outcome when the version was trained. */
export const firstUnseenMonth = ({ artefact, trainedAsOf }: Watched): string =>
  `date_trunc('month', ${dateSql(trainedAsOf)} - INTERVAL ${artefact.months} MONTH)`;

/** A SQL condition for the applications of a version's baseline. */
export const inBaselineSql = (watched: Watched): string => {
  const { period } = watched.artefact.population;
  return period ? inPeriodSql(period) : `_mes < ${firstUnseenMonth(watched)}`;
};

/**
 * A SQL condition for the applications that drift is judged on. Those of the baseline are left out, or a shift just
 * before training would be reported for a version that already reflects it. An earlier day is judged as it was.
 */
export const afterBaselineSql = ({ artefact }: Watched, asOf: string): string => {
  const until = artefact.population.period?.until;
  return until !== undefined && until <= asOf ? `_dia > ${dateSql(until)}` : `_mes > ${undatedMonth}`;
};

/**
 * The share of rows whose category occurred neither in the training months nor in the baseline. The bin of rare categories would hide
 * them.
 */
const newCategoryShare = async (
  { session }: Pick<PeopleDeps, 'session'>,
  watched: Watched,
  characteristic: Characteristic,
  relation: string,
): Promise<number> => {
  const { variable, spellings = [] } = characteristic;
  const column = quoteName(variable);
  const named = namedCategories(characteristic);
  named.push(
    ...spellings
      .filter(([, category]) => category === null || named.includes(category))
      .map(([text]) => text),
  );
  const [row] = await allRows(
    session.connection,
    `SELECT sum(_amostra)::DOUBLE / (SELECT sum(_amostra) FROM ${relation}) AS novas FROM ${relation}
     WHERE ${column} IS NOT NULL AND NOT list_contains([${named.map(quoteText).join(', ')}]::VARCHAR[], ${column})
       AND ${column} NOT IN (SELECT ${column} FROM ${people} WHERE ${column} IS NOT NULL
         AND (_mes < ${firstUnseenMonth(watched)} OR ${inBaselineSql(watched)}))`,
  );
  return Number(row?.['novas']);
};

/** Compares each variable's bins in `relation` with those of training. `card` must have the relation's spellings. */
export const binDriftOf = async (
  deps: Pick<PeopleDeps, 'session'>,
  { card, population, variables }: Artefact,
  relation: string,
): Promise<Omit<Drift, 'unknown'>[]> => {
  const counts = await countBins(deps, card, relation);
  const size = await effectiveSizeOf(deps, relation);

  const found: Omit<Drift, 'unknown'>[] = [];
  for (const { variable } of card.characteristics) {
    const now = counts.get(variable) ?? [];
    const before = now.map((_, at) => population.bins[variable]?.[at] ?? 0);
    const [total, totalBefore] = [sum(now), sum(before)];
    if (total === 0 || totalBefore === 0) continue;
    const [missing, missingBefore] = [now.at(-2) ?? 0, before.at(-2) ?? 0];
    found.push({
      variable,
      reason: variables[variable]?.reason ?? variable,
      psi: divergence(before, now) ?? 0,
      psiLimit: Math.max(
        psiWarningThreshold,
        divergenceLimit(now.length, population.size ?? totalBefore, size),
      ),
      missing: missing / total,
      missingBefore: missingBefore / totalBefore,
      missingPsi: divergence([missingBefore, totalBefore - missingBefore], [missing, total - missing]) ?? 0,
    });
  }
  return found;
};

/** Compares each variable of the rows of `relation` with the version's baseline. */
export const driftOf = async (
  deps: Pick<PeopleDeps, 'session'>,
  watched: Watched,
  relation: string,
): Promise<Drift[]> => {
  const card = await withSpellings(deps.session.connection, watched.artefact.card, relation);

  const found: Drift[] = [];
  for (const drift of await binDriftOf(deps, { ...watched.artefact, card }, relation)) {
    const category = card.characteristics.find(
      ({ variable, kind }) => variable === drift.variable && kind === 'category',
    );
    found.push({
      ...drift,
      unknown: category ? await newCategoryShare(deps, watched, category, relation) : 0,
    });
  }
  return found;
};

/** The PSI of the scores of the applications that meet a SQL condition. */
export const scoreDriftOf = async (
  { session }: Pick<PeopleDeps, 'session'>,
  artefact: Artefact,
  { score }: Scores,
  where: string,
): Promise<ReturnType<typeof scorePsi>> => {
  const rows = await allRows(
    session.connection,
    `SELECT (${score})::INTEGER AS score, sum(_amostra)::DOUBLE AS people, sum(_amostra * _amostra)::DOUBLE AS squares
     FROM ${people} WHERE ${where} GROUP BY 1`,
  );
  return scorePsi(rows as { score: number; people: number; squares: number }[], artefact);
};

/**
 * Measures each variable's drift in the newest of `months` (oldest first). A small month is pooled with as few earlier ones
 * as give enough applications, except for a variable that has already shifted beyond chance, which pooling would dilute.
 */
export const newestDriftOf = async (
  deps: Pick<PeopleDeps, 'session'>,
  watched: Watched,
  months: readonly Pick<MonthFigures, 'month'>[],
  asOf: string,
): Promise<Drift[]> => {
  const found = new Map<string, Drift>();

  const lastKnown = watched.artefact.population.period?.until ?? '';
  const judged = months.filter(({ month }) => lastKnown > asOf || month.slice(0, 7) >= lastKnown.slice(0, 7));

  for (const [at, { month }] of [...judged.entries()].reverse()) {
    const relation = `(FROM ${people} WHERE _mes >= ${dateSql(month)} AND ${afterBaselineSql(watched, asOf)})`;
    const [row] = await allRows(
      deps.session.connection,
      `SELECT sum(_amostra)::DOUBLE AS total FROM ${relation}`,
    );
    const applications = Number(row?.['total']);
    if (applications < minDecisions && at > 0) continue;

    const pooling = at < judged.length - 1 && { pooledSince: month };
    for (const drift of await driftOf(deps, watched, relation)) {
      const newer = found.get(drift.variable);
      if (!newer || newer.psi <= newer.psiLimit) found.set(drift.variable, { ...drift, ...pooling });
    }
    if (applications >= enoughApplications) break;
  }

  return [...found.values()];
};
