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
    costPerOrderCents: costCents,
    items: z.array(
      z.object({
        partner: z.string(),
        calls: count,
        failures: count,
        ...durations,
        costCents,
        flows: z
          .array(z.object({ flow: z.string(), calls: count, costCents }))
          .describe('`request`, `assembly`, `simulation`, `notification`, or `other`.'),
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
