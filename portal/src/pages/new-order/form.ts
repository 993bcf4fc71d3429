import type {
  AreaStandards,
  OrderSummary,
  QuorumRules,
  QuorumTemplate,
} from '../../../../src/client/openapi.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import type { Body } from '../../api/client.ts';
import type { Violation } from '../../api/problem.ts';
import { centsOf, plainDocument } from '../../format.ts';
import type { DraftFile } from '../../session/draft-files.ts';
import { orderState } from '../../words/order-state.ts';
import { type CivilState, detailsOf, type Guarantee } from './civil-form.ts';

type PartyType = 'company' | 'person';

export type PartyState = {
  readonly id: number;
  readonly type: PartyType;
  readonly document: string;
  readonly civil?: CivilState;
  /** The powers of the party's further acts, such as a mortgage. */
  readonly furtherActs?: readonly string[];
};

export type RepresentativeState = {
  readonly id: number;
  /** CNPJ of the represented company, as typed. Empty means the requester. */
  readonly party: string;
  readonly document: string;
  readonly name: string;
  readonly email: string;
  readonly phone: string;
};

/**
 * A company's clause on who may sign for it: the chosen clause template and the values of its parameters, by
 * name.
 */
export type ClauseState = {
  readonly template: string;
  /** The ids of the selected representatives, by parameter name. */
  readonly people: Readonly<Record<string, readonly number[]>>;
  readonly numbers: Readonly<Record<string, string>>;
};

/** The new-order form's state, with each field's text as typed. */
export type NewOrderState = {
  readonly areaId: string;
  readonly platform: string;
  readonly signatureMethod: string;
  readonly power: string;
  readonly amount: string;
  readonly contractId: string;
  readonly signingDeadline: string;
  /** The PDF to be signed. Its file is `stored` with the draft, or is that of the order `orderKey`. */
  readonly contract?: Readonly<{
    name: string;
    sha256: string;
    length: number;
    stored?: DraftFile;
    orderKey?: string;
  }>;
  readonly securesOwnDebt?: boolean;
  readonly requestedBy: string;
  readonly callbackUrl: string;
  readonly requester: PartyState;
  readonly guarantors: readonly PartyState[];
  readonly representatives: readonly RepresentativeState[];
  /** Each company's clause on who may sign for it, by CNPJ. */
  readonly clauses: Readonly<Record<string, ClauseState>>;
  /** The signing rules that a copied order declared. A company keeps them until a clause is chosen for it. */
  readonly copiedSigning?: OrderBody['signing'];
  /** What a redone order had that the form has no field for. */
  readonly carried?: Pick<OrderBody, 'openAmount' | 'signers' | 'signingUrl' | 'metadata'>;
};

export const emptyOrder = (areaId: string): NewOrderState => ({
  areaId,
  platform: '',
  signatureMethod: '',
  power: '',
  amount: '',
  contractId: '',
  signingDeadline: '',
  requestedBy: '',
  callbackUrl: '',
  requester: { id: 0, type: 'company', document: '' },
  guarantors: [],
  representatives: [],
  clauses: {},
});

/** Whether the form holds more than the company, act and amount that a look at who can sign takes. */
export const isMoreThanSimulation = (state: NewOrderState): boolean =>
  Boolean(state.contractId || state.contract || state.requester.civil || state.carried) ||
  state.guarantors.length + state.representatives.length > 0;

/**
 * Finds the newest order that the form would duplicate: one that is open or decided, has the same requester,
 * act and amount, and is not for a different contract.
 */
export const repeatedBy = (
  { requester, power, amount: value, contractId }: NewOrderState,
  orders: readonly OrderSummary[],
): OrderSummary | undefined => {
  const contract = contractId.trim();
  return orders.find(
    (order) =>
      order.requester.document === plainDocument(requester.document) &&
      order.power === power &&
      order.amountCents === centsOf(value) &&
      (contract === '' || order.contractId === null || order.contractId === contract) &&
      orderState(order).tone !== 'off',
  );
};

/**
 * Fills in the platform, signature method and act if the user has not chosen them. Each gets its only option
 * if there is just one, or else its value in the previous order, `last`.
 */
export const filledIn = (
  state: NewOrderState,
  standards: AreaStandards | undefined,
  last: Pick<OrderSummary, 'platform' | 'signatureMethod' | 'power'> | null | undefined,
): NewOrderState => {
  if (!standards) return state;
  const choice = (own: string, options: readonly { key: string }[], before: string | undefined): string => {
    if (options.some(({ key }) => key === own)) return own;
    const [first, second] = options;
    if (first && !second) return first.key;
    return options.find(({ key }) => key === before)?.key ?? '';
  };
  return {
    ...state,
    platform: choice(state.platform, standards.platforms, last?.platform),
    signatureMethod: choice(state.signatureMethod, standards.signatureMethods, last?.signatureMethod),
    power: choice(state.power, standards.powers, last?.power),
  };
};

/** Whether a CPF or CNPJ has its full length. The API validates it. */
export const isWhole = ({ type, document }: PartyState): boolean =>
  (type === 'company' ? /^\w{12}\d{2}$/ : /^\d{11}$/).test(plainDocument(document));

export const mortgage = 'encumber_real_estate';

/** Whoever also sells or mortgages real estate needs the spouse, as for a fiança. */
export const guaranteeOf = (
  { power }: NewOrderState,
  standards: AreaStandards | undefined,
  { furtherActs = [] }: PartyState,
): Guarantee => {
  if (furtherActs.some((act) => [mortgage, 'sell_real_estate'].includes(act))) return 'fianca';
  return standards?.powers.find(({ key }) => key === power)?.guarantee ?? 'fianca';
};

/** The order's own act is no further act of the requester, even if it was chosen as one before. */
export const isOwnAct = (state: NewOrderState, party: PartyState, power: string): boolean =>
  party === state.requester && power === state.power;

const furtherActsOf = (state: NewOrderState): { power: string; party: string }[] =>
  [state.requester, ...state.guarantors].flatMap((party) =>
    (party.furtherActs ?? [])
      .filter((power) => !isOwnAct(state, party, power))
      .map((power) => ({ power, party: plainDocument(party.document) })),
  );

/** Whether the form asks whose debt the company's mortgage secures. Beside a loan or CCB it is its own, unless a copied order says. */
export const asksWhoseDebt = ({ requester, power, securesOwnDebt }: NewOrderState): boolean => {
  const givesMortgage =
    requester.type === 'company' && [power, ...(requester.furtherActs ?? [])].includes(mortgage);
  const borrows = ['sign_credit_contract', 'issue_credit_note'].includes(power);
  return givesMortgage && (!borrows || securesOwnDebt !== undefined);
};

export const guarantorDetailsOf = (state: NewOrderState, standards: AreaStandards | undefined) =>
  state.guarantors.flatMap(
    (party) =>
      (party.type === 'person' &&
        party.civil &&
        detailsOf(party.document, party.civil, guaranteeOf(state, standards, party))) ||
      [],
  );

export const copiedSigningOf = ({ copiedSigning, clauses }: NewOrderState, company: string) =>
  clauses[company]?.template ? undefined : copiedSigning?.find(({ party }) => party === company);

/** Returns the Portuguese names of the fields that must still be filled in before a simulation. */
export const missingOf = (state: NewOrderState, standards: AreaStandards | undefined): string[] => {
  if (!standards) return [state.areaId ? 'o cadastro da área' : 'a área'];
  const { requester, guarantors, power, amount: value, platform, signatureMethod } = state;
  const hasAmount = value.trim() === '' ? !standards.amount.required : centsOf(value) !== null;
  return [
    !isWhole(requester) && (requester.type === 'company' ? 'o CNPJ inteiro' : 'o CPF inteiro'),
    power === '' && 'o que será assinado',
    !hasAmount && 'o valor',
    platform === '' && 'a plataforma',
    signatureMethod === '' && 'o meio',
    !guarantors.every(isWhole) && 'o garantidor',
  ].filter((one) => one !== false);
};

/** Returns the unpunctuated CNPJs of the order's companies, requester first. */
export const companiesOf = ({ requester, guarantors }: NewOrderState): string[] => [
  ...new Set(
    [requester, ...guarantors].flatMap(({ type, document }) => {
      const plain = plainDocument(document);
      return type === 'company' && plain !== '' ? [plain] : [];
    }),
  ),
];

/**
 * Whether the order must declare its representatives and signing rules, because the bank department (area)
 * does not look up signing powers for the chosen act.
 */
export const declaresSigning = (state: NewOrderState, standards: AreaStandards | undefined): boolean =>
  companiesOf(state).length > 0 &&
  standards?.powers.some(({ key, consultsPowers }) => key === state.power && !consultsPowers) === true;

type OrderBody = Body<'POST /v1/orders'>;

/** Returns the representatives of the company with this CNPJ. */
export const representativesOf = (state: NewOrderState, company: string): RepresentativeState[] =>
  state.representatives.filter(({ party }) => (plainDocument(party) || companiesOf(state)[0]) === company);

type Parameter = QuorumTemplate['parameters'][number];

/**
 * Returns the clause template's parameters for which the user must pick representatives. Returns none if only
 * one parameter takes people, because it then gets all of the company's representatives.
 */
export const choicesOf = ({ parameters }: QuorumTemplate): Parameter[] => {
  const ofPeople = parameters.filter(({ kind }) => kind === 'people');
  return ofPeople.length > 1 ? ofPeople : [];
};

/**
 * Returns the text of the field for a clause template's numeric parameter. A head count defaults to the
 * template's example value; an amount of money has no default.
 */
export const numberText = ({ numbers }: ClauseState, { name, kind, example }: Parameter): string =>
  numbers[name] ?? (kind === 'count' ? String(example) : '');

/**
 * The id that stands for a representative in the request that generates signing rules, so that the CPF is not
 * needed.
 */
const personId = ({ id }: RepresentativeState): string => `r${id}`;

export const representativeOf = (state: NewOrderState, person: string): RepresentativeState | undefined =>
  state.representatives.find((one) => personId(one) === person);

/**
 * Builds the API request that generates signing rules from the clause template chosen for a company. Returns
 * null while the template or a parameter is missing.
 */
export const rulesRequest = (
  state: NewOrderState,
  company: string,
  templates: readonly QuorumTemplate[],
): Body<'POST /v1/quorum/rules'> | null => {
  const clause = state.clauses[company];
  const template = templates.find(({ id }) => id === clause?.template);
  if (!clause || !template || !state.power) return null;
  const isChosen = choicesOf(template).length > 0;
  const parameters: Record<string, string[] | number> = {};
  for (const parameter of template.parameters) {
    const { name, kind } = parameter;
    if (kind === 'people') {
      const people = representativesOf(state, company).filter(
        ({ id }) => !isChosen || clause.people[name]?.includes(id),
      );
      if (people.length === 0) return null;
      parameters[name] = people.map(personId);
    } else {
      const text = numberText(clause, parameter).trim();
      const value = kind === 'cents' ? centsOf(text) : Number(/^[1-9]\d{0,2}$/.exec(text)?.[0] ?? 0);
      if (!value) return null;
      parameters[name] = value;
    }
  }
  return { template: template.id, power: state.power, parameters };
};

/** The signing rules that the API generated from each company's clause template, by CNPJ. */
export type GeneratedRules = Readonly<Record<string, QuorumRules>>;

/**
 * Converts the form to an order request. The API does the validation; only an unparsable amount, which a
 * request cannot express, is reported here.
 */
export const orderBody = (
  state: NewOrderState,
  standards: AreaStandards | undefined,
  made: GeneratedRules = {},
): { body: OrderBody; violations: Violation[] } => {
  const cents = centsOf(state.amount);
  const unread = state.amount.trim() !== '' && cents === null;
  const text = (value: string): string | undefined => value.trim() || undefined;
  const details = guarantorDetailsOf(state, standards);
  const furtherActs = furtherActsOf(state);
  const body: OrderBody = {
    ...state.carried,
    ...(cents !== null && { openAmount: undefined }),
    guarantorDetails: details.length > 0 ? details : undefined,
    areaId: state.areaId.trim(),
    platform: state.platform,
    signatureMethod: state.signatureMethod,
    power: state.power,
    amountCents: cents,
    requester: partyOf(state.requester),
    guarantors: state.guarantors.map(partyOf),
    furtherActs: furtherActs.length > 0 ? furtherActs : undefined,
    securesOwnDebt: asksWhoseDebt(state) ? state.securesOwnDebt : undefined,
    contractId: text(state.contractId),
    signingDeadline: state.signingDeadline || undefined,
    contract: state.contract && { sha256: state.contract.sha256, length: state.contract.length },
    requestedBy: text(plainDocument(state.requestedBy)),
    callbackUrl: text(state.callbackUrl),
    ...(declaresSigning(state, standards) ? declared(state, made) : {}),
  };
  return { body, violations: unread ? [{ pointer: '/amountCents', text: violationText('amount') }] : [] };
};

const partyOf = ({ type, document }: PartyState): OrderBody['requester'] => ({
  type,
  document: plainDocument(document),
});

/**
 * Builds the representatives and signing rules that the order itself declares. A company whose clause
 * template is not fully filled in gets no rules, which the API reports with the other validation errors.
 */
const declared = (
  state: NewOrderState,
  made: GeneratedRules,
): Pick<OrderBody, 'representatives' | 'signing'> => {
  const companies = companiesOf(state);
  const documentOf = (person: string): string =>
    plainDocument(representativeOf(state, person)?.document ?? '');
  return {
    representatives: state.representatives.map((one) => ({
      document: plainDocument(one.document),
      name: one.name.trim(),
      party: plainDocument(one.party) || companies[0],
      email: one.email.trim() || undefined,
      phone: one.phone.replaceAll(/[\s()-]/g, '') || undefined,
    })),
    signing: companies.map(
      (party) =>
        copiedSigningOf(state, party) ?? {
          party,
          groups: (made[party]?.groups ?? []).map(({ id, members }) => ({
            id,
            members: members.map(({ person }) => ({ person: documentOf(person) })),
          })),
          rules: made[party]?.rules ?? [],
        },
    ),
  };
};
