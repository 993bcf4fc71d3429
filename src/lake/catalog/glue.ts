import {
  AlreadyExistsException,
  ConcurrentModificationException,
  CreateDatabaseCommand,
  CreateTableCommand,
  DeleteTableCommand,
  EntityNotFoundException,
  GetTableCommand,
  GlueClient,
  type Table as GlueTable,
  paginateGetDatabases,
  paginateGetTables,
  type StorageDescriptor,
  type TableInput,
  UpdateTableCommand,
} from '@aws-sdk/client-glue';
import type { Tx } from '../../platform/postgres/pool.ts';
import { awsRequests } from '../../platform/proxy.ts';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice } from '../../shared/notice.ts';
import type { Catalog, CatalogEntry, Swap, TableName } from '../iceberg/catalog.ts';

export type GlueCatalogOptions = {
  readonly region: string;
  /** Overrides the AWS endpoint, for a local stand-in. */
  readonly endpoint?: string;
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string };
  /**
   * True if Glue only holds a copy of the lake's PostgreSQL catalog (`mirror.ts`). Each Glue entry then
   * records the metadata location that Lastro last copied to it.
   */
  readonly mirror?: boolean;
  /**
   * Columns and location for the entry, so that Athena's console and Lake Formation show them; Iceberg readers
   * take both from the metadata file.
   */
  readonly describe?: (metadataLocation: string) => Promise<StorageDescriptor>;
};

/**
 * The AWS Glue Data Catalog, compatible with Java's `GlueCatalog`: each table is an external table with the
 * parameters `table_type=ICEBERG`, `metadata_location` and `previous_metadata_location`. A commit is an
 * `UpdateTable` with the `VersionId` that was read, which Glue rejects after a concurrent commit. It cannot
 * join a Postgres transaction, and throws if given one.
 */
export const glueCatalog = (options: GlueCatalogOptions): Catalog & { close: () => void } => {
  const { region, endpoint, credentials, mirror = false, describe } = options;
  const client = new GlueClient({ region, endpoint, credentials, requestHandler: awsRequests() });
  const place: Place = { client, mirror, describe };
  return {
    alone: true,
    list: (namespace) => listTables(place, namespace),
    load: async (table, tx) => {
      refuseTransaction(tx);
      const found = await getTable(place, table);
      return found ? entryOf(table, found) : null;
    },
    swap: async (table, swap, tx) => {
      refuseTransaction(tx);
      return swapTable(place, table, swap);
    },
    close: () => client.destroy(),
  };
};

type Place = {
  readonly client: GlueClient;
  readonly mirror: boolean;
  readonly describe: GlueCatalogOptions['describe'];
};

const refuseTransaction = (tx: Tx | undefined): void => {
  if (tx)
    throw new Error(
      'a Glue catalog cannot join a Postgres transaction; commit without `tx`, under a commit id',
    );
};

const publishedParameter = 'lastro.published';

const isIceberg = (table: GlueTable): boolean => table.Parameters?.table_type?.toUpperCase() === 'ICEBERG';

const isDenied = (error: unknown): boolean =>
  error instanceof Error && error.name === 'AccessDeniedException';

const glueDatabaseSkippedNotice = defineNotice({
  code: 'lake.glue_database_skipped',
  harmlessBecause: "Glue only mirrors this lake's catalog, and the lake's own databases are listed by name.",
  message: ({ database, cause }: { database: string; cause: string }) =>
    `skipped the Glue database ${database}: ${cause}`,
});

const listTables = async ({ client, mirror }: Place, namespace: string | undefined): Promise<TableName[]> => {
  const found: TableName[] = [];
  for (const database of namespace === undefined ? await databases(client) : [namespace]) {
    try {
      for await (const { TableList = [] } of paginateGetTables({ client }, { DatabaseName: database })) {
        for (const table of TableList)
          if (isIceberg(table) && table.Name) found.push({ namespace: database, name: table.Name });
      }
    } catch (error) {
      if (error instanceof EntityNotFoundException) continue;
      // The account's catalog also holds other teams' databases, whose errors may be skipped. An error in a
      // database requested by name is always thrown.
      if (namespace !== undefined) throw error;
      if (isDenied(error)) continue;
      // If Glue only mirrors the lake's catalog, a Glue database that fails to list may be skipped, because
      // the lake's own databases are also listed by name. If Glue is the lake's only catalog, the list must
      // be complete.
      if (!mirror) throw error;
      process.emitWarning(glueDatabaseSkippedNotice({ database, cause: messageOf(error) }).message);
    }
  }
  return found;
};

const databases = async (client: GlueClient): Promise<string[]> =>
  (await Array.fromAsync(paginateGetDatabases({ client }, {}))).flatMap(({ DatabaseList = [] }) =>
    DatabaseList.flatMap(({ Name }) => Name ?? []),
  );

const getTable = async ({ client }: Place, table: TableName): Promise<GlueTable | null> => {
  try {
    const response = await client.send(
      new GetTableCommand({ DatabaseName: table.namespace, Name: table.name }),
    );
    return response.Table ?? null;
  } catch (error) {
    if (error instanceof EntityNotFoundException) return null;
    throw error;
  }
};

const entryOf = (table: TableName, found: GlueTable): CatalogEntry => {
  const metadataLocation = found.Parameters?.metadata_location;
  if (!isIceberg(found) || metadataLocation === undefined) {
    throw new Error(
      `${table.namespace}.${table.name} in Glue is not an Iceberg table (table_type is ${found.Parameters?.table_type ?? 'absent'})`,
    );
  }
  const published = found.Parameters?.[publishedParameter];
  return { metadataLocation, version: found.VersionId, published };
};

const swapTable = async (
  place: Place,
  table: TableName,
  { from, to }: Swap,
): Promise<'done' | 'conflict'> => {
  if (from === null) return to === null ? 'done' : create(place, table, to);
  const found = await getTable(place, table);
  // Glue compares only the `VersionId`. Compare the metadata location too, in case a restore of the catalog
  // has reset its version ids.
  if (!found || entryOf(table, found).metadataLocation !== from.metadataLocation) return 'conflict';
  if (from.version !== undefined && found.VersionId !== from.version) return 'conflict';
  const DatabaseName = table.namespace;
  try {
    if (to === null) {
      await place.client.send(new DeleteTableCommand({ DatabaseName, Name: table.name }));
      return 'done';
    }
    await place.client.send(
      new UpdateTableCommand({
        DatabaseName,
        TableInput: await tableInput(place, table, found, to, from.metadataLocation),
        // Without SkipArchive, Glue stores a table version for every commit and eventually hits its version
        // limit.
        SkipArchive: true,
        VersionId: found.VersionId,
      }),
    );
    return 'done';
  } catch (error) {
    if (error instanceof ConcurrentModificationException || error instanceof EntityNotFoundException)
      return 'conflict';
    throw error;
  }
};

const create = async (place: Place, table: TableName, to: string): Promise<'done' | 'conflict'> => {
  const { client } = place;
  let denial: unknown;
  try {
    await client.send(new CreateDatabaseCommand({ DatabaseInput: { Name: table.namespace } }));
  } catch (error) {
    // If CreateDatabase is denied, an administrator may already have created the database. CreateTable below
    // shows whether it exists.
    if (isDenied(error)) denial = error;
    else if (!(error instanceof AlreadyExistsException)) throw error;
  }
  try {
    await client.send(
      new CreateTableCommand({
        DatabaseName: table.namespace,
        TableInput: await tableInput(place, table, undefined, to, undefined),
      }),
    );
    return 'done';
  } catch (error) {
    if (error instanceof AlreadyExistsException) return 'conflict';
    throw error instanceof EntityNotFoundException ? (denial ?? error) : error;
  }
};

/**
 * Builds the Glue entry, preserving what others have set on it (owner, description, Lake Formation
 * parameters).
 */
const tableInput = async (
  { describe, mirror }: Place,
  table: TableName,
  found: GlueTable | undefined,
  to: string,
  previous: string | undefined,
): Promise<TableInput> => {
  return {
    Name: table.name,
    TableType: 'EXTERNAL_TABLE',
    Parameters: {
      ...found?.Parameters,
      table_type: 'ICEBERG',
      metadata_location: to,
      ...(mirror ? { [publishedParameter]: to } : {}),
      ...(previous === undefined ? {} : { previous_metadata_location: previous }),
    },
    Owner: found?.Owner,
    Description: found?.Description,
    StorageDescriptor: describe ? await describe(to) : found?.StorageDescriptor,
  };
};
