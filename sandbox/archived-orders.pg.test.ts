import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { archivedOrdersTable, findOrderFiles } from '../src/archive/archive.ts';
import { openFileCache } from '../src/lake/file-cache.ts';
import { loadTable, tableFiles } from '../src/lake/iceberg/tables.ts';
import { allRows, quoteText } from '../src/platform/duckdb/session.ts';
import { directoryPath } from '../src/platform/store/directory.ts';
import { type LakeFixture, openLakeFixture } from '../test/services/builders/lake-fixture.ts';
import { makeArchivedOrders } from './archived-orders.ts';

type Fixture = { fixture: LakeFixture; deps: Parameters<typeof makeArchivedOrders>[0] };

const openCommandDeps = async (): Promise<Fixture> => {
  const fixture = await openLakeFixture();
  const { lake, session } = fixture;
  const files = await openFileCache({ store: lake.store, folder: '', maxBytes: 0 });
  return { fixture, deps: { pool: fixture.database.pool, lake, session, files } };
};

let first: Fixture;
let second: Fixture;
const options = { count: 1_010, months: 2, areas: 2, hostileEvery: 101 };

beforeAll(async () => {
  [first, second] = [await openCommandDeps(), await openCommandDeps()];
  await makeArchivedOrders(first.deps, options);
});
afterAll(async () => {
  await first.fixture.close();
  await second.fixture.close();
});

const orders = ({ fixture }: Fixture, sql: string) => fixture.rows(archivedOrdersTable, {}, sql);

const liveFiles = async ({ fixture }: Fixture) =>
  tableFiles(fixture.lake, await loadTable(fixture.lake, archivedOrdersTable));

describe('synthetic archived orders', () => {
  it('generates the same orders for the same options', async () => {
    const content = 'SELECT count(*)::INT AS rows, bit_xor(hash(COLUMNS(*)::VARCHAR))::VARCHAR FROM t';
    expect(await makeArchivedOrders(second.deps, options)).toEqual({ orders: 1_010 });
    expect(await orders(second, content)).toEqual(await orders(first, content));
    expect(await orders(first, 'SELECT count(DISTINCT ordem_id)::INT AS ids FROM t')).toEqual([
      { ids: 1_010 },
    ]);
  });

  it('adds the synthetic orders to the archive only once, in a single commit', async () => {
    const { metadata } = await loadTable(first.fixture.lake, archivedOrdersTable);
    expect(metadata.snapshots).toHaveLength(1);
    expect(await makeArchivedOrders(first.deps, options)).toEqual({ orders: 0 });
    expect(await makeArchivedOrders(second.deps, { ...options, seed: 2, count: 30 })).toEqual({ orders: 30 });
    expect(await orders(second, 'SELECT count(*)::INT AS rows FROM t')).toEqual([{ rows: 1_040 }]);
  });

  it('writes one file per month and bank department, sorted by client and covered by the lookup index', async () => {
    const files = await liveFiles(first);
    expect(files).toHaveLength(4);
    expect(files.reduce((sum, { records }) => sum + records, 0)).toBe(1_010);
    const mayHold = await findOrderFiles(first.deps, [[{ kind: 'ordem', value: 'there is none' }]]);
    const { lake, session } = first.fixture;
    for (const { path } of files) {
      expect(mayHold?.(path)).toBe(false);
      const local = directoryPath(lake.store.url, path.slice(lake.store.url.length + 1));
      const [places] = await allRows(
        session.connection,
        `SELECT count(DISTINCT (area_id, date_trunc('month', data_criacao)))::INT AS places, count(*) FILTER (later < earlier)::INT AS unsorted
           FROM (SELECT *, (cliente_requisitante_id, data_criacao) AS later,
                   lag((cliente_requisitante_id, data_criacao)) OVER (ORDER BY file_row_number) AS earlier
                 FROM read_parquet(${quoteText(local)}, file_row_number = true, hive_partitioning = false))`,
      );
      expect(places).toEqual({ places: 1, unsorted: 0 });
    }
  });

  it('a configurable share of the synthetic orders has values that are hard to escape, such as spreadsheet formulas and line breaks', async () => {
    const [found] = await orders(
      first,
      `SELECT count(*) FILTER (contrato_id LIKE '=cmd%')::INT AS formulas, count(*) FILTER (contrato_id LIKE E'%\\r\\n%')::INT AS lines,
         count(*) FILTER (regras_ordem LIKE '%9876543210.1234567890123456789012345678%')::INT AS numbers,
         count(*) FILTER (NOT coalesce(json_valid(regras_ordem) AND json_valid(metadados_ordem) AND json_valid(notificacoes_ordem)
           AND json_valid(logs_eventos_ordem), regras_ordem IS NULL))::INT AS broken,
         count(*) FILTER (NOT starts_with(contrato_id, 'CT'))::INT AS hostile,
         count(*) FILTER (len(cliente_participante_id) <> json_array_length(metadados_participante))::INT AS uneven
       FROM t`,
    );
    expect(found).toMatchObject({ hostile: 10, broken: 0, uneven: 0 });
    for (const name of ['formulas', 'lines', 'numbers']) expect(Number(found?.[name])).toBeGreaterThan(0);
  });
});
