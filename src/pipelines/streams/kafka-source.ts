import { Consumer, ListOffsetTimestamps } from '@platformatic/kafka';
import type { Connections } from '../../platform/connections/connections.ts';
import { kafkaConnection, kafkaFailure, kafkaOptions } from '../../platform/kafka/client.ts';
import { openSchemaRegistry } from '../../platform/kafka/schema-registry.ts';
import type { KafkaTopic } from '../../platform/settings/stream-settings.ts';
import type { EventSource, PartitionProgress, StreamEvent } from './event-source.ts';
import { decodeRecord } from './kafka-decoding.ts';
import { committedRecords } from './kafka-records.ts';

/**
 * Max bytes per fetch response, and per partition in it, so that a busy partition leaves room for the others.
 */
const responseBytes = 8 * 1024 ** 2;
const partitionBytes = 1024 ** 2;

type Partition = { readonly name: string; readonly index: number; readonly leader: number };

/**
 * A partition's read state: next offset, last stable offset, the time up to which it has been read, and lost
 * events.
 */
type Known = { next: bigint; end: bigint; readUntil: Date; lost: bigint };

/**
 * Reads all partitions of a Kafka topic. It joins no consumer group: the lease selects the consumer, and
 * offsets are committed with the events. Partition names include the topic id, so a recreated topic is read
 * from the start.
 * @throws Error naming the topic and brokers
 */
export const openKafkaTopic = (
  source: KafkaTopic,
  clock: () => Date = () => new Date(),
  defined: Connections['kafka'] = {},
): EventSource => {
  const { topic, keyFormat } = source;
  const connection = kafkaConnection(source, defined);
  const consumer = new Consumer({
    clientId: 'lastro-streams',
    // The client requires a group id, but the group is never joined.
    groupId: 'lastro-streams',
    ...kafkaOptions(connection),
    autocreateTopics: false,
    metadataMaxAge: 30_000,
    connectTimeout: 10_000,
    timeout: 30_000,
    retries: 2,
  });
  const registry = connection.schemaRegistry && openSchemaRegistry(connection.schemaRegistry);
  consumer.topics.track(topic);
  const known = new Map<string, Known>();

  const partitionsNow = async (): Promise<{ id: string; partitions: Partition[] }> => {
    const found = (await consumer.metadata({ topics: [topic] })).topics.get(topic);
    if (!found) throw new Error('the topic does not exist');
    return {
      id: found.id,
      partitions: found.partitions.map(({ leader }, index) => ({
        name: `${found.id}/${index}`,
        index,
        leader,
      })),
    };
  };

  /** Sets the start offsets of newly seen partitions, and counts the events that retention deleted unread. */
  const begin = async (
    added: readonly Partition[],
    positions: ReadonlyMap<string, string>,
  ): Promise<void> => {
    const offsetsAt = async (timestamp: bigint): Promise<bigint[]> =>
      (await consumer.listOffsets({ topics: [topic], timestamp })).get(topic) ?? [];
    const oldest = await offsetsAt(ListOffsetTimestamps.EARLIEST);
    const newest = await offsetsAt(ListOffsetTimestamps.LATEST);
    for (const { name, index } of added) {
      const first = oldest[index] ?? 0n;
      const end = newest[index] ?? 0n;
      const kept = positions.get(name);
      const next = kept === undefined ? first : BigInt(kept);
      if (next > end) {
        throw new Error(
          `partition ${index} was read up to offset ${next} but now ends at ${end}, so the ` +
            'brokers lost events. To read it from the beginning, delete its row in ' +
            'stream_positions; this duplicates events that are already in the lake',
        );
      }
      const lost = next < first ? first - next : 0n;
      known.set(name, { next: next + lost, end, readUntil: clock(), lost });
    }
  };

  const fetchFrom = async (
    id: string,
    node: number,
    partitions: readonly Partition[],
    waitMs: number,
  ): Promise<(StreamEvent & { key: Buffer | null; value: Buffer | null })[]> => {
    const requestedAt = clock();
    const response = await consumer.fetch({
      node,
      maxWaitTime: waitMs,
      // The broker waits for this many bytes or the max wait time, which gives fewer and larger responses.
      minBytes: partitionBytes,
      maxBytes: responseBytes,
      topics: [
        {
          topicId: id,
          partitions: partitions.map(({ name, index }) => ({
            partition: index,
            fetchOffset: known.get(name)?.next ?? 0n,
            currentLeaderEpoch: -1,
            lastFetchedEpoch: -1,
            partitionMaxBytes: partitionBytes,
          })),
        },
      ],
    });
    const byPartition = new Map(
      response.responses.flatMap((each) =>
        each.partitions.map((part) => [part.partitionIndex, part] as const),
      ),
    );
    return partitions.flatMap(({ name, index }) => {
      const state = known.get(name);
      if (!state) return [];
      // The response omits partitions without new data.
      const part = byPartition.get(index);
      const { records, next } = part ? committedRecords(part, state.next) : { records: [], next: state.next };
      state.next = next;
      if (part) state.end = part.lastStableOffset;
      const last = records.at(-1);
      if (next >= state.end) state.readUntil = requestedAt;
      else if (last) state.readUntil = last.at;
      return records.map(({ record, offset, at }) => ({
        partition: name,
        position: offset,
        publishedAt: at,
        key: record.key,
        headers: record.headers.map(
          ([header, value]) => [String(header ?? ''), String(value ?? '')] as const,
        ),
        value: record.value,
      }));
    });
  };

  return {
    read: async (positions, waitMs) => {
      try {
        const { id, partitions } = await partitionsNow();
        const added = partitions.filter(({ name }) => !known.has(name));
        if (added.length > 0) await begin(added, positions);
        const leaders = Map.groupBy(partitions, ({ leader }) => leader);
        const fetched = await Promise.all(
          [...leaders].map(([node, led]) => fetchFrom(id, node, led, waitMs)),
        );
        const events: StreamEvent[] = [];
        for (const event of fetched.flat())
          events.push({ ...event, ...(await decodeRecord(event, { keyFormat, registry })) });
        return {
          events,
          reached: new Map(
            partitions.flatMap(({ name }): [string, PartitionProgress][] => {
              const state = known.get(name);
              if (!state) return [];
              const { next, readUntil, lost } = state;
              state.lost = 0n;
              return [[name, { next: String(next), readUntil, lost }]];
            }),
          ),
        };
      } catch (error) {
        const cause = kafkaFailure(error, connection);
        throw new Error(`cannot read topic ${topic} from ${connection.brokers.join(', ')}: ${cause}`, {
          cause: error,
        });
      }
    },
    close: async () => {
      await Promise.all([consumer.close(true), registry?.close()]);
    },
  };
};
