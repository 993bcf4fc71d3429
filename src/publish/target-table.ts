// Tables are changed in place, with DELETE and COPY. So grants and views stay attached, readers do not wait, and a
// reader's snapshot keeps the old rows. TRUNCATE would block readers, and show an older snapshot an empty table.

import { DatabaseError, escapeIdentifier, escapeLiteral } from 'pg';
import { ExpectedError } from '../platform/errors.ts';
import type { TargetColumn } from './columns.ts';
import { lockExclusively, tryToDrop } from './locks.ts';
import { qualified, register, type Target } from './target.ts';

export const emptyTable = async (target: Target, name: string): Promise<void> => {
  await target.tx.query(`DELETE FROM ${qualified(target, name)}`);
  await register(target, name, { access: '', version: '', rows: 0 });
};

/** Drops a table. If a view depends on it, it is emptied instead and the result is false. */
export const removeTable = async (target: Target, name: string): Promise<boolean> => {
  const isDropped = await tryToDrop(target.tx, qualified(target, name));

  await (isDropped ? register(target, name, null) : emptyTable(target, name));
  return isDropped;
};

const changeType = async (target: Target, table: string, { name, type }: TargetColumn): Promise<void> => {
  try {
    await target.tx.query(
      `ALTER TABLE ${qualified(target, table)} ALTER ${escapeIdentifier(name)} TYPE ${type} USING NULL`,
    );
  } catch (error) {
    if (!(error instanceof DatabaseError) || !error.detail) throw error;

    // PostgreSQL names a view by the rule that implements it.
    const dependency = error.detail.replace('rule _RETURN on ', 'the ');
    throw new ExpectedError(
      `${table}.${name} is now ${type}, but ${dependency}; drop that, refresh, and create it again`,
      1,
    );
  }
};

/** Returns the obsolete columns that had to stay, because a view depends on them. */
const alterColumns = async (
  target: Target,
  table: string,
  columns: readonly TargetColumn[],
): Promise<string[]> => {
  const relation = qualified(target, table);
  const { rows: existing } = await target.tx.query<{ name: string; type: string }>(
    `SELECT attname AS name, format_type(atttypid, atttypmod) AS type FROM pg_attribute
     WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped`,
    [relation],
  );

  for (const column of columns) {
    const known = existing.find(({ name }) => name === column.name);
    if (known?.type === column.type) continue;

    await lockExclusively(target.tx, relation);
    if (known) await changeType(target, table, column);
    else await target.tx.query(`ALTER TABLE ${relation} ADD ${escapeIdentifier(column.name)} ${column.type}`);
  }

  const kept: string[] = [];
  for (const { name } of existing.filter((known) => !columns.some(({ name }) => name === known.name)))
    if (!(await tryToDrop(target.tx, relation, name))) kept.push(name);
  return kept;
};

/**
 * Leaves an empty table with these columns and descriptions.
 * @returns the obsolete columns that stay, as null, because a view depends on them
 */
export const prepareTable = async (
  target: Target,
  { name, about }: { readonly name: string; readonly about: string },
  columns: readonly TargetColumn[],
): Promise<string[]> => {
  const relation = qualified(target, name);
  const definitions = columns.map((column) => `${escapeIdentifier(column.name)} ${column.type}`);

  await target.tx.query(
    target.own.has(name) ? `DELETE FROM ${relation}` : `CREATE TABLE ${relation} (${definitions.join(', ')})`,
  );
  const kept = await alterColumns(target, name, columns);

  const comments = columns.map(
    (column) =>
      `COMMENT ON COLUMN ${relation}.${escapeIdentifier(column.name)} IS ${escapeLiteral(column.about)}`,
  );
  await target.tx.query([`COMMENT ON TABLE ${relation} IS ${escapeLiteral(about)}`, ...comments].join('; '));
  return kept;
};
