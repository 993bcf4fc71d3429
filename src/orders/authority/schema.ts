import { z } from 'zod';

export const authorities = ['sufficient', 'insufficient', 'undetermined'] as const;

/** Why the authority is `undetermined`. */
export const doubtWords = {
  unknown_company: 'No mandate is stored for this company.',
  partner_source:
    'Powers come from a partner system, which keeps no history. Send the PDF to an order instead.',
  unconfirmed_mandate:
    'A restore may have undone a change to this mandate; see `lastro mandates unconfirmed`.',
  claimed_time:
    'The result differs between the signing time that the file claims and its timestamp, or now if it has none. A claimed time proves nothing.',
  needs_review: 'A clause, a reservation or an approval needs a review. Send the PDF to an order.',
  period_limit: 'A signer has a limit per period, which only an order can reserve.',
  platform_or_product: 'The result depends on the platform or the product. Send the PDF to an order.',
  indeterminate_signature: 'The result depends on a signature that could not be validated.',
} as const;
export type Doubt = keyof typeof doubtWords;

/** Descriptions of whether a signature counts towards authority, and why not. */
export const standingWords = {
  counts: 'counts',
  repeated: 'the same person again; a person counts once',
  not_valid: 'does not count: the signature is not valid',
  company_certificate: "counts for nobody: a company's certificate does not show who used it",
  seal: "counts for nobody: a seal cannot express a company's will",
  no_cpf: 'counts for nobody: the certificate has no CPF',
  not_a_representative: 'does not count: not a representative of this company',
  no_power: 'does not count: no power for this act at that time',
  power_ended: 'does not count: the power ended before the signatures were complete',
  unconfirmed: 'could not be confirmed',
} as const;
export type Standing = keyof typeof standingWords;

const keysOf = <Key extends string>(words: Record<Key, string>) => Object.keys(words) as [Key, ...Key[]];

export const authoritySchema = z.object({
  authority: z.enum(authorities),
  authorityReason: z.enum(keysOf(doubtWords)).nullable().describe('Why the authority is `undetermined`.'),
  authorityText: z.string().describe('The result in plain English.'),
  signers: z
    .array(z.object({ standing: z.enum(keysOf(standingWords)), text: z.string() }))
    .describe('What each entry of `signatures` contributes, in the same order.'),
  missing: z
    .array(z.array(z.object({ cpf: z.string(), name: z.string().nullable() })))
    .describe('Up to five sets of people; any one would complete the signatures today.'),
  beforeRecord: z
    .boolean()
    .describe(
      'A signature is older than the stored mandate, whose undated entries were assumed to hold then.',
    ),
});

export type Authority = z.output<typeof authoritySchema>;
