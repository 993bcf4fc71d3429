import { watch } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ownPostgresMissing } from '../services/servers/own-postgres.ts';
import { installOnOwnServer, patiently, untilOrdersWaitForBackup } from './own-installation.ts';
import { openRegion, openTwoRegions } from './own-regions.ts';

const leaseSeconds = 30;
const orderKeysSql = 'SELECT envelope_id FROM envelopes';

describe.skipIf(ownPostgresMissing)(
  `two regions on their own PostgreSQL (${ownPostgresMissing ?? "Debian's layout"})`,
  () => {
    it('fails over to a lagging replica without losing an order, backs up again, and fails back', async () => {
      await using opened = new AsyncDisposableStack();
      const site = await installOnOwnServer(opened);
      const { traffic, first, second, loseFirst } = await openTwoRegions(opened, site);
      const replica = second.server;
      expect(await replica.query('SHOW synchronous_standby_names')).toEqual(['lastro_wal']);

      expect(await second.promote()).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('still writing'),
      });
      expect((await second.promote(first.env)).stderr).toContain('is not the data folder');

      const lostAt = await loseFirst();
      expect(await replica.query(orderKeysSql)).not.toContain(traffic.acceptedIn(first).at(-10)?.key);

      const unreachable = { BACKUP_STORE: `file://${site.root}/routes.yml/backups` };
      expect(await second.promote(unreachable)).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/pg_ctl promote.*may lose the orders/),
      });

      // The first attempt is killed as it starts to copy the WAL.
      const kill = new AbortController();
      watch(join(replica.data, 'pg_wal'), { signal: kill.signal }, (_, file) => {
        if (file?.endsWith('.tmp')) kill.abort();
      });
      await second.promote({}, kill.signal);
      expect(await replica.query('SELECT pg_is_in_recovery()')).toEqual([true]);

      expect(await second.promote()).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('is promoted'),
      });
      await traffic.untilMoreIn(second);
      const takeoverMs = (traffic.acceptedIn(second)[0]?.answeredAt ?? Number.NaN) - lostAt;
      expect(takeoverMs).toBeLessThan((leaseSeconds + 30) * 1_000);

      expect(await second.promote()).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('already a primary'),
      });
      expect(await readFile(join(replica.data, 'postgresql.auto.conf'), 'utf8')).not.toMatch(
        /promotion|retry/,
      );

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
      await expect.poll(() => site.pages, patiently).toContain('firing DatabaseAway');
      expect(await back.promote()).toMatchObject({ code: 0 });
      await traffic.untilMoreIn(back);
      await expect.poll(() => site.pages, patiently).toContain('resolved DatabaseAway');
      await back.startBackup();
      await untilOrdersWaitForBackup(back.server);
      const drilled = await site.lastro('drill', back.env);
      expect(drilled.stdout, drilled.stderr).toContain('nothing is lost');
      await traffic.stop();

      const acknowledged = [first, second, back].flatMap(traffic.acceptedIn).map(({ key }) => key);
      expect(await back.server.query(orderKeysSql)).toEqual(expect.arrayContaining(acknowledged));

      // Each region's last order was answered before the next region's first was sent.
      const turns = [first, second, back].map(traffic.acceptedIn);
      const bounds = turns.flatMap((orders) => [orders[0]?.sentAt ?? 0, orders.at(-1)?.answeredAt ?? 0]);
      expect(bounds).toEqual(bounds.toSorted((one, next) => one - next));
      expect(site.pages).not.toContain('firing BackupLost');
      expect(site.pages).not.toContain('firing RecoveryGap');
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
