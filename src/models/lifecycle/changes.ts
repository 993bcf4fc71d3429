import { ExpectedError } from '../../platform/errors.ts';
import type { OutboxDeps } from '../../platform/messaging/outbox.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { objectionsAtCutOff } from '../gate/fairness.ts';
import { judge } from '../gate/objections.ts';
import { cutOffFor, looksLikePercentage } from '../scorecard/calibration.ts';
import {
  approveChange,
  dropLapsedRequests,
  type ModelChange,
  needsTwoPeople,
} from '../versions/approvals.ts';
import { loadWithCutOff, storeCutOff } from '../versions/cut-off.ts';
import { type Objection, objectionId, objectionText } from '../versions/objection-wording.ts';
import { currentRoles, lockRoles, ObjectionsError, promote } from '../versions/roles.ts';
import { findVersion, type Version } from '../versions/versions.ts';

/**
 * The result of a change request. `requested` means that it awaits a second person, and nothing has changed
 * yet.
 */
export type ChangeStatus = 'applied' | 'requested';

export type Requester = {
  readonly by: string;
  /** The requester's user names and e-mail addresses. */
  readonly names?: readonly string[] | undefined;
  readonly reason: string;
  readonly at: Date;
  /** The model's current definition, if this process can read its file. */
  readonly definition?: ModelDeclaration | undefined;
  /** Called if the change needs two people; throws unless the requester is known to be a person. */
  readonly requirePerson?: () => void;
};

/**
 * Applies the two-person rule. Returns the reason to record with the change, or undefined while the change
 * waits for a second person.
 */
const authorize = async (
  tx: Tx,
  version: Version,
  change: ModelChange,
  { by, names, reason, at, definition, requirePerson }: Requester,
): Promise<string | undefined> => {
  const { model, areaId } = version;
  if (!(await needsTwoPeople(tx, version, definition))) {
    // A request from before the rule's removal would keep the rule in force for a process without the file.
    await dropLapsedRequests(tx, model);
    return reason;
  }

  requirePerson?.();
  const first = await approveChange(
    tx,
    model,
    { ...change, requestedBy: by, requestedAt: at, reason },
    names,
  );
  if (first) return `${reason} (requested by ${first.requestedBy}: ${first.reason})`;
  await recordAudit(tx, {
    at,
    by,
    areaId,
    action: 'model.change_request',
    resource: model,
    detail: { ...change, overruled: change.overruled.map(objectionText), reason },
  });
  return undefined;
};

/** The objections that a person overrules: those with these ids, or all of them. */
export type Overruling = {
  readonly overrule?: readonly string[] | undefined;
  readonly despiteObjections?: boolean | undefined;
};

export const standingObjections = (
  objections: readonly Objection[],
  { despiteObjections, overrule = [] }: Overruling,
): Objection[] =>
  despiteObjections ? [] : objections.filter((each) => !overrule.includes(objectionId(each)));

/**
 * Promotes a version on a person's request, or records the request if the model needs two people.
 * @throws ObjectionsError the gate objects and is not overruled
 */
export const requestPromotion = async (
  deps: OutboxDeps,
  tx: Tx,
  version: Version,
  request: Requester & Overruling,
): Promise<ChangeStatus> => {
  const { model, number } = version;
  const { by, at } = request;
  await lockRoles(tx, model);
  if ((await currentRoles(tx, model)).champion === number) return 'applied';

  const { objections, settled } = await judge(tx, version);
  const standing = standingObjections(objections, request);
  if (standing.length > 0) {
    throw new ObjectionsError(`version ${number} of ${model} may not become the champion`, standing);
  }

  const { from: cutOff, maxProbability = null } = (await loadWithCutOff(tx, model, number)).approve;
  const overruled = [...objections, ...settled];
  const terms = { value: number, cutOff, maxProbability, overruled };
  const reason = await authorize(tx, version, { change: 'promote', ...terms }, request);
  if (reason === undefined) return 'requested';
  await promote(deps, tx, version, { by, at, reason, overruled });
  return 'applied';
};

export class NoChampionError extends ExpectedError {
  constructor(model: string) {
    super(`Model ${model} has no champion. Promote a version first.`, 1);
  }
}

export class CutOffUnitError extends ExpectedError {
  constructor(cutOff: number) {
    super(
      `A cut-off of ${cutOff} points would approve everybody. For a default probability, write ${cutOff}% (over HTTP, maxProbability: ${cutOff / 100}). To approve everybody, write 0.`,
    );
  }
}

/** A cut-off in points, or as the highest probability of default to approve. */
export type WantedCutOff = number | { readonly probability: number };

/** @throws CutOffUnitError */
export const requireCutOffUnit = (wanted: WantedCutOff): void => {
  if (typeof wanted === 'number' && looksLikePercentage(wanted)) throw new CutOffUnitError(wanted);
};

/**
 * Sets the lowest score, or the highest probability of default, that the champion approves, without retraining.
 * @throws NoChampionError, CutOffUnitError
 * @throws ObjectionsError the cut-off fails the gate's fairness check, which is not overruled
 */
export const requestCutOff = async (
  tx: Tx,
  model: string,
  wanted: WantedCutOff,
  request: Requester & Overruling,
): Promise<ChangeStatus> => {
  requireCutOffUnit(wanted);
  await lockRoles(tx, model);
  const { champion } = await currentRoles(tx, model);
  if (champion === undefined) throw new NoChampionError(model);
  const { approve, calibration } = await loadWithCutOff(tx, model, champion);
  const before = approve.from;
  const probability = typeof wanted === 'number' ? undefined : wanted.probability;
  const cutOff = typeof wanted === 'number' ? wanted : cutOffFor(calibration, wanted.probability);
  if (before === cutOff && probability === approve.maxProbability) return 'applied';

  const version = await findVersion(tx, model, String(champion));
  const overruled = await objectionsAtCutOff(tx, version, cutOff);
  const standing = standingObjections(overruled, request);
  if (standing.length > 0) {
    throw new ObjectionsError(`the cut-off of ${model} may not become ${cutOff} points`, standing);
  }

  const terms = { value: cutOff, cutOff, maxProbability: probability ?? null, overruled };
  const reason = await authorize(tx, version, { change: 'cut_off', ...terms }, request);
  if (reason === undefined) return 'requested';
  await storeCutOff(tx, version, {
    by: request.by,
    at: request.at,
    reason,
    before,
    cutOff,
    probability,
    overruled,
  });
  return 'applied';
};
