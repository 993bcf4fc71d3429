import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { subjectsOf } from '../decide/review/about.ts';
import { loadInputs } from './decisions.ts';

/** Records what an order's stored decision can ask a reviewer, unless that is on record since the last review. */
export const rememberSubjects = async (tx: Tx, orderKey: string): Promise<void> => {
  const subjects = subjectsOf(await loadInputs(tx, orderKey));
  await tx.query('INSERT INTO review_subjects VALUES ($1, $2) ON CONFLICT DO NOTHING', [orderKey, subjects]);
};

/** Whether `inputs` can ask something that the order could not when it began to wait, or after its last review. */
export const hasNewSubjects = async (
  db: Db,
  orderKey: string,
  inputs: readonly QuorumInput[],
): Promise<boolean> => {
  const { rows } = await db.query(
    'SELECT FROM review_subjects WHERE envelope_id = $1 AND NOT subjects @> $2',
    [orderKey, subjectsOf(inputs)],
  );
  return rows.length > 0;
};
