import type { PersonContact } from '../../partners/partners.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { version } from '../../platform/version.ts';
import type { QuorumInput, Verdict } from '../../quorum/contract.ts';
import type { Contact } from '../judge/snapshot.ts';
import { partyRole, personType, type StoredParty } from '../model.ts';

/** The parties of the order `e`, as a JSON array of `StoredParty`. */
export const storedPartiesSql = `to_json(ARRAY(SELECT json_build_object(
    'role', CASE p.papel WHEN '${partyRole.requester}' THEN 'requester' ELSE 'guarantor' END,
    'type', CASE p.tipo_pessoa WHEN '${personType.company}' THEN 'company' ELSE 'person' END,
    'document', p.documento, 'name', p.nome, 'verdict', p.veredito, 'failureReason', p.motivo_falha,
    'certificate', p.certificado, 'input', p.entrada, 'output', p.saida::json, 'checked', p.conferencia,
    'people', ARRAY(SELECT json_build_object('id', q.pessoa_id, 'document', q.documento, 'name', q.nome,
        'email', q.email, 'phone', q.telefone, 'reserved', q.reservado, 'enabled', q.habilitado, 'signer', q.signatario,
        'reservationTexts', q.reservation_texts)
      FROM participantes q WHERE q.envelope_id = p.envelope_id AND q.parte = p.parte ORDER BY q.pessoa_id))
  FROM partes p WHERE p.envelope_id = e.envelope_id ORDER BY p.parte))`;

/** SQL for the CPF and name of the recipient of notification `n`, also if a new decision has left them out. */
export const recipientSql = `SELECT documento, nome FROM (
    SELECT 1 AS place, parte, documento, nome FROM participantes WHERE envelope_id = n.envelope_id AND pessoa_id = n.destinatario
    UNION ALL
    SELECT 2, parte, documento, nome FROM former_signers WHERE envelope_id = n.envelope_id AND pessoa_id = n.destinatario
  ) known ORDER BY place, parte LIMIT 1`;

/** The engine's inputs of the last decision of `order_states e`, party by party, as a JSON array of texts. */
export const inputsSql = `to_json(ARRAY(SELECT coalesce(e.held_parties->p.parte->>'input', p.entrada)
  FROM partes p WHERE p.envelope_id = e.envelope_id ORDER BY p.parte))`;

/** The engine's inputs of the last decision, party by party. */
export const loadInputs = async (db: Db, orderKey: string): Promise<QuorumInput[]> => {
  const { rows } = await db.query<{ inputs: string[] }>(
    `SELECT ${inputsSql} AS inputs FROM order_states e WHERE envelope_id = $1`,
    [orderKey],
  );
  return rows.flatMap(({ inputs }) => inputs.map((input) => JSON.parse(input) as QuorumInput));
};

/** Like `loadInputs`, for the last decision with a quorum. */
export const loadOfferedInputs = async (db: Db, orderKey: string): Promise<QuorumInput[]> => {
  const { rows } = await db.query<{ input: QuorumInput }>(
    'SELECT entrada::json AS input FROM partes WHERE envelope_id = $1 ORDER BY parte',
    [orderKey],
  );
  return rows.map(({ input }) => input);
};

/** Two columns about the party `p`: the ids of its signers, and the CPFs of all its people. */
export const listedPeopleSql = `
  ARRAY(SELECT pessoa_id FROM participantes q WHERE (q.envelope_id, q.parte) = (p.envelope_id, p.parte) AND signatario),
  ARRAY(SELECT documento FROM participantes q WHERE (q.envelope_id, q.parte) = (p.envelope_id, p.parte))`;

export const historyTable = `outras_decisoes
  (envelope_id, decisao, parte, substituida, veredito, entrada, saida, certificado, signatarios, documentos)`;

export const nextDecisionSql = (orderKey: string): string =>
  `(SELECT coalesce(max(decisao), 0) + 1 FROM outras_decisoes d WHERE d.envelope_id = ${orderKey})`;

/** Adds a decision without a quorum to a locked order's history. */
export const insertRefusal = async (
  tx: Tx,
  orderKey: string,
  parties: readonly StoredParty[],
): Promise<void> => {
  const rows = parties.map(({ verdict, input, output, certificate, people }, party) => ({
    party,
    verdict,
    input,
    output: JSON.stringify(output),
    certificate,
    documents: people.map(({ document }) => document),
  }));

  await tx.query(
    `INSERT INTO ${historyTable}
     SELECT $1, ${nextDecisionSql('$1')}, party, false, verdict, input, output, certificate, '{}', documents
     FROM json_to_recordset($2) AS p (party int, verdict text, input text, output text, certificate text, documents text[])`,
    [orderKey, JSON.stringify(rows)],
  );
};

export const updateContacts = async (
  tx: Tx,
  orderKey: string,
  contacts: readonly Contact[],
): Promise<void> => {
  await tx.query(
    `UPDATE participantes p SET nome = c.name, email = c.email, telefone = c.phone
     FROM json_to_recordset($2) AS c (party int, id text, name text, email text, phone text)
     WHERE (p.envelope_id, p.parte, p.pessoa_id) = ($1, c.party, c.id)`,
    [orderKey, JSON.stringify(contacts)],
  );
};

/** Stores the contact details that arrived after the decision. */
export const addContacts = async (
  db: Db,
  orderKey: string,
  contacts: readonly PersonContact[],
): Promise<void> => {
  await db.query(
    `UPDATE participantes p SET nome = coalesce(p.nome, c.name), email = c.email, telefone = c.phone
     FROM json_to_recordset($2) AS c (document text, name text, email text, phone text)
     WHERE p.envelope_id = $1 AND p.documento = c.document`,
    [orderKey, JSON.stringify(contacts)],
  );
};

/** Records that this release would have made the same decision as the one that did. */
export const confirmDecision = async (db: Db, orderKey: string): Promise<void> => {
  await db.query('UPDATE envelopes SET versao_decisao = $2 WHERE envelope_id = $1', [orderKey, version]);
};

/** One party in one decision. `decision` is its number in the history, or null for the current one. */
type CertifiedParty = {
  decision: number | null;
  lastDecision: number | null;
  verdict: Verdict;
  certificate: string | null;
  stableUntil: string | null;
};

/** Lists the certificates of all of an order's decisions, the current one first. */
export const listCertificates = async (db: Db, orderKey: string): Promise<CertifiedParty[]> => {
  const { rows } = await db.query<CertifiedParty>(
    `SELECT decisao AS decision, max(decisao) OVER () AS "lastDecision", veredito AS verdict, certificado AS certificate,
       saida::json->>'stableUntil' AS "stableUntil" FROM (
       SELECT NULL::int AS decisao, parte, veredito, certificado, saida FROM partes WHERE envelope_id = $1
       UNION ALL
       SELECT decisao, parte, veredito, certificado, saida FROM outras_decisoes WHERE envelope_id = $1
     ) d ORDER BY decisao NULLS FIRST, parte`,
    [orderKey],
  );
  return rows;
};
