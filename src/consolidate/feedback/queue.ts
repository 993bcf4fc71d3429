import type { Tx } from '../../platform/postgres/pool.ts';

/** An outbox message for Kafka, stored in the commit that it describes. */
export type Feedback = {
  /** The message's unique id, by which consumers discard duplicates. */
  readonly id: string;
  readonly runId: string;
  readonly topic: string;
  /** Kafka's message key: messages of one key stay in order. */
  readonly key: string;
  /** Name of the JSON Schema that the body must satisfy before it is sent. */
  readonly schema: string;
  /** JSON text, so that large numbers keep their precision. */
  readonly body: string;
};

/** Stores messages in the transaction of the change that they describe. Duplicate ids are ignored. */
export const queueFeedback = async (tx: Tx, ...messages: readonly Feedback[]): Promise<void> => {
  await tx.query(
    `INSERT INTO consolidate_feedback (message_id, run_id, topic, key, schema, body)
     SELECT id, "runId", topic, key, schema, body::json
     FROM jsonb_to_recordset($1) AS m (id text, "runId" text, topic text, key text, schema text, body text)
     ON CONFLICT (message_id) DO NOTHING`,
    [JSON.stringify(messages)],
  );
};
