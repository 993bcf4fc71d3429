import { readWholeOrders } from '../../archive/archive.ts';
import type { App } from '../../platform/http/app.ts';
import { visibleAreas } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { maskEmail, maskPhone } from '../../shared/mask.ts';
import { callerOf, readerOf } from '../callers.ts';
import type { CertifyingDeps } from '../dependencies.ts';
import { remind } from '../signing/reminder.ts';
import { readInvitations, readUnreachedOrders } from '../store/invitations.ts';
import { requireOrder } from '../view/find-orders.ts';
import { orderKeyParams } from '../view/schema.ts';
import { type Invitations, invitationsSchema, resendSchema, unreachedSchema } from './schema.ts';

const operation = operationsOf('desk');

const maxUnreached = 100;

const invitationsOf = async (deps: CertifyingDeps, orderKey: string): Promise<Invitations> => {
  const rows = await readWholeOrders(deps, [orderKey], (db) => readInvitations(db, orderKey));

  const items = rows.map(({ person, status, email, phone, sentAt }) => ({
    person,
    status,
    address: email ? maskEmail(email) : phone && maskPhone(phone),
    sentAt: sentAt?.toISOString() ?? null,
  }));
  return { items };
};

export const addInvitationRoutes = (app: App, deps: CertifyingDeps): void => {
  app.get(
    '/v1/orders/:orderKey/invitations',
    operation('orders:read', {
      params: orderKeyParams,
      response: { 200: invitationsSchema },
      problems: ['order-archived'],
      operationId: 'listInvitations',
      summary: 'Show whether each missing signer was invited',
      description:
        'Empty if the order may not be signed now, or if its area notifies the signers itself. An order whose signatures are not tracked lists all its signers.',
    }),
    async (request) => {
      await requireOrder(deps, readerOf(deps, request), request.params.orderKey);
      return invitationsOf(deps, request.params.orderKey);
    },
  );

  app.post(
    '/v1/orders/:orderKey/invitations',
    operation(
      'orders:write',
      {
        params: orderKeyParams,
        body: resendSchema,
        response: { 202: invitationsSchema },
        problems: ['conflict', 'partner-unavailable', 'order-archived', 'too-much-work'],
        operationId: 'resendInvitation',
        summary: 'Invite one signer again, at their current address',
        description: 'The invitation is queued. Each address gets at most one in ten minutes.',
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const { orderKey } = request.params;
      await remind(deps, readerOf(deps, request), orderKey, request.body.person);
      return reply.code(202).send(await invitationsOf(deps, orderKey));
    },
  );

  app.get(
    '/v1/orders/unreached',
    operation('orders:read', {
      response: { 200: unreachedSchema },
      operationId: 'listUnreachedOrders',
      summary: 'List the orders that cannot complete because a signer was not reached',
      description: `The newest ${maxUnreached}.`,
    }),
    async (request) => {
      const found = await readUnreachedOrders(
        deps.db,
        visibleAreas(callerOf(request).principal),
        maxUnreached + 1,
      );
      return { items: found.slice(0, maxUnreached), hasMore: found.length > maxUnreached };
    },
  );
};
