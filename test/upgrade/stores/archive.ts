import assert from 'node:assert/strict';
import { queryHome } from '../database.ts';
import { type Lastro, openLastro, put, readFile, words } from '../driver.ts';
import type { Store } from './store.ts';

const idsSql = 'SELECT DISTINCT ordem_id AS id FROM ordens.ordens_arquivadas ORDER BY 1';

const serveOrders = ({ site, serve }: Lastro, count: number) =>
  serve(words(`sandbox orders --count ${count} --until 2026-01-01 --port ${site.ports.dynamo} --json`));

/** Archives the finished ones of the orders in DynamoDB, and returns the ids of all archived orders. */
export const archiveOrders = async (lastro: Lastro, count = 6): Promise<string[]> => {
  const stop = await serveOrders(lastro, count);
  await lastro.text('archive', 'run').finally(stop);

  return (await lastro.json('sql', idsSql)).map(({ id }) => id);
};

const assertReceiptVerifies = async ({ text, json }: Lastro, id: string, path: string): Promise<void> => {
  await text('archive', 'receipt', id, '--out', path);
  assert.equal((await json('archive', 'verify', path)).valid, true);
};

/** Moves the archived rows to another area with a mistaken mapping, and back with the right one. */
const moveByMapping = async (current: Lastro, id: string): Promise<void> => {
  const { root, site, text, rows } = current;
  const env = { ...site.env, LASTRO_ORDERS_MAPPING: 'inputs/mapping.json' };
  await using mapped = openLastro(root, { ...site, env });
  await serveOrders(mapped, 10);

  await text(...words('archive adopt ordens --out inputs/mapping.json'));
  const mapping = JSON.parse(String(readFile(site, 'inputs/mapping.json')));
  const areasSql = 'SELECT DISTINCT ordem_id, area_id FROM ordens.ordens_arquivadas ORDER BY 1';
  const areas = await rows(areasSql);

  put(site, 'inputs/mapping.json', { ...mapping, attributes: { ...mapping.attributes, area_id: '=CRD09' } });
  await mapped.text('archive', 'run');
  assert.notEqual(
    (await queryHome(site, "SELECT FROM archive_receipts WHERE moved_area_id = 'CRD09'")).length,
    0,
  );
  await assertReceiptVerifies(current, id, 'inputs/moved-receipt.json');

  put(site, 'inputs/mapping.json', mapping);
  await mapped.text('archive', 'run');
  assert.deepEqual(await rows(areasSql), areas);
};

type Kept = { ids: string[]; item: unknown };

/** Orders that were moved out of DynamoDB, with their receipts, and rows that a mapping moved to another area. */
export const archive: Store<Kept> = {
  since: '0.1.0',

  fill: async (old) => {
    const ids = await archiveOrders(old);
    await old.text('archive', 'receipt', ids[0], '--out', 'signed/archive-receipt.json');

    return { ids, item: JSON.parse(await old.text('archive', 'show', ids[0])) };
  },

  read: async (current, { ids: [id], item }) => {
    assert.deepEqual(JSON.parse(await current.text('archive', 'show', id)), item);
    await assertReceiptVerifies(current, id, 'inputs/receipt.json');
  },

  write: async (current, { ids }) => {
    const all = await archiveOrders(current, 10);

    assert.ok(all.length > ids.length, 'no further order was archived');
    assert.deepEqual(
      all.filter((id) => ids.includes(id)),
      ids,
    );

    await moveByMapping(current, ids[0]);
  },
};
