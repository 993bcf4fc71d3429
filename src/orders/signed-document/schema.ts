import { z } from 'zod';
import { documentExample, documentSchema } from '../../mandates/mandates.ts';
import { pdfCheckExample, pdfCheckSchema } from '../authority/check-schema.ts';
import { rejectionReasons } from '../signing/sufficiency.ts';
import { orderExample } from '../view/examples.ts';
import { orderSchema } from '../view/schema.ts';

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

const standings = new Set(['counts', 'awaits_confirmation', ...omissions, ...rejectionReasons] as const);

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
