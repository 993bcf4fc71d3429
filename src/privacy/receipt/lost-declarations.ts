/**
 * Corrects erasure receipts after a restore. A restore also rolls back each table's declarations of which columns
 * identify a person. A replayed erasure can therefore miss rows that it originally found through a newer declaration,
 * and its receipt must not claim that those rows are erased.
 */

import { hash } from 'node:crypto';
import { type LinkGraph, ownSubjects } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { KeptRecord } from './outcome.ts';

/** By table name, a hash of the table's settings for finding and erasing a person's rows, or '' if it has none. */
export type Declarations = Readonly<Record<string, string>>;

export const declarationsOf = ({ tables }: LinkGraph): Declarations =>
  Object.fromEntries(
    tables.values().map((table) => {
      const settings = ownSubjects(table).map((each) => [
        each.column,
        each.member,
        each.target,
        each.erase,
        each.retain,
        each.own,
        each.parts,
      ]);
      return [table.name, settings.length > 0 ? hash('sha256', JSON.stringify(settings)).slice(0, 16) : ''];
    }),
  );

/**
 * Marks a table as pending erasure if the restore changed the privacy settings with which its rows were erased
 * (`declarations` differs from `restored`). Updates this erasure's receipt and the person's later ones. Idempotent.
 */
export const reopenReceipts = async (
  db: Db,
  { reference, at, declarations }: { reference: string; at: Date; declarations: Declarations },
  restored: Declarations,
): Promise<void> => {
  const changed = Object.keys(restored).filter(
    (table) => declarations[table] && declarations[table] !== restored[table],
  );

  for (const table of changed) {
    const pending: KeptRecord = { place: 'lake', id: table, ground: 'pending', until: null, holds: [] };
    const toDo = {
      place: table,
      text: 'a restore changed its declaration; declare it as before, and erase again',
    };
    await db.query(
      `WITH reopened AS (
         UPDATE erasure_receipts r SET outcome = r.outcome || jsonb_build_object(
           'kept', (r.outcome->'kept') || $4::jsonb, 'remaining', ((r.outcome->'remaining') - $5::text) || to_jsonb($5::text),
           'toDo', coalesce(r.outcome->'toDo', '[]') || $6::jsonb)
         FROM erasure_receipts undone
         WHERE undone.reference = $1 AND undone.erased_at = $2 AND undone.outcome->'erasedByTable' ? $3
           AND r.person_ids && undone.person_ids AND r.erased_at >= undone.erased_at AND NOT r.outcome->'kept' @> $4::jsonb
         RETURNING r.*)
       INSERT INTO journal_entries (kind, body) SELECT 'privacy.receipt', to_jsonb(reopened) FROM reopened`,
      [reference, at, table, JSON.stringify([pending]), `lake ${table}`, JSON.stringify([toDo])],
    );
  }
};
