import { join } from 'node:path';

export const checkout = join(import.meta.dirname, '../..');
export const surfaceFolder = join(checkout, 'surface');

/** Builds a record with sorted keys, so that generated files are stable. */
export const sortedRecord = <Value>(entries: Iterable<readonly [string, Value]>): Record<string, Value> =>
  Object.fromEntries([...entries].sort(([one], [other]) => Number(one > other) - Number(one < other)));
