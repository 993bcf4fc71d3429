import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { reconcile } from '../../src/entry/recovery/reconcile.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { isBehind } from '../../src/platform/journal/state.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';
import { storeTargetOf } from '../../src/recovery/backup-store.ts';
import { restoreHome } from '../../src/recovery/restore.ts';
import { type Desk, openDesk } from '../services/builders/desk.ts';
import { copyTemplateCluster } from '../services/servers/template-cluster.ts';
import { type Receiver, type Server, startReceiver, startServer } from './backed-up.ts';
import { type Installation, openInstallation, storedKeys } from './installation.ts';

/**
 * A pipeline that writes one row per day, so its table must contain exactly the days that the database
 * records as completed.
 */
const pipeline = `
export default ({ definePipeline }) =>
  definePipeline({
    name: 'dias',
    about: 'one row for each window',
    source: {
      kind: 'custom',
      name: 'dias',
      read: async ({ from }) => ({ body: Buffer.from(JSON.stringify([{ id: from.toISOString() }])), address: 'test', next: null }),
    },
    windows: [{ every: 'day', from: '${new Date(Date.now() - 90 * 86_400_000).toISOString().slice(0, 10)}' }],
    silver: { columns: { id: { type: 'string' } }, key: ['id'] },
  });
`;

/** An installation with an embedded database, a WAL receiver and an API, which can be restored to any time. */
export type World = {
  readonly site: Installation;
  readonly api: () => Desk;
  /** The database's time. */
  readonly now: () => Promise<Date>;
  /**
   * Destroys the database and restores it to time `at`. Returns whether Lastro detects that the restored
   * database is behind the object store, and the store's keys before the restore. The keys are listed after
   * the API stops, because until then it writes the journal to the store.
   * @param at default: the end of the backups
   * @param losesAll also destroys the whole home and a folder store, while the backup service is running
   */
  readonly restore: (
    at: Date | undefined,
    losesAll?: boolean,
  ) => Promise<{ isBehind: boolean; keysWhileDown: string[] }>;
  readonly reconcile: () => ReturnType<typeof reconcile>;
  readonly close: () => Promise<void>;
};

/**
 * Starts a test installation that can be restored to any point in time.
 * @param decides If true, a worker runs and decides orders from the stored mandates.
 */
export const openWorld = async (kind: 'directory' | 's3', { decides = false } = {}): Promise<World> => {
  const site = await openInstallation(kind);
  const { env } = site;
  const home = env['LASTRO_HOME'] ?? '';
  env['LASTRO_PIPELINES'] = join(site.folder, 'pipelines');
  await mkdir(env['LASTRO_PIPELINES']);
  await writeFile(join(env['LASTRO_PIPELINES'], 'dias.ts'), pipeline);
  const backups = await openDirectoryStore(fileURLToPath(env['BACKUP_STORE'] ?? ''));
  await copyTemplateCluster(home);
  let [server, receiver, api]: [Server?, Receiver?, Desk?] = [];
  const start = async (): Promise<Server> => {
    server = await startServer(home);
    await site.connect(server.url);
    receiver = startReceiver(backups, env);
    const database = { pool: site.pool(), url: server.url, drop: async () => {} };
    api = await openDesk({ worker: decides, env: decides ? { ...env, PARTNERS_URL: '' } : env, database });
    await server.untilCopied();
    return server;
  };
  const stop = async (): Promise<void> => {
    await api?.close();
    await receiver?.stop();
    await site.connect(undefined);
    await server?.stop();
  };
  let running = await start();
  return {
    site,
    api: () => api as Desk,
    now: async () => (await site.pool().query('SELECT clock_timestamp() AS now')).rows[0].now,
    restore: async (at, losesAll = false) => {
      await running.act('the last commit of this timeline');
      await running.untilCopied();
      await api?.close();
      const keysWhileDown = await storedKeys(site);
      if (losesAll) await rm(join(site.folder, 'store'), { recursive: true, force: true, maxRetries: 5 });
      await stop();
      await rm(losesAll ? home : join(home, 'postgres'), { recursive: true });
      await restoreHome({ store: backups, at, objectStore: storeTargetOf(parseConfig(env)) }, home);
      running = await start();
      const behind = await site.withLake(({ store }) => isBehind({ db: site.pool(), store }));
      return { isBehind: behind, keysWhileDown };
    },
    reconcile: () =>
      reconcile({
        config: parseConfig(env),
        pool: site.pool(),
        clock: site.clock,
        mode: 'take over',
        by: 'test',
        reason: 'test',
      }),
    close: async () => {
      await stop();
      await site.close();
    },
  };
};
