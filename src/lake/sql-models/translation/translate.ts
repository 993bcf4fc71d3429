/**
 * Prints a query for Trino or Athena that gives the rows which it gives on DuckDB. It walks DuckDB's parse tree, and
 * knows the type of every value. What has no entry in `constructs/` is refused. Where a translation is exact for the
 * usual values only, a guard fails the statement at any other.
 */
import type { DuckDBConnection } from '@duckdb/node-api';
import { inTimeZone, quoteName } from '../../../platform/duckdb/session.ts';
import { columnsRead } from '../../query/duckdb-columns.ts';
import { parseStatement, type Statement } from '../../query/duckdb-statement.ts';
import { lower } from '../../query/parse-tree/node.ts';
import { clauses } from './constructs/clauses.ts';
import type { Context } from './constructs/construct.ts';
import { nullValue, refuse, type Value } from './constructs/value.ts';
import { translateExpression } from './expressions.ts';
import { findHazards, hazardNames } from './hazards.ts';
import { applyModifiers, type Body } from './modifiers.ts';
import {
  aliased,
  type Field,
  type FindTable,
  type From,
  findColumn,
  foldCase,
  type Relation,
  renamed,
  type Scope,
} from './scope.ts';
import { translateSelect } from './select.ts';
import type { Query, SetOperation } from './syntax.ts';
import { openProbe, unify } from './typing.ts';

const setOperation = async (scope: Scope, node: SetOperation): Promise<Body> => {
  scope.use(clauses.setOperations);
  const left = aliased(scope, await translateQuery(scope, node.left));
  const right = aliased(scope, await translateQuery(scope, node.right));

  const isByName = node.setop_type === 'UNION_BY_NAME';
  if (isByName && [...left.columns, ...right.columns].some(({ name }) => name === ''))
    return refuse('UNION BY NAME of unnamed columns');
  const added = isByName ? right.columns.filter(({ name }) => !findColumn(left.columns, name)) : [];
  const merged = await Array.fromAsync([...left.columns, ...added], async ({ name }, at) => {
    const pick = ({ columns }: From): Value =>
      (isByName ? findColumn(columns, name) : columns[at])?.value ?? nullValue;
    return { name, sides: await unify(scope, [pick(left), pick(right)]) };
  });

  const selects = [left, right].map(
    ({ sql }, side) => `SELECT ${merged.map(({ sides }) => sides[side]?.sql).join(', ')} FROM ${sql}`,
  );
  const operator = `${isByName ? 'UNION' : node.setop_type}${node.setop_all ? ' ALL' : ''}`;
  const fields = merged.map(({ name, sides: [{ type }] }) => ({ name, type }));
  const { sql, columns } = aliased(scope, { sql: `(${selects.join(` ${operator} `)})`, fields });
  return { scope: { ...scope, columns }, columns, source: sql };
};

const translateQuery = async (outer: Scope, node: Query, isNumbered = false): Promise<Relation> => {
  if (node.type !== 'SELECT_NODE' && node.type !== 'SET_OPERATION_NODE') return refuse('WITH RECURSIVE');

  const ctes = new Map(outer.ctes);
  const scope = { ...outer, ctes };
  const definitions: string[] = [];
  for (const { key, value } of node.cte_map.map) {
    const { sql, fields } = renamed(await translateQuery(scope, value.query.node), value.aliases);
    const name = scope.newName('w');
    definitions.push(`${name} (${fields.map((_, at) => `s${at}`).join(', ')}) AS ${sql}`);
    ctes.set(foldCase(key), { sql: name, fields });
  }

  const body =
    node.type === 'SELECT_NODE' ? await translateSelect(scope, node) : await setOperation(scope, node);
  const { sql, fields } = await applyModifiers(body, node.modifiers, isNumbered);
  return { sql: definitions.length > 0 ? `(WITH ${definitions.join(',\n')}\n${sql})` : sql, fields };
};

export type TranslationOptions = Pick<Context, 'decimalRule'> & {
  readonly connection: DuckDBConnection;
  readonly findTable: FindTable;
  readonly zone?: string | undefined;
  readonly use?: Context['use'];
  /** Called for each column of a table that the query may read. It may refuse the column. */
  readonly read?: (field: Field) => void;
  /** Adds a last column with each row's position in the query's order. */
  readonly isNumbered?: boolean;
  /** Translates despite the hazard `top`. */
  readonly allowsTop?: boolean;
};

/** Narrows a table to the columns that a statement may read, which keeps the translation short. */
const narrowed = ({ tree, tables }: Statement, name: string, { sql, fields }: Relation): Relation => {
  const reads = tables.filter(({ table }) => table === name).map((mention) => columnsRead(tree, mention));
  const kept = fields.filter(
    (field) => reads.length === 0 || reads.some((read) => read === 'all' || read.has(lower(field.name))),
  );

  if (kept.length === 0) return { sql: `(SELECT 0 FROM ${sql})`, fields: [{ name: '', type: 'INTEGER' }] };
  return {
    sql: `(SELECT ${kept.map((field) => quoteName(field.name)).join(', ')} FROM ${sql})`,
    fields: kept,
  };
};

/**
 * Translates a query that DuckDB accepts. It reads no rows, and needs no tables in the DuckDB session.
 * @throws Untranslatable
 * @throws QueryError if the query cannot be parsed
 */
export const translate = async (sql: string, options: TranslationOptions): Promise<Relation> => {
  const { connection, findTable, zone = 'UTC', use = () => {}, read, decimalRule } = options;
  const hazards = await findHazards(sql, options);
  if (hazards.has('order')) return refuse(hazardNames.order);
  if (hazards.has('top') && !options.allowsTop) return refuse(hazardNames.top);

  const probe = openProbe(connection);
  let names = 0;
  const newName = (prefix: string): string => `${prefix}${++names}`;

  const translateStatement = async (text: string, isNumbered?: boolean): Promise<Relation> => {
    const statement = await parseStatement(connection, text);
    const table: Scope['table'] = async (namespace, name) => {
      const source = await findTable(namespace, name);
      if ('view' in source) return translateStatement(source.view);

      const relation = narrowed(statement, name, source);
      for (const field of relation.fields) read?.(field);
      return relation;
    };

    const printers = { table, query: translateQuery, expression: translateExpression };
    const scope: Scope = {
      ...printers,
      zone,
      use,
      decimalRule,
      probe,
      newName,
      ctes: new Map(),
      columns: [],
      aliases: [],
    };
    const [{ node }] = statement.tree.statements as [{ node: Query }];
    return translateQuery(scope, node, isNumbered);
  };

  return inTimeZone(connection, zone, () => translateStatement(sql, options.isNumbered));
};

/** Returns a SELECT of a translated query, with these column names. */
export const selectAs = ({ sql }: Relation, names: readonly string[]): string =>
  `SELECT * FROM ${sql} AS translated (${names.map(quoteName).join(', ')})`;
