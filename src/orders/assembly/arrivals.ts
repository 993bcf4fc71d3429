import type { Pool } from 'pg';
import { nullIfUnavailable, type Partners } from '../../partners/partners.ts';
import type { JobContext } from '../../platform/jobs/jobs.ts';
import { newId } from '../../shared/ids.ts';

const batch = 500;

/**
 * Polls the notification partner for messages whose delivery is unknown: first a minute after they were sent, then at
 * doubling intervals, for three days. A message that is still unknown then stays `sent`.
 */
export const pollArrivals = async (
  { db, partners, clock }: { db: Pool; partners: Pick<Partners, 'arrivals'>; clock: () => Date },
  { signal }: Pick<JobContext, 'signal'>,
): Promise<void> => {
  for (;;) {
    const now = clock();
    const { rows } = await db.query<{ notificacao_id: string }>(
      `SELECT notificacao_id FROM notificacoes WHERE consultar_em <= $1 ORDER BY consultar_em LIMIT ${batch}`,
      [now],
    );
    if (rows.length === 0) return;
    const asked = rows.map(({ notificacao_id }) => notificacao_id);
    const answer = await nullIfUnavailable(
      partners.arrivals(asked, { requestId: newId('req', now), signal }),
    );
    if (!answer) return;
    await db.query(
      `UPDATE notificacoes n SET situacao_em = r.at, canal = coalesce(r.channel, n.canal),
         situacao = CASE r.arrived WHEN true THEN 'entregue' WHEN false THEN 'devolvida' ELSE n.situacao END,
         consultar_em = CASE WHEN r.id IS NULL AND $1 < n.enviada_em + interval '3 days'
           THEN $1 + ($1 - n.enviada_em) END
       FROM unnest($2::text[]) AS a (id)
         LEFT JOIN json_to_recordset($3) AS r (id text, arrived boolean, channel text, at timestamptz) ON r.id = a.id
       WHERE n.notificacao_id = a.id AND n.consultar_em <= $1`,
      [now, asked, JSON.stringify(answer.value)],
    );
    if (rows.length < batch) return;
  }
};
