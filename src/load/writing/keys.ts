import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { type DuckSession, literalPath, quoteName, quoteText } from '../../platform/duckdb/session.ts';

export type CheckedKeys = {
  /** A relation with the key columns of the rows to load. */
  readonly keys: string;
  /**
   * A DuckDB table with the `line` of each excluded row, or undefined if there are none. A row whose key is
   * repeated also has `last_line`, the last line with that key.
   */
  readonly setAside: string | undefined;
};

/**
 * Keys are compared in several passes, so that a sort or hash table stays small. With more keys than `maxPasses`
 * covers, DuckDB spills to disk.
 */
const hashesPerSort = 3_000_000;
const keysPerGrouping = 500_000;
const maxPasses = 32;

/** Returns a condition on the column `hash` for each pass over `count` values. */
const passesOver = (count: number, perPass: number): string[] => {
  const length = Math.min(maxPasses, Math.ceil(count / perPass));
  return Array.from({ length }, (_, pass) => `hash % ${length} = ${pass}`);
};

/**
 * Finds the rows that a load with a key excludes: those whose `problem` column is set, and those whose key a
 * later line repeats. Reads the relation `checked` once, and after that only a temporary file of keys and
 * line numbers.
 */
export const checkKeys = async (
  { connection, folder }: DuckSession,
  checked: string,
  key: readonly { readonly name: string; readonly value: string }[],
): Promise<CheckedKeys> => {
  const change = async (sql: string): Promise<number> =>
    Number((await (await connection.run(sql)).getRows())[0]?.[0]);
  const id = randomUUID();
  const [path, setAside] = [join(folder, `${id}.parquet`), quoteName(`set_aside_${id}`)];
  const values = key.map(({ value }, at) => `${value} AS k${at}`).join(', ');
  const rows = await change(
    `COPY (SELECT line, problem IS NULL AS fits, ${values} FROM ${checked})
     TO ${quoteText(path)} (FORMAT parquet, COMPRESSION lz4_raw, DICTIONARY_SIZE_LIMIT 0)`,
  );
  const file = `read_parquet(${literalPath(path)}, hive_partitioning = false)`;
  let count = await change(
    `CREATE TABLE ${setAside} AS SELECT line, NULL::BIGINT AS last_line FROM ${file} WHERE NOT fits`,
  );
  const names = key.map((_, at) => `k${at}`).join(', ');
  const hashed = `(SELECT *, hash(${names}) AS hash FROM ${file} WHERE fits)`;

  // Sorting hashes costs a fraction of grouping keys, and leaves few or none to group.
  await connection.run('CREATE OR REPLACE TABLE repeated_hashes (hash UBIGINT)');
  let suspects = 0;
  for (const isInPass of passesOver(rows, hashesPerSort)) {
    suspects += await change(
      `INSERT INTO repeated_hashes SELECT hash FROM ${hashed} WHERE ${isInPass} QUALIFY hash = lag(hash) OVER (ORDER BY hash)`,
    );
  }

  for (const isInPass of passesOver(suspects, keysPerGrouping)) {
    const share = `(FROM ${hashed} WHERE hash IN (FROM repeated_hashes WHERE ${isInPass}))`;
    const repeated = `(SELECT ${names}, max(line) AS last_line FROM ${share} GROUP BY ALL HAVING count(*) > 1)`;
    if ((await change(`CREATE OR REPLACE TABLE repeated_keys AS FROM ${repeated}`)) > 0)
      count += await change(
        `INSERT INTO ${setAside} SELECT line, last_line FROM ${share} JOIN repeated_keys USING (${names}) WHERE line < last_line`,
      );
  }

  const named = key.map(({ name }, at) => `k${at} AS ${quoteName(name)}`).join(', ');
  return {
    keys: `(SELECT ${named} FROM ${file}${count > 0 ? ` r ANTI JOIN ${setAside} USING (line)` : ''})`,
    setAside: count > 0 ? setAside : undefined,
  };
};
