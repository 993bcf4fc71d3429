import { escapeIdentifier } from 'pg';
import type { Db } from '../../platform/postgres/pool.ts';
import { receiverName } from '../../platform/postgres/wal-copy.ts';
import { codeOf } from '../../shared/errors.ts';

/** What a role needs to set and lift the wait for the WAL receiver, and the function that tests each right. */
const rights = [
  {
    privilege: 'ALTER SYSTEM ON PARAMETER synchronous_standby_names',
    test: (role: string) => `has_parameter_privilege(${role}, 'synchronous_standby_names', 'ALTER SYSTEM')`,
  },
  {
    privilege: 'EXECUTE ON FUNCTION pg_reload_conf()',
    test: (role: string) => `has_function_privilege(${role}, 'pg_reload_conf()', 'EXECUTE')`,
  },
];

/** SQL condition: the session's role may set and lift the wait. */
export const hasWalRightsSql = rights.map(({ test }) => test('current_user')).join(' AND ');

/** Returns the GRANT statements that a role lacks to set and lift the wait. They apply to the current database. */
export const missingWalGrants = async (db: Db, role: string): Promise<string[]> => {
  const { rows } = await db.query<{ granted: boolean[] }>(
    `SELECT ARRAY[${rights.map(({ test }) => test('$1::name')).join(', ')}] AS granted`,
    [role],
  );

  return rights
    .filter((_, index) => !rows[0]?.granted[index])
    .map(({ privilege }) => `GRANT ${privilege} TO ${escapeIdentifier(role)};`);
};

/**
 * Gives a role those rights for the wait that the session's role may grant, and returns the statements that are left
 * to a superuser. Does nothing where `lastro backup` cannot stream the WAL, as on Aurora.
 */
export const grantWalRights = async (db: Db, role: string): Promise<string[]> => {
  const { rowCount } = await db.query(
    `SELECT FROM pg_roles WHERE rolname = current_user
       AND (rolsuper OR rolreplication OR EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = $1))`,
    [receiverName],
  );
  if (rowCount === 0) return [];

  // A refused GRANT is either an error or only a warning, so the rights are read again afterwards.
  for (const statement of await missingWalGrants(db, role))
    await db.query(statement).catch((error: unknown) => {
      if (codeOf(error) !== '42501') throw error;
    });
  return missingWalGrants(db, role);
};
