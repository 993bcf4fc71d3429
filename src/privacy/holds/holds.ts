import type { Journal } from '../../platform/journal/journal.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { Hold, HoldKind } from '../../platform/privacy/holds.ts';
import { forgetOpenCodes } from '../../platform/privacy/person-codes.ts';
import { idsOfPerson } from '../../platform/privacy/person-ids.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';

type Actor = { readonly by: string; readonly at: Date };

/** What the audit trail calls a hold's subject. Its sealed rows must not have a CPF. */
const resourceOf = (kind: HoldKind, subject: string, [personId = '']: readonly string[]): string =>
  kind === 'person' ? personId : subject;

/**
 * Places a hold on anything but an area. With the same subject and reason as one in force, it does nothing. It takes
 * the client ids of the other holds on its subject, which all have the same ones.
 */
export const placeHold = async (
  journal: Journal,
  { kind, subject, reason, orderIds = [] }: Pick<Hold, 'kind' | 'subject' | 'reason' | 'orderIds'>,
  { by, at }: Actor,
): Promise<void> => {
  const id = newId('hld', at);
  const personIds = kind === 'person' || kind === 'company' ? await idsOfPerson(journal, subject) : [];

  await transaction(journal.db, async (tx) => {
    const { rowCount } = await tx.query(
      `INSERT INTO legal_holds (hold_id, kind, subject, person_ids, reason, placed_by, placed_at, archived_orders, client_ids)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, (SELECT max(client_ids) FROM legal_holds WHERE kind = $2 AND subject = $3))
       ON CONFLICT DO NOTHING`,
      [id, kind, subject, personIds, reason, by, at, orderIds],
    );
    const resource = resourceOf(kind, subject, personIds);
    const detail = { holdId: id, kind, reason: maskText(reason) };
    if (rowCount === 1) await recordAudit(tx, { at, by, action: 'hold.place', resource, detail });
  });
};

/** Adds client ids to every hold on a person or a company. An empty list states that there are none. */
export const addClientIds = (
  { db }: Journal,
  { kind, subject, clientIds }: Required<Pick<Hold, 'kind' | 'subject' | 'clientIds'>>,
  { by, at }: Actor,
): Promise<void> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ holdId: string; personIds: string[] }>(
      `UPDATE legal_holds SET client_ids = ARRAY(SELECT DISTINCT unnest(client_ids || $3::text[]) ORDER BY 1)
       WHERE kind = $1 AND subject = $2 AND (client_ids IS NULL OR NOT client_ids @> $3::text[])
       RETURNING hold_id AS "holdId", person_ids AS "personIds"`,
      [kind, subject, clientIds],
    );

    for (const { holdId, personIds } of rows) {
      const resource = resourceOf(kind, subject, personIds);
      const detail = { holdId, kind, clients: clientIds.length };
      await recordAudit(tx, { at, by, action: 'hold.clients', resource, detail });
    }
  });

/** Lifts a hold on anything but an area, and forgets its subject. */
export const releaseHold = ({ db }: Journal, { id, kind, subject }: Hold, { by, at }: Actor): Promise<void> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ personIds: string[] }>(
      `UPDATE legal_holds SET subject = NULL, archived_orders = '{}', client_ids = NULL, released_at = $2
       WHERE hold_id = $1 AND released_at IS NULL
       RETURNING person_ids AS "personIds"`,
      [id, at],
    );
    await forgetOpenCodes(tx, [id]);
    for (const { personIds } of rows) {
      const resource = resourceOf(kind, subject, personIds);
      await recordAudit(tx, { at, by, action: 'hold.release', resource, detail: { holdId: id, kind } });
    }
  });
