import type { OrdersTable } from '../../src/archive/dynamodb/orders-table.ts';
import { openPacing, type Pace, type RetryDeps } from '../../src/archive/dynamodb/throttling.ts';

/** Paces and retries an in-memory table, each of whose calls stands for one request. */
export const withRetries = (table: OrdersTable, pace: Pace, deps: RetryDeps): OrdersTable => {
  const { read, write } = openPacing(pace, deps);

  return {
    describe: () => read(async () => ({ ...(await table.describe()), units: 0 })),
    page: (request) => read(() => table.page(request)),
    get: (ids) => read(() => table.get(ids)),
    put: (item, over) => write(() => table.put(item, over)),
    remove: (id, condition) =>
      write(async (attempt) => ({ ...(await table.remove(id, condition)), repeated: attempt > 1 })),
  };
};
