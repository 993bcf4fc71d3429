// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ageOrders, archiveDesk, bodyRows } from '../../../test/archive/desk-archive.ts';
import { doomedAt, expireLeases } from '../../../test/crash/dying.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { codeOf } from '../../orders/document/confirmation.ts';
import { removeExpired } from '../../orders/housekeeping.ts';
import { ordersOfPerson } from '../../orders/orders.ts';
import { recallOrder } from '../../orders/store/archived.ts';
import type { OrderView } from '../../orders/view/view.ts';
import { findHoles } from '../../platform/ledger/queries.ts';
import { ordersOf } from '../../privacy/database-records.ts';
import { parseAge } from '../eligibility.ts';
import { type DeskFailpoint, deskFailpoints } from '../writing/dependencies.ts';
import { copiesKey, copySql } from './copy.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const [a, b] = [representative('A', 'diretor'), representative('B', 'diretor')];
const both = [{ power: '*', signers: [{ diretor: 2 }] }];
const anyOne = [{ power: '*', signers: [{ diretor: 1 }] }];

const place = async (people: object[] = [a, b]) => {
  const company = await desk.company(people, both);
  return { company, order: await desk.orderFor(company.cnpj) };
};

const isArchived = async (order: OrderView): Promise<boolean> => (await desk.read(order)).archivedAt !== null;

const batchOf = async ({ orderKey }: OrderView): Promise<string> =>
  (await desk.db.query('SELECT batch_id FROM archived_copies WHERE envelope_id = $1', [orderKey])).rows[0]
    .batch_id;

const tracesOf = async ({ orderKey }: OrderView): Promise<number | null> =>
  (
    await desk.db.query(
      'SELECT FROM archived_copies WHERE envelope_id = $1 UNION ALL SELECT FROM archive_receipts WHERE ordem_id = $1',
      [orderKey],
    )
  ).rowCount;

/** Runs `work` once, when a run first reaches `point`. */
const at = (point: DeskFailpoint, work: () => Promise<unknown>) => {
  let isDone = false;
  return {
    failpoint: async (reached: string): Promise<void> => {
      if (reached !== point || isDone) return;
      isDone = true;
      await work();
    },
  };
};

describe('selection', () => {
  it("archives only orders that have been unchanged for their area's age", async () => {
    const [{ order: old }, { order: recent }] = [await place(), await place()];
    await ageOrders(desk.db, [old.orderKey]);
    const olderThan = parseAge('6mo');

    const longer = new Map([['JUR01', parseAge('2y')]]);
    expect((await archiveDesk(desk, {}, { olderThan, areaAges: longer })).deskArchived).toBe(0);
    expect((await archiveDesk(desk, {}, { olderThan, areaId: 'CRD01' })).deskArchived).toBe(0);
    expect(await archiveDesk(desk, {}, { olderThan })).toMatchObject({
      deskArchived: 1,
      archived: 0,
      read: 0,
    });

    expect([await isArchived(old), await isArchived(recent)]).toEqual([true, false]);
    expect((await archiveDesk(desk, {}, { olderThan })).deskArchived).toBe(0);
  });

  it('writes a batch for each creation month, and leaves no gap in the ledger between them', async () => {
    const { order } = await place();
    await desk.db.query(
      `UPDATE envelopes SET data_criacao = data_criacao - interval '100 days' WHERE envelope_id = $1`,
      [order.orderKey],
    );

    await archiveDesk(desk);

    expect((await desk.db.query('SELECT DISTINCT month FROM archive_batches')).rowCount).toBeGreaterThan(1);
    expect(await findHoles(desk.db, { pipeline: 'archive' })).toEqual([]);
  });

  it('keeps verified orders whole until the deletion delay has passed, and does not copy them twice', async () => {
    await archiveDesk(desk);
    const { order } = await place();

    expect(await archiveDesk(desk, { removeDelayMs: 3_600_000 })).toMatchObject({
      deskArchived: 0,
      deskWaiting: 1,
    });
    expect(await archiveDesk(desk)).toMatchObject({ deskArchived: 0, deskWaiting: 1, deskBytes: 0 });
    expect(await isArchived(order)).toBe(false);

    await desk.db.query('UPDATE archive_batches SET remove_after = verified_at');
    expect(await archiveDesk(desk)).toMatchObject({ deskArchived: 1, deskWaiting: 0, deskBytes: 0 });
  });
});

it("an order's copy has only the members that 0.10.0 hashed, unless the order has former signers", async () => {
  const { order } = await place();
  const header = async () => {
    const { rows } = await desk.db.query(
      `SELECT ${copySql} AS copy FROM order_states e WHERE envelope_id = $2`,
      ['batch', order.orderKey],
    );
    return JSON.parse(rows[0].copy).header;
  };

  expect(Object.keys(await header()).join(' ')).toBe(
    'envelopes partes outras_decisoes participantes assinaturas papeis_assinados documentos_assinados eventos_envelope revisoes',
  );

  await desk.db.query("INSERT INTO former_signers VALUES ($1, 'p', 1, $2, 'Caio')", [
    order.orderKey,
    cpfOfLetter('C'),
  ]);
  expect((await header()).former_signers).toMatchObject([{ nome: 'Caio' }]);
});

describe('bringing an order back', () => {
  it('restores exactly the rows that left, also when two callers ask at once', async () => {
    const { company, order } = await place();
    await desk.store({ ...company, people: [a, b, representative('C', 'diretor')] });
    await desk.db.query(
      `INSERT INTO notificacoes (envelope_id, destinatario, modelo, notificacao_id, enviada_em) VALUES ($1, 'area', 'order_refused', 'n1', now())`,
      [order.orderKey],
    );
    const before = await bodyRows(desk.db, order.orderKey);

    await archiveDesk(desk);
    expect((await bodyRows(desk.db, order.orderKey)).join().length).toBeLessThan(before.join().length / 5);

    const recalled = await Promise.all([1, 2].map(() => recallOrder(desk.deps, order.orderKey)));
    expect(recalled.sort()).toEqual([false, true]);
    expect(await bodyRows(desk.db, order.orderKey)).toEqual(before);
  });

  it('signatures complete an archived order, which can then be archived again', async () => {
    const { order } = await place();
    await desk.sign(order, 'A');
    await archiveDesk(desk);

    const signed = await desk.sign(order, 'B');
    expect(signed).toMatchObject({ state: 'signed', archivedAt: null });

    await archiveDesk(desk);
    expect(await desk.read(order)).toEqual({ ...signed, archivedAt: expect.any(String) });
  });

  it('a revocation holds an archived open order, and leaves those of other companies archived', async () => {
    const [{ company, order }, { order: other }] = [await place(), await place()];
    await archiveDesk(desk);

    await desk.store({ ...company, people: [a, { ...b, suspended: true }] });

    expect(await desk.read(order)).toMatchObject({ state: 'on_hold', archivedAt: null });
    expect(await isArchived(other)).toBe(true);
  });

  it('a backdated change flags an archived signed order', async () => {
    const { company, order } = await place();
    await desk.sign(order, 'AB');
    await archiveDesk(desk);

    await desk.store({ ...company, people: [a, { ...b, until: '2020-01-01' }] });

    expect(await desk.read(order)).toMatchObject({ state: 'signed', contradicted: true });
  });

  it('a reminder brings an open or a refused order back, and it is not due until it is old again', async () => {
    const orders = [
      (await place()).order,
      (
        await place([
          { ...a, upTo: '10.00' },
          { ...b, upTo: '10.00' },
        ])
      ).order,
    ];
    const keys = orders.map(({ orderKey }) => orderKey);
    await desk.db.query(
      `UPDATE envelopes SET parametros = parametros || '{"notifyParticipants": true}' WHERE envelope_id = ANY ($1)`,
      [keys],
    );
    await ageOrders(desk.db, keys);
    const request = { olderThan: parseAge('6mo') };
    expect((await archiveDesk(desk, {}, request)).deskArchived).toBe(2);

    for (const order of orders)
      expect((await desk.post(order, 'remind')).body).toMatchObject({ archivedAt: null });

    expect((await archiveDesk(desk, {}, request)).deskArchived).toBe(0);
    await desk.db.query('DELETE FROM envelopes WHERE envelope_id = ANY ($1)', [keys]);
  });

  it('an archived order can be withdrawn', async () => {
    const { order } = await place();
    await archiveDesk(desk);

    const { body } = await desk.post(order, 'withdraw', { reason: 'Desistência' });

    expect(body).toMatchObject({ state: 'withdrawn', certificate: order.certificate });
  });
});

describe('period limits', () => {
  const limitedA = { ...a, limits: [{ per: 'year', upTo: '100.00' }] };
  const orderFor = ({ cnpj }: { cnpj: string }) => desk.orderFor(cnpj, { amountCents: 8_000 });

  it.each([
    ['before', limitedA],
    ['after', a],
  ])('an archived order counts against a limit that was entered %s it was signed', async (_, first) => {
    const company = await desk.company([first, b], anyOne);
    const signed = await desk.sign(await orderFor(company), 'A');
    await desk.store({ ...company, people: [limitedA, b] });
    await archiveDesk(desk);

    expect(combinationsOf(await orderFor(company))).toEqual(['B']);
    expect(await isArchived(signed)).toBe(true);
  });
});

describe('interruptions', () => {
  it.each(deskFailpoints)('a kill at %s loses nothing, and the next run finishes', async (point) => {
    await archiveDesk(desk);
    const order = await desk.sign((await place()).order, 'AB');
    const rows = await bodyRows(desk.db, order.orderKey);
    const doomed = doomedAt(1, { url: desk.databaseUrl, admin: desk.db });

    await expect(archiveDesk(desk, { pool: doomed.pool, ...at(point, doomed.failpoint) })).rejects.toThrow();
    expect(doomed.hasDied()).toBe(true);
    expect({ ...(await desk.read(order)), archivedAt: null }).toEqual(order);

    await expireLeases(desk.db);
    await archiveDesk(desk);
    expect(await desk.read(order)).toEqual({ ...order, archivedAt: expect.any(String) });
    expect(await tracesOf(order)).toBe(2);
    await recallOrder(desk.deps, order.orderKey);
    expect(await bodyRows(desk.db, order.orderKey)).toEqual(rows);
  });

  it.each(['desk-after-read', 'desk-before-remove'] as const)(
    'an order that is signed at %s stays whole',
    async (point) => {
      await archiveDesk(desk);
      const [{ order }, { order: other }] = [await place(), await place()];

      const counts = await archiveDesk(
        desk,
        at(point, () => desk.sign(order, 'AB')),
      );

      expect(counts).toMatchObject({ deskArchived: 1, deskChanged: 1 });
      expect(await desk.read(order)).toMatchObject({ state: 'signed', archivedAt: null });
      expect(await isArchived(other)).toBe(true);
    },
  );

  it('signatures that arrive while the body is being removed wait, and then count', async () => {
    await archiveDesk(desk);
    const { order } = await place();
    let signing: Promise<OrderView> | undefined;
    const waitingSql = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`;

    await archiveDesk(
      desk,
      at('desk-during-remove', async () => {
        signing = desk.sign(order, 'AB');
        await vi.waitUntil(async () => (await desk.db.query(waitingSql)).rowCount, { timeout: 60_000 });
      }),
    );

    expect(await signing).toMatchObject({
      state: 'signed',
      archivedAt: null,
      certificate: order.certificate,
    });
  });

  it.each(['desk-after-read', 'desk-before-remove'] as const)(
    'an order that is erased at %s leaves no key and no receipt',
    async (point) => {
      await archiveDesk(desk);
      const { order } = await place();

      await archiveDesk(
        desk,
        at(point, () => desk.db.query('DELETE FROM envelopes WHERE envelope_id = $1', [order.orderKey])),
      );

      expect(await tracesOf(order)).toBe(0);
    },
  );

  it.each(['desk-after-write', 'desk-after-commit'] as const)(
    'a file that is damaged at %s removes nothing',
    async (point) => {
      await archiveDesk(desk);
      const { order } = await place();
      const { store } = desk.deps;
      const damage = async (): Promise<void> => {
        const keys = await Array.fromAsync(store.list('archive/desk/'), ({ key }) => key);
        await store.put(
          keys
            .filter((key) => key.endsWith('.bin'))
            .sort()
            .at(-1) ?? '',
          'damaged',
        );
      };

      await expect(archiveDesk(desk, at(point, damage))).rejects.toThrow('cannot be read back');

      expect(await desk.read(order)).toEqual(order);
      await archiveDesk(desk);
      expect(await isArchived(order)).toBe(true);
    },
  );

  it('a lost file fails the request instead of showing an order without evidence, and a wrong code reads no file', async () => {
    await archiveDesk(desk);
    const { order } = await place();
    await archiveDesk(desk);
    const { store } = desk.deps;
    const key = copiesKey(await batchOf(order));
    const file = await (await store.get(key)).bytes();
    await store.remove(key);

    const status = async (path: string) =>
      (await desk.call('GET', `/v1/orders/${order.orderKey}${path}`, { as: await desk.own() })).status;
    expect([await status(''), await status(`/verification/${codeOf('other')}`)]).toEqual([500, 404]);
    await expect(recallOrder(desk.deps, order.orderKey)).rejects.toThrow(`${key} is missing or damaged`);

    await store.put(key, file);
    expect(await isArchived(order)).toBe(true);
  });
});

describe('personal data', () => {
  const inTwelveYears = (): Date => new Date(Date.now() + 12 * 366 * 86_400_000);

  it('erasure and access requests find a person whom only the archived evidence names', async () => {
    const { order } = await place();
    const cpf = cpfOfLetter('Z');
    await desk.db.query(`INSERT INTO evidencias VALUES ($1, 'registry', 'q', now(), 'abc', $2)`, [
      order.orderKey,
      `{"socio": "${cpf.replace(/(...)(...)(...)/, '$1.$2.$3-')}"}`,
    ]);
    await desk.db.query(`INSERT INTO evidencias VALUES ($1, 'registry', 'r', now(), 'def', $2)`, [
      order.orderKey,
      cpf,
    ]);
    const before = await ordersOf(desk.deps, cpf);

    await archiveDesk(desk);

    expect(await ordersOfPerson(desk.db, cpf, new Date())).toMatchObject([{ orderId: order.orderKey }]);
    expect(await ordersOf(desk.deps, cpf)).toEqual(before);
    expect(before).toMatchObject([{ evidence: [{ sha256: 'def' }] }]);
  });

  it('ORDER_RETENTION=evidence deletes the evidence of an archived order, and keeps its decision', async () => {
    const order = await desk.sign((await place()).order, 'AB');
    await archiveDesk(desk);
    expect((await desk.read(order)).evidence).not.toEqual([]);

    await removeExpired({ ...desk.deps, clock: inTwelveYears, retention: 'evidence' });
    await archiveDesk(desk);
    await removeExpired({ ...desk.deps, clock: inTwelveYears, retention: 'evidence' });

    expect(await desk.read(order)).toMatchObject({
      evidence: [],
      certificate: order.certificate,
      archivedAt: expect.any(String),
    });
  });

  it('retention deletes the keys and receipts of archived orders, and then their file, unless a legal hold applies', async () => {
    await archiveDesk(desk);
    const order = await desk.sign((await place()).order, 'AB');
    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since) VALUES ('JUR01', 'Processo', now())`,
    );
    await archiveDesk(desk);
    const key = copiesKey(await batchOf(order));
    const isStored = async () => (await Array.fromAsync(desk.deps.store.list(key))).length === 1;

    await removeExpired({ ...desk.deps, clock: inTwelveYears });
    await archiveDesk(desk);
    expect([await isArchived(order), await isStored()]).toEqual([true, true]);

    await desk.db.query('DELETE FROM archive_areas');
    await removeExpired({ ...desk.deps, clock: inTwelveYears });
    expect(await tracesOf(order)).toBe(0);
    await archiveDesk(desk);
    expect(await isStored()).toBe(false);
  });
});
