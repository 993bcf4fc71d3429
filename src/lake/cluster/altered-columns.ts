import type { ColumnType, Type } from '../iceberg/schema/schema.ts';

type TypedColumn = { readonly name: string; readonly type: Type | ColumnType };

const leafTypes = (type: TypedColumn['type']): string[] => {
  if (typeof type === 'string') return [type];
  if ('list' in type) return leafTypes(type.list);
  if ('map' in type) return type.map.flatMap(leafTypes);
  if ('element' in type) return leafTypes(type.element);
  if ('key' in type) return [type.key, type.value].flatMap(leafTypes);
  return ('struct' in type ? type.struct : type.fields).flatMap((field) => leafTypes(field.type));
};

/**
 * The names of the columns whose values an engine may change or refuse. Athena keeps only the milliseconds of Iceberg's
 * timestamps, in reads and writes, and supports neither `time`, `uuid` nor `fixed` (its guide, "Query Apache Iceberg tables").
 */
export const alteredColumns = (engine: string, columns: readonly TypedColumn[]): string[] =>
  columns
    .filter(
      ({ type }) => engine === 'athena' && leafTypes(type).some((leaf) => /^(time|uuid|fixed)/.test(leaf)),
    )
    .map(({ name }) => name);
