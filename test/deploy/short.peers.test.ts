// The short form of production.peers.test.ts, which CI runs: the checkout's source in place of the image, and one outage.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { version } from '../../src/platform/version.ts';
import {
  expectMoreOrders,
  expectNoAlert,
  expectNoOrderLost,
  expectNoSlowRequest,
  expectOrdersToWaitForBackup,
  expectPage,
  outagePages,
  pagesSince,
} from './expectations.ts';
import { sourceImage } from './image.ts';
import { cannotInstall, checkout, guideSection, openServer, type Server } from './installation.ts';
import { startTraffic, type Traffic } from './traffic.ts';

const missing = cannotInstall();

describe.skipIf(missing)(`the Compose installation (${missing ?? 'from source'})`, () => {
  let server: Server;
  let traffic: Traffic;
  let installedAt: number;

  beforeAll(async () => {
    server = await openServer({ images: { [`lastro:${version}`]: sourceImage(checkout) } });
    await rm(join(server.scratch, 'bank/config/pipelines'), { recursive: true });

    await server.follow('Installing');
    installedAt = Date.now();
    traffic = startTraffic(server.apiUrl, server.bank.token);
  }, 600_000);

  afterEach(({ task }) => server.explainFailure(task));

  afterAll(async () => {
    await traffic?.stop();
    await server?.close();
  });

  it('acknowledges orders only once their WAL is in the backup store', async () => {
    await expectOrdersToWaitForBackup(server);
    await expectMoreOrders(traffic);
    await expectNoAlert(server);
  });

  it('pages nobody for an upgrade and a restart of the database', async () => {
    await server.follow('Upgrading');
    await server.shell('docker compose restart postgres');

    await expectOrdersToWaitForBackup(server);
    await expectMoreOrders(traffic);
    expect(pagesSince(server, installedAt)).toEqual([]);
  });

  it("keeps accepting orders without the backup, and pages until the guide's steps clear the alert", async () => {
    const { sh, text } = await guideSection('Rehearsing a page');
    const [stop = '', recover = ''] = sh;

    const stoppedAt = Date.now();
    await server.shell(stop);
    await expectMoreOrders(traffic);
    await expectPage(server, outagePages.backup, stoppedAt);

    expect(await server.shell(recover)).toContain(text.join('').trim());
    await expectOrdersToWaitForBackup(server);
    await expectNoAlert(server);
  });

  it('has lost no accepted order', () => expectNoOrderLost(server, traffic));

  it('has kept no request waiting for more than 10 s', () => expectNoSlowRequest(traffic));
});
