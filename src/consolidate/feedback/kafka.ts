import { Producer, stringSerializers } from '@platformatic/kafka';
import type { KafkaConnection } from '../../platform/connections/definition.ts';
import { kafkaFailure, kafkaOptions } from '../../platform/kafka/client.ts';
import type { SendMessages } from './deliver.ts';

/**
 * Opens a Kafka producer, which connects on the first message. Every message waits for all in-sync replicas.
 */
export const openKafka = ({
  timeoutMs = 10_000,
  ...connection
}: KafkaConnection & {
  timeoutMs?: number;
}): { send: SendMessages; close: () => Promise<void> } => {
  const producer = new Producer({
    clientId: 'lastro-consolidate',
    ...kafkaOptions(connection),
    serializers: stringSerializers,
    acks: -1,
    autocreateTopics: true,
    retries: 2,
    retryDelay: 250,
    connectTimeout: timeoutMs,
    timeout: timeoutMs,
  });
  return {
    send: async (messages) => {
      await producer
        .send({
          messages: messages.map((message) => ({ ...message, headers: { ...message.headers } })),
        })
        .catch((cause: unknown) => {
          throw new Error(`Kafka at ${connection.brokers.join(', ')}: ${kafkaFailure(cause, connection)}`, {
            cause,
          });
        });
    },
    close: async () => {
      await producer.close();
    },
  };
};
