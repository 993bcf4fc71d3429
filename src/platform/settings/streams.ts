import { z } from 'zod';
import { type Topic, topic } from '../setting-schemas.ts';
import { parseKafkaAddress } from './kafka-address.ts';
import { streamSettings } from './stream-settings.ts';

export const streamsTopic = {
  title: 'Streams and Kafka',
  settings: {
    LASTRO_STREAMS: {
      about:
        "Event streams to ingest, as space-separated `name=address` pairs. Addresses: `kafka://host:port,host:port/topic`, `kafka+ssl://user:password@…`, `kafka:NAME/topic` for an entry of LASTRO_CONNECTIONS, `kinesis://region/stream`, `outbox:` (Lastro's own messages).",
      schema: streamSettings.optional(),
      secret: true,
    },
    KAFKA_BROKERS: {
      about:
        'Kafka brokers that receive consolidation feedback: comma-separated `host:port`, `kafka+ssl://user:password@host:port`, or `kafka:NAME` for an entry of LASTRO_CONNECTIONS. If unset, no feedback is sent.',
      schema: z
        .string()
        .transform((text, context) => {
          const address = parseKafkaAddress(text) ?? parseKafkaAddress(`kafka://${text}`);
          if (!address)
            context.addIssue(
              'expected host:port (comma-separated), kafka+ssl://user:password@host:port or kafka:NAME',
            );
          return address;
        })
        .optional(),
      secret: true,
    },
    KAFKA_FEEDBACK_TOPIC: {
      about: 'Topic for consolidation feedback.',
      schema: topic.default('lastro.consolidate'),
    },
    KAFKA_DEAD_LETTER_TOPIC: {
      about: 'Topic for feedback that fails validation.',
      schema: topic.default('lastro.consolidate.dead'),
    },
  },
} as const satisfies Topic;
