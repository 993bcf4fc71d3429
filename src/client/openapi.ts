// Generated from the OpenAPI document by `npm run api --workspace portal`. Do not edit.

export type SigningProgress = {
  signed: { id: string; name: string | null }[];
  needed: number | null;
  missing: { id: string; name: string | null }[][];
  missingText: string | null;
  remindedAt?: string;
};

export type OrderSummary = {
  orderKey: string;
  areaId: string;
  contractId: string | null;
  state:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  status: 'draft' | 'processing' | 'completed' | 'failed';
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  waiting: { reason: 'waiting_partner' | 'needs_review'; partner: string | null } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents: number | null;
  requester:
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null };
  guarantors: (
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null }
  )[];
  furtherActs?: { power: string; party: string }[];
  securesOwnDebt?: boolean;
  createdAt: string;
  decideBy: string;
  decidedAt: string | null;
  archivedAt: string | null;
  signingState: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked' | null;
  outdated: boolean;
  hold: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable' | null;
  contradicted: boolean;
  combinations: number | null;
  progress: SigningProgress | null;
  createdBy: { id: string; name: string | null };
  updatedAt: string;
};

export type OrderPage = { items: OrderSummary[]; next: string | null };

export type OrderPresentation = {
  tone: 'good' | 'bad' | 'warn' | 'off' | 'run';
  label: string;
  headline: string;
  details: string[];
  signable: boolean;
  signersDeclared: boolean;
  lastValidDay: string | null;
};

export type Signing = {
  state: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked';
  deadline: string | null;
  endedAt: string | null;
  withdrawal: { cause: 'requested' | 'not_signed' | 'quorum_lost'; reason: string | null } | null;
  outdated: boolean;
  hold: {
    reason: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable';
    cause?: 'unconfirmed_mandate';
    rejectedOperation?: string;
    since: string;
    questions: { party: number; furtherAct?: number; fact: string; text: string }[];
    conditionalSigners?: { party: number; furtherAct?: number; people: string[] }[];
  } | null;
  contradictedAt: string | null;
  sufficient: boolean;
  signatures: {
    person: string;
    document: string;
    signedAt: string;
    name: string | null;
    signedOn?: string | null;
    reportedAt?: string;
    onPaper?: boolean;
    parties?: string[] | null;
    reference: string | null;
    counts: boolean;
    reason:
      | 'not_a_representative'
      | 'no_power'
      | 'power_ended'
      | 'limit_not_reserved'
      | 'after_deadline'
      | 'unconfirmed'
      | null;
  }[];
  missing: { party: number; anyOf: string[][] }[];
  otherDecisions: {
    party: number;
    furtherAct?: number;
    decidedAt: string;
    verdict: 'quorum' | 'no_quorum' | 'undetermined';
    superseded: boolean;
    certificate: string | null;
    input: Record<string, unknown>;
  }[];
};

export type ReservationReason = {
  code: 'value_limit' | 'period_limit' | 'validity' | 'suspended' | 'other';
  reservation: number;
};

export type PersonReason =
  | ReservationReason
  | { code: 'operator_inactive' | 'no_account_access' | 'operator_unknown' }
  | { code: 'company_no_quorum' | 'company_undetermined' };

export type OrderPerson = {
  id: string;
  document: string;
  name: string | null;
  email: string | null;
  phone: string | null;
  status: 'eligible' | 'uncertain' | 'blocked';
  reasons: PersonReason[];
  reserved: boolean;
  enabled: boolean;
  signer: boolean;
  groups: string[];
  impediments: string[];
  reservationTexts?: string[];
};

export type Doubt =
  | { kind: 'reservation'; person: string; reservation: number; text: string | null }
  | { kind: 'rule'; rule: string; version: number; effect: 'permit' | 'forbid'; groups: string[] };

export type PresentedRestriction = {
  id: string;
  kind: 'special_clause' | 'clause_in_words' | 'approval' | 'prohibition' | 'granted_acts';
  source: string | null;
  remedy: string | null;
  text: string;
};

export type PresentedPerson = {
  id: string;
  name: string;
  capacity: string | null;
  standing: 'signs' | 'eligible' | 'not_needed' | 'uncertain' | 'blocked';
  notes: string[];
};

export type PowerGround = {
  company: string;
  version: number;
  approver: string | null;
  text: string;
  citations: {
    kind: 'grant' | 'rule' | 'approval';
    subject: string;
    people: string[];
    source: string | null;
    instrument: { kind: string; title: string | null; issued: string | null; registry: string | null } | null;
    clause: string | null;
    text: string | null;
    documents: { sha256: string; name: string | null }[];
  }[];
};

export type PartyPresentation = {
  verdict: 'quorum' | 'no_quorum' | 'undetermined';
  headline: string;
  rule: string | null;
  details: string[];
  restrictions?: PresentedRestriction[];
  notChecked?: string;
  combinations: { people: string[]; text: string }[];
  combinationsTotal: number;
  people: PresentedPerson[];
  remedies: { steps: { person: string | null; text: string }[]; signers: string[]; outcome: string }[];
  lastValidDay: string | null;
  validity: string | null;
  powersEnd?: { at: string; text: string };
  role: string;
  spouseNote?: string;
  reviews: string[];
  grounds?: PowerGround[];
};

export type QuorumOutput = {
  verdict: 'quorum' | 'no_quorum' | 'undetermined';
  reasons: (
    | 'forbidden'
    | 'source_unavailable'
    | 'unread_restriction'
    | 'facts_missing'
    | 'uncertain_people'
    | 'unread_rule'
    | 'no_rule'
    | 'not_enough_people'
    | 'too_complex'
  )[];
  coalitions: { total: number; totalExact: boolean; minimal: string[][] };
  indispensable: string[];
  toleratedAbsences: number | null;
  signed?: { sufficient: boolean; completions: string[][] };
  people: { id: string; status: 'eligible' | 'uncertain' | 'blocked'; reasons: PersonReason[] }[];
  memberships?: {
    group: string;
    person: string;
    status: 'eligible' | 'uncertain' | 'blocked';
    reasons: (
      | ReservationReason
      | { code: 'ended' | 'not_begun' | 'extended' | 'unconfirmed' | 'source' | 'not_granted' }
    )[];
  }[];
  alternatives: {
    rule: string;
    version: number;
    alternative: string;
    satisfied: boolean;
    missing: { group: string; have: number; need: number }[];
    causes: (
      | 'fact_missing'
      | 'fact_refused'
      | 'mandatory_unavailable'
      | 'not_together'
      | 'overlap'
      | 'empty_group'
      | 'above_group_size'
      | 'restricted'
    )[];
  }[];
  restrictions?: { id: string; version: number; status: 'met' | 'open' | 'unmet' }[];
  nearest: {
    repairs: (
      | { person: string; action: 'lift_reservation'; reservation: number; group?: string }
      | { person: string; action: 'confirm_operator' | 'activate_operator' | 'grant_account_access' }
      | { person: string; action: 'renew_membership' | 'confirm_membership'; group: string }
    )[];
    facts?: string[];
    coalition: string[];
  }[];
  stableUntil: string | null;
  inputHash: string;
  inexact: ('coalitions' | 'indispensable' | 'toleratedAbsences' | 'signed' | 'nearest')[];
  engineVersion: string;
};

export type OrderAct = {
  role: 'requester' | 'guarantor';
  type: 'company' | 'person';
  document: string;
  name: string | null;
  verdict: 'quorum' | 'no_quorum' | 'undetermined';
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  people: OrderPerson[];
  combinations: string[][];
  combinationsTotal: number;
  remedies: { steps: { person: string | null; text: string }[]; signers: string[] }[];
  doubts: Doubt[];
  presentation: PartyPresentation;
  input: Record<string, unknown>;
  decision: QuorumOutput;
  explanation: string;
  certificate: string | null;
  power: string;
  powerName: string;
  furtherAct?: number;
};

export type OrderParty = {
  role: 'requester' | 'guarantor';
  type: 'company' | 'person';
  document: string;
  name: string | null;
  verdict: 'quorum' | 'no_quorum' | 'undetermined';
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  people: OrderPerson[];
  combinations: string[][];
  combinationsTotal: number;
  remedies: { steps: { person: string | null; text: string }[]; signers: string[] }[];
  doubts: Doubt[];
  presentation: PartyPresentation;
  input: Record<string, unknown>;
  decision: QuorumOutput;
  explanation: string;
  certificate: string | null;
  acts?: OrderAct[];
};

export type Order = {
  orderKey: string;
  areaId: string;
  contractId: string | null;
  state:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  status: 'draft' | 'processing' | 'completed' | 'failed';
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  waiting: {
    reason: 'waiting_partner' | 'needs_review';
    partner: string | null;
    cause?: 'unconfirmed_mandate';
    rejectedOperation?: string;
    since: string;
    attempts: number;
    nextAttemptAt: string | null;
    others: number;
  } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents: number | null;
  requester:
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null };
  guarantors: (
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null }
  )[];
  furtherActs?: { power: string; party: string }[];
  securesOwnDebt?: boolean;
  createdAt: string;
  decideBy: string;
  decidedAt: string | null;
  archivedAt: string | null;
  signingState: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked' | null;
  outdated: boolean;
  hold: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable' | null;
  contradicted: boolean;
  combinations: number | null;
  progress: SigningProgress | null;
  createdBy: { id: string; name: string | null };
  updatedAt: string;
  presentation: OrderPresentation;
  signing: Signing | null;
  remindable: boolean;
  metadata: Record<string, unknown>;
  signingUrl?: string;
  contract?: { sha256: string; length: number };
  certificate: string | null;
  parties: OrderParty[];
  evidence: { partner: string; receivedAt: string; sha256: string }[];
  notifications: {
    person: string | null;
    name?: string | null;
    template:
      | 'signature_requested'
      | 'order_refused'
      | 'quorum_missing'
      | 'order_withdrawn'
      | 'order_expired'
      | 'order_held';
    channel: string | null;
    sentAt: string;
    status: 'sent' | 'delivered' | 'returned';
    statusAt: string | null;
  }[];
  timeline: { type: string; at: string; by: string; name: string | null; detail: Record<string, unknown> }[];
};

export type CreatedOrder = {
  orderKey: string;
  areaId: string;
  contractId: string | null;
  state:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  status: 'draft' | 'processing' | 'completed' | 'failed';
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  waiting: { reason: 'waiting_partner' | 'needs_review'; partner: string | null } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents: number | null;
  requester: { type: 'company'; document: string } | { type: 'person'; document: string };
  guarantors: ({ type: 'company'; document: string } | { type: 'person'; document: string })[];
  furtherActs?: { power: string; party: string }[];
  securesOwnDebt?: boolean;
  createdAt: string;
  decideBy: string;
  decidedAt: string | null;
  archivedAt: string | null;
};

export type NewOrder = {
  areaId: string;
  contractId?: string | null;
  contract?: { sha256: string; length: number } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents?: number | null;
  openAmount?: boolean | null;
  requester: { type: 'company'; document: string } | { type: 'person'; document: string };
  requestedBy?: string | null;
  guarantors?: ({ type: 'company'; document: string } | { type: 'person'; document: string })[] | null;
  guarantorDetails?:
    | {
        document: string;
        name?: string | null;
        birthDate?: string | null;
        email?: string | null;
        maritalStatus?:
          | 'unmarried'
          | 'married'
          | 'married_separate_property'
          | 'single'
          | 'separated'
          | 'divorced'
          | 'widowed'
          | null;
        spouse?: { document: string; name: string; email: string } | null;
        spouseSigns?: boolean | null;
      }[]
    | null;
  furtherActs?: { power: string; party?: string | null }[] | null;
  securesOwnDebt?: boolean | null;
  representatives?:
    | {
        document: string;
        name: string;
        email?: string | null;
        phone?: string | null;
        party?: string | null;
      }[]
    | null;
  signing?:
    | {
        party?: string | null;
        groups: Record<string, unknown>[];
        rules: Record<string, unknown>[];
        version?: 2 | null;
        facts?: Record<string, unknown>[] | null;
        people?:
          | {
              id: string;
              name?: string | null;
              company?: boolean | null;
              reservations?: Record<string, unknown>[] | null;
            }[]
          | null;
      }[]
    | null;
  signers?: string[] | null;
  signingDeadline?: string | null;
  callbackUrl?: string | null;
  signingUrl?: string | null;
  metadata?: Record<string, unknown> | null;
};

export type Simulation = {
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  presentation: OrderPresentation;
  parties: OrderParty[];
  waiting: {
    reason: 'waiting_partner' | 'needs_review';
    partner: string | null;
    cause?: 'unconfirmed_mandate';
    rejectedOperation?: string;
  } | null;
};

export type ReviewQuestion =
  | {
      kind: 'reservation';
      party: number;
      furtherAct?: number;
      earlier: {
        settlement:
          | {
              kind: 'reservation';
              party: number;
              furtherAct?: number;
              person: string;
              group?: string;
              reservation: number;
              outcome: 'applies' | 'does_not_apply';
            }
          | {
              kind: 'rule';
              party: number;
              furtherAct?: number;
              rule: string;
              outcome: 'applies' | 'does_not_apply';
              alternatives?: {
                id: string;
                requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
                counting?: 'distinct' | 'cumulative';
                mandatory?: string[];
                notTogether?: [string, string][];
                excludesRequester?: boolean;
              }[];
            }
          | {
              kind: 'fact';
              party: number;
              furtherAct?: number;
              fact: string;
              outcome: 'holds' | 'does_not_hold';
            }
          | {
              kind: 'term';
              party: number;
              furtherAct?: number;
              person: string;
              group: string;
              outcome: 'renewed' | 'ended';
            }
          | {
              kind: 'relative';
              party: number;
              furtherAct?: number;
              person: string;
              reservation: number;
              cpf?: string;
              name: string;
              email: string;
              phone?: string;
            };
        orderKey: string;
        reviewer: string;
        reviewedAt: string;
        reason: string;
        evidence: string;
        document: { sha256: string; name: string | null } | null;
      } | null;
      person: { id: string; name: string };
      group: { id: string; name: string } | null;
      reservation: number;
      text: string | null;
    }
  | {
      kind: 'relative';
      party: number;
      furtherAct?: number;
      earlier: {
        settlement:
          | {
              kind: 'reservation';
              party: number;
              furtherAct?: number;
              person: string;
              group?: string;
              reservation: number;
              outcome: 'applies' | 'does_not_apply';
            }
          | {
              kind: 'rule';
              party: number;
              furtherAct?: number;
              rule: string;
              outcome: 'applies' | 'does_not_apply';
              alternatives?: {
                id: string;
                requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
                counting?: 'distinct' | 'cumulative';
                mandatory?: string[];
                notTogether?: [string, string][];
                excludesRequester?: boolean;
              }[];
            }
          | {
              kind: 'fact';
              party: number;
              furtherAct?: number;
              fact: string;
              outcome: 'holds' | 'does_not_hold';
            }
          | {
              kind: 'term';
              party: number;
              furtherAct?: number;
              person: string;
              group: string;
              outcome: 'renewed' | 'ended';
            }
          | {
              kind: 'relative';
              party: number;
              furtherAct?: number;
              person: string;
              reservation: number;
              cpf?: string;
              name: string;
              email: string;
              phone?: string;
            };
        orderKey: string;
        reviewer: string;
        reviewedAt: string;
        reason: string;
        evidence: string;
        document: { sha256: string; name: string | null } | null;
      } | null;
      person: { id: string; name: string };
      reservation: number;
      text: string | null;
      doubt: 'maritalStatus' | 'spouse' | 'unlisted';
    }
  | {
      kind: 'rule';
      party: number;
      furtherAct?: number;
      earlier: {
        settlement:
          | {
              kind: 'reservation';
              party: number;
              furtherAct?: number;
              person: string;
              group?: string;
              reservation: number;
              outcome: 'applies' | 'does_not_apply';
            }
          | {
              kind: 'rule';
              party: number;
              furtherAct?: number;
              rule: string;
              outcome: 'applies' | 'does_not_apply';
              alternatives?: {
                id: string;
                requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
                counting?: 'distinct' | 'cumulative';
                mandatory?: string[];
                notTogether?: [string, string][];
                excludesRequester?: boolean;
              }[];
            }
          | {
              kind: 'fact';
              party: number;
              furtherAct?: number;
              fact: string;
              outcome: 'holds' | 'does_not_hold';
            }
          | {
              kind: 'term';
              party: number;
              furtherAct?: number;
              person: string;
              group: string;
              outcome: 'renewed' | 'ended';
            }
          | {
              kind: 'relative';
              party: number;
              furtherAct?: number;
              person: string;
              reservation: number;
              cpf?: string;
              name: string;
              email: string;
              phone?: string;
            };
        orderKey: string;
        reviewer: string;
        reviewedAt: string;
        reason: string;
        evidence: string;
        document: { sha256: string; name: string | null } | null;
      } | null;
      rule: string;
      effect: 'permit' | 'forbid';
      text: string | null;
      company: string | null;
      groups: { id: string; name: string }[];
    }
  | {
      kind: 'fact';
      party: number;
      furtherAct?: number;
      earlier: {
        settlement:
          | {
              kind: 'reservation';
              party: number;
              furtherAct?: number;
              person: string;
              group?: string;
              reservation: number;
              outcome: 'applies' | 'does_not_apply';
            }
          | {
              kind: 'rule';
              party: number;
              furtherAct?: number;
              rule: string;
              outcome: 'applies' | 'does_not_apply';
              alternatives?: {
                id: string;
                requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
                counting?: 'distinct' | 'cumulative';
                mandatory?: string[];
                notTogether?: [string, string][];
                excludesRequester?: boolean;
              }[];
            }
          | {
              kind: 'fact';
              party: number;
              furtherAct?: number;
              fact: string;
              outcome: 'holds' | 'does_not_hold';
            }
          | {
              kind: 'term';
              party: number;
              furtherAct?: number;
              person: string;
              group: string;
              outcome: 'renewed' | 'ended';
            }
          | {
              kind: 'relative';
              party: number;
              furtherAct?: number;
              person: string;
              reservation: number;
              cpf?: string;
              name: string;
              email: string;
              phone?: string;
            };
        orderKey: string;
        reviewer: string;
        reviewedAt: string;
        reason: string;
        evidence: string;
        document: { sha256: string; name: string | null } | null;
      } | null;
      fact: string;
      text: string;
      declared?: {
        document: string;
        name?: string;
        birthDate?: string;
        email?: string;
        maritalStatus?: 'unmarried' | 'married' | 'married_separate_property';
        spouse?: { document: string; name: string; email: string };
        spouseSigns?: boolean;
      };
    }
  | {
      kind: 'term';
      party: number;
      furtherAct?: number;
      earlier: {
        settlement:
          | {
              kind: 'reservation';
              party: number;
              furtherAct?: number;
              person: string;
              group?: string;
              reservation: number;
              outcome: 'applies' | 'does_not_apply';
            }
          | {
              kind: 'rule';
              party: number;
              furtherAct?: number;
              rule: string;
              outcome: 'applies' | 'does_not_apply';
              alternatives?: {
                id: string;
                requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
                counting?: 'distinct' | 'cumulative';
                mandatory?: string[];
                notTogether?: [string, string][];
                excludesRequester?: boolean;
              }[];
            }
          | {
              kind: 'fact';
              party: number;
              furtherAct?: number;
              fact: string;
              outcome: 'holds' | 'does_not_hold';
            }
          | {
              kind: 'term';
              party: number;
              furtherAct?: number;
              person: string;
              group: string;
              outcome: 'renewed' | 'ended';
            }
          | {
              kind: 'relative';
              party: number;
              furtherAct?: number;
              person: string;
              reservation: number;
              cpf?: string;
              name: string;
              email: string;
              phone?: string;
            };
        orderKey: string;
        reviewer: string;
        reviewedAt: string;
        reason: string;
        evidence: string;
        document: { sha256: string; name: string | null } | null;
      } | null;
      person: { id: string; name: string };
      group: { id: string; name: string };
      endedAt: string;
    };

export type MandateDocument = {
  sha256: string;
  name: string;
  mediaType: string;
  size: number;
  uploadedBy: string | null;
  byClient: boolean;
  uploadedAt: string;
};

export type Review = {
  reason: string;
  evidence: string;
  settlements: (
    | {
        kind: 'reservation';
        party: number;
        furtherAct?: number;
        person: string;
        group?: string;
        reservation: number;
        outcome: 'applies' | 'does_not_apply';
      }
    | {
        kind: 'rule';
        party: number;
        furtherAct?: number;
        rule: string;
        outcome: 'applies' | 'does_not_apply';
        alternatives?: {
          id: string;
          requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
          counting?: 'distinct' | 'cumulative';
          mandatory?: string[];
          notTogether?: [string, string][];
          excludesRequester?: boolean;
        }[];
      }
    | { kind: 'fact'; party: number; furtherAct?: number; fact: string; outcome: 'holds' | 'does_not_hold' }
    | {
        kind: 'term';
        party: number;
        furtherAct?: number;
        person: string;
        group: string;
        outcome: 'renewed' | 'ended';
      }
    | {
        kind: 'relative';
        party: number;
        furtherAct?: number;
        person: string;
        reservation: number;
        cpf?: string;
        name: string;
        email: string;
        phone?: string;
      }
  )[];
  document?: string;
  digest?: string;
  keep?: { until: string; upToCents?: number | null; sameContract?: boolean };
};

export type Areas = {
  items: { areaId: string; name: string | null; hasTrackedOrders?: boolean; hasUntrackedOrders?: boolean }[];
  all: boolean;
};

export type AreaStandards = {
  areaId: string;
  name: string;
  active: boolean;
  platforms: { key: string; name: string }[];
  signatureMethods: { key: string; name: string }[];
  powers: { key: string; name: string; consultsPowers: boolean; guarantee: 'fianca' | 'aval' }[];
  requesterTypes: ('company' | 'person')[];
  amount: { required: boolean; minCents: number | null; maxCents: number | null };
  guarantors: { min: number; max: number };
  maxRepresentatives: number;
  callbackAllowed: boolean;
  tracksSignatures?: boolean;
  notifyParticipants: boolean;
};

export type SignerContacts = {
  items: { id: string; document: string; name: string | null; email: string | null; phone: string | null }[];
};

export type Invitation = {
  person: string;
  status: 'sent' | 'not_sent' | 'failed' | 'no_address' | 'address_changed';
  address: string | null;
  sentAt: string | null;
};

export type Invitations = { items: Invitation[] };

export type UnreachedOrders = {
  items: {
    orderKey: string;
    contractId: string | null;
    amountCents: number | null;
    requester: { document: string; name: string | null };
    people: {
      name: string | null;
      status: 'sent' | 'not_sent' | 'failed' | 'no_address' | 'address_changed';
    }[];
  }[];
  hasMore: boolean;
};

export type StoredRequest = { request: Record<string, unknown> };

export type OrderLegalHolds = {
  items: { id: string; kind: 'order' | 'company' | 'person' | 'area' | 'contract'; since: string }[];
};

export type Withdrawal = { reason: string };

export type Decline = { document: string; reason?: string | null };

export type SignatureReport = {
  signatures: {
    document: string;
    signedAt?: string | null;
    signedOn?: string | null;
    reference?: string | null;
    parties?: string[] | null;
    paper?: string | null;
  }[];
};

export type Extension = { signingDeadline: string; reason?: string | null };

export type OrderPendingChanges = {
  awaitPendingChanges: boolean;
  items: { people: { id: string; name: string | null }[]; change: { id: string; reason: string } | null }[];
};

export type ReminderPreview = { items: { to: string | null; subject: string; text: string }[] };

export type OrderCounts = {
  waitingPartner: number;
  needsReview: number;
  noQuorumToday: number;
  today: number;
  todaySince: string;
  most: number;
};

export type Found = {
  companies: { document: string; name: string | null; orders: number }[];
  people: { id: string; name: string }[];
  orders: OrderSummary[];
};

export type Company = { document: string; name: string | null; orders: number; last: OrderSummary | null };

export type QuorumInput = {
  version?: 2 | 3;
  at: string;
  act: { power: string; amountCents: number | null; openAmount?: boolean; channel: string; product?: string };
  context?: Record<string, unknown>;
  facts?: { id: string; holds: boolean | null; text?: string; to?: string | null }[];
  requester?: string;
  requiresChannelAccess: boolean;
  unavailable?: ('rules' | 'groups')[];
  signed?: string[];
  groups: {
    id: string;
    members: {
      person: string;
      from?: string | null;
      to?: string | null;
      extension?: { status: 'in_force' | 'unconfirmed'; to?: string | null };
      source?: { group: string; person: string };
      sourceRules?: { rule: string; group?: string }[];
      seat?: string;
      weight?: number;
      reservations?: (
        | {
            kind: 'value_limit';
            maxCents: number;
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | {
            kind: 'period_limit';
            maxCents: number;
            usedCents: number | null;
            period: 'day' | 'week' | 'month' | 'quarter' | 'half_year' | 'year';
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | {
            kind: 'validity';
            from?: string | null;
            to?: string | null;
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | {
            kind: 'suspended';
            from?: string | null;
            to?: string | null;
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | { kind: 'other'; text?: string; powers?: string[]; channels?: string[]; products?: string[] }
      )[];
    }[];
    partOf?: string[];
    under?: string[];
    inherits?: { groups: string[]; onlyLimits?: boolean };
  }[];
  rules: {
    id: string;
    version: number;
    effect?: 'permit' | 'forbid';
    coverage: 'complete' | 'unknown';
    power: string;
    exceptPowers?: string[];
    for?: string;
    under?: string;
    channels?: string[];
    products?: string[];
    from?: string | null;
    to?: string | null;
    band?: { minCents?: number | null; maxCents?: number | null };
    onlyLimits?: boolean;
    unless?: string[];
    text?: string;
    alternatives?: {
      id: string;
      requires?: {
        group: string;
        min: number | 'all' | 'majority';
        by?: 'heads' | 'weight';
        holdersOnly?: boolean;
        sharesSigners?: boolean;
      }[];
      counting?: 'distinct' | 'cumulative';
      mandatory?: string[];
      notTogether?: string[][];
      excludesRequester?: boolean;
      mandatoryCounts?: boolean;
      needs?: string[];
    }[];
  }[];
  restrictions?: {
    id: string;
    version: number;
    kind: 'special_clause' | 'clause_in_words' | 'approval' | 'prohibition' | 'granted_acts';
    power: string;
    exceptPowers?: string[];
    for?: string;
    under?: string;
    channels?: string[];
    products?: string[];
    from?: string | null;
    to?: string | null;
    band?: { minCents?: number | null; maxCents?: number | null };
    metBy?: { rule?: string; as?: string; needs?: string[] }[];
  }[];
  people: {
    id: string;
    operator?: { active: boolean; accountAccess: boolean } | null;
    reservations?: (
      | {
          kind: 'value_limit';
          maxCents: number;
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | {
          kind: 'period_limit';
          maxCents: number;
          usedCents: number | null;
          period: 'day' | 'week' | 'month' | 'quarter' | 'half_year' | 'year';
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | {
          kind: 'validity';
          from?: string | null;
          to?: string | null;
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | {
          kind: 'suspended';
          from?: string | null;
          to?: string | null;
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | { kind: 'other'; text?: string; powers?: string[]; channels?: string[]; products?: string[] }
    )[];
    company?: boolean;
  }[];
  limit?: number;
};

export type CompanyRules = {
  document: string;
  name: string | null;
  input: QuorumInput;
  people: { id: string; name: string }[];
};

export type Domains = {
  platforms: { key: string; name: string }[];
  signatureMethods: { key: string; name: string }[];
  powers: { key: string; name: string }[];
};

export type FeedbackPage = {
  items: {
    id: string;
    at: string;
    by: string;
    name: string | null;
    page: string;
    about: string | null;
    helpful: boolean;
    text: string;
  }[];
  next: string | null;
};

export type FeedbackKept = { id: string };

export type Feedback = { page: string; about?: string | null; helpful: boolean; text?: string };

export type WaitingReview = {
  orderKey: string;
  areaId: string;
  contractId: string | null;
  state:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  status: 'draft' | 'processing' | 'completed' | 'failed';
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  waiting: { reason: 'waiting_partner' | 'needs_review'; partner: string | null } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents: number | null;
  requester:
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null };
  guarantors: (
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null }
  )[];
  furtherActs?: { power: string; party: string }[];
  securesOwnDebt?: boolean;
  createdAt: string;
  decideBy: string;
  decidedAt: string | null;
  archivedAt: string | null;
  signingState: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked' | null;
  outdated: boolean;
  hold: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable' | null;
  contradicted: boolean;
  combinations: number | null;
  progress: SigningProgress | null;
  createdBy: { id: string; name: string | null };
  updatedAt: string;
  doubts: { reservations: number; rules: number };
  owner: { id: string; name: string | null } | null;
};

export type WaitingReviews = { items: WaitingReview[]; total: number };

export type ReviewPreview = {
  settlements: (
    | {
        kind: 'reservation';
        party: number;
        furtherAct?: number;
        person: string;
        group?: string;
        reservation: number;
        outcome: 'applies' | 'does_not_apply';
      }
    | {
        kind: 'rule';
        party: number;
        furtherAct?: number;
        rule: string;
        outcome: 'applies' | 'does_not_apply';
        alternatives?: {
          id: string;
          requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
          counting?: 'distinct' | 'cumulative';
          mandatory?: string[];
          notTogether?: [string, string][];
          excludesRequester?: boolean;
        }[];
      }
    | { kind: 'fact'; party: number; furtherAct?: number; fact: string; outcome: 'holds' | 'does_not_hold' }
    | {
        kind: 'term';
        party: number;
        furtherAct?: number;
        person: string;
        group: string;
        outcome: 'renewed' | 'ended';
      }
    | {
        kind: 'relative';
        party: number;
        furtherAct?: number;
        person: string;
        reservation: number;
        cpf?: string;
        name: string;
        email: string;
        phone?: string;
      }
  )[];
};

export type CheckedOrders = {
  items: {
    violations: { pointer: string; message: string; code?: string; params?: Record<string, unknown> }[];
    problem: string | null;
    simulation: {
      verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
      failureReason:
        | 'no_representatives'
        | 'all_reserved'
        | 'no_channel_access'
        | 'no_grouping'
        | 'forbidden'
        | 'no_rule'
        | 'signers_not_enough'
        | 'person_unknown'
        | 'person_deceased'
        | 'person_incapable'
        | 'area_closed'
        | 'outside_area_limits'
        | 'undetermined'
        | 'abandoned'
        | 'cancelada'
        | null;
      presentation: OrderPresentation;
      waiting: {
        reason: 'waiting_partner' | 'needs_review';
        partner: string | null;
        cause?: 'unconfirmed_mandate';
        rejectedOperation?: string;
      } | null;
      combinations: number | null;
      requester:
        | { type: 'company'; document: string; name: string | null }
        | { type: 'person'; document: string; name: string | null };
      remedy: string[];
    } | null;
  }[];
};

export type NewOrders = {
  orders: {
    areaId: string;
    contractId?: string | null;
    contract?: { sha256: string; length: number } | null;
    platform: string;
    signatureMethod: string;
    power: string;
    amountCents?: number | null;
    openAmount?: boolean | null;
    requester: { type: 'company'; document: string } | { type: 'person'; document: string };
    requestedBy?: string | null;
    guarantors?: ({ type: 'company'; document: string } | { type: 'person'; document: string })[] | null;
    guarantorDetails?:
      | {
          document: string;
          name?: string | null;
          birthDate?: string | null;
          email?: string | null;
          maritalStatus?:
            | 'unmarried'
            | 'married'
            | 'married_separate_property'
            | 'single'
            | 'separated'
            | 'divorced'
            | 'widowed'
            | null;
          spouse?: { document: string; name: string; email: string } | null;
          spouseSigns?: boolean | null;
        }[]
      | null;
    furtherActs?: { power: string; party?: string | null }[] | null;
    securesOwnDebt?: boolean | null;
    representatives?:
      | {
          document: string;
          name: string;
          email?: string | null;
          phone?: string | null;
          party?: string | null;
        }[]
      | null;
    signing?:
      | {
          party?: string | null;
          groups: Record<string, unknown>[];
          rules: Record<string, unknown>[];
          version?: 2 | null;
          facts?: Record<string, unknown>[] | null;
          people?:
            | {
                id: string;
                name?: string | null;
                company?: boolean | null;
                reservations?: Record<string, unknown>[] | null;
              }[]
            | null;
        }[]
      | null;
    signers?: string[] | null;
    signingDeadline?: string | null;
    callbackUrl?: string | null;
    signingUrl?: string | null;
    metadata?: Record<string, unknown> | null;
  }[];
};

export type PlacedOrders = { items: { orderKey: string; replayed: boolean }[] };

export type OrderSheet = {
  failure: {
    code:
      | 'unreadable'
      | 'unsupported-format'
      | 'damaged'
      | 'encoding'
      | 'too-large'
      | 'no-sheet'
      | 'header'
      | 'extra-cells'
      | 'missing-cells'
      | 'quotes'
      | 'ambiguous'
      | 'value';
    line: number | null;
    message: string;
  } | null;
  sheet: string | null;
  sheets: { name: string; hidden: boolean }[];
  encoding: string | null;
  separator: string | null;
  headerLine: number | null;
  skipped: {
    reason: 'title' | 'units' | 'repeated-header' | 'total' | 'footer' | 'hidden' | 'stray';
    count: number;
    lines: number[];
  }[];
  titles: string[];
  columns: {
    cnpj: number | null;
    cpf: number | null;
    document: number | null;
    amount: number | null;
    contractId: number | null;
    act: number | null;
  };
  rows: {
    line: number;
    document: string;
    documentType: 'company' | 'person' | null;
    amount: string;
    contractId: string;
    act: string;
    problems: {
      document?: 'shortened' | 'ambiguous' | 'no-column' | 'cell-error' | 'not-an-amount' | 'misaligned';
      amount?: 'shortened' | 'ambiguous' | 'no-column' | 'cell-error' | 'not-an-amount' | 'misaligned';
      contractId?: 'shortened' | 'ambiguous' | 'no-column' | 'cell-error' | 'not-an-amount' | 'misaligned';
    };
  }[];
  moreRows: number;
};

export type OrderSheetRequest = {
  content: string;
  sheet?: string;
  headerLine?: number;
  separator?: ';' | ',' | '	' | '|';
  encoding?: 'utf-8' | 'utf-16le' | 'windows-1252' | 'cp850' | 'macintosh';
  hiddenRows?: boolean;
  columns?: {
    cnpj: number | null;
    cpf: number | null;
    document: number | null;
    amount: number | null;
    contractId: number | null;
    act: number | null;
  };
};

export type DecisionConfirmation = {
  orderKey: string;
  verdict: 'quorum' | 'no_quorum' | 'undetermined';
  decidedAt: string;
  stableUntil: string | null;
  keyId: string;
  signingState: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked' | null;
  superseded: boolean;
  hold: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable' | null;
  contradicted: boolean;
  signable: boolean;
};

export type Signer = {
  id: string;
  document: string;
  name: string | null;
  reasons: PersonReason[];
  reserved: boolean;
  enabled: boolean;
  signer: boolean;
};

export type QuorumDecided = {
  type: 'envelope.quorum_decided';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  platform?: string;
  signatureMethod?: string;
  contract?: { sha256: string; length: number };
  verdict: 'quorum' | 'no_quorum';
  signingState?: 'awaiting_signatures' | 'not_tracked';
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  reasons: (
    | 'forbidden'
    | 'source_unavailable'
    | 'unread_restriction'
    | 'facts_missing'
    | 'uncertain_people'
    | 'unread_rule'
    | 'no_rule'
    | 'not_enough_people'
    | 'too_complex'
  )[];
  parties: {
    role: 'requester' | 'guarantor';
    type: 'company' | 'person';
    document: string;
    verdict: 'quorum' | 'no_quorum' | 'undetermined';
    failureReason:
      | 'no_representatives'
      | 'all_reserved'
      | 'no_channel_access'
      | 'no_grouping'
      | 'forbidden'
      | 'no_rule'
      | 'signers_not_enough'
      | 'person_unknown'
      | 'person_deceased'
      | 'person_incapable'
      | 'area_closed'
      | 'outside_area_limits'
      | 'undetermined'
      | 'abandoned'
      | 'cancelada'
      | null;
    reasons: (
      | 'forbidden'
      | 'source_unavailable'
      | 'unread_restriction'
      | 'facts_missing'
      | 'uncertain_people'
      | 'unread_rule'
      | 'no_rule'
      | 'not_enough_people'
      | 'too_complex'
    )[];
    people: Signer[];
    declined?: string[];
    combinations: string[][];
    combinationsTotal: number;
    certificate?: string | null;
    acts?: {
      power: string;
      furtherAct?: number;
      verdict: 'quorum' | 'no_quorum' | 'undetermined';
      failureReason:
        | 'no_representatives'
        | 'all_reserved'
        | 'no_channel_access'
        | 'no_grouping'
        | 'forbidden'
        | 'no_rule'
        | 'signers_not_enough'
        | 'person_unknown'
        | 'person_deceased'
        | 'person_incapable'
        | 'area_closed'
        | 'outside_area_limits'
        | 'undetermined'
        | 'abandoned'
        | 'cancelada'
        | null;
      certificate: string | null;
    }[];
  }[];
  certificate: string | null;
  decidedAt: string;
};

export type OrderEnded = {
  type: 'envelope.cancelled' | 'envelope.failed';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada';
  endedAt: string;
};

export type QuorumExpiring = {
  type: 'quorum.expiring';
  id: string;
  areaId: string;
  case: string;
  outlook: 'lost' | 'none';
  at: string;
  regainedAt: string | null;
  verdict: 'no_quorum' | 'undetermined';
  reasons: (
    | 'forbidden'
    | 'source_unavailable'
    | 'unread_restriction'
    | 'facts_missing'
    | 'uncertain_people'
    | 'unread_rule'
    | 'no_rule'
    | 'not_enough_people'
    | 'too_complex'
  )[];
  causes: { kind: string }[];
  nearest: Record<string, unknown> | null;
};

export type OrderRedecided = {
  type: 'envelope.redecided';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  platform?: string;
  signatureMethod?: string;
  contract?: { sha256: string; length: number };
  verdict: 'quorum' | 'no_quorum';
  signingState?: 'awaiting_signatures' | 'not_tracked';
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  reasons: (
    | 'forbidden'
    | 'source_unavailable'
    | 'unread_restriction'
    | 'facts_missing'
    | 'uncertain_people'
    | 'unread_rule'
    | 'no_rule'
    | 'not_enough_people'
    | 'too_complex'
  )[];
  parties: {
    role: 'requester' | 'guarantor';
    type: 'company' | 'person';
    document: string;
    verdict: 'quorum' | 'no_quorum' | 'undetermined';
    failureReason:
      | 'no_representatives'
      | 'all_reserved'
      | 'no_channel_access'
      | 'no_grouping'
      | 'forbidden'
      | 'no_rule'
      | 'signers_not_enough'
      | 'person_unknown'
      | 'person_deceased'
      | 'person_incapable'
      | 'area_closed'
      | 'outside_area_limits'
      | 'undetermined'
      | 'abandoned'
      | 'cancelada'
      | null;
    reasons: (
      | 'forbidden'
      | 'source_unavailable'
      | 'unread_restriction'
      | 'facts_missing'
      | 'uncertain_people'
      | 'unread_rule'
      | 'no_rule'
      | 'not_enough_people'
      | 'too_complex'
    )[];
    people: Signer[];
    declined?: string[];
    combinations: string[][];
    combinationsTotal: number;
    certificate?: string | null;
    acts?: {
      power: string;
      furtherAct?: number;
      verdict: 'quorum' | 'no_quorum' | 'undetermined';
      failureReason:
        | 'no_representatives'
        | 'all_reserved'
        | 'no_channel_access'
        | 'no_grouping'
        | 'forbidden'
        | 'no_rule'
        | 'signers_not_enough'
        | 'person_unknown'
        | 'person_deceased'
        | 'person_incapable'
        | 'area_closed'
        | 'outside_area_limits'
        | 'undetermined'
        | 'abandoned'
        | 'cancelada'
        | null;
      certificate: string | null;
    }[];
  }[];
  certificate: string | null;
  decidedAt: string;
};

export type OrderSigned = {
  type: 'envelope.signed';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  endedAt: string;
  signingState: 'signed';
  signatures: { person: string; document: string; signedAt: string }[];
};

export type OrderWithdrawn = {
  type: 'envelope.withdrawn';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  endedAt: string;
  signingState: 'withdrawn';
  cause: 'requested' | 'not_signed' | 'quorum_lost';
  reason: string | null;
};

export type OrderExpired = {
  type: 'envelope.expired';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  endedAt: string;
  signingState: 'expired';
};

export type OrderHeld = {
  type: 'envelope.held';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  signingState: 'awaiting_signatures';
  reason: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable';
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  heldAt: string;
};

export type OrderContradicted = {
  type: 'envelope.contradicted';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  signingState: 'signed';
  contradictedAt: string | null;
};

export type OrderPartiallySigned = {
  type: 'envelope.partially_signed';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  signingState: 'awaiting_signatures';
  signatures: { person: string; document: string; signedAt: string }[];
  missing: { party: number; anyOf: string[][] }[];
};

export type OrderSignaturesChanged = {
  type: 'envelope.signatures_changed';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  signingState: 'signed';
  signatures: { person: string; document: string; signedAt: string }[];
};

export type OrderOutdated = {
  type: 'envelope.outdated';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  signingState: 'awaiting_signatures';
  outdatedAt: string;
};

export type OrderExtended = {
  type: 'envelope.extended';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  signingState: 'awaiting_signatures';
  previousDeadline: string;
  deadline: string;
};

export type CreditDecided = {
  type: 'credit.decided' | 'credit.reviewed';
  id: string;
  areaId: string;
  at: string;
  decisionId: string;
  applicationId: string;
};

export type ModelChanged = {
  type: 'model.trained' | 'model.promoted' | 'model.alert';
  id: string;
  areaId: string;
  at: string;
  model: string;
  version: number;
};

export type OrderWaiting = {
  type: 'envelope.needs_review' | 'envelope.deciding';
  id: string;
  orderKey: string;
  areaId: string;
  contractId?: string | null;
  metadata?: Record<string, unknown>;
  power?: string;
  amountCents?: number | null;
  state?:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  updatedAt?: string;
  decideBy: string;
};

export type Message =
  | QuorumDecided
  | OrderEnded
  | QuorumExpiring
  | OrderRedecided
  | OrderSigned
  | OrderWithdrawn
  | OrderExpired
  | OrderHeld
  | OrderContradicted
  | OrderPartiallySigned
  | OrderSignaturesChanged
  | OrderOutdated
  | OrderExtended
  | CreditDecided
  | ModelChanged
  | OrderWaiting;

export type MessagePage = { messages: Message[]; next: string };

export type AuditPage = {
  items: {
    at: string;
    by: string;
    name: string | null;
    action: string;
    resource: string;
    areaId: string | null;
    order: { contractId: string | null; company: string | null } | null;
    company: { cnpj: string; name: string } | null;
    requestId: string | null;
    detail: Record<string, unknown>;
    sealed: boolean;
  }[];
  next: string | null;
  partial: boolean;
  sealedAt: string | null;
  notRecorded?: string[];
};

export type BackupSummary = {
  checkedAt: string;
  store: string;
  problem: string | null;
  newestBackup: { id: string; finishedAt: string; bytes: number } | null;
  restorable: { from: string; to: string } | null;
  gaps: { from: string; to: string }[];
  lastDrill: {
    runId: string;
    at: string;
    passed: boolean;
    problem: string | null;
    backup: string | null;
    recoveryPoint: string | null;
    recoverySeconds: number | null;
    rows: number | null;
  } | null;
  otherSystems: { system: string; version: string; backups: number; newestAt: string }[];
};

export type AlertAction = {
  id: string;
  action: string;
  target: string;
  state: 'planned' | 'done' | 'refused' | 'failed';
  result: string | null;
  at: string;
  endsAt: string | null;
  undoneBy: string | null;
};

export type Alert = {
  id: string;
  name: string;
  type: 'infrastructure' | 'application' | 'security' | 'business';
  severity: 'critical' | 'warning' | 'info';
  state: 'firing' | 'resolved';
  summary: string;
  description: string | null;
  runbook: string | null;
  labels: Record<string, string>;
  areaId: string | null;
  since: string;
  resolvedAt: string | null;
  acknowledged: { by: string; name: string | null; at: string } | null;
  silenced: boolean;
  silenceIds: string[];
  told: { receiver: string; name: string; channel: string; at: string; state: 'pending' | 'sent' | 'dead' }[];
  actions: AlertAction[];
};

export type AlertPage = { items: Alert[]; next: string | null };

export type AlertsTaken = { taken: number };

export type AlertmanagerMessage = {
  version: '4';
  alerts: {
    status: 'firing' | 'resolved';
    labels: {
      alertname: string;
      type?: 'infrastructure' | 'application' | 'security' | 'business';
      severity?: 'critical' | 'warning' | 'info';
    };
    annotations?: Record<string, string>;
    startsAt: string;
  }[];
};

export type Silence = {
  id: string;
  match: Record<string, string | string[]>;
  reason: string;
  by: string;
  from: string;
  until: string;
  warnings?: string[];
};

export type SilenceList = { items: Silence[] };

export type NewSilence = { match: Record<string, string | string[]>; hours: number; reason: string };

export type Operations = {
  at: string;
  onCall: { receiver: string; name: string }[];
  alerts: Alert[];
  silences: {
    id: string;
    match: Record<string, string | string[]>;
    reason: string;
    by: string;
    from: string;
    until: string;
    name: string | null;
  }[];
  partners: {
    partner: string;
    state: 'answers' | 'unstable' | 'away';
    slowestMs: number | null;
    failureRate: number | null;
    ordersWaiting: number;
  }[];
  queues: {
    queue: string;
    waiting: number;
    deferred: number;
    active: number;
    dead: number;
    failures: { error: string; lastAt: string }[];
  }[];
  sources: {
    kind: string;
    source: string;
    days: { day: string; state: 'done' | 'planned' | 'running' | 'retrying' | 'hole'; rows: number | null }[];
  }[];
};

export type Redrive = { queue: string; moved: number };

export type ConsorcioPlans = {
  items: {
    grupo: string;
    segmento: string;
    bem: string;
    credito: string;
    prazo: number;
    parcela: string;
    taxaAdministracao: string;
    fundoReserva: string;
    seguroMensal: string;
    indice: string;
    vagas: number;
  }[];
};

export type ConsorcioSimulation = {
  grupo: string;
  segmento: string;
  bem: string;
  credito: string;
  prazo: number;
  parcela: {
    fundoComum: string;
    taxaAdministracao: string;
    fundoReserva: string;
    seguro: string;
    total: string;
  };
  ultimaParcela: {
    fundoComum: string;
    taxaAdministracao: string;
    fundoReserva: string;
    seguro: string;
    total: string;
  };
  totalPago: string;
  custoPercentual: string;
  reajuste: {
    indice: string;
    anual: string;
    semHistorico?: boolean;
    parcelas: { mes: number; credito: string; parcela: string }[];
    totalPago: string;
    lance?: {
      mes: number;
      valor: string;
      recursosProprios: string;
      embutido: string;
      creditoLiquido: string;
      reduzindoPrazo: {
        parcelasQuitadas: number;
        parcelasRestantes: number;
        parcela: string;
        ultimaParcela: string;
      };
      reduzindoParcela: {
        parcelasQuitadas: number;
        parcelasRestantes: number;
        parcela: string;
        ultimaParcela: string;
      };
    };
    comLance?: {
      reduzindoPrazo: { parcelas: { mes: number; parcela: string }[]; meses: number; totalPago: string };
      reduzindoParcela: { parcelas: { mes: number; parcela: string }[]; meses: number; totalPago: string };
    };
  };
  parcelaReduzida?: {
    percentual: string;
    mes: number;
    depois: {
      fundoComum: string;
      taxaAdministracao: string;
      fundoReserva: string;
      seguro: string;
      total: string;
    };
  };
  lance?: {
    mes: number;
    valor: string;
    recursosProprios: string;
    embutido: string;
    creditoLiquido: string;
    reduzindoPrazo: {
      parcelasQuitadas: number;
      parcelasRestantes: number;
      parcela: string;
      ultimaParcela: string;
    };
    reduzindoParcela: {
      parcelasQuitadas: number;
      parcelasRestantes: number;
      parcela: string;
      ultimaParcela: string;
    };
  };
};

export type NewConsorcioSimulation = {
  segmento?: string;
  grupo?: string;
  credito?: string;
  parcela?: string;
  prazo?: number;
  reajusteAnual?: string;
  lance?: { recursosProprios?: string; embutido?: string; mes?: number };
  parcelaReduzida?: { percentual: string; mes?: number };
};

export type ConsorcioQuota = {
  grupo: string;
  cota: number;
  versao: number;
  consorciado: { nome: string; documento: string };
  credito: string;
  contemplacao: { assembleia: number; em: string; forma: 'sorteio' | 'lance'; lance: string | null } | null;
  pago: { parcelas: number; percentual: string; valor: string; seguro: string };
  devido: { parcelas: number; percentual: string; valor: string };
  emAtraso: { parcelas: number; valor: string };
  proximaParcela: { numero: number; vencimento: string; valor: string } | null;
};

export type RunSummary = {
  runId: string;
  kind: 'pipeline' | 'load' | 'consolidate' | 'archive' | 'transform';
  name: string;
  source: string;
  window?: { from: string; to: string };
  state: 'running' | 'done' | 'failed' | 'cancelled' | 'rolled_back';
  trigger: 'schedule' | 'terminal' | 'api' | 'retry';
  startedBy: string;
  startedAt: string;
  finishedAt: string | null;
  rows: number | null;
  quarantined: number;
  error: string | null;
};

export type DataFlow = {
  kind: 'pipeline' | 'load' | 'consolidate' | 'archive' | 'transform' | 'stream';
  name: string;
  about: string | null;
  table: string;
  problems: ('failed' | 'stale' | 'missing_windows' | 'checks' | 'quarantine')[];
  lastRun: RunSummary | null;
  succeededAt: string | null;
  freshness: {
    ageHours: number | null;
    targetHours: number | null;
    isLate: boolean;
    staleTables: string[];
  } | null;
  failingChecks: {
    name: string;
    outcome: string;
    severity: 'critical' | 'warning' | 'info';
    failingRows: number;
    figure: string | null;
  }[];
  isRemoved?: boolean;
  behind?: string[];
  missingWindows: number;
  quarantine: { table: string; entries: number; newestAt: string } | null;
};

export type DataFlowList = { items: DataFlow[] };

export type QuarantinePage = {
  reasons: { reason: string; entries: number }[];
  mayReadContent: boolean;
  items: {
    id: string;
    reason: string;
    column: string | null;
    columnType: string | null;
    origin: string;
    position: string;
    runId: string | null;
    quarantinedAt: string;
    message: string | null;
    content: string | null;
  }[];
};

export type RunPage = { items: RunSummary[]; next: string | null };

export type Run = {
  runId: string;
  kind: 'pipeline' | 'load' | 'consolidate' | 'archive' | 'transform';
  name: string;
  source: string;
  window?: { from: string; to: string };
  state: 'running' | 'done' | 'failed' | 'cancelled' | 'rolled_back';
  trigger: 'schedule' | 'terminal' | 'api' | 'retry';
  startedBy: string;
  startedAt: string;
  finishedAt: string | null;
  rows: number | null;
  quarantined: number;
  error: string | null;
  counts: Record<string, number>;
  progress: { done: number; total?: number; unit: string } | null;
  retry: 'possible' | 'not_failed' | 'no_input' | 'would_overwrite';
};

export type RunRetry = { runId: string };

export type LineageNode = {
  id: string;
  kind: 'source' | 'table' | 'publication';
  name: string;
  source?: 'http' | 'stream' | 'custom' | 'files' | 'load';
  flow: {
    kind: 'pipeline' | 'load' | 'consolidate' | 'archive' | 'transform' | 'stream';
    name: string;
  } | null;
  reads: string[];
  state: 'stored' | 'missing' | 'unreadable' | 'failed';
  updatedAt: string | null;
  mayQuery: boolean;
};

export type Lineage = { items: LineageNode[] };

export type OrderFigures = {
  orders: number;
  quorum: number;
  noQuorum: number;
  onHold: number;
  undecided: number;
  ended: number;
  quorumShare: number | null;
};

export type OrderGroup = {
  key: string;
  name: string;
  orders: number;
  quorum: number;
  noQuorum: number;
  onHold: number;
  undecided: number;
  ended: number;
  quorumShare: number | null;
};

export type OrdersInsight = {
  from: string;
  to: string;
  total: OrderFigures;
  previous: OrderFigures;
  byDay: OrderGroup[];
  byArea: OrderGroup[];
  byPlatform: OrderGroup[];
  byMethod: OrderGroup[];
  reasons: { reason: string; orders: number }[];
};

export type SigningTotals = {
  orders: number;
  amountCents: number;
  signed: number;
  signedCents: number;
  withdrawn: number;
  expired: number;
  refused: number;
  quorum?: number;
  notTracked: number;
  medianMs: number | null;
  p90Ms: number | null;
};

export type AmountGroup = {
  key: string;
  orders: number;
  amountCents: number;
  signed: number;
  signedCents: number;
  withdrawn: number;
  expired: number;
  refused: number;
  quorum?: number;
  notTracked: number;
};

export type SigningInsight = {
  from: string;
  to: string;
  total: SigningTotals;
  previous: SigningTotals;
  isPreviousComplete: boolean;
  byArea: AmountGroup[];
  byPlatform: AmountGroup[];
  byMethod: AmountGroup[];
  backlog: {
    stage: 'awaiting_signatures' | 'needs_review' | 'waiting_partner';
    orders: number;
    amountCents: number;
    oldestAt: string;
    olderThanWeek: number;
    onHold: number;
  }[];
  inReview?: {
    stage: 'awaiting_signatures' | 'needs_review' | 'waiting_partner';
    orders: number;
    amountCents: number;
    oldestAt: string;
    olderThanWeek: number;
    onHold: number;
  };
  expiredTerms: { reason: string; orders: number }[];
};

export type PartnersInsight = {
  from: string;
  to: string;
  costCents: number | null;
  costPerOrderCents: number | null;
  items: {
    partner: string;
    calls: number;
    failures: number;
    medianMs: number | null;
    p95Ms: number | null;
    costCents: number | null;
    flows: { flow: string; calls: number; costCents: number | null }[];
  }[];
};

export type StagesInsight = {
  from: string;
  to: string;
  decision: { count: number; medianMs: number | null; p95Ms: number | null };
  items: {
    stage: 'processing' | 'waiting_partner' | 'needs_review';
    partner: string | null;
    count: number;
    totalMs: number;
    medianMs: number | null;
    p95Ms: number | null;
  }[];
};

export type AdoptionInsight = {
  from: string;
  to: string;
  items: {
    areaId: string;
    name: string;
    firstDay: string;
    lastDay: string;
    activeDays: number;
    orders: number;
    previousOrders: number;
    platforms: number;
    methods: number;
  }[];
};

export type SavedSummary = {
  id: string;
  name: string;
  about: string;
  sharedWith: string | null;
  owner: string;
  isOwn: boolean;
  changedAt: string;
  version: string;
  redactedAt?: string;
};

export type SavedList = { items: SavedSummary[] };

export type SavedQuery = {
  name: string;
  about: string;
  sql: string;
  parameters: {
    name: string;
    type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
    value: string | null;
  }[];
  timeZone: string;
  chart: {
    axis: string;
    value?: string;
    split?: string;
    type?: 'line' | 'columns' | 'bars';
    units?: Record<string, 'reais' | 'percent' | 'fraction'>;
  } | null;
  id: string;
  sharedWith: string | null;
  owner: string;
  isOwn: boolean;
  changedAt: string;
  version: string;
  redactedAt?: string;
  hiddenDefaults?: string[];
  dashboards: { id: string; name: string; sharedWith: string | null }[];
};

export type NewSavedQuery = {
  name: string;
  about?: string;
  sql: string;
  parameters?: {
    name: string;
    type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
    value?: string | null;
  }[];
  timeZone?: string;
  chart?: {
    axis: string;
    value?: string;
    split?: string;
    type?: 'line' | 'columns' | 'bars';
    units?: Record<string, 'reais' | 'percent' | 'fraction'>;
  } | null;
  sharedWith?: string | null;
};

export type EditedSavedQuery = {
  name: string;
  about?: string;
  sql: string;
  parameters?: {
    name: string;
    type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
    value?: string | null;
  }[];
  timeZone?: string;
  chart?: {
    axis: string;
    value?: string;
    split?: string;
    type?: 'line' | 'columns' | 'bars';
    units?: Record<string, 'reais' | 'percent' | 'fraction'>;
  } | null;
  sharedWith?: string | null;
  basedOn?: string;
};

export type Dashboard = {
  id: string;
  name: string;
  about: string;
  sharedWith: string | null;
  owner: string;
  isOwn: boolean;
  changedAt: string;
  version: string;
  redactedAt?: string;
  panels: { query: string; show: 'figure' | 'chart' | 'table' }[];
  queries: SavedQuery[];
  filters: {
    name: string;
    type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
    value: string | null;
  }[];
};

export type NewDashboard = {
  name: string;
  about?: string;
  panels?: { query: string; show: 'figure' | 'chart' | 'table' }[];
  sharedWith?: string | null;
};

export type EditedDashboard = {
  name: string;
  about?: string;
  panels?: { query: string; show: 'figure' | 'chart' | 'table' }[];
  sharedWith?: string | null;
  basedOn?: string;
};

export type DashboardFile = { yaml: string };

export type ListedTable = {
  table: string;
  kind: 'table' | 'view';
  about: string;
  source: string;
  readers: 'everyone' | 'own_areas' | 'administrators';
  rows: number | null;
  files: number | null;
  bytes: number | null;
  changed: string | null;
  snapshots: number | null;
  matches?: { name: string; about: string }[];
};

export type TablePage = { items: ListedTable[] };

export type LakeTable = {
  table: string;
  kind: 'table' | 'view';
  about: string;
  source: string;
  readers: 'everyone' | 'own_areas' | 'administrators';
  rows: number | null;
  files: number | null;
  bytes: number | null;
  changed: string | null;
  readerAreas?: string[];
  areaColumn?: string;
  purposes: string[];
  partitionBy: string[];
  columns: {
    name: string;
    type: string;
    about: string;
    shown: 'clear' | 'masked' | 'hidden';
    pseudonym?: string;
  }[];
  versions: {
    id: string;
    at: string;
    operation: string;
    rows: number | null;
    addedRows: number;
    addedFiles: number;
    removedFiles: number;
  }[];
};

export type QueryNotice =
  | { code: 'masked_column'; table: string; column: string; pseudonym: string | null; message: string }
  | { code: 'not_a_pseudonym'; column: string; message: string }
  | { code: 'null_pseudonym'; column: string; message: string }
  | { code: 'ambiguous_number' | 'ambiguous_date'; literal: string; readAs: string; message: string }
  | { code: 'hidden_default'; parameter: string; message: string };

export type LakeAnswer = {
  columns: { name: string; type: string }[];
  rows: unknown[][];
  truncated: boolean;
  elapsedMs: number;
  timeZone: string;
  notices?: QueryNotice[];
  hiddenColumns?: number[];
};

export type LakeQuery = {
  sql: string;
  maxRows?: number;
  parameters?: {
    name: string;
    type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
    value?: string | null;
  }[];
  timeZone?: string;
};

export type DataAccess = {
  table: string;
  purpose: string;
  reason: string;
  until: string;
  id: string;
  clientId: string;
  subject: string;
  status: 'requested' | 'granted' | 'refused' | 'ended';
  requestedAt: string;
  decidedBy: string | null;
};

export type DataAccessList = { items: DataAccess[] };

export type NewDataAccess = { table: string; purpose: string; reason: string; until: string };

export type Receivers = {
  items: {
    channel: 'webhook' | 'sqs';
    target: string;
    areaId: string | null;
    pending: number;
    dead: number;
    deliveredAt: string | null;
  }[];
};

export type Deliveries = {
  items: {
    messageId: string;
    channel: 'webhook' | 'sqs';
    target: string;
    orderKey: string;
    areaId: string | null;
    type: string;
    state: 'pending' | 'delivered' | 'dead';
    attempts: number;
    lastError: string | null;
    nextAttemptAt?: string;
    createdAt: string;
    deliveredAt: string | null;
  }[];
  next: string | null;
};

export type Resent = { deliveries: number };

export type Resend = { target: string; messageId?: string };

export type WebhookTest = { arrived: boolean; milliseconds: number; error: string | null };

export type TestedReceiver = { target: string };

export type MandateInstrument = {
  id: string;
  kind: 'contrato_social' | 'estatuto' | 'ata' | 'procuracao' | 'substabelecimento' | 'outro';
  title?: string;
  issued?: string;
  from?: string;
  until?: string;
  registry?: string;
  document?: string;
  replaces?: string[];
  replacesRules?: string[];
  delegatedFrom?: string;
  grantedBy?: string[];
  powers?: string[];
  upTo?: string;
  grantorsConfirmed?: boolean;
  withoutReserve?: boolean;
  formerHolders?: { role: string; title?: string }[];
  maxAttorneyMonths?: number;
  capital?: number;
  adJudicia?: boolean;
  revokedAt?: string;
};

export type MandateRepresentative = {
  cpf?: string;
  cnpj?: string;
  name: string;
  email?: string;
  phone?: string;
  role: string;
  title?: string;
  from?: string;
  until?: string;
  afterTerm?: 'stays' | 'unconfirmed';
  afterTermUntil?: string;
  weight?: number;
  onlyConsents?: boolean;
  delegatedBy?: { cpf: string; role?: string };
  upTo?: string;
  limits?: {
    per: 'act' | 'day' | 'week' | 'month' | 'quarter' | 'half_year' | 'year';
    upTo: string;
    powers?: string[];
    channels?: string[];
    products?: string[];
  }[];
  suspended?: boolean | string[];
  reservations?: string[];
  access?: boolean;
  revokedAt?: string;
  instrument?: string;
  clause?: string;
  text?: string;
  document?: string;
};

export type MandateRule = {
  id?: string;
  power: '*' | string | string[];
  exceptPowers?: string[];
  above?: string;
  upTo?: string;
  from?: string;
  until?: string;
  channels?: string[];
  products?: string[];
  for?: string;
  allow?: (
    | {
        roles?: Record<
          string,
          number | 'all' | 'majority' | { weight: number | 'all' | 'majority' | string }
        >;
        mandatory?: string[];
        mandatoryCounts?: boolean;
        notTogether?: string[][];
        excludesRequester?: boolean;
        counting?: 'distinct' | 'cumulative';
        needs?: string[];
      }
    | Record<string, number | 'all' | 'majority' | { weight: number | 'all' | 'majority' | string }>
  )[];
  require?: (
    | {
        roles?: Record<
          string,
          number | 'all' | 'majority' | { weight: number | 'all' | 'majority' | string }
        >;
        mandatory?: string[];
        mandatoryCounts?: boolean;
        notTogether?: string[][];
        excludesRequester?: boolean;
        counting?: 'distinct' | 'cumulative';
        needs?: string[];
      }
    | Record<string, number | 'all' | 'majority' | { weight: number | 'all' | 'majority' | string }>
  )[];
  delegable?: boolean;
  signers?: (
    | {
        roles?: Record<string, number | 'all' | 'majority' | { weight: number | 'all' | 'majority' }>;
        mandatory?: string[];
        mandatoryCounts?: boolean;
        notTogether?: string[][];
        excludesRequester?: boolean;
        counting?: 'distinct' | 'cumulative';
        needs?: string[];
      }
    | Record<string, number | 'all' | 'majority' | { weight: number | 'all' | 'majority' }>
  )[];
  needs?: string[];
  prevails?: boolean;
  holdersOnly?: boolean;
  template?: string;
  with?: Record<string, string | number | string[]>;
  forbid?: boolean;
  unless?: string[];
  binds?: 'holders' | 'company';
  review?: boolean;
  addsSigners?: boolean;
  instrument?: string;
  clause?: string;
  text?: string;
  document?: string;
};

export type MandatePerson = {
  cpf: string;
  name: string;
  email?: string;
  phone?: string;
  born?: string;
  deceased?: boolean;
  diedOn?: string;
  emancipated?: boolean;
  capacity?: 'full' | 'assisted' | 'represented';
  assistants?: string[];
  maritalStatus?:
    | 'single'
    | 'married'
    | 'separated'
    | 'divorced'
    | 'widowed'
    | 'unmarried'
    | 'married_separate_property';
  separateProperty?: boolean;
  spouse?: string;
  instruments?: MandateInstrument[];
  people?: MandateRepresentative[];
  rules?: MandateRule[];
  documents?: string[];
};

export type MandateApproval = {
  fact: string;
  holds?: boolean;
  upTo?: string;
  perOrder?: boolean;
  from?: string;
  until?: string;
  powers?: string[];
  contract?: string;
  instrument?: string;
  clause?: string;
  text?: string;
  document?: string;
};

export type MandateCompany = {
  cnpj: string;
  name: string;
  active?: boolean;
  instruments?: MandateInstrument[];
  people?: MandateRepresentative[];
  rules?: MandateRule[];
  facts?: Record<string, string>;
  approvals?: MandateApproval[];
  confirmedReadings?: string[];
  documents?: string[];
};

export type MandateEntryState = {
  state: 'not_started' | 'in_force' | 'extended' | 'unconfirmed' | 'expired' | 'revoked';
  from: string | null;
  until: string | null;
  revokedAt: string | null;
  isDeceased?: boolean;
  doubt?: string;
};

export type SigningRow = {
  power: string | null;
  channel: string | null;
  product: string | null;
  amount: { from: number; upTo: number | null } | null;
  outcome: 'quorum' | 'needs_approval' | 'needs_review' | 'forbidden' | 'nobody';
  combinations: string[][];
  total: number;
  conditional: string[][];
  needs: string[];
  subjectTo: {
    conditions: { kind: 'fact' | 'reservation' | 'term'; text: string }[];
    combinations: string[][];
  }[];
};

export type MergedSigningRow = {
  powers: string[] | null;
  channels: string[] | null;
  products: string[] | null;
  orWithoutAmount?: boolean;
  amount: { from: number; upTo: number | null } | null;
  outcome: 'quorum' | 'needs_approval' | 'needs_review' | 'forbidden' | 'nobody';
  combinations: string[][];
  total: number;
  conditional: string[][];
  needs: string[];
  subjectTo: {
    conditions: { kind: 'fact' | 'reservation' | 'term'; text: string }[];
    combinations: string[][];
  }[];
};

export type MandateDoubt = {
  code:
    | 'acts_unnamed'
    | 'attorney_unlinked'
    | 'delegation_unlinked'
    | 'grant_unbounded'
    | 'older_rule_remains'
    | 'partner_left'
    | 'partner_removed'
    | 'product_misspelt'
    | 'role_misspelt'
    | 'seems_replaced'
    | 'stricter_allow'
    | 'term_extended'
    | 'term_still_in_force'
    | 'two_readings';
  field: string;
  message: string;
  text: string;
  confirmation: string;
  day?: string;
};

export type CompanyMandate = {
  version: number;
  day: string;
  reading: 'stored' | 'known';
  isBeforeRecord: boolean;
  record: MandateCompany;
  states: {
    people: MandateEntryState[];
    instruments: MandateEntryState[];
    rules: MandateEntryState[];
    approvals: MandateEntryState[];
  };
  names: Record<string, string>;
  signing: SigningRow[];
  mergedSigning: MergedSigningRow[];
  rulebook?: {
    permissions: { people: string[]; text: string; source: string | null }[];
    restrictions: { people: string[]; text: string; source: string | null }[];
    limits: { people: string[]; text: string; source: string | null }[];
  };
  isWhole: boolean;
  lapses: {
    day: string;
    kind: 'term' | 'rule' | 'approval';
    name: string;
    role: string | null;
    what?: string;
    losesQuorum: boolean;
  }[];
  facts: { id: string; text: string; isOnRecord: boolean }[];
  doubts?: MandateDoubt[];
  keptAnswers: {
    id: string;
    text: string | null;
    outcome: string | null;
    power: string;
    until: string;
    maxCents: number | null;
    contractId: string | null;
    reviewer: string;
    document: string | null;
  }[];
  documents: MandateDocument[];
  history: {
    version: number;
    since: string;
    author: { id: string; name: string | null } | null;
    approver: { id: string; name: string | null } | null;
    reason: string | null;
    document: string | null;
    changeId: string | null;
    isErased: boolean;
    isCorrection: boolean;
  }[];
  pendingChanges: string[];
  orders: {
    orderKey: string;
    contractId: string | null;
    power: string;
    amountCents: number | null;
    outcome: 'quorum' | 'no_quorum' | 'open' | 'closed';
    state: string;
    createdAt: string;
  }[];
};

export type MandateArea = {
  id: string;
  name: string;
  acronym?: string;
  costCenter?: string;
  active?: boolean;
  product?: string;
  platforms?: string[];
  signatureMethods?: string[];
  powers?: string[];
  declaredPowers?: string[];
  guarantorPower?: string;
  securesOwnDebt?: boolean;
  requesters?: ('company' | 'person')[];
  requiresCivilRecords?: boolean;
  amountRequired?: boolean;
  minAmount?: string;
  maxAmount?: string;
  minGuarantors?: number;
  maxGuarantors?: number;
  decisionDeadlineDays?: number;
  tracksSignatures?: boolean;
  signingDeadlineDays?: number;
  maxSigningDeadlineDays?: number;
  awaitPendingChanges?: boolean;
  draftRetentionDays?: number;
  evidenceRetentionDays?: number;
  signingUrl?: string;
  signingHosts?: string[];
  callbacks?: boolean;
  notify?: boolean;
  refusalEmail?: string;
};

export type CompanySigners = {
  outcome: 'quorum' | 'needs_approval' | 'needs_review' | 'forbidden' | 'nobody';
  combinations: string[][];
  subjectTo: {
    conditions: { kind: 'fact' | 'reservation' | 'term'; text: string }[];
    combinations: string[][];
  }[];
  isWhole: boolean;
  sources: string[];
  isOpenAmount: boolean;
  endedTerms?: { names: string[]; lastDay: string };
  powers: { key: string; name: string }[];
};

export type CompanyVersion = {
  version: number;
  since: string;
  author: { id: string; name: string | null } | null;
  approver: { id: string; name: string | null } | null;
  reason: string | null;
  document: string | null;
  changeId: string | null;
  isErased: boolean;
  isCorrection: boolean;
  differences:
    | {
        section: string | null;
        before: Record<string, unknown> | null;
        after: Record<string, unknown> | null;
      }[]
    | null;
};

export type CompanyVersionPage = { items: CompanyVersion[]; next: number | null };

export type CompanyPage = {
  items: { cnpj: string; name: string; version: number; changedAt: string }[];
  next: string | null;
};

export type MandateConversion = {
  basedOn: number;
  isNeeded: boolean;
  record: MandateCompany | null;
  differences: {
    cnpj: string;
    name: string;
    gains: string[];
    loses: string[];
    needsReview: string[];
    acts: {
      powers: string[];
      channel: string | null;
      product: string | null;
      amount: { from: number; upTo: number | null } | null;
      from?: string;
      ifApproved: boolean;
      ifReviewed?: true;
      gained: string[][];
      lost: string[][];
      needsReview: string[][];
    }[];
    isWhole: boolean;
  }[];
  unconverted: { code: string; field: string; message: string }[];
  openReadings: { code: string; field: string; message: string; text: string; confirmation: string }[];
};

export type PersonPowers = {
  name: string;
  diedOn?: string;
  companies: {
    cnpj: string;
    name: string;
    isClosed: boolean;
    terms: { role: string; paper: string | null; limits: string[]; state: MandateEntryState }[];
    acts: { act: string; amount: string; signers: string[] }[];
    isWhole: boolean;
  }[];
  isWhole: boolean;
};

export type WorkItem = {
  kind:
    | 'term'
    | 'instrument'
    | 'rule'
    | 'approval'
    | 'kept_answer'
    | 'quorum'
    | 'holding'
    | 'change'
    | 'order'
    | 'document'
    | 'unconfirmed'
    | 'clause'
    | 'reading';
  day: string;
  company: { cnpj: string; name: string | null } | null;
  ref: string;
  what: string;
  losesQuorum: boolean | null;
};

export type WorkList = {
  day: string;
  until: string;
  counts: { lapses: number; quorum: number; waiting: number };
  notAnalysed: number;
  unconfirmed: number;
  items: WorkItem[];
  next: string | null;
};

export type WorkListSubscription = {
  sendsMail: boolean;
  version: string;
  subscription: { email: string; days: number; until: string } | null;
};

export type MandatePreview = {
  kind: 'powers' | 'platforms' | 'signatureMethods' | 'areas' | 'people' | 'companies';
  key: string;
  name: string;
  basedOn: number;
  differences: {
    section: string | null;
    before: Record<string, unknown> | null;
    after: Record<string, unknown> | null;
  }[];
  comparedWith: 'stored' | 'source' | 'nothing' | 'unavailable';
  parameters: { name: string; before: unknown; after: unknown; loosens: boolean }[];
  needsOutsideApprover: boolean;
  names: Record<string, string>;
  namedPowers: string[];
  signing?: MergedSigningRow[];
  gains: string[];
  loses: string[];
  losesCosigner: string[];
  officeChanges?: { name: string; before: string[]; after: string }[];
  departures: { name: string; day: string; keeps: { role: string; until: string | null }[] }[];
  acts: {
    power: string | null;
    channel: string | null;
    product: string | null;
    amount: { from: number; upTo: number | null } | null;
    from: string | null;
    ifApproved: boolean;
    needs?: string[];
    ifReviewed?: boolean;
    gained: string[][];
    lost: string[][];
    isSample?: boolean;
  }[];
  isWhole: boolean;
  notAnalysed?: {
    acts: {
      power: string | null;
      channel: string | null;
      product: string | null;
      amount: { from: number; upTo: number | null } | null;
    }[];
    from: string | null;
    mayGain: string[];
    signing: boolean;
  };
  findings: {
    severity: 'error' | 'warning' | 'info';
    roles?: { held: string; named: string };
    products?: { written: string; alike: string };
    parameters?: string[];
    openOrders?: number;
    code:
      | 'acts_unnamed'
      | 'attorney_unlinked'
      | 'delegation_unlinked'
      | 'grant_unbounded'
      | 'older_rule_remains'
      | 'partner_left'
      | 'partner_removed'
      | 'product_misspelt'
      | 'role_misspelt'
      | 'seems_replaced'
      | 'stricter_allow'
      | 'term_extended'
      | 'term_still_in_force'
      | 'two_readings'
      | 'attorney_uncertain'
      | 'clause_binds'
      | 'delegation_forbidden'
      | 'grantors_insufficient'
      | 'quotas_unassigned'
      | 'title_unconfirmed'
      | 'unread_restriction'
      | 'unread_rule'
      | 'band_gap'
      | 'band_open_top'
      | 'board_gap'
      | 'capital_incomplete'
      | 'death_recorded'
      | 'delegation_undated'
      | 'empty_group'
      | 'grant_act_uncovered'
      | 'grant_act_unusable'
      | 'grant_amount_uncovered'
      | 'group_too_small'
      | 'holder_missing'
      | 'membership_ends'
      | 'nobody_eligible'
      | 'person_in_no_group'
      | 'product_similar'
      | 'prohibition_binds_all'
      | 'quorum_ends'
      | 'require_unmet'
      | 'reservation_ends'
      | 'restriction_kept'
      | 'role_not_held'
      | 'role_not_named'
      | 'rule_ended'
      | 'rule_ends'
      | 'term_ended'
      | 'term_limited'
      | 'unsatisfiable_alternative'
      | 'unsatisfiable_rule'
      | 'allow_adds_nobody'
      | 'attorney_term_kept'
      | 'band_overlap'
      | 'erased_left_out'
      | 'erased_returns'
      | 'fewer_signers'
      | 'grant_remains'
      | 'grant_revoked'
      | 'grantors_missing'
      | 'mandatory_fills_place'
      | 'redundant_alternative'
      | 'area_id_similar'
      | 'branch_not_amended'
      | 'deadline_above_maximum'
      | 'not_fully_checked'
      | 'not_in_force'
      | 'open_orders_unchanged'
      | 'replaces_source'
      | 'setting_without_effect'
      | 'source_unavailable';
    confirmation?: string;
    isConfirmed?: boolean;
    text?: string;
    field: string;
    power?: string;
    powers?: string[];
    day?: string;
    message: string;
  }[];
  represents: string[];
};

export type ProposalForm = { kind: string; item?: string; content?: Record<string, unknown> };

export type MandateChange = {
  id: string;
  status: 'pending' | 'approved' | 'rejected';
  subjects: string[];
  reason: string;
  isCorrection: boolean;
  inviteAgain?: boolean;
  author: { id: string; name: string | null };
  owner: { id: string; name: string | null };
  contributors: string[];
  proposedAt: string;
  decidedBy: { id: string; name: string | null } | null;
  decidedAt: string | null;
  note: string | null;
  document: { cnpj: string; sha256: string; name: string } | null;
  digest: string;
  isOutdated: boolean;
  names: Record<string, string>;
  records: MandatePreview[];
  openOrders: {
    total: number;
    items: {
      orderKey: string;
      areaId: string;
      contractId: string | null;
      requester: string | null;
      power: string;
      amountCents: number | null;
      signatures: number;
    }[];
  };
  correctedOrders: {
    total: number;
    items: {
      orderKey: string;
      areaId: string;
      contractId: string | null;
      requester: string | null;
      power: string;
      amountCents: number | null;
      effect: 'signature_counts' | 'completed' | 'contradiction_lifted' | 'signature_lost' | 'contradicted';
    }[];
    isWhole: boolean;
  };
  affectedOrders?: {
    total: number;
    items: {
      orderKey: string;
      areaId: string;
      contractId: string | null;
      requester: string | null;
      power: string;
      amountCents: number | null;
      effect:
        | 'signature_counts'
        | 'completed'
        | 'contradiction_lifted'
        | 'signature_lost'
        | 'contradicted'
        | 'quorum_lost'
        | 'quorum_gained'
        | 'fewer_signers'
        | 'more_signers'
        | 'other_signers'
        | 'decided_again'
        | 'death_noted';
    }[];
    isWhole: boolean;
  };
  resubmits: {
    id: string;
    decidedBy: { id: string; name: string | null } | null;
    note: string | null;
    differences: {
      section: string | null;
      before: Record<string, unknown> | null;
      after: Record<string, unknown> | null;
    }[];
  } | null;
  resubmittedAs: string | null;
  correction: {
    version: number;
    content: Record<string, unknown>;
    form?: ProposalForm;
    skipped: number;
  } | null;
};

export type ProposedInstrument = {
  id: string;
  kind: 'contrato_social' | 'estatuto' | 'ata' | 'procuracao' | 'substabelecimento' | 'outro';
  title?: string;
  issued?: string;
  from?: string;
  until?: string;
  registry?: string;
  document?: string;
  replaces?: string[];
  replacesRules?: string[];
  delegatedFrom?: string;
  grantedBy?: string[];
  powers?: string[];
  upTo?: string;
  grantorsConfirmed?: boolean;
  withoutReserve?: boolean;
  formerHolders?: { role: string; title?: string }[];
  maxAttorneyMonths?: number;
  capital?: number;
  adJudicia?: boolean;
  revokedAt?: string | false;
};

export type ProposedRepresentative = {
  cpf?: string;
  cnpj?: string;
  name: string;
  email?: string;
  phone?: string;
  role: string;
  title?: string;
  from?: string;
  until?: string;
  afterTerm?: 'stays' | 'unconfirmed';
  afterTermUntil?: string;
  weight?: number;
  onlyConsents?: boolean;
  delegatedBy?: { cpf: string; role?: string };
  upTo?: string;
  limits?: {
    per: 'act' | 'day' | 'week' | 'month' | 'quarter' | 'half_year' | 'year';
    upTo: string;
    powers?: string[];
    channels?: string[];
    products?: string[];
  }[];
  suspended?: boolean | string[];
  reservations?: string[];
  access?: boolean;
  revokedAt?: string | false;
  instrument?: string;
  clause?: string;
  text?: string;
  document?: string;
};

export type MandateRecords = {
  powers?: {
    key: string;
    name: string;
    guarantee?: 'fianca' | 'aval';
    hasAmount?: boolean;
    alsoIs?: string[];
  }[];
  platforms?: { key: string; name: string; kind?: string; requiresAccess?: boolean }[];
  signatureMethods?: { key: string; name: string }[];
  areas?: MandateArea[];
  people?: {
    cpf: string;
    name: string;
    email?: string;
    phone?: string;
    born?: string;
    deceased?: boolean;
    diedOn?: string | false;
    emancipated?: boolean;
    capacity?: 'full' | 'assisted' | 'represented';
    assistants?: string[];
    maritalStatus?:
      | 'single'
      | 'married'
      | 'separated'
      | 'divorced'
      | 'widowed'
      | 'unmarried'
      | 'married_separate_property';
    separateProperty?: boolean;
    spouse?: string;
    instruments?: ProposedInstrument[];
    people?: ProposedRepresentative[];
    rules?: MandateRule[];
    documents?: string[];
    version?: number;
  }[];
  companies?: {
    cnpj: string;
    name: string;
    active?: boolean;
    instruments?: ProposedInstrument[];
    people?: ProposedRepresentative[];
    rules?: MandateRule[];
    facts?: Record<string, string>;
    approvals?: MandateApproval[];
    confirmedReadings?: string[];
    documents?: string[];
    version?: number;
  }[];
};

export type MandateTemplate = {
  id: string;
  clause: string;
  parameters: { name: string; kind: 'people' | 'cents' | 'count' | 'powers'; label: string }[];
  facts: { id: string; text: string }[];
};

export type Colleagues = { items: { id: string; name: string | null }[] };

export type MandateChangeSummary = {
  id: string;
  status: 'pending' | 'approved' | 'rejected';
  subjects: string[];
  reason: string;
  isCorrection: boolean;
  inviteAgain?: boolean;
  author: { id: string; name: string | null };
  owner: { id: string; name: string | null };
  contributors: string[];
  proposedAt: string;
  decidedBy: { id: string; name: string | null } | null;
  decidedAt: string | null;
  note: string | null;
};

export type ReviewCeiling = {
  reviewId: string;
  orderKey: string;
  areaId: string;
  reviewer: { id: string; name: string | null };
  reviewedCents: number;
  upToCents: number | null;
  validTo: string;
  contractId: string | null;
  reason: string;
  evidence: string;
  answers: {
    id: string;
    party: string;
    power: string;
    kind: string;
    outcome: string | null;
    text: string | null;
    person: string | null;
    group: string | null;
    relative: { name: string; email: string } | null;
    alternatives:
      | {
          id: string;
          requires?: { group: string; min: number | 'all' | 'majority'; by?: 'heads' | 'weight' }[];
          counting?: 'distinct' | 'cumulative';
          mandatory?: string[];
          notTogether?: [string, string][];
          excludesRequester?: boolean;
        }[]
      | null;
  }[];
};

export type Migrations = {
  migrations: {
    id: string;
    source: string;
    target: string;
    state: 'copying' | 'copied' | 'proven' | 'frozen' | 'switched' | 'rolled_back';
    phase:
      | 'copying'
      | 'copied'
      | 'proven'
      | 'frozen'
      | 'rehearsed'
      | 'switching'
      | 'switched'
      | 'returned'
      | 'rolled_back';
    tables: number;
    rows: number;
    createdAt: string;
    certifiedAt: string | null;
  }[];
};

export type Migration = {
  id: string;
  source: string;
  target: string;
  state: 'copying' | 'copied' | 'proven' | 'frozen' | 'switched' | 'rolled_back';
  phase:
    | 'copying'
    | 'copied'
    | 'proven'
    | 'frozen'
    | 'rehearsed'
    | 'switching'
    | 'switched'
    | 'returned'
    | 'rolled_back';
  tables: {
    source: string;
    target: string;
    rows: number;
    columns: number;
    identicalColumns: number;
    proven: boolean;
  }[];
  rows: number;
  createdAt: string;
  certifiedAt: string | null;
  failure?: { runId: string; at: string; error: string | null };
  columns: number;
  identicalColumns: number;
  stages: { stage: 'copy' | 'transform' | 'proof' | 'freeze'; from: string | null; to: string | null }[];
  losses: {
    finding: string;
    kind: 'cut' | 'unstorable' | 'converted';
    column: string;
    values: number | null;
    acceptedBy: string | null;
    reason: string | null;
  }[];
  certificate: { certificateId: string; issuedAt: string; jws: string } | null;
  certificateScope?: {
    isCurrent: boolean;
    leftBehind: { kind: string; name: string }[];
    notProven: string[];
  };
};

export type CreditModels = {
  items: {
    model: string;
    areaId: string;
    champion: number | null;
    challenger: number | null;
    isRetired: boolean;
    alerts: number;
    severity: 'critical' | 'warning' | null;
    measuredAt: string | null;
  }[];
};

export type CreditModelEffect = {
  applications: number;
  from: string | null;
  to: string | null;
  awaitsMonitoring?: true;
  before: { version: number; cutOff: number; approvalRate: number | null; defaultRate: number | null } | null;
  after: { version: number; cutOff: number; approvalRate: number | null; defaultRate: number | null };
  objectionIds?: string[];
  objectionWords?: string[];
  swapSet?: {
    recent: {
      from: string | null;
      to: string | null;
      kept: { applications: number; loans: number; defaults: number };
      swappedOut: { applications: number; loans: number; defaults: number };
      swappedIn: { applications: number; loans: number; defaults: number };
    };
    matured: {
      from: string | null;
      to: string | null;
      kept: { applications: number; loans: number; defaults: number };
      swappedOut: { applications: number; loans: number; defaults: number };
      swappedIn: { applications: number; loans: number; defaults: number };
    } | null;
  };
  comparison?: {
    champion: number;
    championAuc: number;
    auc: number;
    error: number;
    loans?: number;
    defaults?: number;
  };
  callers?: {
    variables: string[];
    features: string[];
    ruleFields: string[];
    requests: number;
    refused: number;
    isStillRefused: boolean;
    unknown: number;
    lastRefusedAt: string | null;
    words: string[];
  };
  definition?: {
    fields: {
      field: string;
      before: string | null;
      after: string | null;
      words: { field: string; before: string | null; after: string | null };
    }[];
    endsTwoPeople: boolean;
  };
};

export type CreditModel = {
  model: string;
  areaId: string;
  months: number;
  cutOff: number;
  warnings: string[];
  warningWords: string[];
  champion: { number: number; versionId: string; since: string } | null;
  challenger: { number: number; versionId: string; since: string } | null;
  formerChampion?: number;
  retiredAt?: string;
  measuredAt: string | null;
  pending: {
    change: 'promote' | 'cut_off';
    value: number;
    cutOff: number | null;
    maxProbability: number | null;
    overruled: string[];
    overruledWords: string[];
    requestedBy: string;
    requestedAt: string;
    reason: string;
    effect?: CreditModelEffect;
    warnings: string[];
    warningWords: string[];
  }[];
  asOf?: string;
  measuredCutOff?: number;
  defaultsKnownUntil?: string;
  knockOuts?: {
    rule: string;
    reason: string;
    action: 'refuse' | 'refer';
    applies: number;
    missing: number;
  }[];
  live?: {
    volume: {
      lastDecisionAt: string;
      silentDays: number;
      dailyBeforeLast: number;
      lastWeek: number;
      usualWeek: number | null;
    };
    recent: {
      days: number;
      decisions: number;
      approvalRate: number;
      expectedApprovalRate: number | null;
      referralRate: number;
      psi: number | null;
      psiLimit: number;
      drift: {
        variable: string;
        reason: string;
        psi: number;
        psiLimit: number;
        missing: number;
        missingBefore: number;
        missingPsi: number;
        unknown: number;
        pooledSince?: string;
      }[];
      knockOuts?: {
        rule: string;
        reason: string;
        action: 'refuse' | 'refer';
        applies: number;
        missing: number;
      }[];
    } | null;
    months: { month: string; decisions: number; approved: number; referred: number; approvedCents: number }[];
  } | null;
  measured?: boolean;
  hasApprovals?: boolean;
  alerts: {
    name:
      | 'auc'
      | 'default_rate'
      | 'quality'
      | 'drift'
      | 'volume'
      | 'approval_rate'
      | 'portfolio'
      | 'early_defaults'
      | 'late_outcomes';
    source?: 'decisions';
    severity: 'warning' | 'critical';
    direction?: 'above' | 'below';
    escalated?: boolean;
    month: string;
    pooledSince?: string;
    title?: string;
    subject: string;
    variables?: string[];
    words: string;
  }[];
  figures: {
    month: string;
    applications: number;
    rows?: { applications: number; contracts: number; heldOut: number };
    approvalRate: number;
    conversion: number | null;
    amount: number;
    granted?: number;
    result?: number;
    psi: number | null;
    psiLimit: number;
    contractsBad: { expected: number; real: number | null } | null;
    expected: { auc: number | null; ks: number | null; defaultRate: number } | null;
    real: {
      auc: number | null;
      ks: number | null;
      defaultRate: number;
      aucError: number | null;
      defaultError: number;
      precision: number | null;
      recall: number | null;
      result: number;
    } | null;
    modelApprovalRate?: number;
    unfinished?: boolean;
    matured?: boolean;
    maturedPart?: {
      rows?: { applications: number; contracts: number; heldOut: number };
      expected: { auc: number | null; ks: number | null; defaultRate: number } | null;
      real: {
        auc: number | null;
        ks: number | null;
        defaultRate: number;
        aucError: number | null;
        defaultError: number;
        precision: number | null;
        recall: number | null;
        result: number;
      } | null;
    };
    defaultsSoFar?: number;
    defaultsByAge?: number[];
  }[];
  scores?: {
    recent: {
      from: string | null;
      to: string | null;
      scores: { score: number; applications: number }[];
      approvable?: { score: number; upTo: number; applications: number }[];
    };
    training: {
      from: string | null;
      to: string | null;
      scores: { score: number; applications: number }[];
      approvable?: { score: number; upTo: number; applications: number }[];
    } | null;
  };
  drift: {
    variable: string;
    reason: string;
    psi: number;
    psiLimit: number;
    missing: number;
    missingBefore: number;
    missingPsi: number;
    unknown: number;
    pooledSince?: string;
  }[];
  groups: {
    group: string;
    value: string | null;
    applications: number;
    rows?: { applications: number; contracts: number; heldOut: number };
    approvalRate: number;
    conversion: number | null;
    amount: number;
    granted?: number;
    result?: number;
    psi: number | null;
    psiLimit: number;
    contractsBad: { expected: number; real: number | null } | null;
    expected: { auc: number | null; ks: number | null; defaultRate: number } | null;
    real: {
      auc: number | null;
      ks: number | null;
      defaultRate: number;
      aucError: number | null;
      defaultError: number;
      precision: number | null;
      recall: number | null;
      result: number;
    } | null;
  }[];
  comparison: {
    people: number;
    champion: { auc: number; ks: number; approvalRate: number; defaultRate: number | null };
    challenger: { auc: number; ks: number; approvalRate: number; defaultRate: number | null };
    error: number;
  } | null;
};

export type CreditModelVersions = {
  items: {
    model: string;
    areaId: string;
    number: number;
    versionId: string;
    trainedAt: string;
    trainedBy: string;
    asOf: string;
    role: 'champion' | 'challenger' | null;
    objections: string[];
    objectionIds: string[];
    notices: string[];
    objectionWords: string[];
    evaluation: {
      people: number;
      bad: number;
      unripe: number;
      auc: number | null;
      aucError: number | null;
      ks: number | null;
      approvalAmong?: 'applications';
      cutOffs: { score: number; approvalRate: number; defaultRate: number; observedDefaultRate?: number }[];
    };
  }[];
};

export type Promotion = { version: number; reason: string; overrule?: string[]; despiteObjections?: boolean };

export type Rollback = { reason: string; champion?: number };

export type CutOffChange = { cutOff?: number; maxProbability?: number; reason: string; overrule?: string[] };

export type CreditDecision = {
  decisionId: string;
  model: string;
  version: number;
  areaId: string;
  applicationId: string;
  decidedAt: string;
  decision: 'approved' | 'refused';
  outcome: 'approved' | 'refused' | 'pending';
  unknown: {
    variable: string;
    value: string | number | boolean | null;
    treatment: 'refer' | 'worst' | 'average' | 'rare' | 'outermost';
  }[];
  outOfRange?: { variable: string; value: number }[];
  knockOuts?: {
    rule: string;
    field: string;
    value: string | number | boolean | null;
    isMissing: boolean;
    action: 'refuse' | 'refer';
    reason: string;
    source: string;
  }[];
  snapshots: Record<string, string> | null;
  withheld?: string[];
  reasons: { variable: string; points: number; text: string; rule?: string }[];
  referred: boolean;
  explored: boolean;
  score: number;
  cutOff: number;
  probability: number;
  amountCents: number | null;
  parts: {
    variable: string;
    reason: string;
    source: string;
    value: string | number | boolean | null;
    points: number;
  }[];
  explanation: string;
  review: {
    requestedAt: string;
    request: string;
    answerBy: string;
    outcome: 'upheld' | 'changed' | null;
    answer: string | null;
    answeredAt: string | null;
  } | null;
};

export type CreditDecisionPage = { items: CreditDecision[]; next: string | null };

export type CreditApplication = {
  applicationId: string;
  amountCents?: number | null;
  customer?: string;
  variables?: Record<string, string | number | boolean | null>;
};

export type ReviewRequest = { request: string };

export type ReviewAnswer = { outcome: 'upheld' | 'changed'; answer: string };

export type QuorumTemplateId =
  | 'titular-assina'
  | 'isoladamente'
  | 'em-conjunto'
  | 'todos-em-conjunto'
  | 'maioria-dos-administradores'
  | 'diretor-com-procurador'
  | 'dois-diretores-ou-diretor-com-procurador'
  | 'presidente-com-outro-diretor'
  | 'presidente-ou-dois-diretores'
  | 'isoladamente-ate-o-limite'
  | 'acima-do-limite-com-o-presidente'
  | 'procurador-com-alcada'
  | 'com-aprovacao-acima-do-limite'
  | 'com-ata-da-assembleia'
  | 'com-alvara-judicial'
  | 'substituto-na-ausencia'
  | 'um-de-cada-classe'
  | 'maioria-do-capital'
  | 'socia-pessoa-juridica'
  | 'isoladamente-exceto';

export type QuorumTemplate = {
  id: QuorumTemplateId;
  clause: string;
  declarable: boolean;
  parameters: {
    name: string;
    kind: 'people' | 'cents' | 'count' | 'powers';
    label: string;
    example: string[] | number;
  }[];
};

export type QuorumRules = {
  facts?: { id: string; holds: boolean | null; text?: string; to?: string | null }[];
  groups: {
    id: string;
    members: {
      person: string;
      from?: string | null;
      to?: string | null;
      extension?: { status: 'in_force' | 'unconfirmed'; to?: string | null };
      source?: { group: string; person: string };
      sourceRules?: { rule: string; group?: string }[];
      seat?: string;
      weight?: number;
      reservations?: (
        | {
            kind: 'value_limit';
            maxCents: number;
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | {
            kind: 'period_limit';
            maxCents: number;
            usedCents: number | null;
            period: 'day' | 'week' | 'month' | 'quarter' | 'half_year' | 'year';
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | {
            kind: 'validity';
            from?: string | null;
            to?: string | null;
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | {
            kind: 'suspended';
            from?: string | null;
            to?: string | null;
            text?: string;
            powers?: string[];
            channels?: string[];
            products?: string[];
          }
        | { kind: 'other'; text?: string; powers?: string[]; channels?: string[]; products?: string[] }
      )[];
    }[];
    partOf?: string[];
    under?: string[];
    inherits?: { groups: string[]; onlyLimits?: boolean };
  }[];
  rules: {
    id: string;
    version: number;
    effect?: 'permit' | 'forbid';
    coverage: 'complete' | 'unknown';
    power: string;
    exceptPowers?: string[];
    for?: string;
    under?: string;
    channels?: string[];
    products?: string[];
    from?: string | null;
    to?: string | null;
    band?: { minCents?: number | null; maxCents?: number | null };
    onlyLimits?: boolean;
    unless?: string[];
    text?: string;
    alternatives?: {
      id: string;
      requires?: {
        group: string;
        min: number | 'all' | 'majority';
        by?: 'heads' | 'weight';
        holdersOnly?: boolean;
        sharesSigners?: boolean;
      }[];
      counting?: 'distinct' | 'cumulative';
      mandatory?: string[];
      notTogether?: string[][];
      excludesRequester?: boolean;
      mandatoryCounts?: boolean;
      needs?: string[];
    }[];
  }[];
  people: {
    id: string;
    operator?: { active: boolean; accountAccess: boolean } | null;
    reservations?: (
      | {
          kind: 'value_limit';
          maxCents: number;
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | {
          kind: 'period_limit';
          maxCents: number;
          usedCents: number | null;
          period: 'day' | 'week' | 'month' | 'quarter' | 'half_year' | 'year';
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | {
          kind: 'validity';
          from?: string | null;
          to?: string | null;
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | {
          kind: 'suspended';
          from?: string | null;
          to?: string | null;
          text?: string;
          powers?: string[];
          channels?: string[];
          products?: string[];
        }
      | { kind: 'other'; text?: string; powers?: string[]; channels?: string[]; products?: string[] }
    )[];
    company?: boolean;
  }[];
  version: 2;
  clause: string;
  signers: {
    power: string;
    range: { minCents: number; maxCents: number | null } | null;
    total: number | null;
    coalitions: string[][];
    facts: string[];
  }[];
};

export type QuorumRulesRequest = {
  template: QuorumTemplateId;
  power: string;
  parameters?: Record<string, string[] | number>;
};

export type Presentation = {
  verdict: 'quorum' | 'no_quorum' | 'undetermined';
  headline: string;
  rule: string | null;
  details: string[];
  restrictions?: PresentedRestriction[];
  notChecked?: string;
  combinations: { people: string[]; text: string }[];
  combinationsTotal: number;
  people: PresentedPerson[];
  remedies: { steps: { person: string | null; text: string }[]; signers: string[]; outcome: string }[];
  lastValidDay: string | null;
  validity: string | null;
  powersEnd?: { at: string; text: string };
};

export type PresentationRequest = {
  input: Record<string, unknown>;
  names?: Record<string, string>;
  language?: 'pt-BR' | 'en';
};

export type QuorumBatchDecisions = {
  decisions: (QuorumOutput | { error: { violations: { pointer: string; message: string }[] } })[];
};

export type QuorumBatch = { cases: QuorumInput[] };

export type Report = {
  reportId: string;
  status: 'queued' | 'running' | 'completed' | 'failed' | 'cancelled' | 'expired';
  purpose: string;
  request: {
    kind: string;
    parameters: Record<string, string>;
    query?: {
      name: string;
      queryId?: string;
      dashboardId?: string;
      statements: {
        name: string;
        sql: string;
        parameters: {
          name: string;
          type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
          value: string | null;
        }[];
        timeZone: string;
        hiddenDefaults?: string[];
      }[];
    };
    from?: string;
    to?: string;
    status?: string;
    format: 'csv' | 'json' | 'ndjson' | 'parquet' | 'xlsx' | 'pdf';
    options: {
      separator?: ',' | ';';
      bom?: boolean;
      json?: 'flat' | 'kept';
      timeZone?: 'America/Sao_Paulo' | 'UTC';
      deskOrders?: boolean;
    };
  };
  unmasked: boolean;
  notices?: QueryNotice[];
  progress: { rows: number | null; expectedRows: number | null };
  failure: {
    reason: 'not_allowed' | 'too_large' | 'time_limit' | 'interrupted' | 'technical' | 'query_invalid';
    message: string;
    code?: string;
    params?: Record<string, unknown>;
    table?: string;
  } | null;
  rows: number | null;
  bytes: number | null;
  sha256: string | null;
  contentType: string | null;
  fileName: string | null;
  snapshotId: string | null;
  coverage: {
    until: string;
    sources: ('desk' | 'operational' | 'archive')[];
    omitted?: 'operational'[];
    skipped?: { count: number; items?: { key: string; reason: string }[] };
  } | null;
  verification: { code: string; url: string } | null;
  reusedFrom: string | null;
  createdAt: string;
  startedAt: string | null;
  finishedAt: string | null;
  expiresAt: string | null;
  downloads: number;
  unread: boolean;
  links: { self: string; download: string | null };
};

export type ReportPage = { items: Report[]; next: string | null; unread: number };

export type QueryReference = {
  queryId?: string;
  dashboardId?: string;
  values?: Record<string, string | null>;
  sql?: string;
  name?: string;
  parameters?: {
    name: string;
    type: 'text' | 'integer' | 'decimal' | 'date' | 'boolean';
    value?: string | null;
  }[];
  timeZone?: string;
};

export type NewReport = {
  kind:
    | 'client-orders'
    | 'area-orders'
    | 'contract-orders'
    | 'requester-orders'
    | 'participant-orders'
    | 'order-participants'
    | 'order-rules'
    | 'order-metadata'
    | 'order-notifications'
    | 'order-events'
    | 'participant-metadata'
    | 'participant-events'
    | 'order-trends'
    | 'orders-overview'
    | 'client-overview'
    | 'query';
  parameters?: {
    areaId?: string;
    contractId?: string;
    clientId?: string;
    requesterId?: string;
    participantId?: string;
    orderId?: string;
    source?: 'desk';
    q?: string;
    state?:
      | 'deciding'
      | 'needs_review'
      | 'awaiting_signatures'
      | 'outdated'
      | 'on_hold'
      | 'signed'
      | 'withdrawn'
      | 'expired'
      | 'refused'
      | 'cancelled'
      | 'timed_out'
      | 'not_tracked';
    signingState?: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked';
    waiting?: 'waiting_partner' | 'needs_review';
    verdict?: 'quorum' | 'no_quorum' | 'undetermined';
    failureReason?:
      | 'no_representatives'
      | 'all_reserved'
      | 'no_channel_access'
      | 'no_grouping'
      | 'forbidden'
      | 'no_rule'
      | 'signers_not_enough'
      | 'person_unknown'
      | 'person_deceased'
      | 'person_incapable'
      | 'area_closed'
      | 'outside_area_limits'
      | 'undetermined'
      | 'abandoned'
      | 'cancelada';
    createdBy?: string;
    minAmountCents?: string;
    maxAmountCents?: string;
    statuses?: 'archive' | 'decision';
    details?: boolean | 'true' | 'false';
  };
  from?: string;
  to?: string;
  status?: string;
  format: 'csv' | 'json' | 'ndjson' | 'parquet' | 'xlsx' | 'pdf';
  options?: {
    separator?: ',' | ';';
    bom?: boolean;
    json?: 'kept' | 'flat';
    timeZone?: 'America/Sao_Paulo' | 'UTC';
    deskOrders?: boolean;
  };
  query?: QueryReference;
  purpose: string;
  unmasked?: boolean;
  notify?: { email?: string; callbackUrl?: string };
};

export type ReportKind = {
  name: string;
  title: string;
  about: string;
  audience: 'client' | 'area';
  includesCurrent: boolean;
  parameters: {
    name:
      | 'areaId'
      | 'contractId'
      | 'clientId'
      | 'requesterId'
      | 'participantId'
      | 'orderId'
      | 'source'
      | 'q'
      | 'state'
      | 'signingState'
      | 'waiting'
      | 'verdict'
      | 'failureReason'
      | 'createdBy'
      | 'minAmountCents'
      | 'maxAmountCents'
      | 'statuses'
      | 'details';
    required: boolean;
    about: string;
  }[];
  columns: { name: string; title: string; type: 'text' | 'integer' | 'timestamp' | 'list' | 'json' }[];
};

export type ReportKinds = { items: ReportKind[] };

export type DownloadLink = { url: string; expiresInSeconds: number };

export type ReportVerification = {
  number: string;
  issuedAt: string;
  format: 'csv' | 'json' | 'ndjson' | 'parquet' | 'xlsx' | 'pdf';
  sha256: string;
  coveredUntil: string;
};

export type ReportSchedule = {
  scheduleId: string;
  every: 'day' | 'week' | 'month';
  covers: 'previous' | 'days' | 'all';
  days: number | null;
  next: string;
  until: string;
  kind: string;
  format: string;
  queryId?: string;
  dashboardId?: string;
  areaId?: string;
  contractId?: string;
  email?: string;
  failure: string | null;
};

export type ReportSchedules = { items: ReportSchedule[] };

export type NewReportSchedule = {
  every: 'day' | 'week' | 'month';
  hour?: number;
  days?: number | 'all';
  until: string;
  report: {
    kind:
      | 'client-orders'
      | 'area-orders'
      | 'contract-orders'
      | 'requester-orders'
      | 'participant-orders'
      | 'order-participants'
      | 'order-rules'
      | 'order-metadata'
      | 'order-notifications'
      | 'order-events'
      | 'participant-metadata'
      | 'participant-events'
      | 'order-trends'
      | 'orders-overview'
      | 'client-overview'
      | 'query';
    parameters?: { areaId?: string; contractId?: string; details?: boolean | 'true' | 'false' };
    status?: string;
    format: 'csv' | 'json' | 'ndjson' | 'parquet' | 'xlsx' | 'pdf';
    options?: {
      separator?: ',' | ';';
      bom?: boolean;
      json?: 'kept' | 'flat';
      timeZone?: 'America/Sao_Paulo' | 'UTC';
      deskOrders?: boolean;
    };
    query?: QueryReference;
    purpose: string;
    unmasked?: boolean;
    notify?: { email?: string; callbackUrl?: string };
  };
};

export type ClientOrder = {
  orderId: string;
  contractId: string | null;
  createdAt: string;
  amountCents: number | null;
  role: 'borrower' | 'guarantor' | 'participant';
  borrower: string;
  state: string;
  stateText: string;
  awaitsSignature: boolean;
  participants: string[];
  signedBy: string[] | null;
  notSignedBy: string[] | null;
};

export type ClientOrderPage = {
  clients: { clientId: string; name: string | null }[];
  items: ClientOrder[];
  total: number;
  totals: {
    borrower: { orders: number; amountCents: number; signedCents: number };
    guarantor: { orders: number; amountCents: number; signedCents: number };
  };
  awaiting: number;
  next: string | null;
  coverage: {
    until: string;
    sources: ('desk' | 'operational' | 'archive')[];
    omitted?: 'operational'[];
    skipped?: { count: number; items?: { key: string; reason: string }[] };
  } | null;
};

export type ClientOrderSearch = {
  clientId?: string;
  contract?: string;
  from?: string;
  to?: string;
  purpose?: string;
  unmasked?: boolean;
  cursor?: string;
  limit?: number;
};

export type SubjectReport = {
  subject: string;
  purpose: string;
  generatedAt: string;
  currentOrders: unknown[];
  archive: {
    snapshotId: string | null;
    orders: unknown[];
    participantMetadata: unknown[];
    participantEvents: unknown[];
    skipped?: { count: number; items?: { key: string; reason: string }[] };
  };
  issuedReports: unknown[];
  mandates: { record: unknown[]; companies: unknown[]; namedByOthers: number; documents: unknown[] };
  emails: unknown[];
  creditDecisions: unknown[];
  database: unknown[];
  store: unknown[];
  lake: unknown[];
  unsearched?: unknown[];
  unreadable?: unknown[];
  sharedCodes?: unknown[];
  possibleRows?: unknown[];
  codeRows?: unknown[];
  toDo: { place: string; text: string }[];
  toCheck: { place: string; text: string }[];
  recipients: unknown[];
  reads: unknown[];
  notes: string[];
};

export type SubjectRequest = { document: string; purpose: string };

export type PersonAuditSearch = { document: string; cursor?: string; limit?: number };

export type Suppression = {
  id: string;
  reference: string;
  startedAt: string;
  lastRunAt?: string;
  endedAt: string | null;
  endedBy: string | null;
  blockedAt?: string | null;
  returns: {
    place: string;
    outcome: 'left_out' | 'anonymised' | 'stored' | 'unchecked';
    records: number;
    firstAt: string;
    lastAt: string;
    erasedAt?: string;
  }[];
};

export type SubjectRequestPage = {
  items: {
    at: string;
    by: string;
    name: string | null;
    action: string;
    resource: string;
    areaId: string | null;
    order: { contractId: string | null; company: string | null } | null;
    company: { cnpj: string; name: string } | null;
    requestId: string | null;
    detail: Record<string, unknown>;
    sealed: boolean;
  }[];
  next: string | null;
  partial: boolean;
  sealedAt: string | null;
  notRecorded?: string[];
  outcomes?: {
    receiptId: string;
    reference: string;
    erasedAt: string;
    isComplete: boolean;
    needsAction: boolean;
    toDo: { place: string; text: string }[];
    erased: Record<string, number>;
    grounds: string[];
    remaining: string[];
  }[];
  suppressions?: Suppression[];
};

export type ErasureRequest = {
  id: string;
  reference: string;
  erasedAt: string;
  state: 'to_repeat' | 'kept_in_part' | 'complete' | 'repeated' | 'ended';
  repeatBecause: ('to_do' | 'hold_lifted' | 'retention_ended' | 'stored_again' | 'unchecked')[];
  repeatedAs: string | null;
};

export type ErasureRequestList = { items: ErasureRequest[]; hasMore: boolean };

export type ErasureDetails = {
  id: string;
  reference: string;
  erasedAt: string;
  state: 'to_repeat' | 'kept_in_part' | 'complete' | 'repeated' | 'ended';
  repeatBecause: ('to_do' | 'hold_lifted' | 'retention_ended' | 'stored_again' | 'unchecked')[];
  repeatedAs: string | null;
  erased: { what: string; count: number }[];
  kept: { what: string; ground: string; until: string }[];
  holdIds: string[];
  toDo: { place: string; text: string }[];
  leftOut: number;
  suppression: Suppression;
};

export type LegalHold = {
  id: string;
  kind: 'order' | 'company' | 'person' | 'area' | 'contract';
  subject: string;
  reason: string;
  by: string;
  since: string;
};

export type LegalHolds = { items: LegalHold[] };

export type SuppressionList = { items: Suppression[]; hasMore: boolean };

export type SuppressionEnd = { reason: string };

export type ErasureReceiptRequest = { reference: string; document?: string };

export type PdfSignature = {
  status: 'valid' | 'invalid' | 'indeterminate';
  code:
    | 'valid'
    | 'not_pdf'
    | 'unsigned'
    | 'bad_byte_range'
    | 'altered'
    | 'bad_signature'
    | 'revoked'
    | 'change_forbidden'
    | 'unreadable'
    | 'encrypted'
    | 'limit_exceeded'
    | 'unsupported'
    | 'detached'
    | 'weak_algorithm'
    | 'no_trust_store'
    | 'untrusted'
    | 'wrong_key_usage'
    | 'expired'
    | 'not_yet_valid'
    | 'revoked_since'
    | 'revocation_unknown'
    | 'bad_timestamp'
    | 'changed_after'
    | 'covered';
  reason: string;
  caveats: string[];
  holder: 'person' | 'company' | 'seal' | 'unknown';
  cpf: string | null;
  cnpj: string | null;
  name: string | null;
  signedAt: string | null;
  timeSource: 'timestamp' | 'claimed';
  claimedAt?: string;
  undated?: true;
  revokedAt?: string;
  digest?: string;
  doubts?: {
    code: 'weak_algorithm' | 'expired' | 'untrusted' | 'covered' | 'revocation_unknown';
    reason: string;
    page?: number;
  }[];
  visible?: true;
  covers?: { page: number; text: string }[];
  ignored?: true;
  field: string;
  certificate: { sha256: string; issuer: string | null; expiresAt: string; root?: string } | null;
};

export type SignedDocument = {
  sha256: string;
  name: string;
  mediaType: string;
  size: number;
  uploadedBy: string | null;
  byClient: boolean;
  uploadedAt: string;
  receivedAt: string;
  match: 'matches' | 'confirmed' | 'unconfirmed';
  confirmedBy: string | null;
  awaits: 'acceptance' | 'confirmation' | null;
  rewritten: boolean;
  reviewable: number[];
  acceptances: { by: string; at: string; reason: string; evidence: string | null; signatures: number[] }[];
  rejection: { by: string; at: string; reason: string } | null;
  otherOrders: (string | null)[];
  check: {
    status: 'valid' | 'invalid' | 'indeterminate';
    code:
      | 'valid'
      | 'not_pdf'
      | 'unsigned'
      | 'bad_byte_range'
      | 'altered'
      | 'bad_signature'
      | 'revoked'
      | 'change_forbidden'
      | 'unreadable'
      | 'encrypted'
      | 'limit_exceeded'
      | 'unsupported'
      | 'detached'
      | 'weak_algorithm'
      | 'no_trust_store'
      | 'untrusted'
      | 'wrong_key_usage'
      | 'expired'
      | 'not_yet_valid'
      | 'revoked_since'
      | 'revocation_unknown'
      | 'bad_timestamp'
      | 'changed_after'
      | 'covered';
    reason: string;
    caveats: string[];
    signatures: PdfSignature[];
  };
  standings: (
    | 'counts'
    | 'awaits_confirmation'
    | 'rejected'
    | 'not_valid'
    | 'company_certificate'
    | 'seal'
    | 'no_cpf'
    | 'before_order'
    | 'in_future'
    | 'after_deadline'
    | 'not_a_representative'
    | 'no_power'
    | 'power_ended'
    | 'limit_not_reserved'
    | 'unconfirmed'
  )[];
};

export type OrderWithWaitingDocument = {
  orderKey: string;
  areaId: string;
  contractId: string | null;
  state:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  status: 'draft' | 'processing' | 'completed' | 'failed';
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  waiting: { reason: 'waiting_partner' | 'needs_review'; partner: string | null } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents: number | null;
  requester:
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null };
  guarantors: (
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null }
  )[];
  furtherActs?: { power: string; party: string }[];
  securesOwnDebt?: boolean;
  createdAt: string;
  decideBy: string;
  decidedAt: string | null;
  archivedAt: string | null;
  signingState: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked' | null;
  outdated: boolean;
  hold: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable' | null;
  contradicted: boolean;
  combinations: number | null;
  progress: SigningProgress | null;
  createdBy: { id: string; name: string | null };
  updatedAt: string;
  awaits: 'acceptance' | 'confirmation';
};

export type DocumentComparison = {
  comparable: boolean;
  pages: { contract: number; signed: number } | null;
  differences: { page: number; before: string; removed: string; added: string; after: string }[];
};

export type OrderWithSignedDocument = {
  orderKey: string;
  areaId: string;
  contractId: string | null;
  state:
    | 'deciding'
    | 'needs_review'
    | 'awaiting_signatures'
    | 'outdated'
    | 'on_hold'
    | 'signed'
    | 'withdrawn'
    | 'expired'
    | 'refused'
    | 'cancelled'
    | 'timed_out'
    | 'not_tracked';
  status: 'draft' | 'processing' | 'completed' | 'failed';
  verdict: 'quorum' | 'no_quorum' | 'undetermined' | null;
  failureReason:
    | 'no_representatives'
    | 'all_reserved'
    | 'no_channel_access'
    | 'no_grouping'
    | 'forbidden'
    | 'no_rule'
    | 'signers_not_enough'
    | 'person_unknown'
    | 'person_deceased'
    | 'person_incapable'
    | 'area_closed'
    | 'outside_area_limits'
    | 'undetermined'
    | 'abandoned'
    | 'cancelada'
    | null;
  waiting: {
    reason: 'waiting_partner' | 'needs_review';
    partner: string | null;
    cause?: 'unconfirmed_mandate';
    rejectedOperation?: string;
    since: string;
    attempts: number;
    nextAttemptAt: string | null;
    others: number;
  } | null;
  platform: string;
  signatureMethod: string;
  power: string;
  amountCents: number | null;
  requester:
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null };
  guarantors: (
    | { type: 'company'; document: string; name: string | null }
    | { type: 'person'; document: string; name: string | null }
  )[];
  furtherActs?: { power: string; party: string }[];
  securesOwnDebt?: boolean;
  createdAt: string;
  decideBy: string;
  decidedAt: string | null;
  archivedAt: string | null;
  signingState: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked' | null;
  outdated: boolean;
  hold: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable' | null;
  contradicted: boolean;
  combinations: number | null;
  progress: SigningProgress | null;
  createdBy: { id: string; name: string | null };
  updatedAt: string;
  presentation: OrderPresentation;
  signing: Signing | null;
  remindable: boolean;
  metadata: Record<string, unknown>;
  signingUrl?: string;
  contract?: { sha256: string; length: number };
  certificate: string | null;
  parties: OrderParty[];
  evidence: { partner: string; receivedAt: string; sha256: string }[];
  notifications: {
    person: string | null;
    name?: string | null;
    template:
      | 'signature_requested'
      | 'order_refused'
      | 'quorum_missing'
      | 'order_withdrawn'
      | 'order_expired'
      | 'order_held';
    channel: string | null;
    sentAt: string;
    status: 'sent' | 'delivered' | 'returned';
    statusAt: string | null;
  }[];
  timeline: { type: string; at: string; by: string; name: string | null; detail: Record<string, unknown> }[];
  signedDocument: SignedDocument;
};

export type DocumentAcceptance = { reason: string; evidence?: string; signatures?: number[] };

export type DocumentRejection = { reason: string };

export type SignatureCheck = {
  status: 'valid' | 'invalid' | 'indeterminate';
  code:
    | 'valid'
    | 'not_pdf'
    | 'unsigned'
    | 'bad_byte_range'
    | 'altered'
    | 'bad_signature'
    | 'revoked'
    | 'change_forbidden'
    | 'unreadable'
    | 'encrypted'
    | 'limit_exceeded'
    | 'unsupported'
    | 'detached'
    | 'weak_algorithm'
    | 'no_trust_store'
    | 'untrusted'
    | 'wrong_key_usage'
    | 'expired'
    | 'not_yet_valid'
    | 'revoked_since'
    | 'revocation_unknown'
    | 'bad_timestamp'
    | 'changed_after'
    | 'covered';
  reason: string;
  caveats: string[];
  signatures: PdfSignature[];
  authority?: 'sufficient' | 'insufficient' | 'undetermined';
  authorityReason?:
    | 'unknown_company'
    | 'partner_source'
    | 'unconfirmed_mandate'
    | 'claimed_time'
    | 'needs_review'
    | 'period_limit'
    | 'platform_or_product'
    | 'indeterminate_signature'
    | null;
  authorityText?: string;
  signers?: {
    standing:
      | 'counts'
      | 'repeated'
      | 'not_valid'
      | 'company_certificate'
      | 'seal'
      | 'no_cpf'
      | 'not_a_representative'
      | 'no_power'
      | 'power_ended'
      | 'unconfirmed';
    text: string;
  }[];
  missing?: { cpf: string; name: string | null }[][];
  beforeRecord?: boolean;
};

export type Api = {
  'GET /v1/orders': {
    query: {
      areaId?: string;
      state?:
        | 'deciding'
        | 'needs_review'
        | 'awaiting_signatures'
        | 'outdated'
        | 'on_hold'
        | 'signed'
        | 'withdrawn'
        | 'expired'
        | 'refused'
        | 'cancelled'
        | 'timed_out'
        | 'not_tracked'
        | (
            | 'deciding'
            | 'needs_review'
            | 'awaiting_signatures'
            | 'outdated'
            | 'on_hold'
            | 'signed'
            | 'withdrawn'
            | 'expired'
            | 'refused'
            | 'cancelled'
            | 'timed_out'
            | 'not_tracked'
          )[]
        | string;
      contractId?: string;
      updatedSince?: string;
      hold?: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable';
      contradicted?: 'true' | 'false';
      status?: 'draft' | 'processing' | 'completed' | 'failed';
      signingState?: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked';
      waiting?: 'waiting_partner' | 'needs_review';
      verdict?: 'quorum' | 'no_quorum' | 'undetermined';
      failureReason?:
        | 'no_representatives'
        | 'all_reserved'
        | 'no_channel_access'
        | 'no_grouping'
        | 'forbidden'
        | 'no_rule'
        | 'signers_not_enough'
        | 'person_unknown'
        | 'person_deceased'
        | 'person_incapable'
        | 'area_closed'
        | 'outside_area_limits'
        | 'undetermined'
        | 'abandoned'
        | 'cancelada';
      platform?: string;
      signatureMethod?: string;
      power?: string;
      minAmountCents?: number;
      maxAmountCents?: number;
      mine?: 'true' | 'false';
      q?: string;
      from?: string;
      to?: string;
      cursor?: string;
      limit?: number;
    };
    answer: OrderPage;
  };
  'POST /v1/orders': { query: { wait?: number }; body: NewOrder; answer: Order | CreatedOrder };
  'POST /v1/orders/simulate': { query: { purpose?: 'comparison' }; body: NewOrder; answer: Simulation };
  'GET /v1/orders/{orderKey}': { answer: Order };
  'POST /v1/orders/search': {
    body: {
      areaId?: string;
      state?:
        | 'deciding'
        | 'needs_review'
        | 'awaiting_signatures'
        | 'outdated'
        | 'on_hold'
        | 'signed'
        | 'withdrawn'
        | 'expired'
        | 'refused'
        | 'cancelled'
        | 'timed_out'
        | 'not_tracked'
        | (
            | 'deciding'
            | 'needs_review'
            | 'awaiting_signatures'
            | 'outdated'
            | 'on_hold'
            | 'signed'
            | 'withdrawn'
            | 'expired'
            | 'refused'
            | 'cancelled'
            | 'timed_out'
            | 'not_tracked'
          )[]
        | string;
      contractId?: string;
      updatedSince?: string;
      hold?: 'changed' | 'no_quorum' | 'needs_review' | 'source_unavailable';
      contradicted?: 'true' | 'false';
      status?: 'draft' | 'processing' | 'completed' | 'failed';
      signingState?: 'awaiting_signatures' | 'signed' | 'withdrawn' | 'expired' | 'not_tracked';
      waiting?: 'waiting_partner' | 'needs_review';
      verdict?: 'quorum' | 'no_quorum' | 'undetermined';
      failureReason?:
        | 'no_representatives'
        | 'all_reserved'
        | 'no_channel_access'
        | 'no_grouping'
        | 'forbidden'
        | 'no_rule'
        | 'signers_not_enough'
        | 'person_unknown'
        | 'person_deceased'
        | 'person_incapable'
        | 'area_closed'
        | 'outside_area_limits'
        | 'undetermined'
        | 'abandoned'
        | 'cancelada';
      platform?: string;
      signatureMethod?: string;
      power?: string;
      minAmountCents?: number;
      maxAmountCents?: number;
      mine?: 'true' | 'false';
      q?: string;
      from?: string;
      to?: string;
      cursor?: string;
      limit?: number;
    };
    answer: OrderPage;
  };
  'POST /v1/orders/{orderKey}/cancel': { answer: Order };
  'GET /v1/orders/{orderKey}/review': {
    answer: {
      questions: ReviewQuestion[];
      digest: string;
      documents: { party: number; document: MandateDocument }[];
    };
  };
  'POST /v1/orders/{orderKey}/review': { body: Review; answer: Order };
  'GET /v1/areas': { answer: Areas };
  'GET /v1/areas/{areaId}/standards': { answer: AreaStandards };
  'GET /v1/orders/{orderKey}/contacts': { answer: SignerContacts };
  'GET /v1/orders/{orderKey}/invitations': { answer: Invitations };
  'POST /v1/orders/{orderKey}/invitations': { body: { person: string }; answer: Invitations };
  'GET /v1/orders/unreached': { answer: UnreachedOrders };
  'GET /v1/orders/{orderKey}/request': { answer: StoredRequest };
  'GET /v1/orders/{orderKey}/legal-holds': { answer: OrderLegalHolds };
  'POST /v1/orders/{orderKey}/withdraw': { body: Withdrawal; answer: Order };
  'POST /v1/orders/{orderKey}/not-signed': { body?: { reason?: string | null } | null; answer: Order };
  'POST /v1/orders/{orderKey}/decline': { body: Decline; answer: Order };
  'POST /v1/orders/{orderKey}/signatures': { body: SignatureReport; answer: Order };
  'POST /v1/orders/{orderKey}/extend': { body: Extension; answer: Order };
  'GET /v1/orders/{orderKey}/pending-changes': { answer: OrderPendingChanges };
  'GET /v1/orders/{orderKey}/remind': { answer: ReminderPreview };
  'POST /v1/orders/{orderKey}/remind': { answer: Order };
  'POST /v1/orders/{orderKey}/revalidate': { query: { hold?: 'true' | 'false' }; answer: Order };
  'GET /v1/orders/counts': { query: { areaId?: string }; answer: OrderCounts };
  'GET /v1/search': { query: { q: string }; answer: Found };
  'POST /v1/search': { body: { q: string }; answer: Found };
  'GET /v1/companies/{cnpj}': { answer: Company };
  'GET /v1/companies/{cnpj}/rules': {
    query: { areaId: string; platform: string; power: string };
    answer: CompanyRules;
  };
  'GET /v1/domains': { answer: Domains };
  'GET /v1/feedback': { query: { cursor?: string; limit?: number }; answer: FeedbackPage };
  'POST /v1/feedback': { body: Feedback; answer: FeedbackKept };
  'GET /v1/reviews': { answer: WaitingReviews };
  'POST /v1/orders/{orderKey}/review/preview': { body: ReviewPreview; answer: Simulation };
  'POST /v1/orders/batch/check': { body: NewOrders; answer: CheckedOrders };
  'POST /v1/orders/batch': { body: NewOrders; answer: PlacedOrders };
  'POST /v1/orders/batch/read': { body: OrderSheetRequest; answer: OrderSheet };
  'GET /v1/orders/{orderKey}/document': { answer: Response };
  'GET /v1/orders/{orderKey}/verification/{code}': { answer: DecisionConfirmation };
  'GET /v1/messages': {
    query: { after?: string; orderKey?: string; from?: string; to?: string; limit?: number };
    answer: MessagePage;
  };
  'GET /v1/audit': {
    query: { q?: string; from?: string; to?: string; cursor?: string; limit?: number };
    answer: AuditPage;
  };
  'POST /v1/audit/search': {
    body: { q?: string; from?: string; to?: string; cursor?: string; limit?: number };
    answer: AuditPage;
  };
  'GET /v1/audit/export': { query: { q?: string; from: string; to?: string }; answer: Response };
  'GET /v1/backups': { answer: BackupSummary };
  'GET /v1/alerts': {
    query: {
      state?: 'open' | 'resolved' | 'all';
      type?: 'infrastructure' | 'application' | 'security' | 'business';
      severity?: 'critical' | 'warning' | 'info';
      cursor?: string;
      limit?: number;
    };
    answer: AlertPage;
  };
  'GET /v1/alerts/{alertId}': { answer: Alert };
  'POST /v1/alerts/alertmanager': { body: AlertmanagerMessage; answer: AlertsTaken };
  'POST /v1/alerts/{alertId}/acknowledge': { query: { from?: string }; answer: Alert };
  'DELETE /v1/alerts/{alertId}/acknowledge': { answer: Alert };
  'GET /v1/silences': { answer: SilenceList };
  'POST /v1/silences': { body: NewSilence; answer: Silence };
  'DELETE /v1/silences/{silenceId}': { answer: Silence };
  'GET /v1/operations': { answer: Operations };
  'POST /v1/queues/{queue}/redrive': { answer: Redrive };
  'POST /v1/alerts/actions/{actionId}/undo': { answer: AlertAction };
  'GET /v1/consorcios/planos': {
    query: {
      segmento?: string;
      credito?: string;
      parcela?: string;
      prazo?: number;
      parcelaReduzida?: string;
      limit?: number;
    };
    answer: ConsorcioPlans;
  };
  'POST /v1/consorcios/simulacoes': { body: NewConsorcioSimulation; answer: ConsorcioSimulation };
  'GET /v1/consorcios/cotas/{grupo}/{cota}': { answer: ConsorcioQuota };
  'GET /v1/flows': { answer: DataFlowList };
  'GET /v1/flows/{kind}/{name}/quarantine': {
    query: { runId?: string; reason?: string; content?: 'true' | 'false'; limit?: number };
    answer: QuarantinePage;
  };
  'GET /v1/flows/{kind}/{name}/runs': { query: { cursor?: string; limit?: number }; answer: RunPage };
  'GET /v1/runs/{runId}': { answer: Run };
  'POST /v1/runs/{runId}/retry': { answer: RunRetry };
  'GET /v1/lineage': { answer: Lineage };
  'GET /v1/insights/orders': {
    query: { from?: string; to?: string; areaId?: string };
    answer: OrdersInsight;
  };
  'GET /v1/insights/signing': {
    query: { from?: string; to?: string; areaId?: string };
    answer: SigningInsight;
  };
  'GET /v1/insights/partners': {
    query: { from?: string; to?: string; areaId?: string };
    answer: PartnersInsight;
  };
  'GET /v1/insights/stages': {
    query: { from?: string; to?: string; areaId?: string };
    answer: StagesInsight;
  };
  'GET /v1/insights/adoption': {
    query: { from?: string; to?: string; areaId?: string };
    answer: AdoptionInsight;
  };
  'GET /v1/queries': { answer: SavedList };
  'POST /v1/queries': { body: NewSavedQuery; answer: SavedQuery };
  'GET /v1/queries/{id}': { answer: SavedQuery };
  'PUT /v1/queries/{id}': { body: EditedSavedQuery; answer: SavedQuery };
  'DELETE /v1/queries/{id}': { answer: unknown };
  'GET /v1/dashboards': { answer: SavedList };
  'POST /v1/dashboards': { body: NewDashboard; answer: Dashboard };
  'GET /v1/dashboards/{id}': { answer: Dashboard };
  'PUT /v1/dashboards/{id}': { body: EditedDashboard; answer: Dashboard };
  'DELETE /v1/dashboards/{id}': { answer: unknown };
  'GET /v1/dashboards/{id}/file': { answer: DashboardFile };
  'POST /v1/dashboard-files': { body: DashboardFile; answer: Dashboard };
  'GET /v1/tables': { query: { q?: string }; answer: TablePage };
  'GET /v1/tables/{table}': { answer: LakeTable };
  'POST /v1/sql': { body: LakeQuery; answer: LakeAnswer };
  'GET /v1/data-access': { answer: DataAccessList };
  'POST /v1/data-access': { body: NewDataAccess; answer: DataAccess };
  'POST /v1/data-access/{accessId}/{decision}': { answer: DataAccess };
  'GET /v1/receivers': { answer: Receivers };
  'GET /v1/deliveries': {
    query: {
      target?: string;
      orderKey?: string;
      state?: 'pending' | 'delivered' | 'dead';
      cursor?: string;
      limit?: number;
    };
    answer: Deliveries;
  };
  'POST /v1/deliveries/resend': { body: Resend; answer: Resent };
  'POST /v1/receivers/test': { body: TestedReceiver; answer: WebhookTest };
  'POST /v1/mandates/search': {
    body: { q?: string };
    answer: {
      companies: {
        cnpj: string;
        name: string;
        version: number;
        changedAt: string;
        standing: 'active' | 'unrepresented' | 'closed';
        vacantRoles: string[];
        quorumUntil: string | null;
      }[];
      people: {
        document: string;
        name: string;
        company: { cnpj: string; name: string } | null;
        roles: string[];
        formerRoles: string[];
        record: MandatePerson | null;
      }[];
      pending: { changeId: string; cnpj: string; name: string; isNew: boolean }[];
    };
  };
  'GET /v1/mandates/companies/{cnpj}': {
    query: { day?: string; reading?: 'stored' | 'known'; version?: number };
    answer: CompanyMandate;
  };
  'GET /v1/mandates/areas': { answer: { items: { version: number; record: MandateArea }[] } };
  'GET /v1/mandates/companies/{cnpj}/signers': {
    query: {
      power: string;
      amountCents?: number;
      collateral?: 'real_estate';
      day?: string;
      reading?: 'stored' | 'known';
      version?: number;
    };
    answer: CompanySigners;
  };
  'GET /v1/mandates/companies/{cnpj}/versions': {
    query: { before?: number; limit?: number };
    answer: CompanyVersionPage;
  };
  'GET /v1/mandates/companies/{cnpj}/documents/{sha256}': { answer: Response };
  'GET /v1/mandates/companies': { query: { cursor?: string; limit?: number }; answer: CompanyPage };
  'GET /v1/mandates/companies/{cnpj}/conversion': { answer: MandateConversion };
  'POST /v1/mandates/people/lookup': {
    body: { cpf: string };
    answer: { version: number; record: MandatePerson | null; documents: MandateDocument[] };
  };
  'POST /v1/mandates/people/contact': {
    body: { cpf: string };
    answer: { name: string | null; email: string | null };
  };
  'GET /v1/mandates/people/documents/{sha256}': { answer: Response };
  'POST /v1/mandates/people/powers': { body: { cpf: string }; answer: PersonPowers };
  'POST /v1/mandates/people/powers/export': {
    body: { cpf: string; format?: 'xlsx' | 'csv' };
    answer: Response;
  };
  'GET /v1/mandates/catalog': {
    answer: {
      powers: {
        version: number;
        record: {
          key: string;
          name: string;
          guarantee?: 'fianca' | 'aval';
          hasAmount?: boolean;
          alsoIs?: string[];
        };
        builtIn: {
          key: string;
          name: string;
          guarantee?: 'fianca' | 'aval';
          hasAmount?: boolean;
          alsoIs?: string[];
        } | null;
      }[];
      disabledPowers?: {
        key: string;
        name: string;
        guarantee?: 'fianca' | 'aval';
        hasAmount?: boolean;
        alsoIs?: string[];
      }[];
      platforms: {
        version: number;
        record: { key: string; name: string; kind?: string; requiresAccess?: boolean };
        builtIn: { key: string; name: string; kind?: string; requiresAccess?: boolean } | null;
      }[];
      signatureMethods: {
        version: number;
        record: { key: string; name: string };
        builtIn: { key: string; name: string } | null;
      }[];
      canNotify: boolean;
    };
  };
  'GET /v1/mandates/setup': {
    answer: {
      usesStored: boolean;
      area: { stored: string | null; pending: string | null };
      company: { stored: string | null; pending: string | null };
    };
  };
  'GET /v1/mandates/companies/{cnpj}/statement': {
    query: { day?: string; reading?: 'stored' | 'known'; format?: 'pdf' | 'xlsx' };
    answer: Response;
  };
  'GET /v1/mandates/worklist': {
    query: {
      list?: 'lapses' | 'quorum' | 'waiting';
      days?: '30' | '60' | '90';
      cursor?: string;
      limit?: number;
    };
    answer: WorkList;
  };
  'GET /v1/mandates/worklist/export': {
    query: { days?: '30' | '60' | '90'; format?: 'csv' | 'xlsx' };
    answer: Response;
  };
  'GET /v1/mandates/worklist/subscription': { answer: WorkListSubscription };
  'PUT /v1/mandates/worklist/subscription': {
    body: { email: string; days?: 30 | 60 | 90; basedOn?: string };
    answer: WorkListSubscription;
  };
  'DELETE /v1/mandates/worklist/subscription': { answer: WorkListSubscription };
  'GET /v1/mandates/changes': {
    query: { status?: 'pending' | 'approved' | 'rejected'; cursor?: string };
    answer: {
      items: {
        id: string;
        status: 'pending' | 'approved' | 'rejected';
        subjects: string[];
        reason: string;
        isCorrection: boolean;
        inviteAgain?: boolean;
        author: { id: string; name: string | null };
        owner: { id: string; name: string | null };
        contributors: string[];
        proposedAt: string;
        decidedBy: { id: string; name: string | null } | null;
        decidedAt: string | null;
        note: string | null;
        isOutdated?: boolean;
      }[];
      next: string | null;
      received: { cnpj: string; company: string | null; name: string; sha256: string; uploadedAt: string }[];
      returned: {
        id: string;
        status: 'pending' | 'approved' | 'rejected';
        subjects: string[];
        reason: string;
        isCorrection: boolean;
        inviteAgain?: boolean;
        author: { id: string; name: string | null };
        owner: { id: string; name: string | null };
        contributors: string[];
        proposedAt: string;
        decidedBy: { id: string; name: string | null } | null;
        decidedAt: string | null;
        note: string | null;
        companies: string[];
      }[];
    };
  };
  'POST /v1/mandates/changes': {
    body: {
      records: MandateRecords;
      isCorrection?: boolean;
      basedOn?: Record<string, number>;
      merges?: boolean;
      inviteAgain?: boolean;
      resubmits?: string;
      form?: ProposalForm;
      reason: string;
      document?: string;
    };
    answer: MandateChange;
  };
  'POST /v1/mandates/changes/preview': {
    body: {
      records: MandateRecords;
      basedOn?: Record<string, number>;
      merges?: boolean;
      isCorrection?: boolean;
    };
    answer: {
      names: Record<string, string>;
      records: MandatePreview[];
      openOrders: {
        total: number;
        items: {
          orderKey: string;
          areaId: string;
          contractId: string | null;
          requester: string | null;
          power: string;
          amountCents: number | null;
          signatures: number;
        }[];
      };
      correctedOrders: {
        total: number;
        items: {
          orderKey: string;
          areaId: string;
          contractId: string | null;
          requester: string | null;
          power: string;
          amountCents: number | null;
          effect:
            | 'signature_counts'
            | 'completed'
            | 'contradiction_lifted'
            | 'signature_lost'
            | 'contradicted';
        }[];
        isWhole: boolean;
      };
      notices?: string[];
    };
  };
  'GET /v1/mandates/templates': { answer: { items: MandateTemplate[] } };
  'POST /v1/mandates/changes/signing': {
    body: { company: MandateCompany };
    answer: {
      names: Record<string, string>;
      signing: SigningRow[];
      mergedSigning: MergedSigningRow[];
      isWhole: boolean;
      states: {
        people: MandateEntryState[];
        instruments: MandateEntryState[];
        rules: MandateEntryState[];
        approvals: MandateEntryState[];
      };
    };
  };
  'GET /v1/mandates/drafts': {
    answer: { items: { name: string; title: string; page: string; savedAt: string; isRedacted: boolean }[] };
  };
  'GET /v1/mandates/drafts/{name}': { answer: { content: Record<string, unknown> | null; version: string } };
  'PUT /v1/mandates/drafts/{name}': {
    body: { title: string; page: string; content: Record<string, unknown>; basedOn?: string };
    answer: { name: string; version: string };
  };
  'DELETE /v1/mandates/drafts/{name}': { answer: { name: string; version: string } };
  'GET /v1/mandates/colleagues': { answer: Colleagues };
  'POST /v1/mandates/changes/{changeId}/owner': { body: { owner: string }; answer: MandateChangeSummary };
  'GET /v1/mandates/changes/{changeId}': { answer: MandateChange };
  'POST /v1/mandates/changes/{changeId}/approve': {
    body: { digest: string; confirmedReadings?: Record<string, string[]> };
    answer: MandateChangeSummary;
  };
  'POST /v1/mandates/changes/{changeId}/reject': { body: { reason: string }; answer: MandateChangeSummary };
  'POST /v1/mandates/approvals/{approvalId}/revoke': { answer: { id: string } };
  'GET /v1/reviews/ceilings': { answer: { items: ReviewCeiling[] } };
  'POST /v1/reviews/ceilings/{reviewId}/approve': { answer: { reviewId: string } };
  'GET /v1/orders/{orderKey}/review/colleagues': { answer: Colleagues };
  'POST /v1/orders/{orderKey}/review/owner': {
    body: { owner: string | null };
    answer: { owner: string | null };
  };
  'GET /v1/orders/{orderKey}/authorisations': { answer: { items: MandateDocument[] } };
  'POST /v1/orders/{orderKey}/authorisations': {
    query: { name: string; party?: number };
    body: Blob | Uint8Array;
    answer: MandateDocument;
  };
  'GET /v1/orders/{orderKey}/review/documents/{sha256}': { answer: Response };
  'GET /v1/orders/{orderKey}/papers': {
    answer: {
      items: {
        sha256: string;
        name: string;
        mediaType: string;
        size: number;
        uploadedBy: string | null;
        byClient: boolean;
        uploadedAt: string;
        signers: string[];
      }[];
    };
  };
  'POST /v1/orders/{orderKey}/papers': {
    query: { name: string };
    body: Blob | Uint8Array;
    answer: {
      sha256: string;
      name: string;
      mediaType: string;
      size: number;
      uploadedBy: string | null;
      byClient: boolean;
      uploadedAt: string;
      signers: string[];
    };
  };
  'GET /v1/orders/{orderKey}/papers/{sha256}': { answer: Response };
  'GET /v1/migrations': { answer: Migrations };
  'GET /v1/migrations/{id}': { answer: Migration };
  'GET /v1/models': { answer: CreditModels };
  'GET /v1/models/{model}': { answer: CreditModel };
  'GET /v1/models/{model}/versions': { answer: CreditModelVersions };
  'GET /v1/models/{model}/versions/{version}/report': { answer: Response };
  'GET /v1/models/{model}/monitoring-report': { answer: Response };
  'GET /v1/models/{model}/versions/{version}/effect': {
    query: { cutOff?: number; approvalRate?: number };
    answer: CreditModelEffect;
  };
  'POST /v1/models/{model}/promote': { body: Promotion; answer: CreditModel };
  'POST /v1/models/{model}/rollback': { body: Rollback; answer: CreditModel };
  'POST /v1/models/{model}/cut-off': { body: CutOffChange; answer: CreditModel };
  'GET /v1/models/{model}/decisions': {
    query: { applicationId?: string; cursor?: string; limit?: number };
    answer: CreditDecisionPage;
  };
  'POST /v1/models/{model}/decisions': { body: CreditApplication; answer: CreditDecision };
  'GET /v1/decisions/{decisionId}': { answer: CreditDecision };
  'GET /v1/decision-reviews': { query: { cursor?: string; limit?: number }; answer: CreditDecisionPage };
  'POST /v1/decisions/{decisionId}/review': { body: ReviewRequest; answer: CreditDecision };
  'POST /v1/decisions/{decisionId}/review/answer': { body: ReviewAnswer; answer: CreditDecision };
  'GET /v1/quorum/templates': { answer: { items: QuorumTemplate[] } };
  'POST /v1/quorum/rules': { body: QuorumRulesRequest; answer: QuorumRules };
  'POST /v1/quorum/presentations': { body: PresentationRequest; answer: Presentation };
  'POST /v1/mandates/companies/{cnpj}/documents': {
    query: { name: string };
    body: Blob | Uint8Array;
    answer: MandateDocument;
  };
  'POST /v1/mandates/people/documents': {
    query: { name: string };
    body: Blob | Uint8Array;
    answer: MandateDocument;
  };
  'POST /v1/mandates/sheets': {
    query: {
      name: string;
      replace?: 'true' | 'false';
      sheet?: string;
      hiddenRows?: 'read' | 'skip';
      map?: string | string[];
      ignore?: string | string[];
      encoding?: string;
      separator?: ';' | ',' | '	' | '|';
      quote?: '"' | "'" | 'none';
      headerLine?: number;
      columns?: string | string[];
      decimal?: ',' | '.';
      dateOrder?: 'dmy' | 'mdy';
      centuryStart?: number;
      keepTotals?: 'true' | 'false';
      shortRows?: 'true' | 'false';
    };
    body: Blob | Uint8Array;
    answer: {
      records: MandateRecords;
      basedOn: Record<string, number>;
      ignoredColumns: string[];
      errors: {
        line: number | null;
        field: string;
        message: string;
        code?: string;
        params?: Record<string, unknown>;
        found?: string;
      }[];
      questions: (
        | { about: 'sheet'; sheets: string[] }
        | { about: 'hidden-rows'; count: number; lines: number[] }
        | { about: 'column'; title: string; suggests: 'ceiling' | 'date' | 'restriction' }
      )[];
      assumed: {
        sheet: string | null;
        otherSheets: string[];
        headerLine: number | null;
        skipped: {
          reason: 'title' | 'units' | 'repeated-header' | 'total' | 'footer' | 'hidden' | 'stray';
          count: number;
          lines: number[];
        }[];
        mergedColumns: string[];
        dayFirstColumns: string[];
        texts: string[];
      } | null;
      notices: {
        line: number;
        code: 'renamed' | 'revoked' | 'title' | 'bounded';
        field: string;
        message: string;
        title?: string;
        role?: string;
      }[];
    };
  };
  'POST /v1/orders/{orderKey}/review/documents': {
    query: { name: string; party?: number };
    body: Blob | Uint8Array;
    answer: MandateDocument;
  };
  'POST /v1/quorum/decisions': {
    body: QuorumInput | QuorumBatch;
    answer: QuorumOutput | QuorumBatchDecisions;
  };
  'GET /v1/reports': {
    query: {
      status?: 'queued' | 'running' | 'completed' | 'failed' | 'cancelled' | 'expired';
      kind?: string;
      unread?: 'true' | 'false';
      cursor?: string;
      limit?: number;
    };
    answer: ReportPage;
  };
  'POST /v1/reports': { query: { wait?: number }; body: NewReport; answer: Report };
  'GET /v1/reports/kinds': { answer: ReportKinds };
  'GET /v1/reports/{reportId}': { answer: Report };
  'POST /v1/reports/{reportId}/cancel': { answer: Report };
  'POST /v1/reports/{reportId}/read': { answer: Report };
  'GET /v1/reports/{reportId}/download': { answer: DownloadLink };
  'GET /v1/reports/verification/{code}': { answer: ReportVerification };
  'GET /v1/reports/schedules': { answer: ReportSchedules };
  'POST /v1/reports/schedules': { body: NewReportSchedule; answer: ReportSchedule };
  'DELETE /v1/reports/schedules/{scheduleId}': { answer: unknown };
  'POST /v1/client-orders/search': { body: ClientOrderSearch; answer: ClientOrderPage };
  'POST /v1/reports/subject': { body: SubjectRequest; answer: SubjectReport };
  'POST /v1/privacy/access-answer': { body: SubjectRequest; answer: Response };
  'POST /v1/privacy/audit': { body: PersonAuditSearch; answer: AuditPage };
  'GET /v1/privacy/requests': { query: { month?: string; cursor?: string }; answer: SubjectRequestPage };
  'GET /v1/privacy/erasures': { query: { reference?: string }; answer: ErasureRequestList };
  'GET /v1/privacy/erasures/{id}': { answer: ErasureDetails };
  'GET /v1/privacy/holds': { answer: LegalHolds };
  'GET /v1/privacy/suppressions': { query: { reference?: string }; answer: SuppressionList };
  'POST /v1/privacy/suppressions/{id}/end': { body: SuppressionEnd; answer: Suppression };
  'POST /v1/privacy/erasure-receipt': { body: ErasureReceiptRequest; answer: Response };
  'GET /v1/privacy/record': { answer: Response };
  'GET /v1/orders/{orderKey}/signed-documents': {
    answer: { contract: MandateDocument | null; items: SignedDocument[] };
  };
  'GET /v1/reviews/documents': { answer: { items: OrderWithWaitingDocument[]; total: number } };
  'GET /v1/orders/{orderKey}/signed-documents/{sha256}/comparison': { answer: DocumentComparison };
  'GET /v1/orders/{orderKey}/signed-documents/{sha256}/pdf': { answer: Response };
  'POST /v1/orders/{orderKey}/signed-documents/{sha256}/confirm': { answer: OrderWithSignedDocument };
  'POST /v1/orders/{orderKey}/signed-documents/{sha256}/accept': {
    body: DocumentAcceptance;
    answer: OrderWithSignedDocument;
  };
  'POST /v1/orders/{orderKey}/signed-documents/{sha256}/reject': {
    body: DocumentRejection;
    answer: OrderWithSignedDocument;
  };
  'POST /v1/orders/{orderKey}/contract': { query: { name?: string }; body: Blob | Uint8Array; answer: Order };
  'POST /v1/orders/{orderKey}/signed-document': {
    query: { name?: string };
    body: Blob | Uint8Array;
    answer: OrderWithSignedDocument;
  };
  'POST /v1/signatures/check': {
    query: { company?: string; power?: string; amount?: string };
    body: Blob | Uint8Array;
    answer: SignatureCheck;
  };
};
