import { commit } from '../../lake/lake.ts';
import { runUnderLease } from '../../platform/jobs/runs.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { notifyArea } from '../events.ts';
import type { TrainDeps } from '../lifecycle/train.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { currentRoles } from '../versions/roles.ts';
import { listVersions, loadTrained, type TrainedVersion } from '../versions/versions.ts';
import { compareChallenger } from './challenger.ts';
import { currentReports } from './current-reports.ts';
import { measureLive } from './live.ts';
import { liveAlerts } from './live-alerts.ts';
import { measure } from './measure.ts';
import type { ModelAlert, Report } from './report.ts';
import { decideRetraining, type Retraining } from './retraining.ts';
import { replaceScoreCounts, writeScoreCounts } from './score-counts.ts';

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
    `SELECT number, measured_at AS "measuredAt", report, retrain FROM ${currentReports} w WHERE model = $1`,
    [model],
  );
  return rows[0];
};

/**
 * Measures the champion as of today, with the definition that it was trained from, and stores the result. The model's
 * bank department (area) is notified of new critical alerts.
 * @returns undefined if the model has no champion, and so nothing to monitor
 */
export const monitorModel = async (
  deps: TrainDeps,
  model: string,
  { asOf = dayInBrazil(deps.clock()), signal }: { asOf?: string | undefined; signal?: AbortSignal } = {},
): Promise<(MonitoringResult & Retraining) | undefined> => {
  const { pool, clock } = deps;
  const { champion, challenger } = await currentRoles(pool, model);
  if (champion === undefined) return undefined;

  const load = async (number: number): Promise<TrainedVersion> => ({
    ...(await loadTrained(pool, model, number)),
    artefact: await loadWithCutOff(pool, model, number),
  });
  return runUnderLease(
    { pool, clock, signal },
    { kind: monitorKind, subject: model, source: 'lake', input: { model } },
    async (run) => {
      const versions = await listVersions(pool, model);
      const trained = await load(champion);
      const { declaration } = trained;
      const { area: areaId } = declaration;
      const trainedAsOf = trained.moment.asOf;
      const watched = { artefact: trained.artefact, trainedAsOf };

      // The comparison comes first, because the later steps need the champion's own applicants in the session.
      const comparison =
        challenger === undefined
          ? null
          : await compareChallenger(
              deps,
              { champion: trained, challenger: await load(challenger), asOf },
              run.signal,
            );
      const measured = await measure(deps, trained, asOf, run.signal);
      const { scores } = measured;
      const until = new Date(Math.min(clock().getTime() + 1, Date.parse(endOfDay(asOf))));
      const live = await measureLive(deps, { model, number: champion, until }, watched, scores);
      const alerts = [...measured.report.alerts, ...(live ? liveAlerts(`${asOf.slice(0, 7)}-01`, live) : [])];
      const isMeasured = measured.report.figures.length > 0 || Boolean(live?.recent);
      const report = { ...measured.report, comparison, alerts, live, measured: isMeasured };

      const isImported = declaration.onnx !== undefined;
      const { retrain, retraining } = decideRetraining(alerts, {
        model,
        isImported,
        versions,
        trainedAsOf,
        asOf,
      });

      const counts = await writeScoreCounts(deps, declaration, { number: champion, scores });
      const known = (await readMonitoringResult(pool, model))?.report.alerts ?? [];
      const isNews = report.alerts.some((alert) => alert.severity === 'critical' && !isAmong(known, alert));
      await commit(deps, { fence: run.fence }, [replaceScoreCounts(declaration, counts)], async (tx) => {
        await tx.query(
          `INSERT INTO model_reports (model, number, measured_at, report, retrain) VALUES ($1, $2, $3, $4, $5)
           ON CONFLICT (model) DO UPDATE SET number = excluded.number, measured_at = excluded.measured_at,
             report = excluded.report, retrain = excluded.retrain`,
          [model, champion, run.at, JSON.stringify(report), retrain],
        );
        if (isNews)
          await notifyArea(deps, tx, { type: 'model.alert', areaId, at: run.at, model, version: champion });
        await run.finish(tx, { counts: { alerts: report.alerts.length } });
      });
      return { number: champion, measuredAt: run.at, report, retrain, retraining };
    },
  );
};

/** Whether an alert is already in the list. Its text is ignored, because the figures in it change daily. */
const isAmong = (
  alerts: readonly ModelAlert[],
  { name, severity, month, subject, source }: ModelAlert,
): boolean =>
  alerts.some(
    (each) =>
      each.name === name &&
      each.source === source &&
      each.severity === severity &&
      each.month === month &&
      each.subject === subject,
  );
