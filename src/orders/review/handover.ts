import { z } from 'zod';
import {
  acceptDocument,
  documentExample,
  documentSchema,
  fileName,
  listDocuments,
  requireStaff,
  uploadBody,
  withUploads,
} from '../../mandates/mandates.ts';
import type { App } from '../../platform/http/app.ts';
import { requirePerson } from '../../platform/http/auth.ts';
import { colleaguesSchema, listColleagues, requireColleague } from '../../platform/http/colleagues.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { Store } from '../../platform/store/store.ts';
import { readerOf } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { getOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';
import { getOrderAwaitingReview } from './review-order.ts';

/** How an order reaches its reviewer: who has taken the review, and the authorisations attached for them. */

type Deps = DecidingDeps & { store: Store };

const operation = operationsOf('desk');
const params = z.object({ orderKey: z.string().max(64) });
const problems = ['conflict', 'order-archived', 'too-much-work'] as const;
const maxAuthorisations = 20;

const workOf = ({ areaId }: OrderView) => ({ scope: 'orders:review', areaId });

export const addReviewOwnerRoutes = (app: App, deps: Deps): void => {
  app.get(
    '/v1/orders/:orderKey/review/colleagues',
    operation('orders:review', {
      params,
      response: { 200: colleaguesSchema },
      problems: ['order-archived', 'too-much-work'],
      operationId: 'listReviewColleagues',
      summary: "List the people to whom an order's review can be handed",
    }),
    async (request) => {
      const reader = readerOf(deps, request);
      requireStaff(reader.principal);
      const order = await getOrder(deps, reader, request.params.orderKey);
      const colleagues = await listColleagues(deps.db, workOf(order));
      return { items: colleagues.filter(({ id }) => id !== order.createdBy.id) };
    },
  );

  const ownership = z
    .strictObject({ owner: storableText(255).min(1).nullable() })
    .meta({ examples: [{ owner: 'bruno' }] });
  app.post(
    '/v1/orders/:orderKey/review/owner',
    operation('orders:review', {
      params,
      body: ownership,
      response: { 200: ownership },
      problems: [...problems],
      operationId: 'assignReview',
      summary: 'Take a review, hand it to a colleague, or give it up with null',
      description: 'The owner tells colleagues who is working on it. Any reviewer can still answer.',
    }),
    async (request) => {
      const reader = readerOf(deps, request);
      const { principal } = reader;
      const { owner } = request.body;
      requireStaff(principal);
      requirePerson(principal, 'assign a review');

      const order = await getOrderAwaitingReview(deps, reader, request.params.orderKey);
      const { orderKey, areaId, createdBy } = order;
      if (owner === createdBy.id) throw new Problem('conflict', 'Whoever placed an order cannot review it.');
      if (owner !== null && owner !== principal.subject)
        await requireColleague(deps.db, workOf(order), owner);

      await transaction(deps.db, async (tx) => {
        if (owner === null) await tx.query('DELETE FROM review_owners WHERE envelope_id = $1', [orderKey]);
        else
          await tx.query(
            'INSERT INTO review_owners VALUES ($1, $2) ON CONFLICT (envelope_id) DO UPDATE SET owner = $2',
            [orderKey, owner],
          );
        await recordAudit(tx, {
          at: deps.clock(),
          by: principal.subject,
          action: 'review.assign',
          resource: orderKey,
          areaId,
          requestId: request.id,
          detail: { owner },
        });
      });
      return { owner };
    },
  );
};

const listAuthorisations = async (db: Db, { orderKey, parties }: OrderView) => {
  const { rows } = await db.query<{ sha256: string }>(
    'SELECT sha256 FROM order_authorisations WHERE envelope_id = $1 ORDER BY sha256',
    [orderKey],
  );

  const items: z.output<typeof documentSchema>[] = [];
  for (const { sha256 } of rows) {
    const copies = await Promise.all(parties.map(({ document }) => listDocuments(db, document, sha256)));
    items.push(...copies.flat().slice(0, 1));
  }
  return items;
};

export const addAuthorisationRoutes = (app: App, deps: Deps): void => {
  app.get(
    '/v1/orders/:orderKey/authorisations',
    operation('orders:read', {
      params,
      response: {
        200: z.object({ items: z.array(documentSchema) }).meta({ examples: [{ items: [documentExample] }] }),
      },
      problems: ['order-archived', 'too-much-work'],
      operationId: 'listOrderAuthorisations',
      summary: "List the documents that were attached for an order's reviewer",
    }),
    async (request) => {
      const reader = readerOf(deps, request);
      requireStaff(reader.principal);
      return {
        items: await listAuthorisations(deps.db, await getOrder(deps, reader, request.params.orderKey)),
      };
    },
  );

  withUploads(app, (scope) =>
    scope.post(
      '/v1/orders/:orderKey/authorisations',
      operation('orders:write', {
        params,
        querystring: z.strictObject({ name: fileName, party: z.coerce.number().int().min(0).default(0) }),
        ...uploadBody,
        response: { 201: documentSchema.meta({ examples: [documentExample] }) },
        problems: [...problems],
        operationId: 'attachOrderAuthorisation',
        summary: "Attach an authorisation, as a PDF or image, for an order's reviewer",
        description: `It changes nothing until a reviewer answers. At most ${maxAuthorisations} files of 20 MB.`,
      }),
      async (request, reply) => {
        const reader = readerOf(deps, request);
        requireStaff(reader.principal);
        const order = await getOrderAwaitingReview(deps, reader, request.params.orderKey);
        const { orderKey, areaId } = order;
        const party = order.parties[request.query.party]?.document;
        if (party === undefined) throw new Problem('not-found', 'The order has no such party.');
        if ((await listAuthorisations(deps.db, order)).length >= maxAuthorisations)
          throw new Problem('conflict', `The order already has ${maxAuthorisations} authorisations.`);

        const act = {
          by: reader.principal.subject,
          at: deps.clock(),
          requestId: request.id,
          resource: orderKey,
        };
        const stored = await acceptDocument(
          deps,
          { ...act, party, byClient: false },
          request.query.name,
          request.body,
        );
        const { sha256 } = stored;
        await transaction(deps.db, async (tx) => {
          const { rowCount } = await tx.query(
            'INSERT INTO order_authorisations VALUES ($1, $2) ON CONFLICT DO NOTHING',
            [orderKey, sha256],
          );
          if (rowCount)
            await recordAudit(tx, { ...act, action: 'review.attach', areaId, detail: { sha256 } });
        });
        return reply.code(201).send(stored);
      },
    ),
  );
};
