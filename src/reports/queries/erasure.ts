import type { Pool } from 'pg';
import { type KeptRead, type Lake, type LakeErasure, mayHaveRead } from '../../lake/lake.ts';
import { expireReports } from '../affected-reports.ts';
import { queryKind } from '../report.ts';

/**
 * Expires the stored results that were read from a table with an erased person, and returns their ids. Call it after
 * the lake's erasure. A query that is running starts again, since it may have read the person already.
 */
export const expireQueryResults = async (
  { db, lake }: { readonly db: Pool; readonly lake: Lake },
  erasure: LakeErasure,
  { at, dryRun }: { readonly at: Date; readonly dryRun: boolean },
): Promise<string[]> => {
  // The running execution can no longer commit, and housekeeping queues another.
  if (!dryRun)
    await db.query(
      `UPDATE relatorios SET status_relatorio = 'na_fila', execucao = -1, tentativas = 0
       WHERE status_relatorio = 'em_andamento' AND pedido->>'kind' = $1`,
      [queryKind],
    );

  const { rows } = await db.query<{ id: string; reads: KeptRead[]; finishedAt: Date }>(
    `SELECT relatorio_id AS id, leituras AS reads, terminado_em AS "finishedAt" FROM relatorios
     WHERE status_relatorio = 'concluido' AND leituras IS NOT NULL ORDER BY relatorio_id`,
  );
  const ids = new Set<string>();
  for (const { id, reads, finishedAt } of rows)
    for (const read of reads) if (await mayHaveRead(lake, erasure, read, finishedAt)) ids.add(id);

  if (!dryRun) await expireReports(db, [...ids], at);
  return [...ids];
};
