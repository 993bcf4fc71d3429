import pg from 'pg';
import { type LocalFile, type Scratch, spool } from '../../files/files.ts';
import type { PrimitiveType } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import { connectionOptions } from '../../platform/postgres/connection.ts';
import { copyOutOf } from '../../platform/postgres/copy.ts';
import { messageOf } from '../../shared/errors.ts';

export type PostgresSource = { readonly url: string } & (
  | { readonly table: string }
  | { readonly query: string }
);

/** A query's result as a CSV file without a header. A `numeric` without a declared scale has no type yet. */
export type PostgresFile = LocalFile & {
  readonly fields: readonly { readonly title: string; readonly type: PrimitiveType | 'numeric' }[];
  /** The comment of the table, and of each field that is a column of a table or view. */
  readonly comments: { readonly table: string | null; readonly fields: readonly (string | null)[] };
};

export const isPostgresUrl = (text: string): boolean => /^postgres(ql)?:\/\//.test(text);

/** The address without credentials and parameters, for messages and run records. */
export const postgresName = (source: PostgresSource): string => {
  const url = URL.parse(source.url);
  return `postgres://${url?.host ?? ''}${url?.pathname ?? ''} ${'table' in source ? source.table : '(query)'}`;
};

const { builtins } = pg.types;
const types: Readonly<Record<number, PrimitiveType>> = {
  [builtins.BOOL]: 'boolean',
  [builtins.INT2]: 'int',
  [builtins.INT4]: 'int',
  [builtins.INT8]: 'long',
  [builtins.FLOAT4]: 'float',
  [builtins.FLOAT8]: 'double',
  [builtins.DATE]: 'date',
  [builtins.TIME]: 'time',
  [builtins.TIMESTAMP]: 'timestamp',
  [builtins.TIMESTAMPTZ]: 'timestamptz',
  [builtins.UUID]: 'uuid',
  [builtins.BYTEA]: 'binary',
  [builtins.MONEY]: 'decimal(19,2)',
};

const typeOf = ({ dataTypeID, dataTypeModifier }: pg.FieldDef): PrimitiveType | 'numeric' => {
  if (dataTypeID !== builtins.NUMERIC) return types[dataTypeID] ?? 'string';
  // The modifier is ((precision << 16) | scale) + 4, or -1 if none was declared.
  const [precision, scale] = [(dataTypeModifier - 4) >> 16, (dataTypeModifier - 4) & 0xffff];
  return precision >= 1 && precision <= 38 && scale <= precision
    ? `decimal(${precision},${scale})`
    : 'numeric';
};

const readComments = async (
  client: pg.Client,
  source: PostgresSource,
  fields: readonly pg.FieldDef[],
): Promise<PostgresFile['comments']> => {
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
  source: PostgresSource,
): Promise<PostgresFile> => {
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
    postgresName(source),
    copyOutOf(client as unknown as pg.PoolClient, copy),
  );
  return {
    ...file,
    fields: fields.map((field) => ({ title: field.name, type: typeOf(field) })),
    comments: await readComments(client, source, fields),
  };
};

/** Copies a table or a query's result from one snapshot, in a read-only transaction. @throws ExpectedError */
export const copyFromPostgres = async (scratch: Scratch, source: PostgresSource): Promise<PostgresFile> => {
  let client: pg.Client | undefined;
  const stop = (): void => void client?.connection.stream.destroy();
  scratch.signal?.addEventListener('abort', stop);
  try {
    // Skip the pool's check for a writable server, because a read replica is a valid source.
    const { onConnect: _, ...options } = connectionOptions(source.url);
    client = new pg.Client(options).on('error', () => {});
    await client.connect();
    return await copyQuery(scratch, client, source);
  } catch (error) {
    scratch.signal?.throwIfAborted();
    const reason = messageOf(error instanceof AggregateError ? error.errors[0] : error);
    throw new ExpectedError(`cannot read ${postgresName(source)}: ${reason}`, 1, { cause: error });
  } finally {
    scratch.signal?.removeEventListener('abort', stop);
    stop();
  }
};
