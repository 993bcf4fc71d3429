import { isDeepStrictEqual } from 'node:util';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { groupsOf } from '../definition/declaration.ts';
import { areDefaultsLate } from '../training/known-defaults.ts';
import { lastDueMonth } from '../training/outcome.ts';
import {
  currentSnapshots,
  gatherPeople,
  newestMaturedSql,
  type PeopleDeps,
  people,
  type TrainingAsOf,
  undatedMonth,
} from '../training/people.ts';
import { dateSql } from '../training/periods.ts';
import { approvalSql } from '../training/referral.ts';
import { type Scores, scoresOf } from '../training/scores.ts';
import { scoringDeclaration, type TrainedVersion } from '../versions/versions.ts';
import { alertsOf, lateOutcomesAlert } from './alerts.ts';
import { afterBaselineSql, firstUnseenMonth, newestDriftOf, scoreDriftOf } from './drift.ts';
import { figuresOf, maturedPartOf, type ScoredPeople } from './figures.ts';
import { oncePerFinding } from './findings.ts';
import { recentMonths } from './recent-months.ts';
import type { Report } from './report.ts';
import { rulesInLake } from './rule-figures.ts';
import { type KeysDeps, keyHashSql, readTrainingKeys } from './training-keys.ts';
import { type DefaultsContext, defaultAlerts } from './vintages/default-alerts.ts';
import { portfolioAlerts } from './vintages/portfolio-alerts.ts';
import { ageFigures } from './vintages/progress.ts';
import { readVintages } from './vintages/vintages.ts';

/**
 * Counts applicants by the value of the SQL expression `key`, and within each value by score and repayment
 * outcome.
 */
export const countBy = async (
  { session }: Pick<PeopleDeps, 'session'>,
  key: string,
  { score, isFresh }: Scores,
  { where, isApproved }: { where: string; isApproved: string },
): Promise<Map<string | null, ScoredPeople[]>> => {
  const rows = await allRows(
    session.connection,
    `SELECT CAST(${key} AS VARCHAR) AS chave, ${score} AS pontos, ${isApproved} AS aprovada, _resultado AS resultado,
       ${isFresh} AS nova, round(_peso / _amostra)::DOUBLE AS peso, sum(_amostra)::DOUBLE AS pessoas,
       sum(_amostra * _amostra)::DOUBLE AS quadrados, coalesce(sum(_valor * _amostra), 0) AS valor,
       coalesce(sum(_retorno * _amostra), 0) AS retorno, count(*) AS linhas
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
      squares: Number(row['quadrados']),
      rows: Number(row['linhas']),
      weight: Number(row['peso']),
      amount: Number(row['valor']),
      result: Number(row['retorno']),
    });
  }
  return found;
};

/**
 * Loads today's applicants into the DuckDB session, with the definition that a version was trained from. In a data set
 * without dates, rows added since its training count as applications of this month.
 * @returns the day up to which loans have matured
 */
const gatherCurrent = async (
  deps: KeysDeps,
  version: TrainedVersion & { readonly number: number },
  now: TrainingAsOf,
  signal?: AbortSignal,
): Promise<string> => {
  const { connection } = deps.session;
  const { artefact, moment: trained } = version;
  const declaration = scoringDeclaration(version);
  const options = { algorithm: artefact.algorithm ?? 1, awaitsDefaults: true, signal };
  const { knownUntil } = await gatherPeople(deps, declaration, now, options);

  const [row] = await allRows(connection, `SELECT max(_mes) = ${undatedMonth} AS sem_data FROM ${people}`);
  if (row?.['sem_data'] !== true || isDeepStrictEqual(now.snapshots, trained.snapshots)) return knownUntil;

  await connection.run(
    `UPDATE ${people} SET _mes = date_trunc('month', ${dateSql(now.asOf)})
     WHERE ${keyHashSql} NOT IN (SELECT unnest(string_split($1, ',')))`,
    [await readTrainingKeys(deps, version.number, version, signal)],
  );
  return knownUntil;
};

/** Returns each month's share of applications for which the SQL condition holds. */
const sharesByMonth = async (
  { session }: PeopleDeps,
  condition: string,
): Promise<Map<string | null, number>> => {
  const rows = await allRows(
    session.connection,
    `SELECT _mes::VARCHAR AS mes, coalesce(sum(_amostra) FILTER (${condition}), 0)::DOUBLE / sum(_amostra)::DOUBLE AS parcela
     FROM ${people} GROUP BY 1`,
  );
  return new Map(rows.map((row) => [String(row['mes']), Number(row['parcela'])]));
};

/** Measures the champion on the lake's applications as of a given day. */
export const measure = async (
  deps: KeysDeps,
  version: TrainedVersion & { readonly number: number },
  { asOf, errors, open }: Pick<DefaultsContext, 'errors' | 'open'> & { readonly asOf: string },
  signal?: AbortSignal,
): Promise<{ report: Omit<Report, 'comparison'>; scores: Scores }> => {
  const { artefact, declaration } = version;
  const champion = { artefact, trainedAsOf: version.moment.asOf };
  const now = { asOf, snapshots: await currentSnapshots(deps, declaration) };
  const knownUntil = await gatherCurrent(deps, version, now, signal);

  const trained = await scoresOf(deps, artefact);
  // Applicants whose outcome had not matured at training time also count as out of sample.
  const isFresh = `(${trained.isFresh} OR _mes >= ${firstUnseenMonth(champion)})`;
  const scores = artefact.onnx ? trained : { ...trained, isFresh };
  const hasContracts = declaration.contracts !== undefined;
  const refusals = await allRows(
    deps.session.connection,
    `SELECT 1 FROM ${people} WHERE NOT _aprovada LIMIT 1`,
  );
  const hasApprovals = hasContracts || refusals.length > 0;
  const isGrantedOnly = hasContracts && refusals.length === 0;

  const { calibration } = artefact;
  // A table that records no refusals always shows 100 %, so the model's own approval is judged instead.
  const isApprovedByModel = approvalSql(artefact, scores);
  const decided = hasApprovals ? undefined : isApprovedByModel;
  const isApproved = decided ?? '_aprovada';
  const months = await countBy(deps, '_mes', scores, { where: `_mes > ${undatedMonth}`, isApproved });
  const vintages = await readVintages(deps, { ...scores, calibration, hasContracts, decided });
  const modelApproval = await sharesByMonth(deps, isApprovedByModel);
  const lastDue = lastDueMonth({ asOf: knownUntil, months: artefact.months });
  const figures = [...months].map(([month, some]) => ({
    month: month ?? '',
    ...figuresOf(some, artefact, { hasContracts }),
    modelApprovalRate: modelApproval.get(month),
    ...(month !== null && month <= lastDue && maturedPartOf(some, artefact)),
    ...ageFigures(vintages, month ?? '', { asOf, knownUntil, months: artefact.months, hasContracts }),
  }));
  const groups: Report['groups'] = [];
  for (const group of groupsOf(declaration)) {
    for (const [value, some] of await countBy(deps, quoteName(group), scores, {
      where: newestMaturedSql,
      isApproved,
    }))
      groups.push({ group, value, ...figuresOf(some, artefact, { hasContracts }) });
  }
  const drift = await newestDriftOf(deps, champion, recentMonths(figures, asOf), asOf);
  const isNewest = `_mes = (SELECT max(_mes) FROM ${people}) AND ${afterBaselineSql(champion, asOf)}`;
  const score = await scoreDriftOf(deps, artefact, scores, isNewest);

  const alerts = oncePerFinding([
    ...(areDefaultsLate(knownUntil, asOf) ? [lateOutcomesAlert(knownUntil)] : []),
    ...alertsOf(figures, drift, { score, open }),
    ...defaultAlerts(vintages, { knownUntil, calibration, errors, open }),
    ...portfolioAlerts(vintages, {
      asOf,
      hasContracts,
      open,
      modelApproval: isGrantedOnly ? modelApproval : undefined,
    }),
  ]);
  const context = {
    asOf,
    measuredCutOff: artefact.approve.from,
    ...(hasContracts && { defaultsKnownUntil: knownUntil }),
    ...(artefact.knockOuts && { knockOuts: await rulesInLake(deps, scores) }),
  };
  return { scores, report: { ...context, hasApprovals, alerts, figures, drift, groups } };
};
