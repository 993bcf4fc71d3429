import { z } from 'zod';
import { nullIfUnavailable } from '../../partners/partners.ts';
import { sendConfirmation } from '../../platform/http/confirmation-page.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import type { Routes } from '../../platform/http/routes.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { PublicJwks } from '../../platform/security/signing-keys.ts';
import type { DocumentSigner } from '../../signed-pdf/signed-pdf.ts';
import { type Reader, readerOf } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { conflict } from '../problems.ts';
import { readVerifiedSignatures } from '../signed-document/verified.ts';
import { getOrder } from '../view/find-orders.ts';
import { attachmentsOf } from './attachments.ts';
import {
  codeOf,
  confirm,
  confirmationFacts,
  confirmationSchema,
  confirmationWarning,
} from './confirmation.ts';

const operation = operationsOf('desk');

export type DocumentDeps = CertifyingDeps & {
  readonly documentSigner: () => Promise<DocumentSigner>;
  readonly jwks: () => Promise<PublicJwks>;
  readonly bank: string;
  readonly logo?: string | undefined;
  /** The public address of the API, without a trailing slash. */
  readonly publicUrl: string;
};

const verificationPath = (orderKey: string, code: string): string =>
  `/v1/orders/${orderKey}/verification/${code}`;

/**
 * The decision of an order as a signed PDF. The reader's language must be Portuguese.
 * @throws Problem `conflict` if the order has no certified decision; `unavailable` if the signing certificate has expired
 * or the timestamp authority fails
 */
const decisionDocument = async (deps: DocumentDeps, reader: Reader, orderKey: string): Promise<Buffer> => {
  const order = await getOrder(deps, reader, orderKey);
  if (order.certificate === null)
    throw conflict('not_decided', `The order is ${order.status} and has no quorum decision to certify.`);
  const signer = await deps.documentSigner();
  const domains = await nullIfUnavailable(deps.partners.domains({ requestId: reader.requestId }));
  const { rows: areas } = await deps.db.query<{ name: string }>(
    'SELECT nome_area AS name FROM areas WHERE area_id = $1',
    [order.areaId],
  );
  const code = codeOf(order.certificate);
  const at = deps.clock();
  // Imported lazily, because the font shaping code is large.
  const { decisionPages } = await import('./pages.ts');
  const pages = await decisionPages({
    order,
    bank: deps.bank,
    logo: deps.logo,
    at,
    // If the partner that serves reference data is unavailable, the PDF shows the keys of platforms,
    // signature methods and powers instead of their names.
    domains: domains?.value ?? { platforms: [], signatureMethods: [], powers: [] },
    area: areas[0]?.name ?? order.areaId,
    verification: { url: deps.publicUrl + verificationPath(orderKey, code), code },
    verified: await readVerifiedSignatures(deps.db, order),
    attachments: await attachmentsOf(deps, order, { at, signer: signer.certificateHash }),
  });
  const { principal, requestId } = reader;
  const entry = { at, by: principal.subject, resource: orderKey, areaId: order.areaId, requestId };
  await recordAudit(deps.db, { ...entry, action: 'order.download' });
  return signer.sign(pages, at);
};

/** HTTP routes to download a decision as a PDF, and to verify it publicly by its code. */
export const documentRoutes =
  (deps: DocumentDeps): Routes =>
  (app) => {
    app.get(
      '/v1/orders/:orderKey/document',
      operation(
        'orders:read',
        {
          params: z.object({ orderKey: z.string().max(64) }),
          response: {
            200: {
              description: 'The document.',
              content: { 'application/pdf': { schema: z.string().meta({ format: 'binary' }) } },
            },
          },
          operationId: 'getDecisionDocument',
          problems: ['conflict', 'order-archived', 'too-much-work', 'unavailable'],
          summary: "Download an order's decision as a signed PDF",
          description:
            'One page in Portuguese with a technical annex, signed as PAdES B-B, or B-LT if a timestamp authority is configured. Certificates, inputs and reviews are attached, so `lastro quorum verify` can check it offline. Its QR code leads to the current state.',
        },
        { serialPerClient: true },
      ),
      async (request, reply) => {
        const { orderKey } = request.params;
        const pdf = await decisionDocument(deps, readerOf(deps, request, reply, 'pt-BR'), orderKey);
        return reply
          .headers({ 'content-disposition': `inline; filename="decisao-${orderKey}.pdf"` })
          .type('application/pdf')
          .send(pdf as never);
      },
    );
    app.get(
      verificationPath(':orderKey', ':code'),
      operation('public', {
        params: z.object({ orderKey: z.string().max(64), code: z.string().max(64) }),
        response: { 200: confirmationSchema },
        security: [],
        operationId: 'confirmDecision',
        summary: 'Verify a decision by the code printed on its document',
        description:
          'Verdict, dates and current signing state; no company or personal data. A browser gets an HTML page.',
      }),
      async (request, reply) => {
        const found = await confirm(deps, request.params.orderKey, request.params.code);
        if (!request.headers.accept?.includes('text/html')) return found;
        return sendConfirmation(reply, confirmationFacts(found), confirmationWarning(found)) as never;
      },
    );
  };
