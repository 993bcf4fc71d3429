import type { Config } from '../../platform/config.ts';
import { openMisfits } from '../adopt/misfits.ts';
import { dynamoDbOptions } from '../dependencies.ts';
import { openDynamoDb } from '../dynamodb/client.ts';
import { readMapping } from '../mapping/mapping.ts';

/**
 * Compares the mapping with the table's key, its indexes and its first page of items, and returns what does not fit.
 * @throws OrdersTableError if the table cannot be read, or has another key
 */
export const tableMisfits = async (config: Config, timeoutMs: number): Promise<string[]> => {
  const { LASTRO_ORDERS_MAPPING: file } = config;
  const mapping = file === undefined ? undefined : await readMapping(file);
  const { table, close } = openDynamoDb({ ...dynamoDbOptions(config), mapping, timeoutMs });

  try {
    const { indexError } = await table.describe();
    if (indexError !== undefined) {
      return [`the index ${mapping?.index} cannot be used: ${indexError}`];
    }

    const { items, scanned = 0 } = await table.page({ kind: 'scan', segment: 0, of: 1 });
    const misfits = openMisfits(mapping);
    misfits.addPage(scanned, items.length);
    items.forEach(misfits.addOrder);
    return misfits.notes();
  } finally {
    close();
  }
};
