import { type CatalogEntry, formatTableName } from '../iceberg/catalog.ts';
import type { Lake } from '../iceberg/table.ts';

/**
 * Returns a lake that only reads, and has the tables and views of this moment. For work that looks at many tables: it
 * asks the catalog once, not for each of them. A catalog that cannot answer at once is left as it is.
 */
export const freezeLake = async (lake: Lake): Promise<Lake> => {
  const located = await lake.catalog.locations?.();
  if (!located) {
    return lake;
  }

  const views = (await lake.catalog.views?.()) ?? [];
  const entries = new Map<string, CatalogEntry>(
    located.map((table) => [formatTableName(table), { metadataLocation: table.metadataLocation }]),
  );

  return {
    ...lake,
    catalog: {
      locations: async () => [...located],
      views: async () => [...views],
      list: async (wanted) =>
        located
          .filter(({ namespace }) => namespace === (wanted ?? namespace))
          .map(({ namespace, name }) => ({ namespace, name })),
      load: async (table) => entries.get(formatTableName(table)) ?? null,
      swap: (table) =>
        Promise.reject(new Error(`cannot commit to ${formatTableName(table)} in a frozen lake`)),
    },
  };
};
