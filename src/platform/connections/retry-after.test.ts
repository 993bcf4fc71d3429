import { expect, it } from 'vitest';
import { retryAfterMs } from './retry-after.ts';

it.each([
  ['120', 120_000],
  ['2.5', 2_500],
  ['Mon, 02 Mar 2026 12:00:30 GMT', 30_000],
  ['Mon, 02 Mar 2026 11:00:00 GMT', 0],
  ['-1', undefined],
  ['soon', undefined],
  [undefined, undefined],
])('reads Retry-After: %s as %s ms', (header, expected) => {
  expect(retryAfterMs(header, new Date('2026-03-02T12:00:00Z'))).toBe(expected);
});
