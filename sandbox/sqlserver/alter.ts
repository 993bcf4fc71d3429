import type { Db } from '../../src/platform/postgres/pool.ts';
import { createBitTrigger, dropBitTrigger } from './bits.ts';
import { StandInError, UnsupportedError } from './errors.ts';
import { nameSql, objectId, pathSql } from './storage.ts';

// Drops and renames objects, both in PostgreSQL and in the emulated catalog.

type Path = readonly string[];

const named = 'lower(name) = lower($2)';

const indexSql = (table: Path, object: number, name: string): string =>
  pathSql([...table.slice(0, -1), `${object} ${name}`]);

const notFound = (name: string): StandInError =>
  new StandInError(3701, `Cannot drop or rename '${name}', because it does not exist.`);

/** Emulates DROP of a table, view, sequence, procedure, function, trigger or synonym. */
export const dropObject = async (db: Db, path: Path, ifExists: boolean): Promise<void> => {
  const { rows } = await db.query<{ id: number; type: string }>(
    'DELETE FROM sys.objects WHERE object_id = (SELECT sys.find_object($1)) RETURNING object_id AS id, type',
    [path.join('.')],
  );
  const [object] = rows;
  if (!object && ifExists) return;
  if (!object) throw notFound(path.join('.'));

  const relation = { U: 'TABLE', V: 'VIEW', SO: 'SEQUENCE' }[object.type];
  if (relation) await db.query(`DROP ${relation} ${pathSql(path)}`);

  for (const catalog of ['columns', 'computed_columns', 'identities', 'indexes', 'index_columns'])
    await db.query(`DELETE FROM sys.${catalog} WHERE object_id = $1`, [object.id]);
  for (const catalog of ['objects', 'foreign_keys', 'check_constraints', 'default_constraints'])
    await db.query(`DELETE FROM sys.${catalog} WHERE parent_object_id = $1`, [object.id]);
};

/** Emulates `DROP INDEX` and `DROP CONSTRAINT`. */
export const dropConstraint = async (db: Db, table: Path, name: string, ifExists: boolean): Promise<void> => {
  const object = await objectId(db, table);
  const { rows } = await db.query<{ defaulted: string | null }>(
    `WITH f AS (DELETE FROM sys.foreign_keys WHERE parent_object_id = $1 AND ${named} RETURNING name),
       c AS (DELETE FROM sys.check_constraints WHERE parent_object_id = $1 AND ${named} RETURNING name),
       d AS (DELETE FROM sys.default_constraints WHERE parent_object_id = $1 AND ${named} RETURNING parent_column_id),
       i AS (DELETE FROM sys.indexes WHERE object_id = $1 AND ${named} RETURNING index_id),
       x AS (DELETE FROM sys.index_columns WHERE object_id = $1 AND index_id IN (TABLE i))
     SELECT name AS defaulted FROM sys.columns WHERE object_id = $1 AND column_id IN (TABLE d)
     UNION ALL SELECT NULL FROM f UNION ALL SELECT NULL FROM c UNION ALL SELECT NULL FROM i`,
    [object, name],
  );
  if (rows.length === 0 && !ifExists) throw notFound(name);

  const column = rows[0]?.defaulted;
  const action = column
    ? `ALTER ${nameSql(column)} DROP DEFAULT`
    : `DROP CONSTRAINT IF EXISTS ${nameSql(name)}`;
  await db.query(
    `ALTER TABLE ${pathSql(table)} ${action}; DROP INDEX IF EXISTS ${indexSql(table, object, name)}`,
  );
};

/** Emulates `DROP COLUMN`. As in SQL Server, the column's indexes, foreign keys and default must be dropped first. */
export const dropColumn = async (db: Db, table: Path, name: string): Promise<void> => {
  const values = [await objectId(db, table), name];
  const { rows } = await db.query(
    `SELECT FROM sys.columns WHERE object_id = $1 AND ${named} AND (object_id, column_id) IN (
       SELECT object_id, column_id FROM sys.index_columns
       UNION SELECT parent_object_id, parent_column_id FROM sys.default_constraints
       UNION SELECT parent_object_id, parent_column_id FROM sys.foreign_key_columns
         WHERE constraint_object_id IN (SELECT object_id FROM sys.foreign_keys))`,
    values,
  );
  if (rows.length > 0) throw new StandInError(5074, `An object is dependent on column '${name}'.`);

  await dropBitTrigger(db, table);
  await db.query(`ALTER TABLE ${pathSql(table)} DROP ${nameSql(name)}`);
  for (const catalog of ['columns', 'computed_columns', 'identities'])
    await db.query(`DELETE FROM sys.${catalog} WHERE object_id = $1 AND ${named}`, values);
  await createBitTrigger(db, table);
};

/** Emulates `sp_rename` of a table, column or index. */
export const rename = async (db: Db, path: Path, to: string, kind = 'object'): Promise<void> => {
  const from = path.at(-1) ?? '';
  const table = kind === 'object' ? path : path.slice(0, -1);
  const object = await objectId(db, table);
  const change = {
    object: { catalogs: ['objects'], sql: `TABLE ${pathSql(table)} RENAME TO ${nameSql(to)}` },
    column: {
      catalogs: ['columns', 'computed_columns', 'identities'],
      sql: `TABLE ${pathSql(table)} RENAME ${nameSql(from)} TO ${nameSql(to)}`,
    },
    index: {
      catalogs: ['indexes'],
      sql: `INDEX IF EXISTS ${indexSql(table, object, from)} RENAME TO ${nameSql(`${object} ${to}`)}`,
    },
  }[kind];
  if (!change) throw new UnsupportedError(`renaming a ${kind} is not emulated`);

  let renamed = 0;
  for (const catalog of change.catalogs) {
    const sql = `UPDATE sys.${catalog} SET name = $3 WHERE object_id = $1 AND ${named}`;
    renamed += (await db.query(sql, [object, from, to])).rowCount ?? 0;
  }
  if (renamed === 0) throw notFound(from);

  if (nameSql(from) !== nameSql(to)) await db.query(`ALTER ${change.sql}`);
};
