import type { Pool } from 'pg';
import { z } from 'zod';
import { messageOf } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import { visibleAreas } from '../http/auth.ts';
import { operationsOf } from '../http/operation.ts';
import { checkedCursor } from '../http/problem.ts';
import { principalOf, type Routes } from '../http/routes.ts';
import { storableText } from '../http/text-schema.ts';
import type { Jobs } from '../jobs/jobs.ts';
import {
  deliverySchema,
  deliveryState,
  isDeliveryCursor,
  listDeliveries,
  listReceivers,
  receiverSchema,
} from './receivers.ts';
import { resendDeliveries } from './resend.ts';
import type { SendWebhook } from './webhooks.ts';

const operation = operationsOf('deliveries');

export type DeliveryRoutesDeps = {
  readonly db: Pool;
  readonly jobs: Pick<Jobs, 'enqueue'>;
  readonly clock: () => Date;
  readonly sendWebhook: SendWebhook;
};

const receiversSchema = z
  .object({
    items: z.array(receiverSchema),
  })
  .meta({
    title: 'Receivers',
    examples: [
      {
        items: [
          {
            channel: 'webhook',
            target: 'https://rural.bank.example/orders',
            areaId: 'CRD01',
            pending: 0,
            dead: 3,
            deliveredAt: '2026-11-22T13:04:00.000Z',
          },
        ],
      },
    ],
  });

const deliveriesSchema = z
  .object({
    items: z.array(deliverySchema),
    next: z.string().nullable(),
  })
  .meta({
    title: 'Deliveries',
    examples: [
      {
        items: [
          {
            messageId: 'msg_01M81PDKNT2V6W0Q4S8Y1Z3X5C',
            channel: 'webhook',
            areaId: 'CRD01',
            attempts: 83,
            target: 'https://rural.bank.example/orders',
            orderKey: 'ord_01M81PDKKEBBWBKYMFH9KZJZRH',
            type: 'envelope.quorum_decided',
            state: 'dead',
            lastError: 'expected status 2xx, found 503',
            createdAt: '2026-11-22T12:00:00.080Z',
            deliveredAt: null,
          },
        ],
        next: null,
      },
    ],
  });

const resendBody = z
  .strictObject({
    target: z.url().max(2_000),
    messageId: storableText(64)
      .optional()
      .describe(
        'Resend only this message, even if it was delivered. Default: all pending and dead deliveries.',
      ),
  })
  .meta({ title: 'Resend', examples: [{ target: 'https://rural.bank.example/orders' }] });

const testedSchema = z
  .object({
    arrived: z.boolean(),
    milliseconds: z.int(),
    error: z.string().nullable().describe('Why the test failed.'),
  })
  .meta({
    title: 'WebhookTest',
    examples: [{ arrived: false, milliseconds: 1200, error: 'expected status 2xx, found 503' }],
  });

/** Routes to inspect webhook and SQS deliveries, resend them, and test a receiver. */
export const deliveryRoutes =
  ({ db, jobs, clock, sendWebhook }: DeliveryRoutesDeps): Routes =>
  (app) => {
    app.get(
      '/v1/receivers',
      operation('ops:read', {
        response: { 200: receiversSchema },
        operationId: 'listReceivers',
        summary: 'List message receivers and their delivery status',
      }),
      async (request) => ({ items: await listReceivers(db, visibleAreas(principalOf(request))) }),
    );
    app.get(
      '/v1/deliveries',
      operation('ops:read', {
        querystring: z.strictObject({
          target: storableText(2_000).optional(),
          orderKey: storableText(64).optional().describe('Only the messages about this order.'),
          state: deliveryState.optional(),
          cursor: z.string().max(64).optional(),
          limit: z.coerce.number().int().min(1).max(200).default(50),
        }),
        response: { 200: deliveriesSchema },
        problems: ['invalid-cursor'],
        operationId: 'listDeliveries',
        summary: 'List message deliveries, newest first',
      }),
      async (request) => {
        const { cursor, ...filter } = request.query;
        return listDeliveries(db, {
          ...filter,
          after: checkedCursor(cursor, isDeliveryCursor),
          areas: visibleAreas(principalOf(request)),
        });
      },
    );
    app.post(
      '/v1/deliveries/resend',
      operation('ops:write', {
        body: resendBody,
        response: {
          202: z.object({ deliveries: z.int() }).meta({ title: 'Resent', examples: [{ deliveries: 3 }] }),
        },
        operationId: 'resendDeliveries',
        summary: 'Resend one message, or all that a receiver missed',
      }),
      async (request, reply) => {
        const principal = principalOf(request);
        const deliveries = await resendDeliveries(
          { db, jobs },
          {
            ...request.body,
            areas: visibleAreas(principal),
            by: principal.subject,
            at: clock(),
            requestId: request.id,
          },
        );
        return reply.code(202).send({ deliveries });
      },
    );
    app.post(
      '/v1/receivers/test',
      operation(
        'ops:write',
        {
          body: z
            .strictObject({ target: z.url().max(2_000) })
            .meta({ title: 'TestedReceiver', examples: [{ target: 'https://rural.bank.example/orders' }] }),
          response: { 200: testedSchema },
          operationId: 'testReceiver',
          summary: 'Send a signed test message to a webhook and return the result',
        },
        { serialPerClient: true },
      ),
      async (request) => {
        const at = clock();
        const id = newId('msg', at);
        const start = performance.now();
        const body = JSON.stringify({ type: 'test', id, at: at.toISOString() });
        const sender = { areas: visibleAreas(principalOf(request)), requestedAt: at };
        const error = await sendWebhook(request.body.target, { id, orderKey: id, body, at }, sender).then(
          () => null,
          (failure: unknown) => messageOf(failure),
        );
        return { arrived: error === null, milliseconds: Math.round(performance.now() - start), error };
      },
    );
  };
