import { tableMisfits } from '../../archive/archive.ts';
import { type Config, parseConfig } from '../../platform/config.ts';
import { type Checks, describeError, type Finding, ok, timeoutMs, warn } from './finding.ts';

/** It only warns, because `doctor` may run under a role that cannot read the table. */
const checkOrdersTable = async (config: Config): Promise<Finding> => {
  const { LASTRO_ORDERS_TABLE: table, LASTRO_ORDERS_MAPPING: file } = config;
  const misfits = await tableMisfits(config, timeoutMs).catch((error: unknown) => [describeError(error)]);

  return misfits.length === 0
    ? ok(`${table} ${file === undefined ? 'has the standard key' : 'fits the mapping'}`)
    : warn(misfits.join('; '), 'See docs/desk/archive.md.');
};

/** Compares the DynamoDB table of orders with its mapping, if a setting names either. */
export const ordersTableCheck = (config: Config): Checks => {
  const isNamed = config.LASTRO_ORDERS_TABLE !== parseConfig({}).LASTRO_ORDERS_TABLE;
  const isUsed = isNamed || config.LASTRO_ORDERS_MAPPING !== undefined;

  return isUsed ? { 'orders table': () => checkOrdersTable(config) } : {};
};
