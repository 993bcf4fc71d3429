import { z } from 'zod';
import { mayNamePerson } from '../../platform/journal/journal.ts';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import type { Db } from '../../platform/postgres/pool.ts';

const paperEntry = z.object({ order: z.string(), sha256: z.string() });
const signatureEntry = z.object({ order: z.string(), person: z.string(), signedAt: z.string() });

type Lost = { id: string; area: string; contract: string | null; at: string };

const papersSql = `
  SELECT envelope_id AS id, area_id AS area, contrato_id AS contract, min(at) AS at, sha256
  FROM json_to_recordset($1) AS lost ("order" text, sha256 text, at text) JOIN envelopes e ON envelope_id = "order"
  WHERE NOT EXISTS (SELECT FROM papeis_assinados p WHERE (p.envelope_id, p.hash_sha256) = (e.envelope_id, sha256))
  GROUP BY envelope_id, area_id, contrato_id, sha256`;

const signaturesSql = `
  SELECT envelope_id AS id, area_id AS area, min(at) AS at,
    (SELECT contrato_id FROM envelopes WHERE envelope_id = e.envelope_id) AS contract
  FROM json_to_recordset($1) AS lost ("order" text, person text, "signedAt" timestamptz, at text)
    JOIN order_states e ON envelope_id = "order"
  WHERE recorded_state NOT IN ('signed', 'withdrawn', 'expired') AND NOT EXISTS (
    SELECT FROM assinaturas a WHERE (a.envelope_id, a.pessoa_id, a.assinada_em) = (e.envelope_id, person, "signedAt"))
  GROUP BY envelope_id, area_id`;

/**
 * Lists what a database restore has lost from orders that still exist: their files, and the signatures of
 * open orders.
 */
export const listLostEvidence = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  const papers = await db.query<Lost & { sha256: string }>(papersSql, [
    JSON.stringify(entriesOf(backlog, 'desk.paper', paperEntry)),
  ]);
  const signatures = await db.query<Lost>(signaturesSql, [
    JSON.stringify(entriesOf(backlog, 'desk.signature', signatureEntry)),
  ]);
  return [
    ...papers.rows.map(({ sha256, ...lost }) => ({
      ...lost,
      text: `received the file with the SHA-256 ${sha256}; upload it again`,
    })),
    ...signatures.rows.map((lost) => ({ ...lost, text: 'received signatures; report them again' })),
  ].map(({ contract, ...lost }) => ({
    ...lost,
    contractId: contract === null || mayNamePerson(contract) ? undefined : contract,
    kind: 'order',
    reapplied: false,
  }));
};
