import { expect, it } from 'vitest';
import { maxViolations } from '../../platform/http/problem.ts';
import { readOrder } from './read-order.ts';

it('validation of an order with thousands of unknown fields returns a capped list of violations, and counts the rest', async () => {
  const unknown = Object.fromEntries(Array.from({ length: 5_000 }, (_, index) => [`field${index}`, 1]));
  const few = await readOrder({ guarantors: [{}] });
  const many = await readOrder({ guarantors: [{}], ...unknown });
  expect(many.violations).toHaveLength(maxViolations);
  expect(many.omitted).toBe(few.violations.length + 5_000 - maxViolations);
  expect(many.wrongInside).toEqual(['/guarantors']);
});
