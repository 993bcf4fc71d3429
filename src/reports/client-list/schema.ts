import { z } from 'zod';
import { deliveryFields, purposeSchema, withoutControlCharacters } from '../requests/body.ts';
import { reportRequestSchema } from '../requests/parse.ts';
import { reportSchema } from '../view-schema.ts';

const { parameters, from, to } = reportRequestSchema.shape;

export const clientListRequestSchema = z
  .strictObject({
    clientId: parameters
      .unwrap()
      .shape.clientId.describe("One of the token's `clients`. Default: all of them."),
    contract: z
      .string()
      .trim()
      .max(200)
      .check(withoutControlCharacters)
      .optional()
      .describe('Part of a `contractId`, in any case.'),
    from,
    to,
    purpose: purposeSchema.default('Consulta às próprias ordens'),
    unmasked: deliveryFields.unmasked,
    cursor: z.string().max(2_000).optional().describe('The `next` of the previous page.'),
    limit: z.int().min(1).max(200).default(50),
  })
  .meta({ title: 'ClientOrderSearch', 'x-examples': { thisYear: { value: { from: '2026-01-01' } } } });

const clientOrderSchema = z
  .object({
    orderId: z.string(),
    contractId: z.string().nullable(),
    createdAt: z.string().describe('RFC 3339, UTC.'),
    amountCents: z.int().nullable(),
    role: z
      .enum(['borrower', 'guarantor', 'participant'])
      .describe(
        "The customer's part in the order. A `participant` neither borrows nor guarantees, such as a company's representative.",
      ),
    borrower: z.string().describe("The requester's name, or their id where the order has no name."),
    state: z.string().describe("A desk order's `state`, or the status of an order from DynamoDB."),
    stateText: z.string().describe('The state in Portuguese.'),
    awaitsSignature: z.boolean(),
    participants: z.array(z.string()).describe('Their names, or their ids where the order has no name.'),
    signedBy: z
      .array(z.string())
      .nullable()
      .describe('Null if an order from DynamoDB does not say who signed.'),
    notSignedBy: z
      .array(z.string())
      .nullable()
      .describe('Who is asked to sign and has not. The rule may need only some of them. Null if unknown.'),
  })
  .meta({ title: 'ClientOrder' });

const roleTotalSchema = z.object({
  orders: z.int(),
  amountCents: z.int().describe('The sum of their amounts, in any state.'),
  signedCents: z.int().describe('The sum of the amounts of those that were signed.'),
});

const example = {
  clients: [{ clientId: '12ABC34501DE35', name: 'Metalúrgica Aurora Ltda' }],
  items: [
    {
      orderId: 'ord_01M81PDKKEBBWBKYMFH9KZJZRH',
      contractId: 'CCB-2026-0418',
      createdAt: '2026-11-22T12:00:00.000Z',
      amountCents: 7_300_000,
      role: 'borrower' as const,
      borrower: 'Metalúrgica Aurora Ltda',
      state: 'awaiting_signatures',
      stateText: 'Aguarda assinaturas',
      awaitsSignature: true,
      participants: ['Ana Lima', 'Rui Prado'],
      signedBy: ['Ana Lima'],
      notSignedBy: ['Rui Prado'],
    },
  ],
  total: 1,
  totals: {
    borrower: { orders: 1, amountCents: 7_300_000, signedCents: 0 },
    guarantor: { orders: 0, amountCents: 0, signedCents: 0 },
  },
  awaiting: 1,
  next: null,
  coverage: { until: '2026-11-23T12:00:00.000Z', sources: ['desk' as const, 'archive' as const] },
};

export const clientListSchema = z
  .object({
    clients: z
      .array(z.object({ clientId: z.string(), name: z.string().nullable() }))
      .describe("The token's `clients`. A company has a name once the desk has had an order of it."),
    items: z.array(clientOrderSchema),
    total: z.int().describe('The orders on all pages.'),
    totals: z
      .object({ borrower: roleTotalSchema, guarantor: roleTotalSchema })
      .describe('What the customer borrows and what they guarantee, on all pages.'),
    awaiting: z.int().describe('Those of `total` that await a signature.'),
    next: z.string().nullable(),
    coverage: reportSchema.shape.coverage,
  })
  .meta({ title: 'ClientOrderPage', examples: [example] });

export type ClientOrder = z.output<typeof clientOrderSchema>;
export type ClientList = z.output<typeof clientListSchema>;
