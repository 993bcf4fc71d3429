// Finds the transformed tables that gain rows in every run, such as a log. Building them again would lose those rows.

import type { Db } from '../../platform/postgres/pool.ts';
import { type Statement, statementsOf, storedIdentifier } from '../plan/statements.ts';
import type { MigrateRequest } from './deps.ts';

/** An INSERT without a clause that could keep it from adding the same rows again. */
const isPlainInsert = ({ text }: Statement): boolean =>
  /^insert /i.test(text) && !/ (on conflict|not exists|not in|except|is null)\b/i.test(text);

/** Whether a statement may remove rows of a table with this unqualified name. */
const mayEmpty = ({ text }: Statement, name: string): boolean =>
  /\bdrop schema\b/i.test(text) ||
  (/\b(truncate|delete from|drop table)\b/i.test(text) && text.toLowerCase().includes(name.toLowerCase()));

/**
 * Returns those of `tables` that have rows, and that the files keep, add to and never empty. A table with a foreign key
 * does not count, because a cascade may empty it.
 */
export const growingTables = async (
  db: Db,
  { files }: Pick<MigrateRequest, 'files'>,
  tables: readonly string[],
): Promise<string[]> => {
  const statements = files.transform.flatMap(({ sql }) => statementsOf(sql));
  const nameOf = (path = ''): string => storedIdentifier(path.split(/ ?\. ?/).at(-1) ?? '');
  const growing: string[] = [];

  for (const table of tables) {
    const name = nameOf(table);
    const own = statements.filter(({ subject }) => nameOf(subject) === name);
    const isKept = own.some(({ text }) => /^create (unlogged )?table if not exists /i.test(text));
    if (!isKept || !own.some(isPlainInsert) || statements.some((statement) => mayEmpty(statement, name))) {
      continue;
    }

    const { rowCount } = await db.query(
      `SELECT FROM ${table} WHERE NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = $1::regclass AND contype = 'f') LIMIT 1`,
      [table],
    );
    if (rowCount === 1) {
      growing.push(table);
    }
  }
  return growing;
};
