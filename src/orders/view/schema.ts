import { z } from 'zod';
import { modelMessages } from '../../platform/messaging/model-messages.ts';
import { quorumOutputSchema } from '../../quorum/quorum.ts';
import { furtherActSchema } from '../decide/review/schema.ts';
import { failureReasons, orderStatuses, waitReasons } from '../model.ts';
import { orderPresentationSchema, partyPresentationSchema } from '../presentation/schema.ts';
import {
  holdReasonSchema,
  messageHead,
  orderStateSchema,
  rejectedOperationSchema,
  signingMessages,
  signingSchema,
  signingStateSchema,
  waitCauseSchema,
} from '../presentation/signing-schema.ts';
import { draftExample, messagesExample, orderExample, summaryExample } from './examples.ts';
import { progressSchema } from './progress.ts';

/**
 * Response schemas of the order routes, as published in the OpenAPI document. The view types are inferred
 * from them.
 */
const instant = z.string().describe('RFC 3339, UTC.');
const verdict = z.enum(['quorum', 'no_quorum', 'undetermined']);
const party = z.discriminatedUnion('type', [
  z.object({ type: z.literal('company'), document: z.string() }),
  z.object({ type: z.literal('person'), document: z.string() }),
]);

export const orderKeyParams = z.object({ orderKey: z.string().max(64) });

export const failureReason = z.enum(failureReasons);

const waiting = z.object({
  reason: z.enum(waitReasons),
  partner: z.string().nullable(),
});

const name = z.string().nullable().describe('null if not known yet.');
const namedParty = z.discriminatedUnion('type', [
  party.options[0].extend({ name }),
  party.options[1].extend({ name }),
]);

/**
 * The author of an action: the subject claim of their access token, and their name if they have signed in to
 * the portal.
 */
const author = z.object({ id: z.string(), name: z.string().nullable() });

/** The fields that every response about an order repeats from its request. `requestedFields` fills them in. */
export const requestedFieldsSchema = z.object({
  platform: z.string(),
  signatureMethod: z.string(),
  power: z.string(),
  amountCents: z.int().nullable(),
  requester: party,
  guarantors: z.array(party),
  furtherActs: z
    .array(z.object({ power: z.string(), party: z.string() }))
    .optional()
    .describe('Absent if the order has none.'),
  securesOwnDebt: z.boolean().optional().describe('Absent unless the request gave it.'),
});

const createdOrder = z.object({
  orderKey: z.string(),
  areaId: z.string(),
  contractId: z.string().nullable(),
  state: orderStateSchema,
  status: z.enum(orderStatuses),
  verdict: verdict.nullable(),
  failureReason: failureReason.nullable(),
  waiting: waiting.nullable(),
  ...requestedFieldsSchema.shape,
  createdAt: instant,
  decideBy: instant,
  decidedAt: instant.nullable(),
  archivedAt: instant
    .nullable()
    .describe('When its evidence moved to the archive. It can be read and signed as before.'),
});

const orderSummary = createdOrder.extend({
  signingState: signingStateSchema.nullable().describe('null unless the status is `completed`.'),
  outdated: z
    .boolean()
    .describe('The order awaits signatures, but its decision has expired. Same as `signing.outdated`.'),
  hold: holdReasonSchema.nullable().describe('Why the order is on hold. Same as `signing.hold.reason`.'),
  contradicted: z.boolean().describe('The order is signed, but a later entry contradicts its signatures.'),
  requester: namedParty,
  guarantors: z.array(namedParty),
  combinations: z
    .int()
    .nullable()
    .describe('How many combinations of people may sign for the requester; null without a quorum.'),
  progress: progressSchema
    .nullable()
    .describe('Who has signed and who is missing; null without `signingState`.'),
  createdBy: author,
  updatedAt: instant,
});

export const orderSummarySchema = orderSummary.meta({ title: 'OrderSummary' });

export const createdOrderSchema = createdOrder.meta({ title: 'CreatedOrder', examples: [draftExample] });

const person = z
  .object({
    id: z.string(),
    document: z.string(),
    name: z.string().nullable(),
    email: z.string().nullable().describe('Masked.'),
    phone: z.string().nullable().describe('Masked.'),
    status: quorumOutputSchema.shape.people.element.shape.status,
    reasons: quorumOutputSchema.shape.people.element.shape.reasons,
    reserved: z.boolean(),
    enabled: z.boolean(),
    signer: z
      .boolean()
      .describe('Asked to sign: is in a combination, and among `signers` if the order names them.'),
    groups: z.array(z.string()).describe('The signing groups that they belong to.'),
    impediments: z.array(z.string()).describe('Why they cannot sign, one phrase each.'),
    reservationTexts: z
      .array(z.string())
      .optional()
      .describe("The bank's own words on their reservations. Show them only to its staff."),
  })
  .meta({ title: 'OrderPerson' });

const doubt = z
  .discriminatedUnion('kind', [
    z.object({
      kind: z.literal('reservation'),
      person: z.string(),
      reservation: z.int(),
      text: z.string().nullable(),
    }),
    z.object({
      kind: z.literal('rule'),
      rule: z.string(),
      version: z.int(),
      effect: z.enum(['permit', 'forbid']),
      groups: z.array(z.string()).describe('The groups that its alternatives may name.'),
    }),
  ])
  .meta({ title: 'Doubt' });

const decidedParty = z.object({
  role: z.enum(['requester', 'guarantor']),
  type: z.enum(['company', 'person']),
  document: z.string(),
  name,
  verdict,
  failureReason: failureReason.nullable(),
  people: z.array(person),
  combinations: z
    .array(z.array(z.string()))
    .describe('Combinations that may sign, as ids from `people`. Empty unless the verdict is `quorum`.'),
  combinationsTotal: z.int().describe('Can exceed the number listed.'),
  remedies: z
    .array(
      z.object({
        steps: z.array(
          z.object({
            person: z.string().nullable().describe('null: a document is missing, whoever signs.'),
            text: z.string(),
          }),
        ),
        signers: z.array(z.string()).describe('Who can sign together after these steps.'),
      }),
    )
    .describe('The shortest ways to reach a quorum. Each needs all of its steps.'),
  doubts: z
    .array(doubt)
    .describe('Open questions about reservations and rules. `GET …/review` lists all questions.'),
  presentation: partyPresentationSchema,
  input: z
    .record(z.string(), z.unknown())
    .describe('The decided input. With it, `lastro quorum verify` checks the certificate.'),
  decision: quorumOutputSchema,
  explanation: z.string(),
  certificate: z.string().nullable(),
});

const decidedAct = decidedParty.extend({
  power: z.string(),
  powerName: z.string(),
  furtherAct: furtherActSchema,
});

const partySchema = decidedParty
  .extend({
    acts: z
      .array(decidedAct.meta({ title: 'OrderAct' }))
      .optional()
      .describe(
        "Only if the party has further acts: the decision on each act, its own first. The party's `verdict`, `people`, `combinations` and `presentation` then cover all acts; its other fields are those of the act that decides the verdict.",
      ),
  })
  .meta({ title: 'OrderParty' });

const order = orderSummary.extend({
  waiting: waiting
    .extend({
      cause: waitCauseSchema,
      rejectedOperation: rejectedOperationSchema,
      since: instant,
      attempts: z.int(),
      nextAttemptAt: instant.nullable().describe('null while the order waits for a review.'),
      others: z.int().describe('Other orders that wait for the same partner, counted up to 1000.'),
    })
    .nullable(),
  presentation: orderPresentationSchema,
  signing: signingSchema.nullable().describe('null unless the status is `completed`.'),
  remindable: z.boolean().describe('Whether `remind` has anybody to notify.'),
  metadata: z.record(z.string(), z.unknown()),
  signingUrl: z.string().optional().describe('The link that signers get, if the order or its area has one.'),
  contract: z
    .object({ sha256: z.string(), length: z.int() })
    .optional()
    .describe('The PDF to be signed, if the order names one.'),
  certificate: z.string().nullable(),
  parties: z.array(partySchema),
  evidence: z
    .array(z.object({ partner: z.string(), receivedAt: instant, sha256: z.string() }))
    .describe('The partner responses stored for the order.'),
  notifications: z
    .array(
      z.object({
        person: z.string().nullable().describe('The opaque id of the person; null: the area itself.'),
        name: z.string().nullish().describe("The person's name, also if they are no longer in `parties`."),
        template: z.enum([
          'signature_requested',
          'order_refused',
          'quorum_missing',
          'order_withdrawn',
          'order_expired',
          'order_held',
        ]),
        channel: z.string().nullable().describe('As the notification system names it: `email`, `sms`, …'),
        sentAt: instant,
        status: z.enum(['sent', 'delivered', 'returned']),
        statusAt: instant.nullable(),
      }),
    )
    .describe('Who was notified, when, on which channel, and whether it was delivered.'),
  timeline: z.array(
    z.object({
      type: z.string(),
      at: instant,
      by: z.string(),
      name: z.string().nullable().describe('Set if the actor signed in at the portal.'),
      detail: z.record(z.string(), z.unknown()),
    }),
  ),
});

export const orderSchema = order.meta({ title: 'Order', examples: [orderExample] });

export const orderPageSchema = z
  .object({ items: z.array(orderSummarySchema), next: z.string().nullable() })
  .meta({ title: 'OrderPage', examples: [{ items: [summaryExample], next: null }] });

const decidedMessage = z.object({
  type: z.literal('envelope.quorum_decided'),
  ...messageHead,
  platform: z.string().optional().describe('A stored message may lack it.'),
  signatureMethod: z.string().optional().describe('A stored message may lack it.'),
  contract: z
    .object({ sha256: z.string(), length: z.int() })
    .optional()
    .describe('The file to be signed, if the order names one.'),
  verdict: z.enum(['quorum', 'no_quorum']),
  signingState: z
    .enum(['awaiting_signatures', 'not_tracked'])
    .optional()
    .describe('With a quorum. A stored message may lack it.'),
  failureReason: failureReason.nullable(),
  reasons: quorumOutputSchema.shape.reasons,
  parties: z.array(
    partySchema.pick({ role: true, type: true, document: true, verdict: true, failureReason: true }).extend({
      reasons: quorumOutputSchema.shape.reasons,
      people: z.array(
        person
          .omit({
            email: true,
            phone: true,
            status: true,
            groups: true,
            impediments: true,
            reservationTexts: true,
          })
          .meta({ title: 'Signer' }),
      ),
      declined: z
        .array(z.string())
        .optional()
        .describe('Who has declined to sign, as ids from `people`. Absent if nobody has.'),
      combinations: z
        .array(z.array(z.string()))
        .describe('Combinations that may sign, as ids from `people`.'),
      combinationsTotal: z.int(),
      certificate: z.string().nullable().optional().describe('Only if there are several parties or acts.'),
      acts: z
        .array(
          decidedAct.pick({
            power: true,
            furtherAct: true,
            verdict: true,
            failureReason: true,
            certificate: true,
          }),
        )
        .optional()
        .describe('Only if the party has further acts. Its own act is the first.'),
    }),
  ),
  certificate: z.string().nullable(),
  decidedAt: instant,
});

/** All message types delivered to areas: those of `lifecycle/transitions.ts`, and those of other modules. */
const message = z
  .discriminatedUnion('type', [
    decidedMessage.meta({ title: 'QuorumDecided' }),
    z
      .object({
        type: z.enum(['envelope.cancelled', 'envelope.failed']),
        ...messageHead,
        failureReason,
        endedAt: instant,
      })
      .meta({ title: 'OrderEnded' }),
    z
      .object({
        type: z.literal('quorum.expiring'),
        id: z.string(),
        areaId: z.string(),
        case: z.string().describe("The company's case name in the portfolio."),
        outlook: z
          .enum(['lost', 'none'])
          .describe('`lost`: the company will lose quorum. `none`: it already has no quorum.'),
        at: instant.describe('When it loses quorum.'),
        regainedAt: instant.nullable(),
        verdict: z.enum(['no_quorum', 'undetermined']),
        reasons: quorumOutputSchema.shape.reasons,
        causes: z.array(z.looseObject({ kind: z.string() })),
        nearest: z.looseObject({}).nullable().describe('The smallest fix.'),
      })
      .meta({ title: 'QuorumExpiring' }),
    decidedMessage.extend({ type: z.literal('envelope.redecided') }).meta({
      title: 'OrderRedecided',
      description: 'A new decision with a quorum replaces the previous one.',
    }),
    ...signingMessages,
    ...modelMessages,
    z
      .object({
        type: z.enum(['envelope.needs_review', 'envelope.deciding']),
        ...messageHead,
        decideBy: instant,
      })
      .meta({
        title: 'OrderWaiting',
        description: 'The first decision needs a review, or waits for a partner after it needed one.',
      }),
  ])
  .meta({ title: 'Message' });

export const messagePageSchema = z
  .object({
    messages: z.array(message),
    next: z.string().describe('Pass it as `after`. Store it to resume after a restart.'),
  })
  .meta({ title: 'MessagePage', examples: [messagesExample] });

export const simulationSchema = order
  .pick({ verdict: true, failureReason: true, presentation: true, parties: true })
  .extend({
    waiting: waiting
      .extend({ cause: waitCauseSchema, rejectedOperation: rejectedOperationSchema })
      .nullable(),
  })
  .meta({
    title: 'Simulation',
    examples: [
      {
        verdict: 'quorum',
        failureReason: null,
        waiting: null,
        presentation: orderExample.presentation,
        parties: orderExample.parties,
      },
    ],
  });

const named = z.object({ key: z.string(), name: z.string() });

/** An area's standards and legal limits, with the display names of the keys that it allows. */
export const standardsSchema = z
  .object({
    areaId: z.string(),
    name: z.string(),
    active: z.boolean(),
    platforms: z.array(named),
    signatureMethods: z.array(named),
    powers: z.array(
      named.extend({
        consultsPowers: z
          .boolean()
          .describe(
            'false: the order declares its representatives and who signs (`representatives`, `signing`).',
          ),
        guarantee: z.enum(['fianca', 'aval']).describe('What a guarantor of this act gives.'),
      }),
    ),
    requesterTypes: z.array(z.enum(['company', 'person'])),
    amount: z.object({
      required: z.boolean(),
      minCents: z.int().nullable(),
      maxCents: z.int().nullable(),
    }),
    guarantors: z.object({ min: z.int(), max: z.int() }),
    maxRepresentatives: z.int(),
    callbackAllowed: z.boolean(),
    tracksSignatures: z.boolean().optional().describe("false if the area's orders end at the decision."),
    notifyParticipants: z.boolean().describe('Whether Lastro invites the signers.'),
  })
  .meta({
    title: 'AreaStandards',
    examples: [
      {
        areaId: 'CRD01',
        name: 'Crédito a Empresas',
        active: true,
        platforms: [{ key: 'bankline', name: 'Bankline Empresas' }],
        signatureMethods: [{ key: 'digital', name: 'Assinatura digital (ICP-Brasil)' }],
        powers: [
          {
            key: 'sign_credit_contract',
            name: 'Contratar operação de crédito',
            consultsPowers: true,
            guarantee: 'fianca',
          },
        ],
        requesterTypes: ['company', 'person'],
        amount: { required: true, minCents: 100, maxCents: 5_000_000_000 },
        guarantors: { min: 0, max: 5 },
        maxRepresentatives: 20,
        callbackAllowed: true,
        notifyParticipants: true,
      },
    ],
  });

export const areasSchema = z
  .object({
    items: z.array(
      z.object({
        areaId: z.string(),
        name: z.string().nullable(),
        hasTrackedOrders: z
          .boolean()
          .optional()
          .describe('Set if some order of the area tracks its signatures.'),
        hasUntrackedOrders: z
          .boolean()
          .optional()
          .describe('Set if some order of the area ends at its decision.'),
      }),
    ),
    all: z.boolean().describe('The token allows every area; `items` are those that were used so far.'),
  })
  .meta({
    title: 'Areas',
    examples: [{ items: [{ areaId: 'CRD01', name: 'Crédito a Empresas' }], all: false }],
  });

/** The full view of an order. It includes representatives' CPFs, but masks their contact details. */
export type OrderView = z.output<typeof orderSchema>;
