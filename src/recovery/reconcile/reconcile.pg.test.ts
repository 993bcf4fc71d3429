// @module-tag slow

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { cpfOf } from '../../../sandbox/documents.ts';
import { endRetention, order } from '../../../test/archive/test-archive.ts';
import {
  type Installation,
  maintain,
  objectsNaming,
  openInstallation,
  query,
  runCommandLine,
  storedKeys,
  streamEvents,
} from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import { openAlertWatch } from '../../../test/services/builders/alert-watch.ts';
import { openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { transactionsOver } from '../../../test/services/builders/visibility.ts';
import { archivedOrder } from '../../archive/archive.ts';
import { withArchive } from '../../archive/dependencies.ts';
import { archiveOrders } from '../../archive/run/run.ts';
import { checkRecovery } from '../../entry/recovery/diagnose.ts';
import { removeExpired } from '../../orders/housekeeping.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { parseConfig } from '../../platform/config.ts';
import { ensureEpoch } from '../../platform/journal/epochs.ts';
import { DatabaseBehindError } from '../../platform/journal/state.ts';
import { silentLog } from '../../platform/log.ts';
import { sealAudit } from '../../platform/security/audit.ts';
import { installationKeys } from '../../platform/security/installation-secrets.ts';
import type { Reconciliation } from './reconciliation.ts';

let site: Installation;
let snapshots: Snapshots;

const open = async (kind?: 's3'): Promise<void> => {
  site = await openInstallation(kind);
  snapshots = await openSnapshots(site);
};
afterEach(async () => {
  await snapshots.close();
  await site.close();
});

const maria = cpfOf(123_456_789);

const archive = async (orders: Record<string, string>): Promise<void> => {
  await site.dynamo.load(
    Object.entries(orders).map(([id, client]) => order(id, { cliente_requisitante_id: { S: client } })),
  );
  await site.lastro('archive', 'run');
};
const archivedIds = async (): Promise<string[]> =>
  (await query<{ id: string }>(site, 'SELECT ordem_id AS id FROM ordens.ordens_arquivadas ORDER BY 1')).map(
    ({ id }) => id,
  );
const receiptOf = async (id: string): Promise<Record<string, unknown>> => {
  const {
    locator: _,
    removal: __,
    ...signed
  } = JSON.parse((await site.attempt('archive', 'receipt', id)).stdout);
  return signed;
};
const restored = async (...more: string[]): Promise<Reconciliation> =>
  (await site.lastro<{ reconciliation: Reconciliation }>('database', 'restored', '--reason', 'test', ...more))
    .reconciliation;
const doctor = () => checkRecovery(parseConfig(site.env));
const openApi = () =>
  openDesk({
    worker: false,
    env: site.env,
    database: { pool: site.pool(), url: snapshots.url(), drop: async () => {} },
  });

describe('restore to before an archive run', () => {
  it('a restore to before an archive run is detected, nothing is deleted, and the archived orders and signed receipts are recovered', async () => {
    await open();
    await archive({ a1: 'ana', a2: 'ana' });
    const restore = await snapshots.take();
    await archive({ b1: 'bia', b2: 'bia', b3: 'bia' });
    await site.lastro('archive', 'restore', '--order', 'b3');
    const receipt = await receiptOf('b1');
    expect(await doctor()).toMatchObject({ status: 'ok' });
    await restore();

    expect(await doctor()).toMatchObject({
      status: 'fail',
      advice: expect.stringContaining('database restored'),
    });
    const before = await storedKeys(site);
    site.passDays(30);
    await expect(maintain(site)).rejects.toThrow(DatabaseBehindError);
    for (const command of [
      'archive run',
      'archive compact',
      'table orphans ordens.ordens_arquivadas',
      `erase ${maria} --reference R`,
    ])
      expect(await site.attempt(...command.split(' '))).toMatchObject({
        exitCode: 1,
        error: expect.stringContaining('older than'),
      });
    expect(await site.attempt('archive', 'status', '--check')).toMatchObject({ exitCode: 1 });
    expect(await storedKeys(site)).toEqual(before);

    expect(await restored()).toMatchObject({
      finished: true,
      archive: { batches: 1, orders: 3, putBackOrders: 1 },
    });
    expect(await doctor()).toMatchObject({ status: 'ok' });
    expect(await receiptOf('b1')).toEqual(receipt);
    expect(await archivedOrder(site.pool(), 'b1')).toBeDefined();
    expect(await archivedOrder(site.pool(), 'b3')).toBeUndefined();
    expect(await site.lastro('archive', 'run', '--check')).toMatchObject({
      archived: 0,
      removed: 0,
      restored: 1,
    });
    for (const days of [4, 8]) {
      site.passDays(days);
      await maintain(site);
    }
    expect(await archivedIds()).toEqual(['a1', 'a2', 'b1', 'b2', 'b3']);
    expect(await restored()).toMatchObject({ finished: true, archive: { batches: 0 } });
  });

  it('undoes an archive batch that was committed but never signed, so that its orders are archived only once', async () => {
    await open();
    const restore = await snapshots.take();
    await archive({ a1: 'ana' });
    await site.dynamo.load([order('b1')]);
    const failpoint = (point: string): void => {
      if (point === 'after-commit') throw new Error('killed');
    };
    const run = withArchive(site.context(), (deps) =>
      archiveOrders({ ...deps, orderStore, failpoint }, deps.request),
    );
    await expect(run).rejects.toThrow('killed');
    await site.lastro('hold', 'OTHER', '--kind', 'area', '--reason', 'publishes the journal');
    await restore();
    expect(await restored()).toMatchObject({ archive: { orders: 1, undoneBatches: 1 } });
    expect(await archivedIds()).toEqual(['a1']);
    expect(await site.lastro('archive', 'run')).toMatchObject({ archived: 1, removed: 1 });
    expect(await archivedIds()).toEqual(['a1', 'b1']);
  });

  it('reports a lost data file of the archive, and does not fall back to a snapshot from before that file', async () => {
    await open();
    await archive({ a1: 'ana' });
    const before = await storedKeys(site);
    await archive({ b1: 'bia' });
    const added = (await storedKeys(site)).filter((key) => !before.includes(key));
    await rm(join(site.folder, 'store', added.find((key) => /ordens_arquivadas-.*parquet$/.test(key)) ?? ''));
    expect(await site.attempt('database', 'restored', '--reason', 'test')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/table ordens.ordens_arquivadas cannot be read: .* is missing/),
    });
  });

  it('recovers the archive batches of release 0.2.0, which left signed Merkle roots but no journal entries or receipts', async () => {
    await open();
    await archive({ a1: 'ana' });
    const restore = await snapshots.take();
    await archive({ b1: 'bia', b2: 'bia' });
    await restore();
    for (const folder of ['journal', 'archive/receipts'])
      await rm(join(site.folder, 'store', folder), { recursive: true });
    await site.pool().query('DELETE FROM journal_segments; UPDATE recovery_state SET journal_url = NULL');
    expect(await restored()).toMatchObject({
      finished: true,
      archive: { rolledForward: 'metadata files', orders: 2, reissuedBatches: 1 },
    });
    expect(await archivedIds()).toEqual(['a1', 'b1', 'b2']);
    const file = join(site.folder, 'receipt.json');
    await site.attempt('archive', 'receipt', 'b2', '--out', file);
    const keys = join(site.folder, 'keys.json');
    await writeFile(keys, (await site.attempt('archive', 'keys')).stdout);
    expect(await site.lastro('archive', 'verify', file, '--keys', keys)).toMatchObject({ valid: true });
    expect(await site.lastro('archive', 'run')).toMatchObject({ archived: 0, removed: 2 });
    expect(await restored()).toMatchObject({ archive: { batches: 0 } });
  });
});

describe('restore to before an erasure', () => {
  it('reconciliation deletes the files of an archive compaction that a restore undid, so that a later erasure leaves no copy of the person', async () => {
    await open();
    await endRetention(site.pool(), 'CRD01');
    await archive({ m1: maria });
    await archive({ a1: 'ana' });
    const restore = await snapshots.take();
    await site.lastro('archive', 'compact');
    await restore();
    await restored();
    await site.lastro('archive', 'erase', '--client', maria, '--reference', 'LGPD-1');
    expect(await objectsNaming(site, [maria])).toEqual([]);
  });

  it('after a restore, an erased person is erased again from every object version and replica, and the archive stays readable', async () => {
    await open('s3');
    await endRetention(site.pool(), 'CRD01');
    await archive({ a1: 'ana', m1: maria });
    const receipt = await receiptOf('a1');
    const mandates = join(site.folder, 'mandates.json');
    await writeFile(
      mandates,
      JSON.stringify({ people: [{ cpf: maria, name: 'Maria', born: '1980-01-01' }] }),
    );
    await site.lastro('mandates', 'apply', mandates, '--reason', 'test');
    let api = await openApi();
    const { orderKey } = await api.place(
      orderOf('alone', { requester: { type: 'person', document: maria } }),
    );
    await api.close();
    const restore = await snapshots.take();
    api = await openApi();
    await api.call('POST', `/v1/orders/${orderKey}/cancel`);
    await api.close();
    await archive({ b1: 'bia', m2: maria });
    // Compacting the archive keeps the replaced files for the recovery window, the period within which the
    // database can be restored.
    await site.lastro('archive', 'compact');
    await site.withLake(({ store }) => store.put('reports/rpt_01KAAAAAAAAAAAAAAAAAAAAAAA/1.csv', maria));
    expect(await objectsNaming(site, [maria])).toContainEqual(expect.stringMatching(/^replica.*parquet$/));
    await site.withLake(({ store }) => store.put(`mandates/documents/${'a'.repeat(64)}`, 'uploaded later'));
    expect(await site.lastro('erase', maria, '--reference', 'LGPD-1')).toMatchObject({
      mandates: { versions: 1 },
    });
    expect(await objectsNaming(site, [maria, '"m1"', '"m2"'])).toEqual([]);
    await restore();

    expect(await restored()).toMatchObject({
      finished: true,
      erasures: { references: ['LGPD-1'], orders: 1 },
      archive: { erasures: 1, orders: 1 },
    });
    expect(await archivedIds()).toEqual(['a1', 'b1']);
    expect(await receiptOf('a1')).toEqual(receipt);
    expect(await site.attempt('archive', 'receipt', 'm1')).toMatchObject({ exitCode: 1 });
    for (const [table, rows] of Object.entries({ envelopes: 0, versoes_mandato: 0, documentos_a_remover: 1 }))
      expect((await site.pool().query(`SELECT FROM ${table}`)).rowCount, table).toBe(rows);
    expect(await objectsNaming(site, [maria])).toEqual([]);
    expect(await site.lastro('archive', 'erase', '--client', 'bia', '--reference', 'LGPD-2')).toMatchObject({
      erased: 1,
    });
  });
});

describe('restore to before an access withdrawal and a legal hold', () => {
  it('after a restore loses an access withdrawal and a legal hold, the client is still rejected, an alert fires and no held order is deleted', async () => {
    await open();
    let api = await openApi();
    const { orderKey } = await api.place(orderOf('alone'));
    await api.call('POST', `/v1/orders/${orderKey}/cancel`);
    await api.close();
    await site.pool().query(`UPDATE envelopes SET excluir_em = now() - interval '1 day'`);
    const withdraw = (...args: string[]) =>
      site.lastro<{ id: string }>('access', 'withdraw', ...args, '--reason', 'leak');
    const reversed = await withdraw('area-CRD02');
    const restore = await snapshots.take();
    await withdraw('area-CRD01');
    await withdraw('portal', '--document', maria);
    await site.lastro('access', 'restore', reversed.id);
    await site.lastro('hold', 'CRD01', '--kind', 'area', '--reason', 'Processo 1');
    const withdrawals = await site.lastro('access', 'list');
    expect(await objectsNaming(site, [maria])).toEqual([]);
    await restore();

    api = await openApi();
    expect((await api.call('GET', `/v1/orders/${orderKey}`)).status).toBe(403);
    const watch = await openAlertWatch({ db: site.pool(), metrics: api.parts.metrics });
    const alert = 'O banco de dados é mais antigo que o armazenamento de objetos';
    expect(await watch.notifiedWithinAMinute()).toContain(`ana [Crítico] ${alert}`);
    const expire = () => removeExpired({ db: site.pool(), clock: site.clock, log: silentLog() });
    expect(await expire()).toMatchObject({ orders: 0 });
    expect(await restored()).toMatchObject({ finished: true, archive: { areas: 1 } });
    expect(await watch.notifiedWithinAMinute()).toContain(`ana [Resolvido] ${alert}`);
    await watch.close();
    await api.close();
    expect(await site.lastro('access', 'list')).toEqual(withdrawals);
    expect(await expire()).toMatchObject({ orders: 0 });
    await site.lastro('hold', 'CRD01', '--kind', 'area', '--release');
    expect(await expire()).toMatchObject({ orders: 1 });
  });

  it('an access withdrawal made with a wrong OBJECT_STORE survives a restore, because the next process with the right store journals it', async () => {
    await open();
    await site.lastro('hold', 'CRD02', '--kind', 'area', '--reason', 'starts the journal');
    const restore = await snapshots.take();
    const { OBJECT_STORE: _, ...forgetful } = site.env;
    const line = ['access', 'withdraw', 'area-CRD01', '--reason', 'leak'];
    expect(await runCommandLine(forgetful, async () => site.pool(), line)).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('check OBJECT_STORE'),
    });
    await (await openApi()).close();
    await restore();

    // The report counts the withdrawal although a starting API has already reapplied it.
    await (await openApi()).close();
    expect(await restored()).toMatchObject({ withdrawals: 1 });
  });

  it('after a restore to before several failovers, an API starts an epoch that message consumers have not seen', async () => {
    await open();
    const restore = await snapshots.take();
    for (const reason of ['failover', 'failback']) await ensureEpoch(site.pool(), { by: 'lastro', reason });
    await (await openApi()).close();

    await restore();
    await (await openApi()).close();

    expect((await site.pool().query('SELECT max(epoca) FROM epocas')).rows).toEqual([{ max: 4 }]);
  });

  it('one reconciliation leaves the audit trail intact, even if only its seals record the lost epochs', async () => {
    await open();
    const restore = await snapshots.take();
    const db = site.pool();
    for (const reason of ['failover', 'failback']) await ensureEpoch(db, { by: 'lastro', reason });
    const keys = await installationKeys(parseConfig(site.env), db);
    await transactionsOver(db);
    await site.withLake(({ store }) => sealAudit({ db, store, keys, clock: site.clock }));

    await restore();

    expect(await site.lastro('database', 'restored', '--reason', 'test')).toMatchObject({ epoch: 4 });
    expect(await site.lastro('audit', 'verify')).toMatchObject({ intact: true, lostByRestore: 1 });
  });

  it('reconciliation does not finish with a damaged journal unless --accept-loss is given', async () => {
    await open();
    const restore = await snapshots.take();
    await site.lastro('hold', 'CRD01', '--kind', 'area', '--reason', 'Processo 1');
    const [segment = ''] = (await storedKeys(site)).filter((key) => key.startsWith('journal/segments/'));
    await site.withLake(({ store }) => store.put(segment, Buffer.alloc(80, 1)));
    await restore();
    expect(await site.attempt('database', 'restored', '--reason', 'test')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/journal segment jrn_\w+ is damaged.*Not finished/s),
    });
    expect(await doctor()).toMatchObject({ status: 'fail' });
    expect(await restored('--accept-loss')).toMatchObject({ finished: true });
    expect(await doctor()).toMatchObject({ status: 'ok' });
  });
});

describe('restore to before many stream commits', () => {
  const events = async (): Promise<unknown> =>
    (
      await query(
        site,
        'SELECT count(*)::int AS n, count(DISTINCT posicao)::int AS positions FROM bronze.eventos',
      )
    )[0];

  it('a table stays readable after a restore within the recovery window, and its old files are deleted once the window has passed', {
    tags: ['long'],
  }, async () => {
    await open();
    await streamEvents(site, 40);
    const restore = await snapshots.take();
    await streamEvents(site, 30);
    site.passDays(6);
    await maintain(site);
    site.passDays(0.9);
    await maintain(site);
    await restore();
    expect(await events()).toEqual({ n: 40, positions: 40 });
    expect(await site.lastro('tables')).toMatchObject([{ table: 'bronze.eventos', rows: 40, snapshots: 20 }]);
    await restored();
    await streamEvents(site, 2);
    for (const days of [6, 6, 8]) {
      site.passDays(days);
      await maintain(site);
    }
    expect(await events()).toEqual({ n: 42, positions: 42 });
    // Three files remain: one compacted file with the first 40 events, and one for each of the last two
    // events.
    expect((await storedKeys(site)).filter((key) => key.endsWith('.parquet'))).toHaveLength(3);
  });

  it('reconciliation reports a table whose files are gone, and drops the table only with --accept-loss', async () => {
    await open();
    await streamEvents(site, 1);
    await rm(join(site.folder, 'store', 'warehouse'), { recursive: true });
    expect(await site.attempt('database', 'restored', '--reason', 'test')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('table bronze.eventos cannot be read'),
    });
    expect(await restored('--accept-loss')).toMatchObject({
      finished: true,
      droppedTables: ['bronze.eventos'],
    });
  });
});

it('erases a person from the lake again after a restore to before the erasure', async () => {
  await open();
  const file = join(site.env.LASTRO_HOME ?? '', 'clientes.csv');
  await writeFile(file, `cpf,nome\n${maria},Maria\n${cpfOf(987_654_321)},Jose\n`);
  await site.lastro('load', file, '--table', 'credito.clientes', '--personal', 'cpf:delete');
  const restore = await snapshots.take();
  await site.lastro('erase', maria, '--reference', 'LGPD-9');
  await restore();
  expect(await query(site, 'SELECT nome FROM credito.clientes')).toHaveLength(2);
  await restored();
  expect(await query(site, 'SELECT nome FROM credito.clientes')).toEqual([{ nome: 'Jose' }]);
  expect(await site.lastro('tables', 'credito')).toMatchObject([{ snapshots: 1 }]);
});

it('after a restore, a person is erased again even if their CPF appears only in a quarantined row and, with punctuation, in feedback text', async () => {
  await open();
  const file = join(site.env.LASTRO_HOME ?? '', 'clientes.csv');
  await writeFile(file, `id,cpf\nx,${maria}\n1,${cpfOf(987_654_321)}\n2,${cpfOf(987_654_322)}\n`);
  await site.lastro('load', file, '--table', 't.clientes', '--type', 'id=long', '--personal', 'cpf:delete');
  await site
    .pool()
    .query(
      `INSERT INTO opinioes (opiniao_id, quando, quem, pagina, ajudou, texto) VALUES ('o1', now(), 'ana', '/', true, $1)`,
      [`Não achei ${maria.replace(/(...)(...)(...)/, '$1.$2.$3-')}`],
    );
  const restore = await snapshots.take();
  await site.lastro('erase', maria, '--reference', 'LGPD-10');
  await restore();
  await restored();
  expect({
    texts: (await site.pool().query('SELECT texto FROM opinioes')).rows,
    rejected: await query(site, 'SELECT cells FROM t.clientes_quarantine'),
  }).toEqual({ texts: [{ texto: 'Texto apagado' }], rejected: [] });
});
