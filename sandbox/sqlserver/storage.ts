import pg from 'pg';
import { quoted } from '../../src/migrate/tsql/names.ts';
import { hasHundredNanoseconds, partsOf, targetType } from '../../src/migrate/tsql/types.ts';
import type { Db } from '../../src/platform/postgres/pool.ts';
import { typeNumbers } from './catalogue.ts';
import { StandInError, UnsupportedError } from './errors.ts';

// Maps SQL Server objects to PostgreSQL. SQL Server names are case-insensitive, so all are stored in lower
// case.

/**
 * Returns the PostgreSQL type that stores a T-SQL type. PostgreSQL lacks 100 ns precision and stored offsets,
 * so those types are sortable ISO text.
 */
export const storageType = (type: string): string => {
  const { name } = partsOf(type);
  if (name === 'bit') return 'smallint';
  if (hasHundredNanoseconds(type) || name === 'datetimeoffset' || /varchar$/.test(name)) return 'text';
  if (!targetType(type) && !typeNumbers[name])
    throw new UnsupportedError(`the SQL Server stand-in does not support the type ${type}`);
  return targetType(type) ?? 'text';
};

/** The T-SQL type of a result column, by PostgreSQL's name of its type. */
export const sourceType = (type: string): string => {
  const [, name = type, args = ''] = /^([a-z ]+?)(\([\d,]+\))?(?: with.*)?$/.exec(type) ?? [];
  const types: Readonly<Record<string, string>> = {
    integer: 'int',
    bigint: 'bigint',
    smallint: 'smallint',
    boolean: 'bit',
    numeric: `decimal${args || '(38,13)'}`,
    'double precision': 'float',
    real: 'real',
    date: 'date',
    timestamp: `datetime2${args || '(6)'}`,
    time: `time${args || '(6)'}`,
    uuid: 'uniqueidentifier',
    bytea: 'varbinary(max)',
    character: `char${args}`,
  };
  return types[name] ?? 'nvarchar(max)';
};

export const nameSql = (name: string): string => quoted(name.toLowerCase());

export const pathSql = (path: readonly string[]): string => ['dbo', ...path].slice(-2).map(nameSql).join('.');

/**
 * Returns the SQL Server object id of a table, view or sequence, for which the stand-in uses its PostgreSQL
 * OID.
 */
export const objectId = async (db: Db, path: readonly string[]): Promise<number> => {
  const { rows } = await db.query<{ id: number }>('SELECT $1::regclass::oid::integer AS id', [pathSql(path)]);
  return rows[0]?.id ?? 0;
};

/** Adds a row to sys.objects, and returns its id. */
export const registerObject = async (
  db: Db,
  {
    path,
    type,
    definition,
    parent = 0,
  }: { path: readonly string[]; type: string; definition?: string; parent?: number },
): Promise<number> => {
  const own = /^(U|V|SO)$/.test(type) ? await objectId(db, path) : null;
  const { rows } = await db.query<{ id: number }>(
    `INSERT INTO sys.objects (object_id, schema_id, name, type, parent_object_id, definition)
     SELECT coalesce($1, nextval('sys.object_ids')), schema_id, $2, $3, $4, $5 FROM sys.schemas WHERE lower(name) = lower($6)
     RETURNING object_id AS id`,
    [own, path.at(-1), type, parent, definition ?? null, path.at(-2) ?? 'dbo'],
  );
  if (!rows[0]) throw new StandInError(2760, `The schema ${path.at(-2)} does not exist.`);
  return rows[0].id;
};

/** Runs a statement that PostgreSQL may not support, and returns whether it did. Constraint violations still throw. */
export const tryToEmulate = async (db: Db, sql: string): Promise<boolean> => {
  await db.query('SAVEPOINT play');
  try {
    await db.query(`${sql}\n; RELEASE play`);
    return true;
  } catch (error) {
    if (!(error instanceof pg.DatabaseError) || error.code?.startsWith('23')) throw error;
    await db.query('ROLLBACK TO play');
    return false;
  }
};
