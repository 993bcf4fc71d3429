import avro from 'avsc';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { AvroError, avroReader, avroToJson } from './avro-json.ts';

const decode = (schema: unknown, bytes: Buffer): string =>
  avroToJson(avroReader(JSON.stringify(schema)), bytes, 100_000);

const node = {
  type: 'record',
  name: 'Node',
  namespace: 'bank',
  fields: [
    { name: 'text', type: ['null', 'string'] },
    { name: 'count', type: 'long' },
    { name: 'ratio', type: 'double' },
    { name: 'kind', type: { type: 'enum', name: 'Kind', symbols: ['A', 'B'] } },
    { name: 'tags', type: { type: 'map', values: 'bank.Kind' } },
    { name: 'children', type: { type: 'array', items: 'Node' } },
  ],
};

it('decodes values that avsc encoded', () => {
  const kind = fc.constantFrom('A', 'B');
  const { value } = fc.letrec((tie) => ({
    value: fc.record({
      text: fc.option(fc.string({ unit: 'grapheme' })),
      count: fc.integer({ min: -(2 ** 50), max: 2 ** 50 }),
      ratio: fc.double({ noNaN: true, noDefaultInfinity: true }),
      kind,
      tags: fc.dictionary(fc.stringMatching(/^k\w*$/), kind, { noNullPrototype: true }),
      children: fc.oneof({ maxDepth: 2 }, fc.constant([]), fc.array(tie('value'), { maxLength: 2 })),
    }),
  }));
  const type = avro.Type.forSchema(node);
  fc.assert(
    fc.property(value, (given) => {
      expect(JSON.parse(decode(node, type.toBuffer(given)))).toEqual(JSON.parse(JSON.stringify(given)));
    }),
    { seed: 1, numRuns: 200 },
  );
});

it.each([
  ['long', 'feffffffffffffffff01', '9223372036854775807'],
  [{ type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }, '02fb', '-0.05'],
  [{ type: 'fixed', name: 'D', size: 2, logicalType: 'decimal', precision: 4, scale: 2 }, '03e8', '10.00'],
  [{ type: 'int', logicalType: 'date' }, '02', '"1970-01-02"'],
  [{ type: 'long', logicalType: 'timestamp-micros' }, '01', '"1969-12-31T23:59:59.999999Z"'],
  [{ type: 'long', logicalType: 'local-timestamp-millis' }, '02', '"1970-01-01T00:00:00.001"'],
  ['bytes', '0400ff', '"AP8="'],
  [{ type: 'array', items: 'int' }, '0304020400', '[1,2]'],
])('decodes an Avro value of the schema %j to JSON without loss', (schema, hex, json) => {
  expect(decode(schema, Buffer.from(hex, 'hex'))).toBe(json);
});

it('rejects damaged input without exceeding the size and depth limits', () => {
  expect(() => decode({ type: 'array', items: 'null' }, Buffer.from('feffffffffff0100', 'hex'))).toThrow(
    'exceeds the size limit',
  );
  expect(() =>
    decode({ type: 'record', name: 'R', fields: [{ name: 'r', type: 'R' }] }, Buffer.alloc(0)),
  ).toThrow('too deeply');
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
      try {
        JSON.parse(decode(node, Buffer.from(bytes)));
      } catch (error) {
        expect(error).toBeInstanceOf(AvroError);
      }
    }),
    { seed: 1, numRuns: 500 },
  );
});
