import type { Db, Tx } from '../../platform/postgres/pool.ts';

/** A change to a model. `value` is the version to promote, or the new cut-off. */
export type ModelChange = { readonly change: 'promote' | 'cut_off'; readonly value: number };

export type ChangeRequest = ModelChange & {
  readonly requestedBy: string;
  readonly requestedAt: Date;
  readonly reason: string;
};

/**
 * Whether changes need two people. The champion's definition counts too: otherwise one person could avoid the rule by
 * training a version without it.
 */
export const needsTwoPeople = async (
  db: Db,
  { model, number }: { model: string; number: number },
): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM model_versions WHERE model = $1 AND declaration::jsonb ->> 'promote' = 'two_people'
       AND (number = $2 OR number = (SELECT number FROM model_roles WHERE model = $1 AND role = 'champion' AND upper_inf(during)))`,
    [model, number],
  );
  return Boolean(rowCount);
};

/** The changes that wait for a second person. */
export const pendingChanges = async (db: Db, model: string): Promise<ChangeRequest[]> => {
  const { rows } = await db.query<ChangeRequest>(
    `SELECT change, value, requested_by AS "requestedBy", requested_at AS "requestedAt", reason
     FROM model_change_requests WHERE model = $1 ORDER BY change`,
    [model],
  );
  return rows;
};

/**
 * Records one person's approval. If someone else has requested the same change, that request is closed and returned.
 * Otherwise this becomes the open request of its kind. The caller holds the model's lock.
 */
export const approveChange = async (
  tx: Tx,
  model: string,
  approval: ChangeRequest,
): Promise<ChangeRequest | undefined> => {
  const { change, value, requestedBy, requestedAt, reason } = approval;
  const open = (await pendingChanges(tx, model)).find((each) => each.change === change);
  await tx.query('DELETE FROM model_change_requests WHERE model = $1 AND change = $2', [model, change]);
  if (open?.value === value && open.requestedBy !== requestedBy) return open;
  await tx.query(
    `INSERT INTO model_change_requests (model, change, value, requested_by, requested_at, reason) VALUES ($1, $2, $3, $4, $5, $6)`,
    [model, change, value, requestedBy, requestedAt, reason],
  );
  return undefined;
};

/**
 * Deletes a model's pending change requests. They were made under the former champion, so they lapse when it
 * is replaced.
 */
export const dropChangeRequests = async (tx: Tx, model: string): Promise<void> => {
  await tx.query('DELETE FROM model_change_requests WHERE model = $1', [model]);
};
