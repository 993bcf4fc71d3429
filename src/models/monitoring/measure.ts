import { isDeepStrictEqual } from 'node:util';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { groupsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { asRival, withFeaturesOf } from '../features/rivals.ts';
import { bandsOfCells, compareScores } from '../scorecard/compare.ts';
import { ks, peopleOf, sum, totalOf } from '../scorecard/counts.ts';
import type { Artefact } from '../training/artefact.ts';
import { comparisonCells, newestMaturedSql } from '../training/evaluation.ts';
import {
  gatherPeople,
  type PeopleDeps,
  people,
  type TrainingAsOf,
  undatedMonth,
} from '../training/people.ts';
import { dateSql } from '../training/periods.ts';
import { type Scores, scoresOf } from '../training/scores.ts';
import { alertsOf } from './alerts.ts';
import { driftOf, firstUnseenMonth, type Watched } from './drift.ts';
import { figuresOf, type ScoredPeople } from './figures.ts';
import { portfolioAlerts } from './portfolio-alerts.ts';
import type { Report, Side } from './report.ts';

/**
 * Counts applicants by the value of the SQL expression `key`, and within each value by score and repayment
 * outcome.
 */
const countBy = async (
  { session }: PeopleDeps,
  key: string,
  { score, isFresh }: Scores,
  where = 'true',
): Promise<Map<string | null, ScoredPeople[]>> => {
  const rows = await allRows(
    session.connection,
    `SELECT CAST(${key} AS VARCHAR) AS chave, ${score} AS pontos, _aprovada AS aprovada, _resultado AS resultado,
       ${isFresh} AS nova, _peso AS peso, count(*) AS pessoas, coalesce(sum(_valor), 0) AS valor,
       coalesce(sum(_retorno), 0) AS retorno
     FROM ${people} WHERE ${where} GROUP BY ALL ORDER BY ALL`,
  );
  const found = new Map<string | null, ScoredPeople[]>();
  for (const row of rows) {
    const name = row['chave'] as string | null;
    const some = found.get(name) ?? [];
    found.set(name, some);
    some.push({
      score: Number(row['pontos']),
      isApproved: row['aprovada'] === true,
      outcome: row['resultado'] as ScoredPeople['outcome'],
      isFresh: row['nova'] === true,
      people: Number(row['pessoas']),
      weight: Number(row['peso']),
      amount: Number(row['valor']),
      result: Number(row['retorno']),
    });
  }
  return found;
};

const compareVersions = async (
  deps: PeopleDeps,
  champion: Artefact,
  challenger: Artefact,
): Promise<Report['comparison']> => {
  const cells = await comparisonCells(deps, champion, challenger);
  const compared = compareScores(cells);
  if (!compared) return null;
  const side = (which: 0 | 1, { approve }: Artefact): Side => {
    const bands = bandsOfCells(cells, which);
    const approved = totalOf(bands.filter(({ score }) => score >= approve.from));
    const count = peopleOf(approved);
    return {
      auc: compared.auc[which],
      ks: ks(bands) ?? 0,
      approvalRate: count / peopleOf(totalOf(bands)),
      defaultRate: count === 0 ? null : approved.bad / count,
    };
  };
  return {
    people: sum(cells.map(({ weight }) => weight)),
    champion: side(0, champion),
    challenger: side(1, challenger),
    error: compared.error,
  };
};

/** The definition, as-of date and snapshots that a version was trained with. */
type Provenance = { readonly declaration: ModelDeclaration; readonly moment: TrainingAsOf };

/**
 * Loads today's applicants into the DuckDB session. In a data set without dates, rows added since the
 * snapshots that the champion was trained on count as applications of this month.
 */
const gatherCurrent = async (
  deps: PeopleDeps,
  now: Provenance,
  trained: Provenance,
  options: Parameters<typeof gatherPeople>[3],
): Promise<void> => {
  const { connection } = deps.session;
  await gatherPeople(deps, now.declaration, now.moment, options);
  const [row] = await allRows(connection, `SELECT max(_mes) = ${undatedMonth} AS sem_data FROM ${people}`);
  if (row?.['sem_data'] !== true || isDeepStrictEqual(now.moment.snapshots, trained.moment.snapshots)) return;
  await connection.run(`CREATE OR REPLACE TABLE atuais AS FROM ${people}`);
  await gatherPeople(deps, trained.declaration, trained.moment, { ...options, rivals: [] });
  await connection.run(`UPDATE atuais SET _mes = date_trunc('month', ${dateSql(now.moment.asOf)}) WHERE _chave NOT IN (SELECT _chave FROM ${people});
    DROP TABLE ${people}; ALTER TABLE atuais RENAME TO ${people}`);
};

/** Measures the champion, and any challenger, on the lake's applications as of a given day. */
export const measure = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  {
    champion,
    challenger,
    moment,
    trained,
  }: { champion: Watched; trained: Provenance; challenger?: Artefact | undefined; moment: TrainingAsOf },
  signal?: AbortSignal,
): Promise<{ report: Report; scores: Scores }> => {
  const { artefact } = champion;
  const features = withFeaturesOf(declaration.features ?? [], artefact);
  const rival = challenger && asRival(challenger, { features });
  await gatherCurrent(deps, { declaration: { ...declaration, features }, moment }, trained, {
    rivals: rival ? [artefact, rival] : [artefact],
    algorithm: artefact.algorithm ?? 1,
    signal,
  });
  const { asOf } = moment;
  const { score, isFresh, card } = await scoresOf(deps, artefact);
  // Applicants whose outcome had not matured at training time also count as out of sample.
  const scores = {
    score,
    card,
    isFresh: artefact.onnx ? isFresh : `(${isFresh} OR _mes >= ${firstUnseenMonth(champion)})`,
  };
  const months = await countBy(deps, '_mes', scores, `_mes > ${undatedMonth}`);
  const hasContracts = declaration.contracts !== undefined;
  const refusals = await allRows(
    deps.session.connection,
    `SELECT 1 FROM ${people} WHERE NOT _aprovada LIMIT 1`,
  );
  const hasApprovals = hasContracts || refusals.length > 0;
  const recorded = { hasContracts, hasApprovals };

  const figures = [...months].map(([month, some]) => ({
    month: month ?? '',
    ...figuresOf(some, artefact, recorded),
  }));
  const groups: Report['groups'] = [];
  for (const group of groupsOf(declaration)) {
    for (const [value, some] of await countBy(deps, quoteName(group), scores, newestMaturedSql))
      groups.push({ group, value, ...figuresOf(some, artefact, recorded) });
  }
  const drift = await driftOf(
    deps,
    champion,
    `(FROM ${people} WHERE _mes > ${dateSql(asOf)} - INTERVAL 3 MONTH)`,
  );
  const comparison = rival ? await compareVersions(deps, artefact, rival) : null;
  const alerts = [...alertsOf(figures, drift), ...portfolioAlerts(figures, asOf)];
  return { scores, report: { asOf, hasApprovals, alerts, figures, drift, groups, comparison } };
};
