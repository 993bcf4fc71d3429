import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chown, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ExpectedError } from '../../platform/errors.ts';
import { startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import {
  chooseLauncher,
  type Launcher,
  type PostgresBinaries,
  programEnv,
} from '../../platform/postgres/embedded-binaries.ts';
import { type Cluster, cluster, findServer } from '../../platform/postgres/embedded-cluster.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { BaseBackup } from '../base-backup.ts';
import { type RestoreRequest, restoreData, restoreHome } from '../restore.ts';
import { writeDrillSettings } from '../server-settings.ts';

/**
 * Restores a database into the new folder `home`, and starts a server on it. Disposing of `opened` stops the server.
 */
export type StartCopy = (
  request: RestoreRequest,
  place: { readonly home: string; readonly opened: AsyncDisposableStack; readonly signal: AbortSignal },
) => Promise<{ readonly url: string; readonly backup: BaseBackup }>;

export const startEmbeddedCopy: StartCopy = async (request, { home, opened }) => {
  const { backup } = await restoreHome(request, home);
  const server = await startEmbeddedPostgres({ home, log: request.notice });
  opened.defer(server.stop);
  return { url: server.url, backup };
};

/** The live server's settings that are needed to start and read a restored copy. */
type Original = {
  /** A superuser, so that the drill can read every table, whoever owns it. */
  readonly user: string;
  readonly database: string;
  readonly searchPath: string;
  /** Settings that must be at least as high on the copy as on the live server, or WAL replay fails. */
  readonly capacity: Record<string, string>;
};

const describeOriginal = async (db: Db): Promise<Original> => {
  const { rows } = await db.query<Original>(
    `SELECT current_database() AS database,
       coalesce((SELECT rolname FROM pg_roles WHERE rolsuper AND rolcanlogin ORDER BY oid LIMIT 1), session_user) AS user,
       (SELECT string_agg(quote_ident(name), ',') FROM unnest(current_schemas(false)) name) AS "searchPath",
       (SELECT json_object_agg(name, setting) FROM pg_settings
        WHERE name IN ('max_prepared_transactions', 'max_locks_per_transaction', 'max_replication_slots')) AS capacity`,
  );
  if (!rows[0]) throw new Error('the server did not report its settings');
  return rows[0];
};

/** Returns a function that starts a restored copy of the external server `live`, with a separate configuration. */
export const ownServerCopies =
  (live: Db, binaries: PostgresBinaries): StartCopy =>
  async (request, { home, opened, signal }) => {
    const { user, database, searchPath, capacity } = await describeOriginal(live);
    const copy = cluster(home, binaries, true);
    const { backup } = await restoreData(request, copy.data);

    // A socket's path is limited to 107 bytes, which a folder in LASTRO_HOME may exceed.
    const socketFolder = await mkdtemp(join(tmpdir(), 'lastro-drill-'));
    opened.defer(() => rm(socketFolder, { recursive: true, force: true }));
    await writeDrillSettings(copy.data, { socketFolder, capacity });

    const launcher = await chooseLauncher(binaries, copy.data);
    if (launcher.owner) await chown(socketFolder, launcher.owner.uid, launcher.owner.gid);
    await replay(copy, launcher, opened, signal);

    const options = `-c search_path=${searchPath.replaceAll(/[\\ ]/g, '\\$&')}`;
    const query = new URLSearchParams({ host: socketFolder, user, sslmode: 'disable', options });
    return { url: `postgres://localhost:5432/${encodeURI(database)}?${query}`, backup };
  };

/**
 * Starts the server, and waits until it has replayed the WAL, however long that takes.
 * @throws ExpectedError with PostgreSQL's reason if it exits instead
 */
const replay = async (
  copy: Cluster,
  launcher: Launcher,
  opened: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<void> => {
  const { file, args, as } = launcher.wrap(copy.binaries.postgres, ['-D', copy.data]);
  const server = spawn(file, args, {
    ...as,
    cwd: '/',
    env: programEnv(),
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  server.stderr.on('data', (chunk: Buffer) => {
    output = `${output}${chunk}`.slice(-4_000);
  });

  const closed = once(server, 'close').then(
    () => true,
    () => true,
  );
  opened.defer(async () => {
    // An immediate shutdown is enough, because the copy is deleted.
    server.kill('SIGQUIT');
    await closed;
  });

  while (!(await findServer(copy))?.ready) {
    signal.throwIfAborted();
    const hasExited = await Promise.race([closed, sleep(100, false)]);
    if (!hasExited) continue;

    const reason = /(?:FATAL|PANIC): +(.*)/.exec(output)?.[1] ?? output.trim().split('\n').at(-1);
    throw new ExpectedError(`PostgreSQL did not start on the restored copy: ${reason}`, 1);
  }
};
