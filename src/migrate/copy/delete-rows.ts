import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import { columnListSql } from '../state/parts.ts';
import { quotedPath } from '../tsql/names.ts';

/**
 * A table outside the migration that a DELETE can affect. The affected rows are those whose `own` columns
 * equal the `referenced` columns of a deleted row.
 */
type Reached = Readonly<Record<'name' | 'link' | 'own' | 'referenced', string>>;

/**
 * Finds the tables outside the migration that a DELETE can affect through foreign keys or inheritance.
 * Deferred NO ACTION foreign keys are skipped, because they are checked only after the rows are reloaded.
 */
const reachedSql = `
  SELECT i.identity AS name, link, own, referenced FROM (
    SELECT conrelid, 'foreign key ' || quote_ident(conname), ${columnListSql('conrelid', 'conkey')}, ${columnListSql('confrelid', 'confkey')}
    FROM pg_constraint WHERE confrelid = $2::regclass AND conparentid = 0 AND NOT (condeferred AND confdeltype = 'a')
    UNION ALL SELECT inhrelid, 'inheritance', 'tableoid', 'tableoid' FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid
    WHERE inhparent = $2::regclass AND NOT relispartition
  ) AS r (oid, link, own, referenced), pg_identify_object_as_address('pg_class'::regclass, r.oid, 0) AS address,
    pg_identify_object('pg_class'::regclass, r.oid, 0) AS i
  WHERE i.identity NOT IN (SELECT identity FROM lastro_migrate.objects WHERE migration = $1 AND class = 'pg_class')
    AND array_to_string(address.object_names, '.') NOT IN (
      SELECT jsonb_array_elements(plan -> 'tables') ->> 'target' FROM lastro_migrate.records WHERE migration = $1)`;

/**
 * Deletes the rows of a table that meet a condition, or all of them.
 * @throws ExpectedError if that would delete, change or orphan rows of a table outside the migration
 */
export const deleteRows = async (
  tx: Tx,
  migration: string,
  table: PlanTable,
  condition?: string,
): Promise<void> => {
  const path = quotedPath(table.target);
  const rows = `FROM ${path} WHERE ${condition ?? 'true'}`;
  const { rows: reached } = await tx.query<Reached>(reachedSql, [migration, path]);
  for (const { name, link, own, referenced } of reached) {
    // Locks the table, so that no row arrives between the check and the deletion.
    await tx.query(`LOCK TABLE ${name} IN SHARE MODE`);
    const { rowCount } = await tx.query(
      `SELECT FROM ${name} WHERE (${own}) IN (SELECT ${referenced} ${rows}) LIMIT 1`,
    );
    if (rowCount === 1)
      throw new ExpectedError(
        `Replacing rows of ${table.target} would affect rows of ${name}, which is not part of the plan. ` +
          `Remove its ${link} until the cutover, and run the command again`,
        1,
      );
  }
  await tx.query(condition === undefined && reached.length === 0 ? `TRUNCATE ${path}` : `DELETE ${rows}`);
};
