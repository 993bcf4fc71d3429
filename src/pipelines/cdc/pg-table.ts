import type { Db } from '../../platform/postgres/pool.ts';
import { noPrimaryKey } from '../errors.ts';

export type TableColumn = {
  readonly name: string;
  readonly typeOid: number;
  /** SQL name of the type: `bigint`, `character(14)`, `public.estado`. */
  readonly type: string;
  readonly isKey: boolean;
  readonly comment: string | null;
};

/** The name and columns of a PostgreSQL table that a pipeline reads. */
export type SourceTable = {
  readonly schema: string;
  readonly table: string;
  readonly comment: string | null;
  readonly columns: readonly TableColumn[];
};

/** Quotes a PostgreSQL identifier. */
export const pgName = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export const pgTable = ({ schema, table }: { schema: string; table: string }): string =>
  `${pgName(schema)}.${pgName(table)}`;

/** Parses `pedidos` or `vendas.pedidos`. The default schema is `public`. @throws Error */
export const parseTable = (text: string): { schema: string; table: string } => {
  const parts = text.split('.');
  const [schema = '', table = ''] = parts.length === 1 ? ['public', text] : parts;
  if (parts.length > 2 || schema === '' || table === '')
    throw new Error(`expected a table as schema.table, found ${JSON.stringify(text)}`);
  return { schema, table };
};

/**
 * Reads a table's columns in order, and marks those of the primary key. Generated columns are omitted, as in
 * pgoutput.
 * @throws Error if the table does not exist or has no primary key
 */
export const readTable = async (db: Db, name: string): Promise<SourceTable> => {
  const { schema, table } = parseTable(name);
  const { rows: columns } = await db.query<TableColumn & { about: string | null }>(
    `SELECT a.attname AS name, a.atttypid::int8::int AS "typeOid", format_type(a.atttypid, a.atttypmod) AS type,
            col_description(c.oid, a.attnum) AS comment, obj_description(c.oid, 'pg_class') AS about,
            coalesce(a.attnum = ANY (i.indkey::int2[]), false) AS "isKey"
     FROM pg_class c
     JOIN pg_namespace n ON n.oid = c.relnamespace
     JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
     LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indisprimary
     WHERE n.nspname = $1 AND c.relname = $2 AND c.relkind IN ('r', 'p') ORDER BY a.attnum`,
    [schema, table],
  );
  if (columns.length === 0)
    throw new Error(
      `table ${schema}.${table} does not exist in the source database, or this role cannot see it`,
    );
  if (!columns.some(({ isKey }) => isKey)) throw new Error(noPrimaryKey(`${schema}.${table}`));
  return { schema, table, comment: columns[0]?.about ?? null, columns };
};

/** The columns of the primary key, in the table's order. */
export const keyColumns = ({ columns }: SourceTable): TableColumn[] => columns.filter(({ isKey }) => isKey);

/** The columns of a SELECT that gives each value as PostgreSQL's text. */
export const textColumns = (columns: readonly TableColumn[]): string =>
  columns.map(({ name }) => `${pgName(name)}::text AS ${pgName(name)}`).join(', ');

/** Returns the source's address for display, without user and password. */
export const sourceAddress = (url: string, table: SourceTable): string => {
  const { hostname, port, pathname } = new URL(url);
  return `postgres://${hostname}:${port || 5432}${pathname} ${table.schema}.${table.table}`;
};
