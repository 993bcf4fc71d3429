import { setTimeout as sleep } from 'node:timers/promises';
import {
  DescribeStreamSummaryCommand,
  ExpiredIteratorException,
  GetRecordsCommand,
  GetShardIteratorCommand,
  KinesisClient,
  ListShardsCommand,
  ProvisionedThroughputExceededException,
  type Shard,
} from '@aws-sdk/client-kinesis';
import { NodeHttpHandler } from '@smithy/node-http-handler';
import { mapSettled } from '../../platform/concurrency.ts';
import { awsRequests } from '../../platform/proxy.ts';
import type { KinesisStream } from '../../platform/settings/stream-settings.ts';
import type { EventSource, PartitionProgress, StreamEvent } from './event-source.ts';
import { unpackRecord } from './kinesis-records.ts';

/**
 * Number of shards read concurrently. Each response can have 10 MB, so this bounds the memory of one read.
 */
const shardsAtOnce = 4;
const readingBytes = 16 * 1024 ** 2;

/**
 * A shard's read position. `count` numbers the shard's events, because Kinesis sequence numbers are too long
 * for an integer column. Child shards continue their parents' count, so a later event of a key always has a
 * greater number.
 */
type Place = {
  readonly count: bigint;
  readonly after: string | null;
  readonly ended: boolean;
  /** Every event published before this time (ms) has been read. Absent in positions of earlier releases. */
  readonly readUntilMs?: number | undefined;
};

type Known = { place: Place; iterator: string | undefined; readUntil: Date; hasLoss?: boolean };

const writePlace = ({ count, after, ended, readUntilMs }: Place): string =>
  `${count}:${ended ? 'end' : (after ?? 'beginning')}${readUntilMs === undefined ? '' : `:${readUntilMs}`}`;

const parsePlace = (text: string): Place => {
  const [count = '', after = '', readUntil] = text.split(':');
  return {
    count: BigInt(count),
    after: /^\d+$/.test(after) ? after : null,
    ended: after === 'end',
    readUntilMs: readUntil === undefined ? undefined : Number(readUntil),
  };
};

/** Returns a shard's parent ids: two after a merge, one after a split. */
const parentsOf = ({ ParentShardId, AdjacentParentShardId }: Shard): string[] =>
  [ParentShardId, AdjacentParentShardId].filter((id) => id !== undefined);

/**
 * Opens a Kinesis client over HTTP/1.1, since the default HTTP/2 handler ignores proxies. It has timeouts,
 * because a hanging connection would hold the stream's lease and block other consumers.
 */
export const openKinesisClient = (region: string): KinesisClient => {
  const requests = awsRequests({ requestTimeout: 30_000, socketTimeout: 30_000 });
  return new KinesisClient({ region, requestHandler: new NodeHttpHandler(requests) });
};

/** Lists a stream's shards without reading events. @throws any Kinesis error */
export const probeKinesis = async ({ stream, region }: KinesisStream): Promise<void> => {
  const client = openKinesisClient(region);
  try {
    await client.send(new ListShardsCommand({ StreamName: stream }), {
      abortSignal: AbortSignal.timeout(10_000),
    });
  } finally {
    client.destroy();
  }
};

/**
 * Reads all shards of a Kinesis stream, from the oldest event. A child shard is read only after its parents,
 * so events of one key stay in order across splits and merges. Shard names include the stream's creation
 * time, so a recreated stream is read from the start.
 * @throws Error naming the stream and region
 */
export const openKinesisStream = (
  { stream, region }: KinesisStream,
  clock: () => Date = () => new Date(),
): EventSource => {
  const client = openKinesisClient(region);
  const known = new Map<string, Known>();
  let madeAt: number | undefined;
  let retentionMs = Number.POSITIVE_INFINITY;
  let shards: readonly Shard[] = [];

  const listShards = async (): Promise<Shard[]> => {
    const found: Shard[] = [];
    let NextToken: string | undefined;
    do {
      const page = await client.send(
        new ListShardsCommand(NextToken === undefined ? { StreamName: stream } : { NextToken }),
      );
      found.push(...(page.Shards ?? []));
      ({ NextToken } = page);
    } while (NextToken !== undefined);
    return found;
  };

  const nameOf = (shardId = ''): string => `${madeAt}/${shardId}`;

  /** Starts tracking the shards whose parents are fully read or have expired. */
  const trackReadyShards = (positions: ReadonlyMap<string, string>): void => {
    const placeOf = (name: string): Place | undefined => {
      const kept = positions.get(name);
      return known.get(name)?.place ?? (kept === undefined ? undefined : parsePlace(kept));
    };
    const listed = new Set(shards.map(({ ShardId }) => ShardId));
    for (const shard of shards) {
      const name = nameOf(shard.ShardId);
      const parents = parentsOf(shard);
      const isReady = parents.every((id) => !listed.has(id) || placeOf(nameOf(id))?.ended);
      if (known.has(name) || !isReady) continue;
      const counts = parents.map((id) => placeOf(nameOf(id))?.count ?? 0n).sort((a, b) => Number(a - b));
      const count = counts.at(-1) ?? 0n;
      const place = placeOf(name) ?? { count, after: null, ended: false };
      known.set(name, { place, iterator: undefined, readUntil: new Date(0) });
    }
  };

  /** Closes the shards that expired before they were read to their ends. */
  const closeExpired = (positions: ReadonlyMap<string, string>): void => {
    const listed = new Set(shards.map(({ ShardId }) => nameOf(ShardId)));
    for (const [name, position] of positions) {
      const place = known.get(name)?.place ?? parsePlace(position);
      if (!name.startsWith(nameOf()) || listed.has(name) || place.ended) continue;
      known.set(name, {
        place: { ...place, ended: true },
        iterator: undefined,
        readUntil: clock(),
        hasLoss: true,
      });
    }
  };

  const iteratorAt = async (ShardId: string | undefined, { after }: Place): Promise<string | undefined> => {
    const from =
      after === null
        ? ({ ShardIteratorType: 'TRIM_HORIZON' } as const)
        : ({ ShardIteratorType: 'AFTER_SEQUENCE_NUMBER', StartingSequenceNumber: after } as const);
    return (await client.send(new GetShardIteratorCommand({ StreamName: stream, ShardId, ...from })))
      .ShardIterator;
  };

  const readShard = async (
    { ShardId: shardId, HashKeyRange: hashes }: Shard,
    state: Known,
  ): Promise<StreamEvent[]> => {
    const partition = nameOf(shardId);
    const range = { first: BigInt(hashes?.StartingHashKey ?? 0), last: BigInt(hashes?.EndingHashKey ?? 0) };
    const requestedAt = clock().getTime();
    try {
      // Kinesis silently moves an iterator at an expired position to the oldest record.
      const isTrimmed =
        state.iterator === undefined && requestedAt - (state.place.readUntilMs ?? requestedAt) > retentionMs;
      if (isTrimmed) state.hasLoss = true;
      state.iterator ??= await iteratorAt(shardId, state.place);
      const response = await client.send(new GetRecordsCommand({ ShardIterator: state.iterator }));
      let { count, after } = state.place;
      const events = (response.Records ?? []).flatMap((record): StreamEvent[] => {
        const {
          SequenceNumber: sequence = '',
          PartitionKey: key = '',
          Data: data = new Uint8Array(),
        } = record;
        after = sequence;
        return unpackRecord(key, data, range).map((event) => ({
          partition,
          position: count++,
          publishedAt: record.ApproximateArrivalTimestamp ?? new Date(requestedAt),
          key: Buffer.from(event.key),
          headers: [['sequenceNumber', sequence]],
          value: event.data,
        }));
      });
      state.iterator = response.NextShardIterator;
      const readUntilMs = requestedAt - (response.MillisBehindLatest ?? 0);
      state.place = { count, after, ended: response.NextShardIterator === undefined, readUntilMs };
      state.readUntil = new Date(readUntilMs);
      return events;
    } catch (error) {
      // The iterator expired (after five minutes) or the shard is throttled. The next read resumes at the
      // same position.
      if (error instanceof ExpiredIteratorException) state.iterator = undefined;
      else if (!(error instanceof ProvisionedThroughputExceededException)) throw error;
      return [];
    }
  };

  const read: EventSource['read'] = async (positions, waitMs) => {
    // A shard allows five reads per second across all consumers, so wait and fetch more events at once.
    await sleep(waitMs);
    if (madeAt === undefined) {
      const { StreamDescriptionSummary: summary } = await client.send(
        new DescribeStreamSummaryCommand({ StreamName: stream }),
      );
      madeAt = summary?.StreamCreationTimestamp?.getTime() ?? 0;
      retentionMs = (summary?.RetentionPeriodHours ?? 24) * 3_600_000;
    }
    // New shards appear only when others end, so list again only if an ended shard has no known child.
    const parents = new Set(shards.flatMap(parentsOf));
    const isWhole = shards.every(
      ({ ShardId = '' }) => !known.get(nameOf(ShardId))?.place.ended || parents.has(ShardId),
    );
    if (shards.length === 0 || !isWhole) shards = await listShards();
    closeExpired(positions);
    trackReadyShards(positions);
    const open = shards
      .flatMap((shard) => {
        const state = known.get(nameOf(shard.ShardId));
        return state && !state.place.ended ? [{ shard, state }] : [];
      })
      .sort((a, b) => a.state.readUntil.getTime() - b.state.readUntil.getTime());
    let bytes = 0;
    const events = await mapSettled(open, shardsAtOnce, async ({ shard, state }) => {
      if (bytes >= readingBytes) return [];
      const found = await readShard(shard, state);
      for (const { value } of found) bytes += value?.length ?? 0;
      return found;
    });
    const reached = new Map<string, PartitionProgress>();
    for (const [name, state] of known) {
      const { place, readUntil, hasLoss } = state;
      // Kinesis does not say how many events expired, so each gap is counted as one lost event.
      const lost = hasLoss ? 1n : 0n;
      reached.set(name, { next: writePlace(place), readUntil: place.ended ? clock() : readUntil, lost });
      state.hasLoss = false;
    }
    return { events: events.flat(), reached };
  };

  return {
    read: async (...asked) => {
      try {
        return await read(...asked);
      } catch (error) {
        const said = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
        throw new Error(`Kinesis stream ${stream} in ${region} can't be read: ${said}`, { cause: error });
      }
    },
    close: async () => client.destroy(),
  };
};
