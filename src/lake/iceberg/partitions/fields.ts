import { currentSchema, defaultSpec } from '../metadata.ts';
import type { Table } from '../table.ts';

/** The partitioning of a table's new files, by column name. */
export const partitionFields = ({ metadata }: Table): { column: string; transform: string }[] => {
  const { fields } = currentSchema(metadata);
  return defaultSpec(metadata).fields.map((field) => ({
    column: fields.find(({ id }) => id === field['source-id'])?.name ?? '',
    transform: field.transform,
  }));
};
