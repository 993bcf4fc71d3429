import type { Pool } from 'pg';
import type { Partners } from '../../partners/partners.ts';
import { awaitsReconciliation } from '../../platform/journal/state.ts';
import type { Log } from '../../platform/log.ts';
import { batch, removeBatches } from '../../platform/postgres/batches.ts';
import { areasOnLegalHold } from '../../platform/privacy/holds.ts';
import { readRetention } from '../../platform/privacy/retention.ts';
import { minIdAt, newId } from '../../shared/ids.ts';

export type RetentionDeps = {
  readonly db: Pool;
  readonly partners: Pick<Partners, 'parameters'>;
  readonly clock: () => Date;
  readonly log: Log;
};

// Ids sort by time, so no date index is needed. A decision with an open review is kept.
const expiredSql = `
  DELETE FROM decisoes_credito WHERE decisao_id = ANY (ARRAY(
    SELECT decisao_id FROM decisoes_credito d WHERE area_id = $1 AND decisao_id < $2
      AND NOT EXISTS (SELECT FROM revisoes_decisao r WHERE r.decisao_id = d.decisao_id AND r.resultado IS NULL)
      AND NOT EXISTS (SELECT FROM active_holds h WHERE d.pessoa_id = ANY (h.person_ids))
    ORDER BY decisao_id LIMIT ${batch}))`;

/**
 * Deletes credit decisions and their reviews once the evidence retention period of their bank department
 * (area) has passed. The lake export picks up the deletions. Skips areas and customers under a legal hold, and retries the
 * next day if an area's retention period cannot be fetched.
 */
export const removeExpiredDecisions = async ({
  db,
  partners,
  clock,
  log,
}: RetentionDeps): Promise<number> => {
  // Delete nothing until a restored database is reconciled, because the restore may have lost a legal hold.
  if (await awaitsReconciliation(db)) return 0;
  const now = clock();
  const { rows } = await db.query<{ area: string }>(
    'SELECT DISTINCT area_id AS area FROM model_versions WHERE area_id <> ALL ($1)',
    [await areasOnLegalHold(db)],
  );
  let removed = 0;
  for (const { area } of rows) {
    try {
      const { value } = await partners.parameters(area, { requestId: newId('req', now) });
      if (!value) continue;
      // The area's period can lengthen this one, never shorten it: its confirmation counts only orders.
      const [rule] = await readRetention(db, area);
      const days = Math.max(value.evidenceRetentionDays, Math.ceil((rule?.months ?? 0) * 30.44));
      const until = new Date(now.getTime() - days * 86_400_000);
      removed += await removeBatches(db, expiredSql, area, minIdAt('dec', until));
    } catch (error) {
      log.warn({ err: error, area }, 'could not delete expired credit decisions; will retry tomorrow');
    }
  }
  return removed;
};
