import { type Principal, visibleAreas } from '../../platform/http/auth.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type SummaryRow, summaryColumns, summaryOf } from '../view/summary.ts';
import type { WaitingDocuments } from './schema.ts';
import { awaitedStepOf, type SigningPeriod } from './standings.ts';
import { readVerdictsByOrder } from './store.ts';

const maxListed = 100;

/** Lists the open orders of the caller's areas with a signed file that awaits a reviewer, most urgent first. */
export const waitingDocuments = async (db: Db, principal: Principal): Promise<WaitingDocuments> => {
  // The query only narrows the search: `awaitedStepOf` decides, as it does for the order's own list of files.
  const { rows: candidates } = await db.query<SigningPeriod & { orderKey: string }>(
    `SELECT envelope_id AS "orderKey", data_criacao AS "createdAt", prazo_assinatura AS deadline
     FROM order_states e
     WHERE is_open AND ($1::text[] IS NULL OR area_id = ANY ($1))
       AND EXISTS (SELECT FROM documentos_assinados d WHERE d.envelope_id = e.envelope_id
         AND ((NOT d.confere AND d.confirmado_por IS NULL) OR d.verificacao @? '$.signatures[*].doubts'
           OR EXISTS (SELECT FROM jsonb_array_elements(d.verificacao->'signatures') s
             WHERE coalesce(s->>'claimedAt', s->>'signedAt')::timestamptz < e.data_criacao)))
     ORDER BY prazo_assinatura, data_criacao, envelope_id`,
    [visibleAreas(principal)],
  );

  const verdicts = await readVerdictsByOrder(
    db,
    candidates.map(({ orderKey }) => orderKey),
  );
  const waiting = candidates.flatMap(({ orderKey, ...period }) => {
    const awaits = verdicts
      .get(orderKey)
      ?.map((verdict) => awaitedStepOf(verdict, period))
      .find(Boolean);
    return awaits ? [{ orderKey, awaits }] : [];
  });

  const listed = waiting.slice(0, maxListed);
  const { rows } = await db.query<SummaryRow & Pick<WaitingDocuments['items'][number], 'awaits'>>(
    `SELECT ${summaryColumns}, e.pedido, w.awaits
     FROM unnest($1::text[], $2::text[]) WITH ORDINALITY AS w (order_key, awaits, place)
     JOIN order_states e ON e.envelope_id = w.order_key ORDER BY w.place`,
    [listed.map(({ orderKey }) => orderKey), listed.map(({ awaits }) => awaits)],
  );
  return { items: rows.map((row) => ({ ...summaryOf(row), awaits: row.awaits })), total: waiting.length };
};
