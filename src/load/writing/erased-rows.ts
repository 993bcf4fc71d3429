import { screenRows } from '../../lake/lake.ts';
import { quoteName } from '../../platform/duckdb/session.ts';
import type { Work } from '../work.ts';
import type { Part } from './relations.ts';
import type { Schema } from './schema.ts';

/** Leaves out or anonymises the rows of a file that were erased from the table. */
export const withoutErased = async (
  { deps: { lake }, request, session, screening }: Work,
  { columns, key }: Schema,
  part: Part,
): Promise<Part> => {
  const { rows, leftOut, suppressed } = await screenRows(
    { lake, session, screening },
    request.table,
    part.rows,
    {
      columns: columns.filter(({ name }) => part.names.includes(name)),
      personal: request.personal,
      key: request.key && key,
    },
  );
  if (!suppressed) return part;

  const removed = `(FROM ${suppressed} WHERE __left_out)`;
  const keys = part.keys && `(FROM ${part.keys} k ANTI JOIN ${removed} r USING (${key.map(quoteName)}))`;
  return { ...part, rows, keys, leftOut };
};
