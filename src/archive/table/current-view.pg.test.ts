// @module-tag slow
import { expect, it, onTestFinished } from 'vitest';
import { startLoading } from '../../../test/files/loading.ts';
import { checkViewColumns } from '../../../test/services/servers/athena-rules.ts';
import { createTable, declareViews, openConfiguredLake, openEngine } from '../../lake/lake.ts';
import { parseConfig } from '../../platform/config.ts';
import { currentArchivedOrders } from './current-view.ts';
import { archivedOrdersDefinition, archivedOrdersTable } from './schema.ts';

it("the view's statement for Athena has the same columns, in types that Athena accepts", async () => {
  const { database, home, lastro, close } = await startLoading();
  onTestFinished(close);
  const config = parseConfig({ LASTRO_HOME: home });
  const opened = await openConfiguredLake({ config, pool: database.pool });
  onTestFinished(opened.close);
  const engine = await openEngine({ lake: async () => opened.lake, config });
  onTestFinished(engine.close);
  const columnsOf = async (sql: string) => (await Array.fromAsync(engine.query(sql)))[0]?.columns ?? [];
  const print = () => lastro(['tables', '--views', 'athena', '--json']);

  await declareViews(database.pool, [currentArchivedOrders]);
  expect((await print()).stderr).toContain(`${archivedOrdersTable} does not exist yet`);

  await createTable(opened.lake, archivedOrdersTable, archivedOrdersDefinition);
  const { sql } = JSON.parse((await print()).stdout).find(({ view }) => view === currentArchivedOrders.name);
  const original = await columnsOf(currentArchivedOrders.sql);
  const forAthena = await columnsOf(sql.replace(/^CREATE OR REPLACE VIEW \S+ AS/, ''));

  expect(() => checkViewColumns(original)).toThrow('Unsupported Hive type');
  expect(() => checkViewColumns(forAthena)).not.toThrow();
  expect(forAthena.map(({ name }) => name)).toEqual(original.map(({ name }) => name));
});
