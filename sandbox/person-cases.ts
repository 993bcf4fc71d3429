import {
  type Expectation,
  type Party,
  refused,
  requestOf,
  type SandboxCase,
  type SandboxRequest,
  type UndeterminedCase,
} from './case.ts';
import { cpfOfPerson, type NaturalPerson } from './natural-persons.ts';

const person = (key: NaturalPerson): Party => ({ type: 'person', document: cpfOfPerson(key) });
export const somebody = person('somebody');

const signedBy = (...keys: NaturalPerson[]): Expectation => ({
  verdict: 'quorum',
  signers: keys.map(cpfOfPerson),
});

const personCase = (
  name: string,
  requester: NaturalPerson,
  expect: Expectation,
  change?: SandboxRequest,
): SandboxCase => ({ name, request: requestOf(person(requester), change), expect });

const guaranteedBy = (guarantor: NaturalPerson): SandboxRequest => ({ guarantors: [person(guarantor)] });

/** Sample orders for individuals who sign in their own name, and for guarantors with their spouses. */
export const personCases: readonly SandboxCase[] = [
  personCase('a person signs alone', 'somebody', signedBy('somebody')),
  personCase(
    'person of 16 with both parents',
    'assisted_minor',
    signedBy('assisted_minor', 'mother', 'father'),
  ),
  personCase('person of 16 who is emancipated', 'emancipated_minor', signedBy('emancipated_minor')),
  personCase('person with a curator who assists', 'under_curator', signedBy('under_curator', 'somebody')),
  personCase(
    'married guarantor who gives a fiança signs with the spouse',
    'somebody',
    signedBy('somebody', 'husband', 'wife'),
    guaranteedBy('husband'),
  ),
  personCase(
    'married guarantor who gives an aval on a credit note signs alone',
    'somebody',
    signedBy('somebody', 'husband'),
    { power: 'issue_credit_note', ...guaranteedBy('husband') },
  ),
  personCase(
    'guarantor whose property is separate by pact signs alone',
    'somebody',
    signedBy('somebody', 'separate_property'),
    guaranteedBy('separate_property'),
  ),
  personCase(
    'guarantor whose spouse has died signs alone',
    'somebody',
    signedBy('somebody', 'widow_on_record_as_married'),
    guaranteedBy('widow_on_record_as_married'),
  ),
  personCase('person whom the people system does not know', 'stranger', refused('person_unknown'), {
    amountCents: 500_000_000,
  }),
  personCase('person who has died', 'deceased', refused('person_deceased')),
  personCase('child', 'child', refused('person_incapable')),
  personCase('person of 16 whom nobody assists', 'unassisted_minor', refused('person_incapable')),
  personCase('person who is represented by others', 'represented', refused('person_incapable')),
];

const reviewCase = (name: string, request: SandboxRequest): UndeterminedCase => ({
  name,
  request,
  reason: 'needs_review',
});

/** Sample orders that need a review because the people service has incomplete data. */
export const undeterminedPersons: readonly UndeterminedCase[] = [
  reviewCase('person of whom the capacity is not known', requestOf(person('capacity_unknown'))),
  reviewCase(
    'guarantor of whom it is not known whether they are married',
    requestOf(somebody, guaranteedBy('marriage_unknown')),
  ),
  reviewCase(
    'guarantor whose spouse the people system does not know',
    requestOf(somebody, guaranteedBy('wife_of_a_stranger')),
  ),
];
