import type { DuckDBConnection } from '@duckdb/node-api';
import { formatTableName, type LakeView } from '../iceberg/catalog.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { type LocalPath, planFiles, type ScanOptions, type ScanPlan, scanSql } from '../iceberg/scan/scan.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { listTables, loadTable } from '../iceberg/tables.ts';
import { factsFinder, factsOf } from '../policies/decide.ts';
import type { QuerySource } from '../policies/mask-notices.ts';
import { examinedRead } from '../policies/reader-policy.ts';
import { columnsNamed, columnsRead } from '../query/duckdb-columns.ts';
import { findFilters, toPredicate } from '../query/duckdb-filters.ts';
import {
  parseStatement,
  type Statement,
  type TableReference,
  type TimeTravel,
} from '../query/duckdb-statement.ts';
import { QueryError } from '../query/engine.ts';
import { type Guard, guardedSql, type TableAccess } from '../query/guard.ts';
import { lower, type Node } from '../query/parse-tree/node.ts';
import { redirectTable, toSql } from '../query/parse-tree/parser.ts';
import { resolveLakeTable } from '../query/table-names.ts';

/**
 * A DuckDB view created for one query. It represents either a table, restricted to what the caller may see,
 * or a lake view.
 */
export type SessionView = { readonly namespace: string; readonly name: string } & (
  | { readonly plan: ScanPlan; readonly access: TableAccess | undefined }
  | { readonly sql: string }
);

export const viewSql = (view: SessionView, localPath: LocalPath): string => {
  if ('sql' in view) return view.sql;
  const relation = scanSql(view.plan, localPath);
  const { access } = view;
  return access && (access.rows.length > 0 || access.masks.size > 0 || access.added?.size)
    ? guardedSql(relation, view.plan.schema, access)
    : `SELECT * FROM ${relation} AS t`;
};

type PlanDeps = {
  readonly lake: Lake;
  readonly connection: DuckDBConnection;
  readonly guard: Guard | undefined;
  /** Snapshot ids by full table name, for references without their own AT clause. */
  readonly snapshots?: Readonly<Record<string, string>> | undefined;
  /** The zone in which the statement will run. Default: UTC. */
  readonly timeZone?: string | undefined;
  /** Receives what each table reference stands for, also those inside lake views. */
  readonly sources?: Map<Node, QuerySource>;
};

/** Maximum nesting depth of views. Anything deeper is treated as a cycle. */
const maxViewDepth = 10;

/**
 * Plans one DuckDB view per table and version, in dependency order. References to the same version share a
 * view over the union of their files. Each table is loaded once, so all references see the same snapshot. A
 * view stored in the catalog is read with the caller's access to its underlying tables.
 */
export const planViews = async (deps: PlanDeps, statement: Statement): Promise<SessionView[]> => {
  const { lake, connection, guard, snapshots = {}, timeZone, sources } = deps;
  const namedColumns = columnsNamed(statement.tree);
  const tables = (await listTables(lake)).map(formatTableName);
  const declared = new Map<string, LakeView>(
    (await lake.catalog.views?.())?.map((view) => [view.name, view]),
  );
  const loaded = new Map<string, Table>();
  const planned = new Map<string, SessionView>();
  // An unqualified name prefers a table over a view of the same name.
  const namesFor = ({ namespace, table }: TableReference): readonly string[] =>
    namespace === '' && tables.some((name) => lower(name).endsWith(`.${lower(table)}`))
      ? tables
      : [...tables, ...declared.keys()];

  const see = async (
    { tree, tables: mentions, named }: Statement,
    depth: number,
    within?: LakeView,
  ): Promise<void> => {
    const filters = findFilters(tree, named);
    for (const mention of mentions) {
      // DuckDB resolves a table name without a namespace in its default schema, `main`.
      const namespace = mention.namespace || 'main';
      const fullName = await resolveLakeTable(lake, namesFor(mention), mention);
      const view = declared.get(fullName);
      if (view) {
        const sql = await seeView(mention, view, depth);
        planned.set(lower(`${namespace}.${mention.table}`), { namespace, name: mention.table, sql });
        continue;
      }
      const table = loaded.get(fullName) ?? (await loadTable(lake, fullName));
      loaded.set(fullName, table);
      const options = mention.at === undefined ? pinned(snapshots[fullName]) : toScanOptions(mention.at);
      // An older snapshot has its own schema, in which a column name may refer to a different column than it
      // does now.
      const schema =
        Object.keys(options).length === 0
          ? currentSchema(table.metadata)
          : (await planMentioned(lake, table, mention, options)).schema;
      const versions = Object.keys(options).length === 0 ? 'current' : 'all';
      const columns = columnsRead(tree, mention);
      const allowed = await guard?.({
        table: fullName,
        schema,
        current: currentSchema(table.metadata),
        properties: table.metadata.properties,
        columns,
        named: namedColumns,
        sequence: factsOf(table, versions).sequence,
        find: factsFinder(lake, versions),
        examined: examinedRead(lake, table, versions),
      });
      const unmasks = within?.unmasks ?? [];
      const access = allowed && {
        ...allowed,
        masks: new Map(allowed.masks.entries().filter(([column]) => !unmasks.includes(column))),
      };
      if (access) sources?.set(mention.node, { table: fullName, schema, columns, access });
      // Conditions on masked columns cannot prune files: they compare masked values, whereas a file's column
      // bounds describe the real values.
      const conditions = (filters.get(mention.node) ?? []).filter(
        ({ column }) => !access?.masks.keys().some((masked) => lower(masked) === lower(column)),
      );
      const filter = [...toPredicate(conditions, schema, timeZone), ...(access?.rows ?? [])];
      const plan = await planMentioned(lake, table, mention, { ...options, filter });
      // The unmasked relation gets a name that no query can use, since it is not a table of the lake.
      const name = unmasks.length > 0 ? `${mention.table}@@${within?.name}` : viewName(mention);
      const key = lower(`${namespace}.${name}`);
      const known = planned.get(key);
      const all = known && 'plan' in known ? union(known.plan, plan) : plan;
      planned.set(key, { namespace, name, plan: all, access });
      if (name !== mention.table) redirectTable(mention.node, name);
    }
  };

  /** Plans what a lake view reads, and returns its SQL. */
  const seeView = async ({ at, node }: TableReference, view: LakeView, depth: number): Promise<string> => {
    if (at !== undefined)
      throw new QueryError(`${view.name} is a view and has no versions: use AT on the tables that it reads`);
    if (depth === maxViewDepth)
      throw new QueryError(`the view ${view.name} refers to itself`, { fault: 'engine' });

    const statement = await parseStatement(connection, view.sql);
    sources?.set(node, { view: statement.tree });
    await see(statement, depth + 1, view);
    return view.unmasks?.length ? toSql(connection, statement.tree) : view.sql;
  };

  await see(statement, 0);
  return [...planned.values()];
};

const pinned = (snapshotId: string | undefined): ScanOptions =>
  snapshotId === undefined ? {} : { snapshotId };

const toScanOptions = (at: TimeTravel): ScanOptions =>
  'time' in at ? { at: at.time } : 'ref' in at ? { ref: at.ref } : { snapshotId: at.snapshotId };

/**
 * Plans a table reference's files. Failures (unknown snapshot, unsupported file format) become a QueryError,
 * reported without a stack trace.
 */
const planMentioned = async (
  lake: Lake,
  table: Table,
  mention: TableReference,
  options: ScanOptions,
): Promise<ScanPlan> => {
  try {
    return await planFiles(lake, table, options);
  } catch (error) {
    const fault = mention.at === undefined ? 'engine' : 'query';
    throw error instanceof Error ? new QueryError(error.message, { cause: error, fault }) : error;
  }
};

const union = (a: ScanPlan, b: ScanPlan): ScanPlan => {
  const known = new Set(a.files.map(({ file }) => file.path));
  return { ...a, files: [...a.files, ...b.files.filter(({ file }) => !known.has(file.path))] };
};

const viewName = ({ table, at }: TableReference): string => {
  if (at === undefined) return table;
  return `${table}@${'time' in at ? at.time.toISOString() : 'ref' in at ? at.ref : at.snapshotId}`;
};
