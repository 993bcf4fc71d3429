import { given } from '../../shared/wording/mandates.ts';
import { withFullStop } from '../../shared/written/sentence.ts';
import type { Requirement } from '../contract.ts';
import type { PresentationWording } from './presentation-pt-br.ts';
import { refusalEnglish } from './refusal/wording-en.ts';

const conjunction = new Intl.ListFormat('en-GB', { type: 'conjunction' });
const disjunction = new Intl.ListFormat('en-GB', { type: 'disjunction' });
const all = (items: readonly string[]): string => conjunction.format(items);
const either = (items: readonly string[]): string => disjunction.format(items);

const signs = (names: readonly string[]): string => `${all(names)} ${names.length > 1 ? 'sign' : 'signs'}`;

const requirement = ({ min, by }: Requirement, group: string): string => {
  if (by === 'weight') {
    if (min === 'all') return `all the capital of group ${group}`;
    return `${min === 'majority' ? 'a majority of the capital' : `${min} shares`} of group ${group}`;
  }
  if (min === 'all') return `every member of group ${group}`;
  if (min === 'majority') return `a majority of group ${group}`;
  return `${min} ${min === 1 ? 'member' : 'members'} of group ${group}`;
};

/** The sentences of a presentation in English. */
export const presentationEnglish: PresentationWording = {
  locale: 'en',
  all,
  unnamed: 'Unnamed person',
  unnamedCompany: 'Representing company',
  group: (name) => (name.length < 3 ? `group ${name}` : name),

  combination: (names) => `${all(names)}, ${names.length === 1 ? 'alone' : 'jointly'}`,
  signTogether: (names) => `${signs(names)} ${names.length === 1 ? 'alone' : 'jointly'}`,
  anyAlone: (names) => `${either(names)} signs alone`,
  signWith: (shared, others) => `${signs(shared)} ${either(others.map((names) => `with ${all(names)}`))}`,
  anyOf: (combinations) => `Signed by ${combinations.join('; or ')}`,
  signWithOthers: (shared, total) => `${signs(shared)} jointly with others, in ${total} ways`,
  manyCombinations: (total) => `There are ${total} combinations that may sign`,
  atLeast: (total) => `at least ${total}`,
  indispensable: (names) => withFullStop(`There is no quorum without ${either(names)}`),
  validUntil: (when) => `The decision is valid until ${when}.`,
  powersEnd: (when) => `Warning: some of the signers' powers end on ${when}.`,

  rule: {
    sentence: (alternatives, more, followsRequirement) =>
      withFullStop(
        `${followsRequirement ? 'The same people count for the general rule, which' : 'The rule'} requires ${alternatives.join('; or ')}${more > 0 ? `; or ${more} more ${more === 1 ? 'alternative' : 'alternatives'}` : ''}`,
      ),
    ofCompany: (company, alternatives) =>
      withFullStop(`For ${company} it requires ${alternatives.join('; or ')}`),
    special: (alternatives) => withFullStop(`A special clause also requires ${alternatives.join('; or ')}`),
    required: (alternatives, bound, unless) => {
      const subject = bound.length > 0 ? `For ${all(bound)}, a clause` : 'A clause';
      return withFullStop(
        [`${subject} requires, among the signers, ${alternatives.join('; or ')}`, ...unless].join(', '),
      );
    },
    requirement,
    alone: 'alone',
    jointly: 'jointly',
    band: (min, max) =>
      `for amounts ${[min && `above ${min}`, max && `up to ${max}`].filter(Boolean).join(' ')}`,
    needs: (facts) => `subject to ${all(facts)}`,
    excludesRequester: 'excluding the requester',
    prohibition: 'The rule forbids the act',
    unless: (facts) => `except subject to ${all(facts)}`,
    unread: (text) => withFullStop(`The rule was not interpreted${text ? `: ${text}` : ''}`),
    nobody: 'The rule authorises nobody.',
    otherAct: 'It does not apply to this act, amount or date.',
  },

  refusal: refusalEnglish,

  restriction: {
    kind: {
      prohibition: (people) => `Prohibition${people.length > 0 ? ` on ${all(people)}` : ''}`,
      approval: (people) => `Required approval${people.length > 0 ? ` for ${all(people)}` : ''}`,
      special_clause: (people) => `Special clause${people.length > 0 ? ` for ${all(people)}` : ''}`,
      clause_in_words: () => 'Clause in words',
      granted_acts: (people) => `Limit of the power of attorney of ${all(people)}`,
    },
    source: ({ instrument, issued, clause }) =>
      given([
        instrument && `${instrument.replace('_', ' ')}${issued ? ` dated ${issued}` : ''}`,
        clause && `clause ${clause}`,
      ]).join(', '),
    record: (facts) => `${all(facts)} must be put on record`,
    refused: (facts) => `a refusal of ${all(facts)} is on record`,
    review: 'a reviewer must read the clause',
    sign: (alternatives) => `it must be signed by ${alternatives.join('; or ')}`,
    anyOf: (options) => options.join('; or else '),
    noWay: { company: 'only an amendment allows the act', grant: 'it does not cover this act or amount' },
  },

  forbiddenText: (text) => `The prohibition reads: “${text}”.`,
  forbiddenDetail: 'A prohibition applies: nobody may sign it.',
  noRule: 'No rule of the company covers this act and amount',
  noRuleDetail: 'The by-laws or a power of attorney must state who signs for this amount.',
  onlyLoans:
    "The company's rules permit a credit contract (sign_credit_contract), but not a CCB. Place the order for that act or, if its papers allow, add the CCB to the rule.",
  loanIsNoCreditNote: 'A rule for credit contracts (sign_credit_contract) does not cover a CCB.',
  noRepresentatives: 'The company has no representatives for this act',
  noRepresentativesDetail: 'Its representatives and their powers must be registered.',
  unknownCompany: 'The company is unknown',
  unknownCompanyDetail: 'Check the CNPJ, or register the company with its representatives and their powers.',
  unknownGuarantorPower: (power) =>
    `The power to give a guarantee could not be looked up: "${power}" is not among the domains. Set the area's guarantorPower (poder_garantidor)`,
  barredPair: (one, other) => `${one} and ${other} may not sign together`,
  barredPairDetail: 'Another representative must sign in place of one of them.',
  chosenNotEnough: 'The signers named in the order do not form a quorum',
  chosenNeedReview: 'The signers named in the order may sign only if a reviewer confirms it',
  addSigner: (name) => `Add ${name} to the signers of the order`,
  thenEither: (sets) =>
    sets.every(({ length }) => length === 1)
      ? `Then ${either(sets.flat())} signs`
      : `Then ${sets.map(all).join('; or ')} sign`,
  thenSign: (names) => `Then ${signs(names)}`,

  fewerSigners: (role, since, before, after) =>
    `Since ${since}, fewer people hold the role ${role}: the rule asked for ${before} signatures, and now asks for ${after}.`,
  omittedGroup: (group) =>
    `A rule names the group ${group}, which the source of powers did not list, so it counts as empty.`,
  mayOnlyConsent: (holding) =>
    `${holding} was judged as if it performed the act itself. If it only consents as a partner, add "onlyConsents: true" to its entry in this company's record.`,

  sourceUnavailable: 'A system has not responded yet',
  technicalFailure: 'This is a technical failure, not a refusal.',
  factsMissing: (ways) => `Pending: ${ways.map(all).join('; or ') || 'a document'} must be put on record`,
  unreadRule: 'Pending: a free-text rule must be reviewed',
  uncertainPeople: (names) =>
    `Pending: a reservation or the term of ${all(names) || 'a signer'} must be reviewed`,
  tooComplex: 'The case is too large to be decided automatically',
  notARefusal: 'This is not a refusal.',

  civil: {
    field: {
      alive: 'proof of life',
      birthdays: 'date of birth',
      capacity: 'legal capacity',
      marriage: 'marital status',
    },
    of: (items, name) => `the ${all(items)} of ${name}`,
    missing: (people) => `Pending: the records lack ${people.join('; and ')}`,
    notChecked: (people) => withFullStop(`Not checked, because the area waives it: ${people.join('; ')}`),
  },

  note: {
    alone: 'Signs alone',
    jointly: 'Signs jointly',
    until: (day) => `Powers until ${day}`,
    eligible: 'May sign, but there is no quorum',
    notNeeded: 'No impediment; the signature is not needed',
    unlisted: 'No impediment, but not in the listed combinations',
    declined: 'Has declined to sign',
    notChosen: 'Not among the signers named in the order',
    outside: 'The rule gives no power for this act',
    requester: 'Requested the act and so may not sign it',
    barredWith: (names) => `May not sign together with ${either(names)}`,
    company: 'Signs through its representatives',
    conditional: 'May sign, subject to a review',
    pending: 'Depends on the pending item',
    forbidden: 'The act is forbidden',
  },

  person: {
    holder: 'natural person',
    spouse: 'spouse',
    assistant: 'parent or guardian',
    attorney: (grantors) => `attorney of ${all(grantors)}`,
    byProxy: 'A power of attorney covers this act: its holder may sign in place of its grantor.',
    curator: 'curator',
    signs: (name, assistants, spouse) => {
      const help = [
        ...(assistants.length > 0 ? [`assisted by ${all(assistants)}`] : []),
        ...(spouse.length > 0 ? [`with the spousal consent of ${all(spouse)}`] : []),
      ];
      return `${name} signs ${help.join(', and ') || 'alone'}`;
    },
    minorRule: 'A person aged 16 or 17 signs with their parents or guardian (Civil Code, arts. 4 and 1,690).',
    curatorRule: 'A person under curatorship signs with the curator (Civil Code, arts. 4 and 1,767).',
    spouseRule: 'A fiança by a married person requires spousal consent (Civil Code, art. 1,647, III).',
    realEstateRule:
      'A married person needs spousal consent to sell or mortgage real estate (Civil Code, art. 1,647, I).',
    spouseAsked:
      'The law does not require the spouse for this guarantee, but the order asks for their signature.',
    toConfirm: 'The details given in the order await confirmation',
    unconfirmed: 'The review did not confirm the details given in the order',
    assists: (name) => `Assists ${name}`,
    consents: 'Gives spousal consent',
    tooYoung: (day) => `A minor; may sign from ${day}`,
    cannotSign: (name) => `${name} may not sign for themselves`,
    needsRepresentative: 'Their legal representative must perform the act.',
    helperMissing: (names) => `The act also needs ${all(names) || 'a co-signer'}, who may not sign`,
    unknown: "The person is not in the bank's records",
    deceased: 'The person is recorded as deceased',
  },
};
