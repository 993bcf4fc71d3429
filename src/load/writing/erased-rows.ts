import { type ScreenedRows, screenPartialRows, screenRows } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import type { Schema } from '../inputs/schema.ts';
import type { Work } from '../work.ts';
import type { Part } from './relations.ts';

type Rows = Pick<Part, 'names' | 'rows' | 'keys' | 'leftOut'>;

const narrowed = <Read extends Rows>(
  read: Read,
  identity: readonly string[],
  { rows, leftOut, suppressed }: ScreenedRows,
): Read => {
  if (!suppressed) return read;

  const removed = `(FROM ${suppressed} WHERE __left_out)`;
  const keys = read.keys && `(FROM ${read.keys} k ANTI JOIN ${removed} r USING (${identity.map(quoteName)}))`;
  return { ...read, rows, keys, leftOut: (read.leftOut ?? 0) + leftOut };
};

/**
 * Leaves out or anonymises the rows of a file, or of a batch of files, that were erased from the table.
 * @param earlier the files before it in an upsert, which may have given an erased key to somebody else
 * @param identity the columns of `read.keys`
 */
export const withoutErased = async <Read extends Rows>(
  { deps: { lake, files }, request, session, screening }: Work,
  { columns, key }: Schema,
  read: Read,
  { earlier, identity = key }: { readonly earlier: readonly Rows[]; readonly identity?: readonly string[] },
): Promise<Read> => {
  const deps = { lake, files, session, screening };
  const relationOf = ({ rows, names }: Rows) => ({
    rows,
    columns: columns.filter(({ name }) => names.includes(name)),
  });
  const planned = { columns: relationOf(read).columns, personal: request.personal, key: request.key && key };

  const byCpf = narrowed(read, identity, await screenRows(deps, request.table, read.rows, planned));
  const write = { ...planned, rows: byCpf.rows, earlier: earlier.map(relationOf) };
  return narrowed(byCpf, identity, await screenPartialRows(deps, request.table, write));
};
