import { type Lake, loadTable } from '../../lake/lake.ts';
import { type Item, itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { deskSource } from '../journal/batches.ts';
import type { ArchivedVersion } from '../journal/versions.ts';
import { currentFirst } from './current-version.ts';
import { planWindows, rowsOfFile } from './reader.ts';
import { archivedOrdersTable } from './schema.ts';

/**
 * Reads archived order versions and rebuilds their DynamoDB items, by area and month and one row group at a
 * time. Each is checked against its hash.
 * @throws Error if a version is missing or does not match
 */
export async function* readVersions(
  lake: Lake,
  versions: readonly ArchivedVersion[],
): AsyncGenerator<{ version: ArchivedVersion; item: Item }> {
  if (versions.length === 0) return;

  const table = await loadTable(lake, archivedOrdersTable);
  const windows = Map.groupBy(versions, ({ areaId, month }) => `${areaId}\n${month.toISOString()}`);
  for (const [first, ...more] of windows.values()) {
    if (!first) continue;
    const wanted = new Map([first, ...more].map((each) => [`${each.orderId}\n${each.hash}`, each]));
    const filesIn = await planWindows(lake, table, [first]);
    for (const file of filesIn(first)) {
      if (wanted.size === 0) break;
      for await (const rows of rowsOfFile(lake.store, file)) {
        for (const row of rows) {
          const key = `${row.ordem_id}\n${row.hash_versao}`;
          const version = wanted.get(key);
          if (!version) continue;
          const item = itemOf(row);
          if (itemHash(item) !== version.hash)
            throw new Error(`order ${version.orderId} in ${file.path} is not the expected version`);
          wanted.delete(key);
          yield { version, item };
        }
      }
    }
    const [missing] = wanted.values();
    if (missing) throw new Error(`order ${missing.orderId} cannot be read back from ${archivedOrdersTable}`);
  }
}

/**
 * Chooses the current one of each order's versions, which are given with the last archived first. Only orders with
 * several versions are read. A desk order is always archived as it last was.
 */
export const currentVersions = async (
  lake: Lake,
  orders: readonly (readonly ArchivedVersion[])[],
): Promise<ArchivedVersion[]> => {
  const isContested = (versions: readonly ArchivedVersion[]): boolean =>
    versions.length > 1 && versions.every(({ source }) => source !== deskSource);

  const times = new Map<ArchivedVersion, Item>();
  for await (const { version, item } of readVersions(lake, orders.filter(isContested).flat())) {
    times.set(version, item.data_atualizacao ? { data_atualizacao: item.data_atualizacao } : {});
  }

  const ranked = (version: ArchivedVersion) => ({
    item: times.get(version) ?? {},
    archivedAt: version.archivedAt,
  });
  return orders.flatMap((versions) =>
    versions.toSorted((one, other) => currentFirst(ranked(one), ranked(other))).slice(0, 1),
  );
};
