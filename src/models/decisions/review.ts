import { requirePerson } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { notifyArea } from '../events.ts';
import { type Caller, type DecisionDeps, findDecision, requireDecision } from './decisions.ts';
import { insertReview, newReview } from './open-review.ts';
import type { DecisionView } from './view.ts';

/**
 * Requests a human review of a decision (LGPD, art. 20; Lei 12.414/2011, art. 5, VI). A repeated request has
 * no effect.
 * @throws Problem `not-found`
 */
export const requestReview = async (
  { db, clock }: DecisionDeps,
  { principal, requestId }: Caller,
  decisionId: string,
  { request }: { request: string },
): Promise<DecisionView> => {
  const at = clock();
  await transaction(db, async (tx) => {
    const { areaId } = await requireDecision(tx, principal, decisionId);
    if (await insertReview(tx, decisionId, principal.subject, newReview(at, request)))
      await recordAudit(tx, {
        at,
        by: principal.subject,
        areaId,
        requestId,
        action: 'decision.review_request',
        resource: decisionId,
      });
  });
  return findDecision(db, principal, decisionId);
};

export type ReviewAnswer = { readonly outcome: 'upheld' | 'changed'; readonly answer: string };

/**
 * Records the answer to a review. The model's decision stays in the evidence, and a changed outcome is stored
 * next to it.
 * @throws Problem `forbidden` if the token is a system's rather than a person's; `not-found`; `conflict` if
 * there is no open review
 */
export const answerReview = async (
  deps: DecisionDeps,
  { principal, requestId }: Caller,
  decisionId: string,
  { outcome, answer }: ReviewAnswer,
): Promise<DecisionView> => {
  requirePerson(principal, 'answer the review of a credit decision');
  const at = deps.clock();
  await transaction(deps.db, async (tx) => {
    const { areaId, applicationId } = await requireDecision(tx, principal, decisionId);
    const { rowCount } = await tx.query(
      `UPDATE revisoes_decisao SET resultado = $2, respondida_em = $3, respondida_por = $4, resposta = $5
       WHERE decisao_id = $1 AND resultado IS NULL`,
      [decisionId, outcome === 'upheld' ? 'mantida' : 'revista', at, principal.subject, answer],
    );
    if (rowCount !== 1) throw new Problem('conflict', 'This decision has no open review.');
    await recordAudit(tx, {
      at,
      by: principal.subject,
      areaId,
      requestId,
      action: 'decision.review_answer',
      resource: decisionId,
      detail: { outcome },
    });
    await notifyArea(deps, tx, { type: 'credit.reviewed', areaId, at, decisionId, applicationId });
  });
  return findDecision(deps.db, principal, decisionId);
};
