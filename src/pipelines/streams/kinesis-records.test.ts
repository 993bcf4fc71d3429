import { expect, it } from 'vitest';
import { unpackRecord } from './kinesis-records.ts';

const middle = 2n ** 127n;
const whole = { first: 0n, last: 2n ** 128n - 1n };

/**
 * An aggregated record made by awslabs' aws_kinesis_agg 1.2.3: events 1 to 3 with the keys a, b and a, the
 * last with the explicit hash 5.
 */
const packed = Buffer.from(
  '84mawgoBYQoBYhIBNRoLCAAaB3sibiI6MX0aCwgBGgd7Im4iOjJ9Gg0IABAAGgd7Im4iOjN9fiOS2xl43eVIJQ6GVWTKmA==',
  'base64',
);

const shown = (...asked: Parameters<typeof unpackRecord>): string[] =>
  unpackRecord(...asked).map(({ key, data }) => `${key} ${Buffer.from(data)}`);

it('de-aggregates a record from the Kinesis Producer Library', () => {
  expect(shown('p', packed, whole)).toEqual(['a {"n":1}', 'b {"n":2}', 'a {"n":3}']);
});

it('omits aggregated events outside the hash range of the shard', () => {
  expect(shown('p', packed, { ...whole, last: middle - 1n })).toEqual(['a {"n":1}', 'a {"n":3}']);
  expect(shown('p', packed, { ...whole, first: middle })).toEqual(['b {"n":2}']);
});

it('returns a non-aggregated record unchanged', () => {
  for (const data of [Buffer.from('{}'), Buffer.alloc(0), packed.subarray(0, 30), packed.subarray(0, 4)]) {
    expect(unpackRecord('p', data, whole)).toEqual([{ key: 'p', data }]);
  }
});
