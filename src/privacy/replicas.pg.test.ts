// @module-tag slow

import { afterEach, beforeEach, expect, it } from 'vitest';
import { endRetention, order } from '../../test/archive/test-archive.ts';
import { type Installation, objectsNaming, openInstallation } from '../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../test/recovery/snapshots.ts';

const cpf = '52998224725';
const erase = ['erase', cpf, '--reference', 'LGPD-1'];

let site: Installation;
let snapshots: Snapshots;
beforeEach(async () => {
  site = await openInstallation('s3');
  snapshots = await openSnapshots(site);
  await endRetention(site.pool(), 'CRD01');
});
afterEach(async () => {
  await snapshots.close();
  await site.close();
});

const receipts = async (): Promise<{ remaining: string[] }[]> =>
  (await site.pool().query('SELECT outcome FROM erasure_receipts ORDER BY erased_at')).rows.map(
    (row) => row.outcome,
  );

/** Runs a command without the replica in the settings, and then with it. */
const runBeforeAndAfterListing = async (args: readonly string[], erased: string): Promise<void> => {
  const { OBJECT_STORE_REPLICAS: replicas = '' } = site.env;
  delete site.env['OBJECT_STORE_REPLICAS'];

  expect(await site.attempt(...args)).toMatchObject({
    stdout: expect.stringContaining('Add s3://replica/desk?region=REGION to OBJECT_STORE_REPLICAS'),
    exitCode: 1,
  });
  expect(await objectsNaming(site, [erased])).toContainEqual(expect.stringMatching(/^replica\//));

  site.env['OBJECT_STORE_REPLICAS'] = replicas;
  expect(await site.attempt(...args)).toMatchObject({ exitCode: 0 });
  expect(await objectsNaming(site, [erased])).toEqual([]);
};

const ownOrder = order('gone', { cliente_requisitante_id: { S: cpf }, nota: { S: 'erased text' } });

it.each([
  ['archive erase', ['archive', 'erase', '--client', cpf, '--reference', 'LGPD-1']],
  ['archive expired', ['archive', 'expired', '--remove', '1']],
])('`%s` fails until the replica is listed, and then erases there', async (_, args) => {
  await site.dynamo.load([ownOrder]);
  await site.lastro('archive', 'run');

  await runBeforeAndAfterListing(args, 'erased text');
});

it("an erasure's receipt lists an unlisted replica, and a repetition reaches it although another order is kept", async () => {
  const kept = order('kept', { area_id: { S: 'CRD02' }, cliente_requisitante_id: { S: cpf } });
  await site.dynamo.load([ownOrder, kept]);
  await site.lastro('archive', 'run');

  await runBeforeAndAfterListing(erase, 'erased text');
  expect((await receipts()).map(({ remaining }) => remaining.includes('store replicas'))).toEqual([
    true,
    false,
  ]);
});
