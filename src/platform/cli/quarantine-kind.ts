import type { Db } from '../postgres/pool.ts';

/**
 * How Lastro reads the quarantine tables of one feature (consolidation, pipelines, streams or
 * loads). Each feature's tables have different columns.
 */
export type QuarantineKind = {
  readonly name: 'consolidate' | 'pipeline' | 'stream' | 'load';
  /**
   * Matches the name of a quarantine table. The first capture group is the table that the rejected input was
   * meant for.
   */
  readonly tablePattern: RegExp;
  /**
   * Columns that a table must have to count as this kind of quarantine table, since other tables may match
   * the name pattern.
   */
  readonly requiredColumns: readonly string[];
  /** A DuckDB expression for each field of an entry. `content` is a BLOB. `runId` and `column` are absent if they are not recorded. */
  readonly fields: Readonly<
    Record<'id' | 'reason' | 'message' | 'key' | 'position' | 'quarantinedAt' | 'content', string>
  > & { readonly runId?: string; readonly column?: string };
  /** Entries that were replayed. Their rows stay in the table, but they are no longer quarantined. */
  readonly replayedIds?: (db: Db, table: string) => Promise<string[]>;
};
