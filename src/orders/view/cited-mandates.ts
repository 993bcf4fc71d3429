import { decodeJwt } from 'jose';
import {
  type CitedMandate,
  isOnlyFromMandates,
  type MandateProvenance,
  readProvenance,
} from '../../mandates/mandates.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { type Db, preparing } from '../../platform/postgres/pool.ts';
import type { Certificate } from '../../quorum/quorum.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import type { StoredParty } from '../model.ts';

export type CitingEvidence = { query: string; sha256: string; citations: CitedMandate[] | null };

/** SQL condition: the evidence `p` is a powers response from stored mandates. */
export const isFromStoredPowersSql = `p.parceiro = 'powers' AND starts_with(p.corpo, '{"source":"mandates","versions":')`;

/** The powers responses of the order `e` that came from stored mandates, as a JSON array of `CitingEvidence`. */
export const citingEvidenceSql = `to_json(ARRAY(
  SELECT json_build_object('query', p.consulta, 'sha256', p.hash_sha256, 'citations', p.corpo::json->'citations')
  FROM evidencias p WHERE p.envelope_id = e.envelope_id AND ${isFromStoredPowersSql}))`;

/**
 * Returns the mandate records that a party's stored decision was based on. `evidence` may hold several responses to the
 * same query, so the hashes in the party's certificate identify the one that the decision used.
 */
export const certifiedCitations = (
  { document, certificate }: StoredParty,
  evidence: readonly CitingEvidence[],
  power: string,
): CitedMandate[] => {
  const own = evidence.filter(({ query }) => query === `${document} ${power}`);
  const certified = certificate && own.length > 0 ? decodeJwt<Certificate>(certificate).evidence : [];
  return own.find(({ sha256 }) => certified.some(({ hash }) => hash === `sha256:${sha256}`))?.citations ?? [];
};

/** Returns the mandate records that a simulated decision was based on, from its in-memory `evidence`. */
export const simulatedCitations = (
  { document }: StoredParty,
  evidence: readonly EvidenceItem[],
  power: string,
): CitedMandate[] => {
  const response = evidence.find(({ query }) => query === `${document} ${power}`);
  return response && isOnlyFromMandates(response) ? (JSON.parse(response.raw).citations ?? []) : [];
};

/** Returns the clause that states each rule, by the rule's id. */
export const clausesOf = (cited: readonly Pick<CitedMandate, 'rules'>[]): Record<string, string> =>
  Object.fromEntries(
    cited
      .flatMap(({ rules }) => rules)
      .flatMap(({ ids, clause }) => (clause ? ids.map((id) => [id, clause]) : [])),
  );

/** Adds each cited record's approver and file names. */
export const readCitedMandates = async (db: Db, cited: CitedMandate[]): Promise<MandateProvenance[]> =>
  cited.length > 0 ? readProvenanceInBatch(db, cited) : [];

const readProvenanceInBatch = batched(async (db: Db, lists: readonly CitedMandate[][]) => {
  const found = await readProvenance(preparing(db), lists.flat());
  return lists.map(({ length }) => found.splice(0, length));
});
