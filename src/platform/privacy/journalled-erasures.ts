import { hash } from 'node:crypto';
import { mapSettled } from '../concurrency.ts';
import { type Journal, type JournalEntry, readSegment } from '../journal/journal.ts';
import { recentPrefix } from '../journal/state.ts';
import { ObjectNotFoundError } from '../store/store.ts';
import { journalledPrefix } from './suppressions.ts';

/** Later releases, which also store a receipt, write `heldKeys`. */
const isWithoutReceipt = ({ kind, body }: JournalEntry): boolean =>
  kind === 'person.erasure' && !('heldKeys' in body);

const importSegment = async (journal: Journal, id: string): Promise<void> => {
  const entries = await readSegment(journal, id).catch((error: unknown) => {
    if (!(error instanceof ObjectNotFoundError)) throw error;
  });
  if (!entries) return;

  for (const { at, body } of entries.filter(isWithoutReceipt)) {
    const { reference, subject } = body;
    await journal.db.query(
      `INSERT INTO suppressions (suppression_id, reference, person_ids, started_at)
       VALUES ($1, $2, ARRAY['pes_' || left($3, 20)], $4) ON CONFLICT DO NOTHING`,
      [journalledPrefix + hash('sha256', `${reference} ${subject}`).slice(0, 26), reference, subject, at],
    );
  }
  await journal.db.query('UPDATE journal_segments SET may_have_old_erasures = false WHERE segment_id = $1', [
    id,
  ]);
};

/**
 * Starts suppressions for the erasures of release 0.5.0 and earlier, which only the journal records. Safe to kill and to
 * repeat. A segment that is not stored yet, or whose key this process lacks, waits for the next call.
 */
export const importJournalledErasures = async (journal: Journal): Promise<void> => {
  const { rows } = await journal.db.query<{ id: string }>(
    `SELECT segment_id AS id FROM journal_segments, recovery_state
     WHERE may_have_old_erasures AND NOT checkpoint AND NOT starts_with(segment_id, $1) AND behind_since IS NULL`,
    [recentPrefix],
  );
  await mapSettled(rows, 4, ({ id }) => importSegment(journal, id));
};
