import { z } from 'zod';
import { approveCeiling, listOpenCeilings } from '../../mandates/mandates.ts';
import type { App } from '../../platform/http/app.ts';
import { requirePerson, visibleAreas } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { requireSecondPerson } from '../../platform/http/same-person.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { answerDetailsSchema, withAnswerDetails } from './answer-details.ts';

const operation = operationsOf('desk');

const ceilingSchema = z
  .object({
    reviewId: z.string(),
    orderKey: z.string(),
    areaId: z.string(),
    reviewer: z.object({ id: z.string(), name: z.string().nullable() }),
    reviewedCents: z.int().describe('The ceiling that applies until the approval.'),
    upToCents: z.int().nullable().describe('The ceiling that the reviewer asked for; null for no limit.'),
    validTo: z.string(),
    contractId: z.string().nullable(),
    reason: z.string(),
    evidence: z.string(),
    answers: z.array(
      z.object({
        id: z.string(),
        party: z.string(),
        power: z.string(),
        kind: z.string(),
        outcome: z.string().nullable(),
        text: z.string().nullable(),
        ...answerDetailsSchema.shape,
      }),
    ),
  })
  .meta({ title: 'ReviewCeiling' });

const exampleId = 'rev_01KAPZ3V9W7H2M5T8QXR4C6DNE';

/**
 * Registers the routes by which a second person approves the amount limit of a stored review answer, if that
 * limit exceeds the reviewed order's amount.
 */
export const addCeilingRoutes = (
  app: App,
  { db, store, clock }: Pick<OrdersDeps, 'db' | 'store' | 'clock'>,
): void => {
  app.get(
    '/v1/reviews/ceilings',
    operation('orders:review', {
      response: { 200: z.object({ items: z.array(ceilingSchema) }).meta({ examples: [{ items: [] }] }) },
      operationId: 'listReviewCeilings',
      summary: 'List kept answers whose ceiling waits for a second person',
      description: 'The oldest 200. To refuse one, revoke its answers or leave it unapproved.',
    }),
    async (request) => ({
      items: await withAnswerDetails(
        { db, store },
        await listOpenCeilings(db, { areas: visibleAreas(principalOf(request)), at: clock() }),
      ),
    }),
  );
  app.post(
    '/v1/reviews/ceilings/:reviewId/approve',
    operation('orders:review', {
      params: z.object({ reviewId: storableText(64) }),
      response: { 200: z.object({ reviewId: z.string() }).meta({ examples: [{ reviewId: exampleId }] }) },
      problems: ['second-person-required'],
      operationId: 'approveReviewCeiling',
      summary: "Approve a kept answer's ceiling above the reviewed amount",
      description: 'Only a person can approve, and not the reviewer. Repeating it changes nothing.',
    }),
    async (request) => {
      const principal = principalOf(request);
      requirePerson(principal, 'approve a ceiling');
      const { reviewId } = request.params;
      const [by, at] = [principal.subject, clock()];
      await transaction(db, async (tx) => {
        const found = await approveCeiling(tx, { reviewId, areas: visibleAreas(principal), by, at });
        if (!found) throw new Problem('not-found', 'No such review has a valid kept answer.');
        await requireSecondPerson(
          tx,
          principal,
          found.reviewer,
          'A reviewer cannot approve the ceiling of their own answer.',
        );
        if (!found.changed) return;
        const { orderKey: resource, areaId } = found;
        const action = 'review.approve_ceiling';
        await recordAudit(tx, {
          at,
          by,
          action,
          resource,
          areaId,
          requestId: request.id,
          detail: { review: reviewId },
        });
      });
      return { reviewId };
    },
  );
};
