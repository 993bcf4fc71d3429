import { assemble } from '../../../src/orders/assembly/assembly.ts';
import type { Reader } from '../../../src/orders/callers.ts';
import { placeOrder } from '../../../src/orders/placing/place-order.ts';
import type { AssemblyJob, NotificationJob } from '../../../src/orders/queues.ts';
import { runNotificationJob } from '../../../src/orders/signing/notify.ts';
import type { Notification } from '../../../src/partners/partners.ts';
import type { Jobs } from '../../../src/platform/jobs/jobs.ts';
import { openDecisions } from '../../../src/quorum/quorum.ts';
import { openDesk } from './desk.ts';

/**
 * Opens the order desk's functions over a real database and the sandbox's partners, with a manual clock and
 * notification jobs that run only on `runJobs`.
 */
export const openTimedDesk = async () => {
  const desk = await openDesk({ worker: false });
  const decisions = openDecisions();
  const state = {
    now: new Date(),
    sent: [] as (Notification & { at: Date })[],
    queued: [] as NotificationJob[],
    /** Runs before a notification is accepted; throws to make it fail. */
    onNotify: async (_: Notification): Promise<void> => {},
  };
  const jobs: Pick<Jobs, 'enqueue' | 'enqueueAll'> = {
    enqueue: async (_tx, queue, job) => {
      if (queue.name === 'notification') state.queued.push(job as NotificationJob);
    },
    enqueueAll: async (tx, queue, all) => {
      for (const job of all) await jobs.enqueue(tx, queue, job);
    },
  };
  const { partners, keys, log, orders, authenticate } = desk.parts;
  const notify: typeof partners.notify = async (notification, call) => {
    await state.onNotify(notification);
    const answer = await partners.notify(notification, call);
    state.sent.push({ ...notification, at: state.now });
    return answer;
  };
  const deps = {
    ...orders,
    keys,
    log,
    jobs,
    decisions,
    partners: { ...partners, notify },
    clock: () => state.now,
  };
  const reader: Reader = {
    principal: await authenticate(`Bearer ${await desk.token('*', 'orders:read orders:write')}`),
    requestId: 'req_test',
    language: 'pt-BR',
    explain: (decision) => decisions.explain('test', { ...decision, language: 'pt-BR' }),
  };
  const context = { signal: new AbortController().signal };
  return {
    desk,
    deps,
    reader,
    state,
    /** Places and decides an order; returns its key. */
    decide: async (request: object): Promise<string> => {
      const { orderKey } = JSON.parse(
        (await placeOrder(deps, reader, request, undefined)).body,
      ) as AssemblyJob;
      await assemble(deps, { orderKey, requestId: reader.requestId, attempt: 0 }, context);
      return orderKey;
    },
    /** Runs the queued notification jobs once. Those that fail are queued again. */
    runJobs: async (): Promise<void> => {
      for (const job of state.queued.splice(0))
        await runNotificationJob(deps, job, context).catch(() => state.queued.push(job));
    },
    close: async (): Promise<void> => {
      await decisions.close();
      await desk.close();
    },
  };
};

export type TimedDesk = Awaited<ReturnType<typeof openTimedDesk>>;
