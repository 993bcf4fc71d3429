import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import type { Outcome } from './outcome.ts';

/** One run of `lastro erase`. */
export type ErasureRun = {
  readonly reference: string;
  /** The person's opaque ids, the current one first. */
  readonly personIds: readonly string[];
  readonly erasedBy: string;
  readonly erasedAt: Date;
  /** The legal holds that kept something. */
  readonly holdIds: readonly string[];
  readonly outcome: Outcome;
};

/** Stores a run's receipt, with an audit entry that a search for its reference finds. */
export const storeReceipt = async (tx: Tx, run: ErasureRun): Promise<void> => {
  const { reference, personIds, erasedBy, erasedAt, holdIds, outcome } = run;
  const receiptId = newId('rcp', erasedAt);

  await tx.query(
    `INSERT INTO erasure_receipts (receipt_id, reference, person_ids, erased_by, erased_at, hold_ids, outcome)
     VALUES ($1, $2, $3, $4, $5, $6, $7)`,
    [receiptId, reference, personIds, erasedBy, erasedAt, holdIds, JSON.stringify(outcome)],
  );
  const detail = { receiptId, subject: personIds[0] };
  await recordAudit(tx, { at: erasedAt, by: erasedBy, action: 'person.erase', resource: reference, detail });
};

/** Returns the runs with a reference, oldest first. */
export const runsWithReference = async (db: Db, reference: string): Promise<ErasureRun[]> => {
  const { rows } = await db.query<ErasureRun>(
    `SELECT reference, person_ids AS "personIds", erased_by AS "erasedBy", erased_at AS "erasedAt", hold_ids AS "holdIds", outcome
     FROM erasure_receipts WHERE reference = $1 ORDER BY erased_at`,
    [reference],
  );
  return rows;
};

export type IncompleteErasure = Pick<ErasureRun, 'reference' | 'erasedAt'>;

/** Returns the erasures in whose person's latest run a hold kept something. */
export const erasuresLeftBy = async (db: Db, holdId: string): Promise<IncompleteErasure[]> => {
  const { rows } = await db.query<IncompleteErasure>(
    `SELECT reference, erased_at AS "erasedAt" FROM erasure_receipts r
     WHERE $1 = ANY (hold_ids) AND NOT EXISTS (
       SELECT FROM erasure_receipts later WHERE later.person_ids && r.person_ids AND later.erased_at > r.erased_at)
     ORDER BY erased_at`,
    [holdId],
  );
  return rows;
};
