import type {
  Arrival,
  Call,
  CivilRecord,
  CompanyName,
  CompanyPowers,
  Notification,
  PartnerResult,
  PersonContact,
  RegistryOperator,
} from './contract.ts';
import type { AreaParameters } from './parameters.ts';
import type { ReferenceData } from './reference-data.ts';

/**
 * The partner operations that orders use. Each throws `PartnerUnavailable` if there is no trustworthy
 * response.
 */
export type Partners = {
  /**
   * Returns the parameters of a bank department (area), or null if the parameters service does not know it.
   */
  parameters(areaId: string, call: Call): Promise<PartnerResult<AreaParameters | null>>;
  domains(call: Call): Promise<PartnerResult<ReferenceData>>;
  /**
   * Returns a company's powers. `company` is a CNPJ (14 characters, upper case), and `power` is a key from
   * the reference data.
   */
  powers(input: { company: string; power: string }, call: Call): Promise<PartnerResult<CompanyPowers>>;
  /** Returns people's contact details, in any order. Unknown people are omitted. */
  people(documents: readonly string[], call: Call): Promise<PartnerResult<PersonContact[]>>;
  /**
   * Returns the civil records (birth date, legal capacity, marital status) of people who sign on their own
   * behalf, of their spouses, and of those who must co-sign for a person of limited capacity, in any order.
   * Unknown people are omitted. Never cached, because the quorum decision depends on these records.
   */
  civilRecords(documents: readonly string[], call: Call): Promise<PartnerResult<CivilRecord[]>>;
  /**
   * Returns one online banking operator record per CPF in `documents`, in input order. A person missing from
   * the operator registry is returned as inactive and without account access.
   */
  registry(
    input: { company: string; documents: readonly string[] },
    call: Call,
  ): Promise<PartnerResult<RegistryOperator[]>>;
  /** Returns company names, in any order. Unknown companies are omitted. */
  companies(documents: readonly string[], call: Call): Promise<PartnerResult<CompanyName[]>>;
  notify(input: Notification, call: Call): Promise<PartnerResult<{ id: string; channel: string | null }>>;
  /**
   * Returns the delivery status of notifications, by the partner's ids. Those whose status is still unknown
   * are omitted.
   */
  arrivals(ids: readonly string[], call: Call): Promise<PartnerResult<Arrival[]>>;
};
