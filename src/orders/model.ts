import type { AreaParameters, Guarantee, PartnerName } from '../partners/partners.ts';
import type { QuorumOutput, Verdict, VerdictReason } from '../quorum/contract.ts';
import type { OrderRequest, Party } from './request/request.ts';

/** Why an order is waiting: a partner did not respond, or a reviewer must resolve a doubt. */
export const waitReasons = ['waiting_partner', 'needs_review'] as const;
export type WaitReason = (typeof waitReasons)[number];

/** Why a source counts as unavailable although it responds: a restore undid a change to a record that the order needs. */
export const waitCauses = ['unconfirmed_mandate'] as const;
export type WaitCause = (typeof waitCauses)[number];

/** Why an order failed. */
export const failureReasons = [
  // These failure reasons are derived from the quorum engine's output (`failureReasonOf`).
  'no_representatives',
  'all_reserved',
  'no_channel_access',
  'no_grouping',
  'forbidden',
  'no_rule',
  // The signers chosen in the order do not form a valid combination.
  'signers_not_enough',
  // These failure reasons apply to natural persons who sign for themselves (`personFailure`).
  'person_unknown',
  'person_deceased',
  'person_incapable',
  // The order's area closed, or changed its limits, between the request and the decision.
  'area_closed',
  'outside_area_limits',
  // No verdict: the area's deadline passed, the draft expired, or the client cancelled.
  'undetermined',
  'abandoned',
  'cancelada',
] as const;
export type FailureReason = (typeof failureReasons)[number];

export type AreaRefusal = 'area_closed' | 'outside_area_limits';

/** Whether an order was refused for its area's sake, in which case no party was judged. */
export const isAreaRefusal = (reason: string | null | undefined): reason is AreaRefusal =>
  reason === 'area_closed' || reason === 'outside_area_limits';

export type PartyRole = 'requester' | 'guarantor';

/** How the API names a decision: by its party and, unless it is about that party's own act, its index in `furtherActs`. */
export type ActRef = { party: number; furtherAct?: number };

/**
 * A party in one act, which is decided, certified, stored and signed on its own. The requester has `index` 0. The
 * guarantors follow in the request's order, and then the further acts. Responses group them by party.
 */
export type OrderParty = Party & {
  index: number;
  role: PartyRole;
  further?: Required<ActRef> & { power: string };
};

export const partiesOf = (request: Pick<OrderRequest, 'requester' | 'guarantors'>): OrderParty[] =>
  [request.requester, ...request.guarantors].map((party, index) => ({
    ...party,
    index,
    role: index === 0 ? 'requester' : 'guarantor',
  }));

/** Returns the parties in their own acts, and then in the further acts. */
export const actsOf = (
  request: Pick<OrderRequest, 'requester' | 'guarantors' | 'furtherActs'>,
): OrderParty[] => {
  const parties = partiesOf(request);
  const further = (request.furtherActs ?? []).map(
    ({ power, party = request.requester.document }, furtherAct) => {
      const own = parties.find(({ document }) => document === party) as OrderParty;
      return { ...own, index: parties.length + furtherAct, further: { party: own.index, furtherAct, power } };
    },
  );
  return [...parties, ...further];
};

export const refOf = (acts: readonly Pick<OrderParty, 'further'>[], index: number): ActRef => {
  const further = acts[index]?.further;
  return further ? { party: further.party, furtherAct: further.furtherAct } : { party: index };
};

/** One item for each act of a party, its own act first. */
export type PerAct<Item> = [Item, ...Item[]];

/** Groups one item for each of `acts` by party. */
export const byParty = <Item>(acts: readonly OrderParty[], items: readonly Item[]): PerAct<Item>[] =>
  [...Map.groupBy(items, (_, index) => refOf(acts, index).party).values()] as PerAct<Item>[];

export const decisionsByParty = (decisions: readonly PartyDecision[]): PerAct<PartyDecision>[] =>
  byParty(
    decisions.map(({ party }) => party),
    decisions,
  );

/** Returns the act that determines a party's verdict. */
export const decidingAct = <Act extends { verdict: Verdict }>(acts: PerAct<Act>): Act =>
  acts[decidingParty(acts.map(({ verdict }) => verdict))] as Act;

/** Lists each person of a party's acts once: as in an act that they sign, or else as in the act that decides. */
export const peopleOfActs = <
  Act extends { verdict: Verdict },
  Person extends { id: string; signer: boolean },
>(
  acts: PerAct<Act>,
  peopleOf: (act: Act) => Person[],
): Person[] => {
  const people = new Map<string, Person>();
  for (const person of [decidingAct(acts), ...acts].flatMap(peopleOf))
    if (!people.has(person.id) || person.signer) people.set(person.id, person);
  return [...people.values()];
};

/** A snapshot of the parameters of the order's bank department (area), taken when the order was placed. */
export type OrderTerms = Pick<
  AreaParameters,
  | 'product'
  | 'evidenceMaxAgeSeconds'
  | 'evidenceRetentionDays'
  | 'draftRetentionDays'
  | 'notifyParticipants'
  | 'refusalEmail'
  | 'awaitPendingChanges'
  | 'tracksSignatures'
  | 'requiresCivilRecords'
> & {
  consultsPowers: boolean;
  requiresRegistry: boolean;
  /** The kind of guarantee that the guarantors give. */
  guarantee: Guarantee;
  /** The power that a guarantor company needs. If absent, `defaultGuarantorPower` applies. */
  guarantorPower?: string;
  /**
   * Set if the power that guarantor companies need (`guarantorPower`) is not in the bank's reference list of
   * powers.
   */
  lacksGuarantorPower?: true;
  /** Set if the order's power is declared to always involve an amount. */
  hasAmount?: true;
  /** The name of the act, for notifications. Absent in orders placed by releases up to 0.2. */
  powerName?: string;
  /**
   * The names of the platform and the signature method, and the area's `signingUrl`, for requests to sign.
   * Absent in orders placed by releases up to 0.4.
   */
  howToSign?: { platform: string; method: string; areaUrl?: string | undefined };
  /** The name of the power that a guarantor company needs. Only in an order with further acts. */
  guarantorPowerName?: string;
  /** What differs for each further act. Absent if there are none. */
  furtherActs?: Pick<OrderTerms, 'consultsPowers' | 'hasAmount' | 'powerName'>[];
  /** Whether the requester's mortgage secures its own debt, if the order or its area says. */
  securesOwnDebt?: boolean;
  /** How long the order may await signatures; absent: it never expires. */
  signingLimitSeconds?: number;
  /** The order's own deadline, in RFC 3339. It replaces `signingLimitSeconds`. */
  signingDeadline?: string;
};

/** The author of a change to an order, and the request id. */
export type Actor = { author: string; requestId: string };

/**
 * A representative and their status in a decision. `id` is opaque. Contact details are null until the partner
 * returns them.
 */
export type Participant = {
  id: string;
  document: string;
  name: string | null;
  email: string | null;
  phone: string | null;
  /**
   * True if a restriction on the person (a reservation) bars them from this act. They remain a
   * representative, but `enabled` is false.
   */
  reserved: boolean;
  /** The bank's own words on the person's reservations. Only its staff may see them. */
  reservationTexts?: string[] | null | undefined;
  /** True if the person may sign this order: they are in office and not blocked. */
  enabled: boolean;
  /**
   * True if the person is asked to sign: they are in a valid combination, among the chosen signers if the
   * order names any.
   */
  signer: boolean;
};

export type PartyDecision = {
  party: OrderParty;
  /** The company's or person's name, or null if unknown. */
  name: string | null;
  verdict: Verdict;
  reasons: VerdictReason[];
  failureReason: FailureReason | null;
  participants: Participant[];
  /** The ids of the party's people who have declined. Absent if there are none. */
  declined?: string[];
  /** The combinations that are left, if one of the party's people has declined. */
  remaining?: QuorumOutput['coalitions'];
  /** The combinations that may sign all of the party's acts, if it has several. */
  joint?: QuorumOutput['coalitions'];
  /** Canonical JSON of the engine's input and output. */
  input: string;
  output: QuorumOutput;
};

/** A party's decision as it is stored. */
export type StoredParty = Party &
  Pick<PartyDecision, 'name' | 'verdict' | 'failureReason' | 'input'> & {
    role: PartyRole;
    certificate: string | null;
    output: QuorumOutput;
    people: PartyDecision['participants'];
    /** The result of checking the reported signatures; null if there are none. */
    checked: { sufficient: boolean; completions: string[][] } | null;
  };

export type OrderDecision = {
  verdict: Verdict;
  failureReason: FailureReason | null;
  parties: PartyDecision[];
  /** Why the order must wait. Null unless the verdict is undetermined. */
  wait: {
    reason: WaitReason;
    partner: PartnerName | null;
    cause?: WaitCause;
    rejectedOperation?: string;
  } | null;
};

/** An order as loaded for the assembly job. */
export type OpenOrder = {
  orderKey: string;
  areaId: string;
  status: OrderStatus;
  request: OrderRequest;
  terms: OrderTerms;
  createdAt: Date;
  /** The user or client that placed the order: the subject claim of its access token. */
  createdBy: string;
  decideBy: Date;
  attempts: number;
  wait: WaitReason | null;
  /** The ids of the people who will not sign it. */
  declined?: readonly string[];
};

/**
 * Returns the retry delay of an order that waits for a partner. When a partner's circuit breaker closes, its
 * orders resume at once (`resumeWaiting`), so these retries cover only the other cases: a failure for one
 * company, or a breaker in another process. Persistent failures are retried less often.
 */
export const secondsToNextAttempt = (attempts: number): number =>
  Math.min(attempts < 20 ? 15 : 120, 2 ** Math.min(attempts, 10));

/** Database values for party types and roles. */
export const personType = { company: 'pessoa_juridica', person: 'pessoa_fisica' } as const;
export const partyRole = { requester: 'requisitante', guarantor: 'garantidor' } as const;

const statusInTable = {
  draft: 'rascunho',
  processing: 'em_processamento',
  completed: 'concluido',
  failed: 'falha',
} as const;
export type OrderStatus = keyof typeof statusInTable;
export const orderStatuses = Object.keys(statusInTable) as OrderStatus[];

/** Converts a status to its Portuguese database value. */
export const toStatusEnvelope = (status: OrderStatus): string => statusInTable[status];

export const fromStatusEnvelope = (text: string): OrderStatus => {
  const found = Object.entries(statusInTable).find(([, inTable]) => inTable === text)?.[0];
  if (!found) throw new Error(`unknown envelope status: ${text}`);
  return found as OrderStatus;
};

/**
 * Returns the index of the party that determines the order's verdict: the first without quorum, else the
 * first undetermined one, else the requester.
 */
export const decidingParty = (verdicts: readonly Verdict[]): number => {
  const failed = verdicts.indexOf('no_quorum');
  return failed >= 0 ? failed : Math.max(0, verdicts.indexOf('undetermined'));
};

/** Converts the parties of a newly made decision to `StoredParty` objects. */
export const partiesAsStored = ({ parties }: OrderDecision): StoredParty[] =>
  parties.map(
    ({
      party: { index: _, further: __, ...party },
      participants,
      name,
      verdict,
      failureReason,
      input,
      output,
    }) => ({
      ...party,
      name,
      verdict,
      failureReason,
      certificate: null,
      input,
      output,
      people: participants,
      checked: null,
    }),
  );

/** Whether no later check follows an order's first decision. */
export const isDecidedOnce = ({ terms }: { terms: OrderTerms }): boolean => terms.tracksSignatures === false;

/**
 * Whether a decision needs every source's current answer: because no check follows it, or because an outage could pass
 * for the missing civil data that its area waives.
 */
export const needsCurrentAnswers = ({
  terms,
  request,
}: {
  terms: OrderTerms;
  request: Pick<OrderRequest, 'requester' | 'guarantors'>;
}): boolean => {
  const mayWaive =
    terms.requiresCivilRecords === false && partiesOf(request).some(({ type }) => type === 'person');
  return mayWaive || isDecidedOnce({ terms });
};
