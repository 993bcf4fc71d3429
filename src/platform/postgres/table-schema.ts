import type { Db } from './pool.ts';

/** The schema that holds Lastro's tables. It is `public` unless the installing role had another first in its `search_path`. */
export const schemaOfTables = async (db: Db): Promise<string> => {
  const { rows } = await db.query<{ name: string }>(
    `SELECT nspname AS name FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
     WHERE pg_class.oid = to_regclass('lastro_migrations')`,
  );
  if (!rows[0]) throw new Error('the table lastro_migrations does not exist');
  return rows[0].name;
};

/** The SECURITY DEFINER functions that migrations create with `search_path = public`. */
const definerFunctions = ['travar_ordem', 'aplicar_epoca', 'journal_row'];

/**
 * Sets the `search_path` of the SECURITY DEFINER functions to the schema of Lastro's tables, if that is not
 * `public`. The migrations that create the functions cannot be edited once applied.
 */
export const bindFunctionsToSchema = async (db: Db): Promise<void> => {
  const { rows } = await db.query<{ statement: string }>(
    `SELECT format('ALTER FUNCTION %s SET search_path = %s, pg_temp', pg_proc.oid::regprocedure, pronamespace::regnamespace) AS statement
     FROM pg_proc JOIN pg_class ON pg_class.oid = to_regclass('lastro_migrations') AND relnamespace = pronamespace
     WHERE proname = ANY ($1) AND 'search_path=public, pg_temp' = ANY (proconfig)
       AND pronamespace IS DISTINCT FROM to_regnamespace('public')`,
    [definerFunctions],
  );
  for (const { statement } of rows) await db.query(statement);
};
