import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { resetWork, type TestDatabase, testDatabase } from '../services/servers/postgres.ts';
import { type MemoryOrders, memoryOrders } from './memory-orders.ts';
import { openTestArchive, type TestArchive } from './test-archive.ts';

export type EachTestArchive = { database: TestDatabase; table: MemoryOrders; archive: TestArchive };

/** Registers hooks that give each test an empty orders table and a new archive over it. */
export const eachTestArchive = (use: (made: EachTestArchive) => void): void => {
  let database: TestDatabase;
  let archive: TestArchive;
  beforeAll(async () => {
    database = await testDatabase();
  });
  beforeEach(async () => {
    const table = memoryOrders();
    archive = await openTestArchive(database.pool, table);
    use({ database, table, archive });
  });
  afterEach(async () => {
    await archive.close();
    await resetWork(database.pool);
  });
  afterAll(() => database.drop());
};
