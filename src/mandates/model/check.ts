import type { z } from 'zod';
import { defaultMessages } from '../../platform/http/violations.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { valueAt } from '../../shared/json-pointer.ts';
import { detailOf } from '../../shared/schema-violations.ts';
import { type CodedViolation, violation } from '../../shared/wording/violations/violations.ts';
import { companyIssues } from './check-company.ts';
import { centsOf } from './fields.ts';
import { withoutInstructions } from './incoming.ts';
import { grantIssues } from './individuals/check-grants.ts';
import type { Catalog } from './reference-data.ts';
import {
  type Area,
  alternativeFields,
  type Entry,
  isLongForm,
  type Kind,
  type Path,
  type Person,
  type RecordViolation,
  sections,
} from './schema.ts';

export type CheckedEntry = { entry: Entry | null; issues: RecordViolation[] };

/** Parses one incoming record and checks its consistency. `entry` is null if there is any issue. */
export const checkEntry = (kind: Kind, value: unknown, now: Date = new Date()): CheckedEntry => {
  const parsed = sections[kind].safeParse(withoutInstructions(value), { error: defaultMessages });
  if (!parsed.success) {
    const issues = parsed.error.issues.flatMap((issue) => issuesOf(issue, [], value));
    return { entry: null, issues };
  }
  const entry = withImpliedDeath(withPlainMarriage({ kind, content: parsed.data } as Entry));
  const issues = ownIssues(entry, now);
  return { entry: issues.length === 0 ? entry : null, issues };
};

/**
 * Converts the status `married_separate_property`, which orders use, to the form in a person's record: `maritalStatus:
 * 'married'` with `separateProperty: true`.
 */
const withPlainMarriage = (entry: Entry): Entry =>
  entry.kind === 'people' && entry.content.maritalStatus === 'married_separate_property'
    ? { ...entry, content: { separateProperty: true, ...entry.content, maritalStatus: 'married' } }
    : entry;

/** `diedOn` implies `deceased`, which is stored too, so that readers who need no date check one field. */
const withImpliedDeath = (entry: Entry): Entry =>
  entry.kind === 'people' && entry.content.diedOn
    ? { ...entry, content: { ...entry.content, deceased: entry.content.deceased ?? true } }
    : entry;

const listsAlternatives = (field: unknown): boolean => alternativeFields.some((one) => one === field);

const issuesOf = (issue: z.core.$ZodIssue, base: Path, record: unknown): RecordViolation[] => {
  const path = [...base, ...issue.path];
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((name) => ({ path: [...path, name], ...violation('unknown_field') }));
  if (issue.code === 'invalid_union' && listsAlternatives(path.at(-2))) {
    const given = valueAt(record, path);
    if (typeof given !== 'object' || given === null || Array.isArray(given))
      return [
        {
          path,
          code: 'signer_count',
          message: 'expected a number of people per role, such as { diretor: 2 }',
        },
      ];
    return (issue.errors[isLongForm(given) ? 0 : 1] ?? []).flatMap((inner) => issuesOf(inner, path, record));
  }

  const grantsEverything = path[0] === 'instruments' && path[2] === 'powers' && valueAt(record, path) === '*';
  return [
    {
      path,
      ...detailOf(issue),
      ...(grantsEverything && { message: violation('grant_acts_required').message }),
    },
  ];
};

const ownIssues = (entry: Entry, now: Date): RecordViolation[] => {
  if (entry.kind === 'companies') return companyIssues(entry.content);
  if (entry.kind === 'people') return [...personIssues(entry.content, now), ...grantIssues(entry.content)];
  return entry.kind === 'areas' ? areaIssues(entry.content) : [];
};

const issueIf = (isWrong: unknown, field: string, detail: CodedViolation): RecordViolation[] =>
  isWrong ? [{ path: [field], ...detail }] : [];

const personIssues = (
  { cpf, born, deceased, diedOn, spouse, assistants, maritalStatus, separateProperty }: Person,
  now: Date,
): RecordViolation[] => [
  ...issueIf(born && born > dayInBrazil(now), 'born', violation('date_in_future')),
  ...issueIf(diedOn && diedOn > dayInBrazil(now), 'diedOn', violation('date_in_future')),
  ...issueIf(diedOn && born && diedOn < born, 'diedOn', violation('death_before_birth')),
  ...issueIf(diedOn && !deceased, 'deceased', violation('death_denied')),
  ...issueIf(spouse === cpf, 'spouse', violation('same_person')),
  ...issueIf(assistants?.includes(cpf), 'assistants', {
    code: 'same_person',
    message: 'expected other people',
  }),
  ...issueIf(
    (spouse || separateProperty) && maritalStatus !== 'married',
    'maritalStatus',
    violation('not_married'),
  ),
];

const areaIssues = ({
  minAmount,
  maxAmount,
  minGuarantors = 0,
  maxGuarantors = 100,
  tracksSignatures = true,
  signingDeadlineDays,
  maxSigningDeadlineDays,
}: Area): RecordViolation[] => [
  ...Object.entries({ signingDeadlineDays, maxSigningDeadlineDays }).flatMap(([field, days]) =>
    issueIf(days && !tracksSignatures, field, violation('deadline_not_tracked')),
  ),
  ...issueIf(
    minAmount && maxAmount && centsOf(minAmount) > centsOf(maxAmount),
    'maxAmount',
    violation('maximum_below_minimum'),
  ),
  ...issueIf(minGuarantors > maxGuarantors, 'maxGuarantors', {
    code: 'maximum_below_minimum',
    message: 'expected at least minGuarantors',
  }),
];

export type KeyUse = { kind: keyof Catalog; key: string; path: Path };

const keyFields: Readonly<Record<string, keyof Catalog>> = {
  power: 'powers',
  powers: 'powers',
  exceptPowers: 'powers',
  declaredPowers: 'powers',
  guarantorPower: 'powers',
  suspended: 'powers',
  excecoes: 'powers',
  alsoIs: 'powers',
  channels: 'platforms',
  platforms: 'platforms',
  signatureMethods: 'signatureMethods',
};

/**
 * Yields every string in a mandates record, with its path and field name. Skips alternatives and `facts`, whose
 * keys are chosen by the user and are not field names.
 */
export function* textsOf(
  value: unknown,
  path: Path = [],
  field = '',
): Generator<{ text: string; path: Path; field: string }> {
  if (typeof value === 'string') yield { text: value, path, field };
  else if (Array.isArray(value))
    for (const [index, item] of value.entries()) yield* textsOf(item, [...path, index], field);
  else if (typeof value === 'object' && value !== null && !listsAlternatives(field) && field !== 'facts')
    for (const [name, member] of Object.entries(value)) yield* textsOf(member, [...path, name], name);
}

/** The powers, platforms and signature methods that a record names. A misspelt one would disable a restriction. */
export const keysUsed = (content: object): KeyUse[] =>
  [...textsOf(content)].flatMap(({ text, path, field }) => {
    const kind = Object.hasOwn(keyFields, field) ? keyFields[field] : undefined;
    return kind && text !== '*' ? [{ kind, key: text, path }] : [];
  });

/** Adds to the catalog's powers those that a record names and only a partner defines. */
export const withPowersUsed = (content: object, powers: Catalog['powers']): Catalog['powers'] => {
  const used = new Set(keysUsed(content).flatMap(({ kind, key }) => (kind === 'powers' ? key : [])));
  const unlisted = [...used].filter((key) => !powers.some((power) => power.key === key));
  return [...powers, ...unlisted.map((key) => ({ key, name: key }))];
};

/**
 * Returns an error message if a power, platform or signature method is not in the catalog; otherwise
 * undefined.
 */
export const unknownKey = (catalog: Catalog, { kind, key }: KeyUse): string | undefined =>
  catalog[kind].some((one) => one.key === key)
    ? undefined
    : `"${key}" is not one of the ${kind} (${catalog[kind]
        .slice(0, 20)
        .map((one) => one.key)
        .join(', ')}); to add it, list it under "${kind}:" with a key and a name`;

/** Returns a record's references to supporting documents. The record need not have been validated. */
export const documentsUsed = (content: unknown): { text: string; path: Path }[] =>
  [...textsOf(content)].filter(({ field }) => field === 'document' || field === 'documents');
