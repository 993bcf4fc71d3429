import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { previewMessages } from '../assembly/notice-messages.ts';
import { readerOf } from '../callers.ts';
import type { DecidingDeps } from '../dependencies.ts';
import { getOrder } from '../view/find-orders.ts';
import { orderKeyParams } from '../view/schema.ts';
import { remindedPeople } from '../view/view.ts';
import { withoutDeparted } from './departed.ts';

const messagesSchema = z
  .object({ items: z.array(z.object({ to: z.string().nullable(), subject: z.string(), text: z.string() })) })
  .meta({ title: 'ReminderPreview', examples: [{ items: [] }] });

export const addReminderPreview = (app: App, deps: DecidingDeps): void => {
  app.get(
    '/v1/orders/:orderKey/remind',
    operationsOf('desk')(
      'orders:write',
      {
        params: orderKeyParams,
        response: { 200: messagesSchema },
        problems: ['order-archived', 'too-much-work'],
        operationId: 'previewReminder',
        summary: 'Show the notices that a reminder would send for an order without a quorum',
        description: '`to` is the name of the recipient. The list is empty for any other order.',
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const reader = readerOf(deps, request, reply);
      const order = await getOrder(deps, reader, request.params.orderKey);
      if (!order.remindable || order.verdict !== 'no_quorum') return { items: [] };

      const { orderKey } = order;
      const people = await withoutDeparted(deps.db, {
        orderKey,
        people: remindedPeople(order),
        at: deps.clock(),
      });
      const call = { requestId: request.id, signal: reader.signal ?? new AbortController().signal };
      return { items: await previewMessages(deps, orderKey, people, call) };
    },
  );
};
