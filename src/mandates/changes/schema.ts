import { z } from 'zod';
import { documentReference, text } from '../model/fields.ts';
import { findingCodes } from '../model/finding-classes.ts';
import { incomingSchemas } from '../model/incoming.ts';
import { kinds, sections } from '../model/schema.ts';
import { actKind, actor, combinations, instant, isoDay, mergedRow, names } from '../view/schema.ts';

/** Request and response schemas of mandate changes and their previews. */

export const maxChangeRecords = 100;

/** Mandate records grouped by kind (companies, people, powers, …), as in the sections of a mandates file. */
export const recordsSchema = z
  .strictObject({
    powers: z.array(sections.powers),
    platforms: z.array(sections.platforms),
    signatureMethods: z.array(sections.signatureMethods),
    areas: z.array(sections.areas),
    people: z.array(incomingSchemas.people),
    companies: z.array(incomingSchemas.companies),
  })
  .partial()
  .meta({ title: 'MandateRecords' });

export const formSchema = z
  .strictObject({
    kind: z.string().max(40),
    item: z.string().max(200).optional(),
    content: z.record(z.string(), z.unknown()).optional(),
  })
  .meta({ title: 'ProposalForm' });

export type ProposalForm = z.output<typeof formSchema>;

export const proposalFields = {
  isCorrection: z
    .boolean()
    .optional()
    .describe("The change corrects typing errors in stored companies, so it holds from their papers' dates."),
  basedOn: z
    .record(z.string().max(64), z.int().min(0))
    .optional()
    .describe(
      'The version that each record was edited from, by key; 0 for a new one. A later version is a conflict.',
    ),
  merges: z
    .boolean()
    .optional()
    .describe(
      "true: a company's later version is no conflict, if it changed other fields and entries than the proposal.",
    ),
  inviteAgain: z
    .boolean()
    .optional()
    .describe(
      'true: once the change is approved, people whose address it changes are invited again on their open orders.',
    ),
  resubmits: text(64)
    .optional()
    .describe('The rejected change that this one corrects. Its authors cannot approve this one.'),
  form: formSchema
    .optional()
    .describe(
      "The portal's form and its state, which the server does not interpret. A rejected change returns it.",
    ),
  reason: text(4_000).min(5),
  document: documentReference.optional().describe('A previously uploaded document of one of the companies.'),
};

const item = z.record(z.string(), z.unknown());

export const differences = z.array(
  z.object({ section: z.string().nullable(), before: item.nullable(), after: item.nullable() }),
);

export const previewSchema = z
  .object({
    kind: z.enum(kinds),
    key: z.string(),
    name: z.string(),
    basedOn: z.int().describe('0: the record is new.'),
    differences,
    comparedWith: z
      .enum(['stored', 'source', 'nothing', 'unavailable'])
      .describe(
        "What the record replaces. `source`: a partner's data or a head office's mandate. `unavailable`: the partner did not answer.",
      ),
    parameters: z
      .array(z.object({ name: z.string(), before: z.unknown(), after: z.unknown(), loosens: z.boolean() }))
      .describe(
        "Every parameter of an area, power or platform that changes, also by omission; and how a person's first record differs from the source.",
      ),
    needsOutsideApprover: z
      .boolean()
      .describe(
        'The change loosens an area, so only an administrator or a person from outside it can approve.',
      ),
    names: z
      .record(z.string(), z.string())
      .describe("The names of a company's people by CPF or CNPJ, and the wording of its facts by id."),
    namedPowers: z.array(z.string()).describe('An act without a `power` covers every power except these.'),
    signing: z
      .array(mergedRow)
      .optional()
      .describe('For a company: who can sign each act after the change, by amount.'),
    gains: z.array(z.string()).describe('People who gain a power, or need fewer co-signers.'),
    loses: z.array(z.string()),
    losesCosigner: z
      .array(z.string())
      .describe("Those of `loses` who lose only because a co-signer's grant changes."),
    officeChanges: z
      .array(z.object({ name: z.string(), before: z.array(z.string()), after: z.string() }))
      .optional()
      .describe('The officers who get an office other than those that they hold, or held last.'),
    departures: z
      .array(
        z.object({
          name: z.string(),
          day: isoDay,
          keeps: z.array(z.object({ role: z.string(), until: isoDay.nullable() })),
        }),
      )
      .describe('The people who are revoked, from which day, and the roles that they still hold afterwards.'),
    acts: z.array(
      z.object({
        ...actKind,
        from: isoDay.nullable(),
        ifApproved: z.boolean(),
        needs: z
          .array(z.string())
          .optional()
          .describe('With `ifApproved`: the conditions that bear on the act.'),
        ifReviewed: z
          .boolean()
          .optional()
          .describe('Only if a reviewer confirms a reservation or a renewal.'),
        gained: combinations,
        lost: combinations,
        isSample: z
          .boolean()
          .optional()
          .describe('The combinations are examples, with at least one for each person concerned.'),
      }),
    ),
    isWhole: z.boolean(),
    notAnalysed: z
      .object({
        acts: z.array(z.object(actKind)).describe('Acts with too many combinations to compare them all.'),
        from: isoDay.nullable().describe('The comparison is incomplete for any act from this day on.'),
        mayGain: z.array(z.string()).describe('Everybody outside `gains` for whom a gain was not ruled out.'),
        signing: z.boolean().describe('`signing` lacks some acts.'),
      })
      .optional()
      .describe("Present if a company's analysis was cut short."),
    findings: z.array(
      z.object({
        severity: z.enum(['error', 'warning', 'info']),
        roles: z
          .object({ held: z.string(), named: z.string() })
          .optional()
          .describe("With `role_not_named`: the entry's spelling of its role, and a rule's."),
        products: z
          .object({ written: z.string(), alike: z.string() })
          .optional()
          .describe("With `product_similar`: the record's spelling of a product, and another record's."),
        parameters: z
          .array(z.string())
          .optional()
          .describe(
            "With `open_orders_unchanged`: the area's edited settings that its open orders do not follow.",
          ),
        openOrders: z.int().optional().describe('With `open_orders_unchanged`: the number of those orders.'),
        code: z.enum(findingCodes),
        confirmation: z
          .string()
          .optional()
          .describe(
            'Only for a doubt, which makes signers wait: the code that ends it in `confirmedReadings`.',
          ),
        isConfirmed: z.boolean().optional().describe('This change confirms it.'),
        text: z.string().optional().describe('For a doubt: the message in Portuguese.'),
        field: z.string().describe('Path within the record, such as `rules[1]`.'),
        power: z.string().optional().describe('The act concerned, if the finding is about one.'),
        powers: z.array(z.string()).optional().describe('All acts concerned. Absent: any act.'),
        day: isoDay
          .optional()
          .describe('From when it matters. For `quorum_ends` and `term_ended`, the last day before that.'),
        message: z.string(),
      }),
    ),
    represents: z
      .array(z.string())
      .describe(
        'Up to 50 companies whose signers change with this company, or with the death or capacity of this person.',
      ),
  })
  .meta({ title: 'MandatePreview' });

export type Preview = z.output<typeof previewSchema>;

export const changeSummarySchema = z
  .object({
    id: z.string(),
    status: z.enum(['pending', 'approved', 'rejected']),
    subjects: z.array(z.string()).describe('The names of the records.'),
    reason: z.string(),
    isCorrection: z.boolean(),
    inviteAgain: z.boolean().optional(),
    author: actor,
    owner: actor.describe('Who follows it up: the author, until somebody takes it or is handed it.'),
    contributors: z.array(z.string()).describe('The ids of those who, like the author, cannot approve it.'),
    proposedAt: instant,
    decidedBy: actor.nullable(),
    decidedAt: instant.nullable(),
    note: z.string().nullable(),
  })
  .meta({ title: 'MandateChangeSummary' });

const previewedOrder = {
  orderKey: z.string(),
  areaId: z.string(),
  contractId: z.string().nullable(),
  requester: z.string().nullable(),
  power: z.string(),
  amountCents: z.int().nullable(),
};

const correctedOrderSchema = z.object({
  ...previewedOrder,
  effect: z
    .enum(['signature_counts', 'completed', 'contradiction_lifted', 'signature_lost', 'contradicted'])
    .describe(
      'With the first three, an earlier signature starts to count. `completed`: the order becomes signed.',
    ),
});

export type CorrectedOrder = z.output<typeof correctedOrderSchema>;

const correctedOrdersSchema = z
  .object({
    total: z.int().describe('In all areas.'),
    items: z
      .array(correctedOrderSchema)
      .describe('Those that the caller may read; first those in which a signature starts to count.'),
    isWhole: z
      .boolean()
      .describe('false: older signed orders, or those that need a partner that is down, were not examined.'),
  })
  .describe('The orders whose signatures a pending correction would judge differently.');

const affectedOrderSchema = z.object({
  ...previewedOrder,
  effect: z
    .enum([
      ...correctedOrderSchema.shape.effect.options,
      'quorum_lost',
      'quorum_gained',
      'fewer_signers',
      'more_signers',
      'other_signers',
      'decided_again',
      'death_noted',
    ])
    .describe(
      'As in `correctedOrders`, or how the decision changes. `decided_again`: not known beforehand. `death_noted`: the signed order will say that a party died before it was complete.',
    ),
});

export type AffectedOrder = z.output<typeof affectedOrderSchema>;

export const changesSignatures = (order: AffectedOrder): order is CorrectedOrder =>
  correctedOrderSchema.shape.effect.safeParse(order.effect).success;

const affectedOrdersSchema = correctedOrdersSchema
  .extend({
    items: z.array(affectedOrderSchema).describe('Those that the caller may read.'),
    isWhole: z
      .boolean()
      .describe('false: older orders, or those that need a partner that is down, were not examined.'),
  })
  .describe('The open and signed orders that approval would affect. Empty once the change is decided.');

const openOrdersSchema = z
  .object({
    total: z.int().describe('In all areas.'),
    items: z
      .array(
        z.object({
          ...previewedOrder,
          signatures: z.int().describe('Reported signatures that count so far.'),
        }),
      )
      .describe('The newest 50 that the caller may read.'),
  })
  .describe('The open orders that approval would decide again. Empty once the change is decided.');

export type OpenOrders = z.output<typeof openOrdersSchema>;

export const changeSchema = z
  .object({
    ...changeSummarySchema.shape,
    document: z.object({ cnpj: z.string(), sha256: z.string(), name: z.string() }).nullable(),
    digest: z.string().describe('Send it with the approval to confirm which content was reviewed.'),
    isOutdated: z
      .boolean()
      .describe(
        'A record has changed in a way that cannot be merged, so the proposal can no longer be approved.',
      ),
    names,
    records: z.array(previewSchema),
    openOrders: openOrdersSchema,
    correctedOrders: correctedOrdersSchema,
    affectedOrders: affectedOrdersSchema.optional(),
    resubmits: z
      .object({ id: z.string(), decidedBy: actor.nullable(), note: z.string().nullable(), differences })
      .nullable()
      .describe('The rejected change that this one corrects, and what differs from it.'),
    resubmittedAs: z
      .string()
      .nullable()
      .describe('For a rejected change: the latest change that corrects it.'),
    correction: z
      .object({
        version: z.int().describe("The record's current version, for `basedOn`."),
        content: item,
        form: formSchema.optional(),
        skipped: z.int().describe('Differences left out, because their field or entry has changed since.'),
      })
      .nullable()
      .describe(
        'For a rejected change of one record: the current record with the change applied, to edit and propose again.',
      ),
  })
  .meta({ title: 'MandateChange' });

export type ChangeSummary = z.output<typeof changeSummarySchema>;
export type ChangeView = z.output<typeof changeSchema>;
