import { type DataFile, ownPolicy, type Table } from '../lake/lake.ts';
import { quoteName, quoteText } from '../platform/duckdb/session.ts';
import { personIdSql } from '../platform/privacy/person-ids.ts';
import type { Work } from './work.ts';

/** Receipts have only an HMAC of the CPF. Computing one for each row would slow a larger load. */
const maxRows = 100_000;

/** The reference of each erased person's latest erasure, by opaque id. Erasures that kept rows of this table do not count. */
const erasedPeople = async ({ deps, request }: Work): Promise<Map<string, string>> => {
  const { rows } = await deps.pool.query<{ id: string; reference: string }>(
    `SELECT id, reference FROM erasure_receipts, unnest(person_ids) id WHERE NOT outcome->'kept' @> $1 ORDER BY erased_at`,
    [JSON.stringify([{ place: 'lake', id: request.table }])],
  );
  return new Map(rows.map(({ id, reference }) => [id, reference]));
};

/** Warns if a load wrote an erased person's CPF to a column by which `lastro erase` finds their rows. */
export const noteErasedPeople = async (
  work: Work,
  table: Table,
  written: { files: readonly DataFile[]; rows: number; columns: readonly { name: string }[] },
): Promise<void> => {
  const { deps, request, session, notices } = work;
  const paths = written.files.filter(({ content }) => content === 'data').map(({ path }) => path);
  if (!deps.policies || !deps.personIdKeys || paths.length === 0 || written.rows > maxRows) return;

  const { personal } = ownPolicy(deps.policies, request.table, table.metadata.properties);
  const cpfs = written.columns
    .filter(({ name }) => personal.get(name.toLowerCase())?.erase ?? request.personal?.[name]?.erase)
    .map(({ name }) => `translate(${quoteName(name)}::VARCHAR, ' .-', '')`);
  if (cpfs.length === 0) return;

  const erased = await erasedPeople(work);
  if (erased.size === 0) return;

  using held = await deps.files.hold(paths);
  // A column that the load's files lack reads as null.
  const relation = `(SELECT ${written.columns.map(({ name }) => `NULL AS ${quoteName(name)}`)} UNION ALL BY NAME
    FROM read_parquet([${paths.map((path) => quoteText(held.localPath(path)))}], union_by_name = true, hive_partitioning = false))`;
  const references = new Set<string | undefined>();
  for (const key of deps.personIdKeys()) {
    const { sql, parameters } = personIdSql(`lpad(cpf, 11, '0')`, Buffer.from(key, 'hex'));
    const found = await session.connection.runAndReadAll(
      `SELECT unnest(string_split($3::VARCHAR, ',')) INTERSECT
       SELECT ${sql} FROM (SELECT DISTINCT unnest([${cpfs}]) AS cpf FROM ${relation}) WHERE length(cpf) <= 11`,
      [...parameters, [...erased.keys()].join(',')],
    );
    for (const [id] of found.getRows()) references.add(erased.get(String(id)));
  }

  if (references.size > 0)
    notices.push(
      `this load has rows of people who were erased (${[...references].sort().join(', ')}): remove them from the source, then repeat \`lastro erase CPF --reference REFERENCE\``,
    );
};
