import { z } from 'zod';
import { storableText as text } from '../../../platform/http/text-schema.ts';
import { failsWith } from '../../../shared/schema-violations.ts';
import { isCpf } from '../../../shared/wording/check-digits.ts';
import { violation } from '../../../shared/wording/violations/violations.ts';
import { plainDocument } from '../../../shared/written/document.ts';

const id = text(200).min(1);

/** One way to satisfy a rule, as a reviewer reads its text. */
export const alternativeSchema = z.strictObject({
  id,
  requires: z
    .array(
      z.strictObject({
        group: id,
        min: z.union([z.int().min(1), z.literal('all'), z.literal('majority')]),
        by: z.enum(['heads', 'weight']).exactOptional(),
      }),
    )
    .exactOptional(),
  counting: z.enum(['distinct', 'cumulative']).exactOptional(),
  mandatory: z.array(id).exactOptional(),
  notTogether: z.array(z.tuple([id, id])).exactOptional(),
  excludesRequester: z.boolean().exactOptional(),
});

export const furtherActSchema = z
  .int()
  .min(0)
  .exactOptional()
  .describe("Index into `furtherActs`. Absent for the party's own act.");

const act = {
  party: z.int().min(0).describe('0 is the requester; guarantors follow in their order.'),
  furtherAct: furtherActSchema,
};

const reservationSettlement = z.strictObject({
  kind: z.literal('reservation'),
  ...act,
  person: id.describe('The opaque id of the person.'),
  group: id
    .exactOptional()
    .describe("Given if the reservation limits the person's membership of this group."),
  reservation: z.int().min(0).describe("The reservation's index, as in the decision."),
  outcome: z.enum(['applies', 'does_not_apply']),
});

const ruleSettlement = z
  .strictObject({
    kind: z.literal('rule'),
    ...act,
    rule: id,
    outcome: z.enum(['applies', 'does_not_apply']),
    alternatives: z
      .array(alternativeSchema)
      .min(1)
      .exactOptional()
      .describe('The alternatives that an applicable permitting rule states, as read by the reviewer.'),
  })
  .describe('Resolves a rule whose text could not be converted into conditions.');

const factSettlement = z
  .strictObject({ kind: z.literal('fact'), ...act, fact: id, outcome: z.enum(['holds', 'does_not_hold']) })
  .describe("States whether a condition is met, such as a board's approval.");

const termSettlement = z
  .strictObject({
    kind: z.literal('term'),
    ...act,
    person: id,
    group: id,
    outcome: z.enum(['renewed', 'ended']),
  })
  .describe('States whether a term that has ended was renewed.');

const relativeSettlement = z
  .strictObject({
    kind: z.literal('relative'),
    ...act,
    person: id,
    reservation: z.int().min(0),
    cpf: z
      .string()
      .overwrite(plainDocument)
      .refine(isCpf, failsWith({ code: 'cpf', message: 'expected a CPF: 11 digits with valid check digits' }))
      .exactOptional()
      .describe("The spouse's CPF. Required if the source does not know who the spouse is."),
    name: text(200).min(2),
    email: z.email().max(254),
    phone: z
      .string()
      .regex(/^\+?\d{10,15}$/, failsWith(violation('phone')))
      .exactOptional(),
  })
  .describe('Names a spouse or assistant who must sign and whom the source does not know.');

/** A reviewer's answer to one doubt. */
export const resolutionSchema = z.discriminatedUnion('kind', [
  reservationSettlement,
  ruleSettlement,
  factSettlement,
  termSettlement,
  relativeSettlement,
]);

export type Resolution = z.output<typeof resolutionSchema>;

/** The body of `POST /v1/orders/{key}/review`. */
export const reviewSchema = z.strictObject({
  reason: text(4_000).min(10).describe("The reviewer's reasoning."),
  evidence: text(4_000).min(1).describe('Where the evidence is: a document, a protocol number or a link.'),
  settlements: z.array(resolutionSchema).min(1).max(500),
  document: z.string().max(64).optional().describe('The `sha256` of a document of one of the parties.'),
  digest: z
    .string()
    .max(64)
    .optional()
    .describe(
      'The `digest` of the questions that were answered. If they have changed since, the review gets 409. Without it, the review gets 409 if they have changed while the order waited.',
    ),
  keep: z
    .strictObject({
      until: z.iso.date().describe('The last valid day in São Paulo, at most five years ahead.'),
      upToCents: z
        .int()
        .min(0)
        .nullable()
        .optional()
        .describe(
          "Max amount per order; null for no limit. Default: this order's amount. A higher one applies once a second person approves it (`GET /v1/reviews/ceilings`).",
        ),
      sameContract: z
        .boolean()
        .optional()
        .describe("Only for orders with this order's `contractId`. Default: true, if it has one."),
    })
    .optional()
    .describe(
      'Keeps the answers as approvals, which later orders of this area and power reuse, except those that the reviewer places.',
    ),
});

export type Review = z.output<typeof reviewSchema>;
