import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { openDynamoDb } from '../../src/archive/dynamodb/client.ts';
import type { OrdersTable } from '../../src/archive/dynamodb/orders-table.ts';
import { openPacing } from '../../src/archive/dynamodb/throttling.ts';
import { parseAge } from '../../src/archive/eligibility.ts';
import type { TableMapping } from '../../src/archive/mapping/mapping.ts';
import { archiveOrders, defaultLimits } from '../../src/archive/run/run.ts';
import type { Failpoint } from '../../src/archive/writing/dependencies.ts';
import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import { openLake } from '../../src/lake/iceberg/tables.ts';
import { orderStore } from '../../src/orders/store/archived.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { loadSigningKeys } from '../../src/platform/security/signing-keys.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';

// An archive run that kills its own process. Arguments: <database url> <archive folder> <DynamoDB endpoint>
// <failpoint, or after-item> <nth hit> [<DynamoDB table> <mapping as JSON>]
const [url = '', folder = '', endpoint = '', dieAt, nth, table = 'ordens', json] = process.argv.slice(2);
const mapped = json === undefined ? undefined : { mapping: JSON.parse(json) as TableMapping };
const pool = openPool({ url });
const store = await openDirectoryStore(join(folder, 'store'));
const orders = openDynamoDb({
  table,
  ...mapped,
  region: 'us-east-1',
  endpoint,
  pacing: openPacing({ readUnits: 1e6, writeUnits: 1e6 }),
  credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
});
/**
 * Limits scan pages to one order. The DynamoDB emulator returns everything in one page, so the archiver would
 * otherwise never read ahead.
 */
const inSmallPages = (inner: OrdersTable): OrdersTable => ({
  ...inner,
  page: async (request) => {
    const page = await inner.page(request);
    const [first, ...others] = page.items;
    const id = first?.ordem_id;
    if (request.kind !== 'scan' || !first || !id || !('S' in id) || others.length === 0) return page;
    return { ...page, items: [first], next: { ordem_id: id } };
  },
});

let met = 0;
const reach = (point: Failpoint | 'after-item'): void => {
  if (point === dieAt && ++met === Number(nth)) process.kill(process.pid, 'SIGKILL');
};

/** Adds a failpoint after the deletion of each of an order's items. */
const withItemFailpoint = ({ byKey, ...inner }: OrdersTable): OrdersTable => ({
  ...inner,
  ...(byKey && {
    byKey: { ...byKey, remove: (...args) => byKey.remove(...args).finally(() => reach('after-item')) },
  }),
});

const source = mapped ? withItemFailpoint(orders.table) : inSmallPages(orders.table);
await archiveOrders(
  {
    pool,
    lake: openLake({ store, catalog: jdbcCatalog({ db: pool }) }),
    ...mapped,
    table: source,
    keys: await loadSigningKeys({ path: join(folder, 'keys.json') }),
    journal: { db: pool, store, secret: async () => 'test secret' },
    clock: () => new Date(),
    stagingFolder: join(folder, 'staging'),
    limits: { ...defaultLimits, chunkOrders: 4, batchOrders: 2 },
    removeDelayMs: 0,
    isLogCopied: async () => true,
    orderStore,
    // With a single DynamoDB scan segment, the archiver reads the next four orders while it is still
    // archiving the previous ones. Only then does it reach the `ahead-select` failpoint.
    segments: dieAt === 'ahead-select' ? 1 : 2,
    failpoint: async (point: Failpoint) => {
      if (dieAt === 'ahead-select' && point === 'before-verify') await setTimeout(200);
      reach(point);
    },
  },
  { table: 'ordens', olderThan: parseAge('6mo'), areaAges: new Map() },
);
orders.close();
await pool.end();
