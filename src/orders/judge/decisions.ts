import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { AssemblyDeps } from '../assembly/assembly.ts';
import { certify } from '../decide/certify.ts';
import { insertUses } from '../decide/limit-charges.ts';
import type { Actor, OpenOrder, OrderDecision, StoredParty } from '../model.ts';
import { partiesAsStored } from '../model.ts';
import { loadInputs } from '../store/decisions.ts';
import { replaceParties } from '../store/outcome.ts';
import type { Checked } from './check-signatures.ts';

type Deps = Pick<AssemblyDeps, 'keys'>;

/** A new decision of a locked order, with the facts that it was made from. */
export type Redecision = Checked & { actor: Actor };

/**
 * JSON replacer that drops the fields that can differ between two decisions even if the signing powers are
 * the same. It also strips the mandate version from approval ids.
 */
const withoutIncidentals = (key: string, value: unknown): unknown => {
  if (key === 'at' || key === 'version' || key === 'usedCents') return undefined;
  return key === 'id' && typeof value === 'string' ? value.replace(/v\d+-(aprovacao-\d+)$/, '$1') : value;
};

/** Whether a new decision's inputs differ from those of the order's stored decision. */
export const isFromOtherData = async (
  db: Db,
  orderKey: string,
  { parties }: OrderDecision,
): Promise<boolean> =>
  JSON.stringify(await loadInputs(db, orderKey), withoutIncidentals) !==
  JSON.stringify(
    parties.map(({ input }) => JSON.parse(input)),
    withoutIncidentals,
  );

/** Whether the order's stored decision still asks somebody who has declined. */
export const asksDeclined = async (db: Db, { orderKey, declined = [] }: OpenOrder): Promise<boolean> => {
  if (declined.length === 0) return false;

  const { rowCount } = await db.query(
    'SELECT FROM participantes WHERE envelope_id = $1 AND signatario AND pessoa_id = ANY ($2) LIMIT 1',
    [orderKey, declined],
  );
  return rowCount === 1;
};

/** Returns the reason of the order's latest decline, if it gave one. */
export const lastDeclineReason = async (db: Db, orderKey: string): Promise<string | null> => {
  const { rows } = await db.query<{ reason: string | null }>(
    `SELECT detalhe->>'reason' AS reason FROM eventos_envelope
     WHERE envelope_id = $1 AND tipo_evento = 'declined' ORDER BY sequencia DESC LIMIT 1`,
    [orderKey],
  );
  return rows[0]?.reason ?? null;
};

/** Updates participants' names and contact details, so that corrections reach reminders without a new decision. */
export const updateContacts = async (tx: Tx, orderKey: string, { parties }: OrderDecision): Promise<void> => {
  const people = parties.flatMap(({ party, participants }) =>
    participants
      .filter(({ email, phone }) => email ?? phone)
      .map((person) => ({ ...person, party: party.index })),
  );
  await tx.query(
    `UPDATE participantes p SET nome = coalesce(c.name, p.nome), email = c.email, telefone = c.phone
     FROM json_to_recordset($2) AS c (party int, id text, name text, email text, phone text)
     WHERE (p.envelope_id, p.parte, p.pessoa_id) = ($1, c.party, c.id)
       AND (p.nome, p.email, p.telefone) IS DISTINCT FROM (c.name, c.email, c.phone)`,
    [orderKey, JSON.stringify(people)],
  );
};

const nextNumberSql = '(SELECT coalesce(max(decisao), 0) + 1 FROM outras_decisoes WHERE envelope_id = $1)';

/**
 * Moves the order's current decision to its history, so that the decision's certificate can still be
 * verified.
 */
const supersede = (tx: Tx, orderKey: string): Promise<unknown> =>
  tx.query(
    `INSERT INTO outras_decisoes
     SELECT envelope_id, ${nextNumberSql}, parte, true, veredito, entrada, saida, certificado,
       ARRAY(SELECT pessoa_id FROM participantes q WHERE q.envelope_id = $1 AND q.parte = p.parte AND signatario),
       ARRAY(SELECT documento FROM participantes q WHERE q.envelope_id = $1 AND q.parte = p.parte)
     FROM partes p WHERE envelope_id = $1`,
    [orderKey],
  );

/** Replaces the order's decision by a new one with a quorum, and returns its certificates. */
export const replaceDecision = async (deps: Deps, tx: Tx, redecision: Redecision): Promise<string[]> => {
  const { signing, loaded, facts, decision, at } = redecision;
  const { orderKey } = signing;
  const certificates = await certify(deps, loaded, decision, facts);
  await supersede(tx, orderKey);
  await replaceParties(tx, { orderKey, at, parties: decision.parties, certificates });
  const { rows: charged } = await tx.query<{ use: string }>(
    'DELETE FROM usos_de_limite u WHERE envelope_id = $1 RETURNING to_json(u)::text AS use',
    [orderKey],
  );
  await insertUses(tx, loaded.order, { facts, decision, at });
  // Keep the order's amount reserved against the period limits of people who are no longer signers, since
  // they may have signed already.
  if (charged.length > 0)
    await tx.query(
      `INSERT INTO usos_de_limite SELECT * FROM json_populate_recordset(NULL::usos_de_limite, $1) ON CONFLICT DO NOTHING`,
      [`[${charged.map(({ use }) => use).join()}]`],
    );

  return certificates;
};

/**
 * Adds a decision without a quorum to the order's history, and returns its certified parties. The order's
 * current decision, under which it was offered for signing, is unchanged.
 */
export const keepRefusal = async (
  deps: Deps,
  tx: Tx,
  { signing, loaded, facts, decision }: Redecision,
): Promise<StoredParty[]> => {
  const certificates = await certify(deps, loaded, decision, facts);
  const parties = partiesAsStored(decision).map((party, index) => ({
    ...party,
    certificate: certificates[index] ?? null,
  }));
  const rows = parties.map(({ verdict, input, output, certificate, people }, index) => ({
    parte: index,
    veredito: verdict,
    entrada: input,
    saida: JSON.stringify(output),
    certificado: certificate,
    documentos: people.map(({ document }) => document),
  }));
  await tx.query(
    `INSERT INTO outras_decisoes
     SELECT $1, ${nextNumberSql}, parte, false, veredito, entrada, saida, certificado, '{}', documentos
     FROM json_to_recordset($2) AS p (parte int, veredito text, entrada text, saida text, certificado text, documentos text[])`,
    [signing.orderKey, JSON.stringify(rows)],
  );
  return parties;
};
