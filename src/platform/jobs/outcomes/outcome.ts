import { firstError } from '../../../shared/errors.ts';
import { maskText } from '../../../shared/mask.ts';
import type { NoticeText } from '../../../shared/notice.ts';
import { LeaseHeldError } from '../../ledger/leases.ts';
import type { Db } from '../../postgres/pool.ts';

/**
 * How a run ended, from best to worst. `incomplete`: it left a file unread, a window missing or a table stale.
 * `busy`: another run had its subject. A cancelled run has `failed`.
 */
const outcomes = ['done', 'incomplete', 'busy', 'failed'] as const;

export type Outcome = (typeof outcomes)[number];

export type Ending = {
  /** What the run left undone, one sentence each. Work that an option defers does not count. */
  readonly incomplete?: readonly string[] | undefined;
  /** Why the run failed, as it was thrown. */
  readonly error?: unknown;
};

export const outcomeOf = ({ error, incomplete = [] }: Ending): Outcome => {
  if (error === undefined) return incomplete.length > 0 ? 'incomplete' : 'done';
  return firstError(error) instanceof LeaseHeldError ? 'busy' : 'failed';
};

/** What a run set aside without failing. `tombstones` counts files, including those that earlier runs skipped. */
export type SetAside = {
  readonly quarantined?: number;
  readonly overwritten?: number;
  readonly tombstones?: number;
};

/** What a job's command tells its worker. */
export type JobOutcome = SetAside & {
  readonly runId: string | null;
  readonly outcome: Outcome;
  readonly incomplete?: readonly string[];
  /** The lines in which the command says what it did. Empty if it had no work. */
  readonly summary?: readonly string[];
  readonly notices?: readonly NoticeText[];
  readonly error?: string;
};

export const worstOf = <Each extends Ending>(endings: readonly Each[]): Each | undefined => {
  const rank = (ending: Ending): number => outcomes.indexOf(outcomeOf(ending));
  return endings.toSorted((one, other) => rank(other) - rank(one))[0];
};

/**
 * Stores what a run left undone, so that it does not resolve `RunFailed`. A run that knows this before its last commit
 * should call it by then, since alerts are evaluated all the time.
 */
export const markIncomplete = async (db: Db, runId: string, incomplete: readonly string[]): Promise<void> => {
  if (incomplete.length === 0) return;

  const details = { incomplete: incomplete.map((reason) => maskText(reason)) };
  await db.query('UPDATE runs SET details = details || $2 WHERE run_id = $1', [
    runId,
    JSON.stringify(details),
  ]);
};

const failedRuns = new WeakMap<Error, string>();

/** Remembers which run an error ended. The error is not wrapped, because callers branch on its class. */
export const linkToRun = (failure: unknown, runId: string): void => {
  const error = firstError(failure);
  if (error instanceof Error) failedRuns.set(error, runId);
};

/** The id of the run that an error ended, or null if it was thrown outside a run. */
export const failedRunId = (failure: unknown): string | null => {
  const error = firstError(failure);
  return error instanceof Error ? (failedRuns.get(error) ?? null) : null;
};
