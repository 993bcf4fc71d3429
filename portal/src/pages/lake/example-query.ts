export const sqlName = (name: string): string =>
  /^[\p{L}_][\p{L}\d_]*$/u.test(name) ? name : `"${name.replaceAll('"', '""')}"`;

/** Writes `namespace.table` for a query. A namespace may have dots itself. */
export const sqlTable = (table: string): string =>
  table
    .split(/\.(?=[^.]*$)/)
    .map(sqlName)
    .join('.');

export const sampleQuery = (from: string): string => `SELECT * FROM ${from} LIMIT 100`;

/** Returns a query that works for somebody who may read these tables. */
export const exampleQuery = (names: readonly string[]): string => {
  const table = ['gold.ordens', 'gold.envelopes'].find((name) => names.includes(name)) ?? names[0];

  return table ? sampleQuery(sqlTable(table)) : 'SELECT current_date AS hoje';
};
