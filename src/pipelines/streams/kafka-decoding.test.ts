import avro from 'avsc';
import { afterAll, expect, it } from 'vitest';
import { framed, startSchemaRegistry } from '../../../test/services/servers/schema-registry.ts';
import { openSchemaRegistry } from '../../platform/kafka/schema-registry.ts';
import { decodeRecord } from './kafka-decoding.ts';

const money = { type: 'record', name: 'bank.Money', fields: [{ name: 'cents', type: 'long' }] };
const limit = (type: unknown) => ({ type: 'record', name: 'bank.Limit', fields: [{ name: 'limit', type }] });
const server = await startSchemaRegistry({
  '/schemas/ids/3': { schema: '"string"' },
  '/schemas/ids/7': {
    schema: JSON.stringify(limit('Money')),
    references: [{ name: 'bank.Money', subject: 'money', version: 1 }],
  },
  '/subjects/money/versions/1': { subject: 'money', version: 1, id: 6, schema: JSON.stringify(money) },
  '/schemas/ids/8': { schemaType: 'JSON', schema: '{"type":"object"}' },
  '/schemas/ids/9': { schemaType: 'PROTOBUF', schema: 'syntax = "proto3";' },
});
const registry = openSchemaRegistry(server.connection);
afterAll(() => Promise.all([registry.close(), server[Symbol.asyncDispose]()]));

const avroLimit = framed(7, avro.Type.forSchema(limit(money)).toBuffer({ limit: { cents: 10 } }));
const jsonLimit = framed(8, Buffer.from('{"limite":10}'));
const avroKey = framed(3, avro.Type.forSchema('string').toBuffer('52998224725'));
const long = Buffer.from('00000000000003e8', 'hex');

it.each([
  [avroLimit, registry, '{"limit":{"cents":10}}'],
  [jsonLimit, registry, '{"limite":10}'],
  [jsonLimit, undefined, '{"limite":10}'],
  [avroLimit, undefined, 'has no schemaRegistry'],
  [framed(9, Buffer.from([0])), registry, 'is PROTOBUF'],
  [framed(99, Buffer.from([0])), registry, 'has no schema 99'],
  [framed(7, Buffer.from([0x80])), registry, 'not valid Avro for schema 7'],
])(
  'decodes a Kafka value in Schema Registry format to JSON, or keeps its bytes and says why it cannot be decoded (case %#)',
  async (value, registry, expected) => {
    const decoded = await decodeRecord({ key: null, value }, { registry });
    expect(decoded.problem ?? String(decoded.value)).toContain(expected);
    if (decoded.problem) expect(decoded.value).toBe(value);
  },
);

it.each([
  [Buffer.from('ação'), 'auto', 'ação'],
  [avroKey, 'auto', '52998224725'],
  [long, 'auto', '0x00000000000003e8'],
  [long, 'long', '1000'],
  [long.subarray(4), 'int', '1000'],
  [Buffer.from([0xff]), 'text', '0xff'],
  [Buffer.from('ab'), 'hex', '0x6162'],
])(
  "decodes a Kafka record's key according to the configured key format (case %#)",
  async (key, keyFormat, expected) => {
    expect(String((await decodeRecord({ key, value: null }, { keyFormat, registry })).key)).toBe(expected);
  },
);

it.each([
  [{ auth: undefined }, 'status 401'],
  [{ url: `${server.url}/wrong` }, 'status 404'],
])(
  'decoding a record throws instead of quarantining it if the Schema Registry connection is misconfigured: %j',
  async (change, cause) => {
    const broken = openSchemaRegistry({ ...server.connection, ...change });
    await expect(decodeRecord({ key: null, value: avroLimit }, { registry: broken })).rejects.toThrow(cause);
    await broken.close();
  },
);
