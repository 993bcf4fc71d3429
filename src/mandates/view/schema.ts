import { z } from 'zod';
import { documentReference, text } from '../model/fields.ts';
import { companySchema, kinds, sections } from '../model/schema.ts';

/** Response schemas of the mandates API. */

const instant = z.iso.datetime({ offset: true });
const isoDay = z.iso.date();
const combinations = z.array(z.array(z.string())).describe('Each is a list of names.');
const actor = z.object({ id: z.string(), name: z.string().nullable() });

export const documentSchema = z
  .object({
    sha256: z.string(),
    name: z.string(),
    mediaType: z.string(),
    size: z.int(),
    uploadedBy: z.string().nullable(),
    byClient: z.boolean(),
    uploadedAt: instant,
  })
  .meta({ title: 'MandateDocument' });

const actKind = {
  power: z.string().nullable().describe('null: every power that has no row of its own.'),
  channel: z.string().nullable(),
  product: z.string().nullable(),
  amount: z
    .object({ from: z.int(), upTo: z.int().nullable() })
    .nullable()
    .describe('Cents, both inclusive. null: acts without an amount.'),
};

const signingRow = z
  .object({
    ...actKind,
    outcome: z.enum(['quorum', 'needs_approval', 'needs_review', 'forbidden', 'nobody']),
    combinations,
    total: z.int(),
    conditional: combinations.describe('Further combinations, once everything in `needs` is on record.'),
    needs: z.array(z.string()),
    subjectTo: z
      .array(
        z.object({
          conditions: z.array(z.object({ kind: z.enum(['fact', 'reservation', 'term']), text: z.string() })),
          combinations,
        }),
      )
      .describe('Up to 20 further combinations, grouped by the conditions that a reviewer must confirm.'),
  })
  .meta({ title: 'SigningRow' });

const scopeKeys = z.array(z.string()).nullable();

const mergedRow = z
  .object({
    powers: scopeKeys.describe('null: every power that no other row names.'),
    channels: scopeKeys.describe('null: every channel that no other row of these powers names.'),
    products: scopeKeys,
    orWithoutAmount: z.boolean().optional().describe('The row also covers acts without an amount.'),
    ...signingRow.omit({ power: true, channel: true, product: true }).shape,
  })
  .meta({ title: 'MergedSigningRow' });

export const readingSchema = z
  .enum(['stored', 'known'])
  .describe(
    '`stored`: the version that was stored on that day. `known`: the terms in force on that day, as known today.',
  );

export type Reading = z.output<typeof readingSchema>;

const entryState = z
  .object({
    state: z.enum(['not_started', 'in_force', 'extended', 'unconfirmed', 'expired', 'revoked']),
    from: isoDay.nullable(),
    until: isoDay.nullable(),
    revokedAt: instant.nullable(),
    doubt: z.string().optional().describe("What a representative's own record says: death or incapacity."),
  })
  .meta({ title: 'MandateEntryState' });

export { entryState as entryStateSchema };
export type EntryState = z.output<typeof entryState>;

const entryStates = z.array(entryState);

const names = z.record(z.string(), z.string()).describe('The names of powers and platforms, by key.');

const rulebookLines = z.array(
  z.object({
    people: z.array(z.string()).describe('Whom it concerns, by name; empty if everybody.'),
    text: z.string(),
    source: z.string().nullable().describe('Its instrument and clause.'),
  }),
);

const rulebook = z
  .object({
    permissions: rulebookLines.describe('The ways to sign, of which one is enough.'),
    restrictions: rulebookLines.describe('What binds the company, whoever signs.'),
    limits: rulebookLines.describe('What binds one person, or the holders of one procuração.'),
  })
  .describe('How the record is read on that day, in Portuguese. Absent for a closed company.');

export type Rulebook = z.output<typeof rulebook>;

export const companyViewSchema = z
  .object({
    version: z.int(),
    day: isoDay.describe('The day that is shown.'),
    reading: readingSchema,
    isBeforeRecord: z
      .boolean()
      .describe("The company's record or a holding's was first stored after that day."),
    record: companySchema,
    states: z
      .object({ people: entryStates, instruments: entryStates, rules: entryStates, approvals: entryStates })
      .describe('The state and effective term of each entry of `record`, in the same order.'),
    names,
    signing: z.array(signingRow).describe('Ignores channel access and the usage of period limits.'),
    mergedSigning: z.array(mergedRow).describe('`signing`, with the rows that say the same merged.'),
    rulebook: rulebook.optional(),
    isWhole: z.boolean().describe('false: the mandate is too large to list every kind of act.'),
    lapses: z
      .array(
        z.object({
          day: isoDay.describe('The last valid day.'),
          kind: z.enum(['term', 'rule', 'approval']),
          name: z.string(),
          role: z.string().nullable(),
          what: z.string().optional().describe('For a rule: where the papers state it, in Portuguese.'),
          losesQuorum: z.boolean().describe('Without `isWhole`, false means that it is not known.'),
        }),
      )
      .describe('Expiries in the next 90 days.'),
    facts: z.array(z.object({ id: z.string(), text: z.string(), isOnRecord: z.boolean() })),
    keptAnswers: z.array(
      z.object({
        id: z.string(),
        text: z.string().nullable(),
        outcome: z.string().nullable(),
        power: z.string(),
        until: isoDay,
        maxCents: z.int().nullable(),
        contractId: z.string().nullable(),
        reviewer: z.string(),
        document: z.string().nullable(),
      }),
    ),
    documents: z.array(documentSchema),
    history: z.array(
      z.object({
        version: z.int(),
        since: instant,
        author: actor.nullable(),
        approver: actor.nullable(),
        reason: z.string().nullable(),
        document: z.string().nullable(),
        isErased: z.boolean(),
        isCorrection: z.boolean(),
      }),
    ),
    pendingChanges: z.array(z.string()),
    orders: z.array(
      z.object({
        orderKey: z.string(),
        contractId: z.string().nullable(),
        power: z.string(),
        amountCents: z.int().nullable(),
        outcome: z.enum(['quorum', 'no_quorum', 'open', 'closed']),
        state: z.string().describe("The order's `state`."),
        createdAt: instant,
      }),
    ),
  })
  .meta({ title: 'CompanyMandate' });

export type CompanyView = z.output<typeof companyViewSchema>;

export const companyEntrySchema = z.object({
  cnpj: z.string(),
  name: z.string(),
  version: z.int(),
  changedAt: instant,
});

export const searchSchema = z.object({
  companies: z.array(
    companyEntrySchema.extend({
      standing: z
        .enum(['active', 'unrepresented', 'closed'])
        .describe('`unrepresented`: no term of office is in force.'),
      quorumUntil: z.iso
        .date()
        .nullable()
        .describe('The last day on which every act has a quorum, if within 30 days.'),
    }),
  ),
  people: z.array(
    z.object({
      document: z.string(),
      name: z.string(),
      company: z.object({ cnpj: z.string(), name: z.string() }).nullable(),
      roles: z.array(z.string()),
      formerRoles: z.array(z.string()).describe('Those of `roles` that have expired or were revoked.'),
      record: sections.people.nullable().describe("The person's own record, if `company` is null."),
    }),
  ),
  pending: z
    .array(z.object({ changeId: z.string(), cnpj: z.string(), name: z.string(), isNew: z.boolean() }))
    .describe('The changes to matching companies that await approval. Empty for a client.'),
});

export const maxChangeRecords = 100;

/** Mandate records grouped by kind (companies, people, powers, …), as in the sections of a mandates file. */
export const recordsSchema = z
  .strictObject({
    powers: z.array(sections.powers),
    platforms: z.array(sections.platforms),
    signatureMethods: z.array(sections.signatureMethods),
    areas: z.array(sections.areas),
    people: z.array(sections.people),
    companies: z.array(sections.companies),
  })
  .partial()
  .meta({ title: 'MandateRecords' });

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
  resubmits: text(64)
    .optional()
    .describe('The rejected change that this one corrects. Its authors cannot approve this one.'),
  reason: text(4_000).min(5),
  document: documentReference.optional().describe('A previously uploaded document of one of the companies.'),
};

const item = z.record(z.string(), z.unknown());

const differences = z.array(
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
        ifReviewed: z
          .boolean()
          .optional()
          .describe('Only if a reviewer confirms a reservation or a renewal.'),
        gained: combinations,
        lost: combinations,
      }),
    ),
    isWhole: z.boolean(),
    findings: z.array(
      z.object({
        severity: z.enum(['error', 'warning', 'info']),
        code: z.string(),
        field: z.string().describe('Path within the record, such as `rules[1]`.'),
        power: z.string().optional().describe('The act concerned, if the finding is about one.'),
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
    resubmits: z
      .object({ id: z.string(), decidedBy: actor.nullable(), note: z.string().nullable(), differences })
      .nullable()
      .describe('The rejected change that this one corrects, and what differs from it.'),
    correction: z
      .object({
        version: z.int().describe("The record's current version, for `basedOn`."),
        content: item,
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
