import { ExpectedError } from '../../platform/cli/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { changeJournal, readState, readTargetName, setState } from '../copy/journal.ts';
import { existingRelations, forgetDropped, ownedRelations, relationsOf } from '../copy/ownership.ts';
import {
  type LeasedMigration,
  type MigrateDeps,
  type MigrateRequest,
  withMigrationLease,
} from '../copy/run.ts';
import { stagingPrefix } from '../copy/stage.ts';
import { changeTarget } from '../copy/target.ts';
import { quoted, quotedPath } from '../plan/names.ts';
import { type Plan, schemasOf } from '../plan/plan-file.ts';
import { readModel } from '../sqlserver/catalogue.ts';
import { withSqlServer } from '../sqlserver/connection.ts';
import { planCollations } from '../tsql/collations.ts';
import { foreignDependents } from './dependents.ts';
import { runHook } from './hooks.ts';
import { rollbackScript } from './script.ts';
import type { WriteBack } from './write-back.ts';

export type RolledBack =
  /** The target has nothing of the migration any more. */
  | { readonly removed: readonly string[] }
  /** The applications had worked with the target: statements that take its changes back to the source. */
  | WriteBack;

type RollbackRequest = MigrateRequest & {
  readonly thaw?: string | undefined;
  /** The caller wants the target's changes, so the copy must not be removed. */
  readonly scriptOnly?: boolean;
};

const requireSwitched = async ({ pool }: MigrateDeps, { name }: Plan): Promise<void> => {
  if ((await readState(pool, name)) !== 'switched')
    throw new ExpectedError(
      `--out: ${name} was not switched by \`cutover\`, so no script was written and nothing was removed. ` +
        'Without --out, rollback removes the copy, including any rows that applications wrote to it',
      1,
    );
};

/** @throws ExpectedError unless the target is the migration's, and what it has of the plan was created or adopted by it */
const requireOwnTarget = async ({ pool, target, targetName }: MigrateDeps, plan: Plan): Promise<void> => {
  const refusal = (reason: string): ExpectedError =>
    new ExpectedError(`Nothing was rolled back. ${reason}`, 1);
  const [state, recorded] = [await readState(pool, plan.name), await readTargetName(pool, plan.name)];
  const owned = await ownedRelations(target, plan);
  if (owned.length > 0 && state === undefined)
    throw refusal(
      `This installation has no migration ${plan.name}, so it cannot tell whether applications use the copy in ${targetName}`,
    );
  // The name alone does not decide: a server may have several.
  const isElsewhere = state !== undefined && state !== 'rolled_back' && recorded !== targetName;
  if (owned.length === 0 && (isElsewhere || state === 'switched'))
    throw refusal(`${targetName} has no record of the migration ${plan.name}. It was copied to ${recorded}`);
  if (state === 'switched') return;
  // A view has no rows to lose, and one that was not translated may have been written in the target.
  const candidates = relationsOf(owned.length > 0 ? { ...plan, views: [] } : plan);
  const foreign = await existingRelations(
    target,
    candidates.filter((name) => !owned.includes(name)),
  );
  if (foreign.length > 0)
    throw refusal(
      `In ${targetName}, the migration ${plan.name} did not create or adopt ${foreign.join(', ')}. ` +
        'Check the target. If it is the right one, drop them yourself or run `lastro migrate adopt` first',
    );
};

/**
 * Removes the plan's tables and views, and schemas that nothing else is in.
 * @throws ExpectedError if objects outside the migration depend on them
 */
const removeTarget = async (tx: Tx, request: MigrateRequest): Promise<void> => {
  const dependents = await foreignDependents(tx, request);
  if (dependents.length > 0)
    throw new ExpectedError(
      `Nothing was removed. These objects depend on the copy and are not part of the plan. Drop them first:\n  ${dependents.join('\n  ')}`,
      1,
    );
  const { plan } = request;
  const { name, tables, views, sequences } = plan;
  for (const { target } of views) await tx.query(`DROP VIEW IF EXISTS ${quotedPath(target)} CASCADE`);
  for (const { target } of tables) await tx.query(`DROP TABLE IF EXISTS ${quotedPath(target)} CASCADE`);
  for (const { target } of sequences) await tx.query(`DROP SEQUENCE IF EXISTS ${quotedPath(target)} CASCADE`);
  for (const collation of Object.keys(planCollations))
    await tx.query(`DROP COLLATION IF EXISTS ${quoted(name)}.${collation}`);
  const { rows } = await tx.query<{ schema: string }>(
    `SELECT nspname AS schema FROM pg_namespace n WHERE nspname = ANY ($1)
       AND NOT EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid) AND NOT EXISTS (SELECT FROM pg_proc WHERE pronamespace = n.oid)`,
    [schemasOf(plan)],
  );
  for (const { schema } of rows) await tx.query(`DROP SCHEMA ${quoted(schema)}`);
};

const undoCopy = async (
  deps: MigrateDeps,
  { journal, target }: LeasedMigration,
  request: MigrateRequest,
): Promise<RolledBack> => {
  const { plan } = request;
  await changeTarget(target, async (tx) => {
    if ((await ownedRelations(tx, plan)).length > 0) await removeTarget(tx, request);
    await forgetDropped(tx, plan);
    for (const notes of ['ranges', 'files', 'lifted'])
      await tx.query(`DELETE FROM lastro_migrate.${notes} WHERE migration = $1`, [plan.name]);
  });
  await changeJournal(journal, async (tx) => {
    await tx.query('DELETE FROM migration_tables WHERE migration = $1', [plan.name]);
    await setState(tx, plan.name, 'rolled_back');
  });
  for await (const { key } of deps.store.list(stagingPrefix(plan.name))) await deps.store.remove(key);
  return { removed: plan.tables.map((table) => table.target) };
};

/**
 * The way back. Before the switch: the target loses what was copied, and a source that a lost cutover left frozen is
 * thawed. After it: nothing is changed; what the target has taken since is answered as T-SQL for the source.
 */
export const rollBack = (deps: MigrateDeps, request: RollbackRequest): Promise<RolledBack> => {
  const check = async (): Promise<void> => {
    if (request.scriptOnly) await requireSwitched(deps, request.plan);
    await requireOwnTarget(deps, request.plan);
  };
  const work = async (held: LeasedMigration): Promise<RolledBack> => {
    const state = await readState(deps.pool, request.plan.name);
    if (state === 'switched')
      return rollbackScript(deps, request.plan, await withSqlServer(deps.source, held.run.signal, readModel));
    if (state === 'frozen') {
      if (request.thaw === undefined)
        throw new ExpectedError(
          'An interrupted cutover left the source frozen. Pass the command that thaws it with --thaw',
          1,
        );
      await runHook('The --thaw command', request.thaw);
    }
    return undoCopy(deps, held, request);
  };
  return withMigrationLease(deps, request, work, check);
};
