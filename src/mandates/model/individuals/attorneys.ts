import type { CompanyPowers } from '../../../partners/partners.ts';
import { reais } from '../../../shared/wording/mandates.ts';
import { roleId } from '../../../shared/wording/roles.ts';
import { compile } from '../compile.ts';
import type { ImpliedAct } from '../reading/implied-acts.ts';
import { revocationsOf } from '../representatives.ts';
import { type Company, documentOf, type Entry, type Person, type Representative } from '../schema.ts';

/**
 * Models an individual who grants powers of attorney as a company whose only rule is that its attorneys sign. This
 * reuses the company logic for terms, amount limits, sub-delegation, revocation and history.
 */

/**
 * Converts a person's powers of attorney to a company record keyed by their CPF. The record is marked closed if the
 * person has died or lost legal capacity, which ends every power of attorney (Código Civil, art. 682, II).
 */
export const asCompany = ({
  cpf,
  name,
  deceased,
  capacity = 'full',
  instruments,
  people,
  rules,
}: Person): Company => ({
  cnpj: cpf,
  name,
  ...((deceased || capacity !== 'full') && { active: false }),
  ...(instruments && { instruments }),
  ...(people && { people }),
  ...(rules && { rules }),
});

/** Returns a company's record, a person's record converted by `asCompany`, or undefined for other kinds of record. */
export const grantsIn = (entry: Entry): Company | undefined => {
  if (entry.kind === 'people') return asCompany(entry.content);
  return entry.kind === 'companies' ? entry.content : undefined;
};

/** The reverse of `grantsIn`: applies `changed`, an edited copy of `grantsIn(entry)`, to `entry`. */
export const withGrants = (entry: Entry, changed: Company): Entry => {
  if (entry.kind !== 'people') return { kind: 'companies', content: changed };

  const { cnpj: _, active: __, ...lists } = changed;
  return { ...entry, content: { ...entry.content, ...lists } };
};

const withReservations = (entry: Representative, texts: readonly string[]): Representative =>
  texts.length > 0 ? { ...entry, reservations: [...(entry.reservations ?? []), ...texts] } : entry;

/**
 * Turns an attorney's per-period limit, such as R$ 10,000 a month, into the same limit per act plus a manual review. A
 * reviewer must check how much was already used, because Lastro keeps such totals only for companies.
 */
const withReviewedLimits = (entry: Representative): Representative => {
  const { limits = [] } = entry;
  const texts = limits
    .filter(({ per }) => per !== 'act')
    .map(
      ({ upTo }) => `A procuração limita a ${reais(upTo)} o total por período. Confira o que já foi usado.`,
    );
  return withReservations({ ...entry, limits: limits.map((limit) => ({ ...limit, per: 'act' })) }, texts);
};

/** Adds a rule to the result of `asCompany`: any attorney may sign, within the limits of their power of attorney. */
export const withPermission = (record: Company): Company => {
  const { instruments, people = [], rules = [] } = record;
  const roles = [...new Map(people.map(({ role }) => [roleId(role), role])).values()];

  return {
    ...record,
    instruments: instruments?.map(({ grantedBy: _, ...instrument }) => instrument),
    people: people.map(withReviewedLimits),
    rules: [
      // A prohibition in a procuração never binds the person who granted it.
      ...rules.map((rule) => (rule.forbid ? { ...rule, binds: 'holders' as const } : rule)),
      ...(roles.length > 0 ? [{ power: '*', allow: roles.map((role) => ({ roles: { [role]: 1 } })) }] : []),
    ],
  };
};

const ownConsent =
  'Daria a outorga conjugal ao próprio ato, como procurador do cônjuge. Confira se a procuração o permite (Código Civil, art. 117).';

type Asked = {
  power: string;
  version: number;
  implied: readonly ImpliedAct[];
  spouseOf?: string | undefined;
};

/**
 * Compiles who may sign for an individual, from the result of `asCompany`. Limits are set on group memberships instead
 * of people, because an attorney may also sign the same order in their own name.
 * @param spouseOf the CPF of the order's party, if the individual only consents as that party's spouse
 */
export const attorneyPowers = (
  record: Company,
  { power, version, implied, spouseOf }: Asked,
): CompanyPowers => {
  const people = record.people?.map((entry) =>
    withReservations(entry, entry.cpf === spouseOf ? [ownConsent] : []),
  );
  const content = withPermission({ ...record, people });

  const prefix = spouseOf ? 'conjuge:' : 'titular:';
  const { groups, groupNames, rules, restrictions, facts } = compile(content, {
    version,
    prefix,
    implied,
    limitsPerson: () => false,
  });

  return {
    company: record.cnpj,
    name: record.name,
    power,
    version: 3,
    unavailable: [],
    representatives: [...Map.groupBy(content.people ?? [], documentOf)].map(([document, entries]) => ({
      document,
      name: entries[0]?.name ?? '',
      reservations: [],
      ...revocationsOf(entries.map((entry) => ({ content, entry }))),
    })),
    groups,
    groupNames: Object.fromEntries(groupNames),
    rules,
    restrictions,
    facts,
  };
};
