// After an upgrade, gold.ordens exists only once it is opened, and then has the earlier orders, archived or not.
import assert from 'node:assert/strict';
import { type Lastro, newSite, openLastro, until } from './driver.ts';
import { checkout, installRelease, type Version } from './releases.ts';

const placeAndArchive = async (old: Lastro): Promise<void> => {
  const stopDesk = await old.serve(['up', '--json']);
  await old.text('sandbox', 'demo', '--only', 'orders', '--days', 4);

  const stopTable = await old.serve([
    'sandbox',
    'orders',
    '--count',
    1,
    '--port',
    old.site.ports.dynamo,
    '--json',
  ]);
  // An order is archived only once the worker has no work left for it.
  await until('archived desk orders', async () =>
    /[1-9]\d* desk orders? archived/.test(await old.text('archive', 'run', '--older-than', '1d')),
  );
  await Promise.all([stopTable(), stopDesk()]);
};

const listedCents = async ({ http }: Lastro): Promise<number> => {
  const scope = 'reports:read reports:write';
  const parameters = { areaId: 'CRD01', source: 'desk' };
  const body = { kind: 'orders-overview', format: 'json', purpose: 'Conferência', parameters };
  const placed = await http('POST', '/v1/reports', { scope, body });
  assert.equal(placed.status, 202, JSON.stringify(placed.body));

  const link = await until(
    'the list',
    async () => (await http('GET', placed.body.links.self, { scope })).body.links.download,
  );
  const rows: { valor_centavos: number | null }[] = (await http('GET', link, { scope })).body;
  return rows.reduce((sum, row) => sum + Number(row.valor_centavos), 0);
};

export const openOrdersTable = async (version: Version, folder: string): Promise<void> => {
  const site = await newSite(folder);
  await using old = openLastro(installRelease(version), site);
  await using current = openLastro(checkout, site);
  await placeAndArchive(old);

  const stop = await current.serve(['up', '--json']);
  const sql = 'SELECT count(*), count(*) FILTER (com_quorum), (100 * sum(valor))::BIGINT FROM gold.ordens';
  const query = async () =>
    (await current.http('POST', '/v1/sql', { scope: 'lake:read', body: { sql } })).body;
  assert.match((await query()).detail, /not found/);

  await current.text('orders-table', 'open');
  await until('the export', async () => (await query()).rows?.[0][0] > 0);
  const { total } = (await current.http('GET', '/v1/insights/orders')).body;
  assert.deepEqual((await query()).rows, [[total.orders, total.quorum, await listedCents(current)]]);

  await stop();
  console.log(
    `gold.ordens after ${version}: ${total.orders} orders, with the figures' counts and the list's amounts`,
  );
};
