/**
 * If the new version of a stored key is rejected, silver shows an old row as current. The pipeline is then incomplete
 * until a later version is stored, or the quarantine entry is dismissed. The list is kept with the newest capture set,
 * so that a rollback restores the previous one.
 */
import { INTEGER, VARCHAR } from '@duckdb/node-api';
import { readDismissals } from '../../lake/lake.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { silverTable } from '../schema/silver-tables.ts';
import type { Lines, SilverDeps } from './2-select/lines.ts';
import { newestOf } from './2-select/order/rules.ts';
import { findParents, namesOf, parentValuesSql } from './2-select/parents/parents.ts';
import type { MergedSilver } from './3-merge/merge-lines.ts';
import { sameKey } from './3-merge/versions-sql.ts';
import { list, openStage } from './workspace.ts';

/** A quarantine entry, and the response and position of the outdated row. A key may be personal data, so it is not kept. */
export type RejectedUpdate = { readonly id: string; readonly capture: string; readonly position: number };

export const readRejectedUpdates = async (db: Db, pipeline: string): Promise<RejectedUpdate[]> => {
  const { rows } = await db.query<{ updates: RejectedUpdate[] }>(
    `SELECT progress -> 'rejectedUpdates' AS updates FROM pipeline_sets
     WHERE pipeline = $1 AND state = 'merged' AND progress ? 'rejectedUpdates' ORDER BY completed_at DESC, set_id DESC LIMIT 1`,
    [pipeline],
  );
  return rows[0]?.updates ?? [];
};

/** Call it once the merge's capture sets are marked as merged. */
export const storeRejectedUpdates = async (
  db: Db,
  pipeline: string,
  updates: readonly RejectedUpdate[],
): Promise<void> => {
  await db.query(
    `UPDATE pipeline_sets SET progress = progress || $2::jsonb WHERE set_id = (
       SELECT set_id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' ORDER BY completed_at DESC, set_id DESC LIMIT 1)`,
    [pipeline, JSON.stringify({ rejectedUpdates: updates })],
  );
};

const selected = 'SELECT DISTINCT q.id, c.captura_id AS capture, c.posicao AS position';

/** The earlier ones whose row is still current, and whose key this merge has not accepted again. */
const remainingSql = async (
  { session }: SilverDeps,
  key: readonly string[],
  earlier: readonly RejectedUpdate[],
  current: string,
  lines: string,
): Promise<string> => {
  const stage = await openStage(session, 'rejected_before', [
    ['id', VARCHAR],
    ['captura_id', VARCHAR],
    ['posicao', INTEGER],
  ]);
  for (const { id, capture, position } of earlier) stage.add([id, capture, position]);

  return `${selected} FROM ${stage.close()} q JOIN ${current} c USING (captura_id, posicao)
    WHERE NOT EXISTS (SELECT 1 FROM ${lines} l WHERE ${sameKey(key, 'l', 'c')})`;
};

/** The columns of silver that identify and rank a record's rows, and the typed records with those names. */
type Identity = {
  readonly key: readonly string[];
  readonly newest: readonly string[];
  readonly typed: string;
};

/** Undefined if `silver.sql` computes the key and the rows have no parent, since a rejected record then has neither. */
const identityOf = async (pipeline: Pipeline, lines: Lines): Promise<Identity | undefined> => {
  const { key, columns } = pipeline.silver;
  const parents = await findParents(pipeline, lines.columns);
  if (parents?.arriveAs === 'record') {
    const typed = `(SELECT ${parentValuesSql(parents)}, captura_id, posicao, _seen_at FROM ${lines.typed})`;
    return { key: namesOf(parents.key), newest: namesOf(parents.newest), typed };
  }

  const newest = newestOf(pipeline).filter((name) => name in columns);
  return key.every((name) => name in columns) ? { key, newest, typed: lines.typed } : undefined;
};

/** This merge's rejected records whose key has a current row, and no later accepted one. */
const newSql = (
  { key, newest, typed }: Identity,
  entries: string,
  current: string,
  { lines }: Lines,
): string => {
  const isOlder =
    newest.length > 0 ? `coalesce((${list(newest, 'r')}) < (${list(newest, 'c')}), false)` : 'false';

  return `${selected} FROM ${entries} q JOIN ${typed} r USING (captura_id, posicao) JOIN ${current} c ON ${sameKey(key, 'r', 'c')}
    WHERE q.alcance = 'linha' AND q.motivo <> 'verificacao' AND NOT ${isOlder} AND NOT EXISTS (
      SELECT 1 FROM ${lines} l WHERE ${sameKey(key, 'l', 'c')} AND (l._seen_at, l.posicao) >= (r._seen_at, r.posicao))`;
};

/**
 * Returns the rejected updates after a merge, or undefined if there neither are nor were any.
 * @param entries the relation of the merge's quarantine entries, if it has any
 */
export const findRejectedUpdates = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  { lines, merged }: { readonly lines: Lines; readonly merged: MergedSilver },
  entries: string | undefined,
): Promise<RejectedUpdate[] | undefined> => {
  const identity = await identityOf(pipeline, lines);
  const key = identity?.key ?? pipeline.silver.key;
  const earlier = await readRejectedUpdates(deps.pool, pipeline.name);
  const hasRejected = entries !== undefined && identity !== undefined;
  const carried = merged.rebuild ? [] : earlier;
  if (!hasRejected && carried.length === 0) return earlier.length > 0 ? [] : undefined;

  const current = await merged.rows();
  const selects = [
    ...(carried.length > 0 ? [await remainingSql(deps, key, carried, current, lines.lines)] : []),
    ...(hasRejected ? [newSql(identity, entries, current, lines)] : []),
  ];
  const found = (await allRows(deps.session.connection, selects.join(' UNION '))) as RejectedUpdate[];
  return found.length + earlier.length > 0 ? found : undefined;
};

/** Says why the pipeline is incomplete. Empty if it has no rejected update, or all were dismissed. */
export const describeRejectedUpdates = async (db: Db, { name }: Pipeline): Promise<string[]> => {
  const updates = await readRejectedUpdates(db, name);
  const table = silverTable(name);
  const dismissed = updates.length > 0 ? await readDismissals(db, table) : new Map();
  const open = updates.filter(({ id }) => !dismissed.has(id));
  const [first] = open;
  if (!first) return [];

  const rows = new Set(open.map(({ capture, position }) => `${capture} ${position}`)).size;
  return [
    `${table} has ${counted(rows, 'outdated row')}, whose new version is in quarantine; see lastro pipeline quarantine ${name}. Correct the definition or the source, or keep the old version with: lastro quarantine dismiss --table ${table} --id ${first.id} --note REASON`,
  ];
};
