import type { PgBoss } from 'pg-boss';
import type { Queue } from './jobs.ts';

/** The name of a queue's dead-letter queue. */
export const deadLetterOf = (queueName: string): string => `${queueName}_dead`;

/**
 * The shortest heartbeat interval that pg-boss allows. Since heartbeats are checked every 5 s, the jobs of a
 * dead process are released within about 15 s.
 */
export const heartbeatSeconds = 10;

/** The pg-boss options of a queue and of its dead-letter queue. */
const declarationsOf = (queue: Queue<object>) => {
  const deleteAfterSeconds = 3_600;
  const dead = {
    name: deadLetterOf(queue.name),
    policy: 'standard',
    retentionSeconds: 365 * 86_400,
    deleteAfterSeconds,
    retryLimit: 0,
  } as const;
  const own = {
    name: queue.name,
    policy: queue.orderedByKey ? 'key_strict_fifo' : 'standard',
    retentionSeconds: 30 * 86_400,
    deleteAfterSeconds,
    retryLimit: queue.retryLimit,
    retryDelay: queue.retryDelaySeconds,
    retryDelayMax: queue.retryDelayMaxSeconds,
    retryBackoff: true,
    expireInSeconds: queue.expireInSeconds,
    heartbeatSeconds,
    deadLetter: dead.name,
    notify: queue.urgent ?? false,
  } as const;
  return [dead, own];
};

/** Creates missing queues and updates changed ones. Usually none has changed, which takes one statement. */
export const declareQueues = async (boss: PgBoss, queues: readonly Queue<object>[]): Promise<void> => {
  const there = new Map((await boss.getQueues()).map((queue) => [queue.name, queue]));
  for (const { name, policy, ...options } of queues.flatMap(declarationsOf)) {
    const found = there.get(name);
    if (!found) await boss.createQueue(name, { ...options, policy });
    else if (!isMatch(found, options)) await boss.updateQueue(name, options);
  }
};

const isMatch = (found: object, wanted: object): boolean =>
  Object.entries(wanted).every(([key, value]) => Reflect.get(found, key) === value);
