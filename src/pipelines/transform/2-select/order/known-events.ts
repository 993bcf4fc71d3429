import { BIGINT, VARCHAR } from '@duckdb/node-api';
import { findTable, openUpsert } from '../../../../lake/lake.ts';
import type { DuckSession } from '../../../../platform/duckdb/session.ts';
import type { Db } from '../../../../platform/postgres/pool.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import type { IndexedCapture } from '../../../extract/capture-sets.ts';
import { type Typed, typeRecords } from '../../1-type/type-records.ts';
import { fill, list, openStage, view } from '../../workspace.ts';
import { conflictsSql } from '../duplicates.ts';
import { type SilverDeps, selectRows, storedColumns } from '../lines.ts';
import { newestOf } from './rules.ts';

// In this file, an event is one observation of a key in a source record. It consists of the key, the version
// columns (`silver.newest`), the row's hash (`_mark`, or '' for a deletion), the fetch time (`_seen_at`), the
// position in the response (`posicao`) and the requested time range. Only the events of rows not yet merged
// have a row id (`_line`).

const valuesOf = (pipeline: Pipeline): string[] => [
  ...new Set([...pipeline.silver.key, ...newestOf(pipeline)]),
];

/** Returns a relation with the time range that was requested for each response. */
export const stageRanges = async (
  session: DuckSession,
  name: string,
  captures: readonly IndexedCapture[],
): Promise<string> => {
  const stage = await openStage(session, name, [
    ['captura_id', VARCHAR],
    ['_set', VARCHAR],
    ['_from', BIGINT],
    ['_to', BIGINT],
  ]);
  for (const { captureId, setId, rangeFrom, rangeTo } of captures)
    stage.add([captureId, setId, BigInt(rangeFrom.getTime()), BigInt(rangeTo.getTime())]);
  return stage.close();
};

/**
 * Returns a SELECT of one event (an observation of a key) for each incoming row, with the time range that was
 * requested for its response.
 */
export const lineEvents = async (
  session: DuckSession,
  pipeline: Pipeline,
  { name, lines, captures }: { name: string; lines: string; captures: readonly IndexedCapture[] },
): Promise<string> => {
  const ranges = await stageRanges(session, `${name}_ranges`, captures);
  return `SELECT ${list(valuesOf(pipeline))}, CASE WHEN _deletes THEN '' ELSE hash_linha END AS _mark, _seen_at, posicao, _set, _from, _to, _line
    FROM ${lines} JOIN ${ranges} USING (captura_id, _set)`;
};

/**
 * Returns a relation with the stored versions of the incoming rows' keys, from silver or its history.
 * Undefined if the table does not exist.
 */
export const storedEvents = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  { name, table: tableName, lines }: { name: string; table: string; lines: string },
): Promise<string | undefined> => {
  const table = await findTable(deps.lake, tableName);
  if (!table) return undefined;
  const values = valuesOf(pipeline);
  const columns = [...values, 'hash_linha', 'valido_desde', 'posicao'];
  await using rows = await openUpsert(deps, table, { key: pipeline.silver.key, keys: lines, columns });
  const select = `SELECT ${list(values)}, hash_linha AS _mark, valido_desde AS _seen_at, posicao FROM ${rows.matched}`;
  return await fill(deps.session, name, select);
};

/** Parses already merged responses again, into relations whose names begin with `name`. Nothing is quarantined or counted. */
export const readMerged = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  { name, captures }: { name: string; captures: readonly IndexedCapture[] },
): Promise<Typed & { readonly selected: string }> => {
  const { session } = deps;
  const { known, table } = await storedColumns(deps, pipeline);
  // Allow missing fields: the contract was already enforced when these responses were merged, and a subset of
  // them may lack a field that the others have.
  const contract = { ...pipeline.silver.contract };
  if (contract.columns === 'freeze') contract.columns = 'evolve';
  const lenient = { ...pipeline, silver: { ...pipeline.silver, contract } };
  const typed = await typeRecords({ ...deps, assistance: undefined }, lenient, captures, {
    known,
    table,
    prefix: `${name}_`,
  });
  const selected = await view(session, `${name}_lines`, (await selectRows(session, pipeline, typed)).select);
  return { ...typed, selected };
};

/** Recovers from merged responses their records and deletions for the incoming rows' keys. */
export const mergedEvents = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  { name, captures, lines }: { name: string; captures: readonly IndexedCapture[]; lines: string },
): Promise<{ events: string; selected: string; typed: string }> => {
  const { session } = deps;
  const { key, newest = [] } = pipeline.silver;
  const { selected, typed } = await readMerged(deps, pipeline, { name, captures });
  const relevant = `(SELECT * FROM ${selected} SEMI JOIN ${lines} USING (${list(key)}))`;
  const taken = `(SELECT * FROM ${relevant} WHERE _registro NOT IN (${conflictsSql(relevant, key, newest)}))`;
  const events = await lineEvents(session, pipeline, { name, lines: taken, captures });
  return {
    events: await fill(session, name, `SELECT * EXCLUDE (_line) FROM (${events})`),
    selected,
    typed,
  };
};

/**
 * Returns the ids of the already merged responses whose requested time range ends after the earliest start
 * among the incoming ones (`captures`). Returns none unless some merged range lies entirely after an incoming
 * range, because otherwise nothing arrived out of order.
 */
export const laterCaptureIds = async (
  db: Db,
  pipeline: string,
  captures: readonly IndexedCapture[],
): Promise<string[]> => {
  const earliest = (field: 'rangeFrom' | 'rangeTo'): Date =>
    new Date(captures.reduce((least, capture) => Math.min(least, capture[field].getTime()), Infinity));
  const { rows } = await db.query<{ id: string }>(
    `WITH later AS (
       SELECT capture_id, range_from FROM pipeline_sets s JOIN pipeline_captures USING (set_id)
       WHERE s.pipeline = $1 AND state = 'merged' AND window_to > $2 AND range_to > $2 AND refused IS NULL AND records > 0)
     SELECT capture_id AS id FROM later WHERE EXISTS (SELECT FROM later WHERE range_from >= $3)`,
    [pipeline, earliest('rangeFrom'), earliest('rangeTo')],
  );
  return rows.map(({ id }) => id);
};
