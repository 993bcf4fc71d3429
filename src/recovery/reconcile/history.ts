// A finished reconciliation leaves no backlog, so repeating it finds nothing. Its result is stored to be printed again.

import type { Backlog } from '../../platform/journal/replay.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type Reconciliation, reconciliationText } from './reconciliation.ts';

export type StoredReconciliation = { readonly finishedAt: Date; readonly reconciliation: Reconciliation };

/**
 * Stores a finished reconciliation's result, unless the database lacked nothing. Call it before `completeReplay`, so that
 * a kill cannot lose both the backlog and the result. A repetition after such a kill keeps the first result.
 */
export const storeReconciliation = async (
  db: Db,
  backlog: Backlog,
  result: Reconciliation,
): Promise<void> => {
  const hasFindings = result.undone.length > 0 || result.problems.length > 0;
  if (backlog.entries.length === 0 && !hasFindings) {
    return;
  }

  await db.query(
    'INSERT INTO reconciliations (journal_head, result) VALUES ($1, $2) ON CONFLICT DO NOTHING',
    [backlog.head ?? '', JSON.stringify(result)],
  );
};

/** The stored results, oldest first. */
export const listReconciliations = async (db: Db): Promise<StoredReconciliation[]> => {
  const { rows } = await db.query<StoredReconciliation>(
    'SELECT finished_at AS "finishedAt", result AS reconciliation FROM reconciliations ORDER BY finished_at',
  );
  return rows;
};

/** Formats the stored results as they were first printed, each under its time. */
export const reconciliationsText = (stored: readonly StoredReconciliation[]): string => {
  if (stored.length === 0) {
    return 'No recent reconciliation has finished with anything to report.';
  }

  const sections = stored.map(
    ({ finishedAt, reconciliation }) =>
      `Reconciliation of ${finishedAt.toISOString()}:\n${reconciliationText(reconciliation, 'take over')}`,
  );
  return sections.join('\n\n');
};
