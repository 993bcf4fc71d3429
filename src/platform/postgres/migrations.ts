import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type pg from 'pg';
import { messageOf } from '../../shared/errors.ts';
import { ExpectedError, expectedError } from '../errors.ts';
import type { Db } from './pool.ts';
import { bindFunctionsToSchema } from './table-schema.ts';
import { conversionMarker, isFirstRelease } from './upgrade/first-release.ts';

export type Migration = {
  number: number;
  name: string;
  sql: string;
  checksum: string;
};

/** A row of `lastro_migrations`. */
export type AppliedMigration = Omit<Migration, 'sql'>;

export const migrationsFolder = fileURLToPath(new URL('../../../migrations', import.meta.url));

const fileName = /^(\d{4})_[a-z0-9_]+\.sql$/;

/** Several processes may migrate at startup; this advisory lock serializes them. */
const migrationKey = 5_278_000_002;

/**
 * Reads the numbered migration files of a folder, in order.
 * @throws Error for a malformed file name, or a number that is missing or used twice.
 */
export const readMigrations = async (folder: string = migrationsFolder): Promise<Migration[]> => {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.sql')).sort();
  const migrations: Migration[] = [];
  for (const name of names) {
    const number = Number(fileName.exec(name)?.[1] ?? Number.NaN);
    if (Number.isNaN(number))
      throw new Error(`migration ${name}: expected a name like 0007_what_it_adds.sql`);
    if (number !== migrations.length + 1)
      throw new Error(
        `migration ${name}: expected the number ${migrations.length + 1} after ${migrations.at(-1)?.name ?? 'nothing'}`,
      );
    // Every command reads these files, and the thread pool would cost ten times as much.
    const sql = readFileSync(join(folder, name), 'utf8');
    // Normalise line endings, so that a CRLF checkout has the same checksum.
    const checksum = hash('sha256', sql.replaceAll('\r\n', '\n'));
    migrations.push({ number, name, sql, checksum });
  }
  return migrations;
};

/**
 * Applies the missing migrations in order, each in its own transaction, one process at a time. Returns their names.
 * `before` runs first under the same lock, and only if there is something to apply.
 * @throws ExpectedError if the database is from 0.1.0 and `before` did not convert it, if it has a
 * migration of a newer version, if an applied file was edited, or if a migration fails (earlier ones stay applied)
 */
export const migrate = async (
  pool: pg.Pool,
  migrations?: Migration[],
  before?: (client: pg.PoolClient, applied: AppliedMigration[]) => Promise<void>,
): Promise<string[]> => {
  const wanted = migrations ?? (await readMigrations());
  const isCurrent = (applied: AppliedMigration[]): boolean =>
    !isFirstRelease(applied) && missing(wanted, applied).length === 0;
  const client = await pool.connect();
  try {
    if (isCurrent(await readApplied(client))) return [];
    await client.query('SELECT pg_advisory_lock($1)', [migrationKey]);
    try {
      const applied = await readApplied(client);
      if (!isCurrent(applied)) await before?.(client, applied);
      return await applyMissing(client, wanted);
    } finally {
      await client.query('SELECT pg_advisory_unlock($1)', [migrationKey]);
    }
  } finally {
    client.release();
  }
};

/**
 * Returns each migration's state in a database, without changing the database. `too new`: applied, but unknown to
 * this version of Lastro. `altered`: applied with contents that differ from this version's file.
 */
export const schemaStatus = async (
  db: Db,
  migrations?: Migration[],
): Promise<{ name: string; state: 'applied' | 'missing' | 'too new' | 'altered' }[]> => {
  const wanted = migrations ?? (await readMigrations());
  const applied = await readApplied(db);
  if (isFirstRelease(applied))
    return [conversionMarker, ...wanted].map(({ name }) => ({ name, state: 'missing' }));
  const has = new Map(applied.map((each) => [each.number, each]));
  const known = new Set(wanted.map(({ number }) => number));
  const own = wanted.map(({ number, name, checksum }) => {
    const found = has.get(number);
    const state = !found ? 'missing' : found.checksum === checksum ? 'applied' : 'altered';
    return { name, state } as const;
  });
  const others = applied
    .filter(({ number }) => !known.has(number))
    .map(({ name }) => ({ name, state: 'too new' }) as const);
  return [...own, ...others];
};

/**
 * The names of the migrations that a database lacks. Changes nothing.
 * @throws ExpectedError as `migrate` does, for a database of another version
 */
export const pendingMigrations = async (pool: pg.Pool): Promise<string[]> =>
  missing(await readMigrations(), await readApplied(pool)).map(({ name }) => name);

const applyMissing = async (client: pg.PoolClient, wanted: Migration[]): Promise<string[]> => {
  const pending = missing(wanted, await readApplied(client));
  // The triggers of migrations 0055 to 0127 write to `compatible`. Migration 0133 drops it with them.
  await client.query(
    `CREATE TABLE IF NOT EXISTS lastro_migrations (
       number integer PRIMARY KEY,
       name text NOT NULL,
       checksum text NOT NULL,
       compatible boolean NOT NULL DEFAULT false,
       applied_at timestamptz NOT NULL DEFAULT now())`,
  );
  for (const migration of pending) await inSchemaTransaction(client, () => applyMigration(client, migration));
  return pending.map(({ name }) => name);
};

/** The applied migrations in order; none for an empty database. */
export const readApplied = async (db: Db): Promise<AppliedMigration[]> => {
  const { rows: tables } = await db.query("SELECT to_regclass('lastro_migrations') IS NOT NULL AS there");
  if (tables[0]?.there !== true) return [];
  const { rows } = await db.query<AppliedMigration>(
    'SELECT * FROM lastro_migrations WHERE number <> $1 ORDER BY number',
    [conversionMarker.number],
  );
  return rows;
};

/**
 * Returns the migrations still to apply. Throws if the applied migrations are incompatible with this
 * version's files.
 */
const missing = (wanted: Migration[], applied: AppliedMigration[]): Migration[] => {
  if (isFirstRelease(applied))
    throw new ExpectedError(
      'the database was created by lastro 0.1.0 and needs an upgrade. Stop all 0.1.0 processes, back up the ' +
        'database and run `lastro schema upgrade`; see docs/operations/upgrading.md. Nothing was changed.',
      1,
    );
  for (const { number, name, checksum } of applied) {
    const own = wanted.find((migration) => migration.number === number);
    if (own === undefined) {
      throw new ExpectedError(
        `the database was upgraded by a newer lastro: it has the migration ${name}, and this version's last is ` +
          `${wanted.at(-1)?.name ?? 'none'}. Use the newer version, or restore the backup from before the upgrade ` +
          'as described in docs/operations/upgrading.md. Nothing was changed.',
        1,
      );
    }
    if (own.checksum !== checksum) {
      throw new ExpectedError(
        `migration ${own.name} does not match the one applied to this database (applied: SHA-256 ` +
          `${checksum.slice(0, 12)}…, this version: ${own.checksum.slice(0, 12)}…). If the file was ` +
          'edited, restore it and add a new migration instead. If an unreleased version created the ' +
          'database, keep using that version. Nothing was changed.',
        1,
      );
    }
  }
  const done = new Set(applied.map(({ number }) => number));
  return wanted.filter(({ number }) => !done.has(number));
};

/** Runs `work` in a transaction without a statement timeout: rewriting a large table takes long. */
export const inSchemaTransaction = async (
  client: pg.PoolClient,
  work: () => Promise<void>,
): Promise<void> => {
  await client.query('BEGIN; SET LOCAL statement_timeout = 0');
  try {
    await work();
    await client.query('COMMIT');
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  }
};

/**
 * Runs a script in the caller's transaction.
 * @throws ExpectedError with the script's name and line
 */
export const runScript = async (client: pg.PoolClient, name: string, sql: string): Promise<void> => {
  try {
    await client.query(sql);
  } catch (error) {
    const known = expectedError(error);
    if (known) throw known;
    const { position, detail } = error as pg.DatabaseError;
    const line = position ? ` at line ${sql.slice(0, Number(position)).split('\n').length}` : '';
    // Include the error's detail only if it lists dependent objects, since other details may quote row data.
    const dependents = detail?.includes(' depends on ') ? ` (${detail.replaceAll('\n', '; ')})` : '';
    throw new ExpectedError(
      `migration ${name} failed${line}: ${messageOf(error)}${dependents}. It was rolled back.`,
      1,
    );
  }
};

/** Records a migration as applied, in the caller's transaction. */
export const recordMigration = async (
  client: pg.PoolClient,
  { number, name, checksum }: AppliedMigration,
): Promise<void> => {
  await client.query('INSERT INTO lastro_migrations (number, name, checksum) VALUES ($1, $2, $3)', [
    number,
    name,
    checksum,
  ]);
};

/** Runs and records a migration in the caller's transaction. */
export const applyMigration = async (client: pg.PoolClient, migration: Migration): Promise<void> => {
  await runScript(client, migration.name, migration.sql);
  await bindFunctionsToSchema(client);
  await recordMigration(client, migration);
};
