import { currentSchema, snapshotById } from '../metadata.ts';
import type { Table } from '../table.ts';
import type { SchemaChange } from './evolution.ts';

/**
 * Returns the schema change needed to roll back to an earlier snapshot, whose files use that snapshot's field
 * ids. A column replaced since then gets its old field back, and added columns stay. If the option `dropped`
 * is set and a column has since been dropped or renamed, the table gets exactly the snapshot's columns,
 * because names no longer show which field replaced which.
 */
export const restoredColumns = (
  { metadata }: Table,
  snapshotId: string,
  { dropped }: { dropped: boolean },
): SchemaChange[] => {
  const schemaId = snapshotById(metadata, snapshotId)['schema-id'];
  const current = currentSchema(metadata);
  const earlier = metadata.schemas.find((schema) => schema['schema-id'] === schemaId)?.fields ?? [];
  const keepsName = ({ id, name }: (typeof earlier)[number]): boolean =>
    (current.fields.find((field) => field.id === id) ?? current.fields.find((field) => field.name === name))
      ?.name === name;
  if (dropped && !earlier.every(keepsName)) return [{ restore: { ...current, fields: earlier } }];
  const lost = earlier.filter(({ id }) => !current.fields.some((field) => field.id === id));
  const fields = current.fields.map((field) => lost.find(({ name }) => name === field.name) ?? field);
  return fields.some((field) => lost.includes(field)) ? [{ restore: { ...current, fields } }] : [];
};
