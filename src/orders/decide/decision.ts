import { withoutAlias } from '../../partners/partners.ts';
import { yieldAfter } from '../../platform/event-loop.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { type Decided, type Decisions, isInside, isOutOfOffice, namesIn } from '../../quorum/quorum.ts';
import {
  decidingParty,
  type FailureReason,
  needsCurrentAnswers,
  type OrderDecision,
  type OrderTerms,
  type Participant,
  type PartyDecision,
} from '../model.ts';
import type { OrderRequest } from '../request/request.ts';
import type { ApprovalUse } from './approval-ceilings.ts';
import type { OrderFacts, PartyFacts, PartyPowers } from './facts.ts';
import { withJointSigners } from './joint-signers.ts';
import { actTerms } from './party-act.ts';
import type { LimitUse } from './period-limits.ts';
import { personFailure, personInput } from './person-input.ts';
import { companyInput } from './quorum-input.ts';
import { staffTextsOf } from './reservation-texts.ts';
import type { BoundResolution } from './review/resolution.ts';
import { decideAmong, signersOf } from './signers.ts';

type DecisionFacts = {
  orderKey: string;
  request: OrderRequest;
  terms: OrderTerms;
  facts: OrderFacts;
  settlements: readonly BoundResolution[];
  /** How much has been used so far of the limits on the amount that may be signed per period. */
  uses: readonly LimitUse[];
  /** What orders have taken from the ceilings of the approvals that this one may rest on. */
  approvalUses?: readonly ApprovalUse[] | undefined;
  at: Date;
  idOf: PersonIds;
  declined?: readonly string[] | undefined;
};

/** The quorum engine, and the `client` key by which it shares its capacity fairly among callers. */
export type EngineDeps = { decisions: Pick<Decisions, 'decide'>; client: string; signal?: AbortSignal };

/** A permanent error: the engine rejects this order's input on every attempt. */
export class UndecidableOrder extends Error {}

/** Runs the engine. Returns null if the engine's parser rejects the input. */
type Decide = (input: QuorumInput) => Promise<Decided | null>;

/**
 * Decides an order from its facts alone, without reading the clock or calling anything but the engine. Every
 * party must have a quorum for each of its acts. One party without a quorum fails the order even if another is undetermined, since
 * waiting could not change the result.
 * @throws Problem as `Decisions.decide` does
 */
export const decideOrder = async (
  { decisions, client, signal }: EngineDeps,
  facts: DecisionFacts,
): Promise<OrderDecision> => {
  const order = { ...facts, idOf: memoize(facts.idOf) };
  const decide: Decide = (input) => decisions.decide(client, input, signal);

  const acts = await Promise.all(order.facts.parties.map((party) => decideParty(decide, order, party)));
  const parties = withJointSigners(acts);

  const decisive = decidingParty(parties.map(({ verdict }) => verdict));
  const { verdict, failureReason } = parties[decisive] as PartyDecision;
  const wait = verdict === 'undetermined' ? explainWait(order.facts, parties) : null;
  return { verdict, failureReason, parties, wait };
};

/** Memoises person ids: each is a keyed hash, and one decision looks up a person many times. */
const memoize = (idOf: PersonIds): PersonIds => {
  const known = new Map<string, string>();
  return (document) => {
    const id = known.get(document) ?? idOf(document);
    known.set(document, id);
    return id;
  };
};

/**
 * Returns why an undetermined order must wait. A missing partner response takes precedence over review,
 * because it may resolve the doubt by itself.
 */
const explainWait = (facts: OrderFacts, parties: readonly PartyDecision[]): OrderDecision['wait'] => {
  const [partner] = facts.missing;
  if (partner) {
    const { cause, errors } = facts;
    const rejectedOperation = errors?.get(partner)?.rejectedOperation;
    return {
      reason: 'waiting_partner',
      partner,
      ...(cause && { cause }),
      ...(rejectedOperation && { rejectedOperation }),
    };
  }

  const withoutSource = facts.parties.filter((_, index) =>
    parties[index]?.reasons.includes('source_unavailable'),
  );
  if (withoutSource.length === 0) return { reason: 'needs_review', partner: null };

  // A complete response counts as unavailable only if the engine's parser rejected it.
  const isRejected = withoutSource.some(
    ({ powers }) => powers !== 'unavailable' && powers?.unavailable.length === 0,
  );
  return { reason: 'waiting_partner', partner: 'powers', ...(isRejected && { rejectedOperation: 'powers' }) };
};

/** Leaves a party undetermined while a death may be unknown, if its order needs current answers. */
const awaitingPeople = (order: DecisionFacts, input: QuorumInput): QuorumInput => {
  const mustWait = needsCurrentAnswers(order) && order.facts.missing.includes('people');
  return mustWait ? { ...input, unavailable: input.unavailable ?? ['groups'] } : input;
};

const decideParty = async (
  decide: Decide,
  order: DecisionFacts,
  { party, powers, operators, approvals, attorneys }: PartyFacts,
): Promise<PartyDecision> => {
  const request = { ...order.request, power: party.further?.power ?? order.request.power };
  const facts = { ...order, request, terms: actTerms(order, party), party, approvals };

  if (powers === null) {
    const { records, contacts } = order.facts;
    const { input: own, documents, relatives } = personInput(facts, records, { attorneys, contacts });
    const input = awaitingPeople(order, own);
    const people = documents.map((document) => ({
      ...describeParticipant(order, document, null),
      ...relatives.get(document),
    }));

    const result = { input, decided: await decide(input) };
    const decided = await buildPartyDecision(decide, order, party, result, people);

    const named = { ...decided, name: decided.name ?? people[0]?.name ?? null };
    return decided.output.verdict === 'no_quorum'
      ? { ...named, failureReason: personFailure(party.document, records, decided.output) }
      : named;
  }

  // Run the quorum engine even if the partner that holds the signing powers did not respond, so that the
  // "undetermined" verdict has recorded reasons.
  const given = powers === 'unavailable' ? unknownPowers : powers;
  const asGiven = await yieldAfter(() =>
    awaitingPeople(order, companyInput(facts, given, operators, order.facts.contacts)),
  );
  const decided = await decide(asGiven);

  // Treat a response that the engine's parser rejects as missing, since deciding from it would be a guess.
  const known = decided ? given : unknownPowers;
  const input = decided ? asGiven : companyInput(facts, known, null, order.facts.contacts);
  const result = { input, decided: decided ?? (await decide(input)) };

  const texts = staffTextsOf(known);
  const people = known.representatives.map(({ document, name }) => ({
    ...describeParticipant(order, document, name),
    ...(texts.has(document) && { reservationTexts: texts.get(document) }),
  }));
  return buildPartyDecision(decide, order, party, result, people);
};

const unknownPowers: PartyPowers = {
  representatives: [],
  groups: [],
  rules: [],
  unavailable: ['rules', 'groups'],
};

const describeParticipant = (
  { facts, request, idOf }: DecisionFacts,
  document: string,
  name: string | null,
): Pick<Participant, 'id' | 'document' | 'name' | 'email' | 'phone'> => {
  const contact = facts.contacts.get(document);
  const declared = request.representatives?.find((representative) => representative.document === document);
  return {
    id: idOf(document),
    document: withoutAlias(document),
    name: name || contact?.name || declared?.name || null,
    email: contact?.email ?? declared?.email ?? null,
    phone: contact?.phone ?? declared?.phone ?? null,
  };
};

/**
 * Returns the people whom the order may ask to sign: those that it names, or else everybody, without those who declined.
 * Returns null if it may ask anybody.
 */
const findAvailableSigners = (
  { request, idOf, declined = [] }: DecisionFacts,
  { people }: QuorumInput,
): Set<string> | null => {
  if (!request.signers && declined.length === 0) return null;

  const named = request.signers?.map(idOf) ?? people.map(({ id }) => id);
  return new Set(named.filter((id) => !declined.includes(id)));
};

const buildPartyDecision = async (
  decide: Decide,
  order: DecisionFacts,
  party: PartyDecision['party'],
  { input, decided }: { input: QuorumInput; decided: Decided | null },
  people: Omit<Participant, 'reserved' | 'enabled' | 'signer'>[],
): Promise<PartyDecision> => {
  if (!decided) throw new UndecidableOrder(`the engine rejected the input built for party ${party.index}`);

  const { output } = decided;
  const chosen = findAvailableSigners(order, input);
  const signers = await signersOf(decide, input, output, chosen);

  // If the company has a quorum but the chosen signers do not, a review may still give them one.
  const isShort = output.verdict === 'quorum' && signers.size === 0;
  const { verdict } = isShort ? await decideAmong(decide, input, chosen) : output;
  const failureReason = isShort ? 'signers_not_enough' : explainFailure(input, output);

  const declined = people.map(({ id }) => id).filter((id) => order.declined?.includes(id));
  const left = declined.length > 0 && (await decideAmong(decide, input, chosen)).coalitions;

  const lapsed = findLapsedPeople(input, output);
  const status = new Map(output.people.map((person) => [person.id, person]));
  return {
    party,
    name: order.facts.names.get(party.document) ?? null,
    verdict,
    reasons: output.reasons,
    failureReason: verdict === 'no_quorum' ? failureReason : null,
    participants: people.map((person) => {
      const found = status.get(person.id);
      return {
        ...person,
        reserved: found !== undefined && isReserved(found),
        enabled: found?.status === 'eligible' && !lapsed.has(person.id),
        signer: signers.has(person.id),
      };
    }),
    ...(left && {
      declined,
      remaining: { ...left, minimal: left.minimal.slice(0, output.coalitions.minimal.length) },
    }),
    ...decided,
  };
};

/**
 * Returns the people who have no usable membership in any signing group. The quorum engine reports
 * memberships separately from a person's own status.
 */
const findLapsedPeople = ({ groups, rules, at }: QuorumInput, { memberships }: QuorumOutput): Set<string> => {
  const impaired = new Set(
    memberships
      ?.filter(({ status }) => status !== 'eligible')
      .map(({ group, person }) => `${person} ${group}`),
  );

  const lapsed = new Set(groups.flatMap(({ members }) => members.map(({ person }) => person)));
  for (const { id, members } of groups) {
    for (const member of members) {
      // Version 1 of the engine's contract has no `memberships`, and restricts a membership only by its dates.
      const isUsable = memberships ? !impaired.has(`${member.person} ${id}`) : isInside(member, at);
      if (isUsable) lapsed.delete(member.person);
    }
  }

  // A person whom a rule names needs no membership.
  if (lapsed.size > 0) {
    for (const person of namesIn(rules, ['mandatory'])) lapsed.delete(person);
  }
  return lapsed;
};

type EnginePerson = QuorumOutput['people'][number];

const reservedBy = new Set(['value_limit', 'period_limit', 'validity', 'suspended']);

/**
 * Whether a structured restriction (reservation) blocks a person: a value or period limit, validity dates or
 * a suspension. A restriction of kind `other` only makes the person's status uncertain.
 */
const isReserved = ({ reasons }: EnginePerson): boolean => reasons.some(({ code }) => reservedBy.has(code));

/**
 * Returns the first applicable reason for a missing quorum, in this order: no representatives, all blocked by
 * restrictions (reservations), none with channel access, and reasons from the signing rules.
 */
const explainFailure = (input: QuorumInput, output: QuorumOutput): FailureReason => {
  const { people, reasons } = output;
  if (people.length === 0) return 'no_representatives';

  const unreserved = people.filter((person) => !isReserved(person));
  if (unreserved.every(({ id }) => isOutOfOffice(input, output, id))) return 'all_reserved';
  if (unreserved.every(({ status }) => status === 'blocked')) return 'no_channel_access';

  if (reasons.includes('forbidden')) return 'forbidden';
  return reasons.includes('no_rule') ? 'no_rule' : 'no_grouping';
};
