import type { Tx } from '../../platform/postgres/pool.ts';
import type { DecisionView } from './view.ts';

type Review = NonNullable<DecisionView['review']>;

/** The time allowed to answer a review: ten days, under Lei 12.414/2011, art. 5, § 3. */
const answerWithinMs = 10 * 86_400_000;

export const newReview = (at: Date, request: string): Review => ({
  requestedAt: at.toISOString(),
  request,
  answerBy: new Date(at.getTime() + answerWithinMs).toISOString(),
  outcome: null,
  answer: null,
  answeredAt: null,
});

/** Opens a decision's review. Returns false if it already has one. */
export const insertReview = async (
  tx: Tx,
  decisionId: string,
  by: string,
  review: Review,
): Promise<boolean> => {
  const { rowCount } = await tx.query(
    `INSERT INTO revisoes_decisao (decisao_id, pedida_em, pedida_por, pedido, responder_ate)
     VALUES ($1, $2, $3, $4, $5) ON CONFLICT (decisao_id) DO NOTHING`,
    [decisionId, review.requestedAt, by, review.request, review.answerBy],
  );
  return rowCount === 1;
};
