import { z } from 'zod';
import {
  acceptDocument,
  documentExample,
  documentResponse,
  documentSchema,
  fileName,
  listDocuments,
  sendDocument,
  sha256Parameter,
  uploadBody,
  withUploads,
} from '../../mandates/mandates.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { Routes } from '../../platform/http/routes.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { Store } from '../../platform/store/store.ts';
import { readerOf } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { getOrder } from '../view/find-orders.ts';
import { addCeilingRoutes } from './ceilings.ts';
import { addAuthorisationRoutes, addReviewOwnerRoutes } from './handover.ts';
import { questionsSchema, reviewQuestions } from './questions.ts';
import { getOrderAwaitingReview } from './review-order.ts';

const operation = operationsOf('desk');
const params = z.object({ orderKey: z.string().max(64) });

const questionsExample = {
  questions: [
    {
      kind: 'fact',
      party: 0,
      fact: 'conselho',
      text: 'aprovação do Conselho de Administração',
      earlier: null,
    },
  ],
  digest: documentExample.sha256,
  documents: [{ party: 0, document: documentExample }],
};

/**
 * HTTP routes for a review's questions and supporting documents, and for approving the amount limits of
 * stored answers.
 */
export const reviewRoutes =
  (deps: DecidingDeps & { store: Store }): Routes =>
  (app) => {
    addCeilingRoutes(app, deps);
    addReviewOwnerRoutes(app, deps);
    addAuthorisationRoutes(app, deps);
    app.get(
      '/v1/orders/:orderKey/review',
      operation('orders:review', {
        params,
        response: { 200: questionsSchema.meta({ examples: [questionsExample] }) },
        problems: ['order-archived', 'too-much-work'],
        operationId: 'getReviewQuestions',
        summary: "List an order's review questions, documents and earlier answers",
        description: 'Both lists are empty if the order is not waiting.',
      }),
      async (request, reply) => {
        const order = await getOrder(deps, readerOf(deps, request, reply), request.params.orderKey);
        return order.waiting ? reviewQuestions(deps, order) : { questions: [], digest: '', documents: [] };
      },
    );
    withUploads(app, (scope) =>
      scope.post(
        '/v1/orders/:orderKey/review/documents',
        operation('orders:review', {
          params,
          querystring: z.strictObject({ name: fileName, party: z.coerce.number().int().min(0).default(0) }),
          ...uploadBody,
          response: { 201: documentSchema.meta({ examples: [documentExample] }) },
          problems: ['conflict', 'order-archived', 'too-much-work'],
          operationId: 'uploadReviewDocument',
          summary: 'Upload a PDF or image for a party of an order in review',
          description: 'Cite its `sha256` as `document` in the review. At most 20 MB.',
        }),
        async (request, reply) => {
          const reader = readerOf(deps, request);
          const order = await getOrderAwaitingReview(deps, reader, request.params.orderKey);
          const party = order.parties[request.query.party]?.document;
          if (party === undefined) throw new Problem('not-found', 'The order has no such party.');
          const upload = {
            party,
            by: reader.principal.subject,
            byClient: false,
            at: deps.clock(),
            requestId: request.id,
            resource: order.orderKey,
          };
          return reply.code(201).send(await acceptDocument(deps, upload, request.query.name, request.body));
        },
      ),
    );
    app.get(
      '/v1/orders/:orderKey/review/documents/:sha256',
      operation('orders:review', {
        params: params.extend({ sha256: sha256Parameter }),
        response: { 200: documentResponse },
        problems: ['order-archived', 'too-much-work'],
        operationId: 'getReviewDocument',
        summary: 'Download a document of a party of the order',
      }),
      async (request, reply) => {
        const reader = readerOf(deps, request);
        const { orderKey, areaId, parties } = await getOrder(deps, reader, request.params.orderKey);
        const { sha256 } = request.params;
        const [document] = (
          await Promise.all(parties.map((party) => listDocuments(deps.db, party.document, sha256)))
        ).flat();
        const by = reader.principal.subject;
        if (document)
          await recordAudit(deps.db, {
            at: deps.clock(),
            by,
            action: 'mandate.download',
            resource: orderKey,
            areaId,
            requestId: request.id,
            detail: { sha256 },
          });
        return sendDocument(reply, deps.store, document);
      },
    );
  };
