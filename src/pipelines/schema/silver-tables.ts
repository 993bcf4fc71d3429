import {
  autoCompactionProperty,
  type Change,
  changedColumns,
  changePartitioning,
  changeSchema,
  claimTable,
  currentSchema,
  declareDescriptions,
  declaredSource,
  declarePersonal,
  defaultSortOrder,
  ensureTable,
  findTable,
  formatTableName,
  isReadableAs,
  isSameType,
  type Lake,
  loadTable,
  owningPipeline,
  type PartitionBy,
  type PrimitiveType,
  rawColumns,
  type SchemaChange,
  type SourceLayout,
  setProperties,
  sourceProperty,
  type Table,
  type TableDefinition,
  type Type,
  withSchemaChanges,
} from '../../lake/lake.ts';
import { sourceFields, sourceSlice } from '../definition/column-rules.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { ContractError } from '../errors.ts';
import { modesOf } from './contract.ts';
import { fieldsOf } from './new-columns.ts';
import { keptMasks, personalFieldsProperty } from './personal-fields.ts';
import { type RenamedColumns, renamedColumns, resultColumnNames } from './traced-columns.ts';

export type ResultColumn = {
  readonly name: string;
  readonly type: PrimitiveType;
  readonly doc?: string | undefined;
};

/** Returns the name of the table with the newest version of every row, such as `silver.bcb_sgs`. */
export const silverTable = (pipeline: string): string => `silver.${pipeline}`;
/** Returns the name of the table of replaced and removed versions, with their validity periods. */
export const historyTable = (pipeline: string): string => `silver.${pipeline}_historico`;
/** Returns the name of the table of rows and values that violated the contract or a check. */
export const quarantineTable = (pipeline: string): string => `silver.${pipeline}_quarentena`;

/** Tracking columns that follow the declared columns in every silver table. */
export const trackColumns: TableDefinition['columns'] = [
  {
    name: rawColumns.history.arrivedAt,
    type: 'timestamptz',
    required: true,
    doc: 'When this version was first seen',
  },
  {
    name: 'captura_id',
    type: 'string',
    required: true,
    doc: 'The bronze response in which it was first seen',
  },
  { name: 'posicao', type: 'int', required: true, doc: 'Zero-based position of the record in that response' },
  { name: 'hash_linha', type: 'string', required: true },
];

const closedColumns: TableDefinition['columns'] = [
  {
    name: 'valido_ate',
    type: 'timestamptz',
    required: true,
    doc: 'When the next version, or its absence, was seen',
  },
  { name: 'motivo', type: 'string', required: true, doc: 'atualizada or removida' },
];

export const quarantineColumns: TableDefinition['columns'] = [
  { name: 'id', type: 'string', required: true, doc: 'Stable id of this error in this record' },
  { name: 'captura_id', type: 'string', required: true, doc: 'The bronze response' },
  { name: 'posicao', type: 'int', required: true, doc: 'Zero-based position of the record in that response' },
  {
    name: 'alcance',
    type: 'string',
    required: true,
    doc: 'linha: the whole row was rejected; valor: only the value',
  },
  { name: 'coluna', type: 'string' },
  { name: 'motivo', type: 'string', required: true },
  { name: 'detalhe', type: 'string' },
  {
    name: rawColumns.pipelineQuarantine.record,
    type: 'string',
    required: true,
    doc: 'The original record, as JSON',
  },
  {
    name: rawColumns.pipelineQuarantine.arrivedAt,
    type: 'timestamptz',
    required: true,
    doc: 'When its response was fetched',
  },
  { name: 'modelo', type: 'string', required: true, doc: 'Code hash of the contract that it violated' },
];

const shown = (type: Type): string => (typeof type === 'string' ? type : type.type);

/**
 * Schema changes. Those in `now` are applied at once. Those in `withRows` replace or remove columns, so they
 * are committed together with a rewrite of all rows.
 */
type Changes = { readonly now: SchemaChange[]; readonly withRows: SchemaChange[] };

/**
 * Returns the schema changes that give a table at least these columns or, with `reshape`, exactly these, in order.
 * @throws ContractError if the contract or the stored rows do not allow the changes
 */
const changesFor = (
  pipeline: Pipeline,
  table: Table,
  columns: TableDefinition['columns'],
  reshape: boolean,
): Changes => {
  const name = formatTableName(table.name);
  const { fields } = currentSchema(table.metadata);
  const columnFor = (field: { name: string }) => columns.find((column) => column.name === field.name);
  const lost = fields.filter((field) => {
    const column = columnFor(field);
    return column ? !isReadableAs(field.type, column.type) : reshape;
  });
  const [first] = lost;
  if (first && !reshape) {
    throw new ContractError(
      pipeline.name,
      `column ${first.name} of ${name} is ${shown(first.type)} and would change its type: run with --rebuild`,
    );
  }
  const now = columns.flatMap((column): SchemaChange[] => {
    const field = fields.find((each) => each.name === column.name);
    if (!field) return [{ add: { ...column, required: false } }];
    return isSameType(field.type, column.type) || lost.includes(field)
      ? []
      : [{ widen: column.name, to: column.type as PrimitiveType }];
  });
  if (now.length + lost.length > 0 && modesOf(pipeline).table === 'freeze') {
    const what = now.map((change) =>
      'add' in change ? `+${change.add.name}` : 'widen' in change ? `${change.widen} → ${change.to}` : '',
    );
    const all = [...what, ...lost.map((field) => `-${field.name}`)].join(', ');
    throw new ContractError(pipeline.name, `${name} would change (${all}), but its contract is frozen`);
  }
  if (!reshape) return { now, withRows: [] };
  if (lost.some((field) => field.name === pipeline.silver.partition?.column)) {
    throw new ContractError(
      pipeline.name,
      `the partition column ${pipeline.silver.partition?.column} cannot change its type: declare it under another name`,
    );
  }

  const widened = withSchemaChanges(table, now);
  const layout = layoutOf(pipeline);
  const sortedBy = defaultSortOrder(table.metadata).fields.map(
    (sort) => fields.find(({ id }) => id === sort['source-id'])?.name,
  );
  const isAsDeclared =
    changedColumns(columns, widened).length === 0 && sortedBy.join() === pipeline.silver.key.join();
  return { now, withRows: isAsDeclared ? [] : [{ columns, layout }] };
};

const ownerOf = ({ name }: Pipeline): string => `pipeline ${name}`;

/**
 * Whether a table with no recorded owner has the columns of a pipeline's silver, history or quarantine table.
 * The name cannot tell: `a_historico` may be the history of pipeline `a`, or another pipeline's silver table.
 */
const looksLike =
  (required: TableDefinition['columns']) =>
  ({ metadata }: Table): boolean => {
    const has = (name: string): boolean =>
      currentSchema(metadata).fields.some((field) => field.name === name);
    return (
      required.every(({ name }) => has(name)) &&
      has('valido_ate') === required.some(({ name }) => name === 'valido_ate')
    );
  };

const layoutOf = ({
  silver: { partition, key },
}: Pipeline): { partitionBy: PartitionBy[]; sortBy: { column: string }[] } => ({
  partitionBy: partition ? [{ column: partition.column, transform: partition.by }] : [],
  sortBy: key.map((column) => ({ column })),
});

/** The change that puts the named columns in this order. The table's other columns keep their places. */
const reordering = (table: Table, names: readonly string[]): SchemaChange[] => {
  const { fields } = currentSchema(table.metadata);
  const queue = names.flatMap((name) => fields.find((field) => field.name === name) ?? []);
  const ordered = fields.map((field) => (names.includes(field.name) && queue.shift()) || field);

  const columns = ordered.map(({ name, type }) => ({ name, type: type as PrimitiveType }));
  return changedColumns(columns, table);
};

/**
 * Gives silver and its history the declared partitioning and order of columns, and writes no row. Their files follow the
 * partitioning at the next compaction.
 */
export const applyLayout = async (lake: Lake, pipeline: Pipeline): Promise<void> => {
  const order = await resultColumnNames(pipeline);

  for (const name of [silverTable(pipeline.name), historyTable(pipeline.name)]) {
    const table = await changePartitioning(lake, name, layoutOf(pipeline).partitionBy);
    const changes = reordering(table, order);
    if (changes.length > 0) {
      await changeSchema(lake, name, changes);
    }
  }
};

/**
 * Returns the table with these columns and the declared partitioning, and the schema changes that its commit
 * must make.
 * @throws ContractError as `changesFor`
 */
const prepareTable = async (
  lake: Lake,
  name: string,
  pipeline: Pipeline,
  definition: TableDefinition,
  reshape = false,
): Promise<{ table: Table; schema: SchemaChange[] }> => {
  const governed = {
    ...definition,
    owner: ownerOf(pipeline),
    readers: pipeline.readers,
    properties: { [autoCompactionProperty]: 'true' },
  };
  const found = await ensureTable(
    lake,
    name,
    governed,
    looksLike(definition.columns.filter(({ required }) => required)),
  );
  const { now, withRows: schema } = changesFor(pipeline, found, definition.columns, reshape);
  const extended = now.length === 0 ? found : await changeSchema(lake, name, now);
  const table = definition.partitionBy
    ? await changePartitioning(lake, name, definition.partitionBy)
    : extended;
  return { table: withSchemaChanges(table, schema), schema };
};

/** The lower-case names of the columns that emptying a record's fields cannot anonymise. */
export const neededColumns = ({ columns, key }: Pipeline['silver']): string[] =>
  Object.entries(columns)
    .filter(([name, { required, from = name }]) => required || key.includes(name) || typeof from !== 'string')
    .map(([name]) => name.toLowerCase());

const rebuildOf = (
  { silver, checks = [] }: Pipeline,
  undeclared: readonly { from: string }[],
): SourceLayout['rebuild'] => {
  if (silver.sql !== undefined || silver.schema !== undefined) {
    return undefined;
  }

  const declared = Object.keys(silver.columns).flatMap((name) => sourceFields(silver, name));
  const marker = silver.deletes ? [silver.deletes.field] : [];
  const checked = checks.flatMap((check) =>
    check.kind === 'not_null' && (check.onFail ?? 'warn') !== 'warn' ? [check.column.toLowerCase()] : [],
  );

  return {
    reads: [...declared, ...undeclared.map(({ from }) => from), ...marker],
    skips: [...(silver.ignore ?? [])],
    needs: [...neededColumns(silver), ...checked],
  };
};

const sourceLayoutOf = (pipeline: Pipeline, { metadata }: Table, renamed: RenamedColumns): SourceLayout => {
  const { source, silver } = pipeline;

  // A column that `silver.sql` only renames is found where its declared column is.
  const declaredAs = new Map([
    ...Object.keys(silver.columns).map((name) => [name, name] as const),
    ...renamed,
  ]);
  const origins = [...declaredAs].flatMap(([name, declared]) => {
    const column = silver.columns[declared];
    return column
      ? [
          {
            name,
            from: sourceFields(silver, declared)[0],
            slice: sourceSlice(column),
            fallbackFrom: column.fallbackFrom,
          },
        ]
      : [];
  });
  const undeclared = [...fieldsOf(currentSchema(metadata).fields)]
    .map(([from, name]) => ({ name, from }))
    .filter(({ name }) => !declaredAs.has(name));
  const fallbacks = origins.flatMap(({ name, fallbackFrom }) =>
    fallbackFrom ? [[name.toLowerCase(), fallbackFrom]] : [],
  );

  return {
    stream: source.kind === 'stream' ? source.name : undefined,
    records: source.records,
    fields: Object.fromEntries(
      [...origins, ...undeclared].flatMap(({ name, from }) =>
        typeof from === 'string' && from !== name.toLowerCase() ? [[name.toLowerCase(), from]] : [],
      ),
    ),
    slices: Object.fromEntries(
      origins.flatMap(({ name, slice }) => (slice !== undefined ? [[name.toLowerCase(), slice]] : [])),
    ),
    fallbacks: fallbacks.length > 0 ? Object.fromEntries(fallbacks) : undefined,
    parent: source.kind === 'http' ? source.parent?.slice : undefined,
    rebuild: rebuildOf(pipeline, undeclared),
  };
};

/** Records what silver and its columns mean, and where those columns are in bronze. */
const describeSource = async (lake: Lake, pipeline: Pipeline, silver: Table): Promise<Table> => {
  const table = await declareDescriptions(lake, silver, {
    about: pipeline.about,
    columns: pipeline.silver.columns,
  });
  const layout = JSON.stringify(sourceLayoutOf(pipeline, silver, await renamedColumns(pipeline)));
  return table.metadata.properties[sourceProperty] === layout
    ? table
    : await setProperties(lake, silverTable(pipeline.name), { [sourceProperty]: layout });
};

/** Records where silver's columns are in bronze, on a table of a release that did not. */
export const describeEarlierSource = async (lake: Lake, pipeline: Pipeline): Promise<void> => {
  const table = await findTable(lake, silverTable(pipeline.name));
  if (!table || owningPipeline(table) !== pipeline.name) {
    return;
  }

  const { properties } = table.metadata;
  const { fields, slices } = declaredSource(properties);
  const lacksRenamed = [...(await renamedColumns(pipeline)).keys()].some(
    (name) => !Object.hasOwn({ ...fields, ...slices }, name.toLowerCase()),
  );
  if (!(sourceProperty in properties) || lacksRenamed) {
    await describeSource(lake, pipeline, table);
  }
};

/**
 * Declares silver's personal columns. The history, quarantine, change and bronze tables inherit them.
 * @throws ContractError
 */
const withPersonal = async (
  lake: Lake,
  pipeline: Pipeline,
  table: Table,
  planned: readonly string[] = [],
) => {
  const { name, personal = {}, silver } = pipeline;
  const known = [...currentSchema(table.metadata).fields.map((field) => field.name), ...planned];
  const missing = Object.keys(personal).filter((column) => !known.includes(column));
  if (missing.length > 0)
    throw new ContractError(name, `personal: ${silverTable(name)} has no column ${missing.join(', ')}`);
  // Record each column's field name in the source, because erasing a person's data searches bronze by that
  // name.
  const declared = Object.entries(personal).map(([column, each]) => {
    const field = silver.columns[column]?.from;
    return [column, typeof each === 'object' && typeof field === 'string' ? { field, ...each } : each];
  });

  // The record comes first, because the other two properties are about to forget the former columns.
  const stored = await loadTable(lake, silverTable(name));
  const { masks, record } = keptMasks(pipeline, stored, table);
  if (record !== (stored.metadata.properties[personalFieldsProperty] ?? null))
    await setProperties(lake, silverTable(name), { [personalFieldsProperty]: record });

  return declarePersonal(lake, await describeSource(lake, pipeline, table), {
    ...Object.fromEntries(declared),
    ...masks,
  });
};

/**
 * Applies a pipeline's current read permissions (`readers`) and personal data columns (`personal`) to its
 * existing silver tables, without waiting for new rows.
 * @throws TableOwnerError
 */
export const claimSilver = async (lake: Lake, pipeline: Pipeline): Promise<void> => {
  const { name, readers } = pipeline;
  const tables = [
    [silverTable(name), trackColumns],
    [historyTable(name), closedColumns],
    [quarantineTable(name), quarantineColumns],
  ] as const;
  for (const [tableName, columns] of tables) {
    const table = await findTable(lake, tableName);
    if (table)
      await claimTable(lake, table, { owner: ownerOf(pipeline), readers, adopts: looksLike(columns) });
  }
  const current = await findTable(lake, silverTable(name));
  if (current) await withPersonal(lake, pipeline, current, Object.keys(pipeline.silver.columns));
};

export type SilverTables = {
  readonly current: Table;
  readonly history: Table;
  readonly quarantine: Table;
  /**
   * Adds to a table's pending change the schema changes that must be committed together with its new rows.
   */
  readonly withSchema: (change: Change) => Change;
};

const ownColumns = (pipeline: Pipeline, columns: readonly ResultColumn[]): TableDefinition['columns'] =>
  columns.map(({ name, type, doc = pipeline.silver.columns[name]?.doc }) => ({ name, type, doc }));

/** Creates or updates a pipeline's silver, history and quarantine tables. */
export const ensureSilver = async (
  lake: Lake,
  pipeline: Pipeline,
  columns: readonly ResultColumn[],
  reshape: boolean,
): Promise<SilverTables> => {
  const own = ownColumns(pipeline, columns);
  const prepare = (name: string, all: TableDefinition['columns']) =>
    prepareTable(lake, name, pipeline, { columns: all, ...layoutOf(pipeline) }, reshape);
  const current = await prepare(silverTable(pipeline.name), [...own, ...trackColumns]);
  const history = await prepare(historyTable(pipeline.name), [...own, ...trackColumns, ...closedColumns]);
  const quarantine = await prepareTable(lake, quarantineTable(pipeline.name), pipeline, {
    columns: quarantineColumns,
  });
  // Declaring the personal data columns may reload the table's metadata, so reapply the uncommitted schema
  // changes.
  const declared = withSchemaChanges(await withPersonal(lake, pipeline, current.table), current.schema);
  const isHistory = ({ table }: Change): boolean => table === history.table;
  return {
    current: declared,
    history: history.table,
    quarantine: quarantine.table,
    withSchema: (change) => ({ ...change, schema: (isHistory(change) ? history : current).schema }),
  };
};
