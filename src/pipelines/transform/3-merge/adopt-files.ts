import { rm } from 'node:fs/promises';
import {
  copyOptions,
  currentSchema,
  type DataFile,
  defaultSortOrder,
  defaultSpec,
  importDataFile,
  type Table,
} from '../../../lake/lake.ts';
import { allRows, quoteText } from '../../../platform/duckdb/session.ts';
import type { ReadDeps } from '../../table-files.ts';
import { recordsPerResponse } from '../1-type/read-records.ts';
import { fill, list } from '../workspace.ts';
import type { MergeInput } from './merge.ts';

/** Whether a file that is sorted by the key, and not split by partition, may be a data file of the table. */
const acceptsTypedFiles = ({ metadata }: Table, key: readonly string[]): boolean => {
  const { fields } = currentSchema(metadata);
  const order = defaultSortOrder(metadata).fields.map(
    (sort) =>
      sort.transform === 'identity' &&
      sort.direction === 'asc' &&
      fields.find(({ id }) => id === sort['source-id'])?.name,
  );
  return defaultSpec(metadata).fields.length === 0 && order.join() === key.join();
};

/**
 * Adds the Parquet files of incoming rows to the silver table as data files, instead of writing the rows
 * again. A file whose rows all became current silver rows is stored unchanged. A file in which at least half
 * did is copied without the other rows, so a quarantined row never reaches the table's files. Files with
 * fewer than `minRows` rows, or written with other Parquet options, are left for the normal data file writer.
 * `losers` selects the `_line` id of each row that does not enter silver unchanged. The returned `isStored`
 * is a SQL condition that is true if a `_line` is in one of the returned files.
 */
export const adoptFiles = async (
  deps: ReadDeps,
  table: Table,
  {
    batches,
    captures,
    typed: records,
    key,
  }: Pick<MergeInput, 'batches' | 'captures' | 'typed'> & { readonly key: readonly string[] },
  { losers, minRows }: { readonly losers: string; readonly minRows: number },
): Promise<{ files: DataFile[]; isStored: string }> => {
  const { connection } = deps.session;
  const format = copyOptions(table);
  const candidates = [...batches.entries()].filter(
    ([, { summary }]) => summary.format === format && summary.counts.rows >= minRows,
  );
  if (candidates.length === 0 || !acceptsTypedFiles(table, key)) return { files: [], isStored: 'false' };
  const originals = `(SELECT * FROM ${captures} WHERE captura_id = typed_as)`;
  const lost = await fill(
    deps.session,
    'lost',
    `SELECT batch, captura_id, (_line % ${recordsPerResponse})::INTEGER AS posicao, _line
     FROM ((${losers}) EXCEPT SELECT _line FROM ${records} WHERE _outcome = 'delete') JOIN ${originals} ON capture = _line // ${recordsPerResponse}`,
  );
  const losses = await allRows(connection, `SELECT batch, count(*) AS n FROM ${lost} GROUP BY batch`);
  const files: DataFile[] = [];
  const adopted = [-1];
  for (const [batch, { path, summary }] of candidates) {
    const lostRows = Number(losses.find((row) => row['batch'] === batch)?.['n'] ?? 0);
    if (2 * lostRows > summary.counts.rows) continue;
    const [typed, kept] = [`${path}.rows`, `${path}.kept`];
    if (lostRows > 0) {
      await connection.run(
        `COPY (SELECT * FROM read_parquet(${quoteText(typed)}, hive_partitioning = false)
           ANTI JOIN (SELECT * FROM ${lost} WHERE batch = ${batch}) USING (captura_id, posicao) ORDER BY ${list(key)})
         TO ${quoteText(kept)} (${copyOptions(table, { rowGroupSize: summary.rowGroupSize })}, PRESERVE_ORDER true)`,
      );
    }
    files.push(await importDataFile(deps, table, lostRows > 0 ? kept : typed));
    await rm(kept, { force: true });
    adopted.push(batch);
  }
  const isStored = `(_line // ${recordsPerResponse} IN (SELECT capture FROM ${originals} WHERE batch IN (${adopted.join(', ')}))
    AND _line NOT IN (SELECT _line FROM ${lost}))`;
  return { files, isStored };
};
