// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { openBackedUp, type Server, startReceiver } from '../../../test/recovery/backed-up.ts';
import { backupStoreChecks } from '../../entry/doctor/backup-store-checks.ts';
import { parseConfig } from '../../platform/config.ts';
import { openJobs } from '../../platform/jobs/open-jobs.ts';
import { scheduleRun } from '../../platform/jobs/run-kinds.ts';
import { silentLog } from '../../platform/log.ts';
import { openMetrics } from '../../platform/metrics.ts';
import type { Store } from '../../platform/store/store.ts';
import { backupRun, crons, drillRun, recoveryQueues } from '../jobs.ts';
import { identifyServer } from '../server.ts';
import { watchBackups } from './metrics.ts';
import { readBackupSummary } from './summary.ts';

const opened = new AsyncDisposableStack();
let store: Store;
let server: Server;

const env = () => ({ LASTRO_HOME: server.home, BACKUP_STORE: store.url });
const summarise = () => readBackupSummary(parseConfig(env()), server.db);
const now = async (): Promise<string> => (await identifyServer(server.db)).now.toISOString();

/** Streams until a new commit is stored. Returns a time just before that commit. */
const stream = async (): Promise<string> => {
  const receiver = startReceiver(store, env());
  opened.defer(receiver.stop);
  await server.untilCopied();

  const before = await now();
  await server.act('stored');
  await server.untilCopied();
  await receiver.stop();
  return before;
};

const readMetric = async (name: string) => {
  const metrics = openMetrics('test');
  await watchBackups({ metrics, db: server.db, log: silentLog(), config: parseConfig(env()) })();
  return (await metrics.getSingleMetric(name)?.get())?.values;
};

let lastStored: string;
beforeAll(async () => {
  ({ store, server } = await openBackedUp(opened));
  lastStored = await stream();
});
afterAll(() => opened.disposeAsync());

it.each([
  { lost: 'the end of a segment', switches: 1 },
  { lost: 'whole segments', switches: 3 },
])('a lost slot that costs $lost is reported as a gap until it leaves the window', async ({ switches }) => {
  const earlier = (await summarise()).gaps;
  await vi.waitFor(() => server.db.query("SELECT pg_drop_replication_slot('lastro_wal')"), 10_000);
  const lostFrom = await now();
  for (let count = 0; count < switches; count++) {
    await server.act('not stored');
    await server.db.query('SELECT pg_switch_wal()');
  }
  await server.db.query('CHECKPOINT');
  const storedBefore = lastStored;
  lastStored = await stream();

  const { gaps, newestBackup, restorable } = await summarise();
  const from = expect.toSatisfy((time: string) => storedBefore <= time && time <= lostFrom);
  expect(gaps).toEqual([...earlier, { from, to: newestBackup?.finishedAt }]);
  expect(restorable?.from).toBe(newestBackup?.finishedAt);
  expect(await readMetric('lastro_backup_gap_seconds')).toMatchObject(gaps.map((labels) => ({ labels })));
  expect(await backupStoreChecks(parseConfig(env()))['backup store']?.()).toMatchObject({
    status: 'warn',
    found: expect.stringContaining(`NOT restorable from ${gaps.at(-1)?.from}`),
  });

  using _ = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 8 * 86_400_000);
  expect((await summarise()).gaps).toEqual([]);
});

it('a scheduled backup or drill is overdue if it has not succeeded in time, even if nothing ever ran it', async () => {
  const overdue = async () =>
    (await readMetric('lastro_recovery_overdue'))
      ?.flatMap(({ labels, value }) => (value ? [labels['kind']] : []))
      .sort();
  const jobs = await openJobs({ url: server.url, queues: recoveryQueues, works: false, log: silentLog() });
  onTestFinished(() => jobs.close());
  await scheduleRun(jobs, backupRun, { cron: crons.daily, input: {} });
  await scheduleRun(jobs, drillRun, { cron: crons.weekly, input: {} });
  expect(await overdue()).toEqual([]);

  await server.db.query("UPDATE pgboss.schedule SET created_on = now() - interval '9 days'");
  expect(await overdue()).toEqual(['drill']);

  await server.db.query("UPDATE runs SET finished_at = now() - interval '2 days'");
  expect(await overdue()).toEqual(['backup', 'drill']);
});
