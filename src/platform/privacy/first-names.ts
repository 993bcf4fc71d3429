/** Codes are stored and hashed under the first name of the table that issues them, because a hash cannot be renamed. */
import type { Db } from '../postgres/pool.ts';

type Rename = (target: string) => string;

const readRenames = async (db: Db): Promise<[current: string, first: string][]> => {
  const { rows } = await db.query<{ table_name: string; first_name: string }>('TABLE renamed_tables');
  return rows.map((row) => [row.table_name, row.first_name]);
};

const renaming =
  (pairs: readonly (readonly [string, string])[]): Rename =>
  (target) => {
    const pair = pairs.find(([from]) => target.startsWith(`${from}.`));
    return pair ? pair[1] + target.slice(pair[0].length) : target;
  };

/** Returns a function that gives the stored name of a column such as `silver.clientes.id`. */
export const storedTargets = async (db: Db): Promise<Rename> => renaming(await readRenames(db));

/** The inverse of `storedTargets`. */
export const currentTargets = async (db: Db): Promise<Rename> =>
  renaming((await readRenames(db)).map(([current, first]) => [first, current]));

export const storedTarget = async (db: Db, target: string): Promise<string> =>
  (await storedTargets(db))(target);

export const recordRename = async (db: Db, from: string, to: string): Promise<void> => {
  await db.query(
    `WITH earlier AS (DELETE FROM renamed_tables WHERE table_name = $1 RETURNING first_name)
     INSERT INTO renamed_tables SELECT $2, coalesce((TABLE earlier), $1)
     ON CONFLICT (table_name) DO UPDATE SET first_name = excluded.first_name`,
    [from, to],
  );
};
