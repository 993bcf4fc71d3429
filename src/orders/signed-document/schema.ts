import { z } from 'zod';
import { documentExample, documentSchema } from '../../mandates/mandates.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { pdfLimits } from '../../signed-pdf/signed-pdf.ts';
import { pdfCheckExample, pdfCheckSchema } from '../authority/check-schema.ts';
import { rejectionReasons } from '../decide/sufficiency.ts';
import { orderExample, summaryExample } from '../view/examples.ts';
import { orderSchema, orderSummarySchema } from '../view/schema.ts';

/** Why a signature in an uploaded PDF was not recorded as a signature of the order. */
export const omissions = [
  'not_valid',
  'company_certificate',
  'seal',
  'no_cpf',
  'before_order',
  'in_future',
  'after_deadline',
] as const;
export type Omission = (typeof omissions)[number];

const standings = new Set([
  'counts',
  'awaits_confirmation',
  'rejected',
  ...omissions,
  ...rejectionReasons,
] as const);

const awaitedStep = z.enum(['acceptance', 'confirmation']);

const signedDocumentSchema = z
  .object({
    ...documentSchema.shape,
    receivedAt: z.string().describe('RFC 3339, UTC.'),
    match: z
      .enum(['matches', 'confirmed', 'unconfirmed'])
      .describe(
        "Whether the file is the order's contract: by its hash, by a person's word, or not known yet.",
      ),
    confirmedBy: z.string().nullable(),
    awaits: awaitedStep
      .nullable()
      .describe('What the file needs from a reviewer. Null if nothing, or if the order has ended.'),
    rewritten: z
      .boolean()
      .describe('The file is not the contract plus signatures. It counts only once accepted.'),
    reviewable: z
      .array(z.int())
      .describe('The indexes in `check.signatures` that a reviewer can still accept.'),
    acceptances: z.array(
      z.object({
        by: z.string(),
        at: z.string().describe('RFC 3339, UTC.'),
        reason: z.string(),
        evidence: z.string().nullable(),
        signatures: z.array(z.int()).describe('Indexes in `check.signatures`.'),
      }),
    ),
    rejection: z
      .object({ by: z.string(), at: z.string().describe('RFC 3339, UTC.'), reason: z.string() })
      .nullable(),
    otherOrders: z
      .array(z.string().nullable())
      .describe(
        'The orders that already have a signature which awaits confirmation here. Null for one of another area.',
      ),
    check: pdfCheckSchema,
    standings: z
      .array(z.enum([...standings]))
      .describe('For each entry of `check.signatures`: `counts`, or why it does not.'),
  })
  .meta({ title: 'SignedDocument' });

export type SignedDocument = z.output<typeof signedDocumentSchema>;

const example: SignedDocument = {
  ...documentExample,
  receivedAt: documentExample.uploadedAt,
  match: 'matches',
  confirmedBy: null,
  awaits: null,
  rewritten: false,
  reviewable: [],
  acceptances: [],
  rejection: null,
  otherOrders: [],
  check: pdfCheckExample,
  standings: ['counts'],
};

export const orderWithDocumentSchema = orderSchema
  .extend({ signedDocument: signedDocumentSchema })
  .meta({ title: 'OrderWithSignedDocument', examples: [{ ...orderExample, signedDocument: example }] });

export const signedDocumentsSchema = z
  .object({
    contract: documentSchema.nullable().describe("The contract's file, if it was uploaded."),
    items: z.array(signedDocumentSchema).describe('Oldest first.'),
  })
  .meta({ examples: [{ contract: null, items: [example] }] });

export const waitingDocumentsSchema = z
  .object({
    items: z.array(
      orderSummarySchema
        .extend({ awaits: awaitedStep.describe("What the order's oldest waiting file needs.") })
        .meta({ title: 'OrderWithWaitingDocument' }),
    ),
    total: z.int(),
  })
  .meta({ examples: [{ items: [{ ...summaryExample, awaits: 'acceptance' }], total: 1 }] });

export type WaitingDocuments = z.output<typeof waitingDocumentsSchema>;

const statement = storableText(2_000).trim().min(3);

export const acceptanceSchema = z
  .strictObject({
    reason: statement,
    evidence: statement
      .optional()
      .describe('How the identity was verified elsewhere. Required for an unknown authority.'),
    signatures: z
      .array(z.int().min(0))
      .max(pdfLimits.signatures)
      .optional()
      .describe('The indexes in `check.signatures` to accept. Default: all of `reviewable`.'),
  })
  .meta({
    title: 'DocumentAcceptance',
    examples: [{ reason: 'A plataforma só acrescentou o número do envelope.' }],
  });

export type AcceptanceRequest = z.output<typeof acceptanceSchema>;

export const rejectionSchema = z
  .strictObject({ reason: statement })
  .meta({ title: 'DocumentRejection', examples: [{ reason: 'O valor difere do contrato.' }] });

const difference = z.object({
  page: z.int().describe('In the signed file, from 1.'),
  before: z.string(),
  removed: z.string(),
  added: z.string(),
  after: z.string(),
});

export const comparisonSchema = z
  .object({
    comparable: z.boolean().describe('False if either file has no readable text, such as a scan.'),
    pages: z.object({ contract: z.int(), signed: z.int() }).nullable(),
    differences: z.array(difference),
  })
  .meta({
    title: 'DocumentComparison',
    examples: [
      {
        comparable: true,
        pages: { contract: 1, signed: 1 },
        differences: [
          { page: 1, before: '', removed: '', added: 'Envelope 7F3A', after: 'CÉDULA DE CRÉDITO' },
        ],
      },
    ],
  });
