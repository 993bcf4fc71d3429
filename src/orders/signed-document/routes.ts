import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { fileName, requireStaff, sha256Parameter, uploadBody, withUploads } from '../../mandates/mandates.ts';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import type { Routes } from '../../platform/http/server.ts';
import { actorOf, type Reader, readerOf } from '../callers.ts';
import { getOrder } from '../view/find-orders.ts';
import { orderKeyParams, orderSchema } from '../view/schema.ts';
import { attachContract } from './contract.ts';
import { orderWithDocumentSchema, type SignedDocument, signedDocumentsSchema } from './schema.ts';
import {
  confirmSignedDocument,
  listSignedDocuments,
  receiveSignedDocument,
  type SignedDocumentDeps,
} from './signed-document.ts';

const operation = operationsOf('orders');
const problems = ['conflict', 'order-archived', 'too-much-work', 'unavailable'] as const;

/** Loads an order for staff of its area only, because its files contain CPFs and the contract's text. */
const open = async (deps: SignedDocumentDeps, request: FastifyRequest, orderKey: string) => {
  const reader = readerOf(deps, request);
  requireStaff(reader.principal);
  return { reader, order: await getOrder(deps, reader, orderKey) };
};

const orderWithDocument = async (
  deps: SignedDocumentDeps,
  reader: Reader,
  orderKey: string,
  sha256: string,
) => {
  const order = await getOrder(deps, reader, orderKey);
  const { items } = await listSignedDocuments(deps.db, order);
  return { ...order, signedDocument: items.find((one) => one.sha256 === sha256) as SignedDocument };
};

const addUploads = (app: App, deps: SignedDocumentDeps): void => {
  app.post(
    '/v1/orders/:orderKey/contract',
    operation('orders:write', {
      params: orderKeyParams,
      querystring: z.strictObject({ name: fileName.default('contrato.pdf') }),
      ...uploadBody,
      response: { 200: orderSchema },
      problems,
      operationId: 'uploadContract',
      summary: 'Upload the PDF that an order is to have signed',
      description:
        "It must have the order's `contract.sha256`. An order without one gets this file's, unless signing has begun. At most 20 MB.",
    }),
    async (request) => {
      const { reader, order } = await open(deps, request, request.params.orderKey);
      const { orderKey, areaId } = order;
      await attachContract(deps, { orderKey, areaId, ...actorOf(reader) }, request.query.name, request.body);
      return getOrder(deps, reader, orderKey);
    },
  );
  app.post(
    '/v1/orders/:orderKey/signed-document',
    operation(
      'orders:write',
      {
        params: orderKeyParams,
        querystring: z.strictObject({ name: fileName.default('contrato-assinado.pdf') }),
        ...uploadBody,
        response: { 200: orderWithDocumentSchema },
        problems,
        operationId: 'uploadSignedDocument',
        summary: "Report a signed PDF's valid signatures to an order",
        description:
          "Keeps the file and the verdict. A PDF that differs from the order's contract is refused. If the match cannot be established, or another order has one of its signatures, nothing counts until a person confirms it. The request can be repeated. At most 20 MB.",
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const { reader, order } = await open(deps, request, request.params.orderKey);
      const upload = { name: request.query.name, body: request.body };
      const sha256 = await receiveSignedDocument(deps, reader, order, upload);
      return orderWithDocument(deps, reader, order.orderKey, sha256);
    },
  );
};

/** The routes of an order's contract and signed PDFs. */
export const signedDocumentRoutes =
  (deps: SignedDocumentDeps): Routes =>
  (app) => {
    withUploads(app, (scope) => addUploads(scope, deps));
    app.get(
      '/v1/orders/:orderKey/signed-documents',
      operation('orders:read', {
        params: orderKeyParams,
        response: { 200: signedDocumentsSchema },
        problems: ['order-archived', 'too-much-work'],
        operationId: 'listSignedDocuments',
        summary: "List an order's signed PDFs with their verdicts",
        description: 'Download a file, or the contract, from `…/papers/{sha256}`.',
      }),
      async (request) =>
        listSignedDocuments(deps.db, (await open(deps, request, request.params.orderKey)).order),
    );
    app.post(
      '/v1/orders/:orderKey/signed-documents/:sha256/confirm',
      operation(
        'orders:review',
        {
          params: orderKeyParams.extend({ sha256: sha256Parameter }),
          response: { 200: orderWithDocumentSchema },
          problems: [...problems, 'second-person-required'],
          operationId: 'confirmSignedDocument',
          summary: "Confirm that a signed PDF is the order's contract",
          description:
            "Its valid signatures are then reported. It takes a person other than the order's creator.",
        },
        { serialPerClient: true },
      ),
      async (request) => {
        const { orderKey, sha256 } = request.params;
        const { reader, order } = await open(deps, request, orderKey);
        await confirmSignedDocument(deps, reader, order, sha256);
        return orderWithDocument(deps, reader, orderKey, sha256);
      },
    );
  };
