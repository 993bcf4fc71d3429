import assert from 'node:assert/strict';
import { type Lastro, words } from '../driver.ts';
import type { Store } from './store.ts';

const idsSql = 'SELECT DISTINCT ordem_id AS id FROM ordens.ordens_arquivadas ORDER BY 1';

/** Archives the finished ones of the orders in DynamoDB, and returns the ids of all archived orders. */
export const archiveOrders = async ({ site, serve, text, json }: Lastro, count = 6): Promise<string[]> => {
  const stop = await serve(
    words(`sandbox orders --count ${count} --until 2026-01-01 --port ${site.ports.dynamo} --json`),
  );
  await text('archive', 'run').finally(stop);

  return (await json('sql', idsSql)).map(({ id }) => id);
};

type Kept = { ids: string[]; item: unknown };

/** Orders that were moved out of DynamoDB, with their receipts. */
export const archive: Store<Kept> = {
  since: '0.1.0',

  fill: async (old) => {
    const ids = await archiveOrders(old);
    await old.text('archive', 'receipt', ids[0], '--out', 'signed/archive-receipt.json');

    return { ids, item: JSON.parse(await old.text('archive', 'show', ids[0])) };
  },

  read: async ({ text, json }, { ids: [id], item }) => {
    assert.deepEqual(JSON.parse(await text('archive', 'show', id)), item);

    await text('archive', 'receipt', id, '--out', 'inputs/receipt.json');
    assert.equal((await json('archive', 'verify', 'inputs/receipt.json')).valid, true);
  },

  write: async (current, { ids }) => {
    const all = await archiveOrders(current, 10);

    assert.ok(all.length > ids.length, 'no further order was archived');
    assert.deepEqual(
      all.filter((id) => ids.includes(id)),
      ids,
    );
  },
};
