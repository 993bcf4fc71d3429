import type { Pool } from 'pg';
import { ExpectedError } from '../platform/errors.ts';
import { type LeasedRun, runUnderLease } from '../platform/jobs/runs.ts';
import { requireCurrentDatabase } from '../platform/journal/state.ts';
import { assertFence } from '../platform/ledger/leases.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { type Notice, type NoticeText, noticeTexts } from '../shared/notice.ts';
import { type CopyDeps, copyTable } from './copy-table.ts';
import { clearErasures, erasuresInLake } from './erasure.ts';
import { publishRun } from './jobs.ts';
import { tableEmptiedNotice, tableWithheldNotice } from './notices.ts';
import { type Plan, type PlannedTable, planPublication } from './plan.ts';
import {
  completeRemoval,
  recordCopy,
  requirePublication,
  type StoredPublication,
  type TableCopy,
} from './publications.ts';
import { createRegistry, dropRegistry, inTarget, refuseForeignTables, type Target } from './target.ts';
import { emptyTable, removeTable } from './target-table.ts';

export type RefreshDeps = CopyDeps & { readonly db: Pool };

type TableOutcome = {
  readonly source: string;
  /** `schema.table` in the target database. */
  readonly table: string;
  readonly outcome: 'copied' | 'unchanged' | 'withheld';
  readonly rows: number;
};

export type Refreshed = {
  readonly runId: string;
  readonly name: string;
  readonly address: string;
  readonly tables: readonly TableOutcome[];
  readonly notices: readonly NoticeText[];
};

const refreshTable = async (
  deps: RefreshDeps,
  target: Target,
  plan: Plan,
  table: PlannedTable,
): Promise<Pick<TableOutcome, 'outcome' | 'rows'> & { notices: Notice[] }> => {
  const own = target.own.get(table.name);

  if (table.withheld !== null) {
    if (own) await emptyTable(target, table.name);
    return {
      outcome: 'withheld',
      rows: 0,
      notices: [tableWithheldNotice({ source: table.source, withheld: table.withheld })],
    };
  }
  if (own?.version === table.version) return { outcome: 'unchanged', rows: own.rows, notices: [] };

  const { rows, notices } = await copyTable(deps, target, plan, table);
  return { outcome: 'copied', rows, notices };
};

/** Removes the tables that are no longer published, and returns the names of those that could only be emptied. */
const removeObsolete = async (target: Target, { tables }: Plan): Promise<string[]> => {
  const kept: string[] = [];
  for (const name of target.own.keys())
    if (!tables.some((table) => table.name === name) && !(await removeTable(target, name))) kept.push(name);

  if (tables.length + kept.length === 0) await dropRegistry(target);
  return kept;
};

/** Starting again in another database would leave a copy that no erasure reaches. */
const refuseOtherDatabase = ({ copy, connection }: StoredPublication, target: Target): void => {
  if (copy && copy.address !== target.address && !target.hasRegistry)
    throw new ExpectedError(
      `the connection ${connection} now names ${target.address}, but the copy is in ${copy.address}; remove the publication there first`,
    );
};

const applyPlan = async (deps: RefreshDeps, target: Target, plan: Plan, run: LeasedRun) => {
  const { name } = target.publication;
  const names = plan.tables.map((table) => table.name);
  await refuseForeignTables(target, names);
  if (!target.hasRegistry && names.length > 0) await createRegistry(target);

  const tables: TableOutcome[] = [];
  const copies: TableCopy[] = [];
  const notices: Notice[] = [];
  for (const table of plan.tables) {
    const { source, access, version, reads, withheld } = table;
    const { outcome, rows, notices: own } = await refreshTable(deps, target, plan, table);

    tables.push({ source, table: `${name}.${table.name}`, outcome, rows });
    copies.push({ source, access, version, reads, withheld, rows });
    notices.push(...own);
    run.progress({ done: tables.length, total: names.length, unit: 'tables' });
  }

  for (const kept of await removeObsolete(target, plan)) notices.push(tableEmptiedNotice({ name, kept }));

  run.signal.throwIfAborted();
  return { address: target.address, tables, copies, notices: noticeTexts(notices) };
};

/** After a failed refresh, empties the tables whose access rules have changed, since they may show too much. */
const emptyExposed = async (
  deps: CopyDeps,
  publication: StoredPublication,
  run: LeasedRun,
): Promise<void> => {
  await inTarget(deps.config, publication, async (target) => {
    const { tables } = await planPublication(deps, publication);

    for (const [name, { access, rows }] of target.own)
      if (rows > 0 && tables.find((table) => table.name === name)?.access !== access) {
        await emptyTable(target, name);
        run.note(`${name} was emptied, because its access rules changed`);
      }
  });
};

const refresh = async (deps: RefreshDeps, name: string, run: LeasedRun): Promise<Refreshed> => {
  const { db, config } = deps;
  const publication = await requirePublication(db, name);
  const erasures = await erasuresInLake(db, name);

  // The plan is made under the target's lock, so that a stalled run cannot commit older rows over newer ones.
  const { copies, ...refreshed } = await inTarget(config, publication, async (target) => {
    refuseOtherDatabase(publication, target);
    return applyPlan(deps, target, await planPublication(deps, publication), run);
  }).catch(async (error: unknown) => {
    // The refresh's own error says more than a second one from the same database.
    if (!run.signal.aborted) await emptyExposed(deps, publication, run).catch(() => {});
    throw error;
  });

  for (const notice of refreshed.notices) run.note(notice);
  await transaction(db, async (tx) => {
    await assertFence(tx, run.fence);
    await recordCopy(tx, name, { address: refreshed.address, tables: copies });
    await clearErasures(tx, name, erasures, copies);
    if (copies.length === 0) await completeRemoval(tx, name);
    await run.finish(tx, { details: { tables: refreshed.tables } });
  });
  return { runId: run.runId, name, ...refreshed };
};

/**
 * Brings a publication's copy up to date, in one transaction of the target database. Safe to kill and to repeat.
 * @throws DatabaseBehindError after a restore, while the lake may have people who were erased since
 */
export const refreshPublication = async (deps: RefreshDeps, name: string): Promise<Refreshed> => {
  const { db, lake, signal } = deps;
  const { connection } = await requirePublication(db, name);
  await requireCurrentDatabase({ db, store: lake.store });

  return runUnderLease(
    { pool: db, clock: lake.clock, signal },
    { kind: publishRun.name, subject: name, source: connection, input: { name } },
    (run) => refresh({ ...deps, signal: run.signal }, name, run),
  );
};
