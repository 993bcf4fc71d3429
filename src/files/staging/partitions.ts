// Hive's layout, which Spark, Glue, Athena and PyArrow write: a file's partition columns are its `name=value` folders.

import { dirname } from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { columnName } from '../../platform/columns/names.ts';

const nullValue = '__HIVE_DEFAULT_PARTITION__';

export const isPartitionFolder = (name: string): boolean => /^[^=]+=[^=]*$/.test(name);

export const partitionFolders = (path: string): string[] =>
  dirname(path).split(/[\\/]/).filter(isPartitionFolder);

/** The values in a file's partition folders, by column name. */
export const partitionsOf = (path: string): Map<string, string | null> => {
  const partitions = new Map<string, string | null>();

  for (const folder of partitionFolders(path)) {
    const [title = '', value = ''] = folder.split('=').map((part) => percentDecoded(part));
    const name = columnName(title);
    if (name !== '') partitions.set(name, value === nullValue ? null : value);
  }
  return partitions;
};
