import {
  type Expectation,
  invalid,
  type Party,
  quorum,
  refused,
  requestOf,
  type SandboxCase,
  type SandboxRequest,
  type UndeterminedCase,
} from './case.ts';
import { demoCompanies } from './demo-companies.ts';
import { type DemoCompany, power } from './demo-company.ts';
import { cnpjOf, cpfOf } from './documents.ts';
import { personCases, somebody, undeterminedPersons } from './person-cases.ts';

const openCases = () => {
  const demos = demoCompanies();
  const demo = (key: string): DemoCompany => {
    const found = demos.get(key);
    if (!found) throw new Error(`expected a demo company, found "${key}"`);
    return found;
  };
  const company = (key: string): Party => ({ type: 'company', document: demo(key).company.cnpj });
  const order = (key: string, change?: SandboxRequest): SandboxRequest => requestOf(company(key), change);
  /** Returns a factory for sample orders of demo companies, all with the given expected outcome. */
  const ending =
    (expect: Expectation) =>
    (name: string, key: string, change?: SandboxRequest): SandboxCase => ({
      name,
      request: order(key, change),
      expect,
    });
  return { demo, company, order, ending };
};

type Cases = ReturnType<typeof openCases>;

const quorumCases = ({ demo, company, ending }: Cases): SandboxCase[] => {
  const signed = ending(quorum);
  const signedBy = (key: string, ...members: string[]) =>
    ending({ verdict: 'quorum', signers: members.map(demo(key).cpf) });
  return [
    signed('joint signature, alphanumeric CNPJ', 'joint'),
    signed('one representative signs alone', 'alone'),
    signed('company and person as guarantors', 'joint', { guarantors: [company('alone'), somebody] }),
    signed('CCB', 'secured_credit', { power: 'issue_credit_note' }),
    signedBy('secured_credit', 'socia', 'socio')(
      'CCB secured by a mortgage, which needs both partners',
      'secured_credit',
      { power: 'issue_credit_note', furtherActs: [{ power: 'encumber_real_estate' }] },
    ),
    signed('some are reserved, the others suffice', 'some_reserved'),
    signed('value equal to a limit is inside it', 'value_limit', { amountCents: 10_000_000 }),
    signed('value inside what is left of a monthly limit', 'monthly_limit', { amountCents: 100 }),
    signed('director whose term has ended, and who stays until a successor is invested', 'extended_term'),
    signed('mandate in force', 'valid_mandate'),
    signed('reserved for other acts only', 'reserved_for_other_acts'),
    signed('platform that needs no operators', 'no_operators', { platform: 'mobile' }),
    signedBy('bands', 'diretor')(
      'value at the end of a band belongs to it; who only signs above it is not asked',
      'bands',
      { amountCents: 20_000_000 },
    ),
    signedBy('joint', 'ana', 'carla')('only those are asked whom the order names', 'joint', {
      signers: ['ana', 'carla'].map(demo('joint').cpf),
    }),
    signed('one person counts for each requirement', 'both_groups_cumulative'),
    signed('all of a group', 'all_of_group'),
    signed('majority of the registered members', 'majority'),
    signed('somebody else asks than who signs', 'not_the_requester', {
      requestedBy: demo('not_the_requester').cpf('aprova'),
    }),
  ];
};

const reservationCases = ({ ending }: Cases): SandboxCase[] => {
  const reserved = ending(refused('all_reserved'));
  return [
    ending(refused('no_representatives'))('company without representatives', 'no_representatives'),
    {
      name: 'company that the powers service does not know',
      request: requestOf({ type: 'company', document: cnpjOf('799999990001') }),
      expect: refused('no_representatives'),
    },
    reserved('everybody is reserved', 'all_reserved'),
    reserved('value one cent over the only limit', 'value_limit', { amountCents: 10_000_001 }),
    reserved('value one cent over what the only representative may sign in a month', 'monthly_limit', {
      amountCents: 10_000_001,
    }),
    reserved('mandate has expired', 'expired_mandate'),
    reserved('only representative is suspended', 'suspended'),
  ];
};

const channelCases = ({ ending }: Cases): SandboxCase[] => {
  const shutOut = ending(refused('no_channel_access'));
  return [
    shutOut('no operators', 'no_operators'),
    shutOut('operators with read-only access', 'read_only'),
    shutOut('operators who are inactive', 'inactive_operators'),
    shutOut('account is closed', 'closed_account'),
    shutOut('account belongs to another company', 'account_of_another_company'),
    shutOut('company that the registry does not know', 'unknown_to_registry'),
  ];
};

const groupingCases = ({ demo, company, ending }: Cases): SandboxCase[] => {
  const short = ending(refused('no_grouping'));
  const uncovered = ending(refused('no_rule'));
  return [
    short('second group is empty', 'second_group_empty'),
    short('second group has no channel access', 'second_group_without_access'),
    short('membership has expired', 'expired_membership'),
    short('value one cent over a band needs two signatures', 'bands', { amountCents: 20_000_001 }),
    short('one person cannot fill two places', 'both_groups'),
    short('all of a group, one is suspended', 'all_but_one'),
    short('half of a group is no majority', 'half'),
    short('who asks may not be who signs', 'not_the_requester', {
      requestedBy: demo('not_the_requester').cpf('pede'),
    }),
    short('mandatory signer has no access', 'mandatory'),
    short('the president needs another director, and does not count as one', 'president_and_another'),
    short('two who may not sign together', 'not_together'),
    ending(refused('signers_not_enough'))('those whom the order names are no combination', 'joint', {
      signers: ['bruno', 'carla'].map(demo('joint').cpf),
    }),
    short('guarantor lacks quorum', 'joint', { guarantors: [company('second_group_empty')] }),
    ending(refused('forbidden'))('a rule forbids the act', 'forbidden'),
    uncovered('value above every band', 'bands', { amountCents: 100_000_001 }),
    uncovered('rules for other acts only', 'no_rule_for_act'),
  ];
};

const declaredBy = (minimum: number): SandboxRequest => {
  const [first, second] = [cpfOf(990_000_011), cpfOf(990_000_012)];
  return {
    power: 'sign_receipt_term',
    platform: 'web_portal',
    representatives: [
      {
        document: first,
        name: 'Débora Azevedo',
        email: 'debora.azevedo@declarada.example',
        phone: '+5511990000011',
      },
      { document: second, name: 'Carlos Pereira', email: 'carlos.pereira@declarada.example' },
    ],
    signing: [
      {
        groups: [{ id: 'A', members: [{ person: first }, { person: second }] }],
        rules: [
          {
            id: 'declared',
            version: 1,
            coverage: 'complete',
            power: 'sign_receipt_term',
            alternatives: [{ id: 'together', requires: [{ group: 'A', min: minimum }] }],
          },
        ],
      },
    ],
  };
};

const declaredCases = ({ ending }: Cases): SandboxCase[] => [
  ending(quorum)('declared representatives suffice', 'alone', declaredBy(2)),
  ending(refused('no_grouping'))('declared representatives do not suffice', 'alone', declaredBy(3)),
  ending(invalid)('representatives not declared where powers are not consulted', 'alone', {
    power: 'sign_receipt_term',
    platform: 'web_portal',
  }),
  ending(invalid)('representatives declared where powers are consulted', 'alone', {
    ...declaredBy(2),
    power,
  }),
];

const invalidCases = ({ ending }: Cases): SandboxCase[] => {
  const wrong = (name: string, change: SandboxRequest): SandboxCase => ending(invalid)(name, 'joint', change);
  return [
    wrong('CNPJ with a wrong check digit', { requester: { type: 'company', document: '12ABC34501DE36' } }),
    wrong('CPF with a wrong check digit', { requester: { type: 'person', document: '52998224726' } }),
    wrong('guarantor with an invalid CPF', { guarantors: [{ type: 'person', document: '11111111111' }] }),
    wrong('several mistakes at once', { platform: 'telex', amountCents: 99, power: 'sell_the_company' }),
    wrong('value above the legal limit', { amountCents: 5_000_000_001 }),
    wrong('value below the least of the area', { amountCents: 99 }),
    wrong('value missing', { amountCents: null }),
    wrong('platform that no domain knows', { platform: 'telex' }),
    wrong('platform that the area does not use', { platform: 'branch' }),
    wrong('signature method that no domain knows', { signatureMethod: 'fingerprint' }),
    wrong('power that no domain knows', { power: 'sell_the_company' }),
    wrong('power that the area does not use', { power: 'close_fx_contract' }),
    wrong('more guarantors than the area allows', {
      guarantors: Array.from({ length: 6 }, (_, index) => ({
        type: 'person',
        document: cpfOf(990_000_100 + index),
      })),
    }),
  ];
};

/**
 * Returns a sample request and its expected outcome for every branch of the order flow, all in area `CRD01`.
 */
export const sandboxCases = (): SandboxCase[] => {
  const cases = openCases();
  return [
    ...quorumCases(cases),
    ...personCases,
    ...reservationCases(cases),
    ...channelCases(cases),
    ...groupingCases(cases),
    ...declaredCases(cases),
    ...invalidCases(cases),
  ];
};

/**
 * Returns the sample orders that cannot be decided automatically. They wait for a reviewer or for a usable
 * partner response.
 */
export const undeterminedCases = (): UndeterminedCase[] => {
  const { order } = openCases();
  const review = (name: string, key: string): UndeterminedCase => ({
    name,
    request: order(key),
    reason: 'needs_review',
  });
  return [
    review('reservation in words', 'other_reservation'),
    review('reservation of a kind that is new', 'new_kind_of_reservation'),
    review('rule that could not be read', 'unread_rule'),
    review('restriction that could not be read', 'unread_restriction'),
    ...undeterminedPersons,
    {
      name: 'powers service lacks its groups',
      request: order('groups_not_available'),
      reason: 'waiting_partner',
    },
    {
      name: 'powers answer contradicts itself',
      request: order('contradictory_answer'),
      reason: 'waiting_partner',
    },
  ];
};
