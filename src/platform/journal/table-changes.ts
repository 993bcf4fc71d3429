import { z } from 'zod';
import type { Db } from '../postgres/pool.ts';
import { addJournalEntry } from './journal.ts';

/**
 * A deletion's condition may hold personal data, so its journal entry should not be kept forever. The recovery journal
 * expires only entries whose kind starts with `desk.`, hence the prefix.
 */
export const tableChangeKind = 'desk.table-changed';

export const tableChangeShape = z.object({
  table: z.string(),
  /** Tells the operator what a restore has undone. */
  text: z.string(),
  /** `create` is a table's first load. Absent from the entries of release 0.8.0. */
  action: z.enum(['create', 'load', 'delete', 'undo', 'drop']).optional(),
  /** The run that loaded or deleted the rows; for `undo`, the run that was undone. */
  runId: z.string().optional(),
});

export type TableChange = z.output<typeof tableChangeShape>;

/** Records a change to a lake table in the recovery journal, so that a restore can list it. */
export const journalTableChange = (db: Db, change: TableChange): Promise<void> =>
  addJournalEntry(db, tableChangeKind, change);
