import type { TableName } from '../database/pg-table.ts';
import { recordName, type SourceDatabase } from '../database/source-table.ts';
import {
  type ChangeRecord,
  type MissingValue,
  type RowChange,
  type TransactionFacts,
  toRecords,
} from './change-record.ts';
import type { Message, Relation } from './pgoutput.ts';
import { retryWhileInUse } from './replication-slot.ts';
import { openReplication, type ReplicationRequest } from './replication-stream.ts';

/** Where a page of the log starts: after the transactions before `lsn`, and after `skip` changes of the next one. */
export type LogCursor = { readonly lsn: bigint; readonly skip: number };

export type LogPage = {
  readonly records: ChangeRecord[];
  readonly missing: MissingValue[];
  /** Start of the next page. Null if the log was read up to `upTo`. */
  readonly next: LogCursor | null;
  /** All transactions before this LSN are fully contained in this page or earlier ones. */
  readonly complete: bigint;
};

/** A table, its key, and which columns its records may have. */
export type LoggedTable = TableName &
  Pick<SourceDatabase, 'readAs'> & {
    readonly key: readonly string[];
    readonly isKept: (column: string) => boolean;
  };

export type LogLimits = { readonly changes: number; readonly bytes: number };

/**
 * Reads one table's changes from a cursor up to `upTo`, or until the page is full. A page may end inside a
 * transaction: its changes always come in the same order, so the next page skips those already read.
 * @throws Error if the table has REPLICA IDENTITY NOTHING
 */
export const readLogPage = async (
  request: Omit<ReplicationRequest, 'from' | 'signal'>,
  table: LoggedTable,
  cursor: LogCursor,
  { upTo, limits, signal }: { upTo: bigint; limits: LogLimits; signal: AbortSignal },
): Promise<LogPage> => {
  const stream = await retryWhileInUse(
    () => openReplication({ ...request, from: cursor.lsn, signal }),
    signal,
  );
  const page = openPage(table, cursor);
  try {
    for (;;) {
      const event = await stream.next();
      const reached = event.kind === 'position' ? page.atRest(event.caughtUpTo) : page.take(event.message);
      if (event.kind === 'message') page.bytes += event.bytes;
      if (reached !== undefined && reached >= upTo) return page.close(upTo, true);
      if (page.changes >= limits.changes || page.bytes >= limits.bytes) return page.close(upTo, false);
    }
  } finally {
    await stream.close();
  }
};

type Open = { facts: TransactionFacts; count: number };

const openPage = (table: LoggedTable, cursor: LogCursor) => {
  const records: ChangeRecord[] = [];
  const missing: MissingValue[] = [];
  const relations = new Map<number, Relation>();
  const { key, isKept } = table;
  let transaction: Open | undefined;
  let complete = cursor.lsn;
  // Number of changes to skip in the page's first transaction.
  let skip = cursor.skip;

  const page = {
    changes: 0,
    bytes: 0,
    /**
     * Between transactions, advances to the WAL position that the server reports, since no unread change of
     * this table lies before it.
     */
    atRest: (position: bigint): bigint | undefined => {
      if (transaction) return undefined;
      if (position > complete) complete = position;
      return complete;
    },
    /** Handles a pgoutput message. For a commit message, returns the WAL position reached. */
    take: (message: Message): bigint | undefined => {
      switch (message.kind) {
        case 'begin':
          transaction = {
            facts: { lsn: message.finalLsn, xid: message.xid, committedAt: message.committedAt },
            count: 0,
          };
          return undefined;
        case 'commit':
          transaction = undefined;
          skip = 0;
          complete = message.endLsn;
          return complete;
        case 'relation':
          relations.set(message.relation.oid, ofTable(message.relation, table));
          return undefined;
        case 'insert':
          addChange(message.oid, { kind: 'insert', row: message.row });
          return undefined;
        case 'update':
          addChange(message.oid, { kind: 'update', row: message.row, old: message.old });
          return undefined;
        case 'delete':
          addChange(message.oid, { kind: 'delete', old: message.old });
          return undefined;
        case 'truncate':
          for (const oid of message.oids) addChange(oid, { kind: 'truncate' });
          return undefined;
        case 'other':
          return undefined;
      }
    },
    close: (upTo: bigint, isLast: boolean): LogPage => {
      if (isLast && upTo > complete) complete = upTo;
      const next = isLast ? null : { lsn: complete, skip: transaction?.count ?? 0 };
      return { records, missing, next, complete };
    },
  };

  const addChange = (oid: number, change: RowChange): void => {
    const relation = relations.get(oid);
    if (!relation || relation.table !== table.table || relation.schema !== table.schema) return;
    if (!transaction) throw new Error('received a change outside a transaction');
    transaction.count++;
    if (transaction.count <= skip) return;
    const made = toRecords(relation, key, change, transaction.facts, transaction.count * 2);
    for (const { name } of relation.columns)
      if (!isKept(name)) for (const record of made.records) delete record[name];
    records.push(...made.records);
    missing.push(...made.missing.filter(({ column }) => isKept(column)));
    page.changes++;
  };
  return page;
};

const ofTable = (relation: Relation, { schema, table, readAs }: LoggedTable): Relation => {
  if (relation.schema === schema && relation.table === table && relation.identity === 'nothing') {
    throw new Error(
      `${schema}.${table} has REPLICA IDENTITY NOTHING, so its updates and deletes cannot ` +
        'be replicated; run ALTER TABLE … REPLICA IDENTITY DEFAULT (or FULL)',
    );
  }

  const columns = relation.columns.map((column) => ({
    ...column,
    name: recordName({ readAs }, column.name),
  }));
  return { ...relation, columns };
};
