import { expect, it } from 'vitest';
import { parseConfig } from './config.ts';
import { connectionBudget } from './connection-budget.ts';

it.each([{}, { api: true }, { worker: true }])(
  'the database connection pools of a process with the roles %o add up to the DATABASE_POOL setting',
  (parts) => {
    for (const size of [7, 10, 25, 200]) {
      const { main, total } = connectionBudget(parseConfig({ DATABASE_POOL: String(size) }), parts);
      expect(total).toBe(size);
      expect(main).toBeGreaterThanOrEqual(2);
    }
  },
);

it('a DATABASE_POOL that is too small still leaves two connections in the main pool', () => {
  const budget = connectionBudget(parseConfig({ DATABASE_POOL: '2' }), { worker: true });
  expect(budget).toMatchObject({ main: 2, total: 7 });
});
