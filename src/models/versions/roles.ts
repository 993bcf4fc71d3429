import { ExpectedError } from '../../platform/errors.ts';
import type { OutboxDeps } from '../../platform/messaging/outbox.ts';
import { type Db, prepared, type Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { notifyArea } from '../events.ts';
import { dropChangeRequests } from './approvals.ts';
import { loadWithCutOff, storeCutOff } from './cut-off.ts';
import { type Objection, objectionId, objectionText, overruledSql } from './objection-wording.ts';
import { findVersion, type Version } from './versions.ts';

/** `retired` is held by the last champion of a model that no longer decides. */
export type Role = 'champion' | 'challenger' | 'retired';

export type RoleAssignment = {
  readonly role: Role;
  readonly number: number;
  readonly from: Date;
  /** When the role ended, or null if the version still has it. */
  readonly to: Date | null;
  readonly by: string;
  readonly reason: string;
  /** The gate's objections that this promotion overruled. */
  readonly overruled: readonly Objection[];
};

/** Returns a model's role assignments, newest first. */
export const roleHistory = async (db: Db, model: string): Promise<RoleAssignment[]> => {
  const { rows } = await db.query<RoleAssignment>(
    `SELECT role, number, lower(during) AS "from", upper(during) AS "to", given_by AS "by", reason, ${overruledSql}
     FROM model_roles WHERE model = $1 ORDER BY lower(during) DESC, role`,
    [model],
  );
  return rows;
};

export type Roles = { readonly champion: number | undefined; readonly challenger: number | undefined };

const rolesSql = prepared(
  'models.roles',
  'SELECT role, number FROM model_roles WHERE model = $1 AND upper_inf(during)',
);

/** The current champion and challenger. */
export const currentRoles = async (db: Db, model: string): Promise<Roles> => {
  const { rows } = await db.query<{ role: Role; number: number }>(rolesSql([model]));
  const of = (role: Role): number | undefined => rows.find((row) => row.role === role)?.number;
  return { champion: of('champion'), challenger: of('challenger') };
};

/** The models that decide, each with its champion. */
export const listChampions = async (db: Db): Promise<{ model: string; number: number }[]> => {
  const { rows } = await db.query<{ model: string; number: number }>(
    "SELECT model, number FROM model_roles WHERE role = 'champion' AND upper_inf(during) ORDER BY model",
  );
  return rows;
};

export const isRetired = async (db: Db, model: string): Promise<boolean> =>
  (await db.query<{ role: Role }>(rolesSql([model]))).rows.some(({ role }) => role === 'retired');

export type RoleChange = {
  readonly by: string;
  readonly reason: string;
  readonly overruled?: readonly Objection[];
};

/** Takes a transaction-level advisory lock that serialises changes to a model's roles. */
export const lockRoles = async (tx: Tx, model: string): Promise<void> => {
  await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('model_roles ' || $1, 0))", [model]);
};

/**
 * Ends the current role assignment and starts the next at the same database timestamp, so that readers always
 * see exactly one champion. An undefined `number` leaves the role vacant.
 */
const replaceHolder = async (
  tx: Tx,
  model: string,
  role: Role,
  number: number | undefined,
  { by, reason, overruled = [] }: RoleChange,
): Promise<void> => {
  const { rows } = await tx.query<{ now: string }>('SELECT clock_timestamp()::text AS now');
  const now = rows[0]?.now;
  await tx.query(
    `UPDATE model_roles SET during = tstzrange(lower(during), $3)
     WHERE model = $1 AND role = $2 AND upper_inf(during)`,
    [model, role, now],
  );
  if (number === undefined) return;
  await tx.query(
    `INSERT INTO model_roles (model, role, number, during, given_by, reason, overruled_details)
     VALUES ($1, $2, $3, tstzrange($4, NULL), $5, $6, $7)`,
    [model, role, number, now, by, reason, JSON.stringify(overruled)],
  );
};

/** Makes a version the challenger, which scores applications alongside the champion without deciding them. */
export const addChallenger = async (
  tx: Tx,
  { model, number }: Pick<Version, 'model' | 'number'>,
  given: RoleChange,
): Promise<void> => {
  await lockRoles(tx, model);
  await replaceHolder(tx, model, 'challenger', number, given);
};

export type Promote = RoleChange & {
  readonly at: Date;

  /** The expected current champion. If another version is champion, nothing changes. */
  readonly from?: number | undefined;
};

/**
 * Makes a version the champion, with its effective cut-off. `requestPromotion` evaluates the gate first.
 */
export const promote = async (
  deps: OutboxDeps,
  tx: Tx,
  version: Version,
  { at, from, ...given }: Promote,
): Promise<void> => {
  const { model, number, areaId } = version;
  const objections = given.overruled?.map(objectionText) ?? [];

  await lockRoles(tx, model);
  const { champion, challenger } = await currentRoles(tx, model);
  if (champion === number || (from !== undefined && champion !== from)) return;
  const approveOf = async (each: number) => (await loadWithCutOff(tx, model, each)).approve;
  const cutOffBefore = champion === undefined ? null : (await approveOf(champion)).from;
  const { from: cutOff, maxProbability: probability } = await approveOf(number);
  await replaceHolder(tx, model, 'retired', undefined, given);
  await replaceHolder(tx, model, 'champion', number, given);
  // If the version inherited the former champion's cut-off, store it as this version's cut-off.
  const own = await approveOf(number);
  if (own.from !== cutOff || own.maxProbability !== probability)
    await storeCutOff(tx, version, {
      by: given.by,
      at,
      reason: 'kept at promotion',
      before: own.from,
      cutOff,
      probability,
    });
  await dropChangeRequests(tx, model);
  if (challenger === number) await replaceHolder(tx, model, 'challenger', undefined, given);
  await recordAudit(tx, {
    at,
    by: given.by,
    areaId,
    action: 'model.promote',
    resource: `${model} ${number}`,
    detail: { reason: given.reason, before: champion ?? null, objections, cutOffBefore, cutOff },
  });
  await notifyArea(deps, tx, { type: 'model.promoted', areaId, at, model, version: number });
};

/**
 * Ends a model's decisions and monitoring. Like a rollback, it grants no credit, so it needs no second person.
 * @returns the version that was the champion; undefined if there was none, and nothing has changed
 */
export const retire = async (
  tx: Tx,
  model: string,
  { at, ...given }: RoleChange & { readonly at: Date },
): Promise<number | undefined> => {
  await lockRoles(tx, model);
  const { champion } = await currentRoles(tx, model);
  if (champion === undefined) {
    return undefined;
  }

  await replaceHolder(tx, model, 'champion', undefined, given);
  await replaceHolder(tx, model, 'challenger', undefined, given);
  await replaceHolder(tx, model, 'retired', champion, given);
  await dropChangeRequests(tx, model);

  const { areaId } = await findVersion(tx, model, String(champion));
  const { by, reason } = given;
  await recordAudit(tx, {
    at,
    by,
    areaId,
    action: 'model.retire',
    resource: `${model} ${champion}`,
    detail: { reason },
  });
  return champion;
};

export class ObjectionsError extends ExpectedError {
  /** @param refusal what may not happen, such as `version 2 of giro may not become the champion` */
  constructor(refusal: string, objections: readonly Objection[]) {
    const flags = objections.map((each) => `--overrule ${objectionId(each)}`).join(' ');
    super(`${refusal}: ${objections.map(objectionText).join('; ')}. To overrule the gate, add ${flags}`, 1);
    this.name = 'ObjectionsError';
  }
}

/**
 * Returns the stack of champions after each champion assignment, oldest first. A return to the previous
 * champion pops the stack, so a rollback never reinstates a version that an earlier rollback removed.
 */
export const championStacks = (history: readonly RoleAssignment[]): number[][] => {
  const stack: number[] = [];
  return history.toReversed().flatMap(({ role, number }) => {
    if (role !== 'champion') return [];
    if (stack.at(-2) === number) stack.pop();
    else if (stack.at(-1) !== number) stack.push(number);
    return [[...stack]];
  });
};

/** Returns the champion that a rollback of this version reinstates, or undefined if there is none. */
export const formerChampion = async (
  db: Db,
  model: string,
  number: number | undefined,
): Promise<number | undefined> =>
  championStacks(await roleHistory(db, model))
    .findLast((stack) => stack.at(-1) === number)
    ?.at(-2);
