import { escapeIdentifier } from 'pg';
import type { z } from 'zod';
import { mapSettled } from '../concurrency.ts';
import { type Db, transaction } from '../postgres/pool.ts';
import { type Journal, type JournalEntry, publishJournal, readSegment } from './journal.ts';
import { missingSegments, readHead } from './state.ts';

/** The journal entries and segments that the database lacks. */
export type Backlog = {
  /** The missing entries, oldest first. */
  readonly entries: readonly JournalEntry[];
  readonly segments: readonly string[];
  /** Segments that are damaged, or were written with another secret. */
  readonly unreadable: readonly string[];
  readonly head: string | undefined;
};

/** Why a segment cannot be read, and what to do about it. */
export const unreadableText = (id: string): string =>
  `journal segment ${id} is damaged, or was written with another PERSON_ID_KEY; after a rotation, set PERSON_ID_KEY to the newest value and PREVIOUS_PERSON_ID_KEYS to the earlier ones`;

/** Reads the published journal entries that a restored database lacks. */
export const readBacklog = async (journal: Journal): Promise<Backlog> => {
  const head = await readHead(journal.store);
  const segments = await missingSegments(journal);
  const read = await mapSettled(segments, 16, (id) => readSegment(journal, id));
  const entries = read.flatMap((each) => each ?? []);
  return {
    entries: entries.sort((one, next) => Number(one.at > next.at) - Number(one.at < next.at)),
    segments,
    unreadable: segments.filter((_, at) => read[at] === undefined),
    head,
  };
};

type Row = JournalEntry['body'];

/** The bodies of the entries of one kind, oldest first. */
export const bodiesOf = ({ entries }: Backlog, kind: string): Row[] =>
  entries.flatMap((entry) => (entry.kind === kind ? [entry.body] : []));

/** The entries of one kind, parsed, with their times; oldest first. */
export const entriesOf = <Body extends object>(
  { entries }: Pick<Backlog, 'entries'>,
  kind: string,
  shape: z.ZodType<Body>,
): (Body & { at: string })[] =>
  entries.flatMap((entry) => (entry.kind === kind ? [{ ...shape.parse(entry.body), at: entry.at }] : []));

/**
 * From table rows recorded in the journal, oldest first, keeps only the newest for each value of the column
 * `key`.
 */
export const newestRows = (rows: readonly Row[], key: string): Row[] => [
  ...new Map(rows.map((row) => [row[key], row])).values(),
];

/**
 * Writes journalled rows into their table, and returns how many changed it. Columns that an older release did not
 * journal keep their defaults.
 * @param updateIf a SQL condition on the existing row `t`; without it, an existing row is always updated
 */
export const upsertRows = async (
  db: Db,
  { table, key, updateIf = 'true' }: { table: string; key: string; updateIf?: string },
  rows: readonly Row[],
): Promise<number> => {
  const { fields } = await db.query(`SELECT * FROM ${table} LIMIT 0`);
  let changed = 0;
  for (const row of newestRows(rows, key)) {
    const columns = fields.flatMap(({ name }) => (name in row ? [escapeIdentifier(name)] : []));
    const of = (alias: string): string => `ROW(${columns.map((name) => `${alias}.${name}`).join(', ')})`;
    const { rowCount } = await db.query(
      `INSERT INTO ${table} AS t (${columns}) SELECT ${columns} FROM jsonb_populate_record(NULL::${table}, $1)
       ON CONFLICT (${key}) DO UPDATE SET (${columns}) = ${of('excluded')}
       WHERE ${of('t')} IS DISTINCT FROM ${of('excluded')} AND ${updateIf}`,
      [JSON.stringify(row)],
    );
    changed += rowCount ?? 0;
  }
  return changed;
};

/**
 * Reapplies access withdrawals and their reversals. One that was reversed stays so. Returns their number, including
 * those that a starting API or worker has already reapplied.
 */
export const replayWithdrawals = async (db: Db, backlog: Backlog): Promise<number> => {
  const key = 'retirada_id';
  const rows = newestRows(bodiesOf(backlog, 'access.withdrawal'), key);

  await upsertRows(db, { table: 'direitos_retirados', key, updateIf: 't.devolvido_em IS NULL' }, rows);
  return rows.length;
};

/**
 * Records that the missing journal entries were replayed, and makes this database the one that writes the
 * object store's journal. Deleting data is allowed again.
 * @throws DatabaseBehindError if another database has written to the journal since the entries were read
 */
export const completeReplay = async (journal: Journal, { segments, head }: Backlog): Promise<void> => {
  await transaction(journal.db, async (tx) => {
    await tx.query(
      `INSERT INTO journal_segments (segment_id, checkpoint)
       SELECT unnest($1::text[]), false UNION ALL SELECT $2::text, true WHERE $2 IS NOT NULL AND $2 <> ALL ($1)
       ON CONFLICT DO NOTHING`,
      [segments, head ?? null],
    );
    await tx.query('UPDATE recovery_state SET behind_since = NULL, journal_url = NULL');
  });
  await publishJournal(journal);
};
