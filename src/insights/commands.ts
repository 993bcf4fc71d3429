import { join } from 'node:path';
import {
  findTable,
  isOrderList,
  type Lake,
  modelsReading,
  openConfiguredLake,
  openLakeCache,
  orderListTable,
  removeOrderList,
  requireTransactions,
} from '../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import { ExpectedError } from '../platform/errors.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { exportDeskChanges } from './export/export-desk.ts';
import { queueAll } from './export/queue.ts';

type Json = { json?: boolean };

/** @throws ExpectedError if a user's table has the name */
const refuseUsersTable = async (lake: Lake, tx?: Tx): Promise<void> => {
  const table = await findTable(lake, orderListTable, tx);
  if (table && !isOrderList(table.metadata.properties))
    throw new ExpectedError(
      `${orderListTable} is a table of your own, so nothing was changed. To get the desk's, write yours under another name and drop it`,
      1,
    );
};

/** Opens the table and fills it. If the command is killed, a worker completes the export. */
export const openCommand = async (context: CliContext, { json }: Json): Promise<void> => {
  const [config, pool] = [context.config(), await context.postgres()];

  const isFilled = await withOpened(openConfiguredLake({ config, pool }), async ({ lake }) => {
    requireTransactions(lake, 'the order desk export');
    await transaction(pool, async (tx) => {
      await refuseUsersTable(lake, tx);
      await tx.query(`INSERT INTO orders_table (opened_at) VALUES (now())
         ON CONFLICT (only_row) DO UPDATE SET opened_at = coalesce(orders_table.opened_at, now())`);
      await queueAll(tx);

      const by = `local:${localUser()}`;
      await recordAudit(tx, { at: new Date(), by, action: 'orders_table.open', resource: orderListTable });
    });

    const folder = await workFolder(config.LASTRO_HOME);
    const files = await openLakeCache(lake, join(folder, 'orders-table'));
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
    await refuseUsersTable(lake);
    await removeOrderList(lake, pool);
  });
  await writeOutput(context, json, { table: orderListTable, isOpen: false }, `${orderListTable} is removed`);
};
