// Drives one release of Lastro from outside: its command line and its HTTP API, and nothing of src/.
import assert from 'node:assert/strict';
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../services/runner/free-port.ts';

/**
 * A test installation: a folder with a `LASTRO_HOME` and input files, and the ports that every release uses
 * when it runs there.
 */
export type Site = {
  folder: string;
  ports: Record<'api' | 'sandbox' | 'worker' | 'dynamo' | 'sources' | 'sqlserver' | 'partners', number>;
  env: Record<string, string>;
};

export const newSite = async (folder: string): Promise<Site> => {
  mkdirSync(folder, { recursive: true });
  const free = new Set<number>();
  while (free.size < 7) free.add(await freePort());
  const [api, sandbox, worker, dynamo, sources, sqlserver, partners] = free;
  // Inherit none of the caller's settings, so that no real database, bucket or partner is ever reached.
  const env = {
    PATH: process.env.PATH ?? '',
    // Share Node's compile cache, so that each test installation does not compile the same source files again.
    NODE_COMPILE_CACHE: join(import.meta.dirname, '../../node_modules/.cache/node'),
    LASTRO_HOME: join(folder, 'home'),
    LASTRO_PORT: String(api),
    LASTRO_SANDBOX_PORT: String(sandbox),
    LASTRO_WORKER_PORT: String(worker),
    LASTRO_PIPELINES: join(folder, 'inputs/pipelines'),
    AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${dynamo}`,
    AGENCIAS_URL: `http://127.0.0.1:${sources}`,
    BCB_SGS_URL: `http://127.0.0.1:${sources}`,
    REPORT_KEEP_HOURS: '8760',
    AWS_REGION: 'sa-east-1',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  return { folder, ports: { api, sandbox, worker, dynamo, sources, sqlserver, partners }, env };
};

/** Writes a file in the test installation's folder. Content other than text or bytes is written as JSON. */
export const put = ({ folder }: Site, path: string, content: unknown): void => {
  const isRaw = typeof content === 'string' || Buffer.isBuffer(content);

  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), isRaw ? content : JSON.stringify(content, null, 1));
};

export const readFile = ({ folder }: Site, path: string): Buffer => readFileSync(join(folder, path));

/** Splits a command line at its spaces. */
export const words = (line: string): string[] => line.split(' ');

/** Polls until `look` returns something. */
export const until = async <T>(what: string, look: () => Promise<T | false | undefined>): Promise<T> => {
  for (const end = Date.now() + 180_000; Date.now() < end; await sleep(500)) {
    const found = await look();
    if (found) return found;
  }
  throw new Error(`timed out waiting for ${what}`);
};

type Argument = string | number;
type Request = { scope?: string; area?: string; body?: object; headers?: Record<string, string> };

export type Lastro = ReturnType<typeof openLastro>;

/**
 * Opens a driver that runs the release in `root` on a test installation. If given, `issuer` mints the access
 * tokens. Disposing the driver stops the processes that it started.
 */
export const openLastro = (
  root: string,
  site: Site,
  issuer?: { text: (...args: Argument[]) => Promise<string> },
) => {
  const running = new Set<() => Promise<unknown>>();
  const tokens = new Map<string, string>();
  const launch = (
    args: Argument[],
    program = 'src/entry/lastro.ts',
  ): ChildProcessByStdio<null, Readable, Readable> =>
    spawn(process.execPath, [join(root, program), ...args.map(String)], {
      env: site.env,
      cwd: site.folder,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  const failure = (args: Argument[], code: unknown, output: string): Error =>
    new Error(`lastro ${args.slice(0, 3).join(' ')} exited with ${code}: ${output.trim().slice(-1_000)}`);

  const run = async (...args: Argument[]) => {
    const child = launch(args);
    const [stdout, stderr, [code]] = await Promise.all([
      readAll(child.stdout),
      readAll(child.stderr),
      once(child, 'exit'),
    ]);
    return { code, stdout, stderr };
  };
  const text = async (...args: Argument[]): Promise<string> => {
    const { code, stdout, stderr } = await run(...args);
    if (code !== 0) throw failure(args, code, stdout + stderr);
    return stdout;
  };

  /** Starts a long-running program and waits for its first line. Returns the function that stops it. */
  const serve = (args: Argument[], program?: string) =>
    new Promise<(signal?: NodeJS.Signals) => Promise<unknown>>((resolve, reject) => {
      const child = launch(args, program);
      let stderr = '';
      child.stderr.on('data', (chunk) => {
        stderr = `${stderr}${chunk}`.slice(-2_000);
      });
      const exited = once(child, 'exit');
      const stop = (signal: NodeJS.Signals = 'SIGTERM') => {
        running.delete(stop);
        child.kill(signal);
        return exited;
      };
      running.add(stop);
      void exited.then(([code]) => reject(failure(args, code, stderr)));
      createInterface(child.stdout).once('line', () => resolve(stop));
    });

  /**
   * Calls the API as a client of a bank department (area). A request body is JSON, or the bytes of a PDF. A
   * response body that is not JSON is returned as text.
   */
  const http = async (method: string, path: string, request: Request = {}) => {
    const { scope = 'orders:read orders:write', area = 'CRD01', body, headers } = request;
    const args = ['token', '--area', area, '--scope', scope];
    if (!tokens.has(args.join())) tokens.set(args.join(), (await (issuer?.text ?? text)(...args)).trim());
    const isPdf = Buffer.isBuffer(body);
    const response = await fetch(`http://127.0.0.1:${site.ports.api}${path}`, {
      method,
      body: isPdf ? body : body && JSON.stringify(body),
      headers: {
        authorization: `Bearer ${tokens.get(args.join())}`,
        ...(body && { 'content-type': isPdf ? 'application/pdf' : 'application/json' }),
        ...headers,
      },
    });
    const bytes = Buffer.from(await response.arrayBuffer());
    const isJson = /json/.test(response.headers.get('content-type') ?? '');
    return { status: response.status, body: isJson ? JSON.parse(String(bytes)) : String(bytes), bytes };
  };

  /** Calls the API, and returns the body of a response that must be a success. */
  const call = async (method: string, path: string, request?: Request) => {
    const { status, body } = await http(method, path, request);
    assert.ok(status < 300, `${method} ${path}: ${status} ${JSON.stringify(body)}`);
    return body;
  };

  return {
    root,
    site,
    launch,
    run,
    text,
    serve,
    http,
    call,
    json: async (...args: Argument[]) => JSON.parse(await text(...args, '--json')),
    /** Returns a query's rows as CSV lines, without the header. */
    rows: async (sql: string) => (await text('sql', sql, '--format', 'csv')).trim().split(/\r?\n/).slice(1),
    /** Waits until an order is decided, and returns it. */
    decided: (key: string) =>
      until(`the decision of ${key}`, async () => {
        const { body } = await http('GET', `/v1/orders/${key}`);
        return /completed|failed/.test(body.status) && body;
      }),
    [Symbol.asyncDispose]: async () => void (await Promise.all([...running].map((stop) => stop()))),
  };
};
