import type { Db } from '../../platform/postgres/pool.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { partyRole, personType } from '../model.ts';

/** The parties of the order `e`, as a JSON array of `StoredParty`. */
export const storedPartiesSql = `to_json(ARRAY(SELECT json_build_object(
    'role', CASE p.papel WHEN '${partyRole.requester}' THEN 'requester' ELSE 'guarantor' END,
    'type', CASE p.tipo_pessoa WHEN '${personType.company}' THEN 'company' ELSE 'person' END,
    'document', p.documento, 'name', p.nome, 'verdict', p.veredito, 'failureReason', p.motivo_falha,
    'certificate', p.certificado, 'input', p.entrada, 'output', p.saida::json, 'checked', p.conferencia,
    'people', ARRAY(SELECT json_build_object('id', q.pessoa_id, 'document', q.documento, 'name', q.nome,
        'email', q.email, 'phone', q.telefone, 'reserved', q.reservado, 'enabled', q.habilitado, 'signer', q.signatario)
      FROM participantes q WHERE q.envelope_id = p.envelope_id AND q.parte = p.parte ORDER BY q.pessoa_id))
  FROM partes p WHERE p.envelope_id = e.envelope_id ORDER BY p.parte))`;

/** The engine's inputs of the last decision, party by party. */
export const loadInputs = async (db: Db, orderKey: string): Promise<QuorumInput[]> => {
  const { rows } = await db.query<{ entrada: string }>(
    `SELECT coalesce(e.held_parties->parte->>'input', entrada) AS entrada
     FROM partes JOIN order_states e USING (envelope_id) WHERE envelope_id = $1 ORDER BY parte`,
    [orderKey],
  );
  return rows.map(({ entrada }) => JSON.parse(entrada) as QuorumInput);
};
