// @module-tag slow
import { hash } from 'node:crypto';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ageOrders } from '../../../test/archive/desk-archive.ts';
import {
  type Installation,
  objectsNaming,
  openInstallation,
  storedKeys,
} from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import {
  type AreaClient,
  applyMandates,
  areaClient,
  companies,
  mandatesOf,
} from '../../../test/recovery/stored-desk.ts';
import { openDesk } from '../../../test/services/builders/desk.ts';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { OrderView } from '../../orders/view/view.ts';
import type { Counts } from '../journal/runs.ts';
import type { Receipt } from '../receipts/receipt.ts';

// The tests run in sequence on one installation.
const { aurora, other } = companies;
const guarantor = cpfNumber(77);
let site: Installation;
let snapshots: Snapshots;
let orders: Record<'signed' | 'open' | 'erased', OrderView>;
let restoreToWhole: () => Promise<void>;
let restoreToArchived: () => Promise<void>;

const withArea = async <Result>(work: (area: AreaClient) => Promise<Result>): Promise<Result> => {
  const database = { pool: site.pool(), url: snapshots.url(), drop: async () => {} };
  const desk = await openDesk({ database, env: { ...site.env, PARTNERS_URL: '' } });
  try {
    return await work(await areaClient(desk));
  } finally {
    await desk.close();
  }
};

const readAll = (area: AreaClient) =>
  Promise.all(Object.values(orders).map(async ({ orderKey }) => (await area.read(orderKey)).body));

const run = () => site.lastro<Counts>('archive', 'run', '--compact', '--check');

beforeAll(async () => {
  site = await openInstallation();
  snapshots = await openSnapshots(site);
  await applyMandates(site, mandatesOf());
  orders = await withArea(async (area) => ({
    signed: (await area.sign((await area.order(aurora)).orderKey, aurora)).body,
    open: await area.order(other),
    erased: await area.order(other),
  }));

  // A person whom only the evidence names, in an order whose retention period has ended.
  await site.pool().query(
    `WITH expired AS (UPDATE envelopes SET excluir_em = now() WHERE envelope_id = $1)
     INSERT INTO evidencias VALUES ($1, 'registry', 'q', now(), 'abc', $2)`,
    [orders.erased.orderKey, `{"socio": "${guarantor}"}`],
  );
  await ageOrders(
    site.pool(),
    Object.values(orders).map(({ orderKey }) => orderKey),
  );
  restoreToWhole = await snapshots.take();
}, 120_000);
afterAll(async () => {
  vi.unstubAllEnvs();
  await snapshots.close();
  await site.close();
});

it('plans and archives desk orders without DynamoDB or any AWS setting', async () => {
  // Leave the SDK no source of credentials, so that it sends no request.
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE'])
    vi.stubEnv(name, join(site.folder, 'none'));
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  delete site.env['AWS_ENDPOINT_URL_DYNAMODB'];

  expect((await site.attempt('archive', 'plan')).stdout).toBe('desk: 3 orders are due\n');
  expect(await site.attempt('archive', 'run', '--table', 'ordens', '--compact', '--check')).toEqual({
    exitCode: 0,
    stdout: expect.stringContaining('3 desk orders archived and verified'),
    stderr: expect.stringContaining('DynamoDB table ordens was skipped: there are no AWS credentials'),
  });

  site.env['AWS_ENDPOINT_URL_DYNAMODB'] = site.dynamo.url;
  expect(await site.lastro('archive', 'status', '--check')).toMatchObject({
    desk: { orders: 3 },
    orders: {},
    holes: [],
  });
  expect(await objectsNaming(site, [guarantor, aurora.cpf, 'Helena'])).toEqual([]);
  restoreToArchived = await snapshots.take();
});

it('a table that was named must exist', async () => {
  expect(await site.attempt('archive', 'run', '--table', 'pedidos')).toMatchObject({
    exitCode: 1,
    error: expect.stringContaining('does not exist'),
  });
});

it("a receipt verifies, and its hash is that of the order's copy", async () => {
  const { orderKey } = orders.signed;
  const receipt = await site.lastro<Receipt>('archive', 'receipt', orderKey);
  const [file, keys] = [join(site.folder, 'receipt.json'), join(site.folder, 'keys.json')];
  await writeFile(file, JSON.stringify(receipt));
  await writeFile(keys, JSON.stringify(await site.lastro('archive', 'keys')));

  expect(await site.lastro('archive', 'verify', file, '--keys', keys)).toMatchObject({ valid: true });
  expect((await site.attempt('archive', 'show', orderKey)).error).toContain('cannot be masked');
  const { stdout } = await site.attempt('archive', 'show', orderKey, '--unmasked', 'Auditoria');
  expect(hash('sha256', stdout)).toBe(receipt.order.versionHash);
});

it('`archive restore` writes no desk order to DynamoDB', async () => {
  expect(await site.lastro('archive', 'restore', '--area', 'JUR01')).toEqual({});
  expect(await site.attempt('archive', 'restore', '--order', orders.open.orderKey)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('add --desk'),
  });
  expect(await run()).toMatchObject({ read: 0, deskArchived: 0 });
});

it('the next run leaves alone the orders of `archive restore --desk`', async () => {
  expect(await site.lastro('archive', 'restore', '--desk', '--dry-run')).toEqual({ 'would be restored': 3 });
  expect(await site.lastro('archive', 'restore', '--desk')).toEqual({ restored: 3 });
  expect((await run()).deskArchived).toBe(0);

  await site.pool().query('DELETE FROM archive_restores');
  expect((await run()).deskArchived).toBe(3);
});

it('after an erasure and a signature, a restore to before or after the archiving loses and revives nothing', async () => {
  await withArea((area) => area.sign(orders.open.orderKey, other));
  const erasure = await site.attempt('erase', guarantor, '--reference', 'LGPD-1', '--json');
  expect(JSON.parse(erasure.stdout).desk.erased).toEqual([orders.erased.orderKey]);

  for (const restore of [restoreToArchived, restoreToWhole]) {
    await restore();
    expect(await site.lastro('database', 'restored', '--reason', 'Teste')).toMatchObject({
      reconciliation: { finished: true, problems: [] },
    });
    await run();

    const { certificate, evidence, parties } = orders.signed;
    expect(await withArea(readAll)).toMatchObject([
      { state: 'signed', certificate, evidence, parties, archivedAt: expect.any(String) },
      { state: 'signed', certificate: orders.open.certificate },
      { status: 404 },
    ]);
    const traces = await site
      .pool()
      .query(
        'SELECT FROM archived_copies WHERE envelope_id = $1 UNION ALL SELECT FROM archive_receipts WHERE ordem_id = $1',
        [orders.erased.orderKey],
      );
    expect(traces.rowCount).toBe(0);
  }
}, 180_000);

it('reconciliation names a missing file of desk orders, and does not finish', async () => {
  const key = (await storedKeys(site)).findLast((one) => one.endsWith('.bin')) ?? '';
  await rename(join(site.folder, 'store', key), join(site.folder, 'lost'));

  const { stdout } = await site.attempt('database', 'restored', '--reason', 'Teste', '--json');

  expect(JSON.parse(stdout).reconciliation).toMatchObject({
    finished: false,
    problems: [expect.stringContaining(key)],
  });
});
