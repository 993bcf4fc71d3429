// A rebuild creates the transformation's sequences again. An application may have drawn numbers from one, or someone may
// have set it. The sequence of a column is left out, because it follows that column's rows.

import type { Db } from '../../platform/postgres/pool.ts';
import type { TargetObject } from '../state/objects.ts';

/** For each sequence that has left its start, by its qualified name: the statement that puts it where it stands. */
export type UsedSequences = ReadonlyMap<string, string>;

/** Has undefined for a sequence that is at its start, and nothing for one that is missing or unreadable. */
const positionsOf = async (db: Db, names: readonly string[]): Promise<Map<string, string | undefined>> => {
  const { rows: sequences } = await db.query<{ identity: string; start: string }>(
    `SELECT identity, seqstart::text AS start FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid,
       pg_identify_object(c.tableoid, c.oid, 0)
     WHERE identity = ANY ($1) AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
       AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, refclassid) = (c.tableoid, c.oid, c.tableoid)
         OR (classid, refclassid, refobjid) = ('pg_attrdef'::regclass, c.tableoid, c.oid))`,
    [names],
  );
  const positions = new Map<string, string | undefined>();

  for (const { identity, start } of sequences) {
    const { rows } = await db.query<{ sql: string }>(
      `SELECT format('SELECT setval(%L, %s, %s);', $1::text, last_value, is_called::text) AS sql FROM ${identity}
       WHERE is_called OR last_value <> $2`,
      [identity, start],
    );
    positions.set(identity, rows[0]?.sql);
  }
  return positions;
};

export const usedSequences = async (db: Db, objects: readonly TargetObject[]): Promise<UsedSequences> => {
  const names = objects.flatMap(({ type, identity }) => (type === 'sequence' ? identity : []));
  const positions = await positionsOf(db, names);

  return new Map([...positions].flatMap(([name, sql]) => (sql === undefined ? [] : [[name, sql]])));
};

/** Names the sequences that were in use before a rebuild, and that are at their start after it. */
export const restartNotices = async (db: Db, before: UsedSequences): Promise<string[]> => {
  const after = await positionsOf(db, [...before.keys()]);
  const restarted = [...before].filter(([name]) => after.has(name) && after.get(name) === undefined);

  return restarted.map(
    ([name, sql]) =>
      `${name} was created again, and starts from its first value. If its numbers must not repeat, run:\n  ${sql}`,
  );
};
