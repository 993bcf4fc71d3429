import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { ConfiguredLake } from '../../lake/lake.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Connections } from '../../platform/connections/connections.ts';
import { LeaseHeldError } from '../../platform/ledger/leases.ts';
import type { KinesisStream, StreamSetting } from '../../platform/settings/stream-settings.ts';
import { messageOf } from '../../shared/errors.ts';
import { consumeStream, type InCommit } from './consume-stream.ts';
import type { EventSource } from './event-source.ts';
import { type StreamGaugeDeps, watchStreams } from './metrics.ts';
import { openOutbox } from './outbox-source.ts';

/** Delay before a worker retries a stream after an error, or takes it over from a dead process. */
const retryMs = 10_000;

export type StreamWorkDeps = StreamGaugeDeps & {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly openLake: () => Promise<ConfiguredLake>;
  /** Whether this worker may consume a stream. It reports on all of them. Default: yes. */
  readonly consumes?: (name: string) => boolean;
  readonly inCommit?: InCommit;
  readonly kafka?: Connections['kafka'];
};

/**
 * Opens a stream's source. The Kafka and Kinesis clients are imported lazily, since each would double a
 * worker's startup time.
 */
const openSource = async (
  { db, clock, kafka }: StreamWorkDeps,
  source: StreamSetting['source'],
): Promise<EventSource> => {
  switch (source.kind) {
    case 'kafka':
      return (await import('./kafka-source.ts')).openKafkaTopic(source, clock, kafka);
    case 'kinesis':
      return (await import('./kinesis-source.ts')).openKinesisStream(source, clock);
    case 'outbox':
      return openOutbox(db, clock);
  }
};

/** Checks that a Kinesis stream exists and that its shards may be listed. */
export const probeKinesisStream = async (source: KinesisStream): Promise<void> =>
  (await import('./kinesis-source.ts')).probeKinesis(source);

/** Consumes every stream that no other worker has leased, until `close`, which waits for running commits. */
export const workOnStreams = (deps: StreamWorkDeps): { close: () => Promise<void> } => {
  const { db, log, clock, streams, inCommit } = deps;
  if (streams.length === 0) return { close: async () => {} };
  watchStreams(deps);
  const stopping = new AbortController();
  const { signal } = stopping;
  const opened = new AsyncDisposableStack();
  const openLake = openOnce(async () => {
    const lake = await deps.openLake();
    opened.defer(lake.close);
    return lake;
  });
  const keepConsuming = async ({ name, source }: StreamSetting): Promise<void> => {
    // The last logged error, so that an error that repeats every ten seconds is logged once.
    let logged: string | undefined;
    const onCommit = (): void => {
      logged = undefined;
    };
    while (!signal.aborted) {
      try {
        const { lake } = await openLake();
        await consumeStream(
          {
            pool: db,
            lake,
            clock,
            inCommit,
            onCommit,
            notice: ({ message }) => log.warn({ stream: name }, message),
          },
          name,
          () => openSource(deps, source),
          signal,
        );
      } catch (error) {
        const message = messageOf(error);
        if (!(error instanceof LeaseHeldError) && message !== logged) {
          log.error({ err: error, stream: name }, 'stream stalled; will retry');
          logged = message;
        }
      }
      await sleep(retryMs, undefined, { signal }).catch(() => {});
    }
  };
  const following = streams.filter(({ name }) => deps.consumes?.(name) ?? true).map(keepConsuming);
  return {
    close: async () => {
      stopping.abort();
      await Promise.all(following);
      await opened.disposeAsync();
    },
  };
};
