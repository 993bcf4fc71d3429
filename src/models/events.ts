import { z } from 'zod';
import { type OutboxDeps, postMessage } from '../platform/messaging/outbox.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { newId } from '../shared/ids.ts';

const head = { id: z.string(), areaId: z.string(), at: z.string().describe('RFC 3339, UTC.') };

/**
 * The credit model events in `GET /v1/messages`. They say only that something happened, because a client that
 * reads messages may not be allowed to read decisions.
 */
export const modelMessages = [
  z
    .object({
      type: z.enum(['credit.decided', 'credit.reviewed']),
      ...head,
      decisionId: z.string(),
      applicationId: z.string(),
    })
    .meta({ title: 'CreditDecided' }),
  z
    .object({
      type: z.enum(['model.trained', 'model.promoted', 'model.alert']),
      ...head,
      model: z.string(),
      version: z.int(),
    })
    .meta({ title: 'ModelChanged' }),
] as const;

type Message = z.output<(typeof modelMessages)[number]>;
type WithoutId<Each> = Each extends Message ? Omit<Each, 'id' | 'at'> & { readonly at: Date } : never;

/**
 * Adds an event to the area's outbox in the caller's transaction. Events about the same decision or model are
 * delivered in order.
 */
export const notifyArea = (deps: OutboxDeps, tx: Tx, event: WithoutId<Message>): Promise<void> => {
  const { type, areaId, at } = event;
  const id = newId('msg', at);
  const body = JSON.stringify({ ...event, id, at: at.toISOString() });
  const orderKey = 'model' in event ? event.model : event.decisionId;
  return postMessage(deps, tx, { id, type, areaId, orderKey, at, callbackUrl: null, body });
};
