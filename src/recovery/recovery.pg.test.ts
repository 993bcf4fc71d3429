// @module-tag slow
// @module-tag chained
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openBackedUp, type Server, startReceiver } from '../../test/recovery/backed-up.ts';
import { runCommandLine } from '../../test/recovery/installation.ts';
import { openAlertWatch } from '../../test/services/builders/alert-watch.ts';
import { eventually } from '../../test/services/builders/desk.ts';
import { startTcpProxy } from '../../test/services/servers/tcp-proxy.ts';
import { checkRecovery } from '../entry/recovery/diagnose.ts';
import { parseConfig } from '../platform/config.ts';
import { silentLog } from '../platform/log.ts';
import { openMetrics } from '../platform/metrics.ts';
import { isWalCopied } from '../platform/postgres/wal-copy.ts';
import type { Store } from '../platform/store/store.ts';
import { listBaseBackups } from './base-backup.ts';
import { restoreHome } from './restore.ts';
import { registerWalMetrics } from './wal/metrics.ts';
import { superviseWal } from './wal/supervisor.ts';

const opened = new AsyncDisposableStack();
let root: string;
let store: Store;
let server: Server;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  ({ root, store, server } = await openBackedUp(opened));
  env = { LASTRO_HOME: server.home, BACKUP_STORE: store.url };
  opened.defer(superviseWal({ url: server.url, timeoutSeconds: 1, isService: true, notice: () => {} }).close);
});
afterAll(() => opened.disposeAsync());

const lastro = (...args: string[]) => runCommandLine(env, async () => server.db, args);

/** Waits until `synchronous_standby_names` has this value: `lastro_wal`, or empty. */
const untilWaitingFor = (receiver: string): Promise<true> =>
  eventually(`commits that wait for "${receiver}"`, async () => {
    const { rows } = await server.db.query("SELECT current_setting('synchronous_standby_names') AS names");
    return rows[0]?.names === receiver || undefined;
  });

const openAlerts = () => {
  const metrics = openMetrics('test');
  registerWalMetrics({ metrics, db: server.db, log: silentLog() });
  return openAlertWatch({ db: server.db, metrics });
};

describe('a database whose WAL is streamed', () => {
  it('keeps accepting commits while the WAL receiver is down, and a restore drill finds all acknowledged commits', async () => {
    const { db, act } = server;
    const first = startReceiver(store, env);
    opened.defer(first.stop);
    await untilWaitingFor('lastro_wal');
    await act('with the receiver');
    expect(await isWalCopied(db)).toBe(true);
    await first.stop();
    // This commit waits about a second for the WAL receiver, and is then accepted without a second copy.
    await act('without it');
    await untilWaitingFor('');
    expect(await isWalCopied(db, 0)).toBe(false);
    const watch = await openAlerts();
    expect(await watch.notifiedWithinAMinute()).toContain('ana [Crítico] Ordens novas não têm segunda cópia');

    // Drop the replication slot, as a server does if its WAL receiver is down for too long.
    await db.query("SELECT pg_drop_replication_slot('lastro_wal')");
    for (const resource of ['in a segment', 'in the next one']) {
      await db.query('SELECT pg_switch_wal()');
      await act(resource);
    }
    await db.query('CHECKPOINT');
    const second = startReceiver(store, env);
    opened.defer(second.stop);
    await untilWaitingFor('lastro_wal');
    expect(await watch.notifiedWithinAMinute()).toContain(
      'ana [Resolvido] Ordens novas não têm segunda cópia',
    );
    await watch.close();
    const backups = await listBaseBackups(store);
    expect(backups).toHaveLength(2);

    const drilled = await lastro('drill', '--json');
    expect(drilled).toMatchObject({ exitCode: 0 });
    expect(JSON.parse(drilled.stdout)).toMatchObject({
      lostSeconds: 0,
      earlier: { at: backups[1]?.finishedAt },
    });
    await expect(restoreHome({ store }, server.home)).rejects.toThrow('already exists');
    await second.stop();
  });

  it('a drill counts the loss from the base backup if no later commit was stored', async () => {
    const own = await openBackedUp(opened);
    const ownEnv = { LASTRO_HOME: own.server.home, BACKUP_STORE: own.store.url };
    const inOwn = (...args: string[]) => runCommandLine(ownEnv, async () => own.server.db, args);
    const receiver = startReceiver(own.store, ownEnv);
    opened.defer(receiver.stop);
    await eventually('a base backup', async () => receiver.log.find((line) => line.includes('is stored')));
    await own.server.untilCopied();
    await receiver.stop();
    const started = Date.now();
    expect(await inOwn('backup', 'base')).toMatchObject({ exitCode: 0, stderr: '' });
    expect((await inOwn('drill')).stdout).toContain('keep `lastro backup` running as a service');
    const drilled = await inOwn('drill', '--json');
    expect(drilled.exitCode).toBe(1);
    const { lostSeconds } = JSON.parse(drilled.stdout);
    expect(lostSeconds).toBeGreaterThan(0);
    expect(lostSeconds).toBeLessThan((Date.now() - started) / 1_000);
  });

  it('takes a new base backup and alerts when its backups are deleted', { tags: ['long'] }, async () => {
    const receiver = startReceiver(store, env, { checkIntervalMs: 100 });
    opened.defer(receiver.stop);
    await server.untilCopied();
    const watch = await openAlerts();
    for (const folder of ['wal', 'base'])
      await rm(join(root, 'store', 'backup', folder), { recursive: true });
    await eventually('a new base backup', async () =>
      receiver.log.find((line) => line.includes('is stored')),
    );
    await server.untilCopied();
    expect(await watch.notifiedWithinAMinute()).toContain(
      'ana [Crítico] Backups do banco de dados desapareceram',
    );
    expect(await checkRecovery(parseConfig(env))).toMatchObject({ status: 'fail' });
    expect(await lastro('backup', 'verify')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('are intact'),
    });
    expect(await watch.notifiedWithinAMinute()).toContain(
      'ana [Resolvido] Backups do banco de dados desapareceram',
    );
    await watch.close();
    await receiver.stop();
  });

  it('reconnects the WAL receiver when its connection goes silent', async () => {
    const proxy = await startTcpProxy(server.url);
    opened.defer(proxy.close);
    const receiver = startReceiver(store, { ...env, DATABASE_URL: proxy.url }, { idleTimeoutMs: 1_000 });
    opened.defer(receiver.stop);
    await server.untilCopied();
    proxy.lose();
    proxy.comeBack();
    await server.act('while nothing is heard');
    await server.untilCopied();
    expect(receiver.log).toContain('the WAL is not being stored: the server sent nothing for 1 s');
  });
});
