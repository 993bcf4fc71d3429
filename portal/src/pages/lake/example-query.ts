import type { ListedTable } from '../../../../src/client/openapi.ts';

/** Returns a query that works for somebody who may read these tables. */
export const exampleQuery = (readable: readonly Pick<ListedTable, 'table'>[] = []): string => {
  if (readable.some(({ table }) => table === 'gold.envelopes'))
    return 'SELECT area_id, count(*) AS ordens FROM gold.envelopes GROUP BY ALL';

  const plain = readable.find(({ table }) => /^\w+\.\w+$/.test(table));
  return plain ? `SELECT * FROM ${plain.table} LIMIT 100` : 'SELECT current_date AS hoje';
};
