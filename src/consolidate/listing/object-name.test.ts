import { describe, expect, it } from 'vitest';
import { parseObjectName } from './object-name.ts';

describe('object names', () => {
  it("parses the object names of Confluent's S3 sink connector", () => {
    expect(parseObjectName('pay.in-v2+12+0000000042.json')).toEqual({
      format: 'connect',
      kafka: { topic: 'pay.in-v2', partition: 12, offset: 42 },
    });
    expect(parseObjectName('t+0+0000000000.json.gz')?.kafka).toEqual({ topic: 't', partition: 0, offset: 0 });
    expect(parseObjectName('t+0+12345678901.ndjson')).toMatchObject({ format: 'lines' });
  });

  it("parses the object names of Aiven's S3 sink connector, with or without an extension", () => {
    const kafka = { topic: 'orders-br', partition: 3, offset: 1200 };
    expect(parseObjectName('orders-br-3-1200')).toEqual({ format: 'connect', kafka });
    expect(parseObjectName('orders-br-3-00000000000000001200.gz')).toEqual({ format: 'connect', kafka });
    expect(parseObjectName('orders-br-3-1200.jsonl.gz')).toEqual({ format: 'lines', kafka });
  });

  it('does not mistake a date for a partition and offset', () => {
    for (const name of ['report-2026-11.json', '2026-11-22.json', 'events-2026-11-22.json']) {
      expect(parseObjectName(name)).toEqual({ format: 'json', kafka: undefined });
    }
  });

  it('returns no Kafka position if the partition or offset is out of range', () => {
    expect(parseObjectName('t+0+99999999999999999999.json')?.kafka).toBeUndefined();
    expect(parseObjectName('t+4294967296+0000000001.json')?.kafka).toBeUndefined();
  });

  it('ignores hidden files and other file types', () => {
    for (const name of [
      '_SUCCESS',
      '.part.json',
      '_package.json',
      'README.md',
      'data.parquet',
      'LICENSE',
      'model.bin',
      't+0+0000000000.keys.bin',
    ]) {
      expect(parseObjectName(name)).toBeUndefined();
    }
  });
});
