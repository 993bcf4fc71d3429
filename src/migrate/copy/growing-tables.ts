// Finds the transformed tables that gain rows in every run, such as a log. Building them again would lose those rows.

import type { Db } from '../../platform/postgres/pool.ts';
import { statementsOf, tablesReadIn } from '../plan/statements.ts';
import { mayName, type Write, writesIn, writesOf } from '../plan/writes.ts';
import type { MigrateRequest } from './deps.ts';

/** An INSERT adds the same rows again, unless it has ON CONFLICT or leaves out the rows that its own table has. */
const addsAgain = ({ kind, text }: Write, table: string): boolean => {
  if (kind !== 'insert' || / on conflict /i.test(text)) {
    return false;
  }

  const readsOwnRows = tablesReadIn(text).some((name) => mayName(name, table));
  return !(readsOwnRows && / (not exists|not in|except|is null)\b/i.test(text));
};

const removesRows = ({ kind, text }: Write): boolean => kind === 'empty' || /^delete /i.test(text);

/**
 * Returns those of `tables` that have rows, and that the files keep and only add to. A table with a foreign key
 * does not count, because a cascade may empty it.
 */
export const growingTables = async (
  db: Db,
  { files }: Pick<MigrateRequest, 'files'>,
  tables: readonly string[],
): Promise<string[]> => {
  const statements = files.transform.flatMap(({ sql }) => statementsOf(sql));
  const writes = writesIn(files.transform);
  const growing: string[] = [];

  for (const table of tables) {
    const own = statements.filter(({ subject }) => subject !== undefined && mayName(subject, table));
    const isKept = own.some(({ text }) => /^create (unlogged )?table if not exists /i.test(text));
    const ownWrites = writesOf(writes, table);
    if (!isKept || !ownWrites.some((write) => addsAgain(write, table)) || ownWrites.some(removesRows)) {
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
