import { z } from 'zod';
import { addJournalEntry } from '../platform/journal/journal.ts';
import { type Backlog, bodiesOf, entriesOf, upsertRows } from '../platform/journal/replay.ts';
import type { Undone } from '../platform/journal/undone.ts';
import type { Db } from '../platform/postgres/pool.ts';

/**
 * A deletion's condition may hold personal data, so its journal entry should not be kept forever. The recovery journal
 * expires only entries whose kind starts with `desk.`, hence the prefix.
 */
const entryKind = 'desk.table-changed';

const entryShape = z.object({ table: z.string(), text: z.string() });

/** Records a deletion or a drop in the recovery journal. `text` tells the operator what a restore has undone. */
export const journalChange = (db: Db, table: string, text: string): Promise<void> =>
  addJournalEntry(db, entryKind, { table, text });

/**
 * After a restore from backup, reapplies each table's latest retention period, and returns the deletions and drops that
 * the restore undid. Deletions are not run again, because their conditions may match other rows in the restored table.
 */
export const replayTableChanges = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  await upsertRows(
    db,
    { table: 'table_retention', key: 'table_name', updateIf: 't.changed_at < excluded.changed_at' },
    bodiesOf(backlog, 'lake.retention'),
  );

  return entriesOf(backlog, entryKind, entryShape).map(({ table, text, at }) => ({
    area: null,
    kind: 'table',
    id: table,
    at,
    reapplied: false,
    text,
  }));
};
