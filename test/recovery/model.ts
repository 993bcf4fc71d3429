import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { cpfOf } from '../../sandbox/documents.ts';
import { withArchive } from '../../src/archive/dependencies.ts';
import { makeReceipt } from '../../src/archive/issue-receipt.ts';
import { textOf } from '../../src/archive/items/item.ts';
import { verifyReceipt } from '../../src/archive/receipts/receipt.ts';
import { archiveOrders } from '../../src/archive/run/run.ts';
import type { Failpoint } from '../../src/archive/writing/dependencies.ts';
import { exportDeskChanges } from '../../src/insights/export/export-desk.ts';
import { checkTables, findTable, openFileCache } from '../../src/lake/lake.ts';
import { orderStore } from '../../src/orders/store/archived.ts';
import { publicJwks } from '../../src/platform/security/signing-keys.ts';
import type { PersonErased } from '../../src/privacy/erase.ts';
import { archivedRows, order } from '../archive/test-archive.ts';
import { orderOf } from '../services/builders/desk.ts';
import {
  type Installation,
  maintain,
  objectsNaming,
  query,
  storedKeys,
  streamEvents,
} from './installation.ts';
import type { World } from './world.ts';

/** The expected state of the installation, which must hold after any restore. */
export type Model = {
  /** Orders that were put into DynamoDB and not erased, with their requesters and areas. */
  readonly orders: Map<string, { client: string; area: string }>;
  /** CPFs of the people for whom the test may add orders. `erased` has the CPFs whose erasure succeeded. */
  readonly people: string[];
  readonly erased: string[];
  readonly holds: Set<string>;
  /** Ids of the access withdrawals (`lastro access withdraw`) that are in force. */
  readonly withdrawals: Set<string>;
  /** The ids of the loaded rows and of the acknowledged orders, which go back in time with the database. */
  written: readonly string[];
  /** The requester of each acknowledged order, and the people who have asked to be erased with their orders. */
  readonly requesters: Map<string, string>;
  readonly askedToBeErased: Set<string>;
  /** The data files of runs that were killed before their commit. No table lists them, so the backup may lack them. */
  readonly uncommitted: Set<string>;
  /** When each step ran, by the database's clock, on which simulated day, and what was written before and after it. */
  readonly history: {
    readonly from: Date;
    readonly to: Date;
    readonly day: number;
    readonly written: readonly (readonly string[])[];
  }[];
  day: number;
  serial: number;
};

export const newModel = (): Model => ({
  orders: new Map(),
  people: [1, 2, 3].map((number) => cpfOf(314_159_000 + number)),
  erased: [],
  holds: new Set(),
  withdrawals: new Set(),
  written: [],
  requesters: new Map(),
  askedToBeErased: new Set(),
  uncommitted: new Set(),
  history: [],
  day: 0,
  serial: 3,
});

/** Returns a seeded random integer below `limit`. */
export type Draw = (limit: number) => number;

type Step = (world: World, model: Model, draw: Draw) => Promise<unknown>;

const pick = <T>(items: readonly T[], draw: Draw): T => items[draw(items.length)] as T;
const areas = ['CRD01', 'CRD02'];
/** The value of BACKUP_KEEP_DAYS. */
const windowDays = 7;

/** Earlier than the ten years for which an erasure keeps the orders of an area without a retention period. */
const longAgo = { S: '2012-05-07T00:00:00.000Z' };

const addOldOrders: Step = ({ site }, model, draw) => {
  const items = Array.from({ length: 1 + draw(5) }, () => {
    const [id, client, area] = [`o${++model.serial}`, pick(model.people, draw), pick(areas, draw)];
    model.orders.set(id, { client, area });
    return order(id, {
      area_id: { S: area },
      cliente_requisitante_id: { S: client },
      data_criacao: longAgo,
      data_atualizacao: longAgo,
    });
  });
  return site.dynamo.load(items);
};

const killPoints: Failpoint[] = [
  'after-parquet',
  'after-commit',
  'after-verify',
  'after-publish',
  'after-proof',
  'after-remove',
];

const exportDesk = (site: Installation): Promise<unknown> =>
  site.withLake(async (lake) => {
    const files = await openFileCache({ store: lake.store, folder: join(site.folder, 'export-files') });
    return exportDeskChanges({
      pool: site.pool(),
      lake,
      files,
      folder: site.folder,
      signal: new AbortController().signal,
    });
  });

/** Cancels a person's open orders. Erasure skips open orders, and a restore can reopen a cancelled one. */
const cancelOpenOrders = async ({ site, api }: World, cpf: string): Promise<void> => {
  const { rows } = await site
    .pool()
    .query('SELECT envelope_id FROM envelopes WHERE requisitante_id = $1 AND decidido_em IS NULL', [cpf]);
  for (const row of rows)
    expect((await api().call('POST', `/v1/orders/${row.envelope_id}/cancel`)).status).toBe(200);
};

const erase: Step = async (world, model, draw) => {
  const { site } = world;
  const cpf = pick(model.people, draw);
  model.askedToBeErased.add(cpf);
  await cancelOpenOrders(world, cpf);
  // Run the archive first, because erasure is refused while a killed archive run has left an unverified
  // batch.
  await site.lastro('archive', 'run');
  const { exitCode, stdout, error } = await site.attempt(
    'erase',
    cpf,
    '--reference',
    `LGPD-${++model.serial}`,
    '--json',
  );
  expect(error).toBeUndefined();
  const { archive, desk, remaining } = JSON.parse(stdout) as PersonErased;
  const isGone = exitCode === 0 && [archive?.retained ?? [], desk.kept, remaining].flat().length === 0;
  if (!isGone) expect(model.holds.size).toBeGreaterThan(0);

  // A hold keeps only the orders of its area.
  for (const [id, { client, area }] of model.orders)
    if (client === cpf && !model.holds.has(area)) model.orders.delete(id);
  if (archive?.retained.length) return;

  model.people.splice(model.people.indexOf(cpf), 1, cpfOf(314_159_000 + model.serial));
  if (isGone) model.erased.push(cpf);
};

const load: Step = async ({ site }, model, draw) => {
  const ids = Array.from({ length: 1 + draw(3) }, () => `row${++model.serial}`);
  const file = join(site.folder, `${ids[0]}.csv`);
  await writeFile(file, `id\n${ids.join('\n')}\n`);
  await site.lastro('load', file, '--table', 'banco.linhas');
  model.written = [...model.written, ...ids].sort();
};

const readWritten = async (site: Installation): Promise<string[]> => {
  const { rows: orders } = await site.pool().query<{ id: string }>('SELECT envelope_id AS id FROM envelopes');
  const hasTable = await site.withLake((lake) => findTable(lake, 'banco.linhas'));
  const loaded = hasTable ? await query<{ id: string }>(site, 'SELECT id FROM banco.linhas') : [];
  return [...orders, ...loaded].map(({ id }) => id).sort();
};

const restore: Step = async (world, model, draw) => {
  const { from, to, written } = pick(
    model.history.filter(({ day }) => model.day - day < windowDays),
    draw,
  );
  const at = new Date(from.getTime() + draw(to.getTime() - from.getTime() + 1));
  await recover(world, model, await world.restore(at, draw(2) === 0), written);
};

const loseEverything: Step = async (world, model) =>
  recover(world, model, await world.restore(undefined, true), [model.written]);

/** Reconciles a restored database, which must have exactly the rows and orders of one of the `possible` states. */
const recover = async (
  world: World,
  model: Model,
  { isBehind, keysWhileDown }: Awaited<ReturnType<World['restore']>>,
  possible: readonly (readonly string[])[],
): Promise<void> => {
  const { site } = world;
  const committed = (keys: string[]): string[] => keys.filter((key) => !model.uncommitted.has(key));
  const restoredKeys = await storedKeys(site);
  expect(restoredKeys).toEqual(expect.arrayContaining(committed(keysWhileDown)));
  if (isBehind) {
    await expect(maintain(site)).rejects.toThrow('older than the object store');
    expect(await site.attempt('archive', 'run')).toMatchObject({ exitCode: 1 });
    expect(await storedKeys(site)).toEqual(restoredKeys);
    expect(committed(restoredKeys)).toEqual(committed(keysWhileDown));
  }
  // Expire the leases of interrupted runs instead of waiting 30 seconds.
  await site
    .pool()
    .query(`UPDATE leases SET expires_at = now() - interval '1 second' WHERE name NOT LIKE 'backup/%'`);
  expect((await world.reconcile()).result).toMatchObject({ finished: true, problems: [] });
  model.written = await readWritten(site);
  const lasting = (ids: readonly string[]) =>
    ids.filter((id) => !model.askedToBeErased.has(model.requesters.get(id) ?? ''));
  expect(possible.map(lasting)).toContainEqual(lasting(model.written));
  await checkInvariants(world, model);
};

/** The random steps by name, each with its weight. */
export const steps: Record<string, readonly [number, Step]> = {
  order: [
    2,
    async ({ site, api }, model, draw) => {
      const document = pick(model.people, draw);
      const { orderKey } = await api().place(orderOf('alone', { requester: { type: 'person', document } }));
      model.requesters.set(orderKey, document);
      model.written = [...model.written, orderKey].sort();
      await exportDesk(site);
    },
  ],
  archive: [
    4,
    async (world, model, draw) => {
      await addOldOrders(world, model, draw);
      await world.site.lastro('archive', 'run', ...(draw(3) === 0 ? ['--compact'] : []));
      if (draw(3) === 0) await world.site.lastro('archive', 'compact');
    },
  ],
  'killed archive': [
    2,
    async (world, model, draw) => {
      await addOldOrders(world, model, draw);
      const killAt = pick(killPoints, draw);
      const failpoint = (point: Failpoint): void => {
        if (point === killAt) throw new Error('killed');
      };
      const keysBefore = new Set(await storedKeys(world.site));
      const run = withArchive(world.site.context(), (deps) =>
        archiveOrders({ ...deps, orderStore, failpoint }, deps.request),
      );
      await expect(run).rejects.toThrow('killed');

      if (killAt === 'after-parquet') {
        const written = new Set(await storedKeys(world.site)).difference(keysBefore);
        for (const key of written.values().filter((each) => each.endsWith('.parquet'))) {
          model.uncommitted.add(key);
        }
      }
    },
  ],
  pipeline: [
    2,
    ({ site }, _, draw) => site.lastro('pipeline', 'run', 'dias', '--limit', String(1 + draw(2))),
  ],
  stream: [2, ({ site }, _, draw) => streamEvents(site, pick([1, 5, 35], draw))],
  erase: [3, erase],
  hold: [
    1,
    async ({ site }, model, draw) => {
      const area = pick(areas, draw);
      const isHeld = model.holds.delete(area);
      await site.lastro(
        'hold',
        area,
        '--kind',
        'area',
        ...(isHeld ? ['--release'] : ['--reason', 'Processo 1']),
      );
      if (!isHeld) model.holds.add(area);
    },
  ],
  withdrawal: [
    2,
    async ({ site }, model, draw) => {
      const [oldest] = model.withdrawals;
      if (oldest !== undefined && draw(3) === 0) {
        model.withdrawals.delete(oldest);
        return site.lastro('access', 'restore', oldest);
      }
      const { id } = await site.lastro<{ id: string }>(
        'access',
        'withdraw',
        `client-${++model.serial}`,
        '--reason',
        'leak',
      );
      return model.withdrawals.add(id);
    },
  ],
  maintenance: [3, ({ site }, model, draw) => passDays(site, model, pick([0, 1, 3, 6], draw))],
  load: [3, load],
  'base backup': [1, ({ site }) => site.lastro('backup', 'base')],
  restore: [3, restore],
  'restore after losing everything': [3, loseEverything],
};

const passDays = async (site: Installation, model: Model, days: number): Promise<void> => {
  model.day += days;
  site.passDays(days);
  await maintain(site);
};

/**
 * Finishes the pending archiving and exports, and advances the clock past every retention period. Then checks
 * that no stored object mentions an erased person.
 */
export const checkAfterRetention = async (world: World, model: Model): Promise<void> => {
  const { site } = world;
  await site.lastro('archive', 'run', '--check');
  await exportDesk(site);
  for (const days of [6, windowDays + 1]) await passDays(site, model, days);
  await checkInvariants(world, model);
  const archived = await site.withLake(archivedRows);
  expect(archived.map((row) => row.ordem_id).sort()).toEqual([...model.orders.keys()].sort());
  const copies = await objectsNaming(site, model.erased);
  // On S3, check only current object versions: outside the order archive, old versions are removed only by
  // the bucket's lifecycle rule.
  const current = new Set(await storedKeys(site));
  expect(copies.filter((key) => !site.s3 || current.has(key.replace(/^\w+\/desk\//, '')))).toEqual([]);
};

const checkInvariants = async (world: World, model: Model): Promise<void> => {
  const { site } = world;
  const checks = await site.withLake((lake) => checkTables(lake, { footers: true }));
  expect(checks.filter(({ problem }) => problem !== null)).toEqual([]);
  await checkArchive(site, model);
  await checkLedgers(site);
  const column = async (sql: string, values: unknown[] = []): Promise<string[]> =>
    (await site.pool().query(sql, values)).rows.map((row) => String(Object.values(row)[0])).sort();
  expect(
    await column('SELECT envelope_id FROM envelopes WHERE requisitante_id = ANY ($1)', [model.erased]),
  ).toEqual([]);
  expect(await column('SELECT area_id FROM archive_areas WHERE hold_reason IS NOT NULL')).toEqual(
    [...model.holds].sort(),
  );
  const withdrawn = await site.lastro<{ id: string }[]>('access', 'list');
  expect(withdrawn.map(({ id }) => id).sort()).toEqual([...model.withdrawals].sort());
  const copies = await objectsNaming(site, model.erased);
  expect(copies.filter((key) => !key.includes('warehouse/gold/'))).toEqual([]);
};

/**
 * Checks that every order is in DynamoDB, or is in the lake exactly once with a valid signed archive receipt,
 * and that erased people are in neither.
 */
const checkArchive = (site: Installation, model: Model): Promise<void> =>
  withArchive(site.context(), async ({ lake, table, pool, keys }) => {
    const rows = await archivedRows(lake);
    const inLake = rows.map((row) => row.ordem_id);
    const live = model.orders.size > 0 ? (await table.get([...model.orders.keys()])).items : [];
    const inDynamo = new Set(live.map((item) => textOf(item.ordem_id)));
    expect([...model.orders.keys()].filter((id) => !inDynamo.has(id) && !inLake.includes(id))).toEqual([]);
    expect(inLake.filter((id, at) => !model.orders.has(id) || inLake.indexOf(id) !== at)).toEqual([]);
    const { rows: receipts } = await pool.query(
      'SELECT ordem_id FROM archive_receipts WHERE ordem_id IS NOT NULL',
    );
    expect(receipts.map((row) => row.ordem_id).sort()).toEqual(inLake.toSorted());
    for (const orderId of inLake.filter((id) => !inDynamo.has(id))) {
      const receipt = await makeReceipt({ db: pool, lake }, { orderId });
      expect(await verifyReceipt(receipt, { jwks: publicJwks(keys) })).toMatchObject({ valid: true });
    }
  });

/** Checks that the pipeline, stream and export tables have exactly the rows that the database records. */
const checkLedgers = async (site: Installation): Promise<void> => {
  await exportDesk(site);
  const pairs = [
    ['silver.dias', 'id', `SELECT count(*) AS n FROM intervals WHERE pipeline = 'dias' AND state = 'done'`],
    ['bronze.eventos', 'posicao', 'SELECT coalesce(max(next_position::int), 0) AS n FROM stream_positions'],
    ['gold.envelopes', 'envelope_id', 'SELECT count(*) AS n FROM envelopes'],
  ] as const;
  for (const [name, key, sql] of pairs) {
    const n = Number((await site.pool().query(sql)).rows[0].n);
    const exists = await site.withLake((lake) => findTable(lake, name));
    // An erased order stays in the lake, without its requester.
    const where = name === 'gold.envelopes' ? 'WHERE requisitante_id IS NOT NULL' : '';
    const counts = exists
      ? await query(
          site,
          `SELECT count(*)::int AS n, count(DISTINCT ${key})::int AS keys FROM ${name} ${where}`,
        )
      : [{ n: 0, keys: 0 }];
    expect(counts, name).toEqual([{ n, keys: n }]);
  }
};
