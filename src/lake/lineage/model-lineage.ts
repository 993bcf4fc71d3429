import { isDeepStrictEqual } from 'node:util';
import type { DuckDBConnection } from '@duckdb/node-api';
import { quoteName } from '../../platform/duckdb/session.ts';
import { formatTableName, parseTableName } from '../iceberg/catalog.ts';
import { personalProperty, rawRowsProperty } from '../iceberg/governance.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { rememberedMasks } from '../iceberg/remembered-masks.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { findTable, listTables, loadTable, setProperties } from '../iceberg/tables.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import { QueryError } from '../query/engine.ts';
import type { Node } from '../query/parse-tree/node.ts';
import { resolveLakeTable } from '../query/table-names.ts';
import { type Relation, UntraceableError } from './expressions.ts';
import { type Lineage, lineageProperty, originOf, recordedLineages, unknownLineage } from './lineage.ts';
import { sharedConstants } from './table-reads.ts';
import { type Trace, traceQuery } from './trace-query.ts';

type Deps = { readonly lake: Lake; readonly connection: DuckDBConnection };

const tableRelation = (name: string, { metadata }: Table): Relation => ({
  columns: currentSchema(metadata).fields.map((field) => {
    const own = [originOf(name, field.name)];
    return { name: field.name.toLowerCase(), copies: own, uses: [], pins: own };
  }),
  reads: [{ table: name, constants: {} }],
});

const traceModel = async (
  { lake, connection }: Deps,
  { sql, input }: Pick<SqlModel, 'sql' | 'input'>,
  columns?: readonly string[],
): Promise<Lineage> => {
  const views = new Map((await lake.catalog.views?.())?.map((view) => [view.name, view.sql]));
  const known = [...(await listTables(lake)).map(formatTableName), ...views.keys()];
  const relations = new Map<Node, Relation>();
  const trace: Trace = {
    relationOf: (node) => {
      const relation = relations.get(node);
      if (!relation) throw new UntraceableError('a table with the name of a CTE');
      return relation;
    },
    conditions: new Set(),
    matches: [],
  };
  const traceSql = async (query: string, given = new Map<string, Relation>()): Promise<Relation> => {
    const { tree, tables } = await parseStatement(connection, query);
    for (const mention of tables) {
      if (mention.namespace === '' && given.has(mention.table.toLowerCase())) continue;
      if (mention.at) throw new UntraceableError('an earlier version of a table');
      const name = await resolveLakeTable(lake, known, mention);
      const view = views.get(name);
      relations.set(
        mention.node,
        view ? await traceSql(view) : tableRelation(name, await loadTable(lake, name)),
      );
    }
    return traceQuery(tree, trace, given);
  };
  const given = new Map<string, Relation>();
  if (input) {
    const { namespace, name } = parseTableName(input.table);
    const rows = `${quoteName(namespace)}.${quoteName(name)}`;
    given.set(input.name, await traceSql(input.select(rows, 'duckdb', null)));
  }
  const result = await traceSql(sql, given);
  if (columns && result.columns.length !== columns.length)
    throw new UntraceableError('an expression with several columns');
  return {
    tables: [...new Set(result.reads.map(({ table }) => table))].sort(),
    columns: result.columns.map((flow, at) => ({ ...flow, name: columns?.[at] ?? flow.name })),
    conditions: [...trace.conditions].sort(),
    matches: trace.matches,
    constants: sharedConstants(result.reads),
  };
};

const tryTrace = async (deps: Deps, model: Pick<SqlModel, 'sql' | 'input'>): Promise<Lineage | undefined> => {
  try {
    return await traceModel(deps, model);
  } catch (error) {
    if (error instanceof UntraceableError || error instanceof QueryError) return undefined;
    throw error;
  }
};

/** Returns where each column of a SQL model comes from, without running it. Undefined if its SQL cannot be traced. */
export const traceColumns = async (
  deps: Deps,
  model: Pick<SqlModel, 'sql' | 'input'>,
): Promise<Lineage['columns'] | undefined> => (await tryTrace(deps, model))?.columns;

const withGuarded = async (lake: Lake, lineage: Lineage): Promise<Lineage> => {
  const guarded: string[] = [];
  for (const name of lineage.tables) {
    const { properties = {} } = (await findTable(lake, name))?.metadata ?? {};
    const hasRawRows = Object.keys(properties).some((key) => key.startsWith(rawRowsProperty));
    const { dropped, listed, found } = rememberedMasks(properties);
    const hasMasks = Object.keys({ ...dropped, ...listed, ...found }).length > 0;
    if (hasMasks || personalProperty in properties || lineageProperty in properties || hasRawRows)
      guarded.push(name);
  }
  return { ...lineage, guarded };
};

/** Whether a SQL model's table has all the lineage that this release records. */
export const hasLineage = ({ metadata }: Table): boolean =>
  recordedLineages(metadata.properties)[0]?.constants !== undefined;

/** Gives a traced query's columns the names of a table's. Undefined unless they correspond one to one. */
const matchColumns = (lineage: Lineage, { fields }: Schema): Lineage | undefined => {
  const columns = fields.flatMap(({ name }) => {
    const flow = lineage.columns.find((each) => each.name === name.toLowerCase());
    return flow ? [{ ...flow, name }] : [];
  });
  return columns.length === fields.length && columns.length === lineage.columns.length
    ? { ...lineage, columns }
    : undefined;
};

/**
 * Completes the lineage of a table that an earlier release built with this SQL, without running it. No build of the
 * table may be in progress. Returns false if only a build can do that, because the columns cannot be matched by name.
 */
export const completeLineage = async (
  deps: Deps,
  model: Pick<SqlModel, 'table' | 'sql'>,
): Promise<boolean> => {
  const { metadata } = await loadTable(deps.lake, model.table);
  const [recorded, ...earlier] = recordedLineages(metadata.properties);
  const traced = await tryTrace(deps, model);

  const matched = traced && matchColumns(traced, currentSchema(metadata));
  const lineage = recorded
    ? { ...recorded, constants: traced?.constants ?? {} }
    : matched && (await withGuarded(deps.lake, matched));
  if (!lineage) return false;

  await setProperties(deps.lake, model.table, { [lineageProperty]: JSON.stringify([lineage, ...earlier]) });
  return true;
};

/**
 * Returns the lineage of a SQL model that has just run.
 * @param result the model's column names, and the tables that it reads directly or through views
 */
export const modelLineage = async (
  deps: Deps,
  model: Pick<SqlModel, 'sql' | 'input'>,
  result: { readonly columns: readonly string[]; readonly sources: readonly string[] },
): Promise<Lineage> => {
  const lineage = await traceModel(deps, model, result.columns).catch((error: unknown) => {
    if (error instanceof UntraceableError)
      return unknownLineage(result.sources, `its SQL has ${error.message}`);
    if (error instanceof QueryError)
      return unknownLineage(result.sources, 'DuckDB cannot parse its SQL, or it reads a file');
    throw error;
  });
  return withGuarded(deps.lake, lineage);
};

/**
 * Returns the table properties that record a lineage, or undefined if the table already records it.
 * @param through the sequence number of the last snapshot that the model's previous definition produced
 */
export const lineageProperties = (
  { metadata }: Table,
  lineage: Lineage,
  through: number,
): Record<string, string> | undefined => {
  const [previous, ...earlier] = recordedLineages(metadata.properties);
  if (isDeepStrictEqual(previous, lineage)) return undefined;
  const kept = [...(previous ? [{ ...previous, through }] : []), ...earlier].filter((each) =>
    metadata.snapshots.some((snapshot) => snapshot['sequence-number'] <= (each.through ?? 0)),
  );
  return { [lineageProperty]: JSON.stringify([lineage, ...kept]) };
};
