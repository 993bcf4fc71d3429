import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  copyOptions,
  type DataFile,
  formatTableName,
  importDataFile,
  loadTable,
  planFiles,
  projectToTable,
  type RewriteDeps,
  scanRanges,
  screenRows,
  type Table,
} from '../../lake/lake.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import type { Screening } from '../../platform/privacy/screening.ts';
import type { Batch } from '../plan.ts';
import { type BatchReading, readingThreads } from '../reading/pool.ts';
import { separator, stagedNewline, stagedReturn } from '../reading/staging.ts';
import type { TopicOffsets } from './offsets.ts';
import { partitionOf } from './partition.ts';
import { insertRows, withoutRepeated } from './repeated-lines.ts';

/** Values shared by every row of a batch. */
export type BatchFacts = {
  readonly sourceUrl: string;
  readonly runId: string;
  readonly ingestedAt: Date;
  readonly group: Batch['group'];
};

/**
 * Each writer thread buffers a few uncompressed row groups. 8 MB hold about 5,000 order events and take 1.7
 * MB in the file. 16 MB gave the same file size and speed, but used 60 to 90 MB more memory.
 */
const rowGroupSize = 20_480;
const rowGroupBytes = '8MB';
/**
 * If a line is longer than this many bytes, DuckDB uses one thread, since each thread allocates several
 * line-sized buffers.
 */
const longLine = 2_000_000;

const eventFields = `{document: 'VARCHAR', flag: 'UTINYINT', object_key: 'VARCHAR', position: 'INTEGER',
  topic: 'VARCHAR', kafka_partition: 'INTEGER', kafka_offset: 'BIGINT'}`;

const quarantineFields = `{raw: 'VARCHAR', raw_cut: 'UTINYINT', raw_bytes: 'BIGINT', reason: 'VARCHAR', fault_at: 'BIGINT',
  content_hash: 'VARCHAR', flag: 'UTINYINT', object_key: 'VARCHAR', position: 'INTEGER',
  topic: 'VARCHAR', kafka_partition: 'INTEGER', kafka_offset: 'BIGINT'}`;

/** Returns SQL that reads the staged lines (see reading/staging.ts), or undefined if nothing was staged. */
const stagedRelation = (
  paths: readonly string[],
  fields: string,
  longestLine: number,
): string | undefined => {
  const present = paths.filter((path) => statSync(path).size > 0);
  if (present.length === 0) return undefined;
  const list = present.map(quoteText).join(', ');
  const line = longestLine + 1024;
  // The buffer must hold the longest line. A larger buffer would only cost memory in each thread.
  const buffer = Math.max(2 * 1024 * 1024, line * 2);
  return `read_csv([${list}], columns = ${fields}, auto_detect = false, header = false, delim = '${separator}',
    quote = '', escape = '', comment = '', new_line = '\\n', strict_mode = false, max_line_size = ${line}, buffer_size = ${buffer})`;
};

const decodedKey = `if(flag & 2 = 2, url_decode(object_key), object_key) AS object_key`;

const constants = ({ sourceUrl, runId, ingestedAt }: BatchFacts, time: string): string =>
  `${quoteText(sourceUrl)} AS source, ${quoteText(runId)} AS run_id, TIMESTAMPTZ ${quoteText(ingestedAt.toISOString())} AS ${time}`;

const eventsQuery = (staged: string, facts: BatchFacts): string =>
  `SELECT ${constants(facts, 'ingested_at')}, ${decodedKey}, position, topic, kafka_partition, kafka_offset,
     if(flag & 1 = 1, translate(document, chr(${stagedNewline}) || chr(${stagedReturn}), chr(10) || chr(13)), document) AS document
   FROM ${staged}`;

const quarantineQuery = (staged: string, facts: BatchFacts): string =>
  `SELECT *, 'q_' || left(sha256(concat_ws(chr(10), source, object_key, content_hash, position)), 24) AS id
   FROM (SELECT ${constants(facts, 'quarantined_at')}, ${decodedKey}, position, topic, kafka_partition, kafka_offset,
           reason, fault_at, from_hex(coalesce(raw, '')) AS raw, raw_bytes, raw_cut = 1 AS raw_cut, content_hash
         FROM ${staged})`;

/** Returns SELECTs of a batch's valid and invalid documents, or undefined if it has no valid one. */
export const stagedQueries = (
  reading: BatchReading,
  facts: BatchFacts,
): { events: string; quarantine: string | undefined } | undefined => {
  const events = stagedRelation(reading.events, eventFields, reading.longestLine);
  const quarantine = stagedRelation(reading.quarantine, quarantineFields, reading.longestRaw);
  if (!events) return undefined;
  return { events: eventsQuery(events, facts), quarantine: quarantine && quarantineQuery(quarantine, facts) };
};

export type WriteDeps = RewriteDeps & { readonly screening: Screening };

/** `leftOut` counts the documents that were erased before. */
type Copied = { readonly file: DataFile | undefined; readonly leftOut: number };

const copyToTable = async (
  deps: WriteDeps,
  table: Table,
  query: string,
  facts: BatchFacts,
): Promise<Copied> => {
  const { lake, session } = deps;
  const typed = await projectToTable(session.connection, table, `(${query})`);
  const { rows, leftOut } = await screenRows(deps, formatTableName(table.name), `(${typed})`);

  const local = join(session.folder, `${table.name.name}.parquet`);
  const options = copyOptions(table, { rowGroupSize });
  // Level 1 compresses JSON text nearly twice as fast as zstd's default level, and the file is no larger.
  const level = options.includes('COMPRESSION zstd') ? ', COMPRESSION_LEVEL 1' : '';
  await session.connection.run(
    `COPY ${rows} TO ${quoteText(local)}
     (${options}${level}, ROW_GROUP_SIZE_BYTES '${rowGroupBytes}')`,
  );
  const partition = partitionOf(table, facts);
  const file = await importDataFile({ lake, session }, table, local, { partition });
  await rm(local);
  return { file: file.records > 0 ? file : undefined, leftOut };
};

/** The staging files and counts produced by the threads that read a batch's input files. */
export type StagedDocuments = Pick<BatchReading, 'events' | 'longestLine' | 'documents' | 'quarantined'>;

export type EventsWritten = {
  readonly file: DataFile | undefined;
  readonly rows: number;
  /** Documents that were delivered before: the table has them, or they were erased from it. */
  readonly duplicates: number;
  /** Number of documents that share a Kafka offset with a different document. All are kept. */
  readonly conflicts: number;
};

type Repeats = {
  readonly overlaps: readonly TopicOffsets[];
  readonly rewritten: readonly string[];
  /** If given, the objects in `rewritten` are compared only with the rows of these runs. */
  readonly ofRuns?: readonly string[] | undefined;
  /** The sources from which the objects in `rewritten` may have been moved. */
  readonly formerSources?: readonly string[] | undefined;
};

/**
 * Writes the staged documents as one Parquet file, with one COPY. Documents are compared and deduplicated
 * only at `overlaps`, the offsets that were already ingested or repeat in the batch. `rewritten` lists the
 * keys of previously ingested objects; their lines that are already in the table are skipped.
 */
export const writeEvents = async (
  deps: WriteDeps,
  table: Table,
  reading: StagedDocuments,
  { overlaps, rewritten, ...compared }: Repeats,
  facts: BatchFacts,
): Promise<EventsWritten> => {
  const { connection } = deps.session;
  const staged = stagedRelation(reading.events, eventFields, reading.longestLine);
  const expected = reading.documents - reading.quarantined;
  if (!staged) return { file: undefined, rows: 0, duplicates: 0, conflicts: 0 };
  if (reading.longestLine > longLine) await connection.run('SET threads = 1');
  const { events, repeated } = await withoutRepeated(deps, table, eventsQuery(staged, facts), {
    sourceUrl: facts.sourceUrl,
    keys: rewritten,
    ...compared,
  });
  const suspects = overlaps.length > 0 ? await keepOneOfEach(deps, table, events, overlaps) : undefined;
  const query = suspects
    ? `${events} AS s WHERE NOT ${inOverlaps('s')} UNION ALL BY NAME SELECT * FROM kept_suspects`
    : events;
  const { file, leftOut } = await copyToTable(deps, table, query, facts);
  if (suspects) await connection.run('DROP TABLE kept_suspects; DROP TABLE repeated_offsets');
  if (reading.longestLine > longLine) await connection.run(`SET threads = ${readingThreads()}`);
  const rows = file?.records ?? 0;
  const duplicates = repeated + leftOut + (suspects?.duplicates ?? 0);
  if (rows + duplicates !== expected) {
    throw new Error(
      `${expected} documents were staged, but ${rows} written and ${duplicates} found to be duplicates`,
    );
  }
  return { file, rows, duplicates, conflicts: suspects?.conflicts ?? 0 };
};

const inOverlaps = (row: string): string =>
  `EXISTS (SELECT 1 FROM repeated_offsets o WHERE o.topic = ${row}.topic AND o.kafka_partition = ${row}.kafka_partition
     AND ${row}.kafka_offset BETWEEN o.first_offset AND o.last_offset)`;

const samePlace = (a: string, b: string): string =>
  ['topic', 'kafka_partition', 'kafka_offset']
    .map((column) => `${a}.${column} = ${b}.${column}`)
    .join(' AND ');

/**
 * Deduplicates the staged documents whose Kafka offsets were already ingested or repeat in the batch. The
 * temporary table `kept_suspects` gets one copy of each that the events table does not have yet.
 */
const keepOneOfEach = async (
  deps: RewriteDeps,
  table: Table,
  events: string,
  overlaps: readonly TopicOffsets[],
): Promise<{ duplicates: number; conflicts: number }> => {
  const { connection } = deps.session;
  await connection.run(
    'CREATE TEMP TABLE repeated_offsets (topic VARCHAR, kafka_partition INTEGER, first_offset BIGINT, last_offset BIGINT)',
  );
  const rows = overlaps.flatMap(({ topic, kafkaPartition, ranges }) =>
    ranges.map(({ first, last }) => `(${quoteText(topic)}, ${kafkaPartition}, ${first}, ${last})`),
  );
  await insertRows(connection, 'repeated_offsets', rows);
  const topics = [...new Set(overlaps.map(({ topic }) => topic))];
  // Reload the table, because earlier batches of this run may contain the duplicates.
  const current = await loadTable(deps.lake, formatTableName(table.name));
  const scan = await planFiles(deps.lake, current, {
    filter: [{ column: 'topic', op: 'in', values: topics }],
  });
  using stored = await scanRanges(deps, scan);
  await connection.run(
    `CREATE TEMP TABLE taken_suspects AS SELECT topic, kafka_partition, kafka_offset, document
     FROM ${stored.relation} t WHERE ${inOverlaps('t')}`,
  );
  await connection.run(`CREATE TEMP TABLE suspects AS SELECT * FROM (${events}) s WHERE ${inOverlaps('s')}`);
  // Among equal documents, keep the first by key, so that the same input always gives the same table.
  await connection.run(
    `CREATE TEMP TABLE kept_suspects AS SELECT s.* FROM suspects s
     WHERE NOT EXISTS (SELECT 1 FROM taken_suspects t WHERE ${samePlace('t', 's')} AND t.document = s.document)
     QUALIFY row_number() OVER (PARTITION BY topic, kafka_partition, kafka_offset, document ORDER BY object_key, position) = 1`,
  );
  const [counts] = await allRows(
    connection,
    `SELECT (SELECT count(*) FROM suspects) - (SELECT count(*) FROM kept_suspects) AS duplicates,
       (SELECT count(*) FROM (
          SELECT row_number() OVER (PARTITION BY topic, kafka_partition, kafka_offset) AS nth,
                 EXISTS (SELECT 1 FROM taken_suspects t WHERE ${samePlace('t', 'k')}) AS before
          FROM kept_suspects k) WHERE nth > 1 OR before) AS conflicts`,
  );
  await connection.run('DROP TABLE suspects; DROP TABLE taken_suspects');
  return { duplicates: Number(counts?.duplicates), conflicts: Number(counts?.conflicts) };
};

/** Writes a batch's invalid documents as one Parquet file of the quarantine table. */
export const writeQuarantine = async (
  deps: WriteDeps,
  table: Table,
  reading: BatchReading,
  facts: BatchFacts,
): Promise<Copied> => {
  const staged = stagedRelation(reading.quarantine, quarantineFields, reading.longestRaw);
  if (!staged) return { file: undefined, leftOut: 0 };
  const { file, leftOut } = await copyToTable(deps, table, quarantineQuery(staged, facts), facts);
  if ((file?.records ?? 0) + leftOut !== reading.quarantined) {
    throw new Error(
      `${reading.quarantined} records should be quarantined, but ${file?.records ?? 0} were written`,
    );
  }
  return { file, leftOut };
};
