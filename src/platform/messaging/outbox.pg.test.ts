import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { transactionsOver } from '../../../test/services/builders/visibility.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { type Tx, transaction } from '../postgres/pool.ts';
import { isMessageCursor, postMessage, readMessages } from './outbox.ts';

let database: TestDatabase;

beforeAll(async () => {
  database = await testDatabase();
});
beforeEach(() => database.pool.query('TRUNCATE mensagens CASCADE'));
afterAll(() => database.drop());

const jobs = { enqueue: async () => {} };

const post = (tx: Tx, id: string, areaId = 'CRD01') =>
  postMessage({ jobs }, tx, {
    id,
    type: 'test',
    orderKey: 'ord_1',
    areaId,
    body: JSON.stringify({ id }),
    at: new Date(),
    callbackUrl: null,
  });

const postAlone = (id: string, areaId?: string) => transaction(database.pool, (tx) => post(tx, id, areaId));

const read = async (after?: string, areas: string[] | null = null, limit = 100) => {
  const page = await readMessages(database.pool, { areas, after, limit });
  return { ids: page.messages.map((message) => (message as { id: string }).id), next: page.next };
};

/**
 * Reads messages after all older transactions, including other tests', have ended. Committed messages are
 * hidden until then.
 */
const readAll = async (...args: Parameters<typeof read>): ReturnType<typeof read> => {
  await transactionsOver(database.pool);
  return read(...args);
};

/** Opens a transaction that the test commits when it chooses. */
const openTransaction = async (): Promise<AsyncDisposable & { tx: Tx; commit: () => Promise<void> }> => {
  const client = new pg.Client({ connectionString: database.url });
  await client.connect();
  await client.query('BEGIN');
  return {
    tx: client as unknown as Tx,
    commit: async () => {
      await client.query('COMMIT');
    },
    [Symbol.asyncDispose]: () => client.end(),
  };
};

describe('readMessages', () => {
  it('returns messages in order, once each, page by page', async () => {
    for (const id of ['m1', 'm2', 'm3', 'm4', 'm5']) await postAlone(id);
    const first = await readAll(undefined, null, 2);
    const second = await read(first.next, null, 2);
    const third = await read(second.next, null, 2);
    expect([first.ids, second.ids, third.ids]).toEqual([['m1', 'm2'], ['m3', 'm4'], ['m5']]);
    expect(await read(third.next)).toEqual({ ids: [], next: third.next });
    await postAlone('m6');
    expect((await readAll(third.next)).ids).toEqual(['m6']);
  });

  it('does not skip a message that was numbered first and committed last', async () => {
    await using early = await openTransaction();
    await using late = await openTransaction();
    await post(early.tx, 'numbered-first');
    await post(late.tx, 'numbered-second');
    await late.commit();

    // The second message is committed but stays hidden, since a cursor past it would skip the first.
    const before = await read();
    expect(before.ids).toEqual([]);
    await early.commit();
    expect((await readAll(before.next)).ids).toEqual(['numbered-first', 'numbered-second']);
  });

  it('does not skip a message if a later transaction took the lower sequence number', async () => {
    await using older = await openTransaction();
    await older.tx.query('SELECT pg_current_xact_id()');
    await using younger = await openTransaction();
    await post(younger.tx, 'lower-number');
    await younger.commit();
    await postAlone('between');
    await post(older.tx, 'higher-number');

    const before = await read();
    expect(before.ids).toEqual([]);
    await older.commit();
    const all = await readAll(before.next);
    expect(all.ids.toSorted()).toEqual(['between', 'higher-number', 'lower-number']);
    expect((await read(all.next)).ids).toEqual([]);
  });

  it('orders sequence numbers numerically, not as text', async () => {
    await database.pool.query('ALTER TABLE mensagens ALTER COLUMN sequencia RESTART WITH 95');
    const ids = Array.from({ length: 15 }, (_, index) => `m${95 + index}`);
    await transaction(database.pool, async (tx) => {
      for (const id of ids) await post(tx, id);
    });
    const seen: string[] = [];
    let page = await readAll(undefined, null, 4);
    while (page.ids.length > 0) {
      seen.push(...page.ids);
      page = await read(page.next, null, 4);
    }
    expect(seen).toEqual(ids);
  });

  it('limits a page of large messages by its size in bytes', async () => {
    const body = JSON.stringify({ id: 'large', text: 'x'.repeat(5_000_000) });
    await transaction(database.pool, async (tx) => {
      for (const id of ['l1', 'l2', 'l3'])
        await postMessage({ jobs }, tx, {
          id,
          type: 'test',
          orderKey: 'o',
          areaId: 'CRD01',
          body,
          at: new Date(),
          callbackUrl: null,
        });
    });
    const first = await readAll();
    const second = await read(first.next);
    expect([first.ids.length, second.ids.length, (await read(second.next)).ids.length]).toEqual([2, 1, 0]);
  });

  it('never returns a rolled-back message', async () => {
    await postAlone('kept');
    await expect(
      transaction(database.pool, async (tx) => {
        await post(tx, 'undone');
        throw new Error('undo');
      }),
    ).rejects.toThrow('undo');
    await postAlone('after');
    expect((await readAll()).ids).toEqual(['kept', 'after']);
  });

  it('returns only the messages of the requested bank departments', async () => {
    await postAlone('one', 'CRD01');
    await postAlone('two', 'CRD02');
    await postAlone('three', 'CAM01');
    expect((await readAll(undefined, ['CRD01', 'CAM01'])).ids).toEqual(['one', 'three']);
    expect((await read(undefined, [])).ids).toEqual([]);
  });

  it('returns every message exactly once under concurrent writes', async () => {
    const seen: string[] = [];
    let cursor: string | undefined;
    let writing = true;
    const reader = async (): Promise<void> => {
      for (;;) {
        const last = !writing;
        const page = await (last ? readAll : read)(cursor, null, 7);
        seen.push(...page.ids);
        cursor = page.next;
        if (last && page.ids.length === 0) return;
      }
    };
    const writers = Promise.all(
      Array.from({ length: 4 }, async (_, writer) => {
        for (let count = 0; count < 20; count++)
          await transaction(database.pool, async (tx) => {
            await post(tx, `w${writer}-${count}-a`);
            await tx.query('SELECT pg_sleep(random() * 0.005)');
            await post(tx, `w${writer}-${count}-b`);
          });
      }),
    ).finally(() => {
      writing = false;
    });
    await Promise.all([writers, reader()]);
    expect(new Set(seen).size).toBe(160);
    expect(seen).toHaveLength(160);
  });
});

describe('isMessageCursor', () => {
  it('accepts only well-formed cursors within the bigint range', () => {
    for (const cursor of ['0-0', '9223372036854775807-9223372036854775807']) {
      expect(isMessageCursor(cursor)).toBe(true);
    }
    for (const cursor of [
      '',
      '1',
      '1-',
      '-1',
      'a-b',
      '1-1-1',
      '9223372036854775808-1',
      '1-9223372036854775808',
    ])
      expect(isMessageCursor(cursor)).toBe(false);
  });
});
