import pg from 'pg';
import { type Description, type Selection, type SourceColumn, subquerySql } from '../relation.ts';
import { postgresColumn } from './columns.ts';

type CatalogColumn = Pick<
  SourceColumn,
  'name' | 'identity' | 'sourceType' | 'comment' | 'isIndexed' | 'isGenerated'
> & {
  readonly isGranted: boolean;
};

// Servers before version 12 lack `attgenerated`, so it is read through JSON.
const columnsSql = `
  SELECT attname AS name, concat(attrelid, ' ', attnum) AS identity, format_type(atttypid, atttypmod) AS "sourceType",
    col_description(attrelid, attnum) AS comment, to_json(a) ->> 'attgenerated' <> '' AS "isGenerated",
    has_column_privilege(attrelid, attnum, 'SELECT') AS "isGranted",
    EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indkey[0] = attnum AND indpred IS NULL) AS "isIndexed"
  FROM pg_attribute a WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

const tableSql = `
  SELECT nspname || '.' || relname AS name, format('%I.%I AS t', nspname, relname) AS "fromSql",
    obj_description(c.oid, 'pg_class') AS comment, relkind = 'v' AS "isComputed",
    ARRAY(SELECT attname::text FROM pg_constraint, unnest(conkey) WITH ORDINALITY AS k (number, at), pg_attribute
      WHERE conrelid = c.oid AND contype = 'p' AND attrelid = c.oid AND attnum = number ORDER BY at) AS "primaryKey"
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = $1::regclass`;

/** A result describes a domain by its base type. The parameter makes the server reject a second statement. */
const fieldsOf = async (db: pg.Client, select: string): Promise<pg.FieldDef[]> =>
  (await db.query(`${select} LIMIT $1`, [0])).fields;

/** Quotes a name such as `Contas` if a table has it, and none has the lower-case name that SQL would take it for. */
const resolveName = async (db: pg.Client, name: string): Promise<string> => {
  if (name.includes('"')) return name;

  const folded = name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  const { rows } = await db.query<{ name: string }>(
    `SELECT c.oid::regclass::text AS name
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, unnest($1::text[]) WITH ORDINALITY AS s (spelling, at)
     WHERE nspname || '.' || relname = spelling OR (relname = spelling AND pg_table_is_visible(c.oid))
     ORDER BY at, relname = spelling LIMIT 1`,
    [[folded, name]],
  );
  return rows[0]?.name ?? name;
};

const describeTable = async (db: pg.Client, stated: string): Promise<Description> => {
  const name = await resolveName(db, stated);
  const [table] = (await db.query<Omit<Description, 'columns' | 'denied'>>(tableSql, [name])).rows;
  if (!table) throw new Error(`relation ${name} does not exist`);

  const { rows: declared } = await db.query<CatalogColumn>(columnsSql, [name]);
  const denied = declared.filter(({ isGranted }) => !isGranted).map((column) => column.name);
  const granted = declared
    .filter(({ isGranted }) => isGranted)
    .map((column) => ({ ...column, orderSql: `t.${pg.escapeIdentifier(column.name)}` }));

  const fields = await fieldsOf(
    db,
    `SELECT ${granted.map(({ orderSql }) => orderSql).join(', ')} FROM ${table.fromSql}`,
  );
  const columns = granted.flatMap((column, at) =>
    fields[at] ? postgresColumn(column, fields[at], table) : [],
  );
  return { ...table, columns, denied: denied.length > 0 ? denied : undefined };
};

const describeQuery = async (db: pg.Client, query: string): Promise<Description> => {
  const fields = await fieldsOf(db, `SELECT * FROM ${subquerySql(query)} t`);
  const { rows: comments } = await db.query<{ comment: string | null }>(
    `SELECT col_description(relation, number) AS comment
     FROM unnest($1::oid[], $2::int[]) WITH ORDINALITY AS f (relation, number, at) ORDER BY at`,
    [fields.map(({ tableID }) => tableID), fields.map(({ columnID }) => columnID)],
  );

  // The columns get aliases, because their names may repeat.
  const fromSql = `${subquerySql(query)} t (${fields.map((_, at) => `c${at}`).join(', ')})`;
  const columns = fields.map((field, at) => {
    const comment = comments[at]?.comment ?? null;
    const column = { name: field.name, comment, sourceType: '', isIndexed: false, orderSql: `t.c${at}` };
    return postgresColumn(column, field, { isComputed: true });
  });
  return {
    name: '(query)',
    comment: null,
    isComputed: true,
    columns,
    denied: undefined,
    primaryKey: [],
    fromSql,
  };
};

/** A table's name is resolved as in SQL, or else as it is written. */
export const describePostgres = (db: pg.Client, selection: Selection): Promise<Description> =>
  'table' in selection ? describeTable(db, selection.table) : describeQuery(db, selection.query);
