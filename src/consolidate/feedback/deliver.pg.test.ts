import { describe, expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable as table,
} from '../../../test/services/builders/consolidate.ts';
import { freePort } from '../../../test/services/runner/free-port.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { parseDomain } from '../domains/models.ts';
import { deliverFeedback, type KafkaMessage, type SendMessages } from './deliver.ts';
import { openKafka } from './kafka.ts';
import { queueFeedback } from './queue.ts';
import { feedbackChecks } from './schemas.ts';

let database: TestDatabase;
let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ database, fixture } = made);
});

const domain = {
  ...parseDomain(
    'n.sql',
    "-- key: day, n\n-- feedback: changes\nSELECT day, CAST(payload ->> '$.n' AS INT) AS n FROM events",
  ),
  schema: { type: 'object', properties: { n: { type: 'integer', maximum: 10 } } },
};

const deliver = (send: SendMessages) =>
  deliverFeedback({ pool: database.pool, send, check: feedbackChecks([domain]), deadLetterTopic: 'dead' });

const collect = (): { sent: KafkaMessage[]; send: SendMessages } => {
  const sent: KafkaMessage[] = [];
  return {
    sent,
    send: async (messages) => {
      sent.push(...messages);
    },
  };
};

const fill = async (): Promise<void> => {
  await fixture.put('t+0+0000000000.json', '{"n":1}');
  await fixture.put('t+0+0000000001.json', '{"n":11}');
  await fixture.put('bad.json', '{');
  await fixture.run({ domains: [domain], feedbackTopic: 'lake' });
};

const dueNow = () =>
  database.pool.query('UPDATE consolidate_feedback SET next_attempt_at = clock_timestamp()');

describe('feedback', () => {
  it('publishes a Kafka message per committed batch and per changed record despite broker failures, and dead-letters schema violations once', async () => {
    await fill();
    // The broker is down; the lake commit succeeded regardless.
    const kafka = openKafka({ brokers: [`127.0.0.1:${await freePort()}`], timeoutMs: 300 });
    const delivered = await deliver(kafka.send);
    await kafka.close();
    expect(delivered).toMatchObject({ sent: 0, pending: 3, error: expect.any(String) });
    const { sent, send } = collect();
    // The first message's retry is not due yet, and later messages are not sent before it.
    expect(await deliver(send)).toMatchObject({ sent: 0, pending: 3 });
    await dueNow();
    // Messages whose acknowledgement was lost are sent again with the same ids.
    await deliver(async (messages) => {
      await send(messages);
      throw new Error('connection lost');
    });
    await dueNow();
    expect(await deliver(send)).toEqual({ sent: 2, dead: 1, pending: 0 });
    const again = sent.splice(3);
    expect(again.map(({ headers }) => headers.id)).toEqual(sent.map(({ headers }) => headers.id));
    expect(again.map(({ topic, key }) => [topic, key.replace(/^.*\//, '')])).toEqual([
      ['lake', table],
      ['lake.n', '1'],
      ['dead', '11'],
    ]);
    expect(JSON.parse(again[0]?.value ?? '')).toMatchObject({
      type: 'consolidate.batch_committed',
      documents: 3,
      rows: 2,
      quarantine: { documents: 1, reasons: { truncated: 1 } },
    });
    expect(JSON.parse(again[2]?.value ?? '').reason).toMatch(/record\/n must be <= 10/);
    expect(await deliver(send)).toEqual({ sent: 0, dead: 0, pending: 0 });
    expect(sent).toHaveLength(3);
    await database.pool.query(`UPDATE consolidate_feedback SET sent_at = sent_at - interval '31 days'`);
    await deliver(send);
    expect((await database.pool.query('SELECT FROM consolidate_feedback')).rowCount).toBe(0);
  });

  it("keeps each Kafka send within the broker's size limit, and dead-letters oversized or unknown-schema messages without blocking others", async () => {
    const { runId } = await fixture.run();
    const about = { type: 'consolidate.domain_changed', runId, domain: 'n', table: 'kconnect.n', key: 'k' };
    const messages = Array.from({ length: 10 }, (_, n) => {
      const id = `large-${n}`;
      const body = JSON.stringify({
        ...about,
        id,
        record: { text: 'x'.repeat(n === 5 ? 800_000 : 200_000) },
      });
      return { id, runId, topic: 'lake.n', key: 'k', schema: 'domain:n', body };
    });
    const base = { runId, topic: 'lake', key: 'k' };
    await transaction(database.pool, (tx) =>
      queueFeedback(
        tx,
        { ...base, id: 'too-large', schema: 'batch', body: JSON.stringify('x'.repeat(1_000_000)) },
        { ...base, id: 'unknown', schema: 'nothing', body: '{}' },
        ...messages,
      ),
    );
    const { sent, send } = collect();
    const broker: SendMessages = async (batch) => {
      if (batch.reduce((bytes, { value }) => bytes + value.length, 0) > 1_000_000)
        throw new Error('too large');
      await send(batch);
    };
    expect(await deliver(broker)).toEqual({ sent: 10, dead: 2, pending: 0 });
    expect(sent.splice(0, 2).map(({ value }) => JSON.parse(value).reason)).toEqual([
      'expected at most 900000 bytes, found 1000002',
      'schema nothing not found',
    ]);
    expect(sent.map(({ headers }) => headers.id)).toEqual(messages.map(({ id }) => id));
  });
});
