import { z } from 'zod';
import { failsWith } from '../../shared/schema-violations.ts';
import { type ViolationDetail, violation } from '../../shared/wording/violations/violations.ts';
import { areaSchema } from './area-schema.ts';
import {
  amount,
  cnpj,
  cpf,
  cpfOrCnpj,
  day,
  documentReference,
  email,
  fractionOf,
  grantorDocument,
  holderCpf,
  instant,
  key,
  keys,
  name,
  phone,
  text,
} from './fields.ts';

/** The records of a mandates file (`docs/reference/mandates-file.md`). The API takes and returns the same form. */

const term = { from: day.optional(), until: day.optional() };
const document = documentReference.optional();
const role = text(100);
const factIds = z.array(text(100)).min(1).max(20);

const revokedAt = instant
  .optional()
  .describe('Ends it at this instant, with everything delegated from it, whatever `afterTerm` says.');

const instrumentSchema = z
  .strictObject({
    id: key,
    kind: z.enum(['contrato_social', 'estatuto', 'ata', 'procuracao', 'substabelecimento', 'outro']),
    title: name.optional(),
    issued: day.optional().describe('The date on the document. It is the first day if there is no `from`.'),
    ...term,
    registry: text(500).optional().describe('Where it is registered, such as "JUCESP 123.456/25-1".'),
    document,
    replaces: keys
      .optional()
      .describe('The `id`s of the instruments that end the day before this one starts.'),
    replacesRules: z
      .array(text(100))
      .min(1)
      .max(200)
      .optional()
      .describe('In a partial amendment: the `id`s of the rules that end the day before it starts.'),
    delegatedFrom: key.optional().describe('The `id` of the instrument that it is delegated from.'),
    grantedBy: z
      .array(grantorDocument)
      .min(1)
      .max(20)
      .optional()
      .describe('Who signed a power of attorney for the company. Its holders get no more than they had.'),
    powers: z
      .array(key)
      .max(100)
      .optional()
      .describe('The only acts that the holders of a power of attorney may sign. An empty list grants none.'),
    upTo: amount
      .optional()
      .describe('The ceiling per act, in reais, for the holders of a power of attorney.'),
    grantorsConfirmed: z
      .boolean()
      .optional()
      .describe(
        'Those who granted this procuração could grant its acts and amounts, so no reviewer is asked.',
      ),
    withoutReserve: z
      .boolean()
      .optional()
      .describe("A substabelecimento sem reserva: it moves the delegator's grant to the sub-delegate."),
    formerHolders: z
      .array(z.strictObject({ role, title: role.optional() }))
      .max(500)
      .optional()
      .describe(
        'Holders who were removed or erased, and whom "all" and "majority" still count. Lastro keeps it.',
      ),
    maxAttorneyMonths: z
      .int()
      .min(1)
      .max(1_200)
      .optional()
      .describe('In by-laws: the longest term of a procuração. A longer one counts until that limit.'),
    capital: z
      .int()
      .min(1)
      .max(Number.MAX_SAFE_INTEGER)
      .optional()
      .describe(
        'In by-laws: the total of shares or quotas from its first day, as after a capital reduction.',
      ),
    adJudicia: z
      .boolean()
      .optional()
      .describe("A procuração for court, which the by-laws' longest term does not limit."),
    revokedAt,
  })
  .meta({ title: 'MandateInstrument' });

/** The instrument and clause that an entry comes from. */
const citation = {
  instrument: key.optional().describe('The `id` of an instrument. The entry is in force only while that is.'),
  clause: text(100).optional().describe('The number of the clause, such as "7ª, § 2º".'),
};

const representativeSchema = z
  .strictObject({
    cpf: holderCpf.optional(),
    cnpj: cnpj.optional().describe('In place of `cpf`: a company that acts as representative.'),
    name,
    email: email.optional(),
    phone: phone.optional(),
    role,
    title: role.optional().describe('Such as "Diretor-Presidente". A rule can name the title or the role.'),
    ...term,
    afterTerm: z
      .enum(['stays', 'unconfirmed'])
      .optional()
      .describe('`stays`: remains in office after `until`. `unconfirmed`: a reviewer decides.'),
    afterTermUntil: day.optional(),
    weight: z.int().min(0).max(1_000_000_000_000).optional().describe('Shares or quotas.'),
    onlyConsents: z
      .boolean()
      .optional()
      .describe(
        'For a company that is a partner: in a `require`, it is judged by its own rules for all acts (`*`).',
      ),
    delegatedBy: z
      .strictObject({ cpf: holderCpf, role: role.optional() })
      .optional()
      .describe('A sub-delegation ends with this grant and never exceeds it.'),
    upTo: amount.optional(),
    limits: z
      .array(
        z.strictObject({
          per: z.enum(['act', 'day', 'week', 'month', 'quarter', 'half_year', 'year']),
          upTo: amount,
          powers: keys.optional(),
          channels: keys.optional(),
          products: keys.optional(),
        }),
      )
      .max(20)
      .optional(),
    suspended: z.union([z.boolean(), keys], 'expected true, false or a list of powers').optional(),
    reservations: z.array(text(2_000)).max(20).optional().describe('Restrictions in words, for a reviewer.'),
    access: z.boolean().optional().describe('false: no access to channels that require it.'),
    revokedAt,
    ...citation,
    text: text(8_000).optional().describe('The wording of the clause.'),
    document,
  })
  .meta({ title: 'MandateRepresentative' });

const count = z.union([z.int().min(1), z.enum(['all', 'majority'])]);
const fraction = z
  .string()
  .refine(
    (given) => fractionOf(given) !== undefined,
    'expected a share of the capital such as "majority", "2/3" or "75%"',
  );

const rolesWeighedBy = <Weight extends z.ZodType>(weight: Weight) =>
  z.record(role, z.union([count, z.strictObject({ weight })], failsWith(violation('signer_count'))));

const roles = rolesWeighedBy(count);
const rolesWithFractions = rolesWeighedBy(z.union([count, fraction]));

const detailedSigners = z.strictObject({
  roles: roles.optional(),
  mandatory: z.array(cpfOrCnpj).min(1).max(50).optional(),
  mandatoryCounts: z.boolean().optional(),
  notTogether: z.array(z.array(cpf).length(2)).max(200).optional(),
  excludesRequester: z.boolean().optional(),
  counting: z.enum(['distinct', 'cumulative']).optional(),
  needs: factIds.optional(),
});

const detailedAlternative = detailedSigners.extend({ roles: rolesWithFractions.optional() });
const alternatives = z
  .array(z.union([detailedAlternative, rolesWithFractions]))
  .min(1)
  .max(50)
  .optional();

const ruleSchema = z
  .strictObject({
    id: text(100).optional(),
    power: z.union([z.literal('*'), key, keys], failsWith(violation('power_required'))),
    exceptPowers: keys.optional(),
    above: amount.optional(),
    upTo: amount.optional(),
    ...term,
    channels: keys.optional(),
    products: keys.optional(),
    for: cnpj.optional().describe('The rule says how this representative company is itself represented.'),
    allow: alternatives.describe(
      'Who may sign: any one of these alternatives. It takes nothing from other rules.',
    ),
    require: alternatives.describe(
      'Who must be among the signers: any one of these alternatives. It lets nobody sign.',
    ),
    delegable: z
      .boolean()
      .optional()
      .describe('The holder of a procuração for the act meets this rule too, if those who granted it do.'),
    signers: z
      .array(z.union([detailedSigners, roles]))
      .min(1)
      .max(50)
      .optional(),
    needs: factIds.optional(),
    prevails: z
      .boolean()
      .optional()
      .describe(
        'true: a special clause, which all signers of these acts must meet. false: only adds signers.',
      ),
    holdersOnly: z
      .boolean()
      .optional()
      .describe("In a power of attorney's rule: other attorneys cannot fill the seats of its holders' role."),
    template: key.optional(),
    with: z.record(key, z.union([text(100), z.number(), keys])).optional(),
    forbid: z.boolean().optional(),
    unless: factIds.optional(),
    binds: z
      .enum(['holders', 'company'])
      .optional()
      .describe('Whom a prohibition in a power of attorney binds. Without it, the whole company.'),
    review: z.boolean().optional().describe('A reviewer must read `text` for each order.'),
    addsSigners: z
      .boolean()
      .optional()
      .describe(
        'With `review`: the clause restricts nothing, so it is read only if no other rule gives a quorum.',
      ),
    ...citation,
    text: text(8_000).optional(),
    document,
  })
  .meta({ title: 'MandateRule' });

const approvalSchema = z
  .strictObject({
    fact: text(100),
    holds: z.boolean().optional().describe('false: the approval was refused.'),
    upTo: amount.optional().describe('The ceiling, in reais, of all the orders that rest on it together.'),
    perOrder: z
      .boolean()
      .optional()
      .describe('true: `upTo` is the ceiling of each order, not of their total.'),
    ...term,
    powers: keys.optional(),
    contract: text(64).optional(),
    ...citation,
    text: text(2_000).optional(),
    document,
  })
  .meta({ title: 'MandateApproval' });

export const companySchema = z
  .strictObject({
    cnpj,
    name,
    active: z.boolean().optional(),
    instruments: z.array(instrumentSchema).max(500).optional(),
    people: z.array(representativeSchema).max(500).optional(),
    rules: z.array(ruleSchema).max(200).optional(),
    facts: z.record(text(100), text(500)).optional().describe('The wording of facts, by id.'),
    approvals: z.array(approvalSchema).max(200).optional(),
    confirmedReadings: keys
      .optional()
      .describe(
        'The codes of the doubts that were checked against the papers. The record then decides as it is written.',
      ),
    documents: z.array(documentReference).max(200).optional(),
  })
  .meta({ title: 'MandateCompany' });

const personSchema = z
  .strictObject({
    cpf,
    name,
    email: email.optional(),
    phone: phone.optional(),
    born: day.optional(),
    deceased: z.boolean().optional(),
    diedOn: day
      .optional()
      .describe('The day of death. It implies `deceased`, and later signatures do not count.'),
    emancipated: z.boolean().optional(),
    capacity: z.enum(['full', 'assisted', 'represented']).optional(),
    assistants: z.array(cpf).max(10).optional(),
    maritalStatus: z
      .enum([
        'single',
        'married',
        'separated',
        'divorced',
        'widowed',
        'unmarried',
        'married_separate_property',
      ])
      .optional()
      .describe('`married_separate_property` is stored as `married` with `separateProperty`.'),
    separateProperty: z.boolean().optional().describe('Separation of property by prenuptial agreement.'),
    spouse: cpf.optional(),
    instruments: z
      .array(instrumentSchema)
      .max(100)
      .optional()
      .describe('The procurações that the person granted. Each lists its `powers`.'),
    people: z
      .array(representativeSchema)
      .max(100)
      .optional()
      .describe('Their holders. Each cites its `instrument`.'),
    rules: z
      .array(ruleSchema)
      .max(20)
      .optional()
      .describe('A `require` or `forbid` of a procuração, as when its holders sign jointly.'),
    documents: z.array(documentReference).max(200).optional(),
  })
  .meta({ title: 'MandatePerson' });

/** The schema of each kind of record, by the section of the file that lists it. */
export const sections = {
  powers: z.strictObject({
    key,
    name,
    guarantee: z.enum(['fianca', 'aval']).optional(),
    hasAmount: z.boolean().optional().describe('An order without an amount passes no ceiling.'),
    alsoIs: keys
      .optional()
      .describe('The acts that this one also is. Its orders meet their restrictions too.'),
  }),
  platforms: z.strictObject({ key, name, kind: key.optional(), requiresAccess: z.boolean().optional() }),
  signatureMethods: z.strictObject({ key, name }),
  areas: areaSchema,
  people: personSchema,
  companies: companySchema,
};

export type Kind = keyof typeof sections;
export const kinds = Object.keys(sections) as Kind[];
export type Content<K extends Kind> = z.output<(typeof sections)[K]>;

/**
 * One record of a mandates file, tagged with the section that lists it, such as `companies`, `people` or
 * `areas`.
 */
export type Entry = { [K in Kind]: { kind: K; content: Content<K> } }[Kind];

export type Area = Content<'areas'>;
export type Company = Content<'companies'>;
export type Person = Content<'people'>;
export type Instrument = z.output<typeof instrumentSchema>;
export type Representative = z.output<typeof representativeSchema>;
export type MandateRule = z.output<typeof ruleSchema>;
export type MandateApproval = z.output<typeof approvalSchema>;
export type Signers = z.output<typeof detailedAlternative>;

export type Path = readonly PropertyKey[];

/** A validation error in a record. `path` is relative to the record. */
export type Issue = { path: Path; message: string };

/** An issue that makes a record invalid. */
export type RecordViolation = { path: Path } & ViolationDetail;

/** Returns the key that identifies a record within its kind. */
export const keyOf = ({ kind, content }: Entry): string => {
  if (kind === 'companies') return content.cnpj;
  if (kind === 'people') return content.cpf;
  return kind === 'areas' ? content.id : content.key;
};

/** A representative's CPF or CNPJ. */
export const documentOf = ({ cpf, cnpj }: Representative): string => cpf ?? cnpj ?? '';

/**
 * Converts one alternative of a rule's `signers` to the long syntax. The short syntax, such as `{ diretor: 2
 * }`, only maps roles to counts.
 */
export const signersOf = (given: NonNullable<MandateRule['allow']>[number]): Signers =>
  isLongForm(given) ? (given as Signers) : { roles: given as Signers['roles'] };

/** Whether an alternative of a rule's `signers` is written in the long syntax. It need not be valid. */
export const isLongForm = (given: object): boolean =>
  Object.entries(given).some(
    ([member, value]) => Object.hasOwn(detailedSigners.shape, member) && !count.safeParse(value).success,
  );

/** The fields that list alternatives of signers. A valid rule has at most one. */
export const alternativeFields = ['allow', 'require', 'signers'] as const;

export const alternativeFieldOf = (rule: MandateRule): (typeof alternativeFields)[number] =>
  alternativeFields.find((field) => rule[field]) ?? 'signers';

/** Returns a rule's `allow`, `require` or `signers` in the long syntax. */
export const alternativesOf = (rule: MandateRule): Signers[] =>
  (rule[alternativeFieldOf(rule)] ?? []).map(signersOf);

/** Whether a rule is an `allow` or a `require`, whose meaning depends on no other rule. */
export const isExplicit = (rule: MandateRule): boolean => (rule.allow ?? rule.require) !== undefined;

/** Whether a rule has `signers` or a `template`, whose meaning is inferred from the rules beside it. */
export const isInferred = (rule: MandateRule): boolean => (rule.signers ?? rule.template) !== undefined;

/** A rule without an `id` is identified by its position. */
export const ruleIdOf = ({ id }: MandateRule, index: number): string => id ?? `regra-${index + 1}`;

export type Count = NonNullable<Signers['roles']>[string];

/** Whether a count is a proportion of a role or of the capital, rather than a number. */
export const isProportional = (given: Count): boolean =>
  typeof (typeof given === 'object' ? given.weight : given) === 'string';
