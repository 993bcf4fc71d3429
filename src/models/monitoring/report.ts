import { z } from 'zod';
import { distributionSchema } from '../training/distribution.ts';

// Schemas of a model's monitoring report, as stored and as returned by the API.

export const rate = z.number().describe('0 to 1.');

const alert = z.object({
  name: z.enum([
    'auc',
    'default_rate',
    'quality',
    'drift',
    'volume',
    'approval_rate',
    'portfolio',
    'early_defaults',
    'late_outcomes',
  ]),
  source: z
    .literal('decisions')
    .optional()
    .describe('Present if the alert is about live decisions rather than the lake.'),
  severity: z.enum(['warning', 'critical']),
  direction: z
    .enum(['above', 'below'])
    .optional()
    .describe('Whether a rate is above or below what was expected. A stored measurement may lack it.'),
  escalated: z.boolean().optional().describe('True if a critical finding began as a warning.'),
  month: z.string(),
  pooledSince: z
    .string()
    .optional()
    .describe('Present if the months from this one to `month` were judged together.'),
  title: z.string().optional().describe('Names the finding in notifications, without its figures.'),
  subject: z.string().describe('A variable, or a figure such as `pontuacao`.'),
  variables: z
    .array(z.string())
    .optional()
    .describe('For `drift`: the variables that have shifted, and `pontuacao` for the score.'),
  words: z.string(),
});

const quality = {
  auc: z.number().nullable(),
  ks: z.number().nullable(),
  defaultRate: rate,
};

const figures = z.object({
  applications: z.int(),
  rows: z
    .object({
      applications: z.int().describe('Behind `approvalRate` and `psi`.'),
      contracts: z.int().describe('Behind `contractsBad`.'),
      heldOut: z
        .int()
        .describe('Behind `expected` and `real`: the contracts that the version was not trained on.'),
    })
    .optional()
    .describe('Unweighted numbers of rows. A stored measurement may lack it.'),
  approvalRate: rate,
  conversion: rate.nullable(),
  amount: z.number().describe('Amount requested.'),
  granted: z.number().optional().describe('Amount of the applications that became contracts.'),
  result: z.number().optional().describe('Profit or loss of those contracts to date.'),
  psi: z.number().nullable(),
  psiLimit: z.number().describe('A PSI above it is a shift beyond chance.'),
  contractsBad: z
    .object({ expected: rate, real: rate.nullable() })
    .nullable()
    .describe('Default rate of the contracts.'),
  expected: z
    .object(quality)
    .nullable()
    .describe('Predicted for all applicants, with explored ones standing for the refused.'),
  real: z
    .object({
      ...quality,
      aucError: z.number().nullable(),
      defaultError: z.number(),
      precision: rate.nullable().describe('The share of the applicants below the cut-off who defaulted.'),
      recall: rate.nullable().describe('The share of the defaults that were below the cut-off.'),
      result: z.number(),
    })
    .nullable()
    .describe('Actual figures of the same applicants; null until all their outcomes have matured.'),
});

const monthFigures = z.object({
  month: z.string(),
  ...figures.shape,
  modelApprovalRate: rate
    .optional()
    .describe('The share of its applications that the version approves. A stored measurement may lack it.'),
  unfinished: z.boolean().optional().describe('True while the month still gains applications or contracts.'),
  matured: z.boolean().optional().describe('True once the outcome window of all its contracts has ended.'),
  maturedPart: figures
    .pick({ rows: true, expected: true, real: true })
    .optional()
    .describe(
      'The figures of its matured contracts, if only contracts that were signed late keep the month immature.',
    ),
  defaultsSoFar: rate
    .optional()
    .describe('The share of its contracts that has defaulted so far, within the window.'),
  defaultsByAge: z
    .array(rate)
    .optional()
    .describe(
      'The share of its contracts in default 1, 2, … months after signing, as far as they have aged.',
    ),
});

const drift = z.object({
  variable: z.string(),
  reason: z.string(),
  psi: z.number(),
  psiLimit: z.number(),
  missing: rate,
  missingBefore: rate,
  missingPsi: z.number().describe('The PSI between `missingBefore` and `missing`.'),
  unknown: rate,
  pooledSince: z
    .string()
    .optional()
    .describe('Present if the newest month was too small to judge alone: the first month pooled with it.'),
});

const side = z.object({
  auc: z.number(),
  ks: z.number(),
  approvalRate: rate,
  defaultRate: rate.nullable(),
});

const knockOuts = z
  .array(
    z.object({
      rule: z.string(),
      reason: z.string(),
      action: z.enum(['refuse', 'refer']),
      applies: rate.describe('The share of the applications to which the rule applies.'),
      missing: rate.describe('The share that lacks its field, and is referred.'),
    }),
  )
  .optional();

const live = z.object({
  volume: z.object({
    lastDecisionAt: z.string(),
    silentDays: z.number().describe('Days since the last decision.'),
    dailyBeforeLast: z.number().describe('Decisions per day in the 28 days before the last one.'),
    lastWeek: z.int(),
    usualWeek: z.number().nullable().describe('Mean of up to four earlier weeks.'),
  }),
  recent: z
    .object({
      days: z.int().describe('The shortest of 1, 7 and 30 days that has 200 decisions.'),
      decisions: z.int().describe('At most the newest 50,000.'),
      approvalRate: rate,
      expectedApprovalRate: rate.nullable(),
      referralRate: rate,
      psi: z.number().nullable(),
      psiLimit: z.number(),
      drift: z.array(drift),
      knockOuts,
    })
    .nullable()
    .describe("The champion's newest decisions, compared with its training data."),
  months: z.array(
    z.object({
      month: z.string(),
      decisions: z.int(),
      approved: z.int(),
      referred: z.int(),
      approvedCents: z.number(),
    }),
  ),
});

export const reportSchema = {
  asOf: z.string().optional().describe('The day that was measured; absent before the first measurement.'),
  measuredCutOff: z
    .int()
    .optional()
    .describe(
      'The cut-off behind precision, recall and the approval by the model. It may have changed since.',
    ),
  defaultsKnownUntil: z
    .string()
    .optional()
    .describe('The day up to which loans have matured. Absent for a model without `contracts`.'),
  knockOuts: knockOuts.describe(
    "The champion's knock-out rules, on the applications of the newest three months.",
  ),
  live: live.nullable().optional().describe('Decisions made over HTTP; null if there were none.'),
  measured: z
    .boolean()
    .optional()
    .describe(
      'False if there was no application or decision to measure, so that the absence of alerts says nothing.',
    ),
  hasApprovals: z
    .boolean()
    .optional()
    .describe(
      'False if the data record neither contracts nor refusals. `approvalRate` is then the share that the version approves.',
    ),
  alerts: z.array(alert),
  figures: z.array(monthFigures),
  scores: z
    .object({ recent: distributionSchema, training: distributionSchema.nullable() })
    .optional()
    .describe('Applications by score, in the newest three months and in the baseline of drift.'),
  drift: z.array(drift),
  groups: z.array(z.object({ group: z.string(), value: z.string().nullable(), ...figures.shape })),
  comparison: z
    .object({ people: z.int(), champion: side, challenger: side, error: z.number() })
    .nullable()
    .describe('On applicants of the newest matured months that neither version was trained on.'),
};

/**
 * A monitoring alert. `auc` and `default_rate`: outcomes deviate from the predictions. `quality`: values are
 * missing or unknown. `drift`: the applicant population has changed. `early_defaults`: loans that have not matured
 * have more defaults than predicted for their age. `late_outcomes`: defaults are known only up to a day long ago.
 */
export type ModelAlert = z.output<typeof alert>;
export type Figures = z.output<typeof figures>;
export type MonthFigures = Report['figures'][number];
export type Side = z.output<typeof side>;
/** How a variable's distribution drifted in the newest month, or in the newest live decisions. */
export type Drift = z.output<typeof drift>;
export type RuleFigures = NonNullable<z.output<typeof knockOuts>>;
export type Live = z.output<typeof live>;
export type Report = z.output<z.ZodObject<typeof reportSchema>> & { asOf: string };
