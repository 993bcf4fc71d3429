import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { type OwnPostgres, ownPostgresMissing } from '../services/servers/own-postgres.ts';
import { superviseApi } from '../services/servers/supervised-api.ts';
import {
  installOnOwnServer,
  type OwnInstallation,
  patiently,
  untilOrdersWaitForBackup,
} from './own-installation.ts';

const leaseSeconds = 30;
const orderKeysSql = 'SELECT envelope_id FROM envelopes';

const openRegion = async (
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
  return { name, env, server, api, startBackup };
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
    untilMoreIn: (region: Region) =>
      expect.poll(() => acceptedIn(region).length, patiently).toBeGreaterThan(acceptedIn(region).length + 3),
    stop: async (): Promise<void> => {
      isStopped = true;
      await Promise.all(loops);
    },
  };
};

describe.skipIf(ownPostgresMissing)(
  `two regions on their own PostgreSQL (${ownPostgresMissing ?? "Debian's layout"})`,
  () => {
    it('fails over to a replica that was built while backups ran, backs up again, and fails back', async () => {
      await using opened = new AsyncDisposableStack();
      const site = await installOnOwnServer(opened);
      const traffic = openTraffic(site);
      opened.defer(traffic.stop);
      const first = await openRegion(opened, site, 'sa-east-1', site.server);
      const firstBackup = await first.startBackup();
      traffic.add(first);
      await untilOrdersWaitForBackup(first.server);

      const replica = await site.newServer('second');
      await replica.follow(first.server.ownerUrl);
      expect(await replica.query('SHOW synchronous_standby_names')).toEqual(['lastro_wal']);
      const second = await openRegion(opened, site, 'us-east-1', replica);
      await second.api.untilActive(false);
      traffic.add(second);
      await traffic.untilMoreIn(first);

      // The first region is lost.
      const lostAt = Date.now();
      process.kill(firstBackup.line.pid, 'SIGKILL');
      await Promise.all([first.api.stop(), first.server.stop('immediate')]);
      const replicated = await replica.query(orderKeysSql);
      await replica.promote();
      await traffic.untilMoreIn(second);
      const takeoverMs = (traffic.acceptedIn(second)[0]?.answeredAt ?? Number.NaN) - lostAt;
      expect(takeoverMs).toBeLessThan((leaseSeconds + 30) * 1_000);

      await expect.poll(() => site.pages, patiently).toContain('firing OrdersNotCopied');
      const secondBackup = await second.startBackup();
      await untilOrdersWaitForBackup(replica);
      await expect.poll(() => site.pages, patiently).toContain('resolved OrdersNotCopied');
      expect(await site.lastro('database restored --reason failover', second.env)).toMatchObject({ code: 0 });

      // The failback is planned, and the second region's API keeps running throughout.
      await first.server.follow(replica.ownerUrl);
      const back = await openRegion(opened, site, first.name, first.server);
      await back.api.untilActive(false);
      traffic.add(back);
      await replica.stop();
      await secondBackup.stop();
      await back.server.promote();
      await traffic.untilMoreIn(back);
      await back.startBackup();
      await untilOrdersWaitForBackup(back.server);
      const drilled = await site.lastro('drill', back.env);
      expect(drilled.stdout, drilled.stderr).toContain('nothing is lost');
      await traffic.stop();

      const later = [second, back].flatMap(traffic.acceptedIn).map(({ key }) => key);
      expect(replicated.length).toBeGreaterThan(0);
      expect(await back.server.query(orderKeysSql)).toEqual(
        expect.arrayContaining([...replicated, ...later]),
      );

      // Each region's last order was answered before the next region's first was sent.
      const turns = [first, second, back].map(traffic.acceptedIn);
      const bounds = turns.flatMap((orders) => [orders[0]?.sentAt ?? 0, orders.at(-1)?.answeredAt ?? 0]);
      expect(bounds).toEqual(bounds.toSorted((one, next) => one - next));
      expect(site.pages).not.toContain('firing BackupLost');
    });

    it("leaves a wait for the bank's own standby alone, and pages while the takeover is stuck", async () => {
      await using opened = new AsyncDisposableStack();
      const site = await installOnOwnServer(opened);
      const first = await openRegion(opened, site, 'sa-east-1', site.server);
      await first.api.untilActive(true);
      const replica = await site.newServer('second');
      await replica.follow(site.server.ownerUrl);
      await replica.query("ALTER SYSTEM SET synchronous_standby_names = 'bank_standby'");
      await replica.query('SELECT pg_reload_conf()');
      const second = await openRegion(opened, site, 'us-east-1', replica);

      await Promise.all([first.api.stop(), site.server.stop('immediate')]);
      await replica.promote();
      await expect.poll(() => site.pages, patiently).toContain('firing NoActiveRegion');
      expect(await second.api.metric('lastro_region_lease_age_seconds')).toBeGreaterThan(120);
      expect(await replica.query('SHOW synchronous_standby_names')).toEqual(['bank_standby']);

      await site.server.follow(`${replica.ownerUrl}?application_name=bank_standby`);
      await second.api.untilActive(true);
      await expect.poll(() => site.pages, patiently).toContain('resolved NoActiveRegion');
    });
  },
);
