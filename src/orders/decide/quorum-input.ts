import type { Approval } from '../../partners/contract.ts';
import type { CivilRecord, PersonContact, RegistryOperator } from '../../partners/partners.ts';
import { withPersonIds } from '../../partners/partners.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type {
  Fact,
  Group,
  Membership,
  Operator,
  Person,
  QuorumInput,
  Reservation,
  Restriction,
  Rule,
} from '../../quorum/contract.ts';
import { isDocumentNumber, namesIn } from '../../quorum/quorum.ts';
import type { OrderParty, OrderTerms } from '../model.ts';
import type { Act } from '../request/request.ts';
import { type ApprovalUse, approvalsOfParty } from './approval-ceilings.ts';
import type { OrderFacts, PartyPowers } from './facts.ts';
import { partyPower, withGuarantorDoubt, withKnownDebtor, withMissingAmountOpen } from './party-act.ts';
import { grantorsOf, type LimitUse, withUse } from './period-limits.ts';
import { withoutStaffText } from './reservation-texts.ts';
import { reuseAnswers, withApprovedFacts } from './review/approvals.ts';
import { applyResolutions, type BoundResolution, isReviewed, namesOnlyKnown } from './review/resolution.ts';

export type InputFacts = {
  orderKey: string;
  request: Act;
  terms: OrderTerms;
  party: OrderParty;
  at: Date;
  settlements: readonly BoundResolution[];
  /** Usage of period limits so far. */
  uses: readonly LimitUse[];
  approvalUses?: readonly ApprovalUse[] | undefined;
  idOf: PersonIds;
  /** Approvals stored in Lastro for this party. */
  approvals?: readonly Approval[] | undefined;
};

/**
 * The caveat for a representative whom a partner system reports as dead. It requires a review, because the report may
 * be wrong. A death in Lastro's own record of the person blocks them instead.
 */
const deceased: Reservation = { kind: 'other', text: 'Consta como pessoa falecida no sistema de pessoas.' };

const incapable: Reservation = { kind: 'other', text: 'Consta como pessoa sem capacidade civil plena.' };

/** Returns the party's label in decisions and certificates. */
export const partyName = (party: OrderParty): string =>
  party.role === 'requester' ? 'requester' : `guarantor-${party.further?.party ?? party.index}`;

/** Returns the engine input fields shared by all parties of an order. */
export const inputBase = ({ orderKey, request, terms, party, at, idOf }: InputFacts) => ({
  version: 2 as const,
  at: at.toISOString(),
  act: {
    power: request.power,
    amountCents: request.amountCents,
    ...(request.openAmount ? { openAmount: true } : {}),
    channel: request.platform,
    ...(terms.product === null ? {} : { product: terms.product }),
  },
  context: {
    party: partyName(party),
    order: orderKey,
    ...(party.further && { furtherAct: party.further.furtherAct }),
  },
  ...(request.requestedBy === undefined ? {} : { requester: idOf(request.requestedBy) }),
});

/**
 * Builds the quorum engine's input for a company. It includes every representative, with their restrictions
 * (reservations) and channel access, because `all` and `majority` rules count the registered members.
 * `operators` is null if the operator registry was needed and did not respond. `contacts` holds only the
 * contacts that arrived in time.
 */
export const companyInput = (
  order: InputFacts,
  given: PartyPowers,
  operators: readonly RegistryOperator[] | null,
  contacts: OrderFacts['contacts'],
): QuorumInput => {
  const facts = { ...order, request: { ...order.request, power: partyPower(order, order.party) } };
  const { terms, request, party, settlements, idOf } = facts;
  const powers = withKnownDebtor(given, terms, party);
  const { groups, rules, restrictions } = withPersonIds(withoutDeadDelegators(powers, contacts), idOf);
  const byDocument = new Map(operators?.map((operator) => [operator.document, operator]));
  const own = settlements.filter((settlement) => settlement.party === party.index);
  const used = (
    reservations: readonly Reservation[],
    person: string,
    through: readonly Group[],
  ): Reservation[] =>
    reservations.map(withoutStaffText).map((reservation) => {
      if (reservation.kind !== 'period_limit') return reservation;
      const held = through.filter(({ members }) => members.some((member) => member.person === person));
      // For a signer whom a rule requires by name, the period limit is on the person rather than on a group,
      // so take the highest usage among the companies that granted them power.
      return grantorsOf(powers, party, held).reduce<Reservation>(
        (limit, company) => withUse(limit, { company, person }, facts.uses),
        reservation,
      );
    });
  const conditions = factsOf(powers);
  const { version: usual, ...base } = inputBase(facts);
  // Stored rules that an order declared without a version are of version 1.
  const version = powers.version ?? (terms.consultsPowers || request.openAmount ? usual : undefined);
  const open: QuorumInput = {
    ...base,
    context: {
      ...base.context,
      ...(powers.groupNames && { groupNames: powers.groupNames }),
      ...(powers.omittedGroups && {
        omittedGroups: powers.omittedGroups.map((id) => (isDocumentNumber(id) ? idOf(id) : id)),
      }),
      ...(powers.sources && { sources: powers.sources }),
      ...notesOf(powers, contacts, idOf),
      ...(powers.isUnknown && { unknownCompany: true }),
      ...(powers.permittedAct && { permittedAct: powers.permittedAct }),
    },
    ...(version && { version }),
    ...(conditions.length > 0 ? { facts: conditions } : {}),
    requiresChannelAccess: terms.requiresRegistry,
    ...(powers.unavailable.length > 0 ? { unavailable: [...powers.unavailable] } : {}),
    groups: groups.map((group) => ({
      ...group,
      members: group.members.map((member) =>
        member.reservations
          ? { ...member, reservations: used(member.reservations, member.person, [group]) }
          : member,
      ),
    })),
    rules: request.requestedBy === undefined ? rules.flatMap(splitByRequester) : rules,
    ...(restrictions && {
      restrictions: request.requestedBy === undefined ? withSplitWays(restrictions, rules) : restrictions,
    }),
    people: powers.representatives.map(({ document, reservations, company }): Person => {
      const id = idOf(document);
      if (company) return { id, company, reservations: used(reservations, id, groups) };
      return {
        id,
        ...(terms.requiresRegistry
          ? { operator: operators === null ? null : operatorOf(byDocument.get(document)) }
          : {}),
        reservations: [
          ...used(reservations, id, groups),
          ...civilReservations(contacts.get(document), { id, own, at: facts.at }),
        ],
      };
    }),
  };
  const approvals = approvalsOfParty({ powers, approvals: facts.approvals });
  const asked = withMissingAmountOpen(withGuarantorDoubt(open, order, party), order, party);
  const valid = own.filter((settlement) => namesOnlyKnown(asked, settlement));
  const reviewed = applyResolutions(withApprovedFacts(asked, approvals, facts), valid);
  return reuseAnswers(reviewed, approvals, facts);
};

/** Suspends the sub-delegates of people with a dated death in a partner's powers. A stored mandate has ended them already. */
const withoutDeadDelegators = (powers: PartyPowers, contacts: OrderFacts['contacts']): PartyPowers => {
  const isOrphaned = ({ source }: Membership): boolean =>
    contacts.get(source?.person ?? '')?.diedOn !== undefined;
  if (powers.grantors || !powers.groups.some(({ members }) => members.some(isOrphaned))) return powers;

  const checked = (member: Membership): Membership =>
    isOrphaned(member) ? { ...member, reservations: [{ kind: 'suspended' }] } : member;
  return {
    ...powers,
    groups: powers.groups.map((group) => ({ ...group, members: group.members.map(checked) })),
  };
};

/** Returns details that explain a decision but do not affect it, such as which representatives have died. */
export const notesOf = (
  { representatives, notes }: Pick<PartyPowers, 'representatives' | 'notes'>,
  contacts: OrderFacts['contacts'],
  idOf: PersonIds,
): QuorumInput['context'] => {
  const revoked = representatives.flatMap(({ document, revokedAt }) =>
    revokedAt ? [[idOf(document), revokedAt]] : [],
  );
  const dead = representatives.filter(({ document }) => contacts.get(document)?.isDeathStored);

  return {
    ...(revoked.length > 0 && { revocations: Object.fromEntries(revoked) }),
    ...(dead.length > 0 && { deceased: dead.map(({ document }) => idOf(document)) }),
    ...(notes && { recordNotes: { ...notes, mayConsent: notes.mayConsent.map((cnpj) => idOf(cnpj)) } }),
  };
};

/** Returns the caveats (`Reservation`) that block a dead or legally incapable representative, or require a review. */
export const civilReservations = (
  contact: PersonContact | CivilRecord | undefined,
  { id, own, at }: { id: string; own: readonly BoundResolution[]; at: Date },
): Reservation[] => {
  // If the register of people did not respond in time, add back the doubts about death or incapacity that a
  // reviewer has resolved, so that those resolutions still apply.
  if (!contact) return [deceased, incapable].filter((doubt) => isReviewed(own, id, doubt));
  if (contact.isDeathStored) return [{ kind: 'suspended' }];

  const from = capableFrom(contact);
  const isIncapable = from === null || (from !== undefined && at.getTime() < Date.parse(from));
  return [...(contact.alive === false ? [deceased] : []), ...(isIncapable ? [incapable] : [])];
};

/**
 * Returns when a person gains full capacity. A representative who is also a party of the order has a civil
 * record instead of a contact.
 */
const capableFrom = (contact: PersonContact | CivilRecord): PersonContact['capableFrom'] => {
  if (!('capacity' in contact)) return contact.capableFrom;
  const { capacity, emancipated, birthdays } = contact;
  if (capacity === null && birthdays === null) return contact.capableFrom;
  return (capacity ?? 'full') === 'full' ? birthdays?.[emancipated ? 'sixteenth' : 'eighteenth'] : null;
};

/**
 * Returns the facts that come with a company's signing powers. A fact that a rule names but that is not among
 * them is added as unknown (`holds: null`).
 */
const factsOf = ({ facts = [], rules }: PartyPowers): Fact[] => [
  ...facts,
  ...namesIn(rules, ['needs', 'unless'])
    .filter((id) => !facts.some((fact) => fact.id === id))
    .map((id) => ({ id, holds: null })),
];

const operatorOf = (found: RegistryOperator | undefined): Operator => ({
  active: found?.active ?? false,
  accountAccess: found?.accountAccess ?? false,
});

/**
 * For an order that does not say which person requested it (`requestedBy`), moves the alternatives that
 * forbid that person to sign into a rule that needs review. Keeping them could let that person sign, and
 * dropping them would wrongly yield "no quorum".
 */
const splitByRequester = (rule: Rule): Rule[] => {
  const alternatives = rule.alternatives ?? [];
  const open = alternatives.filter((alternative) => alternative.excludesRequester !== true);
  if (open.length === alternatives.length) return [rule];
  const { alternatives: _, ...rest } = rule;
  const unread: Rule = { ...rest, id: `${rule.id}#requester-unknown`, coverage: 'unknown' };
  return open.length === 0 ? [unread] : [{ ...rule, alternatives: open }, unread];
};

/**
 * Updates the restrictions' references to rules (`metBy`). If `splitByRequester` splits a rule in two, a restriction that
 * referred to it refers to both parts, so that either can meet it.
 */
const withSplitWays = (restrictions: readonly Restriction[], rules: readonly Rule[]): Restriction[] => {
  const parts = new Map(rules.map((rule) => [rule.id, splitByRequester(rule)]));
  return restrictions.map(({ metBy = [], ...restriction }) => ({
    ...restriction,
    metBy: metBy.flatMap(
      (way) => parts.get(way.rule ?? '')?.map(({ id }) => ({ ...way, rule: id })) ?? [way],
    ),
  }));
};
