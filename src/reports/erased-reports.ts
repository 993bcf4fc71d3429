import type { Pool } from 'pg';
import type { Store } from '../platform/store/store.ts';
import { ownerOfKey, reportFolder } from './report.ts';

/**
 * Deletes the report files that nobody can download any more, without waiting for housekeeping: those of
 * expired, failed or cancelled reports, and those of reports that a database restore undid. Returns the key
 * prefix under which a versioned bucket may still hold old versions of the files.
 */
export const removeEndedReportFiles = async (db: Pool, store: Store, now: Date): Promise<string> => {
  const keys = await Array.fromAsync(store.list(reportFolder), ({ key }) => key);
  const owned = keys.filter((key) => ownerOfKey(key));
  const { rows } = await db.query<{ key: string }>(
    `SELECT key FROM unnest($1::text[], $2::text[]) AS f (key, id)
     WHERE NOT EXISTS (SELECT FROM relatorios WHERE objeto = key AND status_relatorio = 'concluido' AND expira_em > $3)
       AND NOT EXISTS (SELECT FROM relatorios WHERE relatorio_id = id AND status_relatorio = 'em_andamento')`,
    [owned, owned.map((key) => ownerOfKey(key)?.id), now],
  );
  for (const { key } of rows) await store.remove(key);
  return reportFolder;
};
