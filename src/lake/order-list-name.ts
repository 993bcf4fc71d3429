// A new installation creates gold.ordens, a copy of the desk's orders. A user's table may take that name only while
// the built-in table is unused. It is in use once `lastro orders-table open` has run, or if a SQL model or a
// publication reads it.

import type { Pool } from 'pg';
import { localUser } from '../platform/cli/local-user.ts';
import { ExpectedError } from '../platform/errors.ts';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import type { Lake } from './iceberg/table.ts';
import { dropTable, findTable } from './iceberg/tables.ts';
import { isOrderList, orderListTable } from './layouts/order-list.ts';
import { purgeDroppedTable } from './maintenance/expire.ts';
import { modelsReading } from './model-registry/staleness.ts';

/** @throws ExpectedError if `lastro orders-table open` was run, or a SQL model or a publication reads gold.ordens */
export const requireUnusedOrderList = async (db: Db): Promise<void> => {
  const uses = await db.query(
    `SELECT FROM orders_table WHERE opened_at IS NOT NULL
     UNION ALL SELECT FROM publications WHERE removed_at IS NULL AND $1 = ANY (tables)`,
    [orderListTable],
  );
  const models = await modelsReading(db, orderListTable);

  if (uses.rows.length > 0 || models.length > 0)
    throw new ExpectedError(
      `${orderListTable} is the desk's list of orders, and is in use. Choose another name, or free this one with \`lastro orders-table remove\``,
      1,
    );
};

/** Stops exporting orders to gold.ordens, and drops the built-in table. A user's table of that name is not dropped. */
export const removeOrderList = async (lake: Lake, pool: Pool): Promise<void> => {
  const dropped = await transaction(pool, async (tx) => {
    await tx.query('DELETE FROM orders_table');
    const by = `local:${localUser()}`;
    await recordAudit(tx, { at: new Date(), by, action: 'orders_table.remove', resource: orderListTable });

    const table = await findTable(lake, orderListTable, tx);
    return table && isOrderList(table.metadata.properties) ? dropTable(lake, orderListTable, { tx }) : null;
  });

  if (dropped) await purgeDroppedTable(lake, dropped);
};
