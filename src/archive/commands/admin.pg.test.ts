// @module-tag slow
import { beforeEach, describe, expect, it } from 'vitest';
import { eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import type { MemoryOrders } from '../../../test/archive/memory-orders.ts';
import { endRetention, order, type TestArchive } from '../../../test/archive/test-archive.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { removeOrphans } from '../../lake/maintenance/expire.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { parseAge } from '../eligibility.ts';
import { type EraseRequest, erase } from '../erasure/erase.ts';
import type { OrderInTable } from '../erasure/live-copies.ts';
import { changeArea } from '../erasure/retention.ts';
import { makeReceipt } from '../issue-receipt.ts';
import { canonicalItem, type Item, itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { archivedOrder } from '../journal/versions.ts';
import { type Receipt, receiptShape, verifyReceipt } from '../receipts/receipt.ts';
import { planArchive } from '../run/plan.ts';
import { restoreOrders } from '../run/restore.ts';
import { archiveOrders } from '../run/run.ts';
import { archiveStatus } from '../run/status.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { compactArchive } from '../writing/compact.ts';

let database: TestDatabase;
let table: MemoryOrders;
let archive: TestArchive;

eachTestArchive((made) => {
  ({ database, table, archive } = made);
});

const fill = (count: number, more: (at: number) => Parameters<typeof order>[1] = () => ({})): Item[] => {
  const items = Array.from({ length: count }, (_, at) => order(`o${at}`, more(at)));
  for (const item of items) table.set(item);
  return items;
};

const receiptOf = (orderId: string): Promise<Receipt> =>
  makeReceipt({ db: database.pool, lake: archive.lake }, { orderId });
const check = async (receipt: Receipt, item?: Item): Promise<string> => {
  const verdict = await verifyReceipt(receipt, {
    jwks: publicJwks(archive.deps.keys),
    item,
  });
  return verdict.valid ? 'valid' : verdict.reason;
};
const maintenanceDeps = () => {
  const { pool, lake, journal, stagingFolder, clock } = archive.deps;
  return { pool, lake, journal, stagingFolder, clock, table: 'ordens' };
};

it('refuses to start archiving or compaction if the Iceberg catalog cannot share a PostgreSQL transaction', async () => {
  fill(2);
  const lake = { ...archive.lake, catalog: { ...archive.lake.catalog, alone: true as const } };
  const expected = /the archive commits .* expected LAKE_CATALOG=jdbc or jdbc\+glue/;
  await expect(
    archiveOrders(
      { ...archive.deps, lake },
      { table: 'ordens', olderThan: parseAge('6mo'), areaAges: new Map() },
    ),
  ).rejects.toThrow(expected);
  await expect(compactArchive({ ...maintenanceDeps(), lake }, { which: 'all' })).rejects.toThrow(expected);
  expect((await database.pool.query('SELECT count(*)::int AS runs FROM runs')).rows).toEqual([{ runs: 0 }]);
});

describe('an archive receipt', () => {
  it("each order's archive receipt verifies offline, and is rejected if forged or checked against a different order or version", async () => {
    const items = fill(7);
    await archive.run();
    for (const item of items)
      expect(await check(await receiptOf((item.ordem_id as { S: string }).S), item)).toBe('valid');
    // Round-trip the receipt through JSON, as the command line does.
    const receipt = receiptShape.parse(JSON.parse(JSON.stringify(await receiptOf('o3'))));
    expect(await check(receipt, items[4])).toMatch(/a different order/);
    expect(await check(receipt, order('o3', { versao: { N: '4' } }))).toMatch(/not the version/);
    const flip = (text: string): string => `${text[0] === '0' ? '1' : '0'}${text.slice(1)}`;
    const { order: facts, proof } = receipt;
    const forged: Receipt[] = [
      { ...receipt, order: { ...facts, orderId: 'o9' } },
      { ...receipt, order: { ...facts, versionHash: flip(facts.versionHash) } },
      { ...receipt, order: { ...facts, salt: flip(facts.salt) } },
      { ...receipt, proof: { ...proof, index: proof.index === 0 ? 1 : 0 } },
      { ...receipt, proof: { ...proof, path: proof.path.slice(1) } },
      { ...receipt, proof: { ...proof, path: [...proof.path, ...proof.path.slice(-1)] } },
      { ...receipt, proof: { ...proof, path: proof.path.map(flip) } },
    ];
    for (const each of forged) expect(await check(each)).toMatch(/does not match the signed root/);
    expect(await check({ ...receipt, proof: { ...proof, size: 8 } })).toMatch(
      /covers 7 orders, but the proof covers 8/,
    );
    expect(await check({ ...receipt, order: { ...facts, archivedAt: '2020-01-01T00:00:00.000Z' } })).toMatch(
      /archive time does not match/,
    );
    expect(await check({ ...receipt, statement: `${receipt.statement.slice(0, -4)}AAAA` })).toMatch(
      /cannot be trusted/,
    );
  });
});

describe('delayed deletion', () => {
  it('with a deletion delay, archived orders stay in DynamoDB until it ends, and their archive receipts stay valid after a compaction', async () => {
    const items = fill(5);
    const limits = { ...archive.deps.limits, batchOrders: 2 };
    expect((await archive.run({ removeDelayMs: 3_600_000, limits })).counts).toMatchObject({
      archived: 5,
      removed: 0,
    });
    expect((await archive.run({ removeDelayMs: 3_600_000 })).counts).toMatchObject({
      archived: 0,
      waiting: 5,
      removed: 0,
    });
    expect(table.items.size).toBe(5);
    const status = await archiveStatus({ db: database.pool, lake: archive.lake }, 'ordens');
    expect(status).toMatchObject({
      waiting: { orders: 5 },
      orders: { pending: 5 },
      batches: { verified: { batches: 3, orders: 5 } },
    });
    const before = await receiptOf('o4');
    const compacted = await compactArchive(maintenanceDeps(), { which: 'all' });
    expect(compacted).toMatchObject({ filesBefore: 3, filesAfter: 1 });
    // A receipt issued after the compaction points to the order's row in the compacted file.
    const after = await receiptOf('o4');
    expect(after.locator).not.toEqual(before.locator);
    expect(after).toMatchObject({ order: before.order, proof: before.proof, statement: before.statement });
    expect(await check(after)).toBe('valid');
    expect(await check(before)).toBe('valid');
    await database.pool.query("UPDATE archive_batches SET remove_after = clock_timestamp() - interval '1 s'");
    expect((await archive.run()).counts).toMatchObject({ archived: 0, removed: 5 });
    expect(await archive.rows()).toHaveLength(items.length);
  });
});

describe('restoring archived orders', () => {
  const restore = async (
    request: Partial<Parameters<typeof restoreOrders>[1]>,
  ): Promise<Record<string, string>> => {
    const outcomes: Record<string, string> = {};
    for await (const { orderId, outcome } of restoreOrders(archive.deps, {
      table: 'ordens',
      by: 'ana',
      keepDays: 30,
      ...request,
    }))
      outcomes[orderId] = outcome;
    return outcomes;
  };

  it('restores archived orders unchanged, marks them as restored, and never overwrites a different version in DynamoDB', async () => {
    const items = fill(4);
    await archive.run();
    const newer = order('o1', { versao: { N: '9' } });
    table.set(newer);
    expect(await restore({ orderIds: ['o0', 'o1', 'o9'], dryRun: true })).toEqual({
      o0: 'would be restored',
      o1: 'newer',
      o9: 'not archived',
    });
    expect(table.items.size).toBe(1);
    expect(await restore({ orderIds: ['o0', 'o1', 'o9'] })).toEqual({
      o0: 'restored',
      o1: 'newer',
      o9: 'not archived',
    });
    expect(canonicalItem(table.items.get('o0') as Item)).toBe(canonicalItem(items[0] as Item));
    expect(table.items.get('o1')).toBe(newer);
    expect(await restore({ orderIds: ['o0'] })).toEqual({ o0: 'there already' });
    expect(await archivedOrder(database.pool, 'o0')).toBeUndefined();
    expect(await archivedOrder(database.pool, 'o2')).toMatchObject({ areaId: 'CRD01' });
    // The order is marked as restored even if the restore fails right after writing it to DynamoDB.
    const lost = {
      ...table,
      put: async (item: Item) => {
        await table.put(item);
        throw new Error('the answer was lost');
      },
    };
    const request = { table: 'ordens', orderIds: ['o3'], by: 'ana', keepDays: 30 };
    const dying = Array.fromAsync(restoreOrders({ ...archive.deps, table: lost }, request));
    await expect(dying).rejects.toThrow('lost');
    // Archive runs skip restored orders until `keep_until`, then delete them from DynamoDB again without
    // adding a lake row.
    expect((await archive.run()).counts).toMatchObject({ restored: 2, archived: 1, removed: 1 });
    expect([...table.items.keys()]).toEqual(['o0', 'o3']);
    await database.pool.query("UPDATE archive_restores SET keep_until = clock_timestamp() - interval '1 s'");
    expect((await archive.run()).counts).toMatchObject({ again: 2, archived: 0, removed: 2 });
    expect((await archive.rows()).filter((row) => row.ordem_id === 'o0')).toHaveLength(1);
    expect(await archivedOrder(database.pool, 'o0')).toMatchObject({ areaId: 'CRD01' });
  });

  it("previews an archive run without changing anything, applies each area's minimum order age, and restores by area and month", async () => {
    fill(9, (at) => ({
      area_id: { S: `A${at % 2}` },
      data_criacao: { S: `2024-0${at === 0 ? 4 : 5}-05T00:00:00.000Z` },
    }));
    table.set(order('open', { status_ordem: { S: 'rascunho' } }));
    const request = { table: 'ordens', olderThan: parseAge('6mo'), areaAges: new Map() };
    const plan = await planArchive(archive.deps, request, { pace: { readUnits: 10, writeUnits: 10 } });
    expect(plan).toMatchObject({
      total: { read: 10, due: 9, open: 1 },
      objects: 3,
      expected: { writeUnits: 9 },
    });
    expect(plan.windows.map(({ areaId, month, orders }) => `${areaId} ${month} ${orders}`)).toEqual([
      'A0 2024-04 1',
      'A0 2024-05 4',
      'A1 2024-05 4',
    ]);
    // Planning changed nothing.
    expect(table.items.size).toBe(10);
    const areaAges = new Map([['A1', parseAge('20y')]]);
    expect((await archive.run({}, { areaAges })).counts).toMatchObject({ archived: 5, young: 4, batches: 2 });
    expect((await archive.run({}, { areaId: 'A1' })).counts).toMatchObject({
      read: 4,
      archived: 4,
      batches: 1,
    });
    const month = new Date('2024-04-01');
    expect(Object.keys(await restore({ areaId: 'A0', month }))).toEqual(['o0']);
    expect(Object.keys(await restore({ areaId: 'A1' })).sort()).toEqual(['o1', 'o3', 'o5', 'o7']);
  });
});

describe('erasure', () => {
  beforeEach(() => endRetention(database.pool, 'CRD01'));

  const request = (more: Partial<EraseRequest>): EraseRequest => ({
    subject: { clientId: 'maria' },
    mode: 'erase',
    reference: 'LGPD-1',
    by: 'ana',
    ...more,
  });
  const deps = () => ({
    ...maintenanceDeps(),
    liveOrders: async (orders: readonly OrderInTable[]) =>
      orders.filter(({ orderId }) => table.items.has(orderId)),
    issuedReports: async (orders: readonly { orderId: string }[]) =>
      orders.some(({ orderId }) => orderId === 'o0') ? ['rel_1'] : [],
  });
  const withMaria = (): void => {
    fill(6, (at) => ({
      cliente_requisitante_id: { S: at < 2 ? 'maria' : 'joana' },
      metadados: { M: { nota: { S: at < 3 ? 'fala de maria' : 'nada' } } },
      participantes: {
        L: [
          {
            M: {
              cliente_participante_id: { S: at === 2 ? 'maria' : 'p1' },
              papel: { S: 'avalista' },
              metadados: { M: { cpf: { S: at === 2 ? '12345678909' : '52998224725' } } },
              logs_eventos: { L: [{ S: at < 3 ? 'maria assinou' : 'assinou' }] },
            },
          },
        ],
      },
    }));
  };
  /** Returns the full contents of the lake and of the archive's database tables, as text. */
  const everything = async (): Promise<string> => {
    let text = '';
    for await (const { key } of archive.lake.store.list(''))
      text += (await (await archive.lake.store.get(key)).bytes()).toString('latin1');
    for (const row of await archive.rows())
      text += JSON.stringify(row, (_, value) => (typeof value === 'bigint' ? String(value) : value));
    for (const name of ['archive_receipts', 'archive_batches', 'archive_erasures', 'trilha_auditoria']) {
      text += JSON.stringify((await database.pool.query(`SELECT * FROM ${name}`)).rows);
    }
    return text;
  };

  it("an erasure deletes a person's own orders, anonymises orders in which they participate, and keeps other orders' receipts valid", async () => {
    withMaria();
    await archive.run();
    const kept = await Promise.all(['o3', 'o4', 'o5'].map(receiptOf));
    const lost = await receiptOf('o0');
    const dry = await erase(deps(), request({ dryRun: true }));
    expect(dry).toMatchObject({ erasureId: null, erased: 0, reports: ['rel_1'], live: [] });
    expect(dry.found.map(({ orderId, role }) => `${orderId} ${role}`).sort()).toEqual([
      'o0 requester',
      'o1 requester',
      'o2 participant',
    ]);
    expect(await archive.rows()).toHaveLength(6);
    const done = await erase(deps(), request({}));
    expect(done).toMatchObject({ erased: 2, anonymised: 1, files: 1, reports: ['rel_1'], retained: [] });
    expect(await everything()).not.toMatch(/maria/);
    const rows = await archive.rows();
    expect(rows.map((row) => row.ordem_id).sort()).toEqual(['o2', 'o3', 'o4', 'o5']);
    expect(rows.find((row) => row.ordem_id === 'o2')?.cliente_participante_id).toEqual(['anonimizado']);
    expect(rows.every((row) => itemHash(itemOf(row)) === row.hash_versao)).toBe(true);
    for (const receipt of kept) expect(await check(receipt)).toBe('valid');
    for (const id of ['o3', 'o4', 'o5']) expect(await check(await receiptOf(id))).toBe('valid');
    await expect(receiptOf('o0')).rejects.toThrow(/not in the archive/);
    await expect(receiptOf('o2')).rejects.toThrow(/is archived, but an erasure/);
    // A receipt issued before the erasure still verifies, although it can no longer be reissued.
    expect(await check(lost)).toBe('valid');
    const { rows: trail } = await database.pool.query(
      "SELECT acao, recurso, detalhe FROM trilha_auditoria WHERE acao LIKE 'archive.%' ORDER BY sequencia",
    );
    expect(trail.map((row) => [row.acao, JSON.parse(row.detalhe).reference])).toEqual([
      ['archive.area', undefined],
      ['archive.erase', 'LGPD-1'],
      ['archive.erase', 'LGPD-1'],
    ]);
  });

  it('an erasure is refused while a batch is unverified, or under a retention period or legal hold, citing the legal basis and date', async () => {
    withMaria();
    const dying = archive.run({
      failpoint: (point) => {
        if (point === 'after-commit') throw new Error('killed');
      },
    });
    await expect(dying).rejects.toThrow('killed');
    await expect(erase(deps(), request({}))).rejects.toThrow(/committed but not verified yet/);
    await archive.run({ removeDelayMs: 3_600_000 });
    const change = (rules: Parameters<typeof changeArea>[2]): Promise<void> =>
      transaction(database.pool, (tx) =>
        changeArea(tx, 'CRD01', rules, { by: 'ana', now: new Date('2026-02-03') }),
      );
    await change({ retentionMonths: 240 });
    const kept = await erase(deps(), request({}));
    // Orders that are also still in DynamoDB are reported.
    expect(kept).toMatchObject({
      erasureId: null,
      erased: 0,
      live: expect.arrayContaining(['o0', 'o1', 'o2']),
    });
    expect(kept.retained[0]).toMatchObject({
      until: '2044-05-07',
      ground: expect.stringMatching(/LGPD .*art\. 16, I.*240 months/),
    });
    await change({ retentionMonths: 1, hold: { reason: 'processo 123' } });
    expect((await erase(deps(), request({}))).retained[0]).toMatchObject({
      until: null,
      ground: expect.stringMatching(/art\. 16, I.*since 2026-02-03: processo 123/),
    });
    expect(await archive.rows()).toHaveLength(6);
    await change({ hold: null });
    expect((await erase(deps(), request({}))).erased).toBe(2);
  });

  it('repeating a crashed erasure finishes it, and an erasure in anonymise mode keeps the order rows', async () => {
    withMaria();
    await archive.run();
    for (const dieAt of ['before-erase', 'after-erase']) {
      const failpoint = (point: string): void => {
        if (point === dieAt) throw new Error('killed');
      };
      await expect(erase({ ...deps(), failpoint }, request({}))).rejects.toThrow('killed');
    }
    await erase(deps(), request({}));
    expect((await archive.rows()).map((row) => row.ordem_id).sort()).toEqual(['o2', 'o3', 'o4', 'o5']);
    const later = { ...archive.lake, clock: () => new Date(Date.now() + 86_400_000) };
    await removeOrphans(later, archivedOrdersTable, { guardMs: 3_600_000 });
    expect(await everything()).not.toMatch(/maria/);
    const { rowCount } = await database.pool.query('SELECT FROM archive_erasures WHERE finished_at IS NULL');
    expect(rowCount).toBe(0);

    const joana = request({ subject: { clientId: 'joana' }, mode: 'anonymise' });
    expect(await erase(deps(), joana)).toMatchObject({ erased: 0, anonymised: 4 });
    expect(await everything()).not.toMatch(/joana/);
    expect(await archive.rows()).toHaveLength(4);
  });
});
