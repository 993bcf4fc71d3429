import { z } from 'zod';

const period = { from: z.string(), to: z.string() };
const count = z.number().int();
const durations = {
  medianMs: z.number().nullable().describe('Rounded up to a histogram bucket; buckets are 12% apart.'),
  p95Ms: z.number().nullable().describe('95th percentile.'),
};
const costCents = z.number().nullable().describe('Null if no price is set (`PARTNER_PRICES`).');

const figures = {
  orders: count,
  quorum: count.describe('Decided with a quorum.'),
  noQuorum: count.describe('Decided without a quorum.'),
  onHold: count.describe('Of those counted in `quorum`, the ones that are on hold now.'),
  undecided: count.describe('Draft, processing or waiting.'),
  ended: count.describe('Cancelled, abandoned, or not decided in time.'),
  quorumShare: z
    .number()
    .nullable()
    .describe('Share of the decided orders, from 0 to 1; null if none was decided.'),
};
const orderFigures = z.object(figures).meta({ title: 'OrderFigures' });
const groups = z.array(
  z.object({ key: z.string(), name: z.string(), ...figures }).meta({ title: 'OrderGroup' }),
);

const total = {
  orders: 500,
  quorum: 420,
  noQuorum: 70,
  onHold: 2,
  undecided: 4,
  ended: 6,
  quorumShare: 0.857,
};
const days = { from: '2026-11-18', to: '2026-12-17' };

export const orderFiguresSchema = z
  .object({
    ...period,
    total: orderFigures,
    previous: orderFigures.describe('The previous period of the same length.'),
    byDay: groups,
    byArea: groups,
    byPlatform: groups,
    byMethod: groups,
    reasons: z
      .array(z.object({ reason: z.string(), orders: count }))
      .describe('`failureReason` of the orders without quorum, most frequent first.'),
  })
  .meta({
    title: 'OrdersInsight',
    examples: [
      {
        ...days,
        total,
        previous: total,
        byDay: [{ key: '2026-11-18', name: '2026-11-18', ...total }],
        byArea: [{ key: 'CRD01', name: 'Crédito a Empresas', ...total }],
        byPlatform: [{ key: 'bankline', name: 'Bankline', ...total }],
        byMethod: [{ key: 'digital', name: 'Assinatura digital', ...total }],
        reasons: [{ reason: 'no_grouping', orders: 70 }],
      },
    ],
  });

export const partnerFiguresSchema = z
  .object({
    ...period,
    costCents,
    costPerOrderCents: costCents.describe('Without the flow `comparison`. Null if no price is set.'),
    items: z.array(
      z.object({
        partner: z.string(),
        calls: count,
        failures: count,
        ...durations,
        costCents,
        flows: z
          .array(z.object({ flow: z.string(), calls: count, costCents }))
          .describe('`request`, `assembly`, `simulation`, `comparison`, `notification`, or `other`.'),
      }),
    ),
  })
  .meta({
    title: 'PartnersInsight',
    examples: [
      {
        ...days,
        costCents: 252_220,
        costPerOrderCents: 20.2,
        items: [
          {
            partner: 'powers',
            calls: 12_611,
            failures: 139,
            medianMs: 212,
            p95Ms: 640,
            costCents: 252_220,
            flows: [{ flow: 'assembly', calls: 12_611, costCents: 252_220 }],
          },
        ],
      },
    ],
  });

export const stageFiguresSchema = z
  .object({
    ...period,
    decision: z.object({ count, ...durations }).describe('Time from order creation to verdict.'),
    items: z.array(
      z.object({
        stage: z.enum(['processing', 'waiting_partner', 'needs_review']),
        partner: z.string().nullable().describe('The partners that the orders waited for.'),
        count,
        totalMs: z.number(),
        ...durations,
      }),
    ),
  })
  .meta({
    title: 'StagesInsight',
    examples: [
      {
        ...days,
        decision: { count: 490, medianMs: 355, p95Ms: 795 },
        items: [
          {
            stage: 'waiting_partner',
            partner: 'powers',
            count: 12,
            totalMs: 4_200_000,
            medianMs: 281_839,
            p95Ms: 707_946,
          },
        ],
      },
    ],
  });

export const adoptionSchema = z
  .object({
    ...period,
    items: z.array(
      z.object({
        areaId: z.string(),
        name: z.string(),
        firstDay: z.string().describe('When the area created its first order.'),
        lastDay: z.string(),
        activeDays: count,
        orders: count,
        previousOrders: count.describe('In the previous period of the same length.'),
        platforms: count,
        methods: count,
      }),
    ),
  })
  .meta({
    title: 'AdoptionInsight',
    examples: [
      {
        ...days,
        items: [
          {
            areaId: 'CRD01',
            name: 'Crédito a Empresas',
            firstDay: '2026-01-04',
            lastDay: '2026-12-17',
            activeDays: 21,
            orders: 8_214,
            previousOrders: 8_001,
            platforms: 2,
            methods: 2,
          },
        ],
      },
    ],
  });

const amounts = {
  orders: count,
  amountCents: count.describe(
    'The sum of their amounts. A contract that ended unsigned and was placed again counts once.',
  ),
  signed: count.describe('Those that are signed by now.'),
  signedCents: count,
  withdrawn: count.describe('Those that `GET /v1/orders?state=withdrawn` lists.'),
  expired: count.describe('Those in the state `expired`: not signed by their deadline.'),
  refused: count.describe('Those in the state `refused`: ended without a quorum.'),
  quorum: count.optional().describe('Those whose first decision found a quorum, whatever became of them.'),
  notTracked: count.describe('Those in the state `not_tracked`, whose signatures Lastro does not learn of.'),
};
const signingTotals = z
  .object({
    ...amounts,
    medianMs: z
      .number()
      .nullable()
      .describe(
        'From creation until the order was signed; null if no such time is known. A paper counts until it was recorded, if that was on its day, and otherwise in whole days.',
      ),
    p90Ms: z.number().nullable(),
  })
  .meta({ title: 'SigningTotals' });
const amountGroups = z.array(z.object({ key: z.string(), ...amounts }).meta({ title: 'AmountGroup' }));

const backlogStage = z.object({
  stage: z.enum(['awaiting_signatures', 'needs_review', 'waiting_partner']),
  orders: count,
  amountCents: count,
  oldestAt: z.string().describe('When the oldest was created.'),
  olderThanWeek: count,
  onHold: count,
});

const sums = {
  orders: 500,
  amountCents: 6_250_000_000,
  signed: 380,
  signedCents: 4_750_000_000,
  withdrawn: 12,
  expired: 8,
  refused: 70,
  notTracked: 0,
};
const signingExample = { ...sums, medianMs: 10_800_000, p90Ms: 172_800_000 };

export const signingFiguresSchema = z
  .object({
    ...period,
    total: signingTotals.describe('The orders created in the period.'),
    previous: signingTotals.describe('The previous period of the same length.'),
    isPreviousComplete: z
      .boolean()
      .describe(
        'False if the first third of the previous period has no order, so that a comparison would mislead.',
      ),
    byArea: amountGroups,
    byPlatform: amountGroups,
    byMethod: amountGroups,
    backlog: z.array(backlogStage).describe('The orders that wait now, whenever they were created.'),
    inReview: backlogStage
      .optional()
      .describe(
        'All orders that wait for a review, if any. `backlog` counts the held ones as awaiting signatures.',
      ),
    expiredTerms: z
      .array(z.object({ reason: z.string(), orders: count }))
      .describe(
        "The orders without a quorum in which a representative's term was not in force, by `failureReason`.",
      ),
  })
  .meta({
    title: 'SigningInsight',
    examples: [
      {
        ...days,
        total: signingExample,
        previous: signingExample,
        isPreviousComplete: true,
        byArea: [{ key: 'CRD01', ...sums }],
        byPlatform: [{ key: 'bankline', ...sums }],
        byMethod: [{ key: 'digital', ...sums }],
        backlog: [
          {
            stage: 'awaiting_signatures',
            orders: 40,
            amountCents: 500_000_000,
            oldestAt: '2026-12-01T13:00:00.000Z',
            olderThanWeek: 6,
            onHold: 2,
          },
        ],
        expiredTerms: [{ reason: 'no_grouping', orders: 31 }],
      },
    ],
  });
