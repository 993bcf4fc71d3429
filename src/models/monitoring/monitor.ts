import { commit } from '../../lake/lake.ts';
import { runUnderLease } from '../../platform/jobs/runs.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { notifyArea } from '../events.ts';
import { storeRecentScores } from '../gate/comparisons.ts';
import { baselineDistribution, readRecentDistribution } from '../training/distribution.ts';
import { queriesOf } from '../training/people.ts';
import type { Scores } from '../training/scores.ts';
import { countSwaps, type SwapCounts } from '../training/swap-counts.ts';
import type { TrainDeps } from '../training/train-deps.ts';
import { readValidation } from '../training/validation.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { currentRoles } from '../versions/roles.ts';
import { findVersion, listVersions, loadTrained, type TrainedVersion } from '../versions/versions.ts';
import { withOneDrift } from './alerts.ts';
import { compareChallenger } from './challenger.ts';
import { currentReports } from './current-reports.ts';
import { completeKeyErasures } from './erase-training-keys.ts';
import { isSameFinding, withEscalations, withTitles } from './findings.ts';
import { measureLive } from './live.ts';
import { liveAlerts } from './live-alerts.ts';
import { measure } from './measure.ts';
import type { ModelAlert, Report } from './report.ts';
import { decideRetraining, type Retraining } from './retraining.ts';
import { writeScoreCounts } from './score-counts.ts';

export const monitorKind = 'model_watch';

/** The result of a model's last monitoring run. */
export type MonitoringResult = {
  readonly number: number;
  readonly measuredAt: Date;
  readonly report: Report;
  /** The reason to train a new version, or null if there is none. */
  readonly retrain: string | null;
};

/** The last result for the current champion; undefined if it has not been measured. */
export const readMonitoringResult = async (db: Db, model: string): Promise<MonitoringResult | undefined> => {
  const { rows } = await db.query<MonitoringResult>(
    `SELECT number, measured_at AS "measuredAt", report - 'swaps' AS report, retrain FROM ${currentReports} w WHERE model = $1`,
    [model],
  );
  return rows[0];
};

/** The counts for the swap set of a new cut-off, which are stored beside the report. */
export const readMonitoredSwaps = async (db: Db, model: string): Promise<SwapCounts | undefined> => {
  const { rows } = await db.query<{ swaps: SwapCounts | null }>(
    `SELECT report -> 'swaps' AS swaps FROM ${currentReports} w WHERE model = $1`,
    [model],
  );
  return rows[0]?.swaps ?? undefined;
};

/** The newest month of applications that the last run scored, even if its version is no longer the champion. */
export const lastMonitoredMonth = async (db: Db, model: string): Promise<string | undefined> => {
  const { rows } = await db.query<{ month: string | null }>(
    `SELECT report #>> '{scores,recent,to}' AS month FROM model_reports WHERE model = $1`,
    [model],
  );
  return rows[0]?.month ?? undefined;
};

/** Whether the stored report is about a later day. Today always counts as the latest, though UTC may be a day ahead. */
const hasLaterReport = async ({ pool, clock }: TrainDeps, model: string, asOf: string): Promise<boolean> => {
  const { rowCount } = await pool.query(
    `SELECT FROM model_reports WHERE model = $1 AND report ->> 'asOf' > $2`,
    [model, asOf],
  );
  return rowCount === 1 && asOf < dayInBrazil(clock());
};

type Measurement = {
  readonly number: number;
  readonly asOf: string;
  /** The report of the champion's previous run. */
  readonly previous: Report | undefined;
};

/** Measures the champion on the lake and on its live decisions. */
const measureChampion = async (
  deps: TrainDeps,
  trained: TrainedVersion,
  { number, asOf, previous }: Measurement,
  signal: AbortSignal,
): Promise<{ report: Omit<Report, 'comparison'>; scores: Scores }> => {
  const { pool, clock } = deps;
  const { artefact, moment } = trained;
  const { model } = artefact;
  const version = await findVersion(pool, model, String(number));
  const errors = version.evaluation.calibrationSample?.errors;
  const open = previous && previous.asOf <= asOf ? previous.alerts : [];
  const { report, scores } = await measure(deps, { ...trained, number }, { asOf, errors, open }, signal);

  const validation = await readValidation(pool, version);
  const distributions = {
    recent: await readRecentDistribution(deps, artefact, scores),
    training: validation ? baselineDistribution(validation.months, artefact.population) : null,
  };

  const until = new Date(Math.min(clock().getTime() + 1, Date.parse(endOfDay(asOf))));
  const live = await measureLive(
    deps,
    { model, number, until },
    { artefact, trainedAsOf: moment.asOf },
    scores,
  );
  const found = [...report.alerts, ...(live ? liveAlerts(`${asOf.slice(0, 7)}-01`, live, open) : [])];
  const measured = report.figures.length > 0 || Boolean(live?.recent);

  return {
    scores,
    report: {
      ...report,
      scores: distributions,
      alerts: withEscalations(withTitles(withOneDrift(found), open), open),
      live,
      measured,
    },
  };
};

type MonitorOptions = {
  readonly asOf?: string | undefined;
  /** True if no file declares the model, so that it cannot be retrained. */
  readonly lacksDefinition?: boolean;
  readonly signal?: AbortSignal;
};

/**
 * Measures the champion as of today, with the definition that it was trained from, and stores the result. The model's
 * bank department (area) is notified of new critical alerts. A day before the stored report's is only measured.
 * @returns undefined if the model has no champion, and so nothing to monitor
 */
export const monitorModel = async (
  deps: TrainDeps,
  model: string,
  { asOf = dayInBrazil(deps.clock()), lacksDefinition, signal }: MonitorOptions = {},
): Promise<(MonitoringResult & Retraining & { readonly isStored: boolean }) | undefined> => {
  const { pool, clock } = deps;
  const { champion, challenger } = await currentRoles(pool, model);
  if (champion === undefined) return undefined;

  const load = async (number: number): Promise<TrainedVersion> => ({
    ...(await loadTrained(pool, model, number)),
    artefact: await loadWithCutOff(pool, model, number),
  });
  const monitored = await runUnderLease(
    { pool, clock, signal },
    { kind: monitorKind, subject: model, source: 'lake', input: { model } },
    async (run) => {
      const versions = await listVersions(pool, model);
      const trained = await load(champion);
      const { declaration } = trained;
      const { area: areaId } = declaration;
      const trainedAsOf = trained.moment.asOf;
      const previous = (await readMonitoringResult(pool, model))?.report;

      const rival = challenger === undefined ? undefined : await load(challenger);
      await deps.refreshSources(queriesOf(declaration));

      // The comparison comes first, because the later steps need the champion's own applicants in the session.
      const contest =
        rival && (await compareChallenger(deps, { champion: trained, challenger: rival, asOf }, run.signal));
      const measured = await measureChampion(deps, trained, { number: champion, asOf, previous }, run.signal);
      const { scores } = measured;
      const report = { ...measured.report, comparison: contest?.comparison ?? null };

      const isImported = declaration.onnx !== undefined;
      const { retrain, retraining } = decideRetraining(report.alerts, {
        model,
        isImported,
        lacksDefinition,
        knownUntil: report.defaultsKnownUntil,
        versions: versions.map((each) => ({ ...each, knownUntil: each.evaluation.defaultsKnownUntil })),
        trainedAsOf,
        asOf,
      });

      const result = { number: champion, measuredAt: run.at, report, retrain, retraining };
      const outcome = { counts: { alerts: report.alerts.length } };
      const changes = await writeScoreCounts(deps, declaration, { number: champion, scores });
      if (await hasLaterReport(deps, model, asOf)) {
        await commit(deps, { fence: run.fence }, changes, (tx) => run.finish(tx, outcome));
        return { ...result, isStored: false };
      }

      const swaps = await countSwaps(deps, { artefact: trained.artefact, scores });
      const known = previous?.alerts ?? [];
      const isNews = report.alerts.some((alert) => alert.severity === 'critical' && !isAmong(known, alert));
      await commit(deps, { fence: run.fence }, changes, async (tx) => {
        await tx.query(
          `INSERT INTO model_reports (model, number, measured_at, report, retrain) VALUES ($1, $2, $3, $4, $5)
           ON CONFLICT (model) DO UPDATE SET number = excluded.number, measured_at = excluded.measured_at,
             report = excluded.report, retrain = excluded.retrain`,
          [model, champion, run.at, JSON.stringify({ ...report, swaps }), retrain],
        );
        if (challenger !== undefined && contest) {
          await storeRecentScores(tx, model, [champion, challenger], contest.preview);
        }
        if (isNews)
          await notifyArea(deps, tx, { type: 'model.alert', areaId, at: run.at, model, version: champion });
        await run.finish(tx, outcome);
      });
      return { ...result, isStored: true };
    },
  );

  await completeKeyErasures(deps, model);
  return monitored;
};

/**
 * Whether an alert is already in the list. Its text is ignored, because the figures in it change daily, and so is the
 * month of early defaults, which is whichever stands out most on the day.
 */
const isAmong = (alerts: readonly ModelAlert[], alert: ModelAlert): boolean =>
  alerts.some(
    (each) =>
      isSameFinding(each, alert) &&
      each.severity === alert.severity &&
      (each.month === alert.month || alert.name === 'early_defaults'),
  );
