import { z } from 'zod';
import { inputExample, quorumInputSchema } from '../../quorum/quorum.ts';
import { violationCodeShape } from '../../shared/schema-violations.ts';
import { summaryExample } from './examples.ts';
import { orderSummarySchema, simulationSchema } from './schema.ts';

/** Response schemas of the portal's routes, as published in the OpenAPI document. */

export const countsSchema = z
  .object({
    waitingPartner: z.int(),
    needsReview: z.int(),
    noQuorumToday: z.int(),
    today: z.int(),
    todaySince: z
      .string()
      .describe('The start of today in São Paulo; use it as `from` to list these orders.'),
    most: z.int().describe('The maximum value of each count.'),
  })
  .meta({
    title: 'OrderCounts',
    examples: [
      {
        waitingPartner: 13,
        needsReview: 3,
        noQuorumToday: 5,
        today: 412,
        most: 10_000,
        todaySince: '2026-11-22T03:00:00.000Z',
      },
    ],
  });

const company = z.object({
  document: z.string(),
  name: z.string().nullable(),
  orders: z.int().describe('Orders visible to the caller, counted up to 1000.'),
});
const companyExample = { document: '12ABC34501DE35', name: 'Ararim Alimentos S.A.', orders: 14 };

export const companySchema = company
  .extend({ last: orderSummarySchema.nullable().describe("The company's latest order.") })
  .meta({ title: 'Company', examples: [{ ...companyExample, last: summaryExample }] });

export const companyRulesSchema = z
  .object({
    document: z.string(),
    name: z.string().nullable(),
    input: quorumInputSchema.describe(
      "Input for `POST /v1/quorum/decisions`. Set the act's amount before sending it.",
    ),
    people: z
      .array(z.object({ id: z.string(), name: z.string() }))
      .describe('Display names for the opaque ids in `input`.'),
  })
  .meta({
    title: 'CompanyRules',
    examples: [
      {
        document: companyExample.document,
        name: companyExample.name,
        input: inputExample,
        people: [
          { id: 'p1', name: 'Ana Souza' },
          { id: 'p2', name: 'Bruno Lima' },
        ],
      },
    ],
  });

export const searchSchema = z
  .object({
    companies: z.array(company),
    people: z
      .array(z.object({ id: z.string(), name: z.string() }))
      .describe('The matching people of `orders`.'),
    orders: z.array(orderSummarySchema),
  })
  .meta({
    title: 'Found',
    examples: [{ companies: [companyExample], people: [], orders: [summaryExample] }],
  });

const named = z.array(z.object({ key: z.string(), name: z.string() }));

export const domainsSchema = z.object({ platforms: named, signatureMethods: named, powers: named }).meta({
  title: 'Domains',
  examples: [
    {
      platforms: [{ key: 'bankline', name: 'Bankline Empresas' }],
      signatureMethods: [{ key: 'digital', name: 'Assinatura digital (ICP-Brasil)' }],
      powers: [{ key: 'sign_credit_contract', name: 'Contratar operação de crédito' }],
    },
  ],
});

export const waitingReviewsSchema = z
  .object({
    items: z.array(
      orderSummarySchema
        .extend({
          doubts: z.object({ reservations: z.int(), rules: z.int() }),
          owner: z
            .object({ id: z.string(), name: z.string().nullable() })
            .nullable()
            .describe('Who has taken the review.'),
        })
        .meta({ title: 'WaitingReview' }),
    ),
    total: z.int(),
  })
  .meta({
    title: 'WaitingReviews',
    examples: [
      { items: [{ ...summaryExample, doubts: { reservations: 1, rules: 0 }, owner: null }], total: 1 },
    ],
  });

export const checkedOrdersSchema = z
  .object({
    items: z
      .array(
        z.object({
          violations: z.array(z.object({ pointer: z.string(), message: z.string(), ...violationCodeShape })),
          problem: z
            .string()
            .nullable()
            .describe('Why a valid row could not be simulated, such as an unavailable partner.'),
          simulation: simulationSchema
            .pick({ verdict: true, failureReason: true, presentation: true, waiting: true })
            .extend({
              combinations: orderSummarySchema.shape.combinations,
              requester: orderSummarySchema.shape.requester,
              remedy: z.array(z.string()).describe('The steps of the first way to reach a quorum.'),
            })
            .nullable(),
        }),
      )
      .describe('In the order of the rows.'),
  })
  .meta({
    title: 'CheckedOrders',
    examples: [
      {
        items: [
          {
            violations: [{ pointer: '/amountCents', message: 'expected a whole number of cents' }],
            problem: null,
            simulation: null,
          },
        ],
      },
    ],
  });

export const placedOrdersSchema = z
  .object({ items: z.array(z.object({ orderKey: z.string(), replayed: z.boolean() })) })
  .meta({
    title: 'PlacedOrders',
    examples: [{ items: [{ orderKey: 'ord_01M81PDKKEBBWBKYMFH9KZJZRH', replayed: false }] }],
  });

export const auditSchema = z
  .object({
    items: z.array(
      z.object({
        at: z.string(),
        by: z.string(),
        name: z.string().nullable(),
        action: z.string(),
        resource: z.string(),
        areaId: z.string().nullable(),
        order: z
          .object({ contractId: z.string().nullable(), company: z.string().nullable() })
          .nullable()
          .describe('A display name for the order concerned.'),
        company: z
          .object({ cnpj: z.string(), name: z.string() })
          .nullable()
          .describe('The company concerned, also through its order or a change to its record.'),
        requestId: z.string().nullable(),
        detail: z.record(z.string(), z.unknown()),
        sealed: z.boolean().describe('Covered by a signed seal, so tampering is detectable.'),
      }),
    ),
    next: z.string().nullable(),
    partial: z
      .boolean()
      .describe(
        'The token lacks some areas, so acts that belong to no area are left out: those on mandates, reports, the lake and access.',
      ),
    sealedAt: z.string().nullable().describe('When the trail was last sealed.'),
    notRecorded: z
      .array(z.string())
      .optional()
      .describe('In a search by CPF: the reads of personal data that it cannot find.'),
  })
  .meta({
    title: 'AuditPage',
    examples: [
      {
        items: [
          {
            at: '2026-11-22T12:00:00.000Z',
            by: 'ana.operadora',
            name: 'Ana Moreira',
            areaId: 'CRD01',
            action: 'order.create',
            resource: 'ord_01M81PDKKEBBWBKYMFH9KZJZRH',
            requestId: null,
            detail: {},
            order: { contractId: 'CT-2026-00123', company: 'Ararim Alimentos S.A.' },
            company: { cnpj: '11222333000181', name: 'Ararim Alimentos S.A.' },
            sealed: true,
          },
        ],
        next: null,
        partial: false,
        sealedAt: '2026-11-22T12:01:00.000Z',
      },
    ],
  });
