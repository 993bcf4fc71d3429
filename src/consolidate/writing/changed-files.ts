/** Finds the loaded files that have lost documents, and applies the table's answer to them. */
import {
  type Change,
  formatTableName,
  loadTable,
  planFiles,
  type RewriteDeps,
  scanRanges,
  type Table,
} from '../../lake/lake.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { shrinksTooMuch } from '../../shared/completeness.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { TableRun } from '../runs.ts';
import { insertRows } from './repeated-lines.ts';

export const changedFilesProperty = 'lastro.changed-files';

/** `stored` has the `source` and `object_key` of the file's rows, which depend on the folder that each run was given. */
export type Corrected = {
  readonly key: string;
  readonly stored: readonly { readonly source: string; readonly key: string }[];
};

type Changed = Corrected & { readonly before: number; readonly after: number };

type Compared = {
  readonly sourceUrl: string;
  /** The files that are read again. */
  readonly keys: readonly string[];
  /** SELECTs of the batch's valid and invalid documents. */
  readonly events: string;
  readonly quarantine: string | undefined;
};

/** A document that is now rejected is not lost, and a replayed one may have been corrected by hand. */
const findChanged = async (
  deps: RewriteDeps & { readonly pool: Db },
  table: Table,
  { sourceUrl, keys, events, quarantine }: Compared,
): Promise<Changed[]> => {
  const { connection } = deps.session;
  const name = formatTableName(table.name);
  await connection.run('CREATE OR REPLACE TEMP TABLE read_again (key VARCHAR)');
  await insertRows(
    connection,
    'read_again',
    keys.map((key) => `(${quoteText(key)})`),
  );
  const replays = await deps.pool.query<{ run_id: string }>(
    `SELECT DISTINCT run_id FROM consolidate_replays JOIN runs USING (run_id) WHERE table_name = $1 AND kind = 'replay'`,
    [name],
  );
  const replayIds = ['', ...replays.rows.map((row) => row.run_id)].map(quoteText).join(', ');
  const isRejected = quarantine
    ? `EXISTS (FROM (${quarantine}) q WHERE q.object_key = l.key AND q.raw = encode(l.document))`
    : 'false';

  using stored = await scanRanges(deps, await planFiles(deps.lake, await loadTable(deps.lake, name)));
  const rows = await allRows(
    connection,
    `WITH staged AS (SELECT object_key AS key, document FROM (${events}) WHERE object_key IN (FROM read_again)),
     loaded AS (SELECT r.key, t.source, t.object_key, t.document, t.run_id FROM ${stored.relation} t
                JOIN read_again r ON t.source || '/' || t.object_key = ${quoteText(`${sourceUrl}/`)} || r.key),
     lost AS (SELECT key, document FROM loaded l WHERE run_id NOT IN (${replayIds}) AND NOT ${isRejected}
              EXCEPT ALL FROM staged)
     SELECT key, source, object_key, count(*) AS rows, (SELECT count(*) FROM staged s WHERE s.key = l.key) AS after
     FROM loaded l WHERE key IN (SELECT key FROM lost) GROUP BY key, source, object_key ORDER BY key`,
  );
  return [...Map.groupBy(rows, (row) => String(row['key']))].map(([key, parts]) => ({
    key,
    stored: parts.map((row) => ({ source: String(row['source']), key: String(row['object_key']) })),
    before: parts.reduce((sum, row) => sum + Number(row['rows']), 0),
    after: Number(parts[0]?.['after']),
  }));
};

/**
 * Returns the files whose new version replaces their rows. One that only grew is not among them.
 * @throws ExpectedError if a file has changed and the table has no answer yet, or if a correction has too few documents
 */
export const findCorrected = async (
  deps: RewriteDeps & { readonly pool: Db },
  table: Table,
  compared: Compared,
): Promise<Corrected[]> => {
  const answer = table.metadata.properties[changedFilesProperty];
  if (compared.keys.length === 0 || answer === 'delivery') {
    return [];
  }

  const name = formatTableName(table.name);
  const changed = await findChanged(deps, table, compared);
  const [first] = changed;
  if (first && answer === undefined) {
    const others = changed.length > 1 ? ` and ${plainCount(changed.length - 1, 'other file')}` : '';
    throw new ExpectedError(
      `${first.key}${others} changed after loading, and ${name} keeps its rows. Run \`lastro consolidate ${compared.sourceUrl} --table ${name}\` once with ` +
        "--changed-files correction, which replaces such a file's rows, or with --changed-files delivery, which adds its new documents. The table remembers the answer",
      1,
    );
  }

  const shrunk = changed.find(({ before, after }) => shrinksTooMuch(before, after));
  if (shrunk) {
    const where = `object_key IN (${shrunk.stored.map(({ key }) => quoteText(key)).join(', ')})`;
    throw new ExpectedError(
      `the new version of ${shrunk.key} has only ${plainCount(shrunk.after, 'valid document')} for ${plainCount(shrunk.before, 'row')}, and ${name} keeps them. ` +
        `Restore the whole file or, if it is whole, run \`lastro table delete ${name} --where "${where}"\` and consolidate again`,
      1,
    );
  }
  return changed;
};

/** The changes that remove the rows of corrected files. They name no day, so domains are rebuilt in full. */
export const removalsOf = (
  using: RewriteDeps,
  { table, id }: { table: string; id: string },
  corrected: readonly Corrected[],
): Change[] => {
  const bySource = Map.groupBy(
    corrected.flatMap(({ stored }) => stored),
    ({ source }) => source,
  );
  return [...bySource].map(([source, files], index) => ({
    table,
    id: `${id}-corrected-${index}`,
    using,
    deleteWhere: [
      { column: 'source', op: '=', value: source },
      { column: 'object_key', op: 'in', values: files.map(({ key }) => key) },
    ],
  }));
};

/** Marks the replaced versions of corrected files, so that one that comes back is loaded again. */
export const retireVersions = async (
  tx: Tx,
  { table, source }: TableRun,
  corrected: readonly Corrected[],
): Promise<void> => {
  for (const { key } of corrected) {
    const nameStart = key.lastIndexOf('/') + 1;
    await tx.query(
      `UPDATE consolidate_objects
       SET versions[array_position(names, $3)] = '~', hashes[array_position(names, $3)] = '~' || ltrim(hashes[array_position(names, $3)], '~')
       WHERE table_name = $1 AND folder = $2 AND $3 = ANY (names)`,
      [table, `${source}/${key.slice(0, nameStart)}`, key.slice(nameStart)],
    );
  }
};
