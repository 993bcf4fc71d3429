import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openDynamoDb } from '../../src/archive/dynamodb/client.ts';
import type { OrdersTable, PagePosition } from '../../src/archive/dynamodb/orders-table.ts';
import { openPacing } from '../../src/archive/dynamodb/throttling.ts';
import { parseAge } from '../../src/archive/eligibility.ts';
import { archiveOrders, defaultLimits } from '../../src/archive/run/run.ts';
import type { ArchiveDeps } from '../../src/archive/writing/dependencies.ts';
import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import { openLake } from '../../src/lake/iceberg/tables.ts';
import { orderStore } from '../../src/orders/store/archived.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { loadSigningKeys } from '../../src/platform/security/signing-keys.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, postmasterPid } from '../processes.ts';
import { byCustomer, byCustomerMapping, costlessOrders, sizes } from './archive-orders.ts';

const { values } = parseArgs({
  options: {
    help: { type: 'boolean', default: false },
    size: { type: 'string', default: 'dynamodb' },
    items: { type: 'string', default: '200000' },
    dynalite: { type: 'string', default: '10000' },
  },
});

if (values.help || !(values.size in sizes)) {
  process.stdout.write(`npm run bench -- archive [--items 200000] [--dynalite 10000]
  [--size dynamodb|json: how the 1.2 KB of an order are counted]
--dynalite takes 0 to leave that part out.\n`);
  process.exit(values.help ? 0 : 2);
}
const { averageBytes, table: costlessTable } = costlessOrders(sizes[values.size as keyof typeof sizes]);

const scratch = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const server = await startEmbeddedPostgres({ home: join(scratch, 'home') });
const pool = openPool({ url: server.url });

type Measured = { seconds: number; own: number; postgres: number; memory: number[] };

/**
 * Runs `work` and returns its wall time and the CPU time of this process (all threads) and of PostgreSQL, in
 * seconds, with this process's resident memory in MB, sampled every 100 ms.
 */
const measured = async (work: () => Promise<void>): Promise<Measured> => {
  const database = await postmasterPid(pool);
  const memory: number[] = [];
  const watch = setInterval(() => memory.push(process.memoryUsage.rss() / 1e6), 100);
  const [started, own, postgres] = [performance.now(), process.cpuUsage(), cpuSecondsOf(database)];
  try {
    await work();
  } finally {
    clearInterval(watch);
  }
  const { user, system } = process.cpuUsage(own);
  return {
    seconds: (performance.now() - started) / 1_000,
    own: (user + system) / 1e6,
    postgres: cpuSecondsOf(database) - postgres,
    memory,
  };
};

const printResult = (what: string, orders: number, { seconds, own, postgres, memory }: Measured): void => {
  const quarter = Math.ceil(memory.length / 4);
  const peaks = [0, 1, 2, 3].map((at) =>
    Math.max(0, ...memory.slice(at * quarter, (at + 1) * quarter)).toFixed(0),
  );
  const micros = (cpu: number): string => `${((cpu * 1e6) / orders).toFixed(0)} µs`;
  console.log(
    `${what}: ${orders} orders in ${seconds.toFixed(1)} s = ${(orders / seconds).toFixed(0)} orders/s
  CPU per order: ${micros(own)} here, ${micros(postgres)} in PostgreSQL; peak memory in each quarter of the run: ${peaks.join(', ')} MB`,
  );
};

try {
  await migrate(pool);
  const store = await openDirectoryStore(join(scratch, 'store'));
  const deps: Omit<ArchiveDeps, 'table'> = {
    pool,
    lake: openLake({ store, catalog: jdbcCatalog({ db: pool }) }),
    keys: await loadSigningKeys({ path: join(scratch, 'keys.json') }),
    journal: { db: pool, store, secret: async () => 'bench secret' },
    clock: () => new Date(),
    stagingFolder: join(scratch, 'staging'),
    limits: defaultLimits,
    removeDelayMs: 0,
    isLogCopied: async () => true,
    orderStore,
    segments: 1,
  };
  const run = async (
    name: string,
    table: OrdersTable,
    expected: { archived: number; removed: number },
    changed: Partial<ArchiveDeps> = {},
  ): Promise<void> => {
    const { counts } = await archiveOrders(
      { ...deps, table, ...changed },
      { table: name, olderThan: parseAge('6mo'), areaAges: new Map() },
    );
    if (counts.archived !== expected.archived || counts.removed !== expected.removed)
      throw new Error(`expected ${JSON.stringify(expected)}, found ${JSON.stringify(counts)}`);
  };
  console.log(
    `${machine()}\norders of ${averageBytes} bytes, counted ${values.size === 'json' ? 'as JSON' : 'as DynamoDB counts an item'}\n`,
  );
  const items = Number(values.items);
  const warmUp = Math.min(items, 20_000);
  await run('warm_up', costlessTable(warmUp, 'warm_'), { archived: warmUp, removed: warmUp });

  const delayed = { removeDelayMs: 3_600_000 };
  printResult(
    'the part without DynamoDB (a table that costs nothing; select, transform, hash, Parquet, commit, receipts, read back, compare, prove)',
    items,
    await measured(() =>
      run('apart', costlessTable(items, 'ord_'), { archived: items, removed: 0 }, delayed),
    ),
  );
  await pool.query('UPDATE archive_batches SET remove_after = clock_timestamp()');
  printResult(
    '\nthe removal (read back again, hold against the receipts, record; each call costs nothing)',
    items,
    await measured(() => run('apart', costlessTable(0, ''), { archived: 0, removed: items })),
  );
  const all = { archived: items, removed: items };
  const byOrder = await measured(() => run('whole', costlessTable(items, 'all_'), all));
  printResult('\nboth in one run', items, byOrder);

  const keyed = await measured(() =>
    run('by_customer', byCustomer(costlessTable(items, 'cus_')), all, { mapping: byCustomerMapping }),
  );
  printResult('\nboth in one run, from a table keyed by customer', items, keyed);
  console.log(
    `  ${((100 * byOrder.seconds) / keyed.seconds).toFixed(0)} % of the rate of the standard table`,
  );

  const load = Number(values.dynalite);
  if (load > 0) {
    const child = fork(join(import.meta.dirname, 'archive-dynalite.ts'), [String(load)], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    const [{ url, due }] = (await once(child, 'message')) as [{ url: string; due: number }];
    const orders = openDynamoDb({
      table: 'ordens',
      region: 'us-east-1',
      endpoint: url,
      pacing: openPacing({ readUnits: 1e9, writeUnits: 1e9 }),
      credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
    });
    const started = performance.now();
    let read = 0;
    for (let from: PagePosition | undefined; ; ) {
      const page = await orders.table.page({ kind: 'scan', segment: 0, of: 1, ...(from ? { from } : {}) });
      read += page.items.length;
      from = page.next;
      if (!from) break;
    }
    const seconds = (performance.now() - started) / 1_000;
    console.log(
      `\ndynalite alone: ${read} orders scanned in ${seconds.toFixed(1)} s (${(read / seconds).toFixed(0)}/s)`,
    );
    const { table } = orders;
    printResult(
      'dynalite, in another process',
      due,
      await measured(() => run('dynalite', table, { archived: due, removed: due })),
    );
    orders.close();
    child.kill();
  }
} finally {
  await pool.end();
  await server.stop();
  await rm(scratch, { recursive: true, force: true });
}
