import { type CompanyPowers, type Representative, withPersonIds } from '../../partners/partners.ts';
import { yieldAfter } from '../../platform/event-loop.ts';
import type { FieldViolation } from '../../platform/http/problem.ts';
import type { Fact, Reservation } from '../../quorum/contract.ts';
import { checkInput, namesIn } from '../../quorum/quorum.ts';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import type { Act, PartialRequest } from './request.ts';

type Signing = NonNullable<Act['signing']>[number];
type Declaration = Pick<Act, 'requester' | 'representatives' | 'signing'>;

export type DeclaredPowers = Pick<
  CompanyPowers,
  'representatives' | 'groups' | 'rules' | 'unavailable' | 'facts'
> & {
  version?: 2;
};

const version2Members = new Set([
  'by',
  'exceptPowers',
  'extension',
  'facts',
  'for',
  'mandatoryCounts',
  'needs',
  'people',
  'reservations',
  'source',
  'text',
  'unless',
  'weight',
]);

const usesVersion2 = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.entries(value).some(([name, member]) => version2Members.has(name) || usesVersion2(member));

/**
 * Whether declared rules use quorum contract version 2. A request is stamped with it when it is accepted. Stored rules
 * without `version` keep the meaning with which they were placed: version 1, unless they have a field that it lacks.
 */
const isVersion2 = (signing: Signing | undefined): boolean => signing?.version === 2 || usesVersion2(signing);

/**
 * Returns the powers that a request declares for one company, in the form of a partner response. A CNPJ named
 * in the groups or rules is a company that acts as representative. `checkDeclaredSigning` validated the form
 * when the order was accepted.
 */
export const declaredPowers = (request: Declaration, company: string): DeclaredPowers => {
  const isOwn = ({ party = request.requester.document }: { party?: string | undefined }) => party === company;
  const signing = request.signing?.find(isOwn);
  const { groups = [], rules = [], facts, people = [] } = signing ?? {};
  const details = (document: string) => people.find(({ id }) => id === document);
  const reservationsOf = (document: string) => (details(document)?.reservations ?? []) as Reservation[];
  const isSecond = isVersion2(signing);
  const companies = isSecond ? namesIn([groups, rules], ['person', 'mandatory', 'for']).filter(isCnpj) : [];
  return {
    representatives: [
      ...(request.representatives ?? []).filter(isOwn).map(
        ({ document, name }): Representative => ({
          document,
          name,
          reservations: reservationsOf(document),
        }),
      ),
      ...companies.map(
        (document): Representative => ({
          document,
          name: details(document)?.name ?? 'Pessoa jurídica',
          company: true,
          reservations: reservationsOf(document),
        }),
      ),
    ],
    groups: groups as DeclaredPowers['groups'],
    rules: rules as DeclaredPowers['rules'],
    unavailable: [],
    ...(isSecond && { version: 2 as const }),
    ...(facts && { facts: facts as Fact[] }),
  };
};

/**
 * Checks declared groups and rules with the engine's own parser, so that no order is accepted that cannot be decided
 * later.
 */
export const checkDeclaredSigning = async (request: PartialRequest): Promise<FieldViolation[]> => {
  const { signing, requester } = request;
  if (!signing || !requester) return [];
  const violations: FieldViolation[] = [];
  for (const [index, entry] of signing.entries())
    for (const { pointer, ...detail } of await violationsOf(
      { ...request, requester, signing: [entry] },
      entry,
    ))
      violations.push({ pointer: `/signing/${index}${pointer}`, ...detail });
  return violations;
};

const violationsOf = async (
  request: PartialRequest & Declaration,
  entry: Signing,
): Promise<FieldViolation[]> => {
  const powers = declaredPowers(request, entry.party ?? request.requester.document);
  const { representatives, facts = [] } = powers;
  const idOf = placeholders();
  const open = namesIn(powers.rules, ['needs', 'unless']).filter(
    (id) => !facts.some((fact) => fact.id === id),
  );
  const input = {
    version: 2,
    facts: [...facts, ...open.map((id) => ({ id, holds: null }))],
    at: '2026-01-01T00:00:00Z',
    act: { power: request.power ?? 'unknown', amountCents: null, channel: request.platform ?? 'unknown' },
    ...(request.requestedBy === undefined ? {} : { requester: idOf(request.requestedBy) }),
    requiresChannelAccess: false,
    people: representatives.map(({ document, company, reservations }) => ({
      id: idOf(document),
      reservations,
      ...(company && { company }),
    })),
    ...(await yieldAfter(() => withPersonIds(powers, idOf))),
  };
  const violations = await yieldAfter(() => checkInput(input));
  const people = entry.people ?? [];
  const strangers = people.flatMap(({ id }, index) =>
    representatives.some(({ document }) => document === id) &&
    people.findIndex((one) => one.id === id) === index
      ? []
      : [
          {
            pointer: `/people/${index}/id`,
            ...violation('representative_entry'),
          },
        ],
  );
  const refused = violations.flatMap(({ pointer, ...detail }): FieldViolation[] => {
    const [, index, rest] = /^\/people\/(\d+)(\/reservations.*)$/.exec(pointer) ?? [];
    if (rest === undefined) return /^\/(groups|rules|facts)/.test(pointer) ? [{ pointer, ...detail }] : [];
    const { document } = representatives[Number(index)] ?? {};
    return [{ pointer: `/people/${people.findIndex(({ id }) => id === document)}${rest}`, ...detail }];
  });
  return [...strangers, ...refused];
};

/**
 * Returns a function that maps CPFs and CNPJs to placeholder ids. The real opaque person ids must not appear
 * in validation errors.
 */
const placeholders = (): ((document: string) => string) => {
  const known = new Map<string, string>();
  return (document) => {
    const id = known.get(document) ?? `person ${known.size}`;
    known.set(document, id);
    return id;
  };
};
