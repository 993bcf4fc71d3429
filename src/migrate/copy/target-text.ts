import type { Pool } from 'pg';
import { copyOutOf } from '../../platform/postgres/copy.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import { type Span, targetQuery } from '../state/key-position.ts';
import { printSettings, setLocally } from '../state/settings.ts';

/** The rows of a query as COPY text, in blocks of whole rows. */
export async function* textOf(pool: Pool, query: string, options = 'FORMAT text'): AsyncGenerator<Buffer> {
  const client = await pool.connect();
  let isRead = false;
  try {
    await client.query(`BEGIN; ${setLocally(printSettings)}`);
    yield* copyOutOf(client as unknown as Db, `COPY (${query}) TO STDOUT (${options})`);
    await client.query('COMMIT');
    isRead = true;
  } finally {
    // Destroys a connection whose response was not fully read, since the remainder would corrupt the next
    // query.
    client.release(!isRead);
  }
}

/** Streams a target table, or a span of it, as COPY text in key order. */
export const targetText = (pool: Pool, table: PlanTable, span?: Span): AsyncGenerator<Buffer> =>
  textOf(pool, targetQuery(table, span));
