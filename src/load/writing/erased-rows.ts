import { type ScreenedRows, screenPartialRows, screenRows } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import type { Schema } from '../inputs/schema.ts';
import type { Work } from '../work.ts';
import type { Part } from './relations.ts';

const narrowed = (part: Part, key: Schema['key'], { rows, leftOut, suppressed }: ScreenedRows): Part => {
  if (!suppressed) return part;

  const removed = `(FROM ${suppressed} WHERE __left_out)`;
  const keys = part.keys && `(FROM ${part.keys} k ANTI JOIN ${removed} r USING (${key.map(quoteName)}))`;
  return { ...part, rows, keys, leftOut: (part.leftOut ?? 0) + leftOut };
};

/**
 * Leaves out or anonymises the rows of a file that were erased from the table.
 * @param earlier the files before it in an upsert, which may have given an erased key to somebody else
 */
export const withoutErased = async (
  { deps: { lake, files }, request, session, screening }: Work,
  { columns, key }: Schema,
  part: Part,
  earlier: readonly Part[],
): Promise<Part> => {
  const deps = { lake, files, session, screening };
  const relationOf = ({ rows, names }: Part) => ({
    rows,
    columns: columns.filter(({ name }) => names.includes(name)),
  });
  const planned = { columns: relationOf(part).columns, personal: request.personal, key: request.key && key };

  const byCpf = narrowed(part, key, await screenRows(deps, request.table, part.rows, planned));
  const write = { ...planned, rows: byCpf.rows, earlier: earlier.map(relationOf) };
  return narrowed(byCpf, key, await screenPartialRows(deps, request.table, write));
};
