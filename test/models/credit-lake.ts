import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import bureau from '../../examples/models/pipelines/bureau-credito.ts';
import accounts from '../../examples/models/pipelines/contas-credito.ts';
import contracts from '../../examples/models/pipelines/contratos-credito.ts';
import events from '../../examples/models/pipelines/eventos-credito.ts';
import applications from '../../examples/models/pipelines/propostas-credito.ts';
import { daysBetween } from '../../sandbox/apis/calendar.ts';
import { type CreditTable, casesOf, rowsOf } from '../../sandbox/credit/portfolio.ts';
import { openDuckDbEngine } from '../../src/lake/engines/duckdb.ts';
import { openFileCache } from '../../src/lake/file-cache.ts';
import { duckType, icebergType } from '../../src/lake/iceberg/schema/duckdb-types.ts';
import { readPolicies } from '../../src/lake/policies/policies.ts';
import type { PeopleDeps } from '../../src/models/training/people.ts';
import type { TrainDeps } from '../../src/models/training/train-deps.ts';
import { pipelineKit } from '../../src/pipelines/define.ts';
import { allRows, type DuckSession, openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';
import type { Db } from '../../src/platform/postgres/pool.ts';
import { type TestLake, testLake } from '../services/builders/lake.ts';
import { testDatabase } from '../services/servers/postgres.ts';

const pipelines: Record<CreditTable, ReturnType<typeof applications>> = {
  propostas: applications(pipelineKit),
  bureau: bureau(pipelineKit),
  contas: accounts(pipelineKit),
  contratos: contracts(pipelineKit),
  eventos: events(pipelineKit),
};

/** The tables that `creditLake` adds to the database's catalog. */
export const creditTables = Object.values(pipelines).flatMap(({ gold = [] }) =>
  gold.map(({ name }) => `gold.${name}`),
);

/**
 * The date range of the portfolio to load. There are no applications after `lastApplication` (default: `to`).
 */
export type PortfolioDays = {
  readonly from: string;
  readonly to: string;
  readonly lastApplication?: string;
};

/**
 * Creates the example pipelines' silver tables in a DuckDB session, as if the pipelines had run for these
 * days.
 */
export const fillSilver = async (
  { connection, folder }: DuckSession,
  { from, to, lastApplication = to }: PortfolioDays,
): Promise<void> => {
  await connection.run('CREATE SCHEMA IF NOT EXISTS silver; CREATE SCHEMA IF NOT EXISTS gold');
  const cases = daysBetween(from, lastApplication).flatMap(casesOf);
  for (const [table, { name, silver }] of Object.entries(pipelines)) {
    const file = join(folder, `${table}.json`);
    await writeFile(file, JSON.stringify(rowsOf(table as CreditTable, cases, from, to)));
    const columns = Object.entries(silver.columns).map(
      ([column, { type }]) => `${column}: '${duckType(type)}'`,
    );
    await connection.run(
      `CREATE OR REPLACE TABLE silver.${name} AS SELECT * FROM read_json(${quoteText(file)}, columns = {${columns.join(', ')}})`,
    );
  }
};

/** Creates the example's gold tables with its pipelines' SQL. */
export const fillGold = async ({ connection }: DuckSession): Promise<void> => {
  for (const { gold = [] } of Object.values(pipelines))
    for (const { name, sql } of gold) await connection.run(`CREATE OR REPLACE TABLE gold.${name} AS ${sql}`);
};

const columnsOf = async ({ connection }: DuckSession, relation: string) =>
  (await allRows(connection, `DESCRIBE SELECT * FROM ${relation}`)).map((row) => {
    const type = icebergType(String(row['column_type']));
    if (!type) throw new Error(`expected a type that tables have, found ${row['column_type']}`);
    return { name: String(row['column_name']), type };
  });

export type CreditLake = PeopleDeps & { readonly test: TestLake; readonly close: () => Promise<void> };

/** Opens a database with the credit lake, and the dependencies for training and monitoring models. */
export const openCreditPortfolio = async (days: PortfolioDays) => {
  const database = await testDatabase();
  const lake = await creditLake(database.pool, days);
  const deps: TrainDeps = {
    ...lake,
    pool: database.pool,
    clock: () => new Date(),
    // Its tables are loaded, not derived.
    refreshSources: async () => {},
    jobs: { enqueue: async () => {} },
  };
  const close = async (): Promise<void> => {
    await lake.close();
    await database.drop();
  };
  return { lake, deps, close };
};

/**
 * Creates a lake with the credit example's gold tables, filled with the sandbox's loan portfolio for the
 * given date range.
 */
export const creditLake = async (db: Db, days: PortfolioDays): Promise<CreditLake> => {
  const test = await testLake(db);
  const session = await openDuckDb({ temporaryParent: join(test.folder, 'models') });
  await fillSilver(session, days);
  await fillGold(session);
  for (const { gold = [] } of Object.values(pipelines)) {
    for (const { name } of gold) {
      const file = join(session.folder, `${name}.parquet`);
      await session.connection.run(`COPY gold.${name} TO ${quoteText(file)} (FORMAT parquet)`);
      const relation = `read_parquet(${quoteText(file)})`;
      await test.create(`gold.${name}`, { columns: await columnsOf(session, relation) });
      await test.add(`gold.${name}`, relation);
    }
  }
  const cache = await openFileCache({
    store: test.lake.store,
    folder: join(test.folder, 'cache'),
    maxBytes: 1e9,
  });
  const engine = openDuckDbEngine({ open: async () => ({ lake: test.lake, cache }) });
  return {
    test,
    session,
    engine,
    lake: test.lake,
    policies: await readPolicies(),
    close: async () => {
      await engine.close();
      await session.close();
      await test.close();
    },
  };
};
