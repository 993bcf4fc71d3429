import pg from 'pg';
import { type Scratch, spool } from '../../files/files.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { postgresType } from '../../platform/postgres/column-types.ts';
import { connectionOptions } from '../../platform/postgres/connection.ts';
import { copyOutOf } from '../../platform/postgres/copy.ts';
import { type DatabaseFile, type DatabaseSource, databaseName } from './database.ts';

const { builtins } = pg.types;

const readComments = async (
  client: pg.Client,
  source: DatabaseSource,
  fields: readonly pg.FieldDef[],
): Promise<DatabaseFile['comments']> => {
  const { rows } = await client.query(
    `SELECT obj_description($1::regclass, 'pg_class') AS "table", ARRAY(
       SELECT col_description(relation, number)
       FROM unnest($2::oid[], $3::int[]) WITH ORDINALITY AS f (relation, number, at) ORDER BY at) AS fields`,
    [
      'table' in source ? source.table : null,
      fields.map(({ tableID }) => tableID),
      fields.map(({ columnID }) => columnID),
    ],
  );
  return rows[0];
};

const copyQuery = async (
  scratch: Scratch,
  client: pg.Client,
  source: DatabaseSource,
): Promise<DatabaseFile> => {
  await client.query(`BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
    SET LOCAL DateStyle = ISO; SET LOCAL TimeZone = UTC; SET LOCAL extra_float_digits = 3; SET LOCAL client_encoding = UTF8`);
  const tableOf = async (name: string): Promise<string> =>
    (await client.query('SELECT $1::regclass::text AS name', [name])).rows[0].name;
  const query =
    'table' in source ? `TABLE ${await tableOf(source.table)}` : source.query.replace(/[;\s]+$/, '');
  // The bind parameter makes the server reject anything but a single statement.
  const { fields } = await client.query(`SELECT * FROM (${query}\n) q LIMIT $1`, [0]);
  const aliases = fields.map((_, at) => quoteName(`c${at}`));
  const selected = fields.map(({ dataTypeID }, at) =>
    dataTypeID === builtins.BYTEA
      ? `encode(c${at}, 'hex')`
      : dataTypeID === builtins.MONEY
        ? `c${at}::numeric`
        : `c${at}`,
  );
  const copy = `COPY (SELECT row_number() OVER (), ${selected.join(', ')} FROM (${query}\n) q (${aliases.join(', ')})) TO STDOUT (FORMAT csv)`;
  const file = await spool(
    scratch,
    databaseName(source),
    copyOutOf(client as unknown as pg.PoolClient, copy),
  );
  return {
    ...file,
    fields: fields.map((field) => ({ title: field.name, type: postgresType(field) })),
    comments: await readComments(client, source, fields),
  };
};

/** Copies a table or a query's result from one snapshot, in a read-only transaction. */
export const copyFromPostgres = async (scratch: Scratch, source: DatabaseSource): Promise<DatabaseFile> => {
  // Skip the pool's check for a writable server, because a read replica is a valid source.
  const { onConnect: _, ...options } = connectionOptions(source.url);
  const client = new pg.Client(options).on('error', () => {});
  const stop = (): void => void client.connection.stream.destroy();
  scratch.signal?.addEventListener('abort', stop);
  try {
    await client.connect();
    return await copyQuery(scratch, client, source);
  } finally {
    scratch.signal?.removeEventListener('abort', stop);
    stop();
  }
};
