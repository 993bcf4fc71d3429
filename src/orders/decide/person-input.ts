import { isDeepStrictEqual } from 'node:util';
import type { CivilRecord } from '../../partners/partners.ts';
import type { Fact, Person, QuorumInput, QuorumOutput, Reservation, Rule } from '../../quorum/contract.ts';
import { civilDoubts } from '../../quorum/quorum.ts';
import type { FailureReason } from '../model.ts';
import { usableAttorneys, withAttorneys } from './attorney-input.ts';
import { withCivilWaiver } from './civil-waiver.ts';
import { declarationFact, dependingOn, detailsOf, withDetails } from './declared-person.ts';
import type { OrderFacts, PartyAttorneys } from './facts.ts';
import { disposesOfRealEstate } from './party-act.ts';
import { type InputFacts, inputBase } from './quorum-input.ts';
import { reuseAnswers, storedAnswers, withApprovalUsed } from './review/approvals.ts';
import { type Relative, relativeDoubts, withRelative } from './review/relatives.ts';
import { applyResolutions } from './review/resolution.ts';

/**
 * Civil records by CPF, including those of spouses and legal assistants. null if the bank's register of
 * people did not respond.
 */
export type CivilRecords = ReadonlyMap<string, CivilRecord> | null;

const doubt = (text: string): Reservation => ({ kind: 'other', text });

/**
 * Builds the engine input for a person who signs for themselves, using Lastro's built-in rules. A person
 * signs alone from age 18, or 16 if emancipated. They sign with their assistants between 16 and 18, or under
 * guardianship (Civil Code, arts. 3 to 5, 1.690 and 1.767). They cannot sign if the people system does not
 * know them, or lists them as dead or represented. Missing data goes to a reviewer, unless the area waives it.
 *
 * A married guarantor who gives a fiança needs the spouse, unless their property is separate by prenuptial
 * agreement (Civil Code, art. 1.647, III; STJ, Súmula 332). An aval on a bank credit note does not (STJ,
 * AREsp 1.894.187). The order can ask for the spouse in either case. Selling or mortgaging real estate as a
 * further act needs the spouse as a fiança does (art. 1.647, I).
 *
 * `documents` are the CPFs of the input's people, in order. `relatives` are the names and contacts that
 * the order, a reviewer or a procuração gave.
 */
export const personInput = (
  facts: InputFacts,
  records: CivilRecords,
  {
    attorneys,
    contacts = new Map(),
  }: { attorneys?: PartyAttorneys | undefined; contacts?: OrderFacts['contacts'] } = {},
): { input: QuorumInput; documents: readonly string[]; relatives: ReadonlyMap<string, Partial<Contact>> } => {
  const { party, approvals = [] } = facts;
  const own = facts.settlements.filter((settlement) => settlement.party === party.index);
  const declared = records && declarationOf(facts, records);
  const relatives = new Map<string, Partial<Contact>>(declared?.contacts);
  const answers = [
    ...own.map((settlement) => ({ settlement, approval: null })),
    ...storedAnswers(approvals, facts),
  ];
  let known = declared?.records ?? records;
  const reused = answers.flatMap(({ settlement, approval }) => {
    const named = known && withRelative(known, party.document, settlement);
    if (!named) return [];
    known = named.records;
    relatives.set(named.document, named.relative);
    return approval ?? [];
  });

  const withAnswers = (given: QuorumInput): QuorumInput => {
    const open: QuorumInput = declared ? { ...given, facts: [...(given.facts ?? []), declared.fact] } : given;
    const answered = reuseAnswers(
      reused.reduce(withApprovalUsed, applyResolutions(open, own)),
      approvals,
      facts,
    );
    return declared ? dependingOn(answered, declared.fact) : answered;
  };
  const { input: unanswered, documents } = inputByRecords(facts, known);
  const input = withAnswers(unanswered);

  const usable = attorneys && known && usableAttorneys(attorneys, input, known, facts);
  if (!usable?.own && !usable?.spouse) return { input, documents, relatives };

  const inPerson = inputByRecords(facts, known, { namesSpouse: false }).input;
  const { input: represented, added } = withAttorneys(inPerson, usable, facts, contacts);
  for (const { document, name } of added) relatives.set(document, { name });
  return {
    input: withAnswers(represented),
    documents: [...documents, ...added.map(({ document }) => document)],
    relatives,
  };
};

type Contact = Pick<CivilRecord, keyof Relative>;
type Declaration = { records: NonNullable<CivilRecords>; fact: Fact; contacts: [string, Contact][] };

/** Applies what the order says about the party. Returns undefined if that changes nothing, so nobody need confirm it. */
const declarationOf = (facts: InputFacts, recorded: NonNullable<CivilRecords>): Declaration | undefined => {
  const details = detailsOf(facts.request, facts.party.document);
  if (!details) return undefined;

  const outcomeOf = (known: NonNullable<CivilRecords>) => {
    const { input, documents } = inputByRecords(facts, known);
    const people = documents.flatMap((document) => known.get(document) ?? []);
    const contacts = people.map(({ document, name, email, phone }): [string, Contact] => [
      document,
      { name, email, phone },
    ]);
    return { input, contacts };
  };
  const records = withDetails(recorded, details);
  const outcome = outcomeOf(records);
  if (isDeepStrictEqual(outcome, outcomeOf(recorded))) return undefined;

  return { records, contacts: outcome.contacts, fact: declarationFact(details, facts.idOf) };
};

type PartyAct = Pick<InputFacts, 'request' | 'terms' | 'party'>;

/**
 * Returns the spouse who must consent to a party's act, or the review questions if that is unclear. `isRequired` is
 * true if the law requires the consent.
 */
const consentTo = (
  { request, terms, party }: PartyAct,
  person: CivilRecord,
  records: NonNullable<CivilRecords>,
) => {
  const givesFianca = party.role === 'guarantor' && !party.further && terms.guarantee === 'fianca';
  const isRequired =
    (givesFianca || disposesOfRealEstate(party)) && !(person.marriage?.married && person.marriage.separate);
  const isAsked = detailsOf(request, party.document)?.spouseSigns === true;

  return {
    isRequired,
    spouse: isRequired || isAsked ? spouseOf(person, records) : { needed: [], doubts: [] },
  };
};

/** Returns the CPF of the spouse who must consent to a party's act, if the records or the order name one. */
export const consentingSpouse = (act: PartyAct, recorded: NonNullable<CivilRecords>): string | undefined => {
  const details = detailsOf(act.request, act.party.document);
  const records = details ? withDetails(recorded, details) : recorded;
  const person = records.get(act.party.document);
  return person && consentTo(act, person, records).spouse.needed[0];
};

/**
 * Builds a person's quorum input. If their spouse must consent, the rules list the spouse as a required signer. With
 * `namesSpouse: false` the rules omit the spouse, and the caller must require the consent separately.
 */
const inputByRecords = (
  facts: InputFacts,
  records: CivilRecords,
  { namesSpouse } = { namesSpouse: true },
): { input: QuorumInput; documents: readonly string[] } => {
  const base = { ...inputBase(facts), requiresChannelAccess: false, groups: [] };
  const { party, idOf } = facts;
  const nobody = { ...base, rules: [], people: [] };
  if (!records) return { input: { ...nobody, unavailable: ['rules'] }, documents: [] };
  const person = records.get(party.document);
  if (!person || cannotSign(person)) return { input: nobody, documents: [] };

  const realEstate = disposesOfRealEstate(party);
  const { isRequired, spouse } = consentTo(facts, person, records);
  const [spouseId] = spouse.needed.map(idOf);
  const own = [...capacityDoubts(person), ...spouse.doubts];
  const helpers = [...new Set([...(person.assistants ?? []), ...spouse.needed])];
  const input: QuorumInput = {
    ...base,
    ...(spouseId && {
      context: {
        ...base.context,
        spouse: spouseId,
        ...(realEstate && { realEstate }),
        ...(!isRequired && { spouseAsked: true }),
      },
    }),
    rules: rulesFor(facts.request.power, person, (documents) => [
      ...new Set([person.document, ...documents, ...(namesSpouse ? spouse.needed : [])].map(idOf)),
    ]),
    people: [
      { id: idOf(person.document), reservations: [...own, ...tooYoung(person)] },
      ...helpers.map(
        (document): Person => ({
          id: idOf(document),
          reservations: helperDoubts(records.get(document)),
        }),
      ),
    ],
  };

  const documents = [person.document, ...helpers];
  const known = documents.map((document) => records.get(document));
  return { input: withCivilWaiver(input, known, facts), documents };
};

const cannotSign = ({ alive, capacity }: CivilRecord): boolean =>
  alive === false || capacity === 'represented';

const hasAssistants = ({ assistants }: CivilRecord): boolean => assistants === null || assistants.length > 0;

/** Returns a person's signing rules, each valid for the age range in which it applies. */
const rulesFor = (
  power: string,
  person: CivilRecord,
  signers: (assistants: readonly string[]) => string[],
): Rule[] => {
  const { birthdays, emancipated, capacity, assistants } = person;
  const sixteenth = birthdays?.sixteenth ?? null;
  const eighteenth = birthdays?.eighteenth ?? null;
  const rule = { version: 1, power, coverage: 'complete' } as const;
  const assisted: Rule = {
    ...rule,
    id: 'assisted-signature',
    from: sixteenth,
    to: capacity === 'assisted' ? null : eighteenth,
    // If it is unknown who must sign with the person (parents, guardian or curator), a reviewer must decide.
    ...(assistants
      ? { alternatives: [{ id: 'assisted', mandatory: signers(assistants) }] }
      : { coverage: 'unknown' }),
  };
  const own: Rule = {
    ...rule,
    id: 'own-signature',
    from: emancipated ? sixteenth : eighteenth,
    alternatives: [{ id: 'alone', mandatory: signers([]) }],
  };
  if (capacity === 'assisted') return hasAssistants(person) ? [assisted] : [];
  return birthdays && !emancipated && hasAssistants(person) ? [own, assisted] : [own];
};

/**
 * Returns a restriction (reservation) that blocks a person until the earliest age at which they can sign,
 * alone or with assistance.
 */
const tooYoung = (person: CivilRecord): Reservation[] => {
  if (!person.birthdays) return [];
  const { sixteenth, eighteenth } = person.birthdays;
  return [{ kind: 'validity', from: person.emancipated || hasAssistants(person) ? sixteenth : eighteenth }];
};

const capacityDoubts = (person: CivilRecord): Reservation[] =>
  (['alive', 'birthdays', 'capacity'] as const)
    .filter((field) => person[field] === null)
    .map((field) => doubt(civilDoubts[field]));

const spouseOf = (
  { marriage }: CivilRecord,
  records: ReadonlyMap<string, CivilRecord>,
): { needed: string[]; doubts: Reservation[] } => {
  if (!marriage)
    return {
      needed: [],
      doubts: [doubt(relativeDoubts.maritalStatus)],
    };
  if (!marriage.married) return { needed: [], doubts: [] };
  const { spouse } = marriage;
  if (spouse === null)
    return {
      needed: [],
      doubts: [doubt(relativeDoubts.spouse)],
    };
  // Death ends a marriage (Civil Code, art. 1.571, I), whatever the register still says of the survivor.
  return { needed: records.get(spouse)?.alive === false ? [] : [spouse], doubts: [] };
};

/**
 * Returns the doubts about a spouse or legal assistant that a reviewer must resolve. Such people need not be
 * clients of the bank, so a missing civil record leads to a review instead of a refusal.
 */
const helperDoubts = (person: CivilRecord | undefined): Reservation[] => {
  if (!person) return [doubt(relativeDoubts.unlisted)];
  if (cannotSign(person) || person.capacity === 'assisted')
    return [doubt('Cônjuge ou assistente que não pode assinar por si.')];
  return capacityDoubts(person);
};

/** Returns the failure reason for a natural person for whom the engine found no quorum. */
export const personFailure = (
  document: string,
  records: CivilRecords,
  { people }: Pick<QuorumOutput, 'people'>,
): FailureReason => {
  const person = records?.get(document);
  if (!person && people.length === 0) return 'person_unknown';
  if (person?.alive === false) return 'person_deceased';
  return people[0]?.status === 'eligible' ? 'no_grouping' : 'person_incapable';
};
