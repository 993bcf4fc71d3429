import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import {
  documentResponse,
  fileName,
  requireStaff,
  sha256Parameter,
  uploadBody,
  withUploads,
} from '../../mandates/mandates.ts';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { Problem } from '../../platform/http/problem.ts';
import { principalOf, type Routes } from '../../platform/http/routes.ts';
import { extractPdf } from '../../signed-pdf/signed-pdf.ts';
import { actorOf, type Reader, readerOf } from '../callers.ts';
import { getOrder } from '../view/find-orders.ts';
import { orderKeyParams, orderSchema } from '../view/schema.ts';
import { attachContract } from './contract.ts';
import {
  acceptSignedDocument,
  compareWithContract,
  confirmSignedDocument,
  readSignedFile,
  rejectSignedDocument,
} from './review.ts';
import {
  acceptanceSchema,
  comparisonSchema,
  orderWithDocumentSchema,
  rejectionSchema,
  type SignedDocument,
  signedDocumentsSchema,
  waitingDocumentsSchema,
} from './schema.ts';
import { listSignedDocuments, receiveSignedDocument, type SignedDocumentDeps } from './signed-document.ts';
import { waitingDocuments } from './waiting.ts';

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
          "Takes a PDF, or a `.p7s` with the PDF inside, and keeps the file and the verdict. Another document than the order's contract is refused; a rewritten contract waits for `accept`. If the match cannot be established, or another order has one of its signatures, nothing counts until a person confirms it. The request can be repeated. At most 20 MB.",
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

const params = orderKeyParams.extend({ sha256: sha256Parameter });

const addEvidence = (app: App, deps: SignedDocumentDeps): void => {
  app.get(
    '/v1/orders/:orderKey/signed-documents/:sha256/comparison',
    operation(
      'orders:read',
      {
        params,
        response: { 200: comparisonSchema },
        problems,
        operationId: 'compareSignedDocument',
        summary: "List how a signed PDF's text differs from the order's contract",
        description: "It needs the contract's file. Images, stamps and form fields are not compared.",
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const { orderKey, sha256 } = request.params;
      const found = await compareWithContract(deps, { ...(await open(deps, request, orderKey)), sha256 });
      const { kept = null, pages = null, differences = [] } = found ?? {};
      return { comparable: kept !== null, pages, differences };
    },
  );
  app.get(
    '/v1/orders/:orderKey/signed-documents/:sha256/pdf',
    operation(
      'orders:read',
      {
        params,
        response: { 200: documentResponse },
        problems: ['order-archived', 'too-much-work'],
        operationId: 'getSignedPdf',
        summary: 'Download a signed PDF, or the PDF inside a `.p7s`',
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const { orderKey, sha256 } = request.params;
      const file = { ...(await open(deps, request, orderKey)), sha256 };
      const pdf = await extractPdf(await readSignedFile(deps, file), callerKey(file.reader.principal));
      if (!pdf) throw new Problem('not-found', 'The file has no PDF inside.');

      return reply
        .type('application/pdf')
        .header('content-disposition', 'attachment; filename="contrato-assinado.pdf"')
        .header('content-security-policy', "sandbox; default-src 'none'")
        .send(Buffer.from(pdf));
    },
  );
};

const addDecisions = (app: App, deps: SignedDocumentDeps): void => {
  const decision = {
    params,
    response: { 200: orderWithDocumentSchema },
    problems: [...problems, 'second-person-required'],
  } as const;

  app.post(
    '/v1/orders/:orderKey/signed-documents/:sha256/confirm',
    operation(
      'orders:review',
      {
        ...decision,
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
      await confirmSignedDocument(deps, { reader, order, sha256 });
      return orderWithDocument(deps, reader, orderKey, sha256);
    },
  );
  app.post(
    '/v1/orders/:orderKey/signed-documents/:sha256/accept',
    operation(
      'orders:review',
      {
        ...decision,
        body: acceptanceSchema,
        operationId: 'acceptSignedDocument',
        summary: 'Accept a rewritten contract, or signatures that are intact but in doubt',
        description:
          "It also confirms the file, and accepts signatures made before the order. The signers' powers are still checked. It takes a person other than the order's creator and the file's sender.",
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const { orderKey, sha256 } = request.params;
      const { reader, order } = await open(deps, request, orderKey);
      await acceptSignedDocument(deps, { reader, order, sha256 }, request.body);
      return orderWithDocument(deps, reader, orderKey, sha256);
    },
  );
  app.post(
    '/v1/orders/:orderKey/signed-documents/:sha256/reject',
    operation(
      'orders:review',
      {
        ...decision,
        body: rejectionSchema,
        operationId: 'rejectSignedDocument',
        summary: 'Reject a signed PDF that awaits a reviewer',
        description:
          "It can then no longer be confirmed or accepted. The order stays open, and signatures that already count stay. It takes a person other than the order's creator.",
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const { orderKey, sha256 } = request.params;
      const { reader, order } = await open(deps, request, orderKey);
      await rejectSignedDocument(deps, { reader, order, sha256 }, request.body.reason);
      return orderWithDocument(deps, reader, orderKey, sha256);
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
    app.get(
      '/v1/reviews/documents',
      operation('orders:review', {
        response: { 200: waitingDocumentsSchema },
        operationId: 'listWaitingDocuments',
        summary: 'List open orders with a signed PDF that awaits a reviewer',
        description: "The first 100 of the caller's areas, earliest signing deadline first.",
      }),
      async (request) => {
        const principal = principalOf(request);
        requireStaff(principal);
        return waitingDocuments(deps.db, principal);
      },
    );
    addEvidence(app, deps);
    addDecisions(app, deps);
  };
