// @module-tag slow

import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openBackedUp, type Server, startReceiver } from '../../../test/recovery/backed-up.ts';
import { openAlertWatch } from '../../../test/services/builders/alert-watch.ts';
import { checkBackup } from '../../entry/doctor/backup-check.ts';
import { parseConfig } from '../../platform/config.ts';
import { silentLog } from '../../platform/log.ts';
import { openMetrics } from '../../platform/metrics.ts';
import { openProbe, watchDatabase } from '../../platform/postgres/database-metrics.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { openDatabaseFence } from '../region/database-fence.ts';
import { registerWalMetrics } from './metrics.ts';
import { grantWalRights } from './rights.ts';
import { liftUnsupervisedWait, readWalState, superviseWal } from './supervisor.ts';

const opened = new AsyncDisposableStack();
let server: Server;
let store: Store;

beforeAll(async () => {
  ({ server, store } = await openBackedUp(opened));
  await server.db.query(`CREATE ROLE owner REPLICATION; CREATE ROLE aurora; CREATE ROLE desk; CREATE ROLE weak;
    GRANT SELECT ON lastro_migrations, backup_service TO desk, weak`);
});
afterAll(() => opened.disposeAsync());

const urlOf = (role: string): string => {
  const url = new URL(server.url);
  url.searchParams.set('options', `-c role=${role}`);
  return url.href;
};

const grantAs = async (grantor: string, role: string): Promise<string[]> => {
  const db = openPool({ url: urlOf(grantor), max: 1 });
  return grantWalRights(db, role).finally(() => db.end());
};

const supervise = (role: string, { isService }: { isService: boolean }) => {
  const notices: string[] = [];
  const notice = (line: string): void => void notices.push(line);
  const { close } = superviseWal({ url: urlOf(role), timeoutSeconds: 1, isService, notice });
  return { notices, [Symbol.asyncDispose]: close };
};

const waits = async (): Promise<boolean> => (await readWalState(server.db)).waits;
const doctor = (role: string) => checkBackup(parseConfig({ DATABASE_URL: urlOf(role) }));

const setWait = async (): Promise<void> => {
  await server.db.query("ALTER SYSTEM SET synchronous_standby_names = 'lastro_wal'");
  await server.db.query('SELECT pg_reload_conf()');
  await expect.poll(waits).toBe(true);
};

/**
 * Commits until a commit is blocked, and returns that one. The server's checkpointer enables the wait, which can be
 * later than the sessions show the setting.
 */
const commitUntilBlocked = async (): Promise<{ blocked?: Promise<void> }> => {
  let pending: Promise<void> | undefined;
  const countBlocked = async () => {
    pending ??= server.act('during the wait').finally(() => {
      pending = undefined;
    });
    return (await server.db.query("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'")).rowCount;
  };

  await expect.poll(countBlocked).toBe(1);
  return { blocked: pending };
};

it('an owner grants the rights that it may, and returns the statements for the rest', async () => {
  expect(await grantAs('aurora', 'desk')).toEqual([]);
  expect(await grantAs('owner', 'desk')).toEqual([
    'GRANT ALTER SYSTEM ON PARAMETER synchronous_standby_names TO "desk";',
    'GRANT EXECUTE ON FUNCTION pg_reload_conf() TO "desk";',
  ]);

  await server.db.query('GRANT EXECUTE ON FUNCTION pg_reload_conf() TO owner WITH GRANT OPTION');
  expect(await grantAs('owner', 'desk')).toEqual([expect.stringContaining('ALTER SYSTEM')]);
});

it('only a service with the rights sets the wait, and it needs no restart once they are granted', async () => {
  const receiver = startReceiver(store, { LASTRO_HOME: server.home });
  opened.defer(receiver.stop);
  await server.untilCopied();
  await using _command = supervise('none', { isService: false });
  await using weak = supervise('weak', { isService: true });
  await using _desk = supervise('desk', { isService: true });

  await expect.poll(() => weak.notices).toEqual([expect.stringContaining('orders have no second copy')]);
  await sleep(1_200);
  expect(await waits()).toBe(false);
  expect(await doctor('desk')).toMatchObject({
    status: 'warn',
    advice: expect.stringContaining('GRANT ALTER SYSTEM ON PARAMETER synchronous_standby_names TO "desk";'),
  });

  expect(await grantWalRights(server.db, 'desk')).toEqual([]);
  await expect.poll(waits).toBe(true);
  expect(await doctor('desk')).toMatchObject({ status: 'ok' });
  expect(await doctor('weak')).toMatchObject({ status: 'fail' });
  expect(await liftUnsupervisedWait(server.url)).toBe(false);

  await receiver.stop();
  await server.act('without the receiver');
  await expect.poll(waits).toBe(false);
  expect(await doctor('desk')).toMatchObject({ status: 'warn', found: '`lastro backup` is not running' });
});

it('a command lifts the wait for a stopped receiver if no service is running', async () => {
  await setWait();
  const { blocked } = await commitUntilBlocked();
  await using _command = supervise('desk', { isService: false });

  await blocked;
  await expect.poll(waits).toBe(false);
});

it('a wait that no service can lift pages the person on call, and an upgrade lifts it', async () => {
  await using closing = new AsyncDisposableStack();
  const probe = openProbe(server.url);
  closing.defer(() => probe.end());
  const metrics = openMetrics('test');
  closing.defer(watchDatabase({ db: server.db, probe, metrics, log: silentLog() }));
  const watch = await openAlertWatch({ db: probe, metrics });
  closing.defer(watch.close);
  closing.use(supervise('weak', { isService: true }));
  await setWait();

  const { blocked } = await commitUntilBlocked();
  const waitedSeconds = async () =>
    (await metrics.getSingleMetric('lastro_database_commit_wait_seconds').get()).values[0]?.value ?? 0;
  await expect.poll(waitedSeconds, { interval: 500 }).toBeGreaterThan(10);
  expect(await watch.notifiedWithinAMinute()).toContain(
    'ana [Crítico] O banco de dados não confirma gravações',
  );

  expect(await liftUnsupervisedWait(server.url)).toBe(true);
  await blocked;
  expect(await watch.notifiedWithinAMinute()).toContain(
    'ana [Resolvido] O banco de dados não confirma gravações',
  );
});

it('a takeover lifts the wait that a replica inherited, and reports the missing copy', async () => {
  // A replica has its primary's settings, but not its replication slots.
  await server.db.query('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
  await setWait();
  const metrics = openMetrics('test');
  registerWalMetrics({ db: server.db, metrics, log: silentLog() });

  const weak = openPool({ url: urlOf('weak'), max: 2 });
  await expect(
    openDatabaseFence(weak, 'second')
      .claim('first', true)
      .finally(() => weak.end()),
  ).rejects.toThrow('GRANT ALTER SYSTEM');

  await openDatabaseFence(server.db, 'second').claim('first', true);
  await expect.poll(waits).toBe(false);
  await expect.poll(() => metrics.getSingleMetricAsString('lastro_wal_copied')).toMatch(/ 0$/);
});
