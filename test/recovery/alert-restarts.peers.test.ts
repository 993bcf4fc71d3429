import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { runUnderLease } from '../../src/platform/jobs/runs.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { ownPostgresMissing } from '../services/servers/own-postgres.ts';
import { installOnOwnServer, patiently } from './own-installation.ts';

const alertsSql = `SELECT concat_ws(' ', alert_id, state, acknowledged_by) FROM alerts
  WHERE name = 'RunFailed' ORDER BY alert_id`;

/** Records a run of each of three tables, as a script's `lastro load` does. */
const runLoads = async (url: string, work: () => Promise<void>): Promise<void> => {
  const pool = openPool({ url });
  const origin = { trigger: 'terminal', startedBy: 'script' } as const;
  for (const subject of ['bank.a', 'bank.b', 'bank.c'])
    await runUnderLease(
      { pool, clock: () => new Date() },
      { kind: 'load', subject, source: '', origin },
      work,
    ).catch(() => {});
  await pool.end();
};

it.skipIf(ownPostgresMissing)(
  `twenty restarts of the database and the workers neither resolve nor repeat open alerts (${ownPostgresMissing ?? "Debian's layout"})`,
  async () => {
    await using opened = new AsyncDisposableStack();
    const { server, start, lastro, pages } = await installOnOwnServer(opened);
    const runPages = (): string[] => pages.filter((page) => page.endsWith('RunFailed'));
    await runLoads(server.deskUrl, () => Promise.reject(new Error('the file is missing')));
    let worker = await start('worker');
    await start('api');

    await expect.poll(runPages, patiently).toHaveLength(3);
    const [id] = await server.query("SELECT alert_id FROM alerts WHERE name = 'RunFailed'");
    expect(await lastro(`alerts acknowledge ${id}`)).toMatchObject({ code: 0 });
    const before = await server.query(alertsSql);

    for (let restart = 0; restart < 20; restart++) {
      // Every other restart is a crash, after which PostgreSQL empties the unlogged table `metric_readings`.
      await server.stop(restart % 2 === 0 ? 'fast' : 'immediate');
      await sleep(restart % 3 === 0 ? 16_000 : 1_000);
      await server.start();
      await sleep(restart % 3 === 0 ? 16_000 : 1_000);

      await worker.stop();
      await sleep(restart % 4 === 1 ? 36_000 : 0);
      worker = await start('worker');
      expect(await server.query(alertsSql)).toEqual(before);
    }
    expect(runPages()).toEqual(Array(3).fill('firing RunFailed'));

    await runLoads(server.deskUrl, async () => {});
    await expect.poll(() => runPages().slice(3), patiently).toEqual(Array(3).fill('resolved RunFailed'));
  },
);
