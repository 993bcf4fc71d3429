import { z } from 'zod';
import { mayUseArea, type Principal, visibleAreas } from '../platform/http/auth.ts';
import { Problem } from '../platform/http/problem.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { objectionsAtCutOff } from './gate/fairness.ts';
import { judge, verdictJson } from './gate/objections.ts';
import { effectOfRequest, effectSchema } from './lifecycle/effect.ts';
import { currentReports } from './monitoring/current-reports.ts';
import { readMonitoringResult } from './monitoring/monitor.ts';
import { rate, reportSchema } from './monitoring/report.ts';
import { pendingChanges } from './versions/approvals.ts';
import { loadWithCutOff } from './versions/cut-off.ts';
import { objectionText, objectionWords } from './versions/objection-wording.ts';
import { formerChampion, roleHistory } from './versions/roles.ts';
import { listVersions, type Version } from './versions/versions.ts';

export { findDecision } from './decisions/decisions.ts';
export { loadModels } from './definition/registry.ts';
export { promotionWords } from './lifecycle/effect.ts';
export { eraseTrainingKeys } from './monitoring/erase-training-keys.ts';
export { openModelMetrics } from './monitoring/metrics.ts';
export { replayModels } from './versions/after-restore.ts';
export { modelWarnings } from './warnings.ts';

const instant = z.string().describe('RFC 3339, UTC.');
const role = z.enum(['champion', 'challenger']);

const holder = z.object({ number: z.int(), versionId: z.string(), since: instant }).nullable();

const qualityExample = { auc: 0.78, ks: 0.42, defaultRate: 0.14 };

const figuresExample = {
  applications: 1_210,
  approvalRate: 0.63,
  conversion: 0.92,
  amount: 143_000_000,
  psi: 0.04,
  psiLimit: 0.1,
  contractsBad: { expected: 0.039, real: 0.041 },
  expected: qualityExample,
  real: {
    ...qualityExample,
    aucError: 0.02,
    defaultError: 0.01,
    precision: 0.3,
    recall: 0.7,
    result: 1_200_000,
  },
};

const modelExample = {
  model: 'giro_pj',
  areaId: 'CRD01',
  months: 12,
  cutOff: 560,
  warnings: [],
  warningWords: [],
  champion: { number: 7, versionId: '0123456789abcdef'.repeat(4), since: '2026-08-03T12:00:00.000Z' },
  challenger: null,
  measuredAt: '2026-12-16T09:00:00.000Z',
  alerts: [
    {
      name: 'drift' as const,
      severity: 'warning' as const,
      month: '2026-12-01',
      subject: 'propostas',
      variables: ['pontuacao'],
      words: 'O perfil dos pedidos mudou. Pontuação: PSI 0,19, limite 0,10',
    },
  ],
  figures: [{ month: '2025-11-01', ...figuresExample }],
  drift: [
    {
      variable: 'uso_limite',
      reason: 'Uso do limite',
      psi: 0.03,
      psiLimit: 0.1,
      missing: 0.25,
      missingBefore: 0.24,
      missingPsi: 0.001,
      unknown: 0,
    },
  ],
  groups: [{ group: 'uf', value: 'SP', ...figuresExample }],
  comparison: null,
  pending: [],
};

const warningsSchema = {
  warnings: z.array(z.string()).describe('One for each group in which the cut-off fails the fairness check.'),
  warningWords: z.array(z.string()).describe('The same warnings in Portuguese.'),
};

export const modelSchema = z
  .object({
    model: z.string(),
    areaId: z.string(),
    months: z.int().describe('The outcome window, in months.'),
    cutOff: z.int(),
    ...warningsSchema,
    champion: holder.describe('The version that decides.'),
    challenger: holder.describe('The version that scores beside it.'),
    formerChampion: z.int().optional().describe('The version that a rollback would reinstate, if any.'),
    retiredAt: instant.optional().describe('Present if the model is retired, and decides nothing.'),
    measuredAt: instant.nullable(),
    pending: z
      .array(
        z.object({
          change: z.enum(['promote', 'cut_off']),
          value: z.int().describe('The version, or the cut-off.'),
          cutOff: z.int().nullable().describe('The cut-off after the change; null if it was not recorded.'),
          maxProbability: z.number().nullable().describe('Set if the cut-off is stated as a probability.'),
          overruled: z.array(z.string()).describe('The gate’s objections that the change overrules.'),
          overruledWords: z.array(z.string()).describe('The same objections in Portuguese.'),
          requestedBy: z.string(),
          requestedAt: instant,
          reason: z.string(),
          effect: effectSchema.optional(),
          ...warningsSchema,
        }),
      )
      .describe('Changes that wait for a second person, who approves by making the same request.'),
    ...reportSchema,
  })
  .meta({ title: 'CreditModel', examples: [modelExample] });

export type ModelView = z.output<typeof modelSchema>;

export const modelListSchema = z
  .object({
    items: z.array(
      z.object({
        model: z.string(),
        areaId: z.string(),
        champion: z.int().nullable(),
        challenger: z.int().nullable(),
        isRetired: z.boolean(),
        alerts: z.int(),
        severity: z
          .enum(['critical', 'warning'])
          .nullable()
          .describe('Of the worst alert; null without alerts.'),
        measuredAt: instant.nullable(),
      }),
    ),
  })
  .meta({
    title: 'CreditModels',
    examples: [
      {
        items: [
          {
            model: 'giro_pj',
            areaId: 'CRD01',
            champion: 7,
            challenger: null,
            isRetired: false,
            alerts: 1,
            severity: 'warning',
            measuredAt: '2026-12-16T09:00:00.000Z',
          },
        ],
      },
    ],
  });

export const versionsSchema = z
  .object({
    items: z.array(
      z.object({
        model: z.string(),
        areaId: z.string(),
        number: z.int(),
        versionId: z.string().describe('SHA-256 of its text.'),
        trainedAt: instant,
        trainedBy: z.string(),
        asOf: z.string(),
        role: role.nullable(),
        objections: z
          .array(z.string())
          .describe('The gate’s objections to promoting it now, over the current champion.'),
        objectionIds: z.array(z.string()).describe('Their ids, for `overrule`.'),
        notices: z.array(z.string()).describe('Findings that do not prevent a promotion.'),
        objectionWords: z.array(z.string()).describe('The same objections in Portuguese.'),
        evaluation: z
          .looseObject({
            people: z.int(),
            bad: z.int(),
            unripe: z.int(),
            auc: z.number().nullable(),
            aucError: z.number().nullable(),
            ks: z.number().nullable(),
            approvalAmong: z
              .literal('applications')
              .optional()
              .describe('Absent if the `approvalRate` of `cutOffs` counts only granted loans.'),
            cutOffs: z.array(
              z.object({
                score: z.int(),
                approvalRate: rate,
                defaultRate: rate.describe('Predicted for the approved applicants, 0 to 1.'),
                observedDefaultRate: rate.optional().describe('Observed among them, 0 to 1.'),
              }),
            ),
          })
          .describe('May have more fields, which depend on the training algorithm.'),
      }),
    ),
  })
  .meta({
    title: 'CreditModelVersions',
    examples: [
      {
        items: [
          {
            model: 'giro_pj',
            areaId: 'CRD01',
            number: 7,
            versionId: '0123456789abcdef'.repeat(4),
            role: 'champion' as const,
            objections: [],
            objectionWords: [],
            objectionIds: [],
            notices: [],
            trainedAt: '2026-08-01T12:00:00.000Z',
            trainedBy: 'lastro',
            asOf: '2026-08-01',
            evaluation: {
              people: 18_255,
              bad: 2_025,
              unripe: 8_121,
              auc: 0.773,
              aucError: 0.012,
              ks: 0.415,
              cutOffs: [{ score: 560, approvalRate: 0.46, defaultRate: 0.053 }],
            },
          },
        ],
      },
    ],
  });

/**
 * Returns a model's versions if the caller may see them.
 * @throws Problem `not-found` if the model does not exist or belongs to another bank department (area)
 */
export const visibleVersions = async (db: Db, principal: Principal, model: string): Promise<Version[]> => {
  const versions = await listVersions(db, model);
  if (!versions[0] || !mayUseArea(principal, versions[0].areaId))
    throw new Problem('not-found', `Model ${model} does not exist, or belongs to another area.`);
  return versions;
};

const nothingMeasured = { alerts: [], figures: [], drift: [], groups: [], comparison: null };

export const modelView = async (db: Db, principal: Principal, model: string): Promise<ModelView> => {
  const versions = await visibleVersions(db, principal, model);
  const [history, watch] = [await roleHistory(db, model), await readMonitoringResult(db, model)];
  const holderOf = (name: z.output<typeof role>): ModelView['champion'] => {
    const held = history.find((each) => each.role === name && each.to === null);
    const versionId = versions.find(({ number }) => number === held?.number)?.versionId;
    return held && versionId ? { number: held.number, versionId, since: held.from.toISOString() } : null;
  };
  const champion = holderOf('champion');
  const retirement = history.find((each) => each.role === 'retired' && each.to === null);
  const shown = champion?.number ?? retirement?.number ?? versions[0]?.number ?? 1;
  const { area, months, approve } = await loadWithCutOff(db, model, shown);
  const warningsAt = async (cutOff: number | undefined) => {
    const warnings =
      cutOff === undefined ? [] : await objectionsAtCutOff(db, { model, number: shown }, cutOff);
    return { warnings: warnings.map(objectionText), warningWords: warnings.map(objectionWords) };
  };
  const pending = (await pendingChanges(db, model)).map(async (each) => ({
    ...each,
    overruled: each.overruled.map(objectionText),
    overruledWords: each.overruled.map(objectionWords),
    requestedAt: each.requestedAt.toISOString(),
    effect: await effectOfRequest(db, model, each),
    ...(await warningsAt(each.change === 'cut_off' ? each.value : undefined)),
  }));
  return {
    model,
    areaId: area,
    months,
    cutOff: approve.from,
    champion,
    challenger: holderOf('challenger'),
    formerChampion: await formerChampion(db, model, champion?.number),
    retiredAt: retirement?.from.toISOString(),
    measuredAt: watch?.measuredAt.toISOString() ?? null,
    pending: await Promise.all(pending),
    ...(await warningsAt(approve.from)),
    ...nothingMeasured,
    ...watch?.report,
  };
};

type ModelList = z.output<typeof modelListSchema>;
type ListedRow = Omit<ModelList['items'][number], 'measuredAt'> & { measuredAt: Date | null };

export const modelList = async (db: Db, principal: Principal): Promise<ModelList> => {
  const { rows } = await db.query<ListedRow>(
    `SELECT v.model, v.area_id AS "areaId",
       (SELECT number FROM model_roles r WHERE r.model = v.model AND role = 'champion' AND upper_inf(during)) AS champion,
       (SELECT number FROM model_roles r WHERE r.model = v.model AND role = 'challenger' AND upper_inf(during)) AS challenger,
       EXISTS (SELECT FROM model_roles r WHERE r.model = v.model AND role = 'retired' AND upper_inf(during)) AS "isRetired",
       coalesce(jsonb_array_length(w.report -> 'alerts'), 0) AS alerts,
       CASE WHEN NOT w.report @> '{"measured": false}' THEN w.measured_at END AS "measuredAt",
       CASE WHEN w.report -> 'alerts' @> '[{"severity": "critical"}]' THEN 'critical'
         WHEN jsonb_array_length(w.report -> 'alerts') > 0 THEN 'warning' END AS severity
     FROM (SELECT DISTINCT ON (model) model, area_id FROM model_versions ORDER BY model, number DESC) v
     LEFT JOIN ${currentReports} w USING (model)
     WHERE $1::text[] IS NULL OR v.area_id = ANY ($1) ORDER BY v.model`,
    [visibleAreas(principal)],
  );
  return {
    items: rows.map((row) => ({ ...row, measuredAt: row.measuredAt?.toISOString() ?? null })),
  };
};

export const versionsView = async (
  db: Db,
  principal: Principal,
  model: string,
): Promise<z.output<typeof versionsSchema>> => {
  const versions = await visibleVersions(db, principal, model);
  const held = (await roleHistory(db, model)).filter(({ to }) => to === null);
  const items: z.output<typeof versionsSchema>['items'] = [];
  for (const version of versions) {
    const verdict = await judge(db, version);
    items.push({
      ...version,
      ...verdictJson(verdict),
      objectionWords: verdict.objections.map(objectionWords),
      trainedAt: version.trainedAt.toISOString(),
      role:
        role.options.find((name) =>
          held.some((each) => each.role === name && each.number === version.number),
        ) ?? null,
    });
  }
  return { items };
};
