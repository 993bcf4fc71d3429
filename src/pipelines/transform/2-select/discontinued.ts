import { currentSchema, duckType, scan, type Table } from '../../../lake/lake.ts';
import { quoteName } from '../../../platform/duckdb/session.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import type { ResultColumn } from '../../schema/silver-tables.ts';
import type { ReadDeps } from '../../table-files.ts';
import { rowHashSql } from '../row-hash.ts';
import { fill, list } from '../workspace.ts';

type Incoming = { readonly select: string; readonly columns: readonly ResultColumn[] };

/** Copies the stored values of the incoming keys. */
const storedValues = async (
  deps: ReadDeps,
  table: Table,
  key: readonly string[],
  { select }: Incoming,
  kept: readonly ResultColumn[],
) => {
  const { fields } = currentSchema(table.metadata);
  const values = kept.map(({ name, type }) => {
    const value = fields.some((field) => field.name === name) ? quoteName(name) : 'NULL';
    return `${value}::${duckType(type)} AS ${quoteName(name)}`;
  });

  using stored = await scan(deps, table);
  return await fill(
    deps.session,
    'discontinued',
    `SELECT ${list(key)}, ${values.join(', ')} FROM ${stored.relation} s SEMI JOIN (${select}) n USING (${list(key)})`,
  );
};

/**
 * Gives each incoming row without a value in a discontinued column the last value of its key.
 * @param table silver, unless the incoming rows are all of its versions
 */
export const withDiscontinued = async (
  deps: ReadDeps,
  { silver: { key, discontinued = [] } }: Pipeline,
  incoming: Incoming,
  table: Table | null,
): Promise<Incoming> => {
  const { select, columns } = incoming;
  const kept = columns.filter(({ name }) => discontinued.includes(name) && !key.includes(name));
  if (kept.length === 0) return incoming;

  const stored = table && (await storedValues(deps, table, key, incoming, kept));
  const earlier = `OVER (PARTITION BY ${list(key, 'n')} ORDER BY n._seen_at, n._line ROWS UNBOUNDED PRECEDING)`;
  const values = kept
    .map(({ name }) => quoteName(name))
    .map(
      (name) =>
        `coalesce(last_value(n.${name} IGNORE NULLS) ${earlier}, ${stored ? `s.${name}` : 'NULL'}) AS ${name}`,
    );
  const filled = `SELECT n.* REPLACE (${values.join(', ')}) FROM (${select}) n ${stored ? `LEFT JOIN ${stored} s USING (${list(key)})` : ''}`;

  return { columns, select: `SELECT * REPLACE (${rowHashSql(columns)} AS hash_linha) FROM (${filled})` };
};
