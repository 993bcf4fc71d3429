import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeArchivedOrders } from '../../../sandbox/archived-orders.ts';
import { jdbcCatalog } from '../../../src/lake/catalog/jdbc.ts';
import { openAthenaEngine } from '../../../src/lake/engines/athena.ts';
import { openTrinoEngine } from '../../../src/lake/engines/trino.ts';
import { openFileCache } from '../../../src/lake/file-cache.ts';
import { planFiles, scanLocations, scanSql } from '../../../src/lake/iceberg/scan/scan.ts';
import type { Lake } from '../../../src/lake/iceberg/table.ts';
import { loadTable, openLake } from '../../../src/lake/iceberg/tables.ts';
import type { LakeEngine } from '../../../src/lake/query/engine.ts';
import { allRows, type DuckSession, openDuckDb } from '../../../src/platform/duckdb/session.ts';
import { openS3Store } from '../../../src/platform/store/s3.ts';
import type { Store } from '../../../src/platform/store/store.ts';
import type { ProduceDeps } from '../../../src/reports/contract.ts';
import { instantsAsNumbers, reportOrders } from '../builders/report-lake.ts';
import { type AthenaStandIn, startAthenaStandIn } from '../servers/athena.ts';
import {
  type EmulatedEngine,
  emulateAthena,
  emulateTrino,
  openEmulatedEngine,
} from '../servers/emulated-engine.ts';
import { type TestDatabase, testDatabase } from '../servers/postgres.ts';
import { startPlainS3 } from '../servers/s3.ts';
import { startTrinoStandIn, type TrinoStandIn } from '../servers/trino.ts';
import type { SourceRow } from './report-oracle.ts';
import type { ReportSuiteFixture } from './report-suite.ts';

export type ReportEngineFixture = {
  readonly database: TestDatabase;
  readonly folder: string;
  readonly store: Store;
  readonly lake: Lake;
  readonly session: DuckSession;
  readonly deps: ProduceDeps;
  readonly played: EmulatedEngine;
  readonly trino: TrinoStandIn;
  readonly athena: AthenaStandIn;
  /**
   * Open query engines connected to the Trino and Athena stand-ins. Athena uses UNLOAD for results with more
   * than `maxPagedRows` rows.
   */
  readonly openTrino: () => LakeEngine;
  readonly openAthena: (maxPagedRows?: number) => LakeEngine;
  /** Corrupts the next UNLOAD, by omitting a file that the manifest lists or by dropping rows. */
  readonly spoilUnload: (how: 'file' | 'row') => void;
  readonly rows: () => Promise<SourceRow[]>;
  readonly close: () => Promise<void>;
};

export const emulatedEngines: readonly [name: string, open: (fixture: ReportEngineFixture) => LakeEngine][] =
  [
    ['Trino, played', ({ openTrino }) => openTrino()],
    ['Athena, played: by pages', ({ openAthena }) => openAthena()],
    ['Athena, played: by UNLOAD', ({ openAthena }) => openAthena(0)],
  ];

/** The key prefix for an engine's temporary objects during a report. */
export const scratch = 'reports/rpt_01ARZ3NDEKTSV4RRFFQ69G5FAV/1.meanwhile/';

/** Returns the report suite's fixture for an engine. */
export const onEngine = async (
  fixture: ReportEngineFixture,
  open: (fixture: ReportEngineFixture) => LakeEngine,
): Promise<ReportSuiteFixture> => {
  const engine = open(fixture);
  const { deps, folder } = fixture;
  return { deps: { ...deps, engine }, rows: await fixture.rows(), folder, scratch, close: engine.close };
};

/** Creates archived orders in a lake on S3, with emulated Trino and Athena over it. */
export const openReportEngineFixture = async (): Promise<ReportEngineFixture> => {
  const database = await testDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-report-engines-'));
  const s3 = await startPlainS3();
  const { region, endpoint, credentials } = s3;
  const opened = openS3Store('s3://desk/lake', { region, endpoint, credentials });
  const { store } = opened;
  const lake = openLake({ store, catalog: jdbcCatalog({ db: database.pool }) });
  const files = await openFileCache({ store, folder: join(folder, 'cache'), maxBytes: 1e9 });
  const session = await openDuckDb({ temporaryParent: join(folder, 'duckdb') });
  await makeArchivedOrders({ pool: database.pool, lake, session, files }, reportOrders);
  const played = await openEmulatedEngine({ lake, files }, folder);
  const trino = await startTrinoStandIn(emulateTrino(played));
  let spoilt: 'file' | 'row' | undefined;
  let writes = 0;

  const unload = async (query: string, literals: readonly string[], to: string, answers: string) => {
    const parts = [0, 1, 2].map((n) => join(folder, `unloaded-${writes}-${n}.parquet`));
    writes += 1;
    await played.write(spoilt === 'row' ? `SELECT * FROM (${query}) LIMIT 1` : query, literals, parts);
    const keys = parts.map((_, n) => `${to.slice(store.url.length + 1)}20261125_${n}_part`);
    for (const [n, part] of parts.entries()) {
      if (spoilt === 'file' && n === 1) continue;
      await store.put(keys[n] ?? '', await readFile(part));
    }
    spoilt = undefined;
    const manifest = `${answers}${writes}-manifest.csv`;
    const names = keys.map((key) => `${store.url}/${key}\n`).join('');
    await store.put(manifest.slice(store.url.length + 1), names);
    return { manifest };
  };

  const athena = await startAthenaStandIn(async (sql, { parameters, outputLocation }) => {
    const found =
      /^UNLOAD \((.*)\n\) TO '(s3:[^']+\/)' WITH \(format = 'PARQUET', compression = 'SNAPPY'\)$/s.exec(sql);
    if (found) {
      const to = found[2] ?? '';
      const there = await Array.fromAsync(store.list(to.slice(store.url.length + 1)));
      if (there.length > 0) return { failure: 'HIVE_PATH_ALREADY_EXISTS: the target is not empty' };
      return unload(found[1] ?? '', parameters, to, outputLocation);
    }
    // Athena stores the result of every SELECT as an object.
    if (outputLocation !== '')
      await store.put(`${outputLocation.slice(store.url.length + 1)}${writes++}.csv`, 'an answer');
    return { ...(await emulateAthena(played, sql, parameters)), pageSize: 40 };
  });

  return {
    database,
    folder,
    store,
    lake,
    session,
    played,
    trino,
    athena,
    deps: { lake, files, limits: { temporaryParent: join(folder, 'reports') } },
    openTrino: () => openTrinoEngine({ url: trino.url, user: 'ana', catalog: 'lake' }),
    openAthena: (maxPagedRows) =>
      openAthenaEngine({
        client: { region, endpoint: athena.url, credentials },
        workGroup: 'lastro',
        pollMs: 2,
        ...(maxPagedRows === undefined ? {} : { maxPagedRows }),
      }),
    spoilUnload: (how) => {
      spoilt = how;
    },
    rows: async () => {
      const plan = await planFiles(lake, await loadTable(lake, 'ordens.ordens_arquivadas'));
      const held = await files.hold(scanLocations(plan));
      const sql = `SELECT ${instantsAsNumbers} FROM ${scanSql(plan, held.localPath)}`;
      const rows = (await allRows(session.connection, sql)) as unknown as SourceRow[];
      held.release();
      return rows;
    },
    close: async () => {
      await trino.close();
      await athena.close();
      await played.close();
      await session.close();
      await opened.close();
      await s3.close();
      await database.drop();
      await rm(folder, { recursive: true, force: true });
    },
  };
};
