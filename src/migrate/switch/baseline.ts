import pg from 'pg';
import { copyInto, copyOutOf } from '../../platform/postgres/copy.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import { ObjectNotFoundError } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import type { MigrateDeps } from '../copy/deps.ts';
import { stagingPrefix } from '../copy/stage.ts';
import { hashTable, haveSameRows } from '../copy/transform/hashes.ts';
import type { Certificate, TransformedTable } from '../state/certificate.ts';
import { printSettings, setLocally } from '../state/settings.ts';
import { baselineNotStoredNotice } from './notices.ts';

// The transformed tables as they were at the cutover, from which a rollback learns what the applications have changed.

export const certifiedTables = ({ transformation }: Certificate): TransformedTable[] => [
  ...(transformation?.tables ?? []),
  ...(transformation?.otherTables ?? []),
];

const keyOf = ({ migration, certificateId }: Certificate, at: number): string =>
  `${stagingPrefix(migration)}${certificateId}/${at + 1}.copy`;

/**
 * Runs `work`, which switches the applications, and meanwhile saves the transformed tables from a snapshot that was taken
 * before. So the downtime does not wait for them. If that fails, a rollback saves whole tables instead of their changes.
 */
export const savingBaseline = async <Result>(
  { target, store, notify }: MigrateDeps,
  certificate: Certificate,
  work: () => Promise<Result>,
): Promise<Result> => {
  const tables = certifiedTables(certificate);
  if (tables.length === 0) {
    return work();
  }

  const snapshot = Promise.withResolvers<void>();
  const save = async (): Promise<void> => {
    const client = await target.connect();
    client.on('error', () => {});

    try {
      await client.query(
        `BEGIN ISOLATION LEVEL REPEATABLE READ; ${setLocally(printSettings)}; SAVEPOINT unlocked`,
      );
      snapshot.resolve();

      for (const [at, { name }] of tables.entries().filter(([, { rows }]) => rows !== null)) {
        await store.put(
          keyOf(certificate, at),
          copyOutOf(client as unknown as Db, `COPY (TABLE ${name}) TO STDOUT`),
        );
        await client.query('ROLLBACK TO unlocked');
      }
    } finally {
      client.release(true);
    }
  };

  const saving = save().catch((error: unknown) =>
    notify?.(baselineNotStoredNotice({ cause: messageOf(error) })),
  );
  await Promise.race([snapshot.promise, saving]);
  return work().finally(() => saving);
};

/** Fills the temporary table `lastro_changes`. A table without a primary key has no changed rows, only inserted and deleted ones. */
const findChanges = async (tx: Tx, table: string): Promise<number> => {
  const { rows: key } = await tx.query<{ name: string }>(
    `SELECT '(r).' || quote_ident(attname) AS name FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
     WHERE indrelid = $1::regclass AND indisprimary`,
    [table],
  );
  const rowsOnlyIn = (one: string, other: string): string =>
    `SELECT r, ${key.length > 0 ? `ROW(${key.map(({ name }) => name)})::text` : 'NULL::text'} AS key FROM (
       SELECT line::${table} AS r FROM (SELECT (t.*)::text AS line FROM ${one} t EXCEPT ALL SELECT (t.*)::text FROM ${other} t) AS lines
       OFFSET 0) AS rows`;

  const { rowCount } = await tx.query(
    `CREATE TEMP TABLE lastro_changes ON COMMIT DROP AS
     WITH later AS (${rowsOnlyIn(table, 'pg_temp.lastro_baseline')}), earlier AS (${rowsOnlyIn('pg_temp.lastro_baseline', table)})
     SELECT CASE WHEN earlier.key IS NULL THEN 'inserted' ELSE 'changed' END AS lastro_change, (later.r).* FROM later LEFT JOIN earlier USING (key)
     UNION ALL SELECT 'deleted', (r).* FROM earlier WHERE NOT EXISTS (SELECT FROM later WHERE later.key = earlier.key)`,
  );
  return rowCount ?? 0;
};

/**
 * Passes a table's inserted, changed and deleted rows to `write` as CSV, and returns their number. Returns undefined if the
 * certified rows are missing or no longer fit the table, or if the target allows no temporary table.
 */
export const writeChanges = async (
  { target, store }: MigrateDeps,
  certificate: Certificate,
  table: string,
  write: (csv: Iterable<Buffer>) => Promise<void>,
): Promise<number | undefined> => {
  const tables = certifiedTables(certificate);
  const at = tables.findIndex(({ name }) => name === table);

  try {
    return await transaction(target, async (tx) => {
      await tx.query(
        `${setLocally(printSettings)}; CREATE TEMP TABLE lastro_baseline (LIKE ${table}) ON COMMIT DROP`,
      );
      const stored = await store.get(keyOf(certificate, at));
      await copyInto(tx, 'COPY pg_temp.lastro_baseline FROM STDIN', stored.stream());
      if (!haveSameRows(await hashTable(tx, 'pg_temp.lastro_baseline'), tables[at])) {
        return undefined;
      }

      const count = await findChanges(tx, table);
      // An unread answer would block the connection if the file cannot be written.
      await write(
        await Array.fromAsync(copyOutOf(tx, 'COPY pg_temp.lastro_changes TO STDOUT (FORMAT csv, HEADER)')),
      );
      return count;
    });
  } catch (error) {
    const isUnfit = error instanceof pg.DatabaseError && /^(2[235]|42)/.test(error.code ?? '');
    if (isUnfit || error instanceof ObjectNotFoundError) {
      return undefined;
    }
    throw error;
  }
};
