import {
  formatTableName,
  loadTable,
  planFiles,
  type RewriteDeps,
  scanRanges,
  type Table,
} from '../../lake/lake.ts';
import { allRows, type DuckSession, quoteText } from '../../platform/duckdb/session.ts';
import { type Batch, enumerate } from '../plan.ts';
import type { BatchReading } from '../reading/pool.ts';
import { fileStates } from '../reading/protocol.ts';

/**
 * Inserts rows given as SQL text, such as `('a', 1)`. Each INSERT has at most 5,000 rows, because DuckDB
 * parses the whole statement in memory.
 */
export const insertRows = async (
  connection: DuckSession['connection'],
  table: string,
  rows: readonly string[],
): Promise<void> => {
  for (let at = 0; at < rows.length; at += 5_000) {
    await connection.run(`INSERT INTO ${table} VALUES ${rows.slice(at, at + 5_000).join(', ')}`);
  }
};

/**
 * Returns the keys of objects previously ingested with different content, such as files that grew or were
 * read half-written.
 */
export const rewrittenKeys = (
  { files }: Batch,
  { states }: Pick<BatchReading, 'states'>,
  { onlyKafka = false } = {},
): string[] => {
  const keys: string[] = [];
  for (const [index, file] of enumerate(files))
    if (file.knownHashes.length > 0 && states[index] === fileStates.taken && (file.kafka || !onlyKafka))
      keys.push(`${file.folder}${file.name}`);
  return keys;
};

/**
 * Filters `events` (a SELECT of staged documents): each document that the table already has from the same
 * object cancels one equal staged document. For a file that grew, only the new lines remain. Returns the
 * filtered SELECT, which reads the temporary table `repeated_lines`, and the number of documents removed.
 * With `ofRuns`, only the rows of those runs count. An object of a former source is the same object only if all its
 * documents are still in their positions.
 */
export const withoutRepeated = async (
  deps: RewriteDeps,
  table: Table,
  events: string,
  {
    sourceUrl,
    keys,
    ofRuns,
    formerSources = [],
  }: {
    sourceUrl: string;
    keys: readonly string[];
    ofRuns?: readonly string[] | undefined;
    formerSources?: readonly string[] | undefined;
  },
): Promise<{ events: string; repeated: number }> => {
  if (keys.length === 0) return { events, repeated: 0 };

  // An object's full URL is the same whichever parent folder a run uses as its source. One that was moved has the URL
  // of its new place, unless it is still within the source.
  const moved = formerSources.filter(
    (former) => !`${former}/`.startsWith(`${sourceUrl}/`) && !sourceUrl.startsWith(`${former}/`),
  );
  const isMoved = (row: string): string =>
    moved.length === 0 ? 'false' : `${row}.source IN (${moved.map(quoteText).join(', ')})`;
  const sourceOf = (row: string): string =>
    `CASE WHEN ${isMoved(row)} THEN ${quoteText(sourceUrl)} ELSE ${row}.source END`;
  const place = (row: string): string => `${sourceOf(row)} || '/' || ${row}.object_key`;

  const { lake } = deps;
  const { connection } = deps.session;
  await connection.run('CREATE OR REPLACE TEMP TABLE rewritten_objects (place VARCHAR)');
  const places = keys.map((key) => `(${quoteText(`${sourceUrl}/${key}`)})`);
  await insertRows(connection, 'rewritten_objects', places);
  const nth = 'row_number() OVER (PARTITION BY place, document ORDER BY position) AS nth';
  const isCompared = ofRuns ? `t.run_id IN (${ofRuns.map(quoteText).join(', ')})` : 'true';
  // Reload the table, because earlier batches may contain lines of the same object.
  const scan = await planFiles(lake, await loadTable(lake, formatTableName(table.name)), {
    filter: ofRuns ? [{ column: 'run_id', op: 'in', values: ofRuns }] : [],
  });
  using stored = await scanRanges(deps, scan);
  await connection.run(
    `CREATE OR REPLACE TEMP TABLE repeated_lines AS
     WITH staged AS (SELECT s.object_key, s.position, s.document, ${place('s')} AS place FROM (${events}) s
                     WHERE ${place('s')} IN (FROM rewritten_objects)),
     loaded AS (SELECT t.source, t.position, t.document, ${place('t')} AS place FROM ${stored.relation} t
                WHERE ${place('t')} IN (FROM rewritten_objects) AND ${isCompared}),
     namesakes AS (SELECT source, place FROM loaded t ANTI JOIN staged USING (place, position, document)
                   WHERE ${isMoved('t')})
     SELECT n.object_key, n.position
     FROM (SELECT *, ${nth} FROM staged) n
     JOIN (SELECT *, ${nth} FROM loaded ANTI JOIN namesakes USING (source, place)) o USING (place, document, nth)`,
  );
  const [counted] = await allRows(connection, 'SELECT count(*) AS n FROM repeated_lines');
  return {
    events: `SELECT * FROM (SELECT e.* FROM (${events}) e ANTI JOIN repeated_lines r USING (object_key, position))`,
    repeated: Number(counted?.['n'] ?? 0),
  };
};
