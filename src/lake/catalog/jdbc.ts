import type { Db } from '../../platform/postgres/pool.ts';
import type { Catalog, CatalogEntry, LakeView, LocatedTable, Swap, TableName } from '../iceberg/catalog.ts';

/**
 * The `catalog_name` in the catalog's PostgreSQL rows. Other engines must be configured with the same name.
 */
const name = 'lastro';

/**
 * The Iceberg JDBC catalog in PostgreSQL, stored in the same tables as Java's `JdbcCatalog`, schema version
 * 1. A commit is one UPDATE that compares the old metadata location. Locations include a random id and are
 * never reused, so a statement that arrives late or twice changes nothing.
 */
export const jdbcCatalog = ({ db }: { readonly db: Db }): Catalog => ({
  list: async (namespace) =>
    (await locatedTables(db, namespace)).map((table) => ({ namespace: table.namespace, name: table.name })),

  locations: () => locatedTables(db),

  // Views are stored in Lastro's own `lake_views` table. Iceberg has a view format, but neither Trino nor
  // Athena reads it from a JDBC catalog.
  views: async () => {
    const { rows } = await db.query<LakeView>(
      'SELECT name, about, sql, unmasks FROM lake_views ORDER BY name',
    );
    return rows;
  },

  load: async (table, tx): Promise<CatalogEntry | null> => {
    const { rows } = await (tx ?? db).query<{ metadata_location: string }>(
      `SELECT metadata_location FROM iceberg_tables
        WHERE catalog_name = $1 AND table_namespace = $2 AND table_name = $3
          AND (iceberg_type = 'TABLE' OR iceberg_type IS NULL)`,
      [name, table.namespace, table.name],
    );
    return rows[0] ? { metadataLocation: rows[0].metadata_location } : null;
  },

  swap: async (table, swap, tx) => swapRow(tx ?? db, table, swap),
});

const locatedTables = async (db: Db, namespace?: string): Promise<LocatedTable[]> => {
  const { rows } = await db.query<LocatedTable>(
    `SELECT table_namespace AS namespace, table_name AS name, metadata_location AS "metadataLocation" FROM iceberg_tables
      WHERE catalog_name = $1 AND (iceberg_type = 'TABLE' OR iceberg_type IS NULL)
        AND ($2::text IS NULL OR table_namespace = $2)
      ORDER BY table_namespace, table_name`,
    [name, namespace ?? null],
  );
  return rows;
};

const swapRow = async (db: Db, table: TableName, { from, to }: Swap): Promise<'done' | 'conflict'> => {
  const key = [name, table.namespace, table.name];
  if (from === null) {
    if (to === null) return 'done';
    // Inserts the namespace and the table in one statement, so that it is atomic without a transaction.
    // Java's `JdbcCatalog` records a namespace as a row of properties.
    const { rowCount } = await db.query(
      `WITH namespace AS (
         INSERT INTO iceberg_namespace_properties (catalog_name, namespace, property_key, property_value)
         VALUES ($1, $2, 'exists', 'true') ON CONFLICT DO NOTHING)
       INSERT INTO iceberg_tables (catalog_name, table_namespace, table_name, metadata_location, iceberg_type)
       VALUES ($1, $2, $3, $4, 'TABLE') ON CONFLICT DO NOTHING`,
      [...key, to],
    );
    return rowCount === 1 ? 'done' : 'conflict';
  }
  const match = 'catalog_name = $1 AND table_namespace = $2 AND table_name = $3 AND metadata_location = $4';
  const { rowCount } =
    to === null
      ? await db.query(`DELETE FROM iceberg_tables WHERE ${match}`, [...key, from.metadataLocation])
      : await db.query(
          `UPDATE iceberg_tables SET metadata_location = $5, previous_metadata_location = $4 WHERE ${match}`,
          [...key, from.metadataLocation, to],
        );
  return rowCount === 1 ? 'done' : 'conflict';
};
