import { hash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Approval, ApprovalSource } from '../../partners/contract.ts';
import {
  type Call,
  type CivilRecord,
  type CompanyPowers,
  nullIfUnavailable,
  type Partners,
  type PersonContact,
  type RegistryOperator,
} from '../../partners/partners.ts';
import type { OrderFacts, PartyFacts, PartyPowers } from '../decide/facts.ts';
import { actTerms, partyPower } from '../decide/party-act.ts';
import { approvalsFor } from '../decide/review/approvals.ts';
import { actsOf, needsCurrentAnswers, type OrderParty, type OrderTerms, partiesOf } from '../model.ts';
import { declaredPowers } from '../request/declared-signing.ts';
import type { Act } from '../request/request.ts';
import { attorneysOf } from './attorneys.ts';
import { type Asking, asking, type EvidenceStore } from './partner-queries.ts';

type GatherDeps = {
  partners: Pick<Partners, 'powers' | 'people' | 'civilRecords' | 'registry' | 'companies'> &
    Partial<ApprovalSource>;
  /** If absent, every partner is called and no response is stored. */
  evidenceStore?: EvidenceStore | undefined;
  /**
   * Wait for contacts from the bank's register of people however slow it is, because it may report a death or
   * legal incapacity. An order that `needsCurrentAnswers` always waits.
   */
  waitsForContacts?: boolean | undefined;
  /** Accept cached contacts only if their source fails, because an address may just have been corrected. */
  prefersCurrent?: boolean | undefined;
  /** Called with the name of each step reached, so that crash tests can stop the process there. */
  reached?: ((point: string) => void | Promise<void>) | undefined;
};

/** `createdBy` is the token subject of the caller who places or simulates the order. */
type Order = { request: Act; terms: OrderTerms; createdBy: string };

/**
 * Maximum time that an otherwise ready decision waits for contacts and names, which are fetched in parallel
 * with the query to the operator registry.
 */
const contactGraceMs = 50;

/**
 * Fetches the facts for a decision from the partners. Every response is stored as evidence before it is returned.
 * An unavailable partner is reported in `missing` instead of throwing, so that the engine can still decide
 * what it can.
 */
export const gatherFacts = async (deps: GatherDeps, order: Order, call: Call): Promise<OrderFacts> => {
  const waitsForContacts = deps.waitsForContacts || needsCurrentAnswers(order);
  const ask = asking(
    { ...call, skipsCache: needsCurrentAnswers(order), prefersCurrent: deps.prefersCurrent },
    deps.evidenceStore,
  );
  const parties = actsOf(order.request);

  const [records, powers] = await Promise.all([
    recordsOf(deps, ask, order.request),
    Promise.all(parties.map((party) => powersOf(deps, ask, order, party))),
  ]);
  const source = { attorneys: deps.partners.attorneys, ask: ask.ask };
  const attorneys = await Promise.all(parties.map((party) => attorneysOf(source, order, party, records)));
  const grants = attorneys.flatMap((found) => [found?.own ?? [], found?.spouse ?? []].flat());
  await deps.reached?.('powers-answered');

  const documents = documentsToReach(order, parties, powers, grants);
  const contacts = contactsOf(deps, ask, documents, parties, grants);
  // Prevent an unhandled rejection if the code below throws before awaiting the contacts.
  contacts.catch(() => {});
  const names = namesOf(deps, parties, { powers, records }, call);
  names.catch(() => {});
  const [operators, approvals] = await Promise.all([
    Promise.all(parties.map((party, index) => operatorsOf(deps, ask, order, party, powers[index] ?? null))),
    approvalsOf(deps, ask, parties, powers),
  ]);
  const late = delay(contactGraceMs, null, { ref: false });
  const isStored = grants.length > 0 || powers.some((found) => typeof found === 'object' && found?.grantors);
  const lacksNames = powers.some(
    (found) =>
      typeof found === 'object' && found?.representatives.some(({ name, company }) => !name && !company),
  );
  const waits = waitsForContacts || lacksNames || (isStored && deps.partners.storesPeople);
  const [foundContacts, named] = await Promise.all([
    waits ? contacts : Promise.race([contacts, late]),
    Promise.race([names, late]),
  ]);
  await deps.reached?.('registry-answered');
  // Snapshot the evidence, so that contacts arriving later are not listed as used by this decision.
  const evidence = [...ask.used];
  const needsPeople = records === null || (waitsForContacts && !ask.unconfigured.has('people'));
  const missing = [...ask.missing].filter((partner) => partner !== 'people' || needsPeople);
  await ask.keepNew();
  await deps.reached?.('evidence-kept');

  return {
    parties: parties.map((party, index) => ({
      party,
      ...(attorneys[index] && { attorneys: attorneys[index] }),
      powers: powers[index] ?? null,
      operators: operators[index] ?? null,
      approvals: approvalsFor(order, approvals?.[party.document]),
    })),
    records,
    contacts: new Map<string, PersonContact>([...(foundContacts ?? []), ...(records ?? [])]),
    names: named ?? new Map(),
    missing,
    errors: ask.errors,
    ...(missing.some((partner) => ask.unconfirmed.has(partner)) && { cause: 'unconfirmed_mandate' as const }),
    evidence,
  };
};

/**
 * Fetches the civil records of parties who are natural persons, and of the spouses that the order names. The records
 * determine the verdict, as a company's signing powers do, so they are fetched at the same time as those powers.
 */
const recordsOf = async (
  { partners }: GatherDeps,
  { ask }: Asking,
  request: Act,
): Promise<ReadonlyMap<string, CivilRecord> | null> => {
  const people = partiesOf(request).flatMap(({ type, document }) => (type === 'person' ? [document] : []));
  const spouses = (request.guarantorDetails ?? []).flatMap(({ spouse }) => spouse?.document ?? []);
  const documents = [...new Set([...people, ...spouses])].sort();
  if (documents.length === 0) return new Map();
  const answer = await ask('people', `records ${digest(documents)}`, (call) =>
    partners.civilRecords(documents, call),
  );
  return answer && new Map(answer.map((record) => [record.document, record]));
};

const powersOf = async (
  { partners }: GatherDeps,
  { ask }: Asking,
  { request, terms }: Order,
  party: OrderParty,
): Promise<PartyFacts['powers']> => {
  if (party.type === 'person') return null;
  if (!actTerms({ request, terms }, party).consultsPowers) return declaredPowers(request, party.document);
  const question = { company: party.document, power: partyPower({ request, terms }, party) };
  const answer = await ask('powers', `${question.company} ${question.power}`, (call) =>
    partners.powers(question, call),
  );
  return answer ?? 'unavailable';
};

const naturalPeople = ({ representatives }: PartyPowers): string[] =>
  representatives.filter(({ company }) => !company).map(({ document }) => document);

const mayRaiseDoubts = ({ representatives, groups, rules }: PartyPowers): boolean => {
  const members = groups.flatMap((group) => group.members);
  return (
    [...representatives, ...members].some(({ reservations }) =>
      reservations?.some(({ kind }) => kind === 'other'),
    ) ||
    members.some(({ extension }) => extension?.status === 'unconfirmed') ||
    rules.some(
      ({ coverage, unless, alternatives }) =>
        coverage === 'unknown' || unless?.length || alternatives?.some(({ needs }) => needs?.length),
    )
  );
};

/**
 * Fetches stored approvals for parties whose decision could need a review. They are recorded as separate
 * evidence, next to the powers partner's response.
 */
const approvalsOf = async (
  { partners: { approvals } }: GatherDeps,
  { ask }: Asking,
  parties: readonly OrderParty[],
  powers: readonly PartyFacts['powers'][],
): Promise<Record<string, Approval[]> | null> => {
  const documents = parties.flatMap(({ document, index }) => {
    const found = powers[index];
    return !found || (found !== 'unavailable' && mayRaiseDoubts(found)) ? [document] : [];
  });
  if (!approvals || documents.length === 0) return null;
  return ask(
    'powers',
    `approvals ${digest(documents)}`,
    (call) => approvals(documents, call),
    (found) => Object.keys(found).length > 0,
  );
};

/**
 * Returns the CPFs of all representatives who may need to be notified. Contacts of people who sign for
 * themselves come with their civil records.
 */
const documentsToReach = (
  order: Order,
  parties: readonly OrderParty[],
  powers: readonly PartyFacts['powers'][],
  grants: readonly CompanyPowers[],
): string[] => {
  const documents = parties.flatMap((party) => {
    const found = powers[party.index];
    // Representatives declared in the request already include their contact details.
    if (!actTerms(order, party).consultsPowers || !found || found === 'unavailable') return [];
    return naturalPeople(found);
  });
  return [...new Set([...documents, ...grants.flatMap(naturalPeople)])].sort();
};

/** Hashes a list of CPFs or CNPJs, so that a stored query can identify them without containing them. */
export const digest = (documents: readonly string[]): string =>
  hash('sha256', documents.join(' ')).slice(0, 32);

const contactsOf = async (
  { partners }: GatherDeps,
  { ask }: Asking,
  documents: readonly string[],
  parties: readonly OrderParty[],
  grants: readonly CompanyPowers[],
): Promise<Map<string, PersonContact> | null> => {
  if (documents.length === 0) return new Map();
  const companies = parties
    .filter(({ type, further }) => type === 'company' && !further)
    .map(({ document }) => document)
    .concat(grants.map(({ company }) => company));
  const answer = await ask('people', digest(documents), (call) =>
    partners.people(documents, { ...call, companies }),
  );
  return answer && new Map(answer.map((contact) => [contact.document, contact]));
};

/**
 * Returns party names from the powers responses and civil records. The registry is called only for companies
 * that are still unnamed.
 */
const namesOf = async (
  { partners }: GatherDeps,
  parties: readonly OrderParty[],
  known: {
    powers: readonly PartyFacts['powers'][];
    records: ReadonlyMap<string, CivilRecord> | null;
  },
  call: Call,
): Promise<ReadonlyMap<string, string>> => {
  const names = new Map<string, string>();
  for (const { document, index } of parties) {
    const powers = known.powers[index];
    const name = (typeof powers === 'object' && powers?.name) || known.records?.get(document)?.name;
    if (name) names.set(document, name);
  }
  const unnamed = parties.filter(({ type, document }) => type === 'company' && !names.has(document));
  if (unnamed.length === 0) return names;
  const answer = await nullIfUnavailable(
    partners.companies([...new Set(unnamed.map(({ document }) => document))], call),
  );
  for (const { document, name } of answer?.value ?? []) names.set(document, name);
  return names;
};

const operatorsOf = async (
  { partners }: GatherDeps,
  { ask }: Asking,
  { terms }: Order,
  party: OrderParty,
  powers: PartyFacts['powers'],
): Promise<RegistryOperator[] | null> => {
  if (!terms.requiresRegistry || powers === null || powers === 'unavailable') return null;
  const documents = naturalPeople(powers).sort();
  if (documents.length === 0) return [];
  const question = { company: party.document, documents };
  return ask('registry', `${party.document} ${digest(documents)}`, (call) =>
    partners.registry(question, call),
  );
};
