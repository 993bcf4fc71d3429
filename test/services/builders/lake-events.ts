import type { TableDefinition } from '../../../src/lake/iceberg/table.ts';
import { createTable } from '../../../src/lake/iceberg/tables.ts';
import type { LakeFixture } from './lake-fixture.ts';

/** A partitioned and sorted table for tests of the Iceberg layer. */
export const events: TableDefinition = {
  columns: [
    { name: 'id', type: 'long', required: true },
    { name: 'at', type: 'timestamptz' },
    { name: 'area', type: 'string' },
    { name: 'amount', type: 'decimal(12,2)' },
  ],
  partitionBy: [
    { column: 'at', transform: 'day' },
    { column: 'area', transform: 'identity' },
  ],
  sortBy: [{ column: 'id' }],
};

/** Rows of `events` with the ids from `from` up to `to`, over three days and two areas. */
export const rowsSql = (from: number, to: number, day = '2026-11-20'): string =>
  `(SELECT range AS id, TIMESTAMPTZ '${day} 12:00:00+00' + INTERVAL (range % 3) DAY AS at,
     CASE WHEN range % 2 = 0 THEN 'CRD' ELSE 'ÁREA 2' END AS area, CAST(range / 4.0 AS DECIMAL(12,2)) AS amount
     FROM range(${from}, ${to}))`;

let tables = 0;

/** Creates a table under a new name, and returns the name. */
export const newTable = async (
  { lake }: LakeFixture,
  definition: TableDefinition = events,
): Promise<string> => {
  const name = `test.t${++tables}`;
  await createTable(lake, name, definition);
  return name;
};

/** The number of rows in a table, and the sum of their ids. */
export const count = async (fixture: LakeFixture, name: string): Promise<{ n: number; sum: number }> => {
  const [row] = await fixture.rows(name, {}, 'SELECT count(*) AS n, coalesce(sum(id), 0) AS s FROM t');
  return { n: Number(row?.['n']), sum: Number(row?.['s']) };
};
