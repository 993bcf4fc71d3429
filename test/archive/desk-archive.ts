import { join } from 'node:path';
import type { Pool } from 'pg';
import type { Counts } from '../../src/archive/journal/runs.ts';
import { archiveOrders, defaultLimits } from '../../src/archive/run/run.ts';
import type { ArchiveDeps, ArchiveRequest } from '../../src/archive/writing/dependencies.ts';
import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import { openLake } from '../../src/lake/iceberg/tables.ts';
import { orderStore } from '../../src/orders/store/archived.ts';
import { openJournal } from '../../src/platform/journal/journal.ts';
import type { Desk } from '../services/builders/desk.ts';
import { memoryOrders } from './memory-orders.ts';

/** Archives a desk's orders. By default every idle order is due, because the age is negative. */
export const archiveDesk = async (
  { db, home, parts: { config, keys, store } }: Desk,
  changed: Partial<ArchiveDeps> = {},
  request: Partial<ArchiveRequest> = {},
): Promise<Counts> => {
  const deps: ArchiveDeps = {
    pool: db,
    lake: openLake({ store: store.store, catalog: jdbcCatalog({ db }) }),
    table: memoryOrders(),
    keys,
    journal: openJournal(config, db, store.store),
    clock: () => new Date(),
    stagingFolder: join(home, 'staging'),
    limits: defaultLimits,
    removeDelayMs: 0,
    isLogCopied: async () => true,
    orderStore,
    segments: 1,
    ...changed,
  };
  const olderThan = { count: -90, unit: 'day' } as const;

  const defaults = { table: 'ordens', withoutTable: true, olderThan, areaAges: new Map() };
  return (await archiveOrders(deps, { ...defaults, ...request })).counts;
};

/** Makes the last change of these orders a year older. */
export const ageOrders = async (db: Pool, orderKeys: readonly string[]): Promise<void> => {
  await db.query(
    `WITH events AS (UPDATE eventos_envelope SET data_evento = data_evento - interval '1 year' WHERE envelope_id = ANY ($1))
     UPDATE envelopes SET data_atualizacao = data_atualizacao - interval '1 year' WHERE envelope_id = ANY ($1)`,
    [orderKeys],
  );
};

/** Returns the rows that archiving moves, as text. */
export const bodyRows = async (db: Pool, orderKey: string): Promise<string[]> => {
  const selects = ['evidencias', 'notificacoes', 'partes', 'outras_decisoes'].map(
    (table) => `SELECT t::text AS row FROM ${table} t WHERE envelope_id = $1`,
  );
  const { rows } = await db.query<{ row: string }>(`${selects.join(' UNION ALL ')} ORDER BY 1`, [orderKey]);
  return rows.map(({ row }) => row);
};
