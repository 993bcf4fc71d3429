import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { sandboxOrder } from '../../sandbox/orders.ts';
import type { Item } from '../../src/archive/items/item.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { sumOf } from '../../src/shared/sum.ts';
import { memoryOrders } from '../../test/archive/memory-orders.ts';
import { openTestArchive } from '../../test/archive/test-archive.ts';

// npm run bench -- archive-bytes [--orders 20000]
// Archives consecutive orders of a sandbox table of a million, and measures what each takes before and after.
const { values } = parseArgs({ options: { orders: { type: 'string', default: '20000' } } });
const table = { count: 1_000_000, until: new Date('2025-01-01') };
const orders = Array.from(
  { length: Number(values.orders) },
  (_, at) => sandboxOrder(at, table) as unknown as Item,
);

await using opened = new AsyncDisposableStack();
const scratch = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-')));
const postgres = await startEmbeddedPostgres({ home: scratch.path });
opened.defer(() => postgres.stop());
const pool = openPool({ url: postgres.url });
opened.defer(() => pool.end());
await migrate(pool);
const archive = await openTestArchive(pool, memoryOrders(orders, { pageSize: 1_000 }));
opened.defer(archive.close);

const { counts } = await archive.run();
const stored = await Array.fromAsync(archive.lake.store.list(''));
const { rows } = await pool.query<{ bytes: string }>(
  "SELECT pg_total_relation_size('archive_receipts') AS bytes",
);

console.log(`${counts.removed} orders in ${counts.batches} files; bytes for each:`);
for (const [place, bytes] of Object.entries({
  DynamoDB: counts.removedBytes,
  Parquet: counts.bytes,
  'receipts, lookup table and metadata in the store': sumOf(stored, ({ size }) => size) - counts.bytes,
  'receipts in PostgreSQL': Number(rows[0]?.bytes),
})) {
  console.log(`${(bytes / counts.removed).toFixed(0).padStart(7)}  ${place}`);
}
