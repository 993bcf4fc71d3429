/** Finds the tables that a transform's query, tests and alerts read. */
import type { DuckDBConnection } from '@duckdb/node-api';
import { nearest } from '../../../shared/edit-distance.ts';
import { messageOf } from '../../../shared/errors.ts';
import type { LakeView } from '../../iceberg/catalog.ts';
import { heldNamespace } from '../../iceberg/governance.ts';
import { QueryError } from '../../query/engine.ts';
import { lower } from '../../query/parse-tree/node.ts';
import { SqlSyntaxError } from '../../query/parse-tree/parser.ts';
import { resolveTable } from '../../query/table-names.ts';
import { LineError } from '../sql-file/errors.ts';
import type { Query } from '../sql-file/sections.ts';
import { type Mention, type Outline, type OutlinedQuery, outlineAhead, outlineOf } from './outline.ts';
import type { Transform } from './transform.ts';

export type Names = {
  readonly connection: DuckDBConnection;
  /** The tables and views that exist, or that a known definition will create. */
  readonly known: readonly string[];
  readonly views: readonly LakeView[];
  /** Which full names are accepted besides the known ones. `dissimilar`: those that misspell none of them. */
  readonly acceptsUnknown?: 'all' | 'dissimilar' | undefined;
};

export type Reference = { readonly table: string; readonly line: number };

const jinjaHint =
  "; dbt's Jinja is not supported: replace {{ ref('orders') }} with the table's full name, such as stg.orders, and write out macros and loops";

/** Schemas and catalogs of the DuckDB session: `main.events` is not a table of the lake. */
const sessionSchemas = ['', 'main', 'temp', 'memory', 'system', 'information_schema', 'pg_catalog'];

const toOutlined = ({ input }: Transform['model'], sql: string): OutlinedQuery => ({
  sql,
  localFiles: input !== undefined,
});

/** Makes `resolveReferences` cheaper for these transforms. */
export const prepareReferences = (
  connection: DuckDBConnection,
  transforms: readonly Transform[],
): Promise<void> =>
  outlineAhead(
    connection,
    transforms.flatMap(({ model, query, tests, alerts }) =>
      [query, ...tests, ...alerts].map(({ sql }) => toOutlined(model, sql)),
    ),
  );

/**
 * A query over a named source may use any of DuckDB's table functions, or be in Trino's dialect. If the parser rejects it
 * for that, it returns undefined.
 * @throws LineError
 */
const parseQuery = (
  { connection }: Names,
  { model }: Transform,
  { sql, line }: Query,
): Promise<Outline | undefined> =>
  outlineOf(connection, toOutlined(model, sql)).catch((error: unknown) => {
    if (!(error instanceof QueryError)) throw error;

    const isSyntax = error instanceof SqlSyntaxError;
    if (model.input && (!isSyntax || model.dialect === 'trino')) return undefined;

    const [problem, at] = isSyntax ? [error.problem, error.line] : [error.message, line];
    const isJinja = /\{[{%#]/.test(sql.split('\n')[at - 1] ?? '');
    throw new LineError(problem + (isJinja ? jinjaHint : ''), at);
  });

/** Returns the line number at `offset`, which DuckDB's parser counts in bytes, not characters. */
const lineAt = (sql: string, offset: number): number =>
  Buffer.from(sql).subarray(0, offset).toString().split('\n').length;

const tableNamed = (
  { known, acceptsUnknown }: Names,
  name: { namespace: string; table: string },
  line: number,
): string => {
  if (lower(name.namespace) === heldNamespace) {
    throw new LineError(
      `a transform may not read ${heldNamespace}, whose rows are kept only for legal holds`,
      line,
    );
  }

  let table: string;
  try {
    table = resolveTable(known, name);
  } catch (error) {
    const written = `${name.namespace}.${name.table}`;
    const isAccepted = acceptsUnknown === 'all' || (acceptsUnknown && nearest(written, known) === undefined);
    if (isAccepted && name.namespace !== '') return lower(written);
    throw new LineError(messageOf(error), line);
  }
  // Require the namespace: an unqualified name becomes ambiguous once another namespace has a table of that name.
  if (name.namespace === '') throw new LineError(`write the table's full name, ${table}`, line);
  return table;
};

const readQuery = async (
  names: Names,
  transform: Transform,
  query: Query,
): Promise<{ references: Reference[]; hasClock: boolean }> => {
  const outline = await parseQuery(names, transform, query);
  const isLocal = ({ namespace, table }: Mention): boolean =>
    transform.model.input
      ? sessionSchemas.includes(lower(namespace))
      : query !== transform.query && namespace === '' && lower(table) === 'result';

  const references = (outline?.tables ?? [])
    .filter((name) => !isLocal(name))
    .map((name) => {
      const at = lineAt(query.sql, name.offset);
      return { table: tableNamed(names, name, at), line: at };
    });

  const views = names.views.filter(({ name }) => references.some(({ table }) => table === name));
  const inViews = await Array.fromAsync(views, ({ sql }) => outlineOf(names.connection, { sql }));
  return { references, hasClock: [outline, ...inViews].some((each) => each?.hasClock) };
};

const tablesOf = (references: readonly Reference[]): string[] => [
  ...new Set(references.map(({ table }) => table)),
];

/** `named` has the tables of the query alone. */
type Resolved = { transform: Transform; references: Reference[]; named: string[] };

/**
 * If the query or an alert uses the current time, the result can change without new data, so the refresh interval
 * (`every`) defaults to `day`.
 * @throws LineError
 */
export const resolveReferences = async (names: Names, transform: Transform): Promise<Resolved> => {
  const { model } = transform;
  const query = await readQuery(names, transform, transform.query);
  const alerts = await Array.fromAsync(transform.alerts, (each) => readQuery(names, transform, each));
  const tests = await Array.fromAsync(transform.tests, async (test) => {
    const { references } = await readQuery(names, transform, test);
    const own = references.find(({ table }) => table === model.table);
    if (own) throw new LineError(`a test reads the new rows as \`result\`, not as ${model.table}`, own.line);

    const label = model.label.endsWith('.sql') ? `${model.label}:${test.line}` : model.label;
    return { ...test, references, reads: tablesOf(references), label };
  });

  // An alert may read the transform's own table. That is not a dependency, because alerts run after the table is built.
  const ofAlerts = alerts.flatMap((each) => each.references).filter(({ table }) => table !== model.table);
  const input = model.input ? [{ table: model.input.table, line: 1 }] : [];
  const references = [
    ...input,
    ...query.references,
    ...tests.flatMap((each) => each.references),
    ...ofAlerts,
  ];
  const hasClock = [query, ...alerts].some((each) => each.hasClock);

  return {
    references,
    named: tablesOf(query.references),
    transform: {
      ...transform,
      model: { ...model, tests, reads: tablesOf(references) },
      every: transform.every ?? (hasClock ? 'day' : undefined),
    },
  };
};
