import { z } from 'zod';
import { furtherActSchema } from '../decide/review/schema.ts';
import { rejectionReasons } from '../decide/sufficiency.ts';
import { holdReasons, signingStates, withdrawalCauses } from '../lifecycle/signing-state.ts';
import { orderStates } from '../lifecycle/states.ts';
import { failureReasons, waitCauses } from '../model.ts';

const instant = z.string().describe('RFC 3339, UTC.');

export const orderStateSchema = z
  .enum(orderStates)
  .describe(
    'Where the order is in its life cycle. Ask people to sign only in `awaiting_signatures`, or on the decision that gives `not_tracked`.',
  );

export const signingStateSchema = z.enum(signingStates);

export const holdReasonSchema = z.enum(holdReasons);

export const waitCauseSchema = z
  .enum(waitCauses)
  .optional()
  .describe('No partner is down: a restore undid a change to a mandate. See `lastro mandates unconfirmed`.');

export const rejectedOperationSchema = z
  .string()
  .optional()
  .describe(
    'The partner responds, but rejects this operation, or its response cannot be used. Its address, credentials or adapter must be corrected.',
  );

const withdrawal = {
  cause: z.enum(withdrawalCauses),
  reason: z
    .string()
    .nullable()
    .describe('The text given to `withdraw` or `not-signed`, or the `failureReason` of the new decision.'),
};

const signature = z.object({
  person: z.string().describe('The opaque id of the signer.'),
  document: z.string(),
  signedAt: instant,
});

/** Schema of the `signing` field of an order with a quorum: the progress of its signatures. */
export const signingSchema = z
  .object({
    state: signingStateSchema,
    deadline: instant
      .nullable()
      .describe(
        'When the order expires; null if neither it nor its area sets a deadline, or during a hold caused by an upgrade.',
      ),
    endedAt: instant
      .nullable()
      .describe(
        'When the signatures became sufficient, but not before the decision; or when the order was withdrawn or expired. For `not_tracked`, the time of the decision.',
      ),
    withdrawal: z.object(withdrawal).nullable(),
    outdated: z
      .boolean()
      .describe(
        'The order awaits signatures and `stableUntil` has passed: call `remind` or `revalidate` before asking anybody.',
      ),
    hold: z
      .object({
        reason: holdReasonSchema,
        cause: waitCauseSchema,
        rejectedOperation: rejectedOperationSchema,
        since: instant,
        questions: z
          .array(
            z.object({ party: z.int(), furtherAct: furtherActSchema, fact: z.string(), text: z.string() }),
          )
          .describe('What a reviewer must say about signatures. `GET …/review` lists all questions.'),
        conditionalSigners: z
          .array(z.object({ party: z.int(), furtherAct: furtherActSchema, people: z.array(z.string()) }))
          .optional()
          .describe(
            'The ids of those who signed subject to a condition that a reviewer must confirm, and of their co-signers.',
          ),
      })
      .nullable()
      .describe('Why the order, although it awaits signatures, may not be signed now.'),
    contradictedAt: instant
      .nullable()
      .describe(
        'The order is signed, but since this instant a later entry says that its signatures were insufficient.',
      ),
    sufficient: z.boolean().describe('Whether the reported signatures were sufficient when they were made.'),
    signatures: z.array(
      signature.extend({
        name: z.string().nullable(),
        signedOn: z
          .string()
          .nullable()
          .optional()
          .describe('Set if only the day is known. `signedAt` is then its start in São Paulo.'),
        reportedAt: instant.optional().describe('When the order received the signature.'),
        onPaper: z.boolean().optional(),
        parties: z
          .array(z.string())
          .nullable()
          .optional()
          .describe('The CPFs or CNPJs of the parties that it is for. null: all.'),
        reference: z.string().nullable(),
        counts: z.boolean(),
        reason: z.enum(rejectionReasons).nullable().describe('Why the signature does not count.'),
      }),
    ),
    missing: z
      .array(
        z.object({
          party: z.int().describe('Index into `parties`.'),
          anyOf: z
            .array(z.array(z.string()))
            .describe('Up to five sets of people; any one completes the party.'),
        }),
      )
      .describe(
        'Parties whose signatures are not sufficient yet. Empty once the order has ended, and while it is outdated or on hold.',
      ),
    otherDecisions: z
      .array(
        z.object({
          party: z.int(),
          furtherAct: furtherActSchema,
          decidedAt: instant,
          verdict: z.enum(['quorum', 'no_quorum', 'undetermined']),
          superseded: z.boolean().describe('false: this decision withdrew the order or put it on hold.'),
          certificate: z.string().nullable(),
          input: z.record(z.string(), z.unknown()),
        }),
      )
      .describe('Decisions other than the one in `parties`, oldest first.'),
  })
  .meta({ title: 'Signing' });

export type Signing = z.output<typeof signingSchema>;

/** Fields common to every message about an order. */
export const messageHead = {
  id: z.string(),
  orderKey: z.string(),
  areaId: z.string(),
  contractId: z.string().nullable().optional().describe("The order's. A stored message may lack it."),
  metadata: z
    .record(z.string(), z.unknown())
    .optional()
    .describe("The order's. A stored message may lack it."),
  power: z.string().optional().describe("The order's. A stored message may lack it."),
  amountCents: z.int().nullable().optional().describe("The order's. A stored message may lack it."),
  state: orderStateSchema.optional().describe("The order's, after this event. A stored message may lack it."),
  updatedAt: instant.optional().describe('When the event was recorded. A stored message may lack it.'),
};
const head = { ...messageHead, endedAt: instant };

/** Schemas of the messages sent about an order after its decision. */
export const signingMessages = [
  z
    .object({
      type: z.literal('envelope.signed'),
      ...head,
      signingState: z.literal('signed'),
      signatures: z.array(signature).describe('The signatures that count.'),
    })
    .meta({ title: 'OrderSigned' }),
  z
    .object({
      type: z.literal('envelope.withdrawn'),
      ...head,
      signingState: z.literal('withdrawn'),
      ...withdrawal,
    })
    .meta({ title: 'OrderWithdrawn' }),
  z
    .object({ type: z.literal('envelope.expired'), ...head, signingState: z.literal('expired') })
    .meta({ title: 'OrderExpired' }),
  z
    .object({
      type: z.literal('envelope.held'),
      ...messageHead,
      signingState: z.literal('awaiting_signatures'),
      reason: holdReasonSchema,
      failureReason: z.enum(failureReasons).nullable(),
      heldAt: instant,
    })
    .meta({ title: 'OrderHeld', description: 'The order may not be signed until `envelope.redecided`.' }),
  z
    .object({
      type: z.literal('envelope.contradicted'),
      ...messageHead,
      signingState: z.literal('signed'),
      contradictedAt: instant.nullable().describe('null: a correction has lifted the flag.'),
    })
    .meta({ title: 'OrderContradicted' }),
  z
    .object({
      type: z.literal('envelope.partially_signed'),
      ...messageHead,
      signingState: z.literal('awaiting_signatures'),
      signatures: z.array(signature).describe('The signatures that count so far.'),
      missing: signingSchema.shape.missing,
    })
    .meta({
      title: 'OrderPartiallySigned',
      description:
        'Replaces the previous lists. Sent when a signature starts to count or its signer loses the power, and after `envelope.redecided` if any counts.',
    }),
  z
    .object({
      type: z.literal('envelope.signatures_changed'),
      ...messageHead,
      signingState: z.literal('signed'),
      signatures: z.array(signature).describe('The signatures that count.'),
    })
    .meta({
      title: 'OrderSignaturesChanged',
      description: 'Replaces the list of `envelope.signed`. Sent when a further signature counts.',
    }),
  z
    .object({
      type: z.literal('envelope.outdated'),
      ...messageHead,
      signingState: z.literal('awaiting_signatures'),
      outdatedAt: instant,
    })
    .meta({
      title: 'OrderOutdated',
      description:
        'A term or rule in the decision has begun or ended. Call `revalidate` before asking anybody to sign.',
    }),
  z
    .object({
      type: z.literal('envelope.extended'),
      ...messageHead,
      signingState: z.literal('awaiting_signatures'),
      previousDeadline: instant,
      deadline: instant,
    })
    .meta({ title: 'OrderExtended' }),
] as const;
