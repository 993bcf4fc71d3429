import type { Fact, Group, Reservation, Restriction, Rule, Source } from '../quorum/contract.ts';

/**
 * Lastro's internal types for partner data: English names, integer cents of BRL, and half-open `[from, to)`
 * instants. Each service's own format (Portuguese names, inclusive terms, decimal text) is confined to its
 * adapter file.
 */

export const partnerNames = [
  'parameters',
  'domains',
  'powers',
  'people',
  'registry',
  'notifications',
] as const;
export type PartnerName = (typeof partnerNames)[number];

/** A partner's parsed response, with what is needed to store it as evidence. */
export type PartnerResult<T> = {
  readonly value: T;
  readonly partner: PartnerName;
  /** The body exactly as received: `sha256` is the lower-case hex hash of its UTF-8 bytes. */
  readonly raw: string;
  readonly sha256: string;
  /** When the partner responded (RFC 3339, UTC). A cached response keeps its original time. */
  readonly receivedAt: string;
  readonly fromCache: boolean;
  /** The address that responded. Set only if the partner has a second address. */
  readonly address?: string;
  /**
   * True if the result has only Lastro's stored records, because the partner that supplies the remaining
   * records did not respond.
   */
  readonly isPartial?: boolean;
};

export type CallAccount = {
  readonly areaId: string;
  readonly flow: 'request' | 'assembly' | 'simulation' | 'comparison' | 'notification';
};

/** A completed partner call, including queueing and retries. */
export type FinishedCall = {
  readonly partner: PartnerName;
  /** `ok`, `cancelled`, or the reason of failure. */
  readonly outcome: string;
  readonly milliseconds: number;
  readonly account: CallAccount | undefined;
};

export type Call = {
  /** Passed on as `X-Request-Id`. */
  readonly requestId: string;
  /**
   * The bank department (area) and the kind of work (`flow`) to which the call's cost and latency are
   * attributed. Absent for data shared by all areas.
   */
  readonly account?: CallAccount;
  /** Aborts the call. The signal's reason is thrown instead of `PartnerUnavailable`. */
  readonly signal?: AbortSignal;
  /**
   * The companies that the query concerns. If a person's contact details are stored per company, the details
   * stored for these companies are preferred.
   */
  readonly companies?: readonly string[];
  /**
   * A response to this same query from the evidence. If set, it is parsed again and the partner is not
   * called.
   */
  readonly recorded?: RecordedResult;
  /** Accepts no cached response, even if the partner fails. */
  readonly skipsCache?: boolean;
  /** Accepts a cached response only if the partner fails. */
  readonly prefersCurrent?: boolean | undefined;
};

/** The part of a partner's result that is stored as evidence. */
export type RecordedResult = Pick<PartnerResult<unknown>, 'raw' | 'sha256' | 'receivedAt'>;

export type PartyType = 'company' | 'person';

/**
 * The kind of guarantee. An `aval` on a title governed by its own law, such as the bank credit note (Lei
 * 10.931/2004), binds the guarantor without the spouse's consent. A `fianca`, or an aval under the Civil Code
 * alone, needs it.
 */
export type Guarantee = 'fianca' | 'aval';

/** The power that a guarantor company needs, unless the area names another. */
export const defaultGuarantorPower = 'sign_guarantee';

const powersWithAmount = new Set([
  'sign_credit_contract',
  'issue_credit_note',
  'sign_guarantee',
  'release_collateral',
  'close_fx_contract',
]);

/**
 * Whether every act under a power involves an amount. If so, an order must not bypass an amount limit by
 * omitting its amount.
 */
export const hasAmount = (power: { key: string; hasAmount?: boolean | undefined }): boolean =>
  power.hasAmount === true || powersWithAmount.has(power.key);

export type Representative = {
  /**
   * A CPF, or a CNPJ if `company` is set. A company that signs under two sets of rules is listed a second
   * time, with `#` and a number appended to its CNPJ.
   */
  document: string;
  /** Empty if the powers partner gives none. The people partner then supplies it. */
  name: string;
  /**
   * Set if the representative is a company. It signs through its own representatives, under the rules whose
   * `for` field names it.
   */
  company?: true;
  /**
   * The instants at which a stored mandate revokes the representative's powers. They affect only the
   * explanation text, not the decision.
   */
  revokedAt?: string[];
  /**
   * The restrictions on the representative, such as amount limits or a suspension. `usedCents` is null here,
   * because Lastro computes the usage of period limits.
   */
  reservations: Reservation[];
};

/** Returns a representative's plain CPF or CNPJ, without the `#` suffix that a company listed twice has. */
export const withoutAlias = (document: string): string => document.slice(0, 14);

/**
 * A company's powers for one act, in the quorum contract's form, except that **every person is identified by
 * CPF** (memberships, `mandatory`, `notTogether`). `withPersonIds` substitutes opaque ids before the engine
 * runs, because its contract forbids CPFs as ids. Empty lists mean that the company has nothing registered.
 */
export type CompanyPowers = {
  company: string;
  power: string;
  /** The company's name, or null if the partner does not provide it. */
  name: string | null;
  representatives: Representative[];
  groups: Group[];
  rules: Rule[];
  /** Data sources that the partner itself could not reach. Passed to the quorum engine as `unavailable`. */
  unavailable: Source[];
  /** Display names of groups, by id. */
  groupNames?: Record<string, string>;
  /** The ids of the groups that a rule names and the partner omitted. They are in `groups`, without members. */
  omittedGroups?: string[];
  /** Conditions that the rules name in `needs` and `unless`, such as a board's approval. */
  facts?: Fact[];
  /**
   * Recorded approvals. For the orders that it covers, an approval states whether a rule's condition (see
   * `facts`) is met, if that is otherwise unknown.
   */
  approvals?: Approval[];
  /** Set if the system that was queried has no record of the company. */
  isUnknown?: true;
  /** Set if no rule permits the act, but one permits this more general act. */
  permittedAct?: string;
  /**
   * Maps each signing group's id to the CNPJ of the company whose mandate defines the group. Set only by
   * stored mandates.
   */
  grantors?: Record<string, string>;
  /** Details from a stored mandate that are shown in an order's explanation. They do not affect the decision. */
  notes?: {
    /** The periods in which `rules` require fewer signers from `role`, because somebody has left that role. */
    fewerSigners: {
      rules: string[];
      role: string;
      before: number;
      after: number;
      from: string | null;
      to: string | null;
    }[];
    /**
     * The CNPJs of holding companies that are judged by their rules for this specific act. Setting `onlyConsents` in
     * the mandate would apply their general rules (`*`) instead.
     */
    mayConsent: string[];
  };
  /** Set, with `restrictions`, if a stored mandate needs that version of the quorum contract. */
  version?: 3;
  restrictions?: Restriction[];
  /** Where a stored mandate states each restriction, and each rule that needs a fact, by id. It names nobody. */
  sources?: Record<string, { instrument?: string; issued?: string; clause?: string }>;
};

/** The scope of an approval: the orders that it covers. A null field imposes no restriction. */
export type ApprovalTerms = {
  id: string;
  powers: string[] | null;
  /**
   * The maximum amount per order, inclusive. An order whose amount is unspecified (`openAmount`) exceeds it.
   */
  maxCents: number | null;
  contractId: string | null;
  areaId: string | null;
  /** `[from, to)`, RFC 3339. */
  from: string | null;
  to: string | null;
  /** The supporting document. */
  document: { sha256: string; name: string | null } | null;
};

/**
 * A recorded approval: either a condition of a signing rule (`fact`, such as a board's consent) that was
 * granted or refused, or a reviewer's answer that was kept for later orders.
 */
export type Approval = ApprovalTerms &
  (
    | {
        fact: string;
        holds: boolean;
        /** Set if `maxCents` is the total of all orders that rest on it: whose approval it is, and its own name for the fact. */
        sharedCeiling?: { company: string; fact: string };
      }
    | {
        settlement: unknown;
        review: string;
        reviewer: string;
        /** Other user ids (token subjects) of the same reviewer, if any are known. */
        aliases?: string[] | undefined;
        reviewerName: string | null;
        reviewedAt: string;
        /**
         * Set if a second person approved a higher `maxCents`: who approved it, and the amount limit without
         * that approval (`fromCents`).
         */
        raised?: { by: string; aliases?: string[] | undefined; fromCents: number } | undefined;
      }
  );

/**
 * Provides the approvals stored in Lastro. They apply in addition to the signing powers from a partner or a
 * stored mandate.
 */
export type ApprovalSource = {
  /**
   * Returns each party's approvals, newest first. `parties` are CNPJs and CPFs; a party without approvals is
   * absent from the result.
   */
  approvals(parties: readonly string[], call: Call): Promise<PartnerResult<Record<string, Approval[]>>>;
  /** Returns who may sign for an individual under a stored procuração, or null if nobody is on record. */
  attorneys?(question: AttorneyQuestion, call: Call): Promise<PartnerResult<CompanyPowers | null>>;
  /** True if the representatives of stored mandates are looked up in Lastro's own database. */
  storesPeople?: boolean;
};

/** Asks who may sign for `grantor`. If the grantor only gives spousal consent, `spouseOf` is their spouse's CPF. */
export type AttorneyQuestion = { grantor: string; power: string; spouseOf?: string };

export type CompanyName = { document: string; name: string };

export type PersonContact = {
  document: string;
  name: string;
  email: string | null;
  phone: string | null;
  /** Whether the person is alive, or null if the partner does not say. */
  alive: boolean | null;
  /** Set if the person's stored record states their death. A death reported only by a partner system needs review. */
  isDeathStored?: true;
  /** The day of death, if the stored record states it. */
  diedOn?: string;
  /**
   * Set if Lastro's own record shows a living person who has granted a power of attorney. The partner system is then
   * queried too, in case it knows of their death or incapacity.
   */
  isGrantor?: true;
  /**
   * The instant from which the person has full civil capacity. null if they lack it; absent if no restriction
   * is known.
   */
  capableFrom?: string | null | undefined;
};

/**
 * A person's contact details and the civil data that determines whether they can sign for themselves. A null
 * field is unknown to the partner.
 */
export type CivilRecord = PersonContact & {
  /** The first instants of the 16th and the 18th birthday. */
  birthdays: { sixteenth: string; eighteenth: string } | null;
  emancipated: boolean;
  /**
   * Legal capacity, regardless of age. An `assisted` person signs together with the people in `assistants`,
   * and a `represented` person cannot sign.
   */
  capacity: 'full' | 'assisted' | 'represented' | null;
  /** CPFs of the parents, the guardian or the curator who sign with the person. */
  assistants: string[] | null;
  /**
   * Marital status. `separate` is true for separation of property by prenuptial agreement, and false if the
   * regime is unknown. `spouse` is a CPF.
   */
  marriage: { married: false } | { married: true; separate: boolean; spouse: string | null } | null;
  /** The fields that are null although the built-in protocol reported something, such as an unknown value. */
  unclear?: ('capacity' | 'marriage')[];
};

/**
 * A person's status in the registry. `accountAccess` is true if they may make transactions on an open account
 * of the company; read-only access does not count.
 */
export type RegistryOperator = { document: string; active: boolean; accountAccess: boolean };

export type Notification = {
  /** The partner sends at most one message per key, however often it is called. */
  idempotencyKey: string;
  orderKey: string;
  areaId: string;
  /** The message type. `quorum_missing` goes to people at the company who can fix what prevents a quorum. */
  template:
    | 'signature_requested'
    | 'order_refused'
    | 'quorum_missing'
    | 'order_withdrawn'
    | 'order_expired'
    | 'order_held';
  /** The decision in pt-BR, as plain text that is ready to send. Absent for orders placed by releases up to 0.2. */
  message?: { subject: string; text: string };
  /** The recipient. `document` is null for an area's mailbox. */
  recipient: Omit<PersonContact, 'document' | 'alive'> & { document: string | null };
  /** Why the order was refused. */
  reason?: string;
};

/**
 * The delivery status of a notification. `channel` is the partner's name for it, such as `email` or `sms`.
 */
export type Arrival = { id: string; arrived: boolean; channel: string | null; at: string };

export type BreakerState = 'closed' | 'half_open' | 'open';
