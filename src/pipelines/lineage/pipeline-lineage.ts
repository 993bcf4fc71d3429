import type { DuckDBConnection } from '@duckdb/node-api';
import { QueryError, subquery } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { sourceFields, sourceSlice } from '../definition/column-rules.ts';
import type { Pipeline, SilverColumn } from '../definition/declaration.ts';
import { orderGold } from '../gold/gold.ts';
import { trackColumns } from '../schema/silver-tables.ts';
import type { InfluencingColumn, Origin } from '../sql-lineage/origins.ts';
import { type ColumnsOf, recordsLineage, sqlLineage } from '../sql-lineage/sql-lineage.ts';

export type Layer = 'source' | 'bronze' | 'silver' | 'gold';

export type LineageField = {
  readonly name: string;
  readonly type?: string;
  readonly doc?: string;
  readonly origins: readonly Origin[];
};

/** A table or source API, with the origins of each column. An origin's `table` is a dataset name. */
export type Dataset = {
  readonly name: string;
  readonly layer: Layer;
  /** The pipeline that produces the dataset, or else `transform` or `consolidate`. `sql` is its query, if it has one. */
  readonly pipeline: string;
  readonly sql?: string;
  /** For a source: its URL template, or its name if it is not HTTP. */
  readonly address?: string;
  /** Names of the input datasets. */
  readonly reads: readonly string[];
  readonly fields: readonly LineageField[];
  readonly influences: readonly InfluencingColumn[];
  /** Column references whose origin could not be determined. */
  readonly unresolved: readonly string[];
};

const source = ({ name, source: from }: Pipeline, fields: readonly LineageField[]): Dataset => ({
  name: `source.${name}`,
  layer: 'source',
  pipeline: name,
  address: from.kind === 'http' ? `${from.base.default}${from.path}` : from.name,
  reads: [],
  fields,
  influences: [],
  unresolved: [],
});

const identity = (table: string, column: string): Origin => ({ table, column, derivation: 'IDENTITY' });

/** A declared silver column, and the response or request field that it reads. */
type Contracted = { readonly column: string; readonly field: string; readonly declared: SilverColumn };

const contracted = ({ silver }: Pipeline): Contracted[] =>
  Object.entries(silver.columns).flatMap(([column, declared]) => {
    const { from } = declared;
    const slice = sourceSlice(declared);
    if (slice !== undefined) return { column, declared, field: `fatia.${slice}` };
    if (typeof from === 'object' && 'request' in from)
      return { column, declared, field: `pedido_${from.request === 'from' ? 'de' : 'ate'}` };

    return sourceFields(silver, column).map((field) => ({ column, declared, field }));
  });

/** Whether a field comes from the request instead of the response. */
const isOfRequest = (field: string): boolean => field.startsWith('fatia.') || field.startsWith('pedido_');

/** Returns the name of a pipeline's bronze table. A stream's events are in the stream's own table. */
const bronzeName = ({ name, source: from }: Pipeline): string =>
  `bronze.${from.kind === 'stream' ? from.name : name}`;
const bronzeField = ({ source: { kind } }: Pipeline, field: string): string =>
  isOfRequest(field) || kind === 'stream' ? field : `corpo.${field}`;

/** Whether silver converts the value. Only a plain string column copies it unchanged. */
const isConverted = ({ type, format, decimal }: SilverColumn): boolean =>
  type !== 'string' || format !== undefined || decimal !== undefined;

const bronze = (pipeline: Pipeline, columns: readonly Contracted[]): Dataset => ({
  name: bronzeName(pipeline),
  layer: 'bronze',
  pipeline: pipeline.name,
  reads: [`source.${pipeline.name}`],
  fields: unique(columns.map(({ field }) => field)).map((field) => ({
    name: bronzeField(pipeline, field),
    origins: isOfRequest(field) ? [] : [identity(`source.${pipeline.name}`, field)],
  })),
  influences: [],
  unresolved: [],
});

const unique = (values: readonly string[]): string[] => [...new Set(values)];

const silver = async (
  connection: DuckDBConnection,
  pipeline: Pipeline,
  columns: readonly Contracted[],
): Promise<Dataset> => {
  const from = bronzeName(pipeline);
  const byColumn = Map.groupBy(columns, ({ column }) => column);
  const originsOf = (column: string): Origin[] =>
    (byColumn.get(column) ?? []).map(({ field, declared }) => ({
      table: from,
      column: bronzeField(pipeline, field),
      derivation: isConverted(declared) ? 'TRANSFORMATION' : 'IDENTITY',
    }));
  const { sql } = pipeline.silver;
  const read = sql === undefined ? undefined : await recordsLineage(connection, sql, [...byColumn.keys()]);
  const follow = ({ column, derivation }: Origin): Origin[] =>
    originsOf(column).map((origin) => (derivation === 'IDENTITY' ? origin : { ...origin, derivation }));
  const fields = read
    ? read.columns
        .filter(({ name }) => name !== '_registro')
        .map(({ name, origins }) => ({ name, origins: origins.flatMap(follow) }))
    : [...byColumn.keys()].map((name) => ({ name, origins: originsOf(name) }));
  return {
    name: `silver.${pipeline.name}`,
    layer: 'silver',
    pipeline: pipeline.name,
    sql,
    reads: [from],
    fields: fields.map((field) => {
      const declared = pipeline.silver.columns[field.name];
      return { ...field, type: declared?.type, doc: declared?.doc };
    }),
    influences: (read?.influences ?? []).flatMap((each) =>
      originsOf(each.column).map(({ table, column }) => ({ ...each, table, column })),
    ),
    unresolved: read?.unresolved ?? [],
  };
};

/** A gold table, a domain or a SQL file. */
export type DerivedTable = {
  readonly table: string;
  readonly sql: string;
  readonly fault?: string | undefined;
  /** For a gold table: its pipeline. */
  readonly pipeline?: string | undefined;
  /** For a domain: its consolidation. */
  readonly events?: { readonly table: string; readonly source: string } | undefined;
};

const eventColumns =
  'source object_key position topic kafka_partition kafka_offset ingested_at run_id document'.split(' ');

const withEvents = ({ sql, events }: DerivedTable): string => {
  if (!events) return sql;

  const table = events.table.split('.').map(quoteName).join('.');
  const rows = `SELECT *, ingested_at::DATE AS day, document AS payload, 0 AS element FROM ${table}`;
  return `WITH events AS (${rows}) SELECT * FROM ${subquery(sql)}`;
};

const derivedDataset = async (
  connection: DuckDBConnection,
  derived: DerivedTable,
  columnsOf: ColumnsOf,
  eventTables: readonly string[],
): Promise<Dataset> => {
  const read = await sqlLineage(connection, withEvents(derived), columnsOf, eventTables).catch(
    (error: unknown) => {
      if (!(error instanceof QueryError)) throw error;
      return { tables: [], columns: [], influences: [], unresolved: [`* (${error.message})`] };
    },
  );

  return {
    name: derived.table,
    layer: 'gold',
    pipeline: derived.pipeline ?? (derived.events ? 'consolidate' : 'transform'),
    sql: derived.sql,
    reads: read.tables,
    fields: read.columns,
    influences: read.influences,
    unresolved: read.unresolved,
  };
};

/** Returns a consolidation's source and its table of events, with the fields that `readers` use. */
const eventDatasets = (table: string, address: string, readers: readonly Dataset[]): Dataset[] => {
  const used = readers.flatMap((each) => [
    ...each.fields.flatMap(({ origins }) => origins),
    ...each.influences,
  ]);
  const columns = unique(used.filter((origin) => origin.table === table).map(({ column }) => column));

  const name = `source.${table}`;
  const fields = columns.map((column) => ({
    name: column,
    origins: column.startsWith('document') ? [identity(name, column.slice('document.'.length) || '*')] : [],
  }));
  const inSource = fields.flatMap(({ origins }) =>
    origins.map(({ column }) => ({ name: column, origins: [] })),
  );

  const common = { pipeline: 'consolidate', influences: [], unresolved: [] };
  return [
    { ...common, name, layer: 'source', address, reads: [], fields: inSource },
    { ...common, name: table, layer: 'bronze', reads: [name], fields },
  ];
};

const goldTables = async (
  connection: DuckDBConnection,
  pipelines: readonly Pipeline[],
): Promise<DerivedTable[]> =>
  (await orderGold(connection, pipelines)).map(({ table, transform, pipeline, fault }) => ({
    table,
    sql: transform?.model.sql ?? '',
    pipeline,
    fault,
  }));

/**
 * Returns all datasets of the pipelines with their column lineage, in dependency order. It uses only the
 * declarations and the SQL, so nothing runs and no table needs to exist. Gold tables that cannot be built are
 * omitted.
 * @param derived the derived tables in dependency order; by default, only the pipelines' gold tables
 * @throws QueryError if a silver query cannot be parsed
 */
export const pipelineLineage = async (
  connection: DuckDBConnection,
  pipelines: readonly Pipeline[],
  derived?: readonly DerivedTable[],
): Promise<Dataset[]> => {
  const datasets: Dataset[] = [];
  const columns = new Map<string, string[]>();
  const add = (dataset: Dataset, more: readonly string[] = []): void => {
    datasets.push(dataset);
    columns.set(dataset.name, [...dataset.fields.map(({ name }) => name), ...more]);
  };
  for (const pipeline of pipelines) {
    const own = contracted(pipeline);
    const fields = unique(own.map(({ field }) => field)).filter((field) => !isOfRequest(field));
    add(
      source(
        pipeline,
        fields.map((name) => ({ name, origins: [] })),
      ),
    );
    add(bronze(pipeline, own));
    add(
      await silver(connection, pipeline, own),
      trackColumns.map(({ name }) => name),
    );
    columns.set(`silver.${pipeline.name}_historico`, [
      ...(columns.get(`silver.${pipeline.name}`) ?? []),
      'valido_ate',
      'motivo',
    ]);
  }

  const tables = (derived ?? (await goldTables(connection, pipelines))).filter(
    ({ fault }) => fault === undefined,
  );
  const sources = new Map(
    tables.flatMap(({ events }) => (events ? [[events.table, events.source] as const] : [])),
  );
  for (const table of sources.keys()) columns.set(table, eventColumns);

  for (const table of tables) {
    const dataset = await derivedDataset(connection, table, (name) => columns.get(name), [...sources.keys()]);
    add(dataset);
    // After `SELECT *` from a loaded table, any name may be one of its columns.
    if (dataset.unresolved.some((name) => name.includes('*'))) columns.delete(dataset.name);
  }
  return [
    ...[...sources].flatMap(([table, address]) => eventDatasets(table, address, datasets)),
    ...datasets,
  ];
};

/**
 * Selects datasets, in order. For a table (`gold.selic_mensal`): it and everything upstream. For a pipeline
 * (`bcb_sgs`): its datasets, everything downstream, and their inputs.
 */
export const lineageOf = (datasets: readonly Dataset[], name: string): Dataset[] => {
  const chosen = new Set<string>();
  const upstream = (one: string): void => {
    const dataset =
      datasets.find((each) => each.name === one) ??
      datasets.find((each) => each.layer === 'silver' && `${each.name}_historico` === one);
    if (!dataset || chosen.has(dataset.name)) return;
    chosen.add(dataset.name);
    dataset.reads.forEach(upstream);
  };
  if (datasets.some((each) => each.name === name)) {
    upstream(name);
    return datasets.filter((each) => chosen.has(each.name));
  }
  for (const { name: own, pipeline, reads } of datasets) {
    if (pipeline === name || reads.some((table) => chosen.has(table))) chosen.add(own);
  }
  for (const own of [...chosen]) {
    chosen.delete(own);
    upstream(own);
  }
  return datasets.filter((each) => chosen.has(each.name));
};
