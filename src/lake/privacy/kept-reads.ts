// A stored result outlives the query that made it. These functions note what the query read, so that the result can
// be refused to someone who has lost a right since, and deleted when a person is erased.

import type { QueryNotice } from '../../shared/wording/query-notices.ts';
import type { Lake } from '../iceberg/table.ts';
import { findReadableTable } from '../iceberg/unreadable.ts';
import { factsFinder, factsOf } from '../policies/decide.ts';
import { examinedRead } from '../policies/reader-policy.ts';
import { QueryError } from '../query/engine.ts';
import type { Guard } from '../query/guard.ts';
import type { LakeErasure } from './erasure/contract.ts';

/** One table that a result was read from. */
export type KeptRead = {
  readonly table: string;
  /** Lower-case names of the columns that the query may have read. */
  readonly columns: readonly string[];
  readonly masked: readonly string[];
  readonly isRowFiltered: boolean;
  /** Whether the reader had a grant to the table's personal columns. */
  readonly isGranted: boolean;
  /** Sequence number of the oldest snapshot that it may have read. Null if the table had none. */
  readonly sequence: number | null;
  /** The notices of the result, which are stored with its first read. */
  readonly notices?: readonly QueryNotice[];
};

/** Wraps a guard so that it appends each read to `reads`. */
export const noteReads =
  (guard: Guard, granted: ReadonlySet<string>, reads: KeptRead[]): Guard =>
  async (read) => {
    const access = await guard(read);
    const { table, schema, columns, sequence = Infinity } = read;
    const names = schema.fields.map(({ name }) => name.toLowerCase());

    reads.push({
      table,
      columns: names.filter((name) => columns === 'all' || columns.has(name)),
      masked: [...access.masks.keys()],
      isRowFiltered: access.rows.length > 0,
      isGranted: granted.has(table),
      sequence: Number.isFinite(sequence) ? sequence : null,
    });
    return access;
  };

/** Whether a guard would still show all that a read showed. The caller compares the reader's areas. */
export const mayRepeatRead = async (lake: Lake, guard: Guard, read: KeptRead): Promise<boolean> => {
  const table = await findReadableTable(lake, read.table);
  if (!table) return false;

  const facts = factsOf(table);
  const columns = new Set(read.columns);
  const find = factsFinder(lake, 'current');
  try {
    const { masks, rows } = await guard({
      ...facts,
      table: read.table,
      current: facts.schema,
      columns,
      find,
      examined: examinedRead(lake, table, 'current'),
    });
    const isExposed = (name: string): boolean =>
      columns.has(name.toLowerCase()) && !read.masked.includes(name);
    return !masks.keys().some(isExposed) && (read.isRowFiltered || rows.length === 0);
  } catch (error) {
    if (error instanceof QueryError) return false;
    throw error;
  }
};

/**
 * Whether a read that ended at `at` may have included an erased person: the erasure found them in its table, or
 * could not search the snapshot that was read, because that no longer exists.
 */
export const mayHaveRead = async (
  lake: Lake,
  { erased, remaining, expiring, inSnapshots }: LakeErasure,
  { table: name, sequence }: Pick<KeptRead, 'table' | 'sequence'>,
  at: Date,
): Promise<boolean> => {
  const found = [...[...erased, ...remaining].map(({ table }) => table), ...expiring, ...inSnapshots];
  if (found.includes(name)) return true;
  if (sequence === null) return false;

  const snapshots = (await findReadableTable(lake, name))?.metadata.snapshots ?? [];
  return !snapshots.some(
    (each) => each['sequence-number'] === sequence && each['timestamp-ms'] <= at.getTime(),
  );
};
