import { z } from 'zod';
import { basedOnSchema, versionSchema } from '../../platform/http/versions.ts';
import { isLocalDate } from '../../shared/local-days.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { violation } from '../../shared/wording/violations/violations.ts';

export const lists = ['lapses', 'quorum', 'waiting'] as const;
export type List = (typeof lists)[number];

export const periods = ['30', '60', '90'] as const;

export const periodSchema = z.enum(periods).default('30').describe('How many days ahead to look.');

/**
 * A pagination cursor for the work list: the day, CNPJ, kind and `ref` of the last item on the previous page.
 */
export const cursorSchema = z
  .string()
  .max(200)
  .regex(/^[1-9]\d{3}-\d\d-\d\d\.[\dA-Z]*\.[a-z_]+\.[\w-]*$/, 'expected the `next` of an earlier page')
  .refine((cursor) => isLocalDate(cursor.slice(0, 10)), 'expected the `next` of an earlier page');

const itemSchema = z
  .object({
    kind: z
      .enum([
        'term',
        'instrument',
        'rule',
        'approval',
        'kept_answer',
        'quorum',
        'holding',
        'change',
        'order',
        'document',
        'unconfirmed',
        'clause',
        'reading',
      ])
      .describe('`holding`: the quorum is lost through a company that represents this one.'),
    day: z.iso
      .date()
      .describe(
        'The last valid day or, in `waiting`, the day that the wait began. It is in the past for a term whose role is vacant.',
      ),
    company: z.object({ cnpj: z.string(), name: z.string().nullable() }).nullable(),
    ref: z
      .string()
      .describe(
        "A change's or kept answer's id, an order's key, a document's hash, or a position in the record.",
      ),
    what: z.string().describe('A description in Portuguese.'),
    losesQuorum: z
      .boolean()
      .nullable()
      .describe('Whether some act has no quorum afterwards. null: not known.'),
  })
  .meta({ title: 'WorkItem' });

export type WorkItem = z.output<typeof itemSchema>;

const summarySchema = z.object({
  day: z.iso.date(),
  until: z.iso.date(),
  counts: z
    .object({ lapses: z.int(), quorum: z.int(), waiting: z.int() })
    .describe('The items in each list.'),
  notAnalysed: z.int().describe('Companies that await analysis. Their items may be missing from every list.'),
  unconfirmed: z
    .int()
    .describe('Records whose last change a restore undid. Their items may be wrong or missing.'),
});

export type WorkSummary = z.output<typeof summarySchema>;

export const workListSchema = z
  .object({ ...summarySchema.shape, items: z.array(itemSchema), next: z.string().nullable() })
  .meta({
    title: 'WorkList',
    examples: [
      {
        day: '2026-11-22',
        until: '2026-12-22',
        counts: { lapses: 1, quorum: 1, waiting: 0 },
        notAnalysed: 0,
        unconfirmed: 0,
        items: [
          {
            kind: 'term',
            day: '2026-11-30',
            company: { cnpj: '11222333000181', name: 'Padaria Aurora Ltda' },
            ref: '0',
            what: 'Mandato de Helena Prado (diretor)',
            losesQuorum: true,
          },
        ],
        next: null,
      },
    ],
  });

export const newSubscriptionSchema = z
  .strictObject({
    email: z.email(failsWith(violation('email'))).max(254),
    days: z.literal([30, 60, 90]).default(30),
    basedOn: basedOnSchema,
  })
  .meta({ examples: [{ email: 'ana@banco.example', days: 30 }] });

export const subscriptionSchema = z
  .object({
    sendsMail: z.boolean().describe('Whether this installation sends e-mail.'),
    version: versionSchema,
    subscription: z.object({ email: z.string(), days: z.int(), until: z.iso.date() }).nullable(),
  })
  .meta({
    title: 'WorkListSubscription',
    examples: [
      {
        sendsMail: true,
        version: '5d41402abc4b2a76',
        subscription: { email: 'ana@banco.example', days: 30, until: '2027-11-22' },
      },
    ],
  });

export type Subscription = NonNullable<z.output<typeof subscriptionSchema>['subscription']>;
