import { decodeJwt } from 'jose';
import { type CitedMandate, type MandateProvenance, readProvenance } from '../../mandates/mandates.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { type Db, preparing } from '../../platform/postgres/pool.ts';
import type { Certificate } from '../../quorum/quorum.ts';
import type { StoredParty } from '../model.ts';

export type CitingEvidence = { query: string; sha256: string; citations: CitedMandate[] | null };

/** SQL condition: the evidence `p` is a powers response from stored mandates. */
export const isFromStoredPowersSql = `p.parceiro = 'powers' AND starts_with(p.corpo, '{"source":"mandates","versions":')`;

/** The powers responses of the order `e` that came from stored mandates, as a JSON array of `CitingEvidence`. */
export const citingEvidenceSql = `to_json(ARRAY(
  SELECT json_build_object('query', p.consulta, 'sha256', p.hash_sha256, 'citations', p.corpo::json->'citations')
  FROM evidencias p WHERE p.envelope_id = e.envelope_id AND ${isFromStoredPowersSql}))`;

/**
 * Returns the mandate records on which a party's decision was based. They are cited by the stored signing
 * powers response whose hash is in the party's certificate.
 */
export const readCitedMandates = async (
  db: Db,
  { document, certificate, verdict }: StoredParty,
  evidence: readonly CitingEvidence[],
  power: string,
): Promise<MandateProvenance[]> => {
  const own = evidence.filter(({ query }) => query === `${document} ${power}`);
  const certified =
    certificate && verdict === 'quorum' && own.length > 0 ? decodeJwt<Certificate>(certificate).evidence : [];
  const used = own.find(({ sha256 }) => certified.some(({ hash }) => hash === `sha256:${sha256}`));
  return used?.citations?.length ? readProvenanceInBatch(db, used.citations) : [];
};

const readProvenanceInBatch = batched(async (db: Db, lists: readonly CitedMandate[][]) => {
  const found = await readProvenance(preparing(db), lists.flat());
  return lists.map(({ length }) => found.splice(0, length));
});
