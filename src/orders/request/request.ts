import { z } from 'zod';
import { type FieldViolation, maxViolations } from '../../platform/http/problem.ts';
import { isCnpj, withoutPunctuation } from '../../shared/cpf-cnpj.ts';
import { expectedBy } from '../../shared/expected.ts';
import { formatPointer, valueAt } from '../../shared/json-pointer.ts';
import { optional, optionalList, withDefault } from '../../shared/optional-field.ts';
import { detailOf, failsWith, withCode } from '../../shared/schema-violations.ts';
import { signingUrl } from '../../shared/signing-url.ts';
import { isStorableText } from '../../shared/storable-text.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import { deadlineSchema } from './deadline.ts';

const text = (max: number) => z.string().min(1).max(max);
/** Areas, platforms, signature methods and powers are named by keys. */
const key = z.string().regex(/^[A-Za-z0-9_.-]{1,64}$/, {
  error: (issue) => withCode(issue, violation('key').message, violation(issue.input ? 'key' : 'required')),
});

export const areaKey = key;

const document = z.string().overwrite(withoutPunctuation);
const cpf = document.refine(isCpf, failsWith(violation('cpf')));
const cnpj = document.refine(isCnpj, failsWith(violation('cnpj')));

/**
 * Strips punctuation from every CPF and CNPJ in a value. Rules, groups and facts contain them in fields that
 * only the quorum engine knows.
 */
const withPlainDocuments = <Value>(value: Value): Value =>
  JSON.parse(JSON.stringify(value), (_, member) =>
    typeof member === 'string' ? withoutPunctuation(member) : member,
  );

const company = z.strictObject({ type: z.literal('company'), document: cnpj });
const person = z.strictObject({ type: z.literal('person'), document: cpf });
const party = z.discriminatedUnion('type', [company, person], {
  error: ({ code }) => (code === 'invalid_union' ? 'expected "company" or "person"' : undefined),
});

const representative = z.strictObject({
  document: cpf,
  name: text(200),
  email: z.email().max(254).nullish(),
  phone: z
    .string()
    .regex(/^\+?\d{10,15}$/, failsWith(violation('phone')))
    .nullish(),
  party: optional(cnpj).describe('The company represented. Default: the requester.'),
});

// Rules and groups are only checked to be lists of objects here. The quorum engine's parser validates their
// content.
const signing = z.strictObject({
  party: optional(cnpj).describe('The company that these rules belong to. Default: the requester.'),
  groups: z.array(z.record(z.string(), z.unknown())).max(200),
  rules: z
    .array(z.record(z.string(), z.unknown()))
    .min(1, failsWith(violation('rule_required')))
    .max(200),
  version: withDefault(z.literal(2), 2).describe('Quorum contract version.'),
  facts: optional(z.array(z.record(z.string(), z.unknown())).max(200)),
  people: optional(
    z
      .array(
        z.strictObject({
          id: z.string(),
          name: optional(text(200)),
          company: optional(z.boolean()),
          reservations: optional(z.array(z.record(z.string(), z.unknown())).max(100)),
        }),
      )
      .max(500),
  ).describe(
    'Reservations of representatives, by CPF, and names of companies that act as representatives, by CNPJ.',
  ),
});

export const maritalStatuses = ['unmarried', 'married', 'married_separate_property'] as const;

/** The marital statuses of a mandates file that an order treats as `unmarried`. */
const unmarriedStatuses = ['single', 'separated', 'divorced', 'widowed'] as const;

const maritalStatus = z
  .enum([...maritalStatuses, ...unmarriedStatuses])
  .overwrite((given) => maritalStatuses.find((status) => status === given) ?? 'unmarried')
  .pipe(z.enum(maritalStatuses));

const email = z.email().max(254);

const guarantorDetails = z.strictObject({
  document: cpf,
  name: optional(text(200)).describe('Needed if the source of people does not know the guarantor.'),
  birthDate: optional(z.iso.date().refine((day) => /^(19|20)/.test(day), failsWith(violation('date')))),
  email: optional(email),
  maritalStatus: optional(maritalStatus).describe(
    '`married_separate_property`: separation of property by prenuptial agreement. `single`, `separated`, `divorced` and `widowed` are read as `unmarried`.',
  ),
  spouse: optional(z.strictObject({ document: cpf, name: text(200), email })),
  spouseSigns: optional(z.boolean()).describe(
    'Asks the spouse to sign even where the law does not require it.',
  ),
});

export type GuarantorDetails = z.output<typeof guarantorDetails>;

const furtherAct = z.strictObject({
  power: key,
  party: optional(document).describe(
    "The CNPJ or CPF of one of the order's parties. Default: the requester.",
  ),
});

/** Identifies the unsigned file of an order's contract. */
export const contractSchema = z.strictObject({
  sha256: z
    .string()
    .overwrite((given) => given.toLowerCase())
    .regex(/^[0-9a-f]{64}$/, 'expected a SHA-256: 64 hexadecimal digits'),
  length: z.int().min(1).describe('The size of the file in bytes.'),
});

/**
 * The body of `POST /v1/orders`. Punctuation is stripped from CPFs and CNPJs. People in `signing` are
 * identified by CPF.
 */
export const orderRequestSchema = z.strictObject({
  areaId: key,
  contractId: optional(text(64)),
  contract: optional(contractSchema).describe(
    'The PDF to be signed. A signed document must be this file plus signatures. It cannot be changed.',
  ),
  platform: key,
  signatureMethod: key,
  power: key,
  amountCents: z.int().min(0).nullable().default(null),
  openAmount: optional(z.boolean()).describe(
    'The act has a value that cannot be stated yet, so it exceeds every limit.',
  ),
  requester: party,
  requestedBy: optional(cpf).describe('CPF of the person making the request.'),
  guarantors: withDefault(z.array(party).max(100), []),
  guarantorDetails: optional(z.array(guarantorDetails).max(100)).describe(
    'Civil data of guarantors who are people. It fills gaps in their records once a reviewer has confirmed it.',
  ),
  furtherActs: optional(z.array(furtherAct).max(20)).describe(
    "Other acts in the same contract, such as a mortgage. The signers must be valid for each, with the order's amount.",
  ),
  securesOwnDebt: optional(z.boolean()).describe(
    "Whether the requester's mortgage secures its own debt, and so is no guarantee. Default: true for a further act of a loan or CCB, and the area's default for a mortgage alone.",
  ),
  representatives: optionalList(z.array(representative).max(500)),
  signing: optionalList(z.array(signing).max(101).overwrite(withPlainDocuments)),
  signers: optionalList(z.array(cpf).max(500)).describe(
    'CPFs of the intended signers, for all parties. Only they are asked to sign, and a party with no combination among them has no quorum. Default: everyone who is in a combination.',
  ),
  signingDeadline: optional(deadlineSchema).describe(
    "The last day to sign, in São Paulo, or an RFC 3339 timestamp, within the area's `maxSigningDeadlineDays`. Default: the area's deadline.",
  ),
  callbackUrl: optional(z.url({ protocol: /^https?$/ }).max(2_000)),
  signingUrl: optional(signingUrl).describe(
    "Where the signers sign, on a host that the area lists. `{orderKey}` and `{contractId}` are filled in. Default: the area's.",
  ),
  metadata: withDefault(
    z.record(z.string().max(64), z.unknown()).refine((value) => JSON.stringify(value).length <= 16_384, {
      message: 'expected at most 16 KiB of JSON',
    }),
    {},
  ),
});

export type OrderRequest = z.output<typeof orderRequestSchema>;
export type Party = z.output<typeof party>;

/**
 * The fields of an order that affect its decision. Excludes the signature method and the delivery of the
 * result.
 */
export type Act = Pick<
  OrderRequest,
  | 'platform'
  | 'power'
  | 'amountCents'
  | 'openAmount'
  | 'contractId'
  | 'requester'
  | 'guarantors'
  | 'guarantorDetails'
  | 'furtherActs'
  | 'requestedBy'
  | 'representatives'
  | 'signing'
> & { areaId?: string };

/** The fields of an order request that passed validation, each checked independently of the others. */
export type PartialRequest = Readonly<Partial<OrderRequest>>;

const found = (value: unknown): string => {
  if (value === undefined) return 'nothing';
  // Describe only the length: a CPF or e-mail address in an error message would end up in logs and pages.
  if (typeof value === 'string') return `a string of ${plainCount(value.length, 'character')}`;
  if (value === null || typeof value === 'number' || typeof value === 'boolean') return String(value);
  return Array.isArray(value) ? `a list of ${value.length}` : 'an object';
};

const fieldViolations = (name: string, value: unknown, issue: z.core.$ZodIssue): FieldViolation[] => {
  const path = [name, ...issue.path];
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => ({
      pointer: formatPointer([...path, key]),
      ...violation('unknown_field'),
    }));
  }

  const message = `${issue.message}, found ${found(valueAt(value, issue.path))}`;
  return [{ pointer: formatPointer(path), ...detailOf(issue), message }];
};

/**
 * Parses a body field by field, so that one invalid field does not hide errors in another. The area's
 * standards can then be checked on the valid fields.
 */
export const parseOrderRequest = (
  body: unknown,
): { request: PartialRequest; violations: FieldViolation[] } => {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    return {
      request: {},
      violations: [{ pointer: '', code: 'invalid', message: `expected an object, found ${found(body)}` }],
    };
  const violations: FieldViolation[] = [];
  const request: Record<string, unknown> = {};
  const fields = Object.entries(orderRequestSchema.shape);
  for (const [name, schema] of fields) {
    const value = Object.hasOwn(body, name) ? (body as Record<string, unknown>)[name] : undefined;
    const parsed = schema.safeParse(value, {
      error: (issue) => withCode(issue, `expected ${expectedBy(issue)}`),
    });
    if (parsed.success) {
      request[name] = parsed.data;
    } else {
      violations.push(...parsed.error.issues.flatMap((issue) => fieldViolations(name, value, issue)));
    }
  }
  for (const name of Object.keys(body))
    if (!Object.hasOwn(orderRequestSchema.shape, name))
      violations.push({ pointer: formatPointer([name]), ...violation('unknown_field') });
  collectUnstorable(body, [], violations);
  return { request, violations };
};

/** Recursively collects violations for strings and keys that the database cannot store. */
const collectUnstorable = (value: unknown, path: PropertyKey[], violations: FieldViolation[]): void => {
  const add = (what: string): void => {
    const message = `expected ${what} without U+0000 or lone surrogates`;
    violations.push({ pointer: formatPointer(path), code: 'characters', message });
  };
  // Stop at the maximum number of violations that an error response lists: a body can contain a hundred
  // thousand.
  if (violations.length >= maxViolations) return;
  if (typeof value === 'string' && !isStorableText(value)) add('text');
  if (typeof value !== 'object' || value === null) return;
  for (const [name, member] of Array.isArray(value) ? value.entries() : Object.entries(value)) {
    if (typeof name === 'string' && !isStorableText(name)) {
      add('names');
      continue;
    }
    path.push(name);
    collectUnstorable(member, path, violations);
    path.pop();
  }
};
