import { z } from 'zod';
import { operationsOf } from '../../platform/http/operation.ts';
import type { Routes } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { optional } from '../../shared/optional-field.ts';
import { actorOf, type Reader, readerOf } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { assertAwaiting, assertNotHeld } from '../lifecycle/signing-state.ts';
import { recheckOrder } from '../recheck/recheck.ts';
import { readSigning } from '../store/signing.ts';
import { getOrder, requireOrder } from '../view/find-orders.ts';
import { orderKeyParams, orderSchema } from '../view/schema.ts';
import type { OrderView } from '../view/view.ts';
import { reportLanes } from './costly-reports.ts';
import { declineOrder, declineSchema } from './decline.ts';
import { extendOrder, extensionSchema } from './extension.ts';
import { findPendingChanges, pendingChangesSchema } from './pending-changes.ts';
import { remind } from './reminder.ts';
import { reportSignatures, signatureReportSchema } from './signatures.ts';
import { withdrawOrder } from './withdrawal.ts';

const operation = operationsOf('orders');

const onOrder = { params: orderKeyParams, response: { 200: orderSchema } } as const;
const problems = ['conflict', 'order-archived', 'too-much-work'] as const;

const reasonSchema = storableText(500).trim().describe('Kept in the timeline. Not sent to the signers.');

const withdrawalSchema = z
  .strictObject({
    reason: reasonSchema.min(3),
  })
  .meta({ title: 'Withdrawal', examples: [{ reason: 'O cliente desistiu da operação.' }] });

const notSignedSchema = z
  .strictObject({ reason: optional(reasonSchema) })
  .nullish()
  .meta({ examples: [{ reason: 'Os sócios recusaram a taxa.' }] });

const reportSchema = signatureReportSchema.meta({
  title: 'SignatureReport',
  examples: [{ signatures: [{ document: '52998224725', signedAt: '2026-11-22T14:30:00-03:00' }] }],
});

/** Decides an order again on request. People who become signers are asked; the others are not reminded. */
const revalidateOrder = async (
  deps: CertifyingDeps,
  reader: Reader,
  orderKey: string,
  keepsOpen: boolean,
): Promise<OrderView> => {
  await requireOrder(deps, reader, orderKey);

  assertAwaiting(await readSigning(deps.db, orderKey));
  await recheckOrder(deps, orderKey, { ...actorOf(reader), cause: 'request', keepsOpen });
  const after = await readSigning(deps.db, orderKey);
  if (after?.hold?.reason === 'needs_review') assertNotHeld(after);
  return getOrder(deps, reader, orderKey);
};

const addEndings = (app: Parameters<Routes>[0], deps: CertifyingDeps): void => {
  app.post(
    '/v1/orders/:orderKey/withdraw',
    operation('orders:write', {
      ...onOrder,
      body: withdrawalSchema,
      operationId: 'withdrawOrder',
      problems,
      summary: 'Withdraw an order that is awaiting signatures',
      description:
        'Releases the limits that it uses and notifies its signers. Repeating the request changes nothing.',
    }),
    async (request) =>
      withdrawOrder(deps, readerOf(deps, request), request.params.orderKey, {
        cause: 'requested',
        reason: request.body.reason,
      }),
  );
  app.post(
    '/v1/orders/:orderKey/not-signed',
    operation('orders:write', {
      ...onOrder,
      body: notSignedSchema,
      'x-optional-body': true,
      operationId: 'reportUnsigned',
      problems,
      summary: 'Report that a completed order was not signed',
      description: "Ends the whole order, for every signer. For one person's refusal, use `decline`.",
    }),
    async (request) =>
      withdrawOrder(deps, readerOf(deps, request), request.params.orderKey, {
        cause: 'not_signed',
        reason: request.body?.reason || null,
      }),
  );
  app.post(
    '/v1/orders/:orderKey/decline',
    operation(
      'orders:write',
      {
        ...onOrder,
        body: declineSchema,
        operationId: 'declineOrder',
        problems,
        summary: 'Report that one person will not sign',
        description:
          'The order is decided again without that person, and is withdrawn as not signed only if no combination is left. Repeating the request changes nothing.',
      },
      { serialPerClient: true },
    ),
    async (request) => declineOrder(deps, readerOf(deps, request), request.params.orderKey, request.body),
  );
  app.post(
    '/v1/orders/:orderKey/signatures',
    operation(
      'orders:write',
      {
        ...onOrder,
        body: reportSchema,
        operationId: 'reportSignatures',
        problems,
        summary: 'Report who signed and when',
        description:
          '`signing.sufficient` in the response says whether the signatures were sufficient at that time, and `signing.missing` who would complete them. Signatures that were already reported are ignored. If the source of the powers is down, they are stored as `unconfirmed` and checked later.',
      },
      { serialPerClient: true, lanes: reportLanes.all },
    ),
    async (request) => reportSignatures(deps, readerOf(deps, request), request.params.orderKey, request.body),
  );
};

const addFollowUps = (app: Parameters<Routes>[0], deps: CertifyingDeps): void => {
  app.post(
    '/v1/orders/:orderKey/extend',
    operation('orders:write', {
      ...onOrder,
      body: extensionSchema,
      operationId: 'extendOrder',
      problems: [...problems, 'partner-unavailable'],
      summary: "Extend an open order's signing deadline",
      description:
        "Up to the area's `maxSigningDeadlineDays` after the first decision. Signatures are kept, and those who have not signed are told. Repeating the request changes nothing.",
    }),
    async (request) => extendOrder(deps, readerOf(deps, request), request.params.orderKey, request.body),
  );
  app.get(
    '/v1/orders/:orderKey/pending-changes',
    operation('orders:read', {
      params: orderKeyParams,
      response: { 200: pendingChangesSchema },
      operationId: 'listOrderPendingChanges',
      problems: ['order-archived', 'too-much-work', 'partner-unavailable'],
      summary: "List the proposed changes that would take a power from an open order's signers",
    }),
    async (request) => findPendingChanges(deps, readerOf(deps, request), request.params.orderKey),
  );
};

/** The routes of an order after its verdict: reminders, signatures, withdrawal and new decisions. */
export const signingRoutes =
  (deps: CertifyingDeps): Routes =>
  (app) => {
    addEndings(app, deps);
    addFollowUps(app, deps);
    app.post(
      '/v1/orders/:orderKey/remind',
      operationsOf('desk')(
        'orders:write',
        {
          ...onOrder,
          operationId: 'remindOrder',
          problems: [...problems, 'partner-unavailable'],
          summary: 'Send a reminder for a decided order',
          description:
            'With a quorum: the signers who have not signed yet; an outdated decision is made again first. Without: the people whose impediment can be fixed. Each address gets at most one in ten minutes.',
        },
        { serialPerClient: true },
      ),
      async (request) => remind(deps, readerOf(deps, request), request.params.orderKey),
    );
    app.post(
      '/v1/orders/:orderKey/revalidate',
      operation(
        'orders:write',
        {
          ...onOrder,
          querystring: z.object({
            hold: z
              .enum(['true', 'false'])
              .optional()
              .describe('true: without a quorum, put the order on hold.'),
          }),
          operationId: 'revalidateOrder',
          problems: [...problems, 'partner-unavailable'],
          summary:
            'Revalidate an order that is awaiting signatures against current mandates and partner data',
          description:
            'The order keeps the settings that its area had when it was placed. A quorum replaces the decision and its certificate. Without a quorum the order is withdrawn, unless `hold` is true. If a review is needed, the order goes on hold and the response is 409.',
        },
        { serialPerClient: true },
      ),
      async (request) =>
        revalidateOrder(
          deps,
          readerOf(deps, request),
          request.params.orderKey,
          request.query.hold === 'true',
        ),
    );
  };
