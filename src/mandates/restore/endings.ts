import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { revokeAnswer } from '../store/answers.ts';

const revokedEntry = z.object({ id: z.string(), area: z.string(), revokedAt: z.coerce.date() });
const replacedEntry = z.object({ id: z.string(), area: z.string(), by: z.string() });

/**
 * Finds stored review answers that were superseded by an answer lost in the restore. Unless they are revoked,
 * they would apply again.
 */
const findReplaced = async (db: Db, backlog: Backlog) => {
  const entries = entriesOf(backlog, 'desk.answer-replaced', replacedEntry);
  const { rows } = await db.query<{ id: string }>(
    'SELECT resposta_id AS id FROM respostas_revisao WHERE resposta_id = ANY ($1)',
    [entries.map(({ by }) => by)],
  );
  const stored = new Set(rows.map(({ id }) => id));
  const text = 'revoked, because a lost review answered otherwise';
  return entries.flatMap((entry) =>
    stored.has(entry.by) ? [] : { ...entry, revokedAt: new Date(entry.at), text },
  );
};

const replayRevocations = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  const revoked = entriesOf(backlog, 'desk.revoked', revokedEntry).map((entry) => ({
    ...entry,
    text: 'revoked',
  }));
  const undone = new Map<string, Undone>();
  for (const { id, area, revokedAt, at, text } of [...(await findReplaced(db, backlog)), ...revoked]) {
    const revocation = { id, areas: null, by: 'lastro', at: revokedAt, requestId: newId('req', revokedAt) };
    if (!undone.has(id) && (await revokeAnswer(db, revocation)))
      undone.set(id, { area, kind: 'approval', id, at, reapplied: true, text });
  }
  return [...undone.values()];
};

const replayRejections = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  const entries = entriesOf(backlog, 'desk.change-rejected', z.object({ id: z.string() }));
  const { rows } = await db.query<{ id: string; at: string; reapplied: boolean }>(
    `WITH lost AS (SELECT id, min(at) AS at FROM json_to_recordset($1) AS l (id text, at text) GROUP BY id),
     rejected AS (
       UPDATE alteracoes_mandato SET situacao = 'rejected', decidida_por = 'lastro', decidida_em = at::timestamptz,
         justificativa = 'Rejected again after a restore'
       FROM lost WHERE alteracao_id = id AND situacao = 'pending'
     )
     SELECT id, at, situacao <> 'approved' AS reapplied FROM lost JOIN alteracoes_mandato ON alteracao_id = id`,
    [JSON.stringify(entries)],
  );
  return rows.map((row) => ({
    ...row,
    area: null,
    kind: 'mandate',
    text: row.reapplied ? 'rejected' : 'was rejected, and is now approved; check its records',
  }));
};

/**
 * Deletes the work list subscriptions that were cancelled or moved to another address before the restore,
 * unless they have been recreated since.
 */
const replayUnsubscriptions = async (db: Db, backlog: Backlog): Promise<void> => {
  await db.query(
    `DELETE FROM mandate_subscriptions s USING json_to_recordset($1) AS ended (hash text, at timestamptz)
     WHERE subscription_hash(s) = hash AND subscribed_at < at`,
    [JSON.stringify(entriesOf(backlog, 'desk.unsubscribed', z.object({ hash: z.string() })))],
  );
};

/**
 * Reapplies the approval revocations, change rejections and work list unsubscriptions that a restore undid.
 * Idempotent.
 */
export const replayEndings = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  await replayUnsubscriptions(db, backlog);
  return [...(await replayRevocations(db, backlog)), ...(await replayRejections(db, backlog))];
};
