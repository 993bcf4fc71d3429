import type { Pool } from 'pg';
import type { PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import type { LossesByColumn } from '../state/journal.ts';
import {
  type KeyPosition,
  keyColumns,
  keyList,
  keyPositionComparator,
  keyPositionReader,
  keysCondition,
  sourceColumns,
} from '../state/key-position.ts';
import { alignToRows, cutAt } from '../text/blocks.ts';
import { fieldsOf, linesOf } from '../text/fields.ts';
import { quotedPath } from '../tsql/names.ts';
import { isText } from '../tsql/types.ts';
import { changedKeyNames, changedRowsSql } from './changes.ts';
import { lossesOf, unstorableRules } from './source-text.ts';
import { textOf } from './target-text.ts';

/** The current state of a changed row; `line` is undefined if the row was deleted. */
export type ChangedRow = { readonly key: KeyPosition; readonly line: string | undefined };

/** The rows of a table that changed after the version `since`, in the order of its key. */
export type Changes = {
  readonly since: string;
  readonly rows: readonly ChangedRow[];
  readonly losses: LossesByColumn;
};

/** Returns the COPY text of the rows that were not deleted. */
export const textOfRows = (rows: readonly ChangedRow[]): Buffer[] =>
  rows.flatMap(({ line }) => (line === undefined ? [] : Buffer.from(`${line}\n`)));

/** Reads only the changed rows, each through the primary key. */
export const readChanges = async (server: SqlServer, table: PlanTable, since: string): Promise<Changes> => {
  const reading = newReadProgress();
  const sql = `SELECT ${sourceColumns(table)}, ${changedKeyNames(table).join(', ')} FROM ${changedRowsSql(table, since, 'LEFT JOIN')}`;
  const keyPositionOf = keyPositionReader(table);
  const [width, keyAt] = [table.columns.length, keyColumns(table)[0]?.at ?? 0];
  const rows = new Map<string, ChangedRow>();
  for await (const block of server.read(sql, reading, { unstorable: unstorableRules(table) }))
    for (const text of block.toString().split('\n').slice(0, -1)) {
      const fields = text.split('\t');
      // Change tracking may report a key in a different letter case from the row's, so the reported key
      // counts as deleted unless a row has exactly that spelling.
      const tracked = fieldsOf(fields.slice(width).join('\t')).map(String);
      if (!rows.has(JSON.stringify(tracked)))
        rows.set(JSON.stringify(tracked), { key: tracked, line: undefined });
      if (fields[keyAt] === '\\N') continue;
      const line = fields.slice(0, width).join('\t');
      rows.set(JSON.stringify(keyPositionOf(line)), { key: keyPositionOf(line), line });
    }
  const compare = keyPositionComparator(table);
  return {
    since,
    losses: lossesOf(table, reading),
    rows: [...rows.values()].sort((one, other) => compare(one.key, other.key)),
  };
};

/**
 * Whether the target stores one of the changed keys with different case or trailing blanks. SQL Server
 * records `abc` → `ABC` as an update of one key, so the tracked changes alone do not say which target row to
 * replace.
 */
export const hasRespelledKey = async (
  target: Pool,
  table: PlanTable,
  { rows }: Changes,
): Promise<boolean> => {
  if (!keyColumns(table).some(({ column }) => isText(column.type))) return false;
  const keys = rows.map(({ key }) => key);
  const known = new Set(keys.map((key) => JSON.stringify(key)));
  const sql = `SELECT ${keyList(table)} FROM ${quotedPath(table.target)} WHERE ${keysCondition(table, keys, { ignoresBlanks: true })}`;
  return (await linesOf(textOf(target, sql))).some((line) => !known.has(JSON.stringify(fieldsOf(line))));
};

/** Yields the COPY text of a key range with the changed rows replaced, removed or inserted. */
export async function* patchText(
  table: PlanTable,
  text: AsyncIterable<Buffer>,
  rows: readonly ChangedRow[],
): AsyncGenerator<Buffer> {
  const compare = keyPositionComparator(table);
  const keyPositionOf = keyPositionReader(table);
  let next = 0;
  for await (const block of alignToRows(text)) {
    const parts: Buffer[] = [];
    let rest = block;
    for (let row = rows[next]; row; row = rows[++next]) {
      const { key } = row;
      const start = cutAt(rest, (line) => compare(keyPositionOf(line), key) >= 0);
      if (start === rest.length) break;
      const end = rest.indexOf(10, start) + 1;
      const isReplaced = compare(keyPositionOf(rest.toString('utf8', start, end - 1)), key) === 0;
      parts.push(rest.subarray(0, start), ...textOfRows([row]));
      rest = rest.subarray(isReplaced ? end : start);
    }
    const patched = parts.length === 0 ? rest : Buffer.concat([...parts, rest]);
    if (patched.length > 0) yield patched;
  }
  const appended = Buffer.concat(textOfRows(rows.slice(next)));
  if (appended.length > 0) yield appended;
}
