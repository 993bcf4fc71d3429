import { join } from 'node:path';
import {
  dropTable,
  findTable,
  isOrderList,
  type Lake,
  modelsReading,
  openConfiguredLake,
  openFileCache,
  orderListTable,
  purgeDroppedTable,
  requireTransactions,
  type Table,
} from '../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/cli/errors.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { exportDeskChanges } from './export/export-desk.ts';
import { queueAll } from './export/queue.ts';

type Json = { json?: boolean };

const audit = (tx: Tx, action: string): Promise<void> =>
  recordAudit(tx, { at: new Date(), by: `local:${localUser()}`, action, resource: orderListTable });

/** @throws ExpectedError if a user's table has the name */
const findOwnTable = async (lake: Lake, tx: Tx): Promise<Table | null> => {
  const table = await findTable(lake, orderListTable, tx);
  if (table && !isOrderList(table.metadata.properties))
    throw new ExpectedError(
      `${orderListTable} is a table of your own, so nothing was changed. To get the desk's, write yours under another name and drop it`,
      1,
    );
  return table;
};

/** Opens the table and fills it. If the command is killed, a worker completes the export. */
export const openCommand = async (context: CliContext, { json }: Json): Promise<void> => {
  const [config, pool] = [context.config(), await context.postgres()];

  const isFilled = await withOpened(openConfiguredLake({ config, pool }), async ({ lake }) => {
    requireTransactions(lake, 'the order desk export');
    await transaction(pool, async (tx) => {
      await findOwnTable(lake, tx);
      await tx.query('INSERT INTO orders_table (opened_at) VALUES (now()) ON CONFLICT DO NOTHING');
      await queueAll(tx);
      await audit(tx, 'orders_table.open');
    });

    const folder = await workFolder(config.LASTRO_HOME);
    const files = await openFileCache({ store: lake.store, folder: join(folder, 'orders-table') });
    return Boolean(await exportDeskChanges({ pool, lake, files, folder, signal: context.signal }));
  });

  const lines = [
    `${orderListTable} is open: each area reads its own orders, unless LAKE_POLICIES restricts it`,
    ...(isFilled ? [] : ['a worker fills it with the next export of orders']),
    'for its dashboard: lastro dashboard apply examples/dashboards/ordens.yaml',
  ];
  await writeOutput(context, json, { table: orderListTable, isOpen: true }, lines.join('\n'));
};

export const removeCommand = async (context: CliContext, { json }: Json): Promise<void> => {
  const [config, pool] = [context.config(), await context.postgres()];
  const models = await modelsReading(pool, orderListTable);
  if (models.length > 0)
    throw new ExpectedError(
      `the SQL models ${models.join(', ')} read ${orderListTable}; change or remove them first`,
      1,
    );

  await withOpened(openConfiguredLake({ config, pool }), async ({ lake }) => {
    const dropped = await transaction(pool, async (tx) => {
      await tx.query('DELETE FROM orders_table');
      await audit(tx, 'orders_table.remove');
      return (await findOwnTable(lake, tx)) && dropTable(lake, orderListTable, { tx });
    });
    if (dropped) await purgeDroppedTable(lake, dropped);
  });
  await writeOutput(context, json, { table: orderListTable, isOpen: false }, `${orderListTable} is removed`);
};
