import { ExpectedError } from '../../platform/errors.ts';
import { runOrigin, runUnderLease } from '../../platform/jobs/runs.ts';
import { assertFence } from '../../platform/ledger/leases.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { notifyArea } from '../events.ts';
import { hasVariablesOf } from '../features/rivals.ts';
import { type Pairing, pairVersions, storePairing } from '../gate/comparisons.ts';
import { gatherForBoth } from '../gate/gather-both.ts';
import { judge, objectionsTo } from '../gate/objections.ts';
import { isPromotedByGate } from '../monitoring/retraining.ts';
import { type FittedVersion, fitVersion } from '../training/fit-version.ts';
import { importedModelOf, readImportedModel } from '../training/imported-model.ts';
import { currentSnapshots, gatherPeople, queriesOf, type TrainingAsOf } from '../training/people.ts';
import type { TrainDeps } from '../training/train-deps.ts';
import { storeValidation, validate } from '../training/validation.ts';
import { needsTwoPeople } from '../versions/approvals.ts';
import { withInheritedCutOff } from '../versions/cut-off.ts';
import { objectionText } from '../versions/objection-wording.ts';
import { changesBeyondWording, scoreAlike } from '../versions/rewording.ts';
import { addChallenger, currentRoles, isRetired, lockRoles, promote, type Role } from '../versions/roles.ts';
import {
  listVersions,
  loadArtefact,
  loadTrained,
  readProvenance,
  storeVersion,
  type TrainedVersion,
  type Version,
} from '../versions/versions.ts';
import { pinSnapshots } from './training-snapshots.ts';

export const trainKind = 'model_train';

export type TrainOptions = {
  /** Train only on data known on this day. Default: today. */
  readonly asOf?: string | undefined;
  /** The reason for training, recorded in the audit trail. */
  readonly reason: string;
  /** A version to repeat, on its own data, with the definition's wording. The result gets no role. */
  readonly rewords?: Version | undefined;
  readonly signal?: AbortSignal;
};

/**
 * The number of recent versions to compare a new one with. Any of them may be the champion by the time it is
 * promoted.
 */
const recentVersions = 3;

/** Compares a new version with the champion, and with the newest versions whose variables the definition still has. */
const compareWithOthers = async (
  deps: TrainDeps,
  trained: TrainedVersion,
  champion: number | undefined,
  signal: AbortSignal,
): Promise<Map<number, Pairing>> => {
  const { pool } = deps;
  const { declaration } = trained;
  const { model } = trained.artefact;
  const pairings = new Map<number, Pairing>();
  for (const { number } of (await listVersions(pool, model)).slice(0, recentVersions)) {
    const other = await loadTrained(pool, model, number);
    if (number !== champion && !other.artefact.onnx && hasVariablesOf(declaration, other.artefact))
      pairings.set(number, await pairVersions(deps, other, trained, signal));
  }
  if (champion === undefined) return pairings;

  const stored = await loadTrained(pool, model, champion);
  try {
    if (!hasVariablesOf(declaration, stored.artefact)) await gatherForBoth(deps, stored, trained, { signal });
  } catch (error) {
    // A champion whose data are gone must stay replaceable. The gate objects to the missing comparison.
    if (signal.aborted || !(error instanceof ExpectedError)) throw error;
    return pairings;
  }
  return pairings.set(champion, await pairVersions(deps, stored, trained, signal));
};

/**
 * Makes a new version the challenger or the champion if it passes the promotion gate. The gate is evaluated
 * again here, because the champion may have changed during training. A version that only awaits its callers
 * becomes the challenger, and one of a retired model gets no role.
 */
const assignRole = async (
  deps: TrainDeps,
  tx: Tx,
  { version, declaration }: { version: Version; declaration: ModelDeclaration },
  given: { by: string; reason: string; at: Date },
): Promise<Exclude<Role, 'retired'> | null> => {
  await lockRoles(tx, version.model);
  const isAutomatic = isPromotedByGate(declaration, given.reason);
  const { objections, settled, champion } = await judge(tx, version, { isAutomatic });
  const isSound = objections.every(({ code }) => code === 'callers') && settled.length === 0;
  if (!isSound || (await isRetired(tx, version.model))) return null;

  if (isAutomatic && objections.length === 0 && !(await needsTwoPeople(tx, version, declaration))) {
    await promote(deps, tx, version, given);
    return 'champion';
  }
  if (champion === undefined) return null;
  await addChallenger(tx, version, given);
  return 'challenger';
};

type Fit = { readonly moment: TrainingAsOf; readonly fitted: FittedVersion };

/** Trains a stored version again, with its as-of date, table snapshots and algorithm. */
const refit = async (
  deps: TrainDeps,
  version: Version,
  declaration: ModelDeclaration,
  signal?: AbortSignal,
): Promise<Fit> => {
  const { moment } = await readProvenance(deps.pool, version);
  const artefact = await loadArtefact(deps.pool, version.model, version.number);
  const options = { moment, imported: importedModelOf(artefact), algorithm: artefact.algorithm ?? 1, signal };
  return { moment, fitted: await fitVersion(deps, declaration, options) };
};

/** @throws ExpectedError if the definition changes more than the wording, or the scores would change */
const fitRewording = async (
  deps: TrainDeps,
  original: Version,
  declaration: ModelDeclaration,
  signal: AbortSignal,
): Promise<Fit> => {
  const { model, number } = original;
  const changed = changesBeyondWording((await readProvenance(deps.pool, original)).declaration, declaration);
  if (changed.length > 0)
    throw new ExpectedError(
      `The definition changes more than the wording of version ${number}: ${changed.join(', ')}. Undo that, or run \`lastro model train ${model}\`.`,
      1,
    );

  const fit = await refit(deps, original, declaration, signal);
  if (scoreAlike(fit.fitted.artefact, await loadArtefact(deps.pool, model, number))) return fit;
  throw new ExpectedError(
    `Version ${number} does not give the same scores when trained again, so it cannot be reworded. Run \`lastro model train ${model}\`.`,
    1,
  );
};

const fitAnew = async (
  deps: TrainDeps,
  asOf: string,
  declaration: ModelDeclaration,
  signal: AbortSignal,
): Promise<Fit> => {
  await deps.refreshSources(queriesOf(declaration));

  const moment = { asOf, snapshots: await currentSnapshots(deps, declaration) };
  const imported = await readImportedModel(declaration);
  return { moment, fitted: await fitVersion(deps, declaration, { moment, imported, signal }) };
};

/**
 * Trains a version and stores it with the snapshots of its data. If it passes the gate it becomes the challenger, or
 * the champion if the definition leaves that to the gate. The same definition, day and snapshots give the same version.
 * @throws ExpectedError there is nothing to train on, or the definition does not fit its tables
 */
export const trainModel = (
  deps: TrainDeps,
  declaration: ModelDeclaration,
  { asOf, reason, rewords, signal }: TrainOptions,
) => {
  const { pool, lake, clock } = deps;
  const { name: model } = declaration;
  const input = { model, asOf, reason, rewords: rewords?.number };
  return runUnderLease(
    { pool, clock, signal },
    { kind: trainKind, subject: model, source: 'lake', input },
    async (run) => {
      const day = rewords?.asOf ?? asOf ?? dayInBrazil(clock());
      run.note(`training as of ${day}`);
      const { moment, fitted } = await (rewords
        ? fitRewording(deps, rewords, declaration, run.signal)
        : fitAnew(deps, day, declaration, run.signal));
      const { champion } = await currentRoles(pool, model);
      const validation = await validate(deps, declaration, fitted.artefact);
      const trained = { artefact: fitted.artefact, declaration, moment };
      const pairings = await compareWithOthers(deps, trained, champion, run.signal);
      const objections = objectionsTo({
        isAutomatic: isPromotedByGate(declaration, reason) && !rewords,
        artefact: await withInheritedCutOff(pool, fitted.artefact, champion),
        declaration,
        evaluation: fitted.evaluation,
        validation,
        pairing: champion === undefined ? undefined : pairings.get(champion),
      }).map(objectionText);
      const lackedComparison = champion !== undefined && !pairings.has(champion);
      if (lackedComparison) {
        objections.push('it could not be compared with the champion when it was trained');
      }

      const given = { by: runOrigin().startedBy, reason, at: run.at };
      return transaction(pool, async (tx) => {
        await assertFence(tx, run.fence);
        const { version, isNew } = await storeVersion(tx, {
          declaration,
          moment,
          fitted,
          objections,
          lackedComparison,
          runId: run.runId,
          by: given.by,
          at: run.at,
        });
        let role: Exclude<Role, 'retired'> | null = null;
        if (isNew) {
          await storeValidation(tx, version, validation);
          for (const [other, pairing] of pairings)
            await storePairing(tx, model, [other, version.number], pairing);
          await pinSnapshots(lake, tx, version, moment);
          const { number, versionId, areaId } = version;
          await recordAudit(tx, {
            at: run.at,
            by: given.by,
            areaId,
            action: 'model.train',
            resource: `${model} ${number}`,
            detail: { versionId, reason, objections },
          });
          await notifyArea(deps, tx, { type: 'model.trained', areaId, at: run.at, model, version: number });
          if (!rewords) role = await assignRole(deps, tx, { version, declaration }, given);
        }
        await run.finish(tx, {
          counts: { version: version.number, people: fitted.evaluation.people },
          details: { reason },
        });
        return { version, isNew, role };
      });
    },
  );
};

/**
 * Retrains a model version with its original definition, as-of date, table snapshots and training algorithm.
 * Returns the stored and the new hash, which are equal if the result is byte-identical.
 */
export const reproduceVersion = async (deps: TrainDeps, version: Version, signal?: AbortSignal) => {
  const { declaration } = await readProvenance(deps.pool, version);
  const { fitted } = await refit(deps, version, declaration, signal);
  return { expected: version.versionId, found: fitted.versionId };
};

/** Computes the validation counts of a version that was stored without them, from its snapshots. */
export const completeValidation = async (
  deps: TrainDeps,
  version: Version,
  signal?: AbortSignal,
): Promise<void> => {
  const { declaration, moment } = await readProvenance(deps.pool, version);
  const artefact = await loadArtefact(deps.pool, version.model, version.number);
  await gatherPeople(deps, declaration, moment, { algorithm: artefact.algorithm ?? 1, signal });
  await storeValidation(deps.pool, version, await validate(deps, declaration, artefact));
};
