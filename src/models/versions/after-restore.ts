import type { Pool } from 'pg';
import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import type { OutboxDeps } from '../../platform/messaging/outbox.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { loadWithCutOff, storeCutOff } from './cut-off.ts';
import { championStacks, currentRoles, isRetired, lockRoles, promote, retire, roleHistory } from './roles.ts';
import { listVersions, loadArtefact } from './versions.ts';

type ReplayDeps = OutboxDeps & { readonly db: Pool; readonly clock: () => Date };

const about = { model: z.string(), area: z.string().nullable() };
const championEntry = z.object({ ...about, number: z.number(), versionId: z.string() });
const retirementEntry = z.object(about);
const cutOffEntry = z.object({
  ...about,
  cutOff: z.number(),
  declared: z.number(),
  versionId: z.string().nullish(),
  probability: z.number().nullish(),
});
type Dated<Shape extends z.ZodType> = z.output<Shape> & { at: string };

const change = { by: 'lastro', reason: 'reapplied after a restore' };

/**
 * Reapplies a rollback to a former champion if a restore lost it. Returns the version id of the resulting
 * champion.
 */
const replayRollback = async (
  deps: ReplayDeps,
  tx: Tx,
  model: string,
  later: readonly Dated<typeof championEntry>[],
): Promise<string | undefined> => {
  const versions = await listVersions(tx, model);
  const history = await roleHistory(tx, model);
  const current = history.find(({ role }) => role === 'champion');
  if (!current || current.to !== null) return undefined;
  const stack = (championStacks(history).at(-1) ?? []).flatMap((number) =>
    versions.filter((each) => each.number === number),
  );
  const depthOf = (id: string | undefined): number =>
    stack.findLastIndex(({ versionId }) => versionId === id);
  const target = later.findLast(
    ({ versionId, at }) => depthOf(versionId) >= 0 && new Date(at) > current.from,
  );
  // Reinstate the former champions one at a time. Jumping straight to the intended one would make the next
  // rollback return to the champion that is being removed.
  const steps = target ? stack.slice(depthOf(target.versionId), -1).toReversed() : [];
  for (const version of steps) await promote(deps, tx, version, { ...change, at: deps.clock() });
  return (steps.at(-1) ?? stack.at(-1))?.versionId;
};

/**
 * Reapplies a raised cut-off that a database restore lost, unless the cut-off has been set again since. The
 * cut-off applies to the version that it was set for. If that version was the last champion and its promotion
 * was lost too, the cut-off applies to the current champion. Returns whether the lost cut-off is now in
 * effect.
 */
const replayCutOff = async (
  { clock }: ReplayDeps,
  tx: Tx,
  { model, cutOff, declared, versionId, probability, at }: Dated<typeof cutOffEntry>,
  lastChampionId: string | undefined,
): Promise<boolean> => {
  const { champion } = await currentRoles(tx, model);
  const champions = (await roleHistory(tx, model)).filter(({ role }) => role === 'champion');
  const versions = await listVersions(tx, model);
  const own = versions.find(
    (each) => each.versionId === versionId && champions.some(({ number }) => number === each.number),
  );
  const version = own ?? versions.find(({ number }) => number === champion);
  if (!version || (!own && versionId && versionId !== lastChampionId)) return false;
  const before = (await loadWithCutOff(tx, model, version.number)).approve.from;
  const later = await tx.query(
    'SELECT FROM model_cut_offs WHERE model = $1 AND changed_at > $2 AND coalesce(number, $3) = $3 AND reason <> $4',
    [model, at, version.number, change.reason],
  );
  const isSameScale = (await loadArtefact(tx, model, version.number)).approve.from === declared;
  if (cutOff <= before || later.rowCount || !isSameScale) return cutOff === before;
  await storeCutOff(tx, version, { ...change, at: clock(), before, cutOff, probability: own && probability });
  return true;
};

/** Retires a model again, unless a version has been promoted since the restore. Returns whether it is retired. */
const replayRetirement = async (
  { clock }: ReplayDeps,
  tx: Tx,
  { model, at }: Dated<typeof retirementEntry>,
): Promise<boolean> => {
  const promoted = (await roleHistory(tx, model)).find(
    ({ role, reason }) => role === 'champion' && reason !== change.reason,
  );
  if (promoted && promoted.from < new Date(at)) {
    await retire(tx, model, { ...change, at: clock() });
  }
  return isRetired(tx, model);
};

/**
 * Reapplies the retirements, rollbacks and raised cut-offs that a restore lost. Promotions and lowered cut-offs could
 * grant more credit, so they are only listed. Idempotent.
 */
export const replayModels = async (deps: ReplayDeps, backlog: Backlog): Promise<Undone[]> => {
  const champions = Map.groupBy(entriesOf(backlog, 'model.champion', championEntry), ({ model }) => model);
  const cutOffs = Map.groupBy(entriesOf(backlog, 'model.cut-off', cutOffEntry), ({ model }) => model);
  const retirements = new Map(
    entriesOf(backlog, 'model.retired', retirementEntry).map((each) => [each.model, each]),
  );
  const undone: Undone[] = [];
  for (const model of new Set([...champions.keys(), ...cutOffs.keys(), ...retirements.keys()]))
    await transaction(deps.db, async (tx) => {
      await lockRoles(tx, model);
      const list = ({ area, at }: { area: string | null; at: string }, reapplied: boolean, text: string) =>
        undone.push({
          area,
          kind: 'model',
          id: model,
          at,
          reapplied,
          text: reapplied ? text : `${text}; repeat it if it is still wanted`,
        });
      const later = champions.get(model) ?? [];
      const last = later.at(-1);
      if (last) {
        const champion = await replayRollback(deps, tx, model, later);
        list(last, champion === last.versionId, `version ${last.number} became the champion`);
      }
      const newest = new Map(cutOffs.get(model)?.map((each) => [each.versionId, each]));
      for (const cutOff of newest.values())
        list(
          cutOff,
          await replayCutOff(deps, tx, cutOff, last?.versionId),
          `cut-off set to ${cutOff.cutOff}`,
        );

      // A promotion after the retirement is lost too, and is only listed.
      const retirement = retirements.get(model);
      if (retirement) {
        list(retirement, await replayRetirement(deps, tx, retirement), 'the model was retired');
      }
    });
  return undone;
};
