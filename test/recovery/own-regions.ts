import { setTimeout as sleep } from 'node:timers/promises';
import type { OwnPostgres } from '../services/servers/own-postgres.ts';
import { superviseApi } from '../services/servers/supervised-api.ts';
import { startTcpProxy } from '../services/servers/tcp-proxy.ts';
import { type OwnInstallation, until, untilOrdersWaitForBackup } from './own-installation.ts';

export const openRegion = async (
  opened: AsyncDisposableStack,
  site: OwnInstallation,
  name: string,
  server: OwnPostgres,
) => {
  const env = { AWS_REGION: name, REGION_LEASE: `file://${site.root}/lease`, DATABASE_URL: server.deskUrl };
  const api = await superviseApi({ ...site.env, ...env });
  opened.defer(api.stop);
  api.start();

  const startBackup = () => site.start('backup', { ...env, DATABASE_URL: server.ownerUrl });
  const promote = (changes = {}, kill?: AbortSignal) =>
    site.lastro(`region promote --data ${server.data}`, { ...env, ...changes }, kill);
  return { name, env, server, api, startBackup, promote };
};

type Region = Awaited<ReturnType<typeof openRegion>>;

/** Places orders continuously in each region passed to `add`, active or not, and records the accepted ones. */
const openTraffic = (site: OwnInstallation) => {
  const accepted: { region: Region; key: string; sentAt: number; answeredAt: number }[] = [];
  const loops: Promise<void>[] = [];
  let isStopped = false;

  const keepPlacing = async (region: Region): Promise<void> => {
    for (; !isStopped; await sleep(250)) {
      const sentAt = Date.now();
      const key = await site.placeOrder(region.api.url);
      if (key) accepted.push({ region, key, sentAt, answeredAt: Date.now() });
    }
  };
  const acceptedIn = (region: Region) => accepted.filter((order) => order.region === region);

  return {
    acceptedIn,
    add: (region: Region): void => void loops.push(keepPlacing(region)),
    untilMoreIn: (region: Region, orders = 4): Promise<void> => {
      const goal = acceptedIn(region).length + orders;
      return until(`orders in ${region.name}`, async () => acceptedIn(region).length >= goal);
    },
    stop: async (): Promise<void> => {
      isStopped = true;
      await Promise.all(loops);
    },
  };
};

/** Starts an active region with backups and a standby, both under traffic. The replica streams through `link`. */
export const openTwoRegions = async (opened: AsyncDisposableStack, site: OwnInstallation) => {
  const traffic = openTraffic(site);
  opened.defer(traffic.stop);
  const first = await openRegion(opened, site, 'sa-east-1', site.server);
  const backup = await first.startBackup();
  traffic.add(first);
  await untilOrdersWaitForBackup(first.server);

  const link = await startTcpProxy(first.server.ownerUrl);
  opened.defer(link.close);
  const replica = await site.newServer('second');
  await replica.follow(link.url);
  const second = await openRegion(opened, site, 'us-east-1', replica);
  await second.api.untilActive(false);
  traffic.add(second);
  await traffic.untilMoreIn(first);

  /** Lets the replica fall some seconds behind, and kills the first region. Returns the time of the kill. */
  const loseFirst = async (): Promise<number> => {
    link.lose();
    await traffic.untilMoreIn(first, 12);

    const lostAt = Date.now();
    process.kill(backup.line.pid, 'SIGKILL');
    await Promise.all([first.api.stop(), first.server.stop('immediate')]);
    return lostAt;
  };
  return { traffic, first, second, loseFirst };
};
