import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { newSecrets } from '../../src/platform/security/installation-secrets.ts';
import { type Running, start } from '../processes.ts';

export type Desk = {
  readonly url: string;
  readonly issuer: string;
  readonly home: string;
  readonly settings: Record<string, string>;
  readonly api: Running;
  readonly worker: Running;
  readonly sandbox: Running;
  readonly db: pg.Pool;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
};

/**
 * Loads or creates the secrets in `home`. A reused installation needs the secrets that it was created with.
 */
const secretsIn = async (home: string): Promise<Record<string, string>> => {
  const file = join(home, 'secrets.json');
  const kept = await readFile(file, 'utf8').catch(() => undefined);
  if (kept !== undefined) return JSON.parse(kept) as Record<string, string>;
  const made = await newSecrets();
  await writeFile(file, JSON.stringify(made));
  return made;
};

/**
 * Starts a production-like order desk on one machine: API, worker and sandbox as separate processes, on the
 * embedded PostgreSQL. `home` is a persistent folder; the default is a temporary one.
 */
export const openDesk = async ({
  home: kept,
  latencyMs = 0,
  env = {},
}: {
  home?: string | undefined;
  latencyMs?: number;
  env?: Record<string, string>;
}): Promise<Desk> => {
  await using opened = new AsyncDisposableStack();
  const home = kept ?? (await mkdtemp(join(tmpdir(), 'lastro-bench-')));
  if (!kept) opened.defer(() => rm(home, { recursive: true, force: true }));
  const run = async (args: string[], processEnv = {}): Promise<Running> => {
    const running = await start(args, processEnv);
    opened.defer(running.stop);
    return running;
  };
  const postgres = await startEmbeddedPostgres({ home });
  opened.defer(() => postgres.stop());
  const sandbox = await run([
    'sandbox/main.ts',
    '--port',
    '0',
    '--home',
    home,
    '--latency-ms',
    String(latencyMs),
  ]);
  const issuer = String(sandbox.line.issuer);
  const settings = {
    LASTRO_HOME: home,
    LASTRO_PORT: '0',
    LASTRO_WORKER_PORT: '0',
    LASTRO_LOG_LEVEL: 'error',
    DATABASE_URL: postgres.url,
    ...(await secretsIn(home)),
    PARTNERS_URL: String(sandbox.line.url),
    OIDC_ISSUER: issuer,
    ...env,
  };
  const worker = await run(['src/entry/lastro.ts', 'worker'], settings);
  const db = new pg.Pool({ connectionString: postgres.url, max: 2 });
  opened.defer(() => db.end());
  // On a new installation every pipeline is due at once, and would compete for CPU.
  await db.query("DELETE FROM pgboss.schedule WHERE name = 'pipelines_due'");
  const api = await run(['src/entry/lastro.ts', 'api'], settings);
  const closing = opened.move();
  return {
    url: String(api.line.url),
    issuer,
    home,
    settings,
    api,
    worker,
    sandbox,
    db,
    [Symbol.asyncDispose]: () => closing.disposeAsync(),
  };
};
