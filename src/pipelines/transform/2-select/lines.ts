import { currentSchema, duckType, findTable, type PrimitiveType, screenRows } from '../../../lake/lake.ts';
import { type DuckSession, quoteName } from '../../../platform/duckdb/session.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import { openScreening, type Screening } from '../../../platform/privacy/screening.ts';
import { defineNotice } from '../../../shared/notice.ts';
import { plainCount } from '../../../shared/wording/counted.ts';
import { type Pipeline, reservedColumns } from '../../definition/declaration.ts';
import { type CaptureSet, capturesOf, type IndexedCapture } from '../../extract/capture-sets.ts';
import { fieldsOf } from '../../schema/new-columns.ts';
import { type ResultColumn, silverTable, trackColumns } from '../../schema/silver-tables.ts';
import { recordsPerResponse } from '../1-type/read-records.ts';
import { type Typed, type TypingDeps, typeRecords } from '../1-type/type-records.ts';
import type { BodyDeps } from '../bodies.ts';
import { resultColumns } from '../result-columns.ts';
import { rowHashSql } from '../row-hash.ts';
import { fill, list, quarantineLines, type Relation, type Tables, view } from '../workspace.ts';
import { stageEmptied } from './absences.ts';
import { withDiscontinued } from './discontinued.ts';
import { readRemovals } from './removals.ts';

export type SilverDeps = TypingDeps & BodyDeps & { readonly signal?: AbortSignal | undefined };

/** The incoming rows for silver, read from sets of captured responses and not yet merged. */
export type Lines = Typed &
  Tables<'selected' | 'lines' | 'dropped'> & {
    readonly emptied?: Relation<'emptied'>;
    /** The captures that have records, or keys to remove. */
    readonly responses: readonly IndexedCapture[];
    /** The number of records read. */
    readonly count: number;
    readonly screening: Screening;
  };

/**
 * Returns the silver table, its columns, and a map from each source field that the pipeline does not declare
 * to the column created for it.
 */
export const storedColumns = async ({ lake }: SilverDeps, { name, silver }: Pipeline) => {
  const table = await findTable(lake, silverTable(name));
  const stored = table ? currentSchema(table.metadata).fields : [];
  // Skip columns that were created for an undeclared field but have since been declared.
  return { table, stored, known: fieldsOf(stored.filter((column) => !(column.name in silver.columns))) };
};

const fieldUndeclaredNotice = defineNotice({
  code: 'pipelines.field_undeclared',
  harmlessBecause: "The field's values are still stored.",
  message: ({ field }: { field: string }) =>
    `field ${JSON.stringify(field)} is no longer declared; list it in silver.ignore to leave it out`,
});

const sourceTruncatedNotice = defineNotice({
  code: 'pipelines.source_truncated',
  harmlessBecause: 'Silver follows its source, and bronze keeps the earlier rows.',
  message: ({ times }: { times: number }) =>
    `the source was truncated ${plainCount(times, 'time')}: its earlier rows were removed`,
});

/**
 * Converts the capture sets' responses to typed records, and selects silver's rows from them (step 2). With
 * `reshape`, the columns come only from the pipeline's definition and the responses, not from the existing
 * table.
 * @throws ContractError
 */
export const readLines = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  {
    sets,
    rebuild,
    reshape = false,
  }: { sets: readonly CaptureSet[]; rebuild?: boolean; reshape?: boolean | undefined },
): Promise<Lines> => {
  const { session } = deps;
  // Skip responses without records: their body may not be data, such as the text of a 404 that means "no
  // results".
  const captures = (deps.responses ?? (await capturesOf(deps.pool, sets))).filter(
    ({ records }) => records > 0,
  );
  const { table, stored, known } = await storedColumns(deps, pipeline);
  const typed = await typeRecords(deps, pipeline, captures, { known, table });
  requireIgnored(pipeline, typed);
  const arrived = await selectRows(session, pipeline, typed);
  const incoming = await withDiscontinued(deps, pipeline, arrived, rebuild ? null : table);
  const given = incoming.columns;
  const { select, screening, suppressed } = await withoutErased(deps, pipeline, incoming);
  // Keep the columns that schema evolution added earlier, even if these responses lack them: stored rows have
  // values in them.
  const taken = new Set([...given, ...trackColumns].map((column) => column.name));
  const absent = stored
    .filter((column) => !reshape && !taken.has(column.name))
    .map((column) => ({ name: column.name, type: column.type as PrimitiveType, doc: column.doc }));
  const nulls = absent.map(({ name, type }) => `, NULL::${duckType(type)} AS ${quoteName(name)}`);
  const dropped = await fill(session, 'dropped', 'SELECT 0::BIGINT AS _line LIMIT 0');
  const removals = await readRemovals(deps, pipeline, sets, given);
  const withRemovals = removals ? `(${select}) UNION ALL BY NAME (${removals.select})` : select;
  const selected = await view(session, 'selected', `SELECT *${nulls.join('')} FROM (${withRemovals})`);
  const lines = await view(session, 'lines', `SELECT * FROM ${selected} ANTI JOIN ${dropped} USING (_line)`);
  const count = captures.reduce((sum, { records }) => sum + records, 0);
  const { key, sql } = pipeline.silver;
  const undeclared = [...fieldsOf(typed.columns)]
    .filter(([field, name]) => !known.has(field) && stored.some((column) => column.name === name))
    .map(([field]) => fieldUndeclaredNotice({ field }));
  // The typed Parquet files can be reused as silver's data files only if their rows are unchanged.
  const areRowsUnchanged = sql === undefined && !suppressed && incoming === arrived;
  const found = {
    ...typed,
    notices: [...typed.notices, ...undeclared, ...screening.notices()],
    screening,
    count,
    responses: [...captures, ...(removals?.captures ?? [])],
    selected,
    lines,
    dropped,
    columns: [...given, ...absent],
    batches: areRowsUnchanged ? typed.batches : [],
    hasDistinctKeys: typed.hasDistinctKeys && areRowsUnchanged && !removals,
  };
  if (sql !== undefined) {
    const keyless = `SELECT _registro FROM ${lines} WHERE ${key.map((column) => `${quoteName(column)} IS NULL`).join(' OR ')}`;
    await quarantineLines(session, found, keyless, 'chave_nula', `expected ${key.join(', ')}, found null`);
  }
  const emptying = await stageEmptied(session, pipeline, found);
  if (!emptying) return found;
  const notice = sourceTruncatedNotice({ times: emptying.times });
  return { ...found, emptied: emptying.emptied, notices: [...found.notices, notice] };
};

/**
 * Leaves out or anonymises the rows that were erased from silver. Bronze still has them if the erasure had to keep
 * another row of the same person.
 */
export const withoutErased = async (
  { lake, session }: SilverDeps,
  { name, silver: { key } }: Pipeline,
  { select, columns }: { select: string; columns: readonly ResultColumn[] },
): Promise<{ select: string; screening: Screening; suppressed?: string }> => {
  const screening = await openScreening(lake.erasures);
  const deps = { lake, session, screening };
  const { rows, suppressed } = await screenRows(deps, silverTable(name), `(${select})`, { columns, key });
  if (!suppressed) return { select, screening };

  const hash = rowHashSql(columns);
  const rehashed = `CASE WHEN _line IN (SELECT _line FROM ${suppressed}) THEN ${hash} ELSE hash_linha END`;
  return { select: `SELECT * REPLACE (${rehashed} AS hash_linha) FROM ${rows}`, screening, suppressed };
};

/**
 * Throws if `silver.ignore`, the list of source fields to leave out, names a silver column instead of its
 * source field. The column and its values would otherwise stay in silver.
 */
const requireIgnored = ({ name, silver }: Pipeline, { columns }: Typed): void => {
  for (const [field, column] of fieldsOf(columns)) {
    if (!silver.ignore?.includes(column) || silver.ignore.includes(field)) continue;
    throw new ExpectedError(
      `${name}, silver.ignore: ${column} is the column of the field ${JSON.stringify(field)}; list the field by that name`,
      1,
    );
  }
};

/**
 * Returns a SELECT of the incoming silver rows, and its columns: the typed source records themselves, or the
 * result of the pipeline's own SQL (`silver.sql`).
 */
export const selectRows = async (
  session: DuckSession,
  { name, silver: { sql } }: Pipeline,
  { typed, captures, columns }: Typed,
): Promise<{ select: string; columns: readonly ResultColumn[] }> => {
  const accepted = `${typed} WHERE _outcome IN ('row', 'delete')`;
  if (sql === undefined)
    return {
      select: `SELECT * EXCLUDE (_outcome), _outcome = 'delete' AS _deletes FROM ${accepted}`,
      columns,
    };
  // A pipeline's own SQL (`silver.sql`) reads the source records from the view `registros`, whose `_registro`
  // column is the record id.
  await view(
    session,
    'registros',
    `SELECT _registro, ${list(columns.map((column) => column.name))} FROM ${accepted} AND NOT _copy`,
  );
  const results = await resultColumns(session.connection, sql, `${name}, silver`);
  if (!results.some((column) => column.name === '_registro')) {
    throw new ExpectedError(`${name}, silver.sql: the query must select the column _registro`, 1);
  }

  const given = results
    .filter((column) => column.name !== '_registro')
    .map((column) => ({ ...column, doc: columns.find((each) => each.name === column.name)?.doc }));
  const reserved = given.find(
    (column) => column.name.startsWith('_') || reservedColumns.includes(column.name),
  );
  if (reserved)
    throw new ExpectedError(`${name}, silver.sql: ${reserved.name} is a reserved column name in silver`, 1);
  const names = given.map((column) => column.name);
  const selected = await fill(
    session,
    `${typed}_selected`,
    `SELECT s.*, c.captura_id, (_registro % ${recordsPerResponse})::INTEGER AS posicao, c._seen_at, c._set, false AS _copy,
       _registro IN (SELECT _registro FROM ${typed} WHERE _outcome = 'delete') AS _deletes
     FROM (SELECT _registro, ${list(names)}, ${rowHashSql(given)} AS hash_linha FROM (${sql})) s
     JOIN ${captures} c ON c.response = _registro // ${recordsPerResponse}`,
  );
  return { select: `SELECT *, rowid AS _line FROM ${selected}`, columns: given };
};
