import { expect, it, onTestFinished } from 'vitest';
import { endRetention, order } from '../../../test/archive/test-archive.ts';
import { maintain, openInstallation, query, storedKeys } from '../../../test/recovery/installation.ts';
import { openSnapshots } from '../../../test/recovery/snapshots.ts';
import { startTrinoServer } from '../../../test/services/servers/trino-server.ts';

/** Runs a statement that changes a table, over Trino's own protocol. */
const execute = async (url: string, sql: string): Promise<void> => {
  const headers = { 'x-trino-user': 'test', 'x-trino-catalog': 'lake' };
  type Page = { nextUri?: string; error?: { message: string } };
  let page = (await (
    await fetch(`${url}/v1/statement`, { method: 'POST', headers, body: sql })
  ).json()) as Page;
  while (page.nextUri) page = (await (await fetch(page.nextUri, { headers })).json()) as Page;
  expect(page.error?.message).toBeUndefined();
};

it("rows that Trino deleted stay deleted after an erasure and a database restore, and the erasure deletes Trino's statistics file", async () => {
  const site = await openInstallation();
  onTestFinished(site.close);
  const snapshots = await openSnapshots(site);
  onTestFinished(snapshots.close);
  await site.dynamo.load(['a', 'b', 'c', 'd', 'e'].map((id) => order(id)));
  await endRetention(site.pool(), 'CRD01');
  await site.lastro('archive', 'run');
  const restore = await snapshots.take();
  const ids = async (): Promise<string> =>
    (await query<{ id: string }>(site, 'SELECT ordem_id AS id FROM ordens.ordens_arquivadas ORDER BY 1'))
      .map(({ id }) => id)
      .join('');
  const statistics = async () => (await storedKeys(site)).filter((key) => key.endsWith('.stats'));
  const trino = await startTrinoServer(snapshots.url(), site.folder);
  try {
    await execute(trino.url, `DELETE FROM ordens.ordens_arquivadas WHERE ordem_id IN ('a', 'b')`);
    await execute(trino.url, 'ANALYZE ordens.ordens_arquivadas');
    expect([await ids(), (await statistics()).length]).toEqual(['cde', 1]);
    await site.lastro('archive', 'erase', '--order', 'c', '--reference', 'LGPD-1');
    expect([await ids(), await statistics()]).toEqual(['de', []]);
    await execute(trino.url, `DELETE FROM ordens.ordens_arquivadas WHERE ordem_id = 'd'`);
  } finally {
    await trino.stop();
  }
  // This command publishes the recovery journal, which in production a worker does within a minute.
  await site.lastro('archive', 'run');
  await restore();
  await site.lastro('database', 'restored', '--reason', 'test');
  site.passDays(20);
  await maintain(site);
  expect(await ids()).toBe('e');
});
