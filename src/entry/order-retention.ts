import type { Config } from '../platform/config.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { wasConverted } from '../platform/postgres/upgrade/first-release.ts';

/**
 * Returns `ORDER_RETENTION` or its default. In a database that release 0.1.0 created, an area's retention period was
 * chosen for evidence alone, so it must not delete whole orders.
 */
export const orderRetention = async (
  config: Config,
  db: Db,
): Promise<NonNullable<Config['ORDER_RETENTION']>> =>
  config.ORDER_RETENTION ?? ((await wasConverted(db)) ? 'evidence' : 'orders');
