import type { ConsumeDeps } from '../../../src/pipelines/streams/consume-stream.ts';
import { consumeStream } from '../../../src/pipelines/streams/consume-stream.ts';
import type { EventSource } from '../../../src/pipelines/streams/event-source.ts';

/**
 * Ingests key-value pairs into a new stream at noon of `day`, then advances the stream's clock past the end
 * of that day.
 */
export const ingestEvents = async (
  deps: Pick<ConsumeDeps, 'pool' | 'lake'>,
  stream: string,
  day: string,
  entries: readonly (readonly [key: string, value: string])[],
): Promise<void> => {
  const noon = new Date(`${day}T12:00:00Z`);
  const events = entries.map(([key, value], position) => ({
    partition: '0',
    position: BigInt(position),
    publishedAt: noon,
    key: Buffer.from(key),
    headers: [],
    value: Buffer.from(value),
  }));
  const stop = new AbortController();
  let commits = 0;
  const source: EventSource = {
    read: async () => ({
      events: events.splice(0),
      reached: new Map([['0', { next: String(entries.length), readUntil: noon, lost: 0n }]]),
    }),
    close: async () => {},
  };
  const clock = (): Date => {
    if (commits++ === 2) stop.abort();
    return commits === 1 ? noon : new Date(noon.getTime() + 13 * 3_600_000);
  };
  await consumeStream({ ...deps, clock, gatherMs: 1 }, stream, () => source, stop.signal);
};
