import { allRows, type DuckSession, quoteName } from '../../../platform/duckdb/session.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { type CaptureSet, whyIncomplete } from '../../extract/capture-sets.ts';
import { count, dropLines, fill, list, type Relation, rejectedSql, type Tables, view } from '../workspace.ts';
import { newestOf } from './order/rules.ts';

/**
 * Instants at which the source's complete set of keys is known, from a full list or a truncate. A key outside
 * that set counts as deleted from that instant.
 */
export type Absences = {
  readonly instants: readonly { readonly mark: string; readonly at: Date }[];
  /** A relation of the keys that the source had at each instant. `_mark` identifies the instant. */
  readonly present: string;
};

/**
 * Finds the keys missing from full lists, which count as deleted. A quarantined record's key counts as
 * present. No deletions are derived from a partial list, or from a list with an unreadable key, which could
 * be any key. `present` is the number of keys in the lists.
 */
export const findAbsences = async (
  session: DuckSession,
  { silver: { key, columns } }: Pipeline,
  { selected, typed, faults }: Tables<'selected' | 'typed' | 'faults'>,
  sets: readonly CaptureSet[],
): Promise<{ absences: Absences; present: number }> => {
  const isReadable = key.every((column) => column in columns);
  const isKeyless = key.map((column) => `${quoteName(column)} IS NULL`).join(' OR ');
  const isUnknown = isReadable ? isKeyless : 'true';
  const rejected = `${typed} WHERE _registro IN (${rejectedSql(faults)})`;
  // A view avoids storing the keys of a long list a second time.
  const present = await view(
    session,
    'present',
    `SELECT ${list(key)}, _set AS _mark FROM ${selected} WHERE NOT (_deletes OR ${isKeyless})
     ${isReadable ? `UNION ALL SELECT ${list(key)}, _set FROM ${rejected} AND NOT (${isUnknown})` : ''}`,
  );
  const unreadable = await allRows(
    session.connection,
    `SELECT DISTINCT _set AS id FROM ${rejected} AND (${isUnknown})`,
  );
  const excluded = new Set(unreadable.map(({ id }) => String(id)));
  const instants = sets
    .filter((set) => !excluded.has(set.setId) && !whyIncomplete(set))
    .map(({ setId, completedAt, openedAt }) => ({ mark: setId, at: completedAt ?? openedAt }));
  return {
    absences: { instants, present },
    present: await count(session, `(SELECT DISTINCT * FROM ${present})`),
  };
};

/**
 * Collects the truncate records, which delete every row (`deletes.all`, such as a TRUNCATE in a source's
 * log). Each key seen before a truncate is deleted at the truncate's fetch time, unless a newer row of that
 * key was seen by then. Rows that are older than the truncate but arrived with or after it are dropped.
 * Returns undefined if there are no truncate records.
 */
export const stageEmptied = async (
  session: DuckSession,
  pipeline: Pipeline,
  tables: Tables<'lines' | 'dropped' | 'typed'>,
): Promise<{ emptied: Relation<'emptied'>; times: number } | undefined> => {
  const { silver } = pipeline;
  if (silver.deletes?.all === undefined) return undefined;
  const newest = silver.newest ?? [];
  const emptied = await fill(
    session,
    'emptied',
    `SELECT _seen_at, ${list(newest)} FROM ${tables.typed} WHERE _outcome = 'truncate'`,
  );
  const times = await count(session, emptied);
  if (times === 0) return undefined;
  await dropLines(
    session,
    tables,
    `SELECT _line FROM ${tables.lines} l WHERE EXISTS (SELECT 1 FROM ${emptied} e
       WHERE e._seen_at ${newestOf(pipeline).length > 0 ? '<=' : '='} l._seen_at AND (${list(newest, 'l')}) < (${list(newest, 'e')}))`,
  );
  return { emptied, times };
};

/** Finds the keys that truncate records deleted. */
export const findEmptied = async (
  session: DuckSession,
  pipeline: Pipeline,
  { lines, emptied }: Tables<'lines' | 'emptied'>,
): Promise<Absences> => {
  const { key } = pipeline.silver;
  const newest = newestOf(pipeline);
  const mark = 'epoch_ms(e._seen_at)::VARCHAR';
  const instants = await allRows(session.connection, `SELECT DISTINCT ${mark} AS mark FROM ${emptied} e`);
  // A truncate record deletes only older rows. Rows fetched together with it are newer, since the older ones
  // were already dropped. Rows fetched earlier also survive if their version columns show that they are
  // newer.
  const isNewer = `l._seen_at < e._seen_at AND NOT EXISTS (
    SELECT 1 FROM ${emptied} o WHERE o._seen_at = e._seen_at AND (${list(newest, 'l')}) < (${list(newest, 'o')}))`;
  const again = `SELECT DISTINCT ${list(key, 'l')}, ${mark} AS _mark FROM ${lines} l, ${emptied} e
    WHERE l._seen_at = e._seen_at ${newest.length > 0 ? `OR ${isNewer}` : ''}`;
  return {
    instants: instants.map((row) => ({ mark: String(row['mark']), at: new Date(Number(row['mark'])) })),
    present: await fill(session, 'present_again', again),
  };
};
