import { z } from 'zod';
import { signingHosts, signingUrl } from '../../shared/signing-url.ts';
import { amount, email, key, keys, name, text } from './fields.ts';

const days = z.int().min(1).max(36_500);

/** The record of a bank department (area): which orders it accepts, and on which terms. */
export const areaSchema = z
  .strictObject({
    id: key,
    name,
    acronym: text(20).optional(),
    costCenter: text(40).optional(),
    active: z.boolean().optional(),
    product: key.optional(),
    platforms: keys.optional(),
    signatureMethods: keys.optional(),
    powers: keys.optional(),
    declaredPowers: keys.optional().describe('Powers for which the order itself declares who signs.'),
    guarantorPower: key
      .optional()
      .describe('The power that a guarantor company needs. Default: `sign_guarantee`.'),
    securesOwnDebt: z
      .boolean()
      .optional()
      .describe("An order for a mortgage secures the requester's own debt, unless it says otherwise."),
    requesters: z
      .array(z.enum(['company', 'person']))
      .min(1)
      .optional(),
    requiresCivilRecords: z
      .boolean()
      .optional()
      .describe(
        "false: an individual's missing civil data needs no review, and the decision says what was not checked. Default: true.",
      ),
    amountRequired: z.boolean().optional(),
    minAmount: amount.optional(),
    maxAmount: amount.optional(),
    minGuarantors: z.int().min(0).max(100).optional(),
    maxGuarantors: z.int().min(0).max(100).optional(),
    decisionDeadlineDays: days.optional(),
    tracksSignatures: z
      .boolean()
      .optional()
      .describe(
        'false: later orders end at the decision, and another system collects the signatures. Default: true.',
      ),
    signingDeadlineDays: days.optional(),
    maxSigningDeadlineDays: days
      .optional()
      .describe("The limit of an order's own or extended deadline. Default: `signingDeadlineDays`."),
    awaitPendingChanges: z
      .boolean()
      .optional()
      .describe(
        "A signature is `unconfirmed` while a proposed change would take its signer's power, even with effect from after the signature. Default: false.",
      ),
    draftRetentionDays: days.optional(),
    evidenceRetentionDays: days.optional(),
    signingUrl: signingUrl
      .optional()
      .describe('Where signers sign. `{orderKey}` and `{contractId}` are filled in.'),
    signingHosts: signingHosts
      .min(1)
      .optional()
      .describe("Other hosts that an order's `signingUrl` may name."),
    callbacks: z.boolean().optional(),
    notify: z.boolean().optional(),
    refusalEmail: email.optional(),
  })
  .meta({ title: 'MandateArea' });
