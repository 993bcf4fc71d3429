import { expect, it } from 'vitest';
import { openFairPriority } from './fair-priority.ts';

it('lowers the priority of an area that floods the queue, and restores it over time', () => {
  let now = 0;
  const priorityOf = openFairPriority(() => now);
  const flood = Array.from({ length: 1_000 }, () => priorityOf('CRD01'));
  expect([flood[0], flood[99], flood[100], flood[999]]).toEqual([-0, -0, -1, -9]);
  expect(priorityOf('CRD02')).toBe(-0);
  now = 600_000;
  expect(priorityOf('CRD01')).toBe(-0);
});
