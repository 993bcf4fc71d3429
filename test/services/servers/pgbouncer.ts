import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { vi } from 'vitest';
import { openPool } from '../../../src/platform/postgres/pool.ts';
import { freePort } from '../runner/free-port.ts';

const program = (): string | undefined =>
  ['pgbouncer', '/usr/sbin/pgbouncer'].find((path) => spawnSync(path, ['-V']).status === 0);

export const pgbouncerMissing = (): string | undefined =>
  program() ? undefined : 'no PgBouncer: apt-get install pgbouncer';

/** Starts a PgBouncer in front of a database. It logs every client in as the user of `databaseUrl`. */
export const startPgbouncer = async (
  databaseUrl: string,
  settings: readonly string[],
): Promise<{ url: string; close: () => Promise<void> }> => {
  const { hostname, port, pathname, username, password } = new URL(databaseUrl);
  const [folder, ownPort] = [await mkdtemp('/tmp/lastro-pgbouncer-'), await freePort()];
  const lines = [
    '[databases]',
    `pooled = host=${hostname} port=${port} dbname=${pathname.slice(1)} user=${username} password=${password}`,
    '[pgbouncer]',
    'listen_addr = 127.0.0.1',
    `listen_port = ${ownPort}`,
    'unix_socket_dir =',
    'auth_type = any',
    'default_pool_size = 60',
  ];
  await chmod(folder, 0o755);
  await writeFile(join(folder, 'pgbouncer.ini'), [...lines, ...settings].join('\n'));

  // PgBouncer refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  const child = spawn(program() ?? '', ['pgbouncer.ini'], { cwd: folder, stdio: 'ignore', ...user });
  const close = async (): Promise<void> => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
    await rm(folder, { recursive: true });
  };

  // Make PgBouncer open several server connections, as it would under real use.
  const url = `postgres://${username}@127.0.0.1:${ownPort}/pooled`;
  const pool = openPool({ url, keepTimeZone: true });
  try {
    await vi.waitFor(
      () => Promise.all([1, 2, 3, 4, 5].map(() => pool.query('SELECT pg_sleep(0.1)'))),
      60_000,
    );
  } catch (error) {
    await close();
    throw error;
  } finally {
    await pool.end();
  }
  return { url, close };
};
