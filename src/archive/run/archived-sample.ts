import { loadTable } from '../../lake/lake.ts';
import type { Item } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { readAgain } from '../mapping/partial-write.ts';
import { rowsOfFile } from '../table/reader.ts';
import { sampleTable } from '../table/sample.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';

/** Returns some of the orders that were archived from a DynamoDB table, as the current mapping reads them. */
export const sampleArchived = async (
  deps: Pick<ArchiveDeps, 'pool' | 'lake' | 'mapping'>,
  table: string,
): Promise<Item[]> => {
  const archive = await loadTable(deps.lake, archivedOrdersTable);
  if (!archive) {
    return [];
  }

  const rows = await sampleTable(deps, archive, table, async ({ file }, limit) => {
    for await (const group of rowsOfFile(deps.lake.store, file)) {
      return group.slice(0, limit);
    }
    return [];
  });
  return rows.map((row) => readAgain(itemOf(row), deps.mapping)).filter((order) => order !== null);
};
