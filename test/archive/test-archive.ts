import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pool } from 'pg';
import type { OrdersTable } from '../../src/archive/dynamodb/orders-table.ts';
import { parseAge } from '../../src/archive/eligibility.ts';
import { changeArea } from '../../src/archive/erasure/retention.ts';
import type { AttributeValue, Item } from '../../src/archive/items/item.ts';
import { type Archived, archiveOrders, defaultLimits } from '../../src/archive/run/run.ts';
import type { ArchivedRow } from '../../src/archive/table/parquet-reader.ts';
import { rowsOfFile } from '../../src/archive/table/reader.ts';
import { archivedOrdersTable } from '../../src/archive/table/schema.ts';
import type { ArchiveDeps, ArchiveRequest } from '../../src/archive/writing/dependencies.ts';
import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import type { Lake } from '../../src/lake/iceberg/table.ts';
import { findTable, openLake, tableFiles } from '../../src/lake/iceberg/tables.ts';
import { orderStore } from '../../src/orders/store/archived.ts';
import { transaction } from '../../src/platform/postgres/pool.ts';
import { loadSigningKeys } from '../../src/platform/security/signing-keys.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';
import type { Store } from '../../src/platform/store/store.ts';

export type TestArchive = {
  readonly deps: ArchiveDeps;
  readonly lake: Lake;
  readonly folder: string;
  readonly run: (changed?: Partial<ArchiveDeps>, request?: Partial<ArchiveRequest>) => Promise<Archived>;
  /** Every row of the archived orders table, read with the hyparquet library. */
  readonly rows: () => Promise<ArchivedRow[]>;
  readonly close: () => Promise<void>;
};

/**
 * Creates a lake, signing keys and the other archive dependencies in a temporary folder, over an orders
 * table.
 */
export const openTestArchive = async (
  pool: Pool,
  table: OrdersTable,
  given?: Store,
): Promise<TestArchive> => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-archive-'));
  const store = given ?? (await openDirectoryStore(join(folder, 'store')));
  const lake = openLake({ store, catalog: jdbcCatalog({ db: pool }) });
  const deps: ArchiveDeps = {
    pool,
    lake,
    table,
    keys: await loadSigningKeys({ path: join(folder, 'keys.json') }),
    journal: { db: pool, store, secret: async () => 'test secret' },
    clock: () => new Date(),
    stagingFolder: join(folder, 'staging'),
    limits: defaultLimits,
    removeDelayMs: 0,
    isLogCopied: async () => true,
    orderStore,
    segments: 4,
  };
  return {
    deps,
    lake,
    folder,
    run: (changed = {}, request = {}) =>
      archiveOrders(
        { ...deps, ...changed },
        { table: 'ordens', olderThan: parseAge('6mo'), areaAges: new Map(), ...request },
      ),
    rows: () => archivedRows(lake),
    close: () => rm(folder, { recursive: true, force: true }),
  };
};

export const archivedRows = async (lake: Lake): Promise<ArchivedRow[]> => {
  const table = await findTable(lake, archivedOrdersTable);
  const rows: ArchivedRow[] = [];
  for (const file of table ? await tableFiles(lake, table) : []) {
    for await (const group of rowsOfFile(lake.store, file)) rows.push(...group);
  }
  return rows;
};

/** Returns an order that is due for archiving, unless `more` overrides that. */
export const order = (id: string, more: Record<string, AttributeValue> = {}): Item => ({
  ordem_id: { S: id },
  area_id: { S: 'CRD01' },
  cliente_requisitante_id: { S: `cliente-${id.length}` },
  participantes: {
    L: [
      {
        M: {
          cliente_participante_id: { S: 'p1' },
          papel: { S: 'avalista' },
          metadados: { M: {} },
          logs_eventos: { L: [] },
        },
      },
    ],
  },
  data_criacao: { S: '2024-05-06T07:08:09.010Z' },
  data_atualizacao: { S: '2024-05-07T00:00:00.000Z' },
  status_ordem: { S: 'concluida' },
  versao: { N: '3' },
  metadados: { M: { canal: { S: 'web' } } },
  ...more,
});

/** Gives areas a retention period of one month, which has ended for `order`, so that an erasure may change their orders. */
export const endRetention = (pool: Pool, ...areas: string[]): Promise<void> =>
  transaction(pool, async (tx) => {
    for (const area of areas) {
      await changeArea(tx, area, { retentionMonths: 1 }, { by: 'ana', now: new Date() });
    }
  });
