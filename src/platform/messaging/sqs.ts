import type { SQSClient } from '@aws-sdk/client-sqs';
import { awsRequests } from '../proxy.ts';
import type { Store } from '../store/store.ts';
import type { SendToQueue } from './delivery.ts';
import type { DeliveredMessage } from './webhooks.ts';

/**
 * SQS's size limit until 2025, which every queue still accepts, minus 1 KiB for our attributes, which count
 * towards it.
 */
const limitBytes = 262_144 - 1_024;

/** Where the object store has the bodies that are too large for SQS. */
export const storedBodyFolder = 'messages/';

/**
 * Sends messages to SQS. On a FIFO queue those of one order are a group, and the message's id de-duplicates.
 * A body over the limit goes to the object store first, and the queue gets a reference to it.
 */
export const openSqs = ({
  region,
  endpoint,
  store,
}: {
  region: string;
  endpoint?: string | undefined;
  store: Pick<Store, 'put' | 'url'>;
}): { send: SendToQueue; close: () => void } => {
  let client: SQSClient | undefined;
  return {
    send: async (url, message) => {
      // Loaded for the first message: most installations have no such queue.
      const sqs = await import('@aws-sdk/client-sqs');
      client ??= new sqs.SQSClient({
        region,
        endpoint,
        // Give up before the job's two-minute expiry, so that the error of a hung request is recorded.
        maxAttempts: 2,
        requestHandler: awsRequests({ connectionTimeout: 5_000, requestTimeout: 20_000 }),
      });
      const body =
        Buffer.byteLength(message.body) > limitBytes ? await storeBody(store, message) : message.body;
      await client.send(
        new sqs.SendMessageCommand({
          QueueUrl: url,
          MessageBody: body,
          MessageAttributes: { id: { DataType: 'String', StringValue: message.id } },
          ...(url.endsWith('.fifo')
            ? { MessageGroupId: message.orderKey, MessageDeduplicationId: message.id }
            : {}),
        }),
      );
    },
    close: () => client?.destroy(),
  };
};

/** The key follows from the message's id: a repeated delivery writes the same object again. */
const storeBody = async (store: Pick<Store, 'put' | 'url'>, message: DeliveredMessage): Promise<string> => {
  const key = `${storedBodyFolder}${message.at.toISOString().slice(0, 10)}/${message.id}.json`;
  await store.put(key, message.body);
  // Consumers and EventBridge rules route by these, without fetching the body.
  const { type, areaId } = JSON.parse(message.body) as { type?: string; areaId?: string };
  return JSON.stringify({
    type,
    id: message.id,
    areaId,
    orderKey: message.orderKey,
    bodyAt: `${store.url}/${key}`,
  });
};
