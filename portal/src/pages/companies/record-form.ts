import type {
  MandateApproval,
  MandateCompany,
  MandateRepresentative,
  MandateRule,
} from '../../../../src/client/openapi.ts';
import { amount, centsOf, isoDay, plainDocument } from '../../format.ts';
import { type Alternative, minOf } from '../../parts/alternatives.ts';
import { isPlain } from './mandate-words.ts';

/** A company's record while it is edited. `stored` keeps the fields that the form does not show. */

type Row<Stored, Field extends string> = { readonly id: number; readonly stored: Partial<Stored> } & Readonly<
  Record<Field, string>
>;

export type PersonRow = Row<
  MandateRepresentative,
  'cpf' | 'name' | 'email' | 'role' | 'from' | 'until' | 'upTo'
> & {
  /** The user's choice for after the term ends. Undefined until they choose. */
  readonly afterTerm?: AfterTerm;
};
export type AfterTerm = NonNullable<MandateRepresentative['afterTerm']> | 'leaves';
export type ApprovalRow = Row<MandateApproval, 'fact' | 'upTo' | 'until' | 'contract'>;
export type RuleRow = Row<MandateRule, 'power' | 'above' | 'upTo' | 'needs' | 'text'> & {
  /** `stored`: the form cannot edit this rule, only remove it. */
  readonly kind: 'signers' | 'forbid' | 'review' | 'mayForbid' | 'addsSigners' | 'stored';
  readonly alternatives: readonly Alternative[];
};

export type RecordForm = {
  readonly stored: Partial<MandateCompany>;
  /** The version that the form was filled from; 0 for a new company. */
  readonly version: number;
  readonly cnpj: string;
  readonly name: string;
  readonly isActive: boolean;
  readonly people: readonly PersonRow[];
  readonly rules: readonly RuleRow[];
  readonly approvals: readonly ApprovalRow[];
  readonly reason: string;
  readonly document: string;
};

const written = (reais: string | undefined): string =>
  reais === undefined ? '' : amount(Math.round(Number(reais) * 100));

export const personRow = (id: number, stored: Partial<MandateRepresentative> = {}): PersonRow => {
  const { cpf, cnpj, name = '', email = '', role = '', from = '', until = '', upTo } = stored;
  return { id, stored, cpf: cpf ?? cnpj ?? '', name, email, role, from, until, upTo: written(upTo) };
};

export const approvalRow = (id: number, stored: Partial<MandateApproval> = {}): ApprovalRow => {
  const { fact = '', upTo, until = '', contract = '' } = stored;
  return { id, stored, fact, upTo: written(upTo), until, contract };
};

const kindOf = ({
  power,
  template,
  signers = [],
  forbid,
  review,
  addsSigners,
  needs = [],
}: Partial<MandateRule>): RuleRow['kind'] => {
  if (Array.isArray(power) || template || !signers.every(isPlain) || needs.length > 1) return 'stored';
  if (forbid) return review ? 'mayForbid' : 'forbid';
  if (addsSigners) return 'addsSigners';
  return review ? 'review' : 'signers';
};

export const ruleRow = (id: number, stored: Partial<MandateRule>): RuleRow => ({
  id,
  stored,
  kind: kindOf(stored),
  power: typeof stored.power === 'string' ? stored.power : '*',
  above: written(stored.above),
  upTo: written(stored.upTo),
  needs: stored.needs?.[0] ?? '',
  text: stored.text ?? '',
  alternatives: (stored.signers ?? [{ '': 1 }]).map((roles, index) => ({
    id: index + 1,
    requires: Object.entries(roles).map(([group, min], at) => ({ id: at + 1, group, min: String(min) })),
  })),
});

export const formOf = (stored: Partial<MandateCompany>, version: number): RecordForm => ({
  stored,
  version,
  cnpj: stored.cnpj ?? '',
  name: stored.name ?? '',
  isActive: stored.active !== false,
  people: (stored.people ?? (version === 0 ? [{}] : [])).map((one, index) => personRow(index + 1, one)),
  rules: (stored.rules ?? (version === 0 ? [{}] : [])).map((one, index) => ruleRow(index + 1, one)),
  approvals: (stored.approvals ?? []).map((one, index) => approvalRow(index + 1, one)),
  reason: '',
  document: '',
});

export const rolesOf = ({ people }: RecordForm): string[] => [
  ...new Set(people.map(({ role }) => role.trim()).filter(Boolean)),
];

const optional = (text: string): string | undefined => text.trim() || undefined;

/**
 * Converts a Brazilian amount to the API's format. Invalid text is sent with a currency sign, so that the API
 * rejects that field.
 */
const reaisOf = (text: string): string | undefined => {
  const cents = centsOf(text);
  return optional(text) && (cents === null ? `R$ ${text}` : (cents / 100).toFixed(2));
};

/** Converts an alternative to signer counts per role. If a role is listed twice, its counts are added. */
const signersOf = (
  { requires }: Alternative,
  firstRole: string,
): Record<string, number | 'all' | 'majority'> => {
  const roles = new Map<string, ReturnType<typeof minOf>>();
  for (const { group, min } of requires) {
    const [before, wanted] = [roles.get(group || firstRole), minOf(min)];
    const joined =
      typeof before === 'number' && typeof wanted === 'number'
        ? before + wanted
        : before === undefined
          ? wanted
          : 'all';
    roles.set(group || firstRole, joined);
  }
  return Object.fromEntries(roles);
};

const forbids = (kind: RuleRow['kind']): boolean => kind === 'forbid' || kind === 'mayForbid';

/** Whether a reviewer reads the rule's text. */
export const isReviewed = (kind: RuleRow['kind']): boolean =>
  ['review', 'mayForbid', 'addsSigners'].includes(kind);

const ruleOf = (
  { kind, stored, power, above, upTo, needs, text, alternatives }: RuleRow,
  firstRole: string,
): MandateRule =>
  kind === 'stored'
    ? (stored as MandateRule)
    : {
        ...stored,
        power,
        above: reaisOf(above),
        upTo: reaisOf(upTo),
        text: optional(text),
        signers: kind === 'signers' ? alternatives.map((one) => signersOf(one, firstRole)) : undefined,
        needs: kind === 'signers' && optional(needs) ? [needs.trim()] : undefined,
        forbid: forbids(kind) || undefined,
        unless: forbids(kind) ? stored.unless : undefined,
        review: isReviewed(kind) || undefined,
        addsSigners: kind === 'addsSigners' || undefined,
      };

/**
 * Returns what happens after a person's term. Shortening the term, or ending it today or earlier, counts as a
 * dismissal unless the user chooses otherwise.
 */
export const afterTermOf = ({ stored, until, afterTerm }: PersonRow): AfterTerm => {
  if (until === '') return 'leaves';
  const isDismissal = until !== stored.until && (until <= isoDay(new Date()) || until < (stored.until ?? ''));
  return afterTerm ?? (isDismissal ? undefined : stored.afterTerm) ?? 'leaves';
};

const personOf = (row: PersonRow): MandateRepresentative => {
  const { stored, cpf, name, email, role, from, until, upTo } = row;
  const afterTerm = afterTermOf(row);
  const number = plainDocument(cpf);
  return {
    ...stored,
    ...(number.length === 14 ? { cpf: undefined, cnpj: number } : { cpf: number, cnpj: undefined }),
    name,
    role,
    email: optional(email),
    from: optional(from),
    until: optional(until),
    ...(afterTerm === 'leaves' ? { afterTerm: undefined, afterTermUntil: undefined } : { afterTerm }),
    upTo: reaisOf(upTo),
  };
};

/**
 * Returns undefined for an empty list that was absent before, so that an untouched form equals the stored
 * record.
 */
const listOf = <Item>(items: Item[], stored: unknown): Item[] | undefined =>
  items.length > 0 || stored ? items : undefined;

/** Converts the form to a company record. */
export const recordOf = (form: RecordForm): MandateCompany => {
  const { stored, cnpj, name, isActive } = form;
  const approvals = form.approvals.map((row) => ({
    ...row.stored,
    fact: row.fact,
    upTo: reaisOf(row.upTo),
    until: optional(row.until),
    contract: optional(row.contract),
  }));
  return {
    ...stored,
    cnpj: plainDocument(cnpj),
    name,
    active: isActive ? stored.active || undefined : false,
    people: listOf(form.people.map(personOf), stored.people),
    rules: listOf(
      form.rules.map((rule) => ruleOf(rule, rolesOf(form)[0] ?? '')),
      stored.rules,
    ),
    approvals: listOf(approvals, stored.approvals),
  };
};
