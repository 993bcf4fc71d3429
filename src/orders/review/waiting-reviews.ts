import type { Pool } from 'pg';
import type { z } from 'zod';
import { type Principal, visibleAreas } from '../../platform/http/auth.ts';
import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { recordedEvidence } from '../assembly/partner-queries.ts';
import type { Reader } from '../callers.ts';
import type { Review } from '../decide/review/schema.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { decideUnstored, type Simulation } from '../placing/simulation.ts';
import { loadOrder } from '../store/orders.ts';
import type { waitingReviewsSchema } from '../view/desk-schema.ts';
import { doubtsOf } from '../view/doubts.ts';
import { type SummaryRow, summaryColumns, summaryOf } from '../view/summary.ts';
import { bindResolutions, getOrderAwaitingReview } from './review-order.ts';

export type WaitingReviews = z.output<typeof waitingReviewsSchema>;

const maxListed = 100;

type Undetermined = { input: QuorumInput; output: QuorumOutput };

const countDoubts = (parties: readonly Undetermined[]): WaitingReviews['items'][number]['doubts'] => {
  const doubts = parties.flatMap(({ input, output }) => doubtsOf(input, output));
  const rules = doubts.filter(({ kind }) => kind === 'rule').length;
  return { reservations: doubts.length - rules, rules };
};

/** Returns the orders that are waiting for a review, earliest deadline first, and their total count. */
export const waitingReviews = async ({ db }: { db: Pool }, principal: Principal): Promise<WaitingReviews> => {
  const { rows } = await db.query<
    SummaryRow & { indecisas: Undetermined[]; total: number; owner: WaitingReviews['items'][number]['owner'] }
  >(
    `SELECT ${summaryColumns}, e.pedido - '{metadata,representatives,signing}'::text[] AS pedido, e.total,
       (SELECT coalesce(json_agg(json_build_object('input', p.entrada::json, 'output', p.saida::json)), '[]')
        FROM (SELECT veredito, entrada, saida FROM partes WHERE envelope_id = e.envelope_id
          UNION ALL SELECT h->>'verdict', h->>'input', h->>'output' FROM json_array_elements(e.held_parties) h) p
        WHERE p.veredito = 'undetermined') AS indecisas,
       (SELECT json_build_object('id', o.owner, 'name', u.nome) FROM review_owners o
          LEFT JOIN usuarios_portal u ON u.usuario_id = o.owner WHERE o.envelope_id = e.envelope_id) AS owner
     FROM (
       SELECT *, count(*) OVER ()::int AS total FROM order_states
       WHERE wait_reason IS NOT NULL AND wait_reason = 'needs_review' AND ($1::text[] IS NULL OR area_id = ANY ($1))
       ORDER BY prazo_decisao, envelope_id LIMIT ${maxListed}
     ) e ORDER BY e.prazo_decisao, e.envelope_id`,
    [visibleAreas(principal)],
  );
  return {
    items: rows.map((row) => ({ ...summaryOf(row), doubts: countDoubts(row.indecisas), owner: row.owner })),
    total: rows[0]?.total ?? 0,
  };
};

/**
 * An effectively unlimited evidence age, so that the preview uses the same partner responses that the
 * reviewer sees.
 */
const anyAgeSeconds = 10 * 366 * 86_400;

/**
 * Decides an order with a review's resolutions applied, using the recorded partner responses. Nothing is
 * stored.
 * @throws Problem as `reviewOrder` does
 */
export const previewReview = async (
  deps: DecidingDeps,
  reader: Reader,
  orderKey: string,
  settlements: Review['settlements'],
): Promise<Simulation> => {
  const order = await getOrderAwaitingReview(deps, reader, orderKey);
  const settled = await bindResolutions(deps, order, settlements);
  const loaded = await loadOrder(deps.db, { orderKey, now: deps.clock(), freshSeconds: anyAgeSeconds });
  if (!loaded) throw new Error(`order ${orderKey} was deleted while its review was being read`);
  return decideUnstored(deps, reader, {
    ...loaded.order,
    settlements: [...settled, ...loaded.settlements],
    evidenceStore: recordedEvidence(loaded.evidence),
  });
};
