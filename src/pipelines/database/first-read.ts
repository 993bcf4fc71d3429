/**
 * A table's first read sees one snapshot, so a count shows that no row is missing, and the table need not be read again.
 * Later reads, and a first one that was interrupted, keep no transaction open between their pages.
 */
import type { ReadScope, SourcePage } from '../definition/declaration.ts';
import type { SourceTable } from './source-table.ts';

type ReadPage = (table: SourceTable) => Promise<SourcePage>;
type Open = <Result>(work: (table: SourceTable) => Promise<Result>) => Promise<Result>;

/** Reads a page in the open transaction, and ends the transaction after the last page or a failure. */
type Snapshot = (read: ReadPage) => Promise<SourcePage>;

const snapshots = new WeakMap<ReadScope, Snapshot>();

/** The snapshot in which a read's next page is to be read, if it has one. */
export const snapshotIn = (scope: ReadScope | undefined): Snapshot | undefined =>
  scope && snapshots.get(scope);

/** Opens the table in a transaction that lasts at most as long as `scope`. */
export const beginSnapshot = async (scope: ReadScope, open: Open): Promise<Snapshot> => {
  const opened = Promise.withResolvers<SourceTable>();
  const released = Promise.withResolvers<void>();
  const ended = open((table) => {
    opened.resolve(table);
    return released.promise;
  }).catch(opened.reject);

  const end = async (): Promise<void> => {
    snapshots.delete(scope);
    released.resolve();
    await ended;
  };
  scope.defer(end);
  const table = await opened.promise;

  const snapshot: Snapshot = async (read) => {
    try {
      const page = await read(table);
      if (page.next !== null) return page;

      const [[rows] = []] = await table.query(`SELECT concat(count(*)) FROM ${table.fromSql}`);
      await end();
      return { ...page, snapshotRows: Number(rows) };
    } catch (error) {
      await end();
      throw error;
    }
  };
  snapshots.set(scope, snapshot);
  return snapshot;
};
