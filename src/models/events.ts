import type { z } from 'zod';
import type { modelMessages } from '../platform/messaging/model-messages.ts';
import { type OutboxDeps, postMessage } from '../platform/messaging/outbox.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { newId } from '../shared/ids.ts';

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
