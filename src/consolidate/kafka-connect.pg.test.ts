import { buffer } from 'node:stream/consumers';
import { crc32, zstdCompressSync } from 'node:zlib';
import avro from 'avsc';
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import { expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable,
} from '../../test/services/builders/consolidate.ts';
import { setProperties } from '../lake/lake.ts';
import { consolidate } from './consolidate.ts';

let fixture: ConsolidateFixture;
eachTestConsolidates((made) => {
  ({ fixture } = made);
});

const stem = (offset: number): string =>
  `topics/pedidos/partition=0/pedidos+0+${String(offset).padStart(10, '0')}`;
const documents = async (): Promise<string[]> =>
  (await fixture.rows()).map((row) => String(row.document)).sort();
const run = async (report = {}) =>
  consolidate({ ...fixture.deps, report }, { source: await fixture.source(), table: eventsTable });

it('ignores the key and header files of Kafka Connect', async () => {
  await fixture.put(`${stem(0)}.json`, '{"id":1,"v":10}\n{"id":2,"v":20}\n{"id":3,"v":30}\n');
  await fixture.put(`${stem(0)}.keys.json`, '{"id":1}\n{"id":2}\n{"id":3}\n');
  await fixture.put(`${stem(0)}.headers.json`, '[{"key":"t","value":"a"}]\n[]\n[]\n');
  const plans = [];
  await run({ planned: (plan) => plans.push(plan) });
  expect(await documents()).toEqual(['{"id":1,"v":10}', '{"id":2,"v":20}', '{"id":3,"v":30}']);
  expect(plans).toMatchObject([{ keysAndHeaders: 2 }]);
});

it('reads Kafka Connect Avro files in each codec, and quarantines a truncated one', async () => {
  const codecs = {
    ...avro.streams.BlockEncoder.getDefaultCodecs(),
    zstandard: (block, done) => done(null, zstdCompressSync(block)),
    snappy: (block, done) => {
      const checksum = Buffer.alloc(4);
      checksum.writeUInt32BE(crc32(block));
      done(null, Buffer.concat([snappyCompress(block), checksum]));
    },
  };
  const schema = { type: 'record', name: 'Pedido', fields: [{ name: 'id', type: 'long' }] };
  let file = Buffer.alloc(0);
  for (const [index, codec] of ['null', 'deflate', 'snappy', 'zstandard'].entries()) {
    const encoder = new avro.streams.BlockEncoder(schema, { codec, codecs });
    encoder.write({ id: index * 2 });
    encoder.end({ id: index * 2 + 1 });
    file = await buffer(encoder);
    await fixture.put(`${stem(index * 2)}.avro`, file);
  }
  await fixture.put(`${stem(8)}.avro`, file.subarray(0, -5));
  await fixture.put(`${stem(0)}.keys.avro`, file);
  await run();
  expect(await documents()).toEqual(Array.from({ length: 8 }, (_, id) => `{"id":${id}}`));
  expect(await fixture.rows(`${eventsTable}_quarantine`)).toMatchObject([{ reason: 'bad_avro' }]);
});

it('quarantines an Avro file whole if it is too large to be decoded', async () => {
  const schema = { type: 'record', name: 'Pedido', fields: [{ name: 'text', type: 'string' }] };
  const encoder = new avro.streams.BlockEncoder(schema);
  for (let n = 0; n < 100; n++) encoder.write({ text: `\n{"n":${n}}\n${'x'.repeat(100)}` });
  encoder.end();
  await fixture.put(`${stem(0)}.avro`, await buffer(encoder));
  const read = { ...fixture.deps.limits.read, maxFileBytes: 5_000 };
  await fixture.run({ limits: { ...fixture.deps.limits, read } });
  expect(await documents()).toEqual([]);
  expect(await fixture.rows(`${eventsTable}_quarantine`)).toMatchObject([{ reason: 'bad_avro' }]);
});

it('reads .bin files as lines: in a new table always, in an older one once asked', {
  tags: ['slow'],
}, async () => {
  await fixture.put(`${stem(0)}.bin`, '{"id":1}\nteste\n{"id":2}\n{"id":3}\n');
  expect(await run()).toMatchObject({ summary: { rows: 3, quarantined: 1 }, notices: [] });
  expect((await fixture.rows()).map((row) => Number(row.kafka_offset)).sort()).toEqual([0, 2, 3]);

  await setProperties(fixture.lake, eventsTable, { 'lastro.read-bin': null });
  await fixture.put(`${stem(4)}.bin`, '{"id":4}\n');
  expect(await run()).toMatchObject({
    summary: { rows: 0 },
    notices: [expect.stringContaining('--read-bin')],
  });

  await consolidate(fixture.deps, { source: await fixture.source(), table: eventsTable, readBin: true });
  await fixture.put(`${stem(5)}.bin`, '{"id":5}\n');
  await run();
  expect(await documents()).toHaveLength(5);
});

it('says what to do if it ignored every data file', { tags: ['slow'] }, async () => {
  await fixture.put('_SUCCESS', '');
  await fixture.put(`${stem(0)}.snappy.parquet`, 'PAR1');

  expect((await run()).notices).toEqual(['every file was ignored: load Parquet files with `lastro load`']);
});
