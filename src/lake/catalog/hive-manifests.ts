import { ExpectedError } from '../../platform/errors.ts';
import { formatTableName, type TableName } from '../iceberg/catalog.ts';
import type { LiveFile, PartitionValue } from '../iceberg/manifests/data-file.ts';
import { type PartitionColumn, partitionColumns } from '../iceberg/manifests/schemas.ts';
import { currentSchema, defaultSpec } from '../iceberg/metadata.ts';
import { partitionText } from '../iceberg/partitions/partition-text.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { setProperties, tableFiles } from '../iceberg/tables.ts';
import { findReadableTable } from '../iceberg/unreadable.ts';
import { hiveType } from './glue-columns.ts';
import { forEachTable } from './mirror.ts';

/** Table property that enables Hive manifests, for engines without Iceberg support. */
const hiveProperty = 'lastro.hive-manifests';

export const hasHiveManifests = ({ metadata }: Table): boolean =>
  metadata.properties[hiveProperty] === 'true';

/**
 * Key prefix of a table's Hive manifests. It is outside the warehouse, where orphan cleanup would delete
 * them.
 */
const hivePrefix = ({ name }: Table): string => `hive/${name.namespace}/${name.name}/`;

export const hiveLocation = (lake: Lake, table: Table): string => `${lake.store.url}/${hivePrefix(table)}`;

/**
 * Exposes a table to engines without Iceberg as a Hive symlink table: one text file per partition,
 * `<column>=<value>/manifest`, lists the live data files (Hive's SymlinkTextInputFormat, read by Athena,
 * Trino, Spark and Hive). The data folders cannot be exposed directly: files replaced by a compaction stay
 * there until their snapshots expire, so their rows would be counted twice.
 *
 * Each partition is updated with one put, so its readers see the files of one snapshot. Idempotent.
 * @throws ExpectedError if the table has delete files or files of an older partitioning; compaction removes
 * both
 */
export const writeHiveManifests = async (
  lake: Lake,
  table: Table,
): Promise<{ partitions: number; written: number; removed: number }> => {
  const columns = partitionColumns(defaultSpec(table.metadata), table.metadata.schemas);
  const manifests = Map.groupBy(
    await listableFiles(lake, table),
    (file) => `${hivePrefix(table)}${partitionPath(columns, file.partition)}manifest`,
  );
  let written = 0;
  for (const [key, files] of manifests) {
    const text = `${files
      .map(({ path }) => path)
      .sort()
      .join('\n')}\n`;
    if ((await textOf(lake, key)) === text) continue;
    await lake.store.put(key, text);
    written++;
  }
  let removed = 0;
  for await (const { key } of lake.store.list(hivePrefix(table))) {
    if (manifests.has(key)) continue;
    await lake.store.remove(key);
    removed++;
  }
  return { partitions: manifests.size, written, removed };
};

/** Returns the reason why Hive manifests cannot represent these files, or undefined if they can. */
const obstacleIn = ({ metadata }: Table, files: readonly LiveFile[]): string | undefined => {
  if (files.some(({ content }) => content !== 'data')) return 'rows that were deleted by delete files';
  if (files.some(({ specId }) => specId !== metadata['default-spec-id']))
    return 'files with an older partition spec';
  return undefined;
};

const listableFiles = async (lake: Lake, table: Table): Promise<LiveFile[]> => {
  const files = await tableFiles(lake, table);
  const obstacle = obstacleIn(table, files);
  if (!obstacle) return files;
  const name = formatTableName(table.name);
  throw new ExpectedError(
    `${name} has ${obstacle}, which an engine without Iceberg would read incorrectly; compact it first with \`lastro table compact ${name}\``,
    1,
  );
};

/**
 * @throws ExpectedError if the table has Hive manifests and they could not represent this snapshot after a
 * rollback
 */
export const requireHiveCanFollow = async (lake: Lake, table: Table, snapshotId: string): Promise<void> => {
  if (!hasHiveManifests(table)) return;
  const metadata = { ...table.metadata, 'current-snapshot-id': snapshotId };
  const obstacle = obstacleIn(table, await tableFiles(lake, { ...table, metadata }));
  if (!obstacle) return;
  const name = formatTableName(table.name);
  throw new ExpectedError(
    `after the rollback ${name} would have ${obstacle}, so its Hive manifests would keep showing the present rows; nothing was changed. ` +
      `Run \`lastro table hive ${name} --off\`, roll back, compact the table, and run \`lastro table hive ${name}\``,
    1,
  );
};

const partitionPath = (columns: readonly PartitionColumn[], values: readonly PartitionValue[]): string =>
  columns
    .map((column, at) => {
      const value = values[at] ?? null;
      const text =
        value === null ? '__HIVE_DEFAULT_PARTITION__' : encodeURIComponent(partitionText(column, value));
      return `${column.name}=${text}/`;
    })
    .join('');

const textOf = async (lake: Lake, key: string): Promise<string | undefined> => {
  try {
    return (await (await lake.store.get(key)).bytes()).toString();
  } catch (error) {
    if (error instanceof Error && error.name === 'ObjectNotFoundError') return undefined;
    throw error;
  }
};

/** Enables or disables a table's Hive manifests. Disabling deletes the existing ones. */
export const setHiveManifests = async (lake: Lake, table: Table, on: boolean): Promise<Table> => {
  const name = formatTableName(table.name);
  if (on) await listableFiles(lake, table);
  const changed =
    hasHiveManifests(table) === on
      ? table
      : await setProperties(lake, name, { [hiveProperty]: on ? 'true' : null });
  if (on) await writeHiveManifests(lake, changed);
  else for await (const { key } of lake.store.list(hivePrefix(table))) await lake.store.remove(key);
  return changed;
};

const recheckAfterMs = 3_600_000;

/**
 * Returns a function that brings tables' Hive manifests up to date with the catalog. A table already done is
 * skipped until it changes or an hour has passed. The hourly check repairs stale manifests left by a process
 * that was killed after writing them but before checking that the table had not changed meanwhile.
 */
export const openHivePublisher = (lake: Lake): ((tables: readonly TableName[]) => Promise<void>) => {
  const shown = new Map<string, { location: string; at: number }>();
  const publish = async (table: TableName): Promise<void> => {
    const name = formatTableName(table);
    const known = shown.get(name);
    const now = lake.clock().getTime();
    const isRecent = known && now - known.at < recheckAfterMs;
    if (isRecent && known.location === (await lake.catalog.load(table))?.metadataLocation) return;
    shown.delete(name);
    const location = await refreshHiveManifests(lake, name);
    if (location !== undefined) shown.set(name, { location, at: now });
  };
  return (tables) => forEachTable(tables, publish);
};

const maxAttempts = 10;

/**
 * Writes a table's Hive manifests, if enabled, and retries if the table changed meanwhile, so concurrent
 * writers never leave stale manifests. Returns the last metadata location seen, or undefined if the table
 * does not exist.
 */
const refreshHiveManifests = async (lake: Lake, name: string): Promise<string | undefined> => {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const table = await findReadableTable(lake, name);
    if (!table) return undefined;
    if (!hasHiveManifests(table)) return table.metadataLocation;
    await writeHiveManifests(lake, table);
    if ((await lake.catalog.load(table.name))?.metadataLocation === table.metadataLocation) {
      return table.metadataLocation;
    }
  }
  throw new Error(
    `${name} kept changing while its Hive manifests were written; they may be slightly out of date`,
  );
};

/** Returns the DDL that creates the Hive table in Athena, Hive or Spark. */
export const hiveStatements = (lake: Lake, table: Table): string => {
  const columns = partitionColumns(defaultSpec(table.metadata), table.metadata.schemas);
  const isPartition = new Set(columns.map(({ name }) => name));
  const quote = (name: string): string => `\`${name}\``;
  const fields = currentSchema(table.metadata)
    .fields.filter(({ name }) => !isPartition.has(name))
    .map(({ name, type }) => `  ${quote(name)} ${hiveType(type)}`);
  const partitions = columns.map(
    ({ name, type, transform }) =>
      `${quote(name)} ${['month', 'year', 'hour'].includes(transform) ? 'string' : hiveType(type)}`,
  );
  const name = `${quote(table.name.namespace)}.${quote(`${table.name.name}_hive`)}`;
  return `CREATE EXTERNAL TABLE ${name} (
${fields.join(',\n')}
)${partitions.length > 0 ? `\nPARTITIONED BY (${partitions.join(', ')})` : ''}
ROW FORMAT SERDE 'org.apache.hadoop.hive.ql.io.parquet.serde.ParquetHiveSerDe'
STORED AS INPUTFORMAT 'org.apache.hadoop.hive.ql.io.SymlinkTextInputFormat'
OUTPUTFORMAT 'org.apache.hadoop.hive.ql.io.HiveIgnoreKeyTextOutputFormat'
LOCATION '${hiveLocation(lake, table)}';
MSCK REPAIR TABLE ${name};
`;
};
