import type { Projection } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { deletionUnits } from './capacity.ts';
import { listIndexes } from './indexes.ts';

const item = {
  id: { S: '1' },
  at: { N: '1' },
  note: { S: 'x'.repeat(1_500) },
  body: { S: 'x'.repeat(2_000) },
};

it.each<[string, Projection, number]>([
  ['at', { ProjectionType: 'ALL' }, 4],
  ['at', { ProjectionType: 'INCLUDE', NonKeyAttributes: ['note', 'absent'] }, 2],
  ['at', { ProjectionType: 'KEYS_ONLY' }, 1],
  ['absent', { ProjectionType: 'ALL' }, 0],
])('an index sorted by %s with %j adds %i write units to a deletion', (sortKey, Projection, units) => {
  const id = { AttributeName: 'id', KeyType: 'HASH' } as const;
  const index = { KeySchema: [id, { AttributeName: sortKey, KeyType: 'RANGE' } as const], Projection };

  for (const kind of ['GlobalSecondaryIndexes', 'LocalSecondaryIndexes']) {
    expect(deletionUnits(item, listIndexes({ KeySchema: [id], [kind]: [index] }))).toBe(4 + units);
  }
});
