import type { LakeEngine } from '../engines/engine.ts';
import type { Catalog } from '../iceberg/catalog.ts';
import type { ColumnType, Type } from '../iceberg/schema/schema.ts';

/** Trino or Athena as the writer of the lake's data files (`TRANSFORM_ENGINE`). Lastro still commits them. */
export type Cluster = {
  readonly name: 'trino' | 'athena';
  /**
   * Returns a client for the cluster. Unlike the read-only engine used for users' queries, it accepts INSERT
   * and MERGE.
   */
  readonly engine: () => Promise<Pick<LakeEngine, 'query'>>;
  /** The catalog in which the engine looks up a job's temporary work tables. */
  readonly catalog: Catalog;
  /** Makes the latest commits of these tables visible to the engine, if it reads a mirror of the catalog. */
  readonly publish: (tables: readonly string[]) => Promise<void>;
};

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
