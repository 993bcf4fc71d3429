// @module-tag slow
// @module-tag extended

import { describe, expect, it } from 'vitest';
import { eachTestArchive } from '../../test/archive/each-test-archive.ts';
import { type MemoryOrders, memoryOrders } from '../../test/archive/memory-orders.ts';
import { everyType } from '../../test/archive/port.ts';
import { order, type TestArchive } from '../../test/archive/test-archive.ts';
import type { TestDatabase } from '../../test/services/servers/postgres.ts';
import type { Notice } from '../shared/notice.ts';
import type { OrdersTable } from './dynamodb/orders-table.ts';
import { canonicalItem, type Item, itemHash, textOf } from './items/item.ts';
import { itemOf } from './items/row-codec.ts';
import { defaultLimits } from './run/run.ts';

let database: TestDatabase;
let table: MemoryOrders;
let archive: TestArchive;

eachTestArchive((made) => {
  ({ database, table, archive } = made);
});

const outcomes = async (): Promise<Record<string, string>> => {
  const { rows } = await database.pool.query(
    'SELECT ordem_id, outcome FROM archive_receipts ORDER BY batch_id, position',
  );
  return Object.fromEntries(rows.map((row) => [row.ordem_id, row.outcome]));
};

/** Wraps the table so that `before` runs just before each deletion. */
const meddling = (before: (id: string) => void): OrdersTable => ({
  ...table,
  remove: async (id, condition) => {
    before(id);
    return table.remove(id, condition);
  },
});

const without = (item: Item, name: string): Item =>
  Object.fromEntries(Object.entries(item).filter(([key]) => key !== name));

describe('archiving of unusual orders', () => {
  it('orders changed or recreated during a run stay in DynamoDB and are archived again, and orders deleted by others cause no error', async () => {
    const old = (id: string): Item => without(order(id), 'versao');
    /**
     * What another writer turns each order into just before the archive deletes it; null means that the
     * writer deletes it.
     */
    const meanwhile: Record<string, Item | null> = {
      changed: order('changed', { versao: { N: '4' }, metadados: { M: { canal: { S: 'app' } } } }),
      'changed by an old service': { ...old('changed by an old service'), regras: { L: [{ S: 'nova' }] } },
      'with an attribute of a name that nobody knew': {
        ...old('with an attribute of a name that nobody knew'),
        coisa_nova: { BOOL: true },
      },
      'made again with the same version number': order('made again with the same version number', {
        metadados: { M: { canal: { S: 'novo' } } },
      }),
      deleted: null,
    };
    for (const [id, now] of Object.entries(meanwhile)) table.set(now && !now.versao ? old(id) : order(id));
    table.set(order('untouched'));
    const { counts } = await archive.run({
      table: meddling((id) => {
        const now = meanwhile[id];
        if (now) table.set(now);
        else if (now === null) table.items.delete(id);
      }),
    });
    expect(counts).toMatchObject({ archived: 6, removed: 1, changed: 4, gone: 1 });
    expect(await outcomes()).toMatchObject({ deleted: 'gone', untouched: 'removed', changed: 'changed' });
    const left = Object.values(meanwhile).flatMap((item) => (item ? [canonicalItem(item)] : []));
    expect([...table.items.values()].map(canonicalItem).sort()).toEqual(left.sort());
    expect((await archive.run()).counts).toMatchObject({ archived: 4, removed: 4 });
    const versions = (await archive.rows()).filter(({ ordem_id: id }) => id === 'changed');
    expect(versions.map(({ versao }) => versao).sort()).toEqual([3n, 4n]);
    // An order that is recreated with identical content is deleted again without a new row.
    table.set(order('untouched'));
    expect((await archive.run()).counts).toMatchObject({ archived: 0, again: 1, removed: 1 });
    expect(await archive.rows()).toHaveLength(10);
    expect(table.items.size).toBe(0);
  });

  it.each([['a'], ['a', 'b']])(
    'names the likely causes if every deletion is refused (%#)',
    async (...ids) => {
      const notices: string[] = [];
      for (const id of ids) table.set(order(id));
      await archive.run({
        table: meddling((id) => table.set(order(id, { versao: { N: '4' } }))),
        report: {
          notice: ({ message }) => void notices.push(message),
          removed: (orders) => void notices.push(`${orders} removed`),
        },
      });
      expect(notices).toContain('0 removed');
      expect(notices).toContainEqual(expect.stringMatching(/every deletion was refused.*dynalite/));
    },
  );

  it('unusual orders round-trip through the lake, and orders that are invalid or cannot be deleted conditionally stay in DynamoDB', async () => {
    const trip =
      '{"__proto__":{"S":"x"},"constructor":{"N":"1"},"":{"S":""},"$map":{"M":{"$binary":{"S":"x"}}},"_atributos":{"S":"mine"}}';
    const ours = { M: { _atributos: { M: { versao: { N: '9' } } } } };
    // More attributes than a DynamoDB condition expression can compare.
    const many = Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`a${at}`, { BOOL: true }]));
    const unprovable = without(order('many and no version', many), 'versao');
    const items = [
      order('large', { texto: { S: '\u0001'.repeat(390_000) } }),
      everyType('every type'),
      order('byte order mark', { contrato_id: { S: '\ufeffc1' } }),
      order('names that trip', JSON.parse(trip)),
      without(without(order('no version'), 'versao'), 'participantes'),
      order('separators', { cliente_requisitante_id: { S: 'a\u001f\u001e\n%41' }, contrato_id: { S: '' } }),
      order('metadata that look like ours', { metadados: ours }),
      order('many', many),
      unprovable,
    ];
    const unfit = [
      without(order('sem-cliente'), 'cliente_requisitante_id'),
      order('nul\0'),
      order('ontem', { data_criacao: { S: 'ontem' } }),
    ];
    for (const item of [...items, ...unfit]) table.set(item);
    const { length } = items;
    const notices: string[] = [];
    const { counts } = await archive.run({ report: { notice: ({ message }) => void notices.push(message) } });
    expect(counts).toMatchObject({ archived: length, removed: length - 1, unprovable: 1, unfit: 3 });
    expect(notices.join('\n')).toMatch(/sem-cliente was skipped: expected text in cliente_requisitante_id/);
    const found = new Map((await archive.rows()).map((row) => [row.ordem_id, canonicalItem(itemOf(row))]));
    for (const item of items) expect(found.get(textOf(item.ordem_id) ?? '')).toBe(canonicalItem(item));
    const stay = [unprovable, ...unfit].map(({ ordem_id: id }) => textOf(id));
    expect([...table.items.keys()]).toEqual(stay);
    expect((await archive.run()).counts).toMatchObject({ archived: 0, unprovable: 1 });
  });
});

describe('an archive run', () => {
  it('refuses a concurrent run, and stops a run that has lost its lease', async () => {
    for (let at = 0; at < 6; at++) table.set(order(`o${at}`));
    let refused: unknown;
    let other: number | undefined;
    const zombie = archive.run({
      failpoint: async (point) => {
        if (point === 'after-commit') refused ??= await archive.run().catch((error: unknown) => error);
        if (point !== 'after-verify' || other !== undefined) return;
        await database.pool.query('UPDATE leases SET expires_at = clock_timestamp()');
        other = (await archive.run()).counts.removed;
      },
    });
    await expect(zombie).rejects.toMatchObject({ name: 'FenceLostError' });
    expect(refused).toMatchObject({ name: 'LeaseHeldError' });
    expect(other).toBe(6);
    expect(await archive.rows()).toHaveLength(6);
    expect(table.items.size).toBe(0);
  });

  it('refuses to run with a badly skewed clock, but tolerates small backward steps', async () => {
    const ahead = (): Date => new Date(Date.now() + 365 * 86_400_000);
    table.set(order('o1', { data_atualizacao: { S: new Date().toISOString() } }));
    await expect(archive.run({ clock: ahead })).rejects.toThrow(/clock differs from the database's by \d+ s/);
    await expect(archive.run({ clock: () => new Date(0) })).rejects.toThrow(
      /clock differs from the database's by -\d+ s/,
    );
    expect(table.items.size).toBe(1);

    table.set(order('o1'));
    let at = Date.now();
    const backwards = (): Date => {
      at -= 30_000;
      return new Date(at);
    };
    expect((await archive.run({ clock: backwards })).counts).toMatchObject({ archived: 1 });
    await archive.run();
    expect(table.items.size).toBe(0);
    expect(await archive.rows()).toHaveLength(1);
  });

  it('rolls back a batch that fails verification, deletes none of its orders, and names the mismatches', async () => {
    for (let at = 0; at < 4; at++) table.set(order(`o${at}`));
    table.set(order('other', { area_id: { S: 'B' } }));
    const spoil = async (): Promise<void> => {
      await database.pool.query(
        `UPDATE archive_receipts SET version_hash = sha256(version_hash) WHERE ordem_id = 'o2'`,
      );
    };
    await expect(
      archive.run({ failpoint: async (point) => (point === 'after-commit' ? spoil() : undefined) }),
    ).rejects.toThrow(/o2: the hash of the item rebuilt from its row does not match/);
    expect([...table.items.keys()].sort()).toEqual(['o0', 'o1', 'o2', 'o3']);
    expect((await archive.rows()).map((row) => row.ordem_id)).toEqual(['other']);
    const { rows } = await database.pool.query("SELECT detail FROM archive_batches WHERE state = 'rejected'");
    expect(rows[0]?.detail.differences).toMatchObject([{ orderId: 'o2' }]);
    // The other area's batch shared the commit, and is complete.
    const windows = await database.pool.query('SELECT state FROM intervals ORDER BY state');
    expect(windows.rows).toEqual([{ state: 'done' }, { state: 'failed' }]);
    // The next run archives the batch again.
    expect((await archive.run()).counts).toMatchObject({ archived: 4, removed: 4 });
  });

  it('an order is not deleted from DynamoDB if its archive receipt or published Merkle root is corrupt', async () => {
    const spoilt = {
      salt: /salt: the Merkle leaf does not match the order/,
      leaf: /receipts do not match the signed root/,
      version_hash: /cannot be read back, including version_hash/,
      root: /published statement does not match the one/,
    };
    for (const id of Object.keys(spoilt)) table.set(order(id, { area_id: { S: id } }));
    await archive.run({ removeDelayMs: 3_600_000 });
    await database.pool.query(
      `UPDATE archive_receipts SET salt = CASE ordem_id WHEN 'salt' THEN decode(repeat('00', 16), 'hex') ELSE salt END,
         leaf = CASE ordem_id WHEN 'leaf' THEN sha256(leaf) ELSE leaf END,
         version_hash = CASE ordem_id WHEN 'version_hash' THEN sha256(version_hash) ELSE version_hash END`,
    );
    const { rows } = await database.pool.query(
      `UPDATE archive_batches SET remove_after = clock_timestamp() - interval '1 s' RETURNING area_id, published_key`,
    );
    const root = rows.find(({ area_id: area }) => area === 'root');
    await archive.lake.store.put(root?.published_key, 'another');
    const notices: string[] = [];
    const report = { notice: ({ message }: Notice) => void notices.push(message) };
    await expect(archive.run({ report }, { areaId: 'none' })).rejects.toMatchObject({
      name: 'VerificationError',
    });
    for (const words of Object.values(spoilt)) expect(notices.join('\n')).toMatch(words);
    expect([...table.items.keys()]).toEqual(Object.keys(spoilt));
  });

  it("splits a month's orders into batches and a table scan into chunks, and resumes an interrupted scan in the next run", async () => {
    const small = memoryOrders(
      Array.from({ length: 16 }, (_, at) => order(`o${at}`)),
      { pageSize: 1 },
    );
    const limits = { ...defaultLimits, batchOrders: 3, chunkOrders: 4 };
    let chunks = 0;
    const dying = archive.run({
      limits,
      table: small,
      failpoint: async (point) => {
        if (point === 'after-select' && ++chunks === 3) throw new Error('killed');
      },
    });
    await expect(dying).rejects.toThrow('killed');
    expect((await database.pool.query('SELECT 1 FROM archive_scans')).rowCount).toBe(1);
    const { counts } = await archive.run({ limits, table: small });
    expect(counts.read).toBeLessThan(16);
    expect((await database.pool.query('SELECT 1 FROM archive_scans')).rowCount).toBe(0);
    await archive.run({ limits, table: small });
    expect(small.items.size).toBe(0);
    expect(new Set((await archive.rows()).map((row) => row.hash_versao)).size).toBe(16);
    expect((await archive.rows()).every((row) => itemHash(itemOf(row)) === row.hash_versao)).toBe(true);
  });
});
