/**
 * Creates views of the lake's tables in a job's DuckDB session. The views last until the caller disposes of the
 * `AsyncDisposableStack` that it passed as `held`.
 */
import { quoteName } from '../../platform/duckdb/session.ts';
import { planViews, type SessionView, viewSql } from '../engines/duckdb-views.ts';
import { type LocalPath, planFiles, type ScanPlan, scanSql } from '../iceberg/scan/scan.ts';
import { loadTable } from '../iceberg/tables.ts';
import type { Groups, SqlModel } from '../model-registry/model.ts';
import { parseStatement, type Statement, type TableReference } from '../query/duckdb-statement.ts';
import { lower } from '../query/parse-tree/node.ts';
import { toSql } from '../query/parse-tree/parser.ts';
import { readInSession } from '../scan.ts';
import type { ModelDeps, Part } from './result.ts';

/** Views without rows need no `files`. */
export type ViewDeps = Omit<ModelDeps, 'files' | 'pool'> & Partial<Pick<ModelDeps, 'files'>>;

type Options = Pick<Part, 'narrow'> & {
  readonly held: AsyncDisposableStack;
  /** If true, the views have their columns but no rows. */
  readonly empty?: boolean;
};

type Query = Pick<SqlModel, 'sql' | 'zone'>;

const chosen = (plan: ScanPlan, { empty, narrow }: Options): ScanPlan =>
  empty ? { ...plan, files: [] } : (narrow?.(plan) ?? plan);

const holdFiles = async (
  deps: ViewDeps,
  plans: readonly ScanPlan[],
  { held }: Options,
): Promise<LocalPath> => {
  const { files: cache } = deps;
  const files = plans.flatMap((plan) => plan.files);
  return cache ? held.use(await readInSession({ ...deps, files: cache }, files)).localPath : (path) => path;
};

const createView = async (
  { session }: ViewDeps,
  name: string,
  select: string,
  { held }: Options,
): Promise<void> => {
  await session.connection.run(`CREATE OR REPLACE VIEW ${name} AS ${select}`);
  held.defer(async () => void (await session.connection.run(`DROP VIEW IF EXISTS ${name}`)));
};

/** Defines the macros that come with a model's input. */
export const defineMacros = async (
  { connection }: ModelDeps['session'],
  { input }: SqlModel,
): Promise<void> => {
  if (input?.macros) await connection.run(input.macros);
};

const fullName = ({ namespace, table }: TableReference): string => lower(`${namespace}.${table}`);

const showStatement = async (
  deps: ViewDeps,
  { sql, zone }: Query,
  statement: Statement,
  options: Options,
): Promise<string> => {
  const { connection } = deps.session;
  const views: SessionView[] = [];
  const planner = { lake: deps.lake, connection, guard: undefined, timeZone: zone };
  for (const view of await planViews(planner, statement))
    views.push('plan' in view ? { ...view, plan: chosen(view.plan, options) } : view);

  const plans = views.flatMap((view) => ('plan' in view ? [view.plan] : []));
  const localPath = await holdFiles(deps, plans, options);
  for (const view of views) {
    const namespace = quoteName(view.namespace);
    await connection.run(`CREATE SCHEMA IF NOT EXISTS ${namespace}`);
    await createView(deps, `${namespace}.${quoteName(view.name)}`, viewSql(view, localPath), options);
  }
  return statement.tables.some(({ at }) => at !== undefined) ? toSql(connection, statement.tree) : sql;
};

/** Creates the views that a query reads, and returns the SQL to run. */
export const showTables = async (deps: ViewDeps, query: Query, options: Options): Promise<string> => {
  const statement = await parseStatement(deps.session.connection, query.sql, { timeZone: query.zone });
  return showStatement(deps, query, statement, options);
};

/**
 * Like `showTables`, for a query that also reads relations which exist only in the DuckDB session. Creates views only
 * for the lake tables listed in `query.reads`.
 */
export const showListedTables = async (
  deps: ViewDeps,
  query: Query & Pick<SqlModel, 'reads'>,
  options: Options,
): Promise<string> => {
  if (query.reads.length === 0) return query.sql;

  const listed = query.reads.map(lower);
  const statement = await parseStatement(deps.session.connection, query.sql, {
    timeZone: query.zone,
    localFiles: true,
  });
  const tables = statement.tables.filter((each) => listed.includes(fullName(each)));
  return showStatement(deps, query, { ...statement, tables }, options);
};

/**
 * Creates the views that a model's SQL reads, and returns the SQL to run. If the model has an `input`, such as a
 * domain's `events`, that gets a view too.
 */
export const showInputs = async (
  deps: ViewDeps,
  model: SqlModel,
  groups: Groups,
  options: Options,
): Promise<string> => {
  const { lake } = deps;
  const { input } = model;
  if (!input) return showTables(deps, model, options);

  const table = await loadTable(lake, input.table);
  const plan = chosen(await planFiles(lake, table, { filter: input.filter(groups) }), options);
  const rows = scanSql(plan, await holdFiles(deps, [plan], options));
  await createView(deps, quoteName(input.name), input.select(rows, 'duckdb', groups), options);

  return showListedTables(deps, { ...model, reads: input.otherTables ?? [] }, options);
};
