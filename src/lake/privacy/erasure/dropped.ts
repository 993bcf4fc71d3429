import { allRows, quoteText } from '../../../platform/duckdb/session.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { droppedFolders, releasedFiles } from '../../maintenance/expired-files.ts';
import type { ErasureDeps } from './erase-table.ts';
import { mentionSql } from './mentions.ts';

/**
 * A dropped table whose files still contain the person's data. `until`: the day on which the files stop being
 * kept for database restores.
 */
export type DroppedTable = {
  readonly table: string;
  readonly rows: number;
  readonly columns: readonly string[];
  readonly until: string;
};

/** Maps a DuckDB type to the Iceberg type that `mentionSql` uses to search the column. */
const searchedAs = (type: string): Field['type'] => {
  if (type === 'BLOB') return 'binary';
  return /^(INTEGER|BIGINT|DOUBLE|DECIMAL\(.*\))$/.test(type) ? 'double' : 'string';
};

/** Searches a Parquet file by its own columns, because no schema describes it any more. */
const searchFile = async ({ lake, files, session }: ErasureDeps, key: string, cpf: string) => {
  const location = `${lake.store.url}/${key}`;
  using held = await files.hold([location]);
  const relation = `read_parquet(${quoteText(held.localPath(location))}, hive_partitioning = false)`;
  const fields = (await allRows(session.connection, `DESCRIBE FROM ${relation}`)).map(
    (row, id): Field => ({
      id,
      name: String(row['column_name']),
      type: searchedAs(String(row['column_type'])),
      required: false,
    }),
  );
  const mentions = fields.map((field) => mentionSql(field, cpf));
  const [found] = await allRows(
    session.connection,
    `SELECT count(*) AS n, ${mentions.map((each, at) => `bool_or(${each}) AS c${at}`)}
     FROM ${relation} WHERE ${mentions.join(' OR ')}`,
  );
  const columns = fields.flatMap(({ name }, at) => (found?.[`c${at}`] === true ? [name] : []));
  return { rows: Number(found?.['n']), columns };
};

/** Searches the files of dropped tables, which stay unchanged during the recovery window because a restore needs them. */
export const findInDropped = async (deps: ErasureDeps, cpf: string): Promise<DroppedTable[]> => {
  const { lake } = deps;
  const found: DroppedTable[] = [];
  for (const { folder, until } of await droppedFolders(lake)) {
    const released = await releasedFiles(lake, folder);
    const columns = new Set<string>();
    let rows = 0;
    let isDamaged = false;
    for await (const { key } of lake.store.list(folder)) {
      if (!key.endsWith('.parquet') || !released.has(key)) continue;
      // A damaged file may still have the person, and goes with the others.
      const inFile = await searchFile(deps, key, cpf).catch(() => undefined);
      isDamaged ||= inFile === undefined;
      rows += inFile?.rows ?? 0;
      for (const column of inFile?.columns ?? []) columns.add(column);
    }
    const table = folder.replace(/^warehouse\/([^/]+)\/([^/]+)-[0-9a-f]{8}\/$/, '$1.$2');
    if (rows > 0 || isDamaged)
      found.push({ table, rows, columns: [...columns], until: until.toISOString().slice(0, 10) });
  }
  return found;
};
