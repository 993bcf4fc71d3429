/** What `lastro rename` must know about a consolidation, and how a run notices that it is needed. */

import { findTable, type Lake, removedDefinitionsSql } from '../lake/lake.ts';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';
import { scheduledConsolidations } from './declared.ts';
import { consolidationRecords } from './dropping.ts';
import { consolidateKinds, pipeline } from './runs.ts';

export const renameConsolidation = async (tx: Tx, from: string, to: string): Promise<void> => {
  for (const records of consolidationRecords) {
    await tx.query(`UPDATE ${records} SET table_name = $2 WHERE table_name = $1`, [from, to]);
  }

  // A dropped table of the new name may have left days in the ledger; see `ledgerSource`.
  await tx.query(
    `UPDATE intervals i SET source = left(source, -length($2)) || $3 WHERE pipeline = $1 AND right(source, length($2) + 3) = ' > ' || $2
       AND NOT EXISTS (SELECT FROM intervals WHERE pipeline = $1 AND source = left(i.source, -length($2)) || $3)`,
    [pipeline, from, to],
  );
  await tx.query(
    `UPDATE runs SET details = details || '{"isRetired": true}' WHERE kind = $1 AND subject = $2`,
    [pipeline, to],
  );
  await tx.query(
    `UPDATE runs SET subject = $3, input = input || jsonb_build_object('table', $3::text) WHERE kind = ANY ($1) AND subject = $2`,
    [consolidateKinds, from, to],
  );
};

/**
 * @param removed the tables whose removal this process has found, and no worker has recorded
 * @throws ExpectedError if a new table has the source or the domains of one that has lost its definition
 */
export const refuseRenamedEvents = async (
  { pool, lake }: { pool: Db; lake: Lake },
  { table, source, domains }: { table: string; source: string; domains?: string | undefined },
  removed: readonly string[] = [],
): Promise<void> => {
  const { rows } = await pool.query<{ name: string }>(
    `SELECT name FROM (SELECT table_name FROM (${removedDefinitionsSql}) d UNION SELECT unnest($4::text[])) t (name) WHERE EXISTS (
       SELECT FROM runs WHERE kind = $1 AND subject = name AND (source = $2 OR input ->> 'domains' = $3))`,
    [pipeline, source, domains, removed],
  );

  const former = rows[0]?.name;
  if (former !== undefined && !(await findTable(lake, table))) {
    throw new ExpectedError(
      `${table} looks like the consolidation ${former} under a new name, and would lack the events that have left the source. To move them, run \`lastro rename ${former} ${table}\`. If it is another consolidation, run \`lastro table keep ${former}\``,
      1,
    );
  }
};

/**
 * Returns the tables whose entry workers have seen, and that this process's settings lack. A stored schedule that the entry
 * hid still loads such a table, so that table counts only if another entry is taking over its `domains`.
 */
export const formerEntries = async (
  db: Db,
  settings: Pick<Config, 'LASTRO_CONSOLIDATIONS'>,
  domains: string | undefined,
): Promise<string[]> => {
  const scheduled = await scheduledConsolidations(db, settings);
  const withoutDomains = scheduled.filter(
    ({ isDeclared, input }) => !isDeclared && input.domains === undefined,
  );
  const [all, stored] = [scheduled, withoutDomains].map((each) => each.map(({ input }) => input.table));

  const { rows } = await db.query<{ name: string }>(
    `SELECT table_name AS name FROM declared_tables WHERE owner = 'consolidation' AND NOT is_kept
       AND (table_name <> ALL ($1) OR table_name = ANY ($2)
         AND EXISTS (SELECT FROM runs WHERE kind = $3 AND subject = table_name AND input ->> 'domains' = $4))
       AND table_name IN (SELECT table_namespace || '.' || table_name FROM iceberg_tables)`,
    [all, stored, pipeline, domains],
  );
  return rows.map(({ name }) => name);
};
