import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Admin, Producer } from '@platformatic/kafka';
import avro from 'avsc';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { makeCertificates } from '../../../test/services/builders/certificates.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { freePort } from '../../../test/services/runner/free-port.ts';
import { type KafkaBroker, startKafka } from '../../../test/services/servers/kafka.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { framed, startSchemaRegistry } from '../../../test/services/servers/schema-registry.ts';
import { openKafka } from '../../consolidate/feedback/kafka.ts';
import { connectionChecks } from '../../entry/doctor/connection-checks.ts';
import { recordChanges } from '../../partners/partners.ts';
import { consumeStream } from '../../pipelines/streams/consume-stream.ts';
import { openKafkaTopic } from '../../pipelines/streams/kafka-source.ts';
import { parseConfig } from '../config.ts';

const opened = new AsyncDisposableStack();
const certificates = opened.adopt(await makeCertificates(), ({ remove }) => remove());
const ports = { TLS: await freePort(), MTLS: await freePort(), SASL: await freePort() };
const at = (listener: keyof typeof ports) => ({
  brokers: [`127.0.0.1:${ports[listener]}`],
  tls: { ca: certificates.client.ca },
});
const login = (type: string, password = 'hunter2') => ({
  ...at('SASL'),
  auth: { type, username: 'desk', password },
});

let broker: KafkaBroker;
let fixture: PipelineFixture;
let admin: Admin;

beforeAll(async () => {
  const keystore = join(certificates.folder, 'keystore.pem');
  await writeFile(keystore, certificates.server.key + certificates.server.cert);
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
  broker = await startKafka({
    listeners: Object.entries(ports).map(([name, port]) => ({
      name,
      port,
      protocol: name === 'SASL' ? 'SASL_SSL' : 'SSL',
    })),
    properties: [
      'ssl.keystore.type=PEM',
      `ssl.keystore.location=${keystore}`,
      'ssl.truststore.type=PEM',
      `ssl.truststore.location=${certificates.client.ca}`,
      'listener.name.mtls.ssl.client.auth=required',
      'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      'listener.name.sasl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_desk="hunter2";',
      `listener.name.sasl.scram-sha-256.sasl.jaas.config=${scram}`,
      `listener.name.sasl.scram-sha-512.sasl.jaas.config=${scram}`,
    ],
    formatArgs: [256, 512].flatMap((bits) => [
      '--add-scram',
      `SCRAM-SHA-${bits}=[name=desk,password=hunter2]`,
    ]),
  });
  opened.defer(broker.close);
  const database = opened.adopt(await testDatabase(), ({ drop }) => drop());
  fixture = opened.adopt(await pipelineFixture(database.pool), (made) => made.close());
  admin = opened.adopt(new Admin({ clientId: 'test', bootstrapBrokers: [broker.address] }), (made) =>
    made.close(),
  );
}, 600_000);
afterAll(() => opened.disposeAsync());

/** Ingests a topic into the stream of the same name, until `count` events are committed. */
const ingest = async (
  topic: string,
  connection: object,
  count: number,
  keyFormat?: string,
): Promise<void> => {
  const done = new AbortController();
  let left = count;
  const onCommit = (events: number): void => {
    left -= events;
    if (left <= 0) done.abort();
  };
  const open = () =>
    openKafkaTopic({ kind: 'kafka', topic, connection: 'main', keyFormat }, undefined, { main: connection });
  await consumeStream(
    { ...fixture.deps, gatherMs: 50, onCommit, inCommit: recordChanges },
    topic,
    open,
    done.signal,
  );
};

const doctor = (main: object) =>
  connectionChecks(parseConfig({ LASTRO_CONNECTIONS: JSON.stringify({ kafka: { main } }) }))['kafka main']();

it.each([
  ['tls', at('TLS')],
  ['mtls', { ...at('MTLS'), tls: certificates.client }],
  ['plain', login('plain')],
  ['scram256', login('scram-sha-256')],
  ['scram512', login('scram-sha-512')],
])(
  'publishing, stream ingestion and lastro doctor all work with the same Kafka connection settings: %s',
  async (topic, connection) => {
    await admin.createTopics({ topics: [topic], partitions: 1, replicas: 1 });
    const kafka = openKafka(connection);
    await expect
      .poll(() => kafka.send([{ topic, key: 'k', value: '{"n":1}', headers: {} }]).then(() => true), {
        timeout: 60_000,
      })
      .toBe(true);
    await kafka.close();
    await ingest(topic, connection, 1);
    expect(await fixture.rows(`bronze.${topic}`, 'chave, documento')).toEqual([
      { chave: 'k', documento: '{"n":1}' },
    ]);
    expect(await doctor(connection)).toMatchObject({ status: 'ok' });
  },
);

it.each([
  ['a wrong SCRAM password', login('scram-sha-512', 'hunter3'), 'refused the credentials'],
  ['a wrong PLAIN password', login('plain', 'hunter3'), 'refused the credentials'],
  ['an unknown authority', { ...at('TLS'), tls: true }, 'authority is unknown'],
  ['no client certificate', at('MTLS'), 'client certificate'],
  ['no TLS', { ...at('TLS'), tls: false }, 'TLS'],
  ['no SASL', at('SASL'), 'SASL'],
  ['SASL at a listener without it', { ...login('plain'), ...at('TLS') }, 'does not use SASL'],
])(
  'a Kafka connection that fails because of %s reports that cause, without the password',
  async (_, connection, cause) => {
    const kafka = openKafka(connection);
    const failures = [
      await ingest('tls', connection, 1).catch(String),
      await kafka.send([{ topic: 'tls', key: 'k', value: '{}', headers: {} }]).catch(String),
      (await doctor(connection)).found,
    ];
    await kafka.close();
    for (const failure of failures) {
      expect(failure).toContain(cause);
      expect(failure).not.toContain('hunter');
    }
  },
);

it('ingests Kafka messages with binary keys and with Avro or JSON values in Schema Registry format, and stores them as readable text', async () => {
  await using registry = await startSchemaRegistry({
    '/schemas/ids/3': { schema: '"string"' },
    '/schemas/ids/8': { schemaType: 'JSON', schema: '{"type":"object"}' },
  });
  const avroText = (text: string): Buffer => framed(3, avro.Type.forSchema('string').toBuffer(text));
  const json = Buffer.from('{}');
  await admin.createTopics({ topics: ['people', 'limites', 'contas'], partitions: 1, replicas: 1 });
  const producer = new Producer({
    clientId: 'test',
    bootstrapBrokers: [broker.address],
    retries: 60,
    retryDelay: 250,
  });
  for (const messages of [
    [Buffer.from('11144477735'), avroText('52998224725'), Buffer.from('a\0b')].map((key) => ({
      topic: 'people',
      key,
      value: json,
    })),
    [avroText('limite'), framed(8, Buffer.from('{"limite":10}'))].map((value) => ({
      topic: 'limites',
      value,
    })),
    Array.from({ length: 256 }, (_, n) => ({
      topic: 'contas',
      key: Buffer.from((1000 + n).toString(16).padStart(16, '0'), 'hex'),
      value: json,
    })),
  ])
    await producer.send({ messages });
  await producer.close();
  const connection = { ...login('scram-sha-256'), schemaRegistry: registry.connection };
  await ingest('people', connection, 3);
  await ingest('limites', connection, 2);
  await ingest('contas', connection, 256, 'long');
  const column = async (table: string, name: string) =>
    (await fixture.rows(`bronze.${table}`, name)).map((row) => row[name]).sort();
  expect(await column('people', 'chave')).toEqual(['0x610062', '11144477735', '52998224725']);
  expect(await column('limites', 'documento')).toEqual(['"limite"', '{"limite":10}']);
  expect(await column('contas', 'chave')).toEqual(Array.from({ length: 256 }, (_, n) => String(1000 + n)));
});
