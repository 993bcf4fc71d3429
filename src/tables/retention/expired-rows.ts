// Decides which rows of a table, and of its quarantine, a retention period deletes, and why others stay.

import {
  countRows,
  firstKeptDay,
  formatTableName,
  type GovernedTable,
  heldRejectsSql,
  type LakeDeps,
  planFiles,
  policyOfTable,
  protectedRowsSql,
  rawColumns,
  type Table,
  type TablePeriod,
} from '../../lake/lake.ts';
import { quarantinedDateSql } from '../../load/load.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import type { DeletionTarget } from '../deletion-run.ts';
import { findQuarantine, writerOf } from '../writers.ts';
import { dateColumn } from './periods.ts';

/** The reasons for which retention may spare a row. Each row is counted under the first reason that applies. */
export const keptReasons = ['undated', 'held', 'retained', 'linking'] as const;
export type KeptReason = (typeof keptReasons)[number];

/** How many rows a retention period would delete today, and how many stay. `kept` includes quarantined rows. */
export type Expiry = { rows: number; quarantined: number; kept: Record<KeptReason, number> };

type ExpiryTarget = DeletionTarget & { readonly kept: Readonly<Record<KeptReason, string>> };

const governed = async ({ lake, policies }: LakeDeps, table: Table): Promise<GovernedTable> => ({
  name: formatTableName(table.name),
  table,
  policy: await policyOfTable(lake, policies, table, 'all'),
});

const targetOf = (
  table: Table,
  dateSql: string,
  firstKept: string,
  { held, retained, linking }: Record<Exclude<KeptReason, 'undated'>, string>,
): ExpiryTarget => {
  const isOld = `(${dateSql}) < DATE '${firstKept}'`;
  const isUnheld = `${isOld} AND NOT (${held})`;
  const isUnretained = `${isUnheld} AND NOT (${retained})`;

  return {
    table,
    condition: { sql: `${isUnretained} AND NOT (${linking})`, filter: [] },
    kept: {
      undated: `(${dateSql}) IS NULL`,
      held: `${isOld} AND (${held})`,
      retained: `${isUnheld} AND (${retained})`,
      linking: `${isUnretained} AND (${linking})`,
    },
  };
};

/** Returns SQL that reads the date `column` of `table` from a quarantined row. The SQL gives NULL if it is unknown. */
const dateInQuarantine = async (deps: LakeDeps, table: Table, column: string): Promise<string> => {
  if (writerOf(table).kind === 'load') return quarantinedDateSql(deps, table, column);
  return column === 'ingested_at' ? `${rawColumns.consolidateQuarantine.arrivedAt}::DATE` : 'NULL::DATE';
};

/**
 * Returns the SQL conditions for the expired rows of a table and its quarantine. They are valid only in `deps.session`.
 * @throws ExpectedError if the retention period's column no longer holds dates
 */
export const expiryTargets = async (
  deps: LakeDeps,
  table: Table,
  period: TablePeriod,
): Promise<ExpiryTarget[]> => {
  const now = deps.lake.clock();
  const firstKept = firstKeptDay(now, period.months);
  const column = dateColumn(table, period.column).name;
  const main = await governed(deps, table);
  const own = targetOf(table, quoteName(column), firstKept, await protectedRowsSql(deps, main, now));

  const quarantine = await findQuarantine(deps.lake, main.name);
  if (!quarantine) return [own];

  const retained = ['false'];
  for (const { retain } of main.policy.personal.values()) {
    if (!retain) continue;
    const from = await dateInQuarantine(deps, table, retain.from);
    retained.push(`coalesce(${from} + ${retain.days} >= DATE '${now.toISOString().slice(0, 10)}', true)`);
  }

  const held = await heldRejectsSql(deps, main, await governed(deps, quarantine));
  const protections = { held, retained: retained.join(' OR '), linking: 'false' };
  return [own, targetOf(quarantine, await dateInQuarantine(deps, table, column), firstKept, protections)];
};

/** Counts the rows that a retention period would delete today, and the rows that it would spare, by reason. */
export const countExpiry = async (deps: LakeDeps, table: Table, period: TablePeriod): Promise<Expiry> => {
  const expiry: Expiry = { rows: 0, quarantined: 0, kept: { undated: 0, held: 0, retained: 0, linking: 0 } };

  for (const target of await expiryTargets(deps, table, period)) {
    const conditions = [target.condition.sql, ...keptReasons.map((reason) => target.kept[reason])];
    const [due = 0, ...kept] = await countRows(deps, await planFiles(deps.lake, target.table), conditions);

    expiry[target.table === table ? 'rows' : 'quarantined'] = due;
    for (const [at, reason] of keptReasons.entries()) expiry.kept[reason] += kept[at] ?? 0;
  }
  return expiry;
};
