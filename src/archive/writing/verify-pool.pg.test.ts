// @module-tag slow
import { expect, it } from 'vitest';
import { eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import type { MemoryOrders } from '../../../test/archive/memory-orders.ts';
import { order, type TestArchive } from '../../../test/archive/test-archive.ts';

let table: MemoryOrders;
let archive: TestArchive;
eachTestArchive((made) => {
  ({ table, archive } = made);
});

it('archives and verifies a batch of 2,500 orders, which is large enough to be verified in worker threads', async () => {
  for (let n = 0; n < 2_500; n++) table.set(order(`order-${n}`));
  const { counts } = await archive.run();
  expect(counts).toMatchObject({ batches: 1, archived: 2_500, removed: 2_500 });
  expect(new Set((await archive.rows()).map((row) => row.ordem_id)).size).toBe(2_500);
});
