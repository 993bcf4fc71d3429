import type { Pool } from 'pg';
import { addressOf } from '../platform/postgres/pool.ts';
import { readCatalogue } from '../platform/privacy/catalogue.ts';
import type { DatabaseFinding } from '../platform/privacy/search.ts';
import { openDatabase, schema } from './database/open-database.ts';

/** The table and column that store the members' CPFs and CNPJs, as named in an erasure report. */
export const membersColumn = { table: `${schema}.consorciado`, column: 'documento' } as const;

/**
 * Finds a person among the members in the consórcio database, if that database exists. Lastro only reads it,
 * so an erasure keeps the rows found.
 * @throws if the database cannot be read
 */
export const searchMembers = async (
  db: Pool,
  url: string | undefined,
  cpf: string,
): Promise<DatabaseFinding[]> => {
  const { rows: local } = await db.query('SELECT WHERE to_regclass($1) IS NOT NULL', [membersColumn.table]);
  if (url === undefined && local.length === 0) return [];
  const database = openDatabase(url ?? addressOf(db), 1);
  const rows = await database.countMembers(cpf).finally(database.close);
  return readCatalogue()
    .filter(({ external }) => rows > 0 && membersColumn.table in external)
    .map(({ name, ground, retention }) => ({
      activity: name,
      ...membersColumn,
      rows,
      treatment: 'kept',
      ground,
      retention,
    }));
};
