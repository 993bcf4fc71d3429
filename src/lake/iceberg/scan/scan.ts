import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { sumOf } from '../../../shared/sum.ts';
import { indexDeletes, positionFields } from '../deletes.ts';
import { liveFiles } from '../live-files.ts';
import type { LiveFile } from '../manifests/data-file.ts';
import { specColumns } from '../manifests/manifests.ts';
import {
  currentSchema,
  currentSnapshot,
  type Snapshot,
  schemaById,
  snapshotAt,
  snapshotById,
  type TableMetadata,
} from '../metadata.ts';
import { tableAt } from '../refs.ts';
import { duckType } from '../schema/duckdb-types.ts';
import { childrenOf, type Field, fieldsById, type Schema } from '../schema/schema.ts';
import type { Lake, Table } from '../table.ts';
import { bindPredicate, type Predicate } from './predicate.ts';
import { fileMayMatch, manifestMayMatch } from './pruning.ts';

export type ScanOptions = {
  /** Time travel: this snapshot, or the one that was current at `at`, with its schema. Default: the current state. */
  readonly snapshotId?: string;
  readonly at?: Date;
  /** Reads the newest snapshot of this branch or tag, with that snapshot's schema. */
  readonly ref?: string;
  /**
   * Prunes files that cannot contain a matching row. Rows are NOT filtered, so keep the condition in the SQL.
   */
  readonly filter?: Predicate;
};

export type ScanFile = {
  readonly file: LiveFile;
  /** Delete files that apply to this file. */
  readonly deletes: readonly LiveFile[];
};

export type ScanPlan = {
  readonly table: Table;
  readonly snapshotId: string | null;
  readonly schema: Schema;
  readonly files: readonly ScanFile[];
  /**
   * Totals over all data files in the manifests that were read, including the files that the filter then
   * skips.
   */
  readonly total: { readonly files: number; readonly bytes: number; readonly records: number };
};

/**
 * Selects the files of a snapshot that may match the filter, with the deletes that apply to each.
 * @throws Error if the table could be read incorrectly: non-Parquet files, deletion vectors, or struct
 * members that were renamed or re-created (DuckDB maps struct members by name)
 */
export const planFiles = async (
  lake: Pick<Lake, 'store'>,
  given: Table,
  options: ScanOptions = {},
): Promise<ScanPlan> => {
  const table = tableAt(given, options.ref);
  const { metadata } = table;
  const snapshot = chosenSnapshot(metadata, options);
  const isTravel = options.snapshotId !== undefined || options.at !== undefined;
  const schema =
    isTravel && snapshot?.['schema-id'] !== undefined
      ? schemaById(metadata, snapshot['schema-id'])
      : currentSchema(metadata);
  requireStableMembers(metadata, schema);
  const conditions = bindPredicate(schema, options.filter ?? []);
  const live = await liveFiles(
    lake.store,
    metadata,
    snapshot,
    (manifest) =>
      manifest.content === 'deletes' ||
      manifestMayMatch(manifest, specColumns(metadata, manifest.specId), conditions),
  );
  for (const file of live) requireReadable(file);
  const data = live.filter((file) => file.content === 'data');
  const deletesOf = indexDeletes(
    metadata,
    live.filter((file) => file.content !== 'data'),
  );
  return {
    table,
    snapshotId: snapshot?.['snapshot-id'] ?? null,
    schema,
    files: data
      .filter((file) => fileMayMatch(file, specColumns(metadata, file.specId), conditions))
      .map((file) => ({ file, deletes: deletesOf(file) })),
    total: {
      files: data.length,
      bytes: sumOf(data, (file) => file.bytes),
      records: sumOf(data, (file) => file.records),
    },
  };
};

/** Prunes a plan with a further filter, without reading its manifests again. */
export const narrowPlan = (plan: ScanPlan, filter: Predicate): ScanPlan => {
  const conditions = bindPredicate(plan.schema, filter);
  const files = plan.files.filter(({ file }) =>
    fileMayMatch(file, specColumns(plan.table.metadata, file.specId), conditions),
  );
  return { ...plan, files };
};

const chosenSnapshot = (metadata: TableMetadata, options: ScanOptions): Snapshot | null => {
  if (options.snapshotId !== undefined && options.at !== undefined) {
    throw new Error('specify either a snapshot or a timestamp, not both');
  }
  if (options.snapshotId !== undefined) return snapshotById(metadata, options.snapshotId);
  if (options.at !== undefined) return snapshotAt(metadata, options.at);
  return currentSnapshot(metadata);
};

const requireReadable = (file: LiveFile): void => {
  if (file.format !== 'PARQUET') {
    const what =
      file.format === 'PUFFIN' ? 'a deletion vector (format version 3)' : `in ${file.format} format`;
    throw new Error(
      `${file.path} is ${what}; only Parquet files are supported. Rewrite the table's files with the engine that wrote it`,
    );
  }
};

const requireStableMembers = (metadata: TableMetadata, schema: Schema): void => {
  const current = fieldsById(schema);
  const members = [...current.values()].filter((field) => field.path.length > 1);
  if (members.length === 0) return;
  const placeOf = (path: readonly string[], top: number): string => JSON.stringify([top, ...path.slice(1)]);
  const topId = (of: Schema, path: readonly string[]): number =>
    of.fields.find((field) => field.name === path[0])?.id ?? -1;
  const ids = new Map(members.map((field) => [placeOf(field.path, topId(schema, field.path)), field.id]));
  for (const old of metadata.schemas) {
    for (const [id, field] of fieldsById(old)) {
      if (field.path.length === 1) continue;
      const place = placeOf(field.path, topId(old, field.path));
      const now = current.get(id);
      const moved = now && placeOf(now.path, topId(schema, now.path)) !== place;
      const reused = ids.has(place) && ids.get(place) !== id;
      if (moved || reused) {
        throw new Error(
          `${field.path.join('.')} was renamed, or dropped and re-created, inside a struct (schema ${old['schema-id']}); old files would be read incorrectly. Rewrite the table's files with the engine that changed it`,
        );
      }
    }
  }
};

/** Location of a file (data or delete) → path that DuckDB on this machine can open. See file-cache.ts. */
export type LocalPath = (location: string) => string;

/** Returns the data and delete files that must be available locally before `scanSql`. */
export const scanLocations = (plan: ScanPlan): string[] => [
  ...new Set(plan.files.flatMap(({ file, deletes }) => [file.path, ...deletes.map((del) => del.path)])),
];

/** With `positions`, a scan also gives each row's file (its index in `plan.files`) and its position in that file. */
export const fileColumn = '__lastro_file';
export const rowColumn = '__lastro_row';

export type ScanSqlOptions = {
  readonly positions?: boolean;
  /** The `fileColumn` of the plan's first file, if the plan is part of a larger one. */
  readonly firstFile?: number;
};

/**
 * Returns the plan's rows as a subquery, `(SELECT …)`, with columns resolved by field id and deletes applied.
 * A plan without files gives an empty relation with the same columns.
 */
export const scanSql = (
  plan: ScanPlan,
  localPath: LocalPath,
  { positions = false, firstFile = 0 }: ScanSqlOptions = {},
): string => {
  // Files are read together unless they have equality deletes, which differ from file to file.
  const groups = Map.groupBy(
    plan.files.map((each, at) => ({ ...each, at: firstFile + at })),
    ({ deletes, at }) =>
      deletes.some(({ content }) => content === 'equality-deletes') ? at : deletes.length > 0,
  );
  const parts = [...groups.values()].map((files) => filesSql(plan, files, localPath, positions));
  if (parts.length > 0) return `(${parts.join(' UNION ALL ')})`;
  const nulls = plan.schema.fields.map(
    (field) => `CAST(NULL AS ${duckType(field.type)}) AS ${quoteName(field.name)}`,
  );
  return `(SELECT ${nulls.join(', ')}${positions ? `, 0 AS ${fileColumn}, 0::BIGINT AS ${rowColumn}` : ''} WHERE false)`;
};

/**
 * Returns the name under which a column is read from data files. When it numbers rows, DuckDB's Parquet
 * reader reserves `filename` and `file_row_number`, so columns with those names get an alias. Otherwise
 * DuckDB would test a condition on `filename` against the file paths, and skip every file.
 */
const readName = ({ id, name }: Field): string =>
  /^(filename|file_row_number)$/i.test(name) ? `__lastro_column_${id}` : name;

const selectedColumns = (plan: ScanPlan): string =>
  plan.schema.fields
    .map((field) => {
      const [stored, shown] = [quoteName(readName(field)), quoteName(field.name)];
      return stored === shown ? shown : `${stored} AS ${shown}`;
    })
    .join(', ');

/** `read_parquet` of local files, with columns found by field id. */
export const readSql = (paths: readonly string[], fields: readonly Field[], options = ''): string => {
  const entries = fields.map(
    (field) =>
      `${field.id}: {name: ${quoteText(field.name)}, type: ${quoteText(duckType(field.type))}, default_value: NULL}`,
  );
  return `read_parquet([${paths.map(quoteText).join(', ')}], schema = MAP {${entries.join(', ')}}${options})`;
};

/**
 * Returns a condition that fails the query if a file has no field ids, since DuckDB would read it as all
 * nulls. Such files exist only in tables with a name mapping (`add_files` of Spark and PyIceberg), so other
 * tables skip this footer check.
 */
const idGuard = (plan: ScanPlan, paths: readonly string[]): string[] => {
  if (plan.table.metadata.properties['schema.name-mapping.default'] === undefined) return [];
  const list = paths.map(quoteText).join(', ');
  const message = quoteText(
    'a file of this table has no field ids (it was added by name); rewrite the files with the engine that added it: ',
  );
  return [
    `(SELECT CASE WHEN count(*) = 0 THEN true ELSE error(${message} || min(file_name)) END FROM (SELECT file_name FROM parquet_schema([${list}]) GROUP BY file_name HAVING count(field_id) = 0))`,
  ];
};

/**
 * Returns the `file_row_number` option of `read_parquet`, or nothing if the table ever had a column of that
 * name: DuckDB refuses the option for such files, and offers a virtual column instead.
 */
const rowNumberOption = ({ table }: ScanPlan): string =>
  table.metadata.schemas.some(({ fields }) => fields.some(({ name }) => /^file_row_number$/i.test(name)))
    ? ''
    : ', file_row_number = true';

type NumberedFile = ScanFile & { readonly at: number };

const filesSql = (
  plan: ScanPlan,
  files: readonly NumberedFile[],
  localPath: LocalPath,
  positions: boolean,
): string => {
  const paths = files.map(({ file }) => localPath(file.path));
  const deletes = [...new Set(files.flatMap((each) => each.deletes))];
  const equalities = deletes.filter((del) => del.content === 'equality-deletes');
  const keys = new Map(
    equalities.flatMap((del) => (del.equalityIds ?? []).map((id) => [id, equalityField(plan, id)])),
  );
  // Equality-delete columns that were dropped from the schema are read as extra columns with internal names.
  const hidden = [...keys.values()].filter((key) => !plan.schema.fields.some((field) => field.id === key.id));
  const conditions = idGuard(plan, paths);
  const byPosition = deletes
    .filter((del) => del.content === 'position-deletes')
    .map((del) => localPath(del.path));
  const locations = files.map(({ file }, n) => `(${quoteText(file.path)}, ${quoteText(paths[n] ?? '')})`);
  // An ANTI JOIN, because with a join inside NOT EXISTS, DuckDB would first copy all rows of the data files.
  const withoutDeleted =
    byPosition.length === 0
      ? ''
      : ` ANTI JOIN (SELECT path, pos FROM ${readSql(byPosition, positionFields)} JOIN (VALUES ${locations.join(', ')}) l (file_path, path) USING (file_path)) p
          ON p.pos = d.file_row_number AND p.path = d.__lastro_path`;
  for (const del of equalities) {
    const own = (del.equalityIds ?? []).map((id) => equalityField(plan, id));
    if (own.length === 0)
      throw new Error(
        `${del.path} is an equality delete file without equality columns; its manifest is corrupt`,
      );
    const same = own.map(
      (key) => `e.${quoteName(key.name)} IS NOT DISTINCT FROM d.${quoteName(readName(key))}`,
    );
    conditions.push(
      `NOT EXISTS (SELECT 1 FROM ${readSql([localPath(del.path)], own)} e WHERE ${same.join(' AND ')})`,
    );
  }
  const numbered =
    positions || byPosition.length > 0 ? `, filename = '__lastro_path'${rowNumberOption(plan)}` : '';
  const place = positions
    ? `, [${files.map(({ at }) => at).join(', ')}][list_position([${paths.map(quoteText).join(', ')}], __lastro_path)] AS ${fileColumn}, d.file_row_number AS ${rowColumn}`
    : '';
  const where = conditions.length > 0 ? ` WHERE ${conditions.join(' AND ')}` : '';
  const fields = [...plan.schema.fields, ...hidden].map((field) => ({ ...field, name: readName(field) }));
  const rows = readSql(paths, fields, numbered);
  return `SELECT ${selectedColumns(plan)}${place} FROM ${rows} d${withoutDeleted}${where}`;
};

const equalityField = (plan: ScanPlan, id: number): Field => {
  const current = plan.schema.fields.find((field) => field.id === id);
  if (current) return current;
  for (const schema of plan.table.metadata.schemas.toReversed()) {
    const field = schema.fields.find((candidate) => candidate.id === id);
    if (field && childrenOf(field.type).length === 0) return { ...field, name: `__lastro_key_${id}` };
  }
  throw new Error(
    `rows of ${plan.table.metadata.location} have equality deletes on column id ${id}, which is nested or unknown; this is not supported`,
  );
};
