import { z } from 'zod';
import { failedRules } from '../knock-outs/rules.ts';
import type { Person, Scored } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';
import { outOfRangeValues, unknownValues } from '../training/referral.ts';
import { explain, outcomeOf, reasonsOf, referralCause, ruleReasons } from './reasons.ts';

const instant = z.string().describe('RFC 3339, UTC.');

const decisionExample = {
  decisionId: 'dec_01M81PDKKEBBWBKYMFH9KZJZRH',
  model: 'giro_pj',
  version: 7,
  areaId: 'CRD01',
  applicationId: 'p-20261216-004',
  decidedAt: '2026-12-16T12:00:00.000Z',
  decision: 'refused' as const,
  outcome: 'refused' as const,
  unknown: [],
  outOfRange: [],
  knockOuts: [],
  snapshots: null,
  reasons: [
    {
      variable: 'atrasos_12m',
      points: -74,
      text: 'O valor de “Atrasos nos últimos 12 meses” é alto (3).',
    },
  ],
  referred: false,
  explored: false,
  score: 452,
  cutOff: 480,
  probability: 0.31,
  amountCents: 11_850_000,
  parts: [
    {
      variable: 'atrasos_12m',
      reason: 'Atrasos nos últimos 12 meses',
      source: 'bureau',
      value: 3,
      points: -74,
    },
  ],
  explanation: 'O pedido foi recusado. O valor de “Atrasos nos últimos 12 meses” é alto (3).',
  review: null,
};

const value = z.union([z.string(), z.number(), z.boolean(), z.null()]);

export const decisionSchema = z
  .object({
    decisionId: z.string(),
    model: z.string(),
    version: z.int(),
    areaId: z.string(),
    applicationId: z.string(),
    decidedAt: instant,
    decision: z.enum(['approved', 'refused']).describe("The model's decision. A review does not change it."),
    outcome: z
      .enum(['approved', 'refused', 'pending'])
      .describe('What holds after the review, if any. `pending`: a referral awaits its answer.'),
    unknown: z
      .array(
        z.object({
          variable: z.string(),
          value,
          treatment: z.enum(['refer', 'worst', 'average', 'rare', 'outermost']),
        }),
      )
      .describe(
        'Values that the version did not see in training. `rare`: scored as the rare categories are. `outermost`: scored in the first or last bin of a number.',
      ),
    outOfRange: z
      .array(z.object({ variable: z.string(), value: z.number() }))
      .optional()
      .describe("Numbers that lie beyond the training range by more than that range's width."),
    knockOuts: z
      .array(
        z.object({
          rule: z.string(),
          field: z.string(),
          value,
          isMissing: z
            .boolean()
            .describe('True if the rule could not be tested, which refers the application.'),
          action: z.enum(['refuse', 'refer']),
          reason: z.string().describe('For the customer, if the rule applies.'),
          source: z.string(),
        }),
      )
      .optional()
      .describe(
        'The knock-out rules that the application did not pass. One that refuses overrides any referral.',
      ),
    snapshots: z
      .record(z.string(), z.string())
      .nullable()
      .describe(
        'The snapshot of each table that features were computed from, as of `decidedAt`. Null if the caller sent all variables.',
      ),
    withheld: z
      .array(z.string())
      .optional()
      .describe(
        'Features whose values are shown as null, because the area may no longer read their table or column.',
      ),
    reasons: z
      .array(
        z.object({ variable: z.string(), points: z.int(), text: z.string(), rule: z.string().optional() }),
      )
      .describe(
        'The knock-out rules that apply, and then at most four variables that cost five points or more, each with a sentence for the customer. A refusal for the score without any names those furthest from their best bin.',
      ),
    referred: z
      .boolean()
      .describe(
        'The application has too little data or an unknown value, or a rule refers it, so it is left to a person. `decision` is `refused`, and `review` is open.',
      ),
    explored: z
      .boolean()
      .describe('Approved below the cut-off, so that later versions see the outcomes of such applicants.'),
    score: z.int(),
    cutOff: z.int(),
    probability: z.number().describe('Probability of default.'),
    amountCents: z.int().nullable(),
    parts: z
      .array(
        z.object({
          variable: z.string(),
          reason: z.string().describe('Reason code for the customer.'),
          source: z.string().describe('Where the value comes from.'),
          value,
          points: z.int().describe('Relative to the average applicant.'),
        }),
      )
      .describe('The most negative first.'),
    explanation: z.string().describe('For the customer, in Portuguese.'),
    review: z
      .object({
        requestedAt: instant,
        request: z.string(),
        answerBy: instant,
        outcome: z.enum(['upheld', 'changed']).nullable(),
        answer: z.string().nullable(),
        answeredAt: instant.nullable(),
      })
      .nullable()
      .describe('The human review, if one was requested.'),
  })
  .meta({ title: 'CreditDecision', examples: [decisionExample] });

export const decisionPageSchema = z
  .object({ items: z.array(decisionSchema), next: z.string().nullable() })
  .meta({ title: 'CreditDecisionPage', examples: [{ items: [decisionExample], next: null }] });

export type DecisionView = z.output<typeof decisionSchema>;

/**
 * A decision as stored. Its reasons are not stored, but derived from the decision and its model version on
 * each read.
 */
export type StoredDecision = Pick<
  DecisionView,
  | 'decisionId'
  | 'model'
  | 'version'
  | 'areaId'
  | 'applicationId'
  | 'referred'
  | 'explored'
  | 'score'
  | 'probability'
  | 'amountCents'
  | 'snapshots'
  | 'review'
> & {
  readonly decidedAt: Date;
  readonly isApproved: boolean;
  /** The cut-off that applied. Null for decisions of release 0.2, which all used their version's cut-off. */
  readonly cutOff: number | null;
  readonly variables: Person;
};

const instantSql = (column: string): string =>
  `to_char(${column} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/** The query for stored decisions with their reviews. Callers append a WHERE clause. */
export const selectDecisions = `
  SELECT decisao_id AS "decisionId", modelo AS model, versao AS version, area_id AS "areaId", proposta_id AS "applicationId",
    data_decisao AS "decidedAt", decisao = 'aprovada' AS "isApproved", explorada AS explored, encaminhada AS referred, corte AS "cutOff", pontuacao AS score,
    probabilidade AS probability, valor_solicitado::float8 AS "amountCents", variaveis AS variables, snapshots,
    CASE WHEN r.pedida_em IS NOT NULL THEN json_build_object('requestedAt', ${instantSql('r.pedida_em')}, 'request', r.pedido,
      'answerBy', ${instantSql('r.responder_ate')}, 'answer', r.resposta, 'answeredAt', ${instantSql('r.respondida_em')},
      'outcome', CASE r.resultado WHEN 'mantida' THEN 'upheld' WHEN 'revista' THEN 'changed' END) END AS review
  FROM decisoes_credito d LEFT JOIN revisoes_decisao r USING (decisao_id)`;

/** Builds the API view of a decision, deriving the reasons from its version and stored variables. */
export const decisionView = (
  { isApproved, variables, decidedAt, ...kept }: StoredDecision,
  artefact: Artefact,
  { parts }: Pick<Scored, 'parts'>,
): DecisionView => {
  const course = { isApproved, isReferred: kept.referred, reviewed: kept.review?.outcome ?? null };
  const cutOff = kept.cutOff ?? artefact.approve.from;
  const isLow = kept.score < cutOff;
  const failures = failedRules(artefact, variables);
  const byRules = ruleReasons(failures);
  const reasons = [
    ...byRules,
    ...reasonsOf(artefact, variables, parts, { isRefused: !isApproved && !kept.referred && isLow }),
  ];

  return {
    ...kept,
    decidedAt: decidedAt.toISOString(),
    decision: isApproved ? 'approved' : 'refused',
    cutOff,
    parts: parts
      .toSorted((one, next) => one.points - next.points)
      .map(({ variable, points }) => ({
        variable,
        points,
        value: variables[variable] ?? null,
        reason: artefact.variables[variable]?.reason ?? variable,
        source: artefact.variables[variable]?.source ?? '',
      })),
    outcome: outcomeOf(course),
    unknown: unknownValues(artefact, variables),
    outOfRange: outOfRangeValues(artefact, variables),
    knockOuts: failures.map(({ rule: { name, field, reason, source }, isMissing, action }) => ({
      rule: name,
      field,
      value: variables[field] ?? null,
      isMissing,
      action,
      reason,
      source,
    })),
    reasons,
    // A score that passes is no reason for a refusal.
    explanation: explain(course, isLow ? reasons : byRules, referralCause(artefact, variables)),
  };
};
