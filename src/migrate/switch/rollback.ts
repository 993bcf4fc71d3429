import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { MigrateDeps, MigrateRequest } from '../copy/deps.ts';
import {
  claimMigration,
  isLiveElsewhere,
  type LockedMigration,
  stepIn,
  withLockedMigration,
} from '../copy/lease.ts';
import { recogniseCopiedRows } from '../copy/own-rows.ts';
import { withPlanSession } from '../copy/session.ts';
import { stagingPrefix } from '../copy/stage.ts';
import { changeTarget } from '../copy/target.ts';
import type { Plan } from '../plan/plan-file.ts';
import { readModel } from '../sqlserver/catalogue.ts';
import { dropIfEmpty, dropObjects } from '../state/dependents.ts';
import { requireDiscarded } from '../state/discard.ts';
import { forgetAccess } from '../state/grants.ts';
import { changeJournal, mirrorPhase } from '../state/journal.ts';
import {
  collationsOf,
  existingRelations,
  forgetDropped,
  inventoryOf,
  relationsNamed,
  relationsOf,
  type TargetObject,
} from '../state/objects.ts';
import { isLive, nextPhase, type Phase } from '../state/phases.ts';
import type { MigrationRecord } from '../state/record.ts';
import { acceptWriters, tablesWithOthersRows, unknownWriters } from '../state/writers.ts';
import { runHook } from './hooks.ts';
import { releaseTransformed, transformedNames } from './leftovers.ts';
import { proofOf } from './repeat.ts';
import { requireCarriedBack } from './return.ts';
import { rollbackScript } from './script.ts';
import {
  giveUpTransformed,
  requireTransformedUnchanged,
  type TransformedChange,
  transformedChanges,
} from './transformed.ts';
import type { WriteBack } from './write-back.ts';

export type RolledBack =
  /** The tables and transformed objects that were dropped, and the transformed objects that stay, if any do. */
  | { readonly removed: readonly string[]; readonly left?: readonly string[] }
  /**
   * The result once the applications have switched to PostgreSQL: T-SQL that applies their changes to the SQL
   * Server source.
   */
  | (WriteBack & { readonly transformed: readonly TransformedChange[] });

type RollbackRequest = MigrateRequest & {
  readonly thaw?: string | undefined;
  /**
   * Whether the caller wants only the T-SQL script of the target's changes, so the migrated tables must not
   * be dropped from the target.
   */
  readonly scriptOnly?: boolean;
  readonly dropTransformed?: boolean | undefined;
};

const refusal = (reason: string): ExpectedError => new ExpectedError(`Nothing was rolled back. ${reason}`, 1);

const notCreated = (targetName: string, { name }: Plan, foreign: readonly string[]): ExpectedError =>
  refusal(
    `In ${targetName}, the migration ${name} did not create or adopt ${foreign.join(', ')}. ` +
      'Check the target. If it is the right one, drop them yourself or run `lastro migrate adopt` first',
  );

/**
 * Checks that a target database without a record of this migration really has nothing to roll back.
 * @throws ExpectedError if it appears to be the wrong target
 */
const requireNothingThere = async (
  { target, targetName }: MigrateDeps,
  plan: Plan,
  { known }: LockedMigration,
): Promise<void> => {
  if (known && known.phase !== 'rolled_back' && (known.target !== targetName || isLive(known.phase)))
    throw refusal(
      `${targetName} has no record of the migration ${plan.name}. It was copied to ${known.target}`,
    );
  const foreign = await existingRelations(target, relationsOf(plan));
  if (foreign.length > 0) throw notCreated(targetName, plan, foreign);
};

/**
 * Drops the relations and collations of the given plans, the objects created by their `ddl/` and `views/`
 * files, those in `transformed`, and the migration's schemas that are then empty. Returns the dropped tables.
 * @throws ExpectedError if the migration does not own one of these objects, other objects depend on one, or
 * others have written a table that `discard` does not name
 */
const removeObjects = async (
  tx: Tx,
  targetName: string,
  plans: readonly [Plan, ...Plan[]],
  { transformed, discard }: Pick<MigrateRequest, 'discard'> & { transformed: readonly TargetObject[] },
): Promise<string[]> => {
  const [plan] = plans;
  const { owned, fromFiles, mismatches } = await inventoryOf(tx, plan.name);
  if (mismatches.length > 0)
    throw refusal(
      `In ${targetName}, objects of the migration ${plan.name} were renamed or replaced: ` +
        `${mismatches.map(({ words }) => words).join('; ')}. Put them back, or drop them yourself`,
    );
  const isOwned = ({ class: catalog, oid }: TargetObject): boolean =>
    owned.some((each) => each.class === catalog && each.oid === oid);
  const relations = await relationsNamed(tx, plans.flatMap(relationsOf));
  const foreign = relations.filter((each) => !isOwned(each)).map(({ identity }) => identity);
  if (foreign.length > 0) throw notCreated(targetName, plan, foreign);

  const stored = new Map([...relations, ...fromFiles].map((each) => [each.oid, each]));
  requireDiscarded(await tablesWithOthersRows(tx, plan.name, [...stored.values()]), discard);

  // The next migration run executes the plan's SQL files again, so every object that they created must be
  // dropped, not only the relations.
  const others = [...fromFiles, ...transformed].filter(({ type }) => type !== 'schema');
  const dropped = [...relations, ...others, ...(await collationsOf(tx, plan)).filter(isOwned)];
  const tables = new Set(plans.flatMap((each) => each.tables.map(({ target }) => target)));
  const removed = await existingRelations(tx, [...tables]);
  await dropObjects(tx, plan.name, { dropped, owned });
  for (const schema of owned.filter(({ type }) => type === 'schema')) await dropIfEmpty(tx, schema);
  await forgetDropped(tx, plan.name);
  return removed;
};

/**
 * Copies the migration's phase from the target's record to Lastro's own database, unless the migration has
 * moved to another target. Returns whether it was copied.
 */
const showPhase = async (
  deps: MigrateDeps,
  locked: LockedMigration,
  phase: Phase,
  left: readonly string[] = [],
): Promise<boolean> => {
  const { known, record, run } = locked;
  if (!known || (known.targetId ?? record?.id) !== record?.id || isLiveElsewhere(deps, locked)) return false;
  const { name } = known.plan;
  await changeJournal({ pool: deps.pool, migration: name, fence: run.fence }, async (tx) => {
    if (phase === 'rolled_back') await tx.query('DELETE FROM migration_tables WHERE migration = $1', [name]);
    await tx.query('UPDATE migrations SET left_objects = $2 WHERE name = $1', [name, JSON.stringify(left)]);
    await mirrorPhase(tx, name, { phase, targetId: record?.id ?? null, target: deps.targetName });
  });
  return true;
};

const removeCopy = async (
  deps: MigrateDeps,
  request: RollbackRequest,
  locked: LockedMigration,
  record: MigrationRecord,
): Promise<RolledBack> => {
  const { name } = request.plan;
  if (!locked.known && record.phase !== 'rolled_back')
    throw refusal(
      `This installation has no migration ${name}. Use one that has copied to ${deps.targetName}`,
    );
  if (record.phase === 'frozen' && isLiveElsewhere(deps, locked)) {
    // The source must stay frozen, because a later cutover has switched the applications to another target.
    if (request.thaw !== undefined)
      throw refusal(
        `${name} has since been switched over to ${locked.known?.target}, so its source must stay frozen. Run the command without --thaw`,
      );
  } else if (record.phase === 'frozen') {
    if (request.thaw === undefined)
      throw new ExpectedError(
        'An interrupted cutover left the source frozen. Pass the command that thaws it with --thaw',
        1,
      );
    await runHook('The --thaw command', request.thaw, locked.lock());
  }

  const { target } = await claimMigration(deps, request, locked);
  await recogniseCopiedRows(deps, target, record.plan);

  const { removed, left } = await changeTarget(target, async (tx) => {
    await stepIn(tx, name, 'remove');
    for (const notes of ['ranges', 'files', 'texts', 'kept', 'lifted']) {
      await tx.query(`DELETE FROM lastro_migrate.${notes} WHERE migration = $1`, [name]);
    }

    const { dropTransformed = false, discard } = request;
    const names = dropTransformed ? await transformedNames(tx, request) : [];
    const transformed = await releaseTransformed(tx, request, dropTransformed);
    const tables = await removeObjects(tx, deps.targetName, [request.plan, record.plan], {
      transformed,
      discard,
    });

    await tx.query('DELETE FROM lastro_migrate.writers WHERE migration = $1', [name]);
    await forgetAccess(tx, name);
    return { removed: [...tables, ...names], left: await transformedNames(tx, request) };
  });

  if (await showPhase(deps, locked, 'rolled_back', left)) {
    for await (const { key } of deps.store.list(stagingPrefix(name))) {
      await deps.store.remove(key);
    }
  }
  return { removed, ...(left.length > 0 && { left }) };
};

/**
 * Checks that the rows copied at the cutover are in the object store. The target's changes are computed
 * against them, and only the installation that ran the cutover has them.
 */
const requireStagedText = async ({ store }: MigrateDeps, record: MigrationRecord): Promise<void> => {
  const missing = new Set(
    Object.values(proofOf(record).tables).flatMap(({ ranges }) => ranges.map(({ objectKey }) => objectKey)),
  );
  for await (const { key } of store.list(stagingPrefix(record.plan.name))) missing.delete(key);
  if (missing.size > 0)
    throw refusal(
      `${record.plan.name} was switched over, and ${store.url} lacks the copy that shows what has changed since. ` +
        'Use the installation that ran `cutover`',
    );
};

/**
 * Before the switch, removes the copy from the target and thaws a source that an interrupted cutover left
 * frozen. After the switch, changes nothing and returns the target's changes as T-SQL for the source.
 */
export const rollBack = (deps: MigrateDeps, request: RollbackRequest): Promise<RolledBack> =>
  withLockedMigration(deps, request, 'rollback', async (locked) => {
    const { record, run } = locked;
    if (record && !nextPhase(record.phase, 'remove')) {
      if (request.dropTransformed) {
        throw refusal(
          `--drop-transformed: ${record.plan.name} was switched over, so applications may use its tables`,
        );
      }
      await requireStagedText(deps, record);
      const model = await withPlanSession(deps, record.plan, run.signal, readModel);
      const transformed = await transformedChanges(deps.target, record);
      const script = await rollbackScript(
        deps,
        { plan: record.plan, proof: proofOf(record), transformed },
        model,
      );
      return { ...script, transformed };
    }
    if (!record) await requireNothingThere(deps, request.plan, locked);
    if (request.scriptOnly)
      throw new ExpectedError(
        `--out: ${request.plan.name} was not switched by \`cutover\`, so no script was written and nothing was removed. ` +
          'Without --out, rollback removes the copy',
        1,
      );
    return record ? removeCopy(deps, request, locked, record) : { removed: [] };
  });

/** Lets later commands replace what the applications wrote in the target, which was carried back, saved or given up. */
const giveUpChanges = async (tx: Tx, request: MigrateRequest, plan: Plan): Promise<void> => {
  const copied = await relationsNamed(
    tx,
    plan.tables.map(({ target }) => target),
  );
  for (const { identity } of copied) {
    await acceptWriters(tx, plan.name, await unknownWriters(tx, plan.name, identity));
  }
  await giveUpTransformed(tx, request);
};

/**
 * Records that the applications use the source again, after which the target may be overwritten or removed.
 * @throws ExpectedError if the source lacks changes of the target, unless `discardChanges` gives them up, or if this
 * installation switched to another target. `discardTransformed` gives up only the changes of transformed tables.
 */
export const confirmReturn = (
  deps: MigrateDeps,
  request: MigrateRequest & {
    readonly discardChanges?: boolean | undefined;
    readonly discardTransformed?: boolean | undefined;
  },
): Promise<void> =>
  withLockedMigration(deps, request, 'rollback', async (locked) => {
    const { record, known, run } = locked;
    const { name } = request.plan;
    const isElsewhere = isLiveElsewhere(deps, locked);
    if (record && (isElsewhere ? isLive(record.phase) : nextPhase(record.phase, 'return'))) {
      if (isLive(record.phase) && !request.discardChanges) {
        await requireStagedText(deps, record);
        // This check comes first, because the next one advises --discard-changes, which would skip it.
        if (!request.discardTransformed) await requireTransformedUnchanged(deps, record);
        await requireCarriedBack(deps, locked, record);
      }
      await changeTarget((await claimMigration(deps, request, locked)).target, async (tx) => {
        await stepIn(tx, name, 'return');
        if (isLive(record.phase)) {
          await giveUpChanges(tx, request, record.plan);
        }

        // Lastro's journal of copied rows does not include what the applications wrote to the target.
        // Changing the id that pairs the target with that journal makes the next run reload every table.
        await tx.query('UPDATE lastro_migrate.records SET pairing = $2 WHERE migration = $1', [
          name,
          randomUUID(),
        ]);
      });
      await showPhase(deps, locked, 'returned');
      if (!isElsewhere) return;
      throw new ExpectedError(
        `Only ${deps.targetName} was marked as returned. ${name} is still switched over to ${known?.target}, which may have newer rows. ` +
          'To return from that target, pass it. If it no longer exists, run the command again with --discard-changes',
        1,
      );
    }
    if (!known || !isLive(known.phase)) throw refusal(`${name} was not switched over to ${deps.targetName}`);
    if (!request.discardChanges)
      throw refusal(
        `${name} was switched over to ${known.target}, and ${deps.targetName} has no record of that. ` +
          'Pass that target. If it no longer exists, add --discard-changes',
      );
    await changeJournal({ pool: deps.pool, migration: name, fence: run.fence }, (tx) =>
      mirrorPhase(tx, name, { ...known, phase: 'returned' }),
    );
  });
