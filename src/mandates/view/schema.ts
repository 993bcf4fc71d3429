import { z } from 'zod';
import { doubtSchema } from '../doubts/schema.ts';
import { companySchema, sections } from '../model/schema.ts';

/** Response schemas of a company's mandate and of the search. */

export const instant = z.iso.datetime({ offset: true });
export const isoDay = z.iso.date();
export const combinations = z.array(z.array(z.string())).describe('Each is a list of names.');
export const actor = z.object({ id: z.string(), name: z.string().nullable() });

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

export const actKind = {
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

export const mergedRow = z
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
    isDeceased: z.boolean().optional().describe('The `state` is `revoked` because the person has died.'),
    doubt: z.string().optional().describe("What a representative's own record says: death or incapacity."),
  })
  .meta({ title: 'MandateEntryState' });

export { entryState as entryStateSchema };
export type EntryState = z.output<typeof entryState>;

const entryStates = z.array(entryState);

export const names = z
  .record(z.string(), z.string())
  .describe(
    'The names of powers and platforms, by key. If they share a key, it names the power, so use `platforms KEY` and `signatureMethods KEY` for the others.',
  );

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

export const versionNumber = z.coerce.number().int().min(1).max(2_147_483_647);

export const versionQuery = versionNumber
  .optional()
  .describe('Show this version as it stood when it was stored, instead of a `day`.');

export const historyEntrySchema = z.object({
  version: z.int(),
  since: instant,
  author: actor.nullable(),
  approver: actor.nullable(),
  reason: z.string().nullable(),
  document: z.string().nullable(),
  changeId: z.string().nullable().describe('The approved change, if the version came from one.'),
  isErased: z.boolean(),
  isCorrection: z.boolean(),
});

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
    doubts: z
      .array(doubtSchema)
      .optional()
      .describe('Where the record may let the wrong people sign. They wait for a review.'),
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
    history: z.array(historyEntrySchema).describe('The latest 100 versions, newest first.'),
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
      vacantRoles: z
        .array(z.string())
        .describe('The offices that a rule names and whose last holder has left.'),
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
