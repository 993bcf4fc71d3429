import type { Approval } from '../../partners/contract.ts';
import type {
  CivilRecord,
  CompanyPowers,
  PartnerName,
  PartnerUnavailable,
  PersonContact,
  RecordedResult,
  RegistryOperator,
} from '../../partners/partners.ts';
import type { OrderParty, WaitCause } from '../model.ts';

/**
 * A partner response stored as evidence: the `query` that it answers, and the body as received. If the
 * partner has two endpoints, `address` is the one that responded.
 */
export type EvidenceItem = RecordedResult & {
  partner: PartnerName;
  query: string;
  address?: string | undefined;
};

/** A company's representatives and signing rules, from any source. People are identified by CPF. */
export type PartyPowers = Pick<CompanyPowers, 'representatives' | 'groups' | 'rules' | 'unavailable'> &
  Partial<
    Pick<
      CompanyPowers,
      | 'name'
      | 'groupNames'
      | 'omittedGroups'
      | 'facts'
      | 'approvals'
      | 'isUnknown'
      | 'permittedAct'
      | 'grantors'
      | 'restrictions'
      | 'sources'
      | 'notes'
    >
  > & {
    /**
     * The engine contract version of signing rules that are declared in a request, or that a stored mandate needs.
     * Other rules that are looked up are version 2.
     */
    version?: 2 | 3;
  };

/** The attorneys who may sign for an individual (`own`), and those who may consent for the individual's `spouse`. */
export type PartyAttorneys = Record<'own' | 'spouse', CompanyPowers | null>;

export type PartyFacts = {
  party: OrderParty;
  /** Set if the party is a natural person, and a procuração of theirs or of their spouse is stored. */
  attorneys?: PartyAttorneys | undefined;
  /**
   * The party's signing powers; null if it is a natural person, `'unavailable'` if the partner did not
   * respond.
   */
  powers: PartyPowers | null | 'unavailable';
  /**
   * The people with access to the company's bankline account (operators); null if the operator registry was
   * not needed or did not respond.
   */
  operators: RegistryOperator[] | null;
  /**
   * Approvals stored in Lastro for this party. Looked up only if the party's decision could need a review.
   */
  approvals?: readonly Approval[] | undefined;
};

export type OrderFacts = {
  parties: PartyFacts[];
  /**
   * Civil records of people who sign for themselves, and of their spouses and assistants, by CPF. null if the
   * partner did not respond.
   */
  records: ReadonlyMap<string, CivilRecord> | null;
  /**
   * Contacts by CPF, limited to those that arrived in time. The decision normally does not wait for them, but
   * takes reported deaths into account.
   */
  contacts: ReadonlyMap<string, PersonContact>;
  /** Party names by CPF or CNPJ, limited to those that arrived in time for the decision. */
  names: ReadonlyMap<string, string>;
  /**
   * Partners that failed to return data that the decision needs, in order of failure. Missing contacts count
   * only with `waitsForContacts`, or for an order that `needsCurrentAnswers`.
   */
  missing: PartnerName[];
  /** The error of each partner's last failed call. */
  errors?: ReadonlyMap<PartnerName, PartnerUnavailable>;
  /** Set if a response is missing for another cause than its partner's failure. */
  cause?: WaitCause;
  /** The partner responses used, whose hashes go into the certificate. */
  evidence: EvidenceItem[];
};
