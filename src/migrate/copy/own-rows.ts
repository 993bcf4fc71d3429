import pg from 'pg';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import { readJournal, type StagedRange } from '../state/journal.ts';
import { existingRelations } from '../state/objects.ts';
import { acceptWriters, unknownWriters } from '../state/writers.ts';
import { hashRows } from '../text/rows-hash.ts';
import { quotedPath } from '../tsql/names.ts';
import type { MigrateDeps } from './deps.ts';
import { differingInTarget } from './range-hashes.ts';
import { isDamaged, rootOf } from './stage.ts';
import { changeTarget, type Target } from './target.ts';
import { targetText } from './target-text.ts';

/** False too if that cannot be told, because the table lacks a column or its staged copy is damaged. */
const equalsStaged = async (
  { target, store }: MigrateDeps,
  table: PlanTable,
  ranges: readonly StagedRange[],
): Promise<boolean> => {
  try {
    return table.key.length > 0
      ? (await differingInTarget(target, table, ranges)).length === 0
      : (await hashRows(targetText(target, table))).sha256 === (await rootOf(store, table, ranges));
  } catch (error) {
    if (isDamaged(error) || (error instanceof pg.DatabaseError && /^[24]2/.test(error.code ?? ''))) {
      return false;
    }
    throw error;
  }
};

/**
 * Accepts the unknown writers of each copied table that still equals its staged copy. Its rows were adopted, restored from a
 * dump, or loaded by a release up to 0.11.0. Call this before a command drops copied tables, while the journal still
 * follows `plan`.
 */
export const recogniseCopiedRows = async (deps: MigrateDeps, target: Target, plan: Plan): Promise<void> => {
  const journal = await readJournal(deps.pool, plan.name);
  const existing = await existingRelations(
    target.pool,
    plan.tables.map((table) => table.target),
  );

  for (const table of plan.tables.filter((each) => existing.includes(each.target))) {
    const xids = await unknownWriters(target.pool, plan.name, quotedPath(table.target));
    if (xids.length > 0 && (await equalsStaged(deps, table, journal.get(table.source)?.ranges ?? []))) {
      await changeTarget(target, (tx) => acceptWriters(tx, plan.name, xids));
    }
  }
};
