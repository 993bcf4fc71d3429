/** Changes to a table that PostgreSQL's log does not announce. */

import type { SourceTable } from '../database/source-table.ts';

/**
 * Decides which of the log's columns are stored. The log names a column as it was when the row was written, so a name
 * that the table no longer has may be that of a withheld column.
 */
export const columnFilter = (
  { columns, withheld }: SourceTable,
  { declared, withheldBefore }: { declared: readonly string[]; withheldBefore: readonly string[] },
): ((column: string) => boolean) => {
  if (withheld.length === 0 && withheldBefore.length === 0) return () => true;

  const current = columns.map(({ name }) => name).filter((name) => !withheldBefore.includes(name));
  const kept = new Set([...current, ...declared]);
  return (column) => kept.has(column);
};
