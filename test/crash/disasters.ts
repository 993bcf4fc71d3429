import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureEpoch } from '../../src/platform/journal/epochs.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { migrate } from '../../src/platform/postgres/migrations.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';
import { restoreHome } from '../../src/recovery/restore.ts';
import { superviseWal } from '../../src/recovery/wal/supervisor.ts';
import { type Desk, eventually, openDesk } from '../services/builders/desk.ts';
import { startService } from '../services/servers/service-process.ts';
import { startTcpProxy } from '../services/servers/tcp-proxy.ts';

export type DoomedDesk = {
  readonly desk: Desk;
  /** Waits until PostgreSQL acknowledges commits only after their WAL is in the backup store. */
  readonly untilCopied: () => Promise<void>;
  /** Kills the server and deletes its data directory. */
  readonly lose: () => Promise<void>;
  /** Restores a new server from the backups, as of `at` or the latest state, and points the desk at it. */
  readonly recover: (at?: Date) => Promise<void>;
  readonly close: () => Promise<void>;
};

/**
 * Opens a desk whose database can be destroyed and restored repeatedly. One `lastro backup` process streams
 * from each server in turn.
 */
export const openDoomedDesk = async (): Promise<DoomedDesk> => {
  await using opened = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), 'lastro-disaster-'));
  opened.defer(() => rm(root, { recursive: true, force: true }));
  const home = join(root, 'home');
  const store = await openDirectoryStore(join(root, 'backups'));
  const start = async () => {
    const started = await startEmbeddedPostgres({ home });
    const direct = openPool({ url: started.url, max: 2 });
    await migrate(direct);
    await ensureEpoch(direct);
    await direct.end();
    return started;
  };
  let server = await start();
  opened.defer(() => server.stop());
  // The backup service copies the desk's object store too, and fails its base backups if it has another.
  const objectStore = { OBJECT_STORE: pathToFileURL(join(root, 'objects')).href };
  const backup = await startService('backup', {
    ...objectStore,
    LASTRO_HOME: home,
    BACKUP_STORE: pathToFileURL(join(root, 'backups')).href,
  });
  opened.defer(backup.stop);
  const proxy = await startTcpProxy(server.url);
  opened.defer(proxy.close);
  // A generous timeout for busy machines, because this test needs commits to keep waiting for the WAL
  // receiver.
  const supervisor = superviseWal({ url: proxy.url, timeoutSeconds: 60, isService: true, notice: () => {} });
  opened.defer(supervisor.close);
  const pool = openPool({ url: proxy.url });
  const desk = await openDesk({
    env: objectStore,
    database: { pool, url: proxy.url, drop: () => pool.end() },
  });
  opened.defer(desk.close);
  const kept = opened.move();
  return {
    desk,
    untilCopied: async () => {
      const isWaiting = async (): Promise<true | undefined> => {
        const { rows } = await pool.query<{ names: string }>(
          "SELECT current_setting('synchronous_standby_names') AS names",
        );
        return rows[0]?.names === 'lastro_wal' || undefined;
      };
      await eventually('orders that wait for their copy', isWaiting, () => backup.log.slice(-5).join('; '));
    },
    lose: async () => {
      const { rows } = await pool.query<{ pid: number }>(
        `SELECT split_part(pg_read_file('postmaster.pid'), E'\n', 1)::int AS pid`,
      );
      process.kill(rows[0]?.pid ?? 0, 'SIGKILL');
      // Stop the embedded server's supervisor at once, or it would restart PostgreSQL.
      await server.stop();
      await rm(home, { recursive: true, force: true });
    },
    recover: async (at) => {
      await restoreHome({ store, at }, home);
      server = await start();
      proxy.lead(server.url);
    },
    close: () => kept.disposeAsync(),
  };
};
