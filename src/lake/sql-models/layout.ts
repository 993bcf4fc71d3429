/** Keeps a SQL model's table partitioned and sorted as the model declares. */
import type { Notice } from '../../shared/notice.ts';
import { hasHiveManifests } from '../catalog/hive-manifests.ts';
import { currentSchema, defaultSortOrder, defaultSpec } from '../iceberg/metadata.ts';
import type { Layout, SchemaChange } from '../iceberg/schema/evolution.ts';
import type { Column } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { changedColumns } from './columns.ts';
import { manifestsMovedNotice } from './notices.ts';
import { isPartitioned } from './partitions.ts';

export const declaredLayout = ({ incremental, key }: SqlModel): Layout => ({
  partitionBy: incremental ? [{ column: incremental.column, transform: 'identity' }] : [],
  sortBy: key.map((column) => ({ column })),
});

const hasOtherPartitions = (model: SqlModel, table: Table): boolean =>
  model.incremental ? !isPartitioned(model, table) : defaultSpec(table.metadata).fields.length > 0;

/**
 * Whether a table must be rewritten in another layout. What an earlier release left of a removed partitioning or key
 * stays until the model is edited or rebuilt.
 */
export const needsNewLayout = (model: SqlModel, table: Table): boolean => {
  if (!isPartitioned(model, table)) {
    return true;
  }
  if (!model.isRedefined) {
    return false;
  }

  const { metadata } = table;
  const { fields } = currentSchema(metadata);
  const sortedBy = defaultSortOrder(metadata).fields.map(
    (sort) => fields.find(({ id }) => id === sort['source-id'])?.name,
  );
  return hasOtherPartitions(model, table) || sortedBy.join() !== model.key.join();
};

/** Returns the change that gives a table these columns and the model's layout. Commit it with a rewrite of all rows. */
export const changedShape = (model: SqlModel, columns: readonly Column[], table: Table): SchemaChange[] =>
  changedColumns(columns, table).length > 0 || needsNewLayout(model, table)
    ? [{ columns, layout: declaredLayout(model) }]
    : [];

/** Returns the notice for a table whose Hive manifests move when it gets the model's layout. */
export const movedManifestsNotice = (model: SqlModel, table: Table): Notice | undefined =>
  hasHiveManifests(table) && hasOtherPartitions(model, table)
    ? manifestsMovedNotice({ table: model.table })
    : undefined;
