import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeArchivedOrders } from '../../../sandbox/archived-orders.ts';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { openFileCache } from '../../lake/file-cache.ts';
import { dropTable, findTable, loadTable, tableFiles } from '../../lake/iceberg/tables.ts';
import { compactTable, type FencedDeps } from '../../lake/maintenance/compact.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import {
  archivedOrdersTable,
  findOrderFiles,
  type OrderKey,
  orderLookupTable,
  refreshOrderLookup,
} from '../archive.ts';

let fixture: LakeFixture;
let deps: FencedDeps;

beforeAll(async () => {
  fixture = await openLakeFixture();
  const { lake, session } = fixture;
  const files = await openFileCache({
    store: lake.store,
    folder: join(fixture.folder, 'none'),
    maxBytes: 0,
  });
  deps = { lake, session, files, pool: fixture.database.pool, fence: 'none' };
  await makeArchivedOrders(deps, { count: 120, months: 3, areas: 3, hostileEvery: 7 });
});

afterAll(() => fixture.close());

const places: Record<OrderKey['kind'], string> = {
  ordem: 'ordem_id',
  contrato: 'contrato_id',
  requisitante: 'cliente_requisitante_id',
  participante: 'unnest(cliente_participante_id)',
};

const paths = async (): Promise<string[]> =>
  (await tableFiles(deps.lake, await loadTable(deps.lake, archivedOrdersTable))).map(({ path }) => path);

const allKeys = async (): Promise<OrderKey[]> => {
  const keys: OrderKey[] = [];
  for (const kind of ['ordem', 'contrato', 'requisitante', 'participante'] as const) {
    const rows = await fixture.rows(archivedOrdersTable, {}, `SELECT DISTINCT ${places[kind]} AS k FROM t`);
    for (const { k } of rows) if (k !== null) keys.push({ kind, value: String(k) });
  }
  return keys;
};

/**
 * Counts the archive rows that contain an order, contract or client id: in all data files, and in the files
 * that the lookup table selects.
 */
const rowsBehind = async ({
  kind,
  value,
}: OrderKey): Promise<{ all: number; found: number; files: number }> => {
  const mayHold = await findOrderFiles(deps, [[{ kind, value }]]);
  const local = new Map((await paths()).map((path) => [decodeURI(path.replace('file://', '')), path]));
  const list = [...local.keys()].map(quoteText).join(', ');
  const column = kind === 'participante' ? 'cliente_participante_id' : `[${places[kind]}]`;
  const reader = await fixture.session.connection.runAndReadAll(
    `SELECT filename, count(*) FILTER (list_contains(${column}, ${quoteText(value)}))
     FROM read_parquet([${list}], filename = true) GROUP BY filename`,
  );
  let [all, found, files] = [0, 0, 0];
  for (const [filename, count] of reader.getRows()) {
    const rows = Number(count);
    all += rows;
    if (!(mayHold?.(local.get(String(filename)) ?? '') ?? true)) continue;
    found += rows;
    files++;
  }
  return { all, found, files };
};

describe('the lookup of archived orders', () => {
  it('selects every data file that contains a given order, contract or client id, and few other files', async () => {
    const keys = (await allKeys()).filter((_, at) => at % 23 === 0);
    const total = (await paths()).length;
    let read = 0;
    for (const key of keys) {
      const { all, found, files } = await rowsBehind(key);
      expect({ key, found }).toEqual({ key, found: all });
      expect(all).toBeGreaterThan(0);
      read += files;
    }
    expect(read / keys.length).toBeLessThan(total / 2);
    expect(await rowsBehind({ kind: 'contrato', value: 'there is none' })).toEqual({
      all: 0,
      found: 0,
      files: 0,
    });
  });

  it('an order lookup falls back to searching unindexed files after a compaction, or if the lookup table is missing', async () => {
    const key = (await allKeys()).find(({ kind }) => kind === 'contrato') ?? expect.unreachable();
    await fixture.write(
      archivedOrdersTable,
      `(SELECT * REPLACE ('again' AS ordem_id) FROM read_parquet('${(await paths())[0]?.replace('file://', '')}', hive_partitioning = false))`,
    );
    await compactTable(deps, archivedOrdersTable);
    const stale = await rowsBehind(key);
    expect(stale.found).toBe(stale.all);
    await dropTable(deps.lake, orderLookupTable);
    expect(await findOrderFiles(deps, [[key]])).toBeNull();
  });

  it('a rebuilt lookup table gives the same results as the original', async () => {
    const files = (await paths()).length;
    expect(await refreshOrderLookup(deps)).toBe(files);
    expect(await refreshOrderLookup(deps)).toBe(0);
    for (const key of (await allKeys()).filter((_, at) => at % 41 === 0)) {
      const { all, found } = await rowsBehind(key);
      expect({ key, found }).toEqual({ key, found: all });
    }
    expect(await findTable(deps.lake, orderLookupTable)).not.toBeNull();
  });
});
