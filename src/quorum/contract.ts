import { z } from 'zod';
import { failsWith } from '../shared/schema-violations.ts';
import type { PlainCode } from '../shared/wording/violations/violations.ts';
import { isDocumentNumber } from './scalars/document-number.ts';
import { compareInstants, parseInstant } from './scalars/instant.ts';

/**
 * The single definition of the quorum contract (`docs/reference/quorum-contract.md`). Its schemas validate inputs
 * (`input/shape.ts`), describe the API and provide the types. Money is integer cents of BRL. An error message
 * states what was expected; the value found is appended later.
 */

export const anyId = z.string().describe('Opaque id; never a CPF or a CNPJ.');
const id = anyId.refine((text) => !isDocumentNumber(text), 'an opaque id');
const anInstant = 'an RFC 3339 instant like 2026-11-22T12:00:00-03:00';
const instantText = z.string(anInstant).meta({ format: 'date-time' });
const instant = instantText.refine((text) => parseInstant(text) !== undefined, anInstant);
// `abort` skips the later checks, so that the bounds of an amount range are not compared if either is
// invalid.
export const cents = z.int({ abort: true }).min(0, { abort: true }).describe('Cents of BRL.');
const names = z.array(z.string()).optional();

/** The validity interval `[from, to)`. A null or absent bound is open. */
const validity = { from: instant.nullable().optional(), to: instant.nullable().optional() };

/**
 * The acts to which a reservation (a restriction on a signer) applies. An absent or empty list matches any
 * act.
 */
const scope = { powers: names, channels: names, products: names };

/** A reservation in the bank's own words. It affects no decision. */
const note = { text: z.string().optional() };

/** The error of a check that a form can fail. */
const coded = (code: PlainCode, message: string) => failsWith({ code, message }).error;

/**
 * Options for a cross-field check. It runs even if the object has other errors, because all violations are
 * reported at once, so it must accept fields of any type.
 */
const expected = (error: string | z.core.$ZodErrorMap, ...path: string[]) => ({
  error,
  path,
  when: ({ value }: { value: unknown }) => typeof value === 'object' && value !== null,
});

const isBefore = (one: unknown, other: unknown): boolean => {
  const [start, end] = [one, other].map((text) =>
    typeof text === 'string' ? parseInstant(text) : undefined,
  );
  return !start || !end || compareInstants(start, end) < 0;
};
const isOrdered = ({ from, to }: { from?: unknown; to?: unknown }): boolean => isBefore(from, to);
const afterFrom = expected(coded('end_before_start', 'an instant after "from"'), 'to');

const isEmpty = (list: unknown): boolean => !Array.isArray(list) || list.length === 0;

/**
 * Pairs of person ids, validated by custom code: there can be hundreds of thousands, and a zod result for
 * each would take most of a decision's memory. The schema describes a pair as an array, because not every
 * OpenAPI 3.1 consumer supports tuples.
 */
const pairs = z
  .array(z.custom<[string, string]>())
  .superRefine((list, { addIssue }) => {
    const refuse = (message: string, ...path: number[]): void => addIssue({ code: 'custom', path, message });
    for (const [index, pair] of list.entries()) {
      if (!Array.isArray(pair) || pair.length !== 2) {
        refuse('a pair of two ids', index);
        continue;
      }
      const wrong = pair.findIndex((one) => typeof one !== 'string' || isDocumentNumber(one));
      if (wrong >= 0) refuse('an opaque id', index, wrong);
      else if (pair[0] === pair[1]) refuse('two different people', index);
    }
  })
  .meta({
    items: {
      type: 'array',
      minItems: 2,
      maxItems: 2,
      items: { type: 'string', description: 'Opaque id; never a CPF or a CNPJ.' },
    },
  });

const newInputSchema = (version: 1 | 2 | 3) => {
  /** Declares a field that exists from version `first` on. */
  const since =
    (first: 2 | 3) =>
    <S extends z.ZodType>(schema: S, description = `From version ${first}.`) => {
      const member = schema.optional().describe(description);
      return version >= first
        ? member
        : (z.undefined('no such member').optional() as unknown as typeof member);
    };
  const [second, third] = [since(2), since(3)];
  const maxEntries = version === 3 ? 2_000 : 200;
  const facts = second(z.array(id));

  const requirement = z.strictObject({
    group: id,
    min: z.union([z.int().min(1), z.literal('all'), z.literal('majority')], {
      error: coded('signer_count', 'an integer >= 1, "all" or "majority"'),
    }),
    by: second(z.enum(['heads', 'weight'])),
    /** Whether only the holders of the rule's power of attorney (`under`) can fill it. */
    holdersOnly: third(z.boolean()),
    /**
     * Whether one person may count for several members of this requirement. For example, a partner who also represents
     * a holding company then counts both for herself and for the holding.
     */
    sharesSigners: third(z.boolean()),
  });
  const alternative = z
    .strictObject({
      id,
      requires: z.array(requirement).optional(),
      counting: z.enum(['distinct', 'cumulative']).optional(),
      mandatory: z.array(id).optional(),
      notTogether: pairs.optional(),
      excludesRequester: z.boolean().optional(),
      /** Whether mandatory people also count towards `requires`, as they always do in version 1. */
      mandatoryCounts: second(z.boolean()),
      /** Ids of the facts, established by documents, that must hold for this alternative to be satisfied. */
      needs: facts,
    })
    .refine(
      ({ requires = [], mandatory = [] }) => [requires, mandatory].flat().length > 0,
      expected(coded('signers_required', '"requires" or "mandatory"')),
    );

  const kinds = `"value_limit"${version >= 2 ? ' or "period_limit"' : ''} or "validity" or "suspended" or "other"`;
  const reservation = z
    .discriminatedUnion(
      'kind',
      [
        z.strictObject({ kind: z.literal('value_limit'), maxCents: cents, ...note, ...scope }),
        z
          .strictObject({
            kind: z.literal('period_limit'),
            maxCents: cents,
            /** The amount already used in the period, in cents; null if unknown. */
            usedCents: cents.nullable(),
            period: z.enum(['day', 'week', 'month', 'quarter', 'half_year', 'year']),
            ...note,
            ...scope,
          })
          .describe('From version 2.'),
        z
          .strictObject({ kind: z.literal('validity'), ...validity, ...note, ...scope })
          .refine(isOrdered, afterFrom),
        z
          .strictObject({
            kind: z.literal('suspended'),
            from: third(instant.nullable()),
            to: third(instant.nullable()),
            ...note,
            ...scope,
          })
          .refine(isOrdered, afterFrom),
        z.strictObject({ kind: z.literal('other'), text: z.string().optional(), ...scope }),
      ],
      { error: ({ code }) => (code === 'invalid_union' ? kinds : undefined) },
    )
    .refine(({ kind }) => version >= 2 || kind !== 'period_limit', expected(kinds, 'kind'));
  const reservations = z.array(reservation).optional();

  const membership = z
    .strictObject({
      person: id,
      ...validity,
      /**
       * Extends the membership past its end date, until the extension's `to`: `in_force` if the term of
       * office continues by law, `unconfirmed` if it may have been renewed.
       */
      extension: second(
        z.strictObject({ status: z.enum(['in_force', 'unconfirmed']), to: instant.nullable().optional() }),
      ),
      /** The membership from which this one was delegated, and on whose validity it depends. */
      source: second(z.strictObject({ group: id, person: id })),
      /**
       * The rules that empower the delegator. The membership counts only for acts to which one of them applies. If
       * the first of those names a `group`, that replaces the group of `source`.
       */
      sourceRules: third(z.array(z.strictObject({ rule: id, group: id.optional() }))),
      /** Memberships with the same `seat` share one grant, so that only one of them fills a seat. */
      seat: third(id),
      /** The member's voting weight: the number of company shares or quotas that the member holds. */
      weight: second(z.int().min(0).max(1_000_000_000_000)),
      /** Restrictions (such as an amount limit or a suspension) that apply only to this membership. */
      reservations: second(z.array(reservation)),
    })
    .refine(isOrdered, afterFrom)
    .refine(
      ({ to, extension }) => !extension || typeof to === 'string',
      expected('a term that ends ("to"), since it has an extension'),
    )
    .refine(
      ({ to, extension }) => isBefore(to, extension?.to),
      expected(coded('extension_before_term_end', 'an instant after the end of the term'), 'extension', 'to'),
    );

  /** The acts to which a rule or restriction applies. */
  const reach = {
    /** From version 2 on, `"*"` is every power but those of `exceptPowers`. */
    power: z.string(),
    exceptPowers: second(z.array(z.string())),
    /** The company whose representation it governs. Default: the party itself. */
    for: second(id),
    /** The power of attorney that states it. */
    under: third(id),
    channels: names,
    products: names,
    ...validity,
    /** The amount range `[minCents, maxCents)`. A null bound is open. */
    band: z
      .strictObject({ minCents: cents.nullable().optional(), maxCents: cents.nullable().optional() })
      .refine(({ minCents, maxCents }) => minCents == null || maxCents == null || minCents < maxCents, {
        error: coded('amount_range', 'minCents < maxCents'),
      })
      .optional(),
  };

  const restriction = z
    .strictObject({
      id,
      version: z.int().min(0),
      /** What it is in the company's documents. It affects only the explanation. */
      kind: z.enum(['special_clause', 'clause_in_words', 'approval', 'prohibition', 'granted_acts']),
      ...reach,
      /**
       * The ways to meet it, of which one is enough: the facts in `needs` hold, and the signers satisfy `rule`. That
       * rule must apply to the act or, with `as`, to the same act under that power.
       */
      metBy: z
        .array(
          z.strictObject({ rule: id.optional(), as: z.string().optional(), needs: z.array(id).optional() }),
        )
        .max(maxEntries)
        .optional(),
    })
    .refine(isOrdered, afterFrom)
    .refine(
      ({ power, exceptPowers }) => isEmpty(exceptPowers) || power === '*',
      expected('it only with the power "*"', 'exceptPowers'),
    );

  const group = z.strictObject({
    id,
    members: z.array(membership),
    /** The groups whose requirements its members also fill. */
    partOf: third(z.array(id)),
    /** The powers of attorney that its members hold. */
    under: third(z.array(id)),
    /**
     * The groups whose requirements its members fill in the rules of those powers of attorney. With `onlyLimits`,
     * they do so only to meet the restrictions of those instruments.
     */
    inherits: third(z.strictObject({ groups: z.array(id), onlyLimits: z.boolean().optional() })),
  });

  const rule = z
    .strictObject({
      id,
      version: z.int().min(0),
      effect: z.enum(['permit', 'forbid']).optional(),
      coverage: z.enum(['complete', 'unknown']),
      ...reach,
      /** Whether it is no permission, and only serves to meet a restriction. */
      onlyLimits: third(z.boolean()),
      /** Facts that lift a prohibition. */
      unless: facts,
      /** The clause as written: for the reviewer of a rule that could not be read, and for a prohibition's refusal. */
      text: second(z.string()),
      alternatives: z.array(alternative).optional(),
    })
    .refine(isOrdered, afterFrom)
    .refine(
      ({ effect, coverage, alternatives }) =>
        isEmpty(alternatives) || (effect !== 'forbid' && coverage !== 'unknown'),
      expected('none on a rule that forbids or that could not be read', 'alternatives'),
    )
    .refine(
      ({ effect, unless }) => isEmpty(unless) || effect === 'forbid',
      expected('it only on a rule that forbids', 'unless'),
    )
    .refine(
      ({ effect, under }) => under === undefined || effect !== 'forbid',
      expected('a restriction in place of a rule that forbids', 'under'),
    )
    .refine(
      ({ power, exceptPowers }) => isEmpty(exceptPowers) || power === '*',
      expected('it only with the power "*"', 'exceptPowers'),
    );

  return z.strictObject({
    version: second(z.literal([2, 3]), 'Contract version. Default: 2, or 3 if a membership has a `source`.'),
    at: instant.describe('The time to decide for (RFC 3339).'),
    act: z
      .strictObject({
        power: z.string(),
        amountCents: cents.nullable(),
        /** Whether the act has an amount that is not yet known. */
        openAmount: second(z.boolean()),
        channel: z.string(),
        product: z.string().optional(),
      })
      .refine(
        ({ openAmount, amountCents }) => openAmount !== true || typeof amountCents !== 'number',
        expected('null with openAmount', 'amountCents'),
      ),
    context: z.record(z.string(), z.unknown()).optional(),
    /** Facts about the act that documents establish. `holds` is null if nothing is on record yet. */
    facts: second(
      z
        .array(
          z.strictObject({
            id,
            holds: z.boolean().nullable(),
            text: z.string().optional(),
            /**
             * When the document that establishes the fact expires. From then on, the fact counts as not on
             * record (`holds` is null).
             */
            to: validity.to,
          }),
        )
        .max(maxEntries),
    ),
    requester: id.optional(),
    requiresChannelAccess: z.boolean(),
    unavailable: z.array(z.enum(['rules', 'groups'])).optional(),
    signed: z.array(id).optional(),
    groups: z.array(group).max(maxEntries),
    rules: z.array(rule).max(maxEntries),
    /** What the signers must meet beside a rule. One `under` a power of attorney binds only its holders. */
    restrictions: third(z.array(restriction).max(5_000)),
    people: z
      .array(
        z.strictObject({
          id,
          /**
           * The person's status as an operator of the bank's channels; null if the operator registry did not
           * respond.
           */
          operator: z.strictObject({ active: z.boolean(), accountAccess: z.boolean() }).nullable().optional(),
          reservations,
          /**
           * Whether this is a company, which may represent the party and signs according to its own rules.
           */
          company: second(z.boolean()),
        }),
      )
      .max(500),
    limit: z.int().min(1).max(1_000).optional(),
  });
};

/** The schemas of the earlier versions reject the fields that later ones added. */
export const version1InputSchema = newInputSchema(1);
export const version2InputSchema = newInputSchema(2);
export const quorumInputSchema = newInputSchema(3).meta({ title: 'QuorumInput' });

const people = z.array(anyId);
const status = z.enum(['eligible', 'uncertain', 'blocked']);
const byReservation = z
  .object({
    code: z.enum(['value_limit', 'period_limit', 'validity', 'suspended', 'other']),
    reservation: z.int(),
  })
  .meta({ title: 'ReservationReason' });
const operatorReason = z.enum(['operator_inactive', 'no_account_access', 'operator_unknown']);
/** Reasons why a company that represents the party cannot sign, or may be unable to, under its own rules. */
const companyReason = z.enum(['company_no_quorum', 'company_undetermined']);
const personReason = z
  .union([byReservation, z.object({ code: operatorReason }), z.object({ code: companyReason })])
  .meta({ title: 'PersonReason' });
/** Reasons why a membership does not count, or does not count fully. */
const termReason = z.enum(['ended', 'not_begun', 'extended', 'unconfirmed', 'source', 'not_granted']);
const inVersion2 = <S extends z.ZodType>(schema: S) => schema.optional().describe('From version 2.');

export const quorumOutputSchema = z
  .object({
    verdict: z.enum(['quorum', 'no_quorum', 'undetermined']),
    reasons: z.array(
      z.enum([
        'forbidden',
        'source_unavailable',
        'unread_restriction',
        // Only in version 2: a required fact has no document on record.
        'facts_missing',
        'uncertain_people',
        'unread_rule',
        'no_rule',
        'not_enough_people',
        'too_complex',
      ]),
    ),
    coalitions: z.object({ total: z.int(), totalExact: z.boolean(), minimal: z.array(people) }),
    indispensable: people,
    toleratedAbsences: z.int().nullable(),
    signed: z.object({ sufficient: z.boolean(), completions: z.array(people) }).optional(),
    people: z.array(z.object({ id: anyId, status, reasons: z.array(personReason) })),
    memberships: inVersion2(
      z.array(
        z.object({
          group: anyId,
          person: anyId,
          status,
          reasons: z.array(z.union([byReservation, z.object({ code: termReason })])),
        }),
      ),
    ),
    alternatives: z.array(
      z.object({
        rule: anyId,
        version: z.int(),
        alternative: anyId,
        satisfied: z.boolean(),
        missing: z.array(z.object({ group: anyId, have: z.int(), need: z.int() })),
        causes: z.array(
          z.enum([
            // `fact_missing` and `fact_refused` occur only in version 2.
            'fact_missing',
            'fact_refused',
            'mandatory_unavailable',
            'not_together',
            'overlap',
            'empty_group',
            'above_group_size',
            // Only in version 3: its signers do not meet a restriction.
            'restricted',
          ]),
        ),
      }),
    ),
    restrictions: z
      .array(z.object({ id: anyId, version: z.int(), status: z.enum(['met', 'open', 'unmet']) }))
      .optional()
      .describe(
        'From version 3. Each prohibition and restriction that applies, and whether the eligible people can meet it.',
      ),
    nearest: z.array(
      z.object({
        repairs: z.array(
          z.union([
            z.object({
              person: anyId,
              action: z.literal('lift_reservation'),
              reservation: z.int(),
              /**
               * If set, the restriction to lift is in the `reservations` of the person's membership in this
               * group.
               */
              group: inVersion2(anyId),
            }),
            z.object({
              person: anyId,
              action: z.enum(['confirm_operator', 'activate_operator', 'grant_account_access']),
            }),
            z.object({
              person: anyId,
              action: z.enum(['renew_membership', 'confirm_membership']),
              group: anyId,
            }),
          ]),
        ),
        /**
         * Ids of the facts for which a document must also be recorded to reach a quorum, besides the fixes to
         * people and memberships in `repairs`.
         */
        facts: inVersion2(people),
        coalition: people,
      }),
    ),
    stableUntil: instantText.nullable(),
    inputHash: z.string(),
    inexact: z.array(z.enum(['coalitions', 'indispensable', 'toleratedAbsences', 'signed', 'nearest'])),
    engineVersion: z.string(),
  })
  .meta({ title: 'QuorumOutput' });

export type QuorumInput = z.output<typeof quorumInputSchema>;
export type Source = NonNullable<QuorumInput['unavailable']>[number];
export type Fact = NonNullable<QuorumInput['facts']>[number];
export type Group = QuorumInput['groups'][number];
export type Membership = Group['members'][number];
export type Rule = QuorumInput['rules'][number];
export type Restriction = NonNullable<QuorumInput['restrictions']>[number];
export type Validity = Pick<Rule, 'from' | 'to'>;
export type Alternative = NonNullable<Rule['alternatives']>[number];
export type Requirement = NonNullable<Alternative['requires']>[number];
export type Person = QuorumInput['people'][number];
export type Operator = NonNullable<Person['operator']>;
export type Reservation = NonNullable<Person['reservations']>[number];

export type QuorumOutput = z.output<typeof quorumOutputSchema>;
export type Verdict = QuorumOutput['verdict'];
export type VerdictReason = QuorumOutput['reasons'][number];
export type InexactField = QuorumOutput['inexact'][number];
export type PersonStatus = z.output<typeof status>;
export type PersonReason = z.output<typeof personReason>;
export type ReservationReason = z.output<typeof byReservation>;
export type MembershipResult = NonNullable<QuorumOutput['memberships']>[number];
export type MembershipReason = MembershipResult['reasons'][number];
export type AlternativeResult = QuorumOutput['alternatives'][number];
export type RestrictionResult = NonNullable<QuorumOutput['restrictions']>[number];
export type Cause = AlternativeResult['causes'][number];
export type Repair = QuorumOutput['nearest'][number]['repairs'][number];

/** One thing wrong with an input: where (JSON pointer), what was expected and what was found. */
export type Violation = { pointer: string; message: string };
