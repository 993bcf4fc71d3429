import { ExpectedError } from '../../../platform/errors.ts';
import { currentSchema, defaultSortOrder, type TableMetadata } from '../metadata.ts';
import { assignIds, type Column, decimalOf, type Field, type Type } from './schema.ts';

const typeText = (type: Type | Column['type']): string => JSON.stringify(type).replaceAll(' ', '');

export const isSameType = (a: Type | Column['type'], b: Type | Column['type']): boolean =>
  typeText(a) === typeText(b);

/**
 * Whether Iceberg can read values of type `from` as type `to`, which must be the same type or a wider one.
 */
export const isReadableAs = (from: Type, to: Type | Column['type']): boolean => {
  const [old, next] = [decimalOf(from), typeof to === 'string' ? decimalOf(to) : null];
  if (old && next) return old.scale === next.scale && next.precision >= old.precision;
  return isSameType(from, to) || (from === 'int' && to === 'long') || (from === 'float' && to === 'double');
};

/**
 * Returns schema fields for exactly these columns, in order. A column gets a new field id if its old values
 * cannot be read as the new type.
 */
export const fieldsFor = (
  fields: readonly Field[],
  columns: readonly Column[],
  nextId: () => number,
): Field[] =>
  columns.flatMap((column) => {
    const field = fields.find(({ name }) => name === column.name);
    if (!field || !isReadableAs(field.type, column.type))
      return assignIds([{ ...column, required: false }], nextId);
    const type =
      typeof column.type === 'string' && !isSameType(field.type, column.type) ? column.type : field.type;
    return { ...field, type, ...('doc' in column && { doc: column.doc }) };
  });

/**
 * Returns the sort order for a schema with replaced fields, matching old and new fields by name.
 * @throws ExpectedError if a partition field would lose its source column, which other engines need to read
 * the table's manifests
 */
export const layoutFor = (
  metadata: TableMetadata,
  fields: readonly Field[],
): Pick<TableMetadata, 'sort-orders' | 'default-sort-order-id'> | undefined => {
  const lost = currentSchema(metadata).fields.filter(({ id }) => !fields.some((field) => field.id === id));
  const partitioned = lost.find((field) => isPartitionSource(metadata, field));
  if (partitioned) {
    throw new ExpectedError(
      `column ${partitioned.name} cannot be removed or change its type, because the table is or was partitioned by it; keep it, or use a new table name`,
      1,
    );
  }
  const order = defaultSortOrder(metadata);
  if (!order.fields.some((sort) => lost.some(({ id }) => id === sort['source-id']))) return undefined;
  const sorts = order.fields.flatMap((sort) => {
    const name = lost.find(({ id }) => id === sort['source-id'])?.name;
    const id = name === undefined ? sort['source-id'] : fields.find((field) => field.name === name)?.id;
    return id === undefined ? [] : [{ ...sort, 'source-id': id }];
  });
  // Iceberg reserves sort order id 0 for "unsorted".
  const id =
    sorts.length === 0 ? 0 : Math.max(...metadata['sort-orders'].map((each) => each['order-id'])) + 1;
  const others = metadata['sort-orders'].filter((each) => each['order-id'] !== id);
  return { 'sort-orders': [...others, { 'order-id': id, fields: sorts }], 'default-sort-order-id': id };
};

/** Whether the table is or ever was partitioned by this column. */
export const isPartitionSource = (metadata: TableMetadata, { id }: Field): boolean =>
  metadata['partition-specs'].some((spec) => spec.fields.some((field) => field['source-id'] === id));
