import { expect, it } from 'vitest';
import type { TableMetadata } from './metadata.ts';
import { countRetirable, withoutOldest } from './retention.ts';
import { newTableMetadata } from './schema/table-definition.ts';

const tableWith = (count: number, refs: TableMetadata['refs'] = {}): TableMetadata => {
  const ids = Array.from({ length: count }, (_, at) => String(at + 1));
  return {
    ...newTableMetadata({ columns: [{ name: 'id', type: 'long' }] }, 'memory:/t', new Date()),
    'current-snapshot-id': String(count),
    snapshots: ids.map((id, at) => ({
      'snapshot-id': id,
      ...(at === 0 ? {} : { 'parent-snapshot-id': String(at) }),
      'sequence-number': at + 1,
      'timestamp-ms': at,
      'manifest-list': `memory:/t/${id}`,
      summary: { operation: 'append' },
    })),
    'snapshot-log': ids.map((id, at) => ({ 'snapshot-id': id, 'timestamp-ms': at })),
    refs,
  };
};

it('keeps the newest 250 snapshots and the tagged ones once a table has more than 500', () => {
  const few = tableWith(500);
  expect(withoutOldest(few, new Date())).toBe(few);
  const kept = withoutOldest(tableWith(501, { audit: { 'snapshot-id': '7', type: 'tag' } }), new Date());
  expect(kept.snapshots.map((snapshot) => Number(snapshot['snapshot-id']))).toEqual([
    7,
    ...Array.from({ length: 250 }, (_, at) => 252 + at),
  ]);
  // The snapshot log keeps only the entries after the last removed snapshot, so that time travel stays
  // correct.
  expect(kept['snapshot-log'][0]?.['snapshot-id']).toBe('252');
});

it('keeps up to 25 recently superseded metadata files for readers that may still use them', () => {
  const now = new Date('2026-12-18T12:00:00Z');
  const log = (...ages: number[]) =>
    ages.map((seconds) => ({ 'metadata-file': '', 'timestamp-ms': now.getTime() - seconds * 1_000 }));
  const second = Array.from({ length: 20 }, (_, at) => 20 - at);
  expect(countRetirable(log(...second), 20, now)).toBe(0);
  // The second metadata file was current until 20 seconds ago, so it is kept.
  expect(countRetirable(log(9_000, 8_000, ...second), 20, now)).toBe(1);
  expect(countRetirable(log(9_000, 8_000, 7_000), 20, now)).toBe(0);
  expect(countRetirable(log(9_000, 8_000, 7_000), 1, now)).toBe(2);
  expect(countRetirable(log(...new Array(1_000).fill(1)), 20, now)).toBe(975);
  expect(countRetirable(log(...new Array(1_000).fill(1)), 500, now)).toBe(500);
});
