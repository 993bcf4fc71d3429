import type { Log } from '../../platform/log.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { version } from '../../platform/version.ts';
import { newId } from '../../shared/ids.ts';
import { type Replay, uncountedSigners } from '../judge/upgrade-review.ts';
import { replayDecision } from '../recheck/earlier-release.ts';
import type { RecheckDeps } from '../recheck/recheck.ts';
import { type RehearsalDeps, rehearseRecheck } from '../recheck/rehearsal.ts';
import { markOrder } from '../store/affected-orders.ts';
import { recallOrder } from '../store/archived.ts';
import { confirmDecision } from '../store/decisions.ts';
import { loadSnapshot } from '../store/load-snapshot.ts';

type Deps = RecheckDeps & { log: Log };

const uncheckedSql = 'is_open AND recorded_hold IS NULL AND versao_decisao IS DISTINCT FROM $1';

/** How this release reads an open order of an earlier one. `uncounted`: those whose signatures it does not count. */
type Examined = Replay & { uncounted: ReturnType<typeof uncountedSigners> };

/** Repeats an earlier release's decision and its checks of signatures. It stores nothing. Null if the order is gone. */
export const examineEarlierOrder = async (
  deps: RehearsalDeps,
  orderKey: string,
): Promise<Examined | null> => {
  const snapshot = await loadSnapshot(deps.db, { orderKey });
  if (!snapshot) return null;

  const replay = await replayDecision(deps, snapshot, newId('req', deps.clock()));
  if (snapshot.signatures.length === 0) return { ...replay, uncounted: [] };

  const rehearsal = await rehearseRecheck(deps, orderKey);
  if (!rehearsal) return { ...replay, outcome: 'unknown', uncounted: [] };
  return { ...replay, uncounted: uncountedSigners(rehearsal, rehearsal.check) };
};

/** Marks an open order of an earlier release for a recheck if this release reads it differently. */
export const checkEarlierDecision = async (deps: RecheckDeps, orderKey: string): Promise<void> => {
  await recallOrder(deps, orderKey);
  const examined = await examineEarlierOrder(deps, orderKey);
  if (!examined || examined.outcome === 'unknown') return;

  if (examined.outcome !== 'same' || examined.uncounted.length > 0) await markOrder(deps.db, orderKey);
  else await confirmDecision(deps.db, orderKey);
};

/**
 * Finds the open orders that this release would have decided differently, newest first, and marks them for a recheck.
 * The others keep their decision and certificate. Safe to interrupt and to run concurrently.
 */
export const checkEarlierDecisions = async (deps: Deps, signal?: AbortSignal): Promise<void> => {
  for (let before: string | null | undefined = null; before !== undefined; ) {
    const { rows }: { rows: { orderKey: string }[] } = await deps.db.query(
      `SELECT envelope_id AS "orderKey" FROM order_states WHERE ${uncheckedSql} AND ($2::text IS NULL OR envelope_id < $2)
       ORDER BY envelope_id DESC LIMIT 200`,
      [version, before],
    );

    for (const { orderKey } of rows) {
      if (signal?.aborted) return;
      await checkEarlierDecision(deps, orderKey).catch((err: unknown) =>
        deps.log.error(
          { err, orderKey },
          'could not repeat the decision of an earlier release; retrying in an hour',
        ),
      );
    }
    before = rows.at(-1)?.orderKey;
  }
};

export type UpgradedOrders = {
  /** The orders from which a new release took something away that no reviewer has confirmed. */
  held: { orderKey: string; company: string | null }[];
  /** How many open orders of earlier releases no worker has checked yet. */
  unchecked: number;
};

export const findUpgradedOrders = async (db: Db): Promise<UpgradedOrders> => {
  const { rows } = await db.query<UpgradedOrders>(
    `SELECT (SELECT count(*)::int FROM order_states WHERE ${uncheckedSql}) AS unchecked, to_json(ARRAY(
       SELECT json_build_object('orderKey', envelope_id, 'company', nullif(cnpj, '')) FROM orders_held_by_upgrade ORDER BY envelope_id)) AS held`,
    [version],
  );
  return rows[0] as UpgradedOrders;
};
