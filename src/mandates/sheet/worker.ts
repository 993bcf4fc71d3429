import { once } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import type { Db } from '../../platform/postgres/pool.ts';
import { respondToSheet, type SheetQuery } from './response.ts';

/**
 * The input of the worker thread. The thread has no database connection, so it sends its query through the
 * `database` port.
 */
export type SheetTask = { query: SheetQuery; bytes: Uint8Array; database: MessagePort };

/** The HTTP response as JSON, and the companies whose data it discloses. */
export type SheetResult = { json: string; companies: string[] };

/** Reads and checks one uploaded sheet in a thread. */
export default async ({ query, bytes, database }: SheetTask): Promise<SheetResult> => {
  const db = {
    query: async (statement: unknown) => {
      database.postMessage(statement);
      const [result] = await once(database, 'message');
      if (result instanceof Error) throw result;
      return result;
    },
  } as Db;
  const response = await respondToSheet(db, query, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  return { json: JSON.stringify(response), companies: Object.keys(response.basedOn) };
};
