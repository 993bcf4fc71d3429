import { isDeepStrictEqual } from 'node:util';
import type { LakeDeps } from '../../lake/lake.ts';
import { firstKeptDay, periodOf, type TablePeriod } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { runDeletion } from '../deletion-run.ts';
import { requireDeletable } from '../writers.ts';
import { countExpiry, type Expiry, expiryTargets } from './expired-rows.ts';
import { dateColumn, endPeriod, savePeriod } from './periods.ts';

export type PeriodRequest = {
  readonly table: string;
  /** Null removes the period. */
  readonly months: number | null;
  /** Required unless the request removes the period. */
  readonly column?: string;
  /** The maximum number of already expired rows, including quarantined rows, that the operator agrees to delete. */
  readonly confirm?: number;
  readonly dryRun?: boolean;
  readonly by: string;
};

export type PeriodChange = {
  /** The requested period and what it would delete today. Absent if the request removes the period. */
  readonly effect: (TablePeriod & Expiry) | undefined;
  readonly isAgreed: boolean;
  readonly changed: boolean;
};

export const dueRows = ({ rows, quarantined }: Expiry): number => rows + quarantined;

/**
 * Sets or removes a table's retention period, without deleting rows. Adding a period, shortening it or changing its
 * column takes effect only if `confirm` is at least the number of rows that would already be expired.
 * @throws ExpectedError if rows cannot be deleted from this table, or the column has no dates
 */
export const changePeriod = async (deps: LakeDeps, request: PeriodRequest): Promise<PeriodChange> => {
  const { lake, pool } = deps;
  const { table: name, months, confirm = -1, by } = request;
  const table = await requireDeletable(lake, name);
  const before = await periodOf(pool, table);

  const period =
    months === null ? undefined : { table: name, months, column: dateColumn(table, request.column).name };
  const effect = period && { ...period, ...(await countExpiry(deps, table, period)) };
  const isNoShorter = effect && before?.column === effect.column && before.months <= effect.months;
  const isAgreed = !effect || isNoShorter || dueRows(effect) <= confirm;
  if (!isAgreed || request.dryRun) return { effect, isAgreed, changed: false };

  await transaction(pool, async (tx) => {
    await (period ? savePeriod(tx, table, period) : endPeriod(tx, name));
    const detail = { months, column: period?.column ?? null, monthsBefore: before?.months ?? null };
    await recordAudit(tx, { at: lake.clock(), by, action: 'table.retention', resource: name, detail });
  });
  return { effect, isAgreed, changed: true };
};

/**
 * The result of applying a retention period. `runId` identifies the deletion run, and is null if no row had expired.
 */
export type Applied = TablePeriod & Expiry & { readonly runId: string | null };

/** Deletes a table's rows and quarantined rows whose period has ended, in one commit. Safe to kill and to repeat. */
export const applyPeriod = async (
  deps: LakeDeps,
  period: TablePeriod,
  signal?: AbortSignal,
): Promise<Applied> => {
  const { lake } = deps;
  const table = await requireDeletable(lake, period.table);
  const expiry = await countExpiry(deps, table, period);
  if (dueRows(expiry) === 0) return { ...period, ...expiry, runId: null };

  const description = `with ${period.column} before ${firstKeptDay(lake.clock(), period.months)}`;
  const { runId, rows, quarantined } = await runDeletion(deps, {
    table: period.table,
    source: 'retention',
    description,
    label: `by retention, ${description}`,
    targets: async () => expiryTargets(deps, await requireDeletable(lake, period.table), period),
    check: async (tx) => {
      if (!isDeepStrictEqual(await periodOf(tx, table), period))
        throw new ExpectedError('the period was changed during the run, so nothing was deleted', 1);
    },
    signal,
  });
  return { ...period, ...expiry, runId, rows, quarantined };
};
