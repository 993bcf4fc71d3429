import { isSamePerson } from '../../platform/http/same-person.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { type Objection, objectionText, overruledSql } from './objection-wording.ts';

/** A promotion or cut-off change, with its effects: the resulting cut-off and any overruled objections. */
export type ModelChange = {
  readonly change: 'promote' | 'cut_off';
  /** The version to promote, or the new cut-off. */
  readonly value: number;
  /** The cut-off after the change. Null in requests of release 0.3. */
  readonly cutOff: number | null;
  /**
   * The probability of default, if the cut-off is stated as a probability. Later versions then inherit the
   * probability rather than the points.
   */
  readonly maxProbability: number | null;
  /** The gate's objections that the change overrules. */
  readonly overruled: readonly Objection[];
};

export type ChangeRequest = ModelChange & {
  readonly requestedBy: string;
  readonly requestedAt: Date;
  readonly reason: string;
};

/** SQL for whether a row `v` of `model_versions` was trained with the rule. */
const hasRuleSql = `v.declaration::jsonb ->> 'promote' = 'two_people'`;

/** SQL for the requests of the model `$1`, except a promotion that waits because of its version's own rule. */
const fileRequestsSql = `FROM model_change_requests r WHERE model = $1 AND NOT EXISTS (
  SELECT FROM model_versions v WHERE r.change = 'promote' AND (v.model, v.number) = (r.model, r.value) AND ${hasRuleSql})`;

/**
 * Whether changes need two people: if the current definition says so, or that of the version or of the champion. The
 * champion's counts, because otherwise one person could avoid the rule by training a version without it. It still
 * counts once the model is retired.
 * @param current undefined if this process cannot read the file. An open request that no version explains then shows that
 * the file has the rule.
 */
export const needsTwoPeople = async (
  db: Db,
  { model, number }: { model: string; number: number },
  current: Pick<ModelDeclaration, 'promote'> | undefined,
): Promise<boolean> => {
  const fileHasRule = current
    ? current.promote === 'two_people'
    : Boolean((await db.query(`SELECT ${fileRequestsSql}`, [model])).rowCount);
  if (fileHasRule) {
    return true;
  }

  const { rowCount } = await db.query(
    `SELECT FROM model_versions v WHERE model = $1 AND ${hasRuleSql}
       AND (number = $2 OR number = (SELECT number FROM model_roles WHERE model = $1 AND role IN ('champion', 'retired') AND upper_inf(during)))`,
    [model, number],
  );
  return Boolean(rowCount);
};

/** Whether the definition `after` gives up the two-people rule of `before`. */
export const endsTwoPeople = (before: ModelDeclaration, after: ModelDeclaration): boolean =>
  before.promote === 'two_people' && after.promote !== 'two_people';

/** The changes that wait for a second person. */
export const pendingChanges = async (db: Db, model: string): Promise<ChangeRequest[]> => {
  const { rows } = await db.query<ChangeRequest>(
    `SELECT change, value, cut_off AS "cutOff", probability AS "maxProbability", ${overruledSql},
       requested_by AS "requestedBy", requested_at AS "requestedAt", reason
     FROM model_change_requests WHERE model = $1 ORDER BY change`,
    [model],
  );
  return rows;
};

/**
 * Whether an open change request still matches the change as it would apply now, including every objection
 * that would be overruled.
 */
const covers = (open: ModelChange, now: ModelChange): boolean =>
  open.value === now.value &&
  (open.cutOff === null || open.cutOff === now.cutOff) &&
  open.maxProbability === now.maxProbability &&
  now.overruled.every((objection) => open.overruled.map(objectionText).includes(objectionText(objection)));

/**
 * Records one person's approval of a promotion or cut-off change. If someone else has requested the same
 * change, that request is closed and returned. Otherwise this replaces the model's open promotion or cut-off
 * request. The caller holds the model's lock.
 * @param names the person's user names and e-mail addresses
 */
export const approveChange = async (
  tx: Tx,
  model: string,
  approval: ChangeRequest,
  names: readonly string[] = [],
): Promise<ChangeRequest | undefined> => {
  const { change, value, cutOff, maxProbability, overruled, requestedBy, requestedAt, reason } = approval;
  const same = (await pendingChanges(tx, model)).find(
    (open) => open.change === change && covers(open, approval),
  );
  await tx.query('DELETE FROM model_change_requests WHERE model = $1 AND change = $2', [model, change]);
  if (same && !(await isSamePerson(tx, { subject: requestedBy, names }, same.requestedBy))) return same;
  // If the same person repeats a request under another user id, keep the first id. Fewer user names and
  // e-mail addresses may be known for the new id, which would make the person harder to recognise as their
  // own second approver.
  const by = same?.requestedBy ?? requestedBy;
  await tx.query(
    `INSERT INTO model_change_requests (model, change, value, cut_off, probability, overruled_details, requested_by, requested_at, reason)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
    [model, change, value, cutOff, maxProbability, JSON.stringify(overruled), by, requestedAt, reason],
  );
  return undefined;
};

/** Deletes the requests that waited only because of a rule that the model's file no longer has. */
export const dropLapsedRequests = async (tx: Tx, model: string): Promise<void> => {
  await tx.query(`DELETE ${fileRequestsSql}`, [model]);
};

/**
 * Deletes a model's pending change requests. They were made under the former champion, so they lapse when it
 * is replaced.
 */
export const dropChangeRequests = async (tx: Tx, model: string): Promise<void> => {
  await tx.query('DELETE FROM model_change_requests WHERE model = $1', [model]);
};
