import { INTEGER, TIMESTAMPTZ, timestampTZValue, VARCHAR } from '@duckdb/node-api';
import { duckType } from '../../../lake/lake.ts';
import { type DuckSession, quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { widenHeapRoom } from '../../../platform/heap-room.ts';
import type { Notice } from '../../../shared/notice.ts';
import { sumOf } from '../../../shared/sum.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { ContractError } from '../../errors.ts';
import type { IndexedCapture } from '../../extract/capture-sets.ts';
import { modesOf } from '../../schema/contract.ts';
import { fieldDoc, maxNewColumns, openNames } from '../../schema/new-columns.ts';
import type { ResultColumn } from '../../schema/silver-tables.ts';
import { openStage, type Relation, type Tables, view, workFolder } from '../workspace.ts';
import { fieldAbsentNotice, fieldAddedNotice, textFieldAddedNotice, tooManyFieldsNotice } from './notices.ts';
import { recordsPerResponse } from './read-records.ts';
import { type SharingDeps, typeShared } from './shared-typing.ts';
import {
  type Batch,
  type BatchSummary,
  type BatchTarget,
  prepareBatch,
  type TypedBatch,
  typedColumns,
} from './type-batch.ts';
import { type TypedField, typedFields, withTypedFields } from './typed-fields.ts';

export type Typed = Tables<'captures' | 'typed' | 'faults'> & {
  readonly columns: readonly ResultColumn[];
  readonly batches: readonly TypedBatch[];
  /** For each declared column, the number of records that lack its field. */
  readonly fieldAbsences: ReadonlyMap<string, number>;
  readonly hasNewFields: boolean;
  /** True if the keys arrived in strictly ascending order, which proves that there are no duplicates. */
  readonly hasDistinctKeys: boolean;
  /** Messages about declared fields that no record has, and about new fields. */
  readonly notices: readonly Notice[];
};

/**
 * Dependencies for converting records to typed rows. If `assistance` and `run` are set, other workers may
 * convert some of the batches.
 */
export type TypingDeps = Omit<SharingDeps, 'assistance' | 'run'> & {
  readonly [Key in 'assistance' | 'run']?: SharingDeps[Key] | undefined;
};

/**
 * Step 1: converts responses to typed Parquet files, a batch at a time, so that memory use stays bounded.
 * Nothing outside the DuckDB session changes. `prefix` is prepended to the names of the relations that it
 * creates.
 * @throws ContractError if the contract says to stop
 */
export const typeRecords = async (
  deps: TypingDeps,
  declared: Pipeline,
  captures: readonly IndexedCapture[],
  {
    known,
    table,
    bodies,
    isForComparison,
    prefix = '',
  }: Omit<BatchTarget, 'folder'> & { readonly prefix?: string },
): Promise<Typed> => {
  const { session, assistance, run } = deps;
  const reported = await typedFields(deps.pool, declared, { known, table });
  const pipeline = withTypedFields(declared, reported);

  const isLarge = sumOf(captures, ({ bytes }) => bytes) > 8 * megabyte;
  using _heapRoom = isLarge ? widenHeapRoom() : undefined;

  const copies = equalCaptures(pipeline, captures);
  const planned = batchesOf(
    copies.map(([first]) => first),
    {
      memoryBytes: session.memoryBytes,
      columns: Object.keys(pipeline.silver.columns).length + known.size,
      isShared: assistance !== undefined,
    },
  );
  const target = { known, table, bodies, isForComparison, folder: await workFolder(session) };
  const shared =
    assistance && run && planned.length > 1
      ? await typeShared({ ...deps, assistance, run }, pipeline, planned, target, reported)
      : [];
  const batches = await typeInOrder(deps, pipeline, planned, target, shared);

  const summaries = batches.map(({ summary }) => summary);
  const extras = summaries.flatMap((summary) => summary.extras);
  const fields = new Map([...reported, ...extras].map(({ column, field }) => [column, field]));
  const columns = typedColumns(pipeline, extras).map((column) => ({
    ...column,
    doc: fieldDoc(fields.get(column.name)),
  }));
  const staged = await stageCaptures(session, prefix, copies, planned);
  const absencesOf = (column: string): number =>
    summaries.reduce((sum, { absences }) => sum + (absences[column] ?? 0), 0);

  return {
    columns,
    batches,
    fieldAbsences: new Map(
      Object.keys(declared.silver.columns).map((column) => [column, absencesOf(column)]),
    ),
    hasNewFields: extras.some(({ field }) => field !== undefined && !known.has(field)),
    hasDistinctKeys: copies.length === captures.length && keysAscend(summaries),
    notices: [
      ...noticesOf(declared, { known, table }, summaries),
      ...(table ? addedNotices(reported, known) : []),
    ],
    captures: staged,
    typed: await view(session, 'typed', typedSql(staged, columns, batches), prefix),
    faults: await loadFaults(session, prefix, batches),
  };
};

/** Whether the keys are strictly ascending across all batches, and no record was a deletion or was rejected. */
const keysAscend = (summaries: readonly BatchSummary[]): boolean =>
  summaries.every(
    ({ counts, ascendingKeys }, at) =>
      counts.others === 0 &&
      ascendingKeys !== undefined &&
      ascendingKeys.first > (summaries[at - 1]?.ascendingKeys?.last ?? -1),
  );

/**
 * Converts the batches to Parquet in order. DuckDB writes each batch while the next one is validated.
 * @param shared batches already converted in parallel; reused unless their new column names clash with earlier ones
 */
const typeInOrder = async (
  deps: TypingDeps,
  pipeline: Pipeline,
  planned: readonly Batch[],
  target: BatchTarget,
  shared: readonly TypedBatch[],
): Promise<TypedBatch[]> => {
  const known = new Map(target.known);
  const batches: TypedBatch[] = [];
  const writer = await deps.session.connect();
  let writing = Promise.resolve();

  const convert = async (batch: Batch): Promise<TypedBatch> => {
    const { write, ...typed } = await prepareBatch(deps, pipeline, batch, { ...target, known });
    await writing;
    writing = write(writer);
    // Avoids an unhandled rejection. The error is thrown when the promise is awaited.
    writing.catch(() => {});
    return typed;
  };

  try {
    for (const [index, batch] of planned.entries()) {
      deps.run?.signal.throwIfAborted();
      const done = shared[index];
      const typed = done && fitsNames(pipeline, known, done.summary) ? done : await convert(batch);

      for (const { column, field } of typed.summary.extras) if (field !== undefined) known.set(field, column);
      batches.push(typed);
    }
    await writing;
    return batches;
  } finally {
    await writing.catch(() => {});
    writer.closeSync();
  }
};

/**
 * Whether a batch's new column names agree with those already assigned. Batches converted in parallel may
 * give the same column to different new fields, and the later batch is then converted again.
 */
const fitsNames = (
  pipeline: Pipeline,
  names: ReadonlyMap<string, string>,
  { tooMany, extras }: BatchSummary,
): boolean => {
  const columnOf = openNames(pipeline, names);
  return (
    tooMany === 0 && extras.every(({ column, field }) => field === undefined || columnOf(field) === column)
  );
};

const megabyte = 1024 * 1024;

/**
 * Splits captured responses into batches small enough to sort in memory, allowing for short records taking
 * more memory than their JSON. Batches are smaller if other workers share the work.
 */
const batchesOf = (
  captures: readonly IndexedCapture[],
  { memoryBytes, columns, isShared }: { memoryBytes: number; columns: number; isShared: boolean },
): Batch[] => {
  const sizeOf = ({ bytes, records }: IndexedCapture): number =>
    Math.max(bytes, records * (64 + 16 * columns));
  const total = captures.reduce((sum, capture) => sum + sizeOf(capture), 0);
  const maxBytes = Math.min(
    memoryBytes / 8,
    64 * megabyte,
    isShared ? Math.max(16 * megabyte, total / 16) : total,
  );
  const batches: { first: number; captures: IndexedCapture[] }[] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const [first, capture] of captures.entries()) {
    bytes += sizeOf(capture);
    if (bytes > maxBytes) {
      batches.push({ first, captures: [] });
      bytes = sizeOf(capture);
    }
    batches.at(-1)?.captures.push(capture);
  }
  return batches;
};

type Copies = [IndexedCapture, ...IndexedCapture[]];

/**
 * Groups the captured responses that give the same typed records. A full list that is fetched every day
 * mostly repeats itself, so a rebuild converts each distinct page only once.
 */
const equalCaptures = ({ silver, source }: Pipeline, captures: readonly IndexedCapture[]): Copies[] => {
  const readsRange = Object.values(silver.columns).some(
    ({ from }) => typeof from === 'object' && 'request' in from,
  );
  const groups = Map.groupBy(captures, ({ captureId, bodyHash, slice, rangeFrom, rangeTo }) =>
    source.kind === 'stream'
      ? captureId
      : JSON.stringify([bodyHash, slice, readsRange && [rangeFrom, rangeTo]]),
  );
  return [...groups.values()] as Copies[];
};

const stageCaptures = async (
  session: DuckSession,
  prefix: string,
  copies: readonly Copies[],
  batches: readonly Batch[],
) => {
  const stage = await openStage(session, `${prefix}captures` as 'captures', [
    ['capture', INTEGER],
    ['response', INTEGER],
    ['batch', INTEGER],
    ['typed_as', VARCHAR],
    ['captura_id', VARCHAR],
    ['_set', VARCHAR],
    ['_seen_at', TIMESTAMPTZ],
  ]);
  let capture = 0;
  for (const [batch, { first, captures }] of batches.entries()) {
    for (const [at, typedAs] of captures.entries()) {
      for (const { captureId, setId, fetchedAt } of copies[first + at] ?? []) {
        const seenAt = timestampTZValue(BigInt(fetchedAt.getTime()) * 1000n);
        stage.add([capture++, first + at, batch, typedAs.captureId, captureId, setId, seenAt]);
      }
    }
  }
  return stage.close();
};

const pathsOf = (batches: readonly TypedBatch[], kind: keyof BatchSummary['counts']): string[] =>
  batches.filter(({ summary }) => summary.counts[kind] > 0).map(({ path }) => quoteText(`${path}.${kind}`));

const typedSql = (
  captures: Relation<'captures'>,
  columns: readonly ResultColumn[],
  batches: readonly TypedBatch[],
): string => {
  const nulls = columns.map(({ name, type }) => `NULL::${duckType(type)} AS ${quoteName(name)}`);
  const read = (kind: 'rows' | 'others', more: string): string[] => {
    const paths = pathsOf(batches, kind);
    return paths.length === 0
      ? []
      : [
          `SELECT *${more} FROM read_parquet([${paths.join(', ')}], union_by_name = true, hive_partitioning = false)`,
        ];
  };
  const parts = [
    `SELECT ${nulls.join(', ')}, '' AS hash_linha, '' AS captura_id, 0 AS posicao, '' AS _outcome WHERE false`,
    ...read('rows', ", 'row' AS _outcome"),
    ...read('others', ''),
  ];
  return `SELECT ${columns.map(({ name }) => `f.${quoteName(name)}`).join(', ')}, f.hash_linha, c.captura_id, f.posicao, c._seen_at, c._set, f._outcome,
      c.response * ${recordsPerResponse}::BIGINT + f.posicao AS _registro, c.capture * ${recordsPerResponse}::BIGINT + f.posicao AS _line,
      c.captura_id <> c.typed_as AS _copy
    FROM (${parts.map((part) => `(${part})`).join(' UNION ALL BY NAME ')}) f JOIN ${captures} c ON c.typed_as = f.captura_id`;
};

const loadFaults = async (
  { connection }: DuckSession,
  prefix: string,
  batches: readonly TypedBatch[],
): Promise<Relation<'faults'>> => {
  const faults = `${prefix}faults` as Relation<'faults'>;
  const paths = pathsOf(batches, 'faults');
  const misfitType = 'STRUCT(type VARCHAR, value VARCHAR)';
  await connection.run(
    `CREATE OR REPLACE TABLE ${faults} (_registro BIGINT, field VARCHAR, reason VARCHAR, detail VARCHAR, scope VARCHAR, misfit ${misfitType})`,
  );
  if (paths.length === 0) return faults;
  await connection.run(
    `INSERT INTO ${faults} FROM read_json([${paths.join(', ')}], format = 'newline_delimited', hive_partitioning = false,
       maximum_object_size = ${Math.max(...batches.map(({ summary }) => summary.maxFaultBytes))},
       columns = {_registro: 'BIGINT', field: 'VARCHAR', reason: 'VARCHAR', detail: 'VARCHAR', scope: 'VARCHAR', misfit: '${misfitType}'})`,
  );
  return faults;
};

const addedNotices = (fields: readonly TypedField[], known: ReadonlyMap<string, string>): Notice[] =>
  fields.filter(({ field }) => !known.has(field)).map(({ field, type }) => fieldAddedNotice({ field, type }));

/**
 * @throws ContractError if a declared field is missing from every record and the data contract forbids column
 * changes (`columns: 'freeze'`)
 */
const noticesOf = (
  pipeline: Pipeline,
  { known, table }: Pick<BatchTarget, 'known' | 'table'>,
  summaries: readonly BatchSummary[],
): Notice[] => {
  const gone = summaries.some(({ counts }) => counts.rows + counts.others > 0)
    ? Object.keys(pipeline.silver.columns).filter((column) =>
        summaries.every(({ missing }) => missing.includes(column)),
      )
    : [];
  if (gone.length > 0 && modesOf(pipeline).columns === 'freeze')
    throw new ContractError(
      pipeline.name,
      `no record has ${gone.map((column) => `"${column}"`).join(', ')} any more`,
    );
  // `silver.sql` gives a new field a column only if it selects all.
  const { sql = '*' } = pipeline.silver;
  const added = /(^|[\s,.])\*/.test(sql) ? summaries.flatMap(({ extras }) => extras) : [];
  const fields = new Set(added.flatMap(({ field }) => field ?? []));
  const tooMany = summaries.reduce((max, summary) => Math.max(max, summary.tooMany), 0);
  return [
    ...(table ? [] : gone).map((column) => fieldAbsentNotice({ column })),
    ...[...fields]
      .filter((field) => !known.has(field))
      .sort()
      .map((field) => textFieldAddedNotice({ field })),
    ...(tooMany > 0 ? [tooManyFieldsNotice({ tooMany, maxNewColumns })] : []),
  ];
};
