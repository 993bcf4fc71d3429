import { z } from 'zod';
import type { Fact, Reservation } from '../../quorum/contract.ts';
import { parseInput } from '../../quorum/quorum.ts';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { signingHosts, signingUrl } from '../../shared/signing-url.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { emailOrNull, phoneOrNull } from '../addresses.ts';
import type { CompanyPowers } from '../contract.ts';
import { assertConsistentArea } from '../parameters.ts';
import { withPersonIds } from '../person-ids.ts';
import { assertConsistent, normalised, representativeName } from '../powers/powers.ts';
import type { Input, Operation, Output } from './adapter.ts';

/** The validated result type of each operation. */
export type Value<Name extends Operation> = Name extends 'powers'
  ? CompanyPowers
  : Name extends 'registry'
    ? NonNullable<Output<Name>>
    : Output<Name>;

const key = z.string().min(1);
const text = z.string().nullable();
const instant = z.iso.datetime({ offset: true });
const whole = z.int().min(0);
const days = whole.max(36_500);
const signingSeconds = z
  .int()
  .min(1)
  .max(36_500 * 86_400);
// Reject punctuated CPFs and CNPJs: they would match nobody, and be misread as "not an operator" or "unknown
// person".
const cpf = z
  .string()
  .refine((given) => /^\d{11}$/.test(given) && isCpf(given), 'expected a CPF without punctuation');
const cnpj = z
  .string()
  .refine((given) => /^[0-9A-Z]{14}$/.test(given) && isCnpj(given), 'expected a CNPJ without punctuation');

const distinct = <Item extends z.ZodType<{ document: string }>>(item: Item) =>
  z
    .array(item)
    .refine(
      (list) => new Set(list.map(({ document }) => document)).size === list.length,
      'expected each document once',
    );

const contact = z.strictObject({
  document: cpf,
  name: z.string(),
  email: emailOrNull,
  phone: phoneOrNull,
  alive: z.boolean().nullable(),
  capableFrom: instant.nullable().optional(),
});

const civilRecord = contact
  .extend({
    birthdays: z.strictObject({ sixteenth: instant, eighteenth: instant }).nullable(),
    emancipated: z.boolean(),
    capacity: z.enum(['full', 'assisted', 'represented']).nullable(),
    assistants: z.array(cpf).nullable(),
    marriage: z
      .union([
        z.strictObject({ married: z.literal(false) }),
        z.strictObject({ married: z.literal(true), separate: z.boolean(), spouse: cpf.nullable() }),
      ])
      .nullable(),
  })
  .refine(
    ({ document, assistants, marriage }) =>
      !assistants?.includes(document) && !(marriage?.married && marriage.spouse === document),
    'expected another person as spouse or assistant',
  );

export const areaOutput = z.strictObject({
  areaId: key,
  sigla: z.string(),
  name: z.string(),
  costCentre: z.string(),
  active: z.boolean(),
  product: text,
  platforms: z.array(key),
  signatureMethods: z.array(key),
  requesterTypes: z.array(z.enum(['company', 'person'])),
  powers: z.array(
    z.strictObject({ power: key, consultsPowers: z.boolean(), guarantee: z.enum(['fianca', 'aval']) }),
  ),
  guarantorPower: key.optional(),
  securesOwnDebt: z.boolean().optional(),
  amount: z.strictObject({ required: z.boolean(), minCents: whole.nullable(), maxCents: whole.nullable() }),
  guarantors: z.strictObject({ min: whole, max: whole }),
  maxRepresentatives: whole.min(1),
  evidenceMaxAgeSeconds: whole,
  undeterminedLimitSeconds: whole.min(1),
  signingLimitSeconds: signingSeconds.optional(),
  maxSigningLimitSeconds: signingSeconds.optional(),
  tracksSignatures: z.boolean().optional(),
  requiresCivilRecords: z.boolean().optional(),
  awaitPendingChanges: z.boolean().optional(),
  draftRetentionDays: days,
  evidenceRetentionDays: days,
  signingUrl: signingUrl.optional(),
  signingHosts: signingHosts.optional(),
  callbackAllowed: z.boolean(),
  notifyParticipants: z.boolean(),
  refusalEmail: z.email().nullable(),
});

const named = z.strictObject({ key, name: z.string() });
const domains = z.strictObject({
  platforms: z.array(named.extend({ kind: z.string(), requiresRegistry: z.boolean() })),
  signatureMethods: z.array(named),
  powers: z.array(named.extend({ hasAmount: z.boolean().optional() })),
});

/**
 * Checks only the top-level structure of the signing powers that an adapter returns. The quorum engine's
 * input parser validates the groups, rules, signer restrictions (reservations) and facts.
 */
const powersShape = z.strictObject({
  name: text.default(null),
  representatives: z.array(
    z
      .strictObject({
        document: z.string(),
        name: representativeName,
        company: z.literal(true).optional(),
        reservations: z.array(z.custom<Reservation>()).default([]),
      })
      .refine(({ document, company }) => (company ? cnpj : cpf).safeParse(document).success, {
        error: 'expected a CPF, or a CNPJ with `company`, without punctuation',
        path: ['document'],
      }),
  ),
  groups: z.array(z.custom<CompanyPowers['groups'][number]>()),
  rules: z.array(z.custom<CompanyPowers['rules'][number]>()),
  unavailable: z.array(z.enum(['groups', 'rules'])).default([]),
  groupNames: z.record(z.string(), z.string()).optional(),
  facts: z.array(z.custom<Fact>()).optional(),
});

const readPowers = (output: unknown, { company, power }: Input<'powers'>): CompanyPowers => {
  const none = { representatives: [], groups: [], rules: [] };
  const powers = normalised({ company, power, ...powersShape.parse(output === null ? none : output) });
  const ids = new Map<string, string>();
  const idOf = (document: string): string =>
    ids.get(document) ?? ids.set(document, `p${ids.size}`).get(document) ?? '';
  const parsed = parseInput({
    version: 2,
    at: '2000-01-01T00:00:00Z',
    act: { power, amountCents: null, channel: 'any' },
    requiresChannelAccess: false,
    people: powers.representatives.map(({ document, name: _, ...person }) => ({
      id: idOf(document),
      ...person,
    })),
    ...withPersonIds(powers, idOf),
    facts: powers.facts ?? [],
  });
  if (!parsed.ok) {
    const violations = parsed.violations.slice(0, 5).map(({ pointer, message }) => {
      // Strip the value from the message, because it may be personal data.
      return `${pointer.replace(/^\/people/, '/representatives')} ${message.replace(/,? found .*/s, '')}`;
    });
    throw new Error(violations.join('; '));
  }
  assertConsistent(powers);
  return powers;
};

/** Keeps only the entries for the requested CPFs or CNPJs, so that nobody outside the order is notified. */
const among = <Item extends { document: string }>(items: Item[], documents: readonly string[]): Item[] =>
  items.filter(({ document }) => documents.includes(document));

/**
 * Validators for each operation's adapter output. Each throws if the output violates the contract or does not
 * match the request.
 */
export const readOutput: { [Name in Operation]: (output: unknown, input: Input<Name>) => Value<Name> } = {
  parameters: (output, { areaId }) => {
    const parameters = areaOutput
      .refine((found) => found.areaId === areaId, 'expected the requested area')
      .nullable()
      .parse(output);
    if (parameters) assertConsistentArea(parameters);
    return parameters;
  },
  domains: (output) => domains.parse(output),
  powers: readPowers,
  people: (output, { documents }) => among(distinct(contact).parse(output), documents),
  civilRecords: (output) => distinct(civilRecord).parse(output),
  registry: (output, { documents }) => {
    const operator = z.strictObject({ document: cpf, active: z.boolean(), accountAccess: z.boolean() });
    const found = new Map(
      distinct(operator)
        .nullable()
        .parse(output)
        ?.map((each) => [each.document, each]),
    );
    return documents.map(
      (document) => found.get(document) ?? { document, active: false, accountAccess: false },
    );
  },
  companies: (output, { documents }) =>
    among(distinct(z.strictObject({ document: cnpj, name: key })).parse(output), documents),
  notify: (output) => z.strictObject({ id: key, channel: text }).parse(output),
  arrivals: (output) =>
    z.array(z.strictObject({ id: key, arrived: z.boolean(), channel: text, at: instant })).parse(output),
};
