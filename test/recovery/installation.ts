import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { gunzipSync, inflateRawSync } from 'node:zlib';
import { Command } from 'commander';
import { parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import type { Pool } from 'pg';
import { expect } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../sandbox/orders-table.ts';
import { commandGroups } from '../../src/entry/commands/groups.ts';
import { openFileCache } from '../../src/lake/file-cache.ts';
import { type Lake, openConfiguredLake } from '../../src/lake/lake.ts';
import { maintainTables } from '../../src/lake/maintenance/maintain.ts';
import { consumeStream } from '../../src/pipelines/streams/consume-stream.ts';
import { type CliContext, withOpened } from '../../src/platform/cli/context.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { expectedError } from '../../src/platform/errors.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { newSecrets } from '../../src/platform/security/installation-secrets.ts';
import { openConfiguredStore } from '../../src/platform/store/configured-store.ts';
import { startVersionedS3, type VersionedS3 } from '../services/servers/versioned-s3.ts';

/** How a command ended. `error` is the message of an expected failure. */
export type Outcome = { stdout: string; stderr: string; exitCode: number; error?: string };

/**
 * A test installation of Lastro. Its object store and DynamoDB table persist while its database is replaced,
 * and its commands run in this process.
 */
export type Installation = {
  readonly folder: string;
  readonly env: Record<string, string>;
  readonly dynamo: OrdersStandIn;
  readonly s3: VersionedS3 | undefined;
  readonly pool: () => Pool;
  /** Closes the connections to the current database and switches to `url`. */
  readonly connect: (url: string | undefined) => Promise<void>;
  readonly context: () => CliContext;
  readonly attempt: (...args: string[]) => Promise<Outcome>;
  /** Runs a command that must succeed, with `--json`. */
  readonly lastro: <Answer = unknown>(...args: string[]) => Promise<Answer>;
  /** The lake's clock, which `passDays` moves forward. */
  readonly clock: () => Date;
  readonly passDays: (days: number) => void;
  readonly withLake: <Result>(work: (lake: Lake) => Promise<Result>) => Promise<Result>;
  readonly close: () => Promise<void>;
};

/**
 * Opens a test installation. With `s3`, the bucket is versioned, has a replica and uses small listing pages.
 */
export const openInstallation = async (kind: 'directory' | 's3' = 'directory'): Promise<Installation> => {
  await using opened = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-installation-'));
  opened.defer(() => rm(folder, { recursive: true, force: true }));
  const dynamo = await startOrdersTable({ index: false });
  opened.defer(dynamo.close);
  const s3 =
    kind === 's3' ? await startVersionedS3({ pageSize: 23, replication: { store: 'replica' } }) : undefined;
  opened.defer(async () => s3?.close());
  if (s3) Object.assign(process.env, { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' });
  const env: Record<string, string> = {
    ...(await newSecrets()),
    LASTRO_HOME: join(folder, 'home'),
    BACKUP_STORE: pathToFileURL(join(folder, 'backups')).href,
    AWS_ENDPOINT_URL_DYNAMODB: dynamo.url,
    ...(s3
      ? {
          OBJECT_STORE: 's3://store/desk',
          OBJECT_STORE_REPLICAS: 's3://replica/desk?region=us-east-1',
          AWS_ENDPOINT_URL: s3.endpoint,
        }
      : { OBJECT_STORE: pathToFileURL(join(folder, 'store')).href }),
  };
  await mkdir(join(folder, 'home'));
  let connected: Pool | undefined;
  opened.defer(async () => connected?.end());
  const pool = (): Pool => connected ?? expect.unreachable('no database is connected');
  let aheadMs = 0;
  const clock = (): Date => new Date(Date.now() + aheadMs);
  const attempt = (...args: string[]): Promise<Outcome> => runCommandLine(env, async () => pool(), args);
  const kept = opened.move();
  return {
    folder,
    env,
    dynamo,
    s3,
    pool,
    connect: async (url) => {
      await connected?.end();
      connected = url === undefined ? undefined : openPool({ url });
    },
    context: () => contextOf(env, async () => pool(), { stdout: '', stderr: '', exitCode: 0 }),
    attempt,
    lastro: async <Answer>(...args: string[]) => {
      const outcome = await attempt(...args, '--json');
      expect(outcome, args.join(' ')).toEqual({
        stdout: expect.any(String),
        stderr: expect.any(String),
        exitCode: 0,
      });
      return JSON.parse(outcome.stdout) as Answer;
    },
    clock,
    passDays: (days) => {
      aheadMs += days * 86_400_000;
    },
    withLake: (work) =>
      withOpened(openConfiguredLake({ config: parseConfig(env), pool: pool(), clock }), ({ lake }) =>
        work(lake),
      ),
    close: () => kept.disposeAsync(),
  };
};

type Output = Pick<Outcome, 'stdout' | 'stderr' | 'exitCode'>;

const contextOf = (env: NodeJS.ProcessEnv, postgres: () => Promise<Pool>, output: Output): CliContext => {
  const into = (name: 'stdout' | 'stderr'): Writable =>
    new Writable({
      write: (chunk, _, done) => {
        output[name] += String(chunk);
        done();
      },
    });
  const streams = { stdin: Readable.from([]), stdout: into('stdout'), stderr: into('stderr') };
  const setExitCode = (code: number): void => {
    output.exitCode = code;
  };
  return {
    ...streams,
    env,
    postgres,
    setExitCode,
    signal: new AbortController().signal,
    config: () => parseConfig(env),
  };
};

/** Runs any command line in this process, and reports an expected failure as the program would. */
export const runCommandLine = async (
  env: NodeJS.ProcessEnv,
  postgres: () => Promise<Pool>,
  args: readonly string[],
  signal = new AbortController().signal,
): Promise<Outcome> => {
  const output = { stdout: '', stderr: '', exitCode: 0 };
  const program = new Command().exitOverride();
  const context = { ...contextOf(env, postgres, output), signal };
  (await commandGroups[args[0] ?? '']?.load())?.register(program, context);
  try {
    await program.parseAsync([...args], { from: 'user' });
    return output;
  } catch (error) {
    const expected = expectedError(error);
    if (!expected) throw error;
    return { ...output, exitCode: expected.exitCode, error: expected.message };
  }
};

/** Runs the nightly maintenance of all tables, using the installation's clock. */
export const maintain = (site: Installation): Promise<void> =>
  site.withLake(async (lake) => {
    const session = await openDuckDb({ temporaryParent: site.folder, threads: 1 });
    try {
      const files = await openFileCache({ store: lake.store, folder: join(session.folder, 'files') });
      const rewriteDeps = async () => ({ lake, session, files });
      const results = await maintainTables(lake, {
        scope: 'files',
        signal: new AbortController().signal,
        rewriteDeps,
      });
      expect(results.filter(({ error }) => error !== undefined)).toEqual([]);
    } finally {
      await session.close();
    }
  });

/** Commits the next events of an endless source to `bronze.eventos`, one commit each. */
export const streamEvents = (site: Installation, commits: number): Promise<void> =>
  site.withLake(async (lake) => {
    const stop = new AbortController();
    let left = commits;
    const onCommit = (): void => {
      if (--left === 0) stop.abort();
    };
    const read = async (positions: ReadonlyMap<string, string>) => {
      const position = BigInt(positions.get('0') ?? 0);
      const event = {
        partition: '0',
        position,
        publishedAt: new Date(),
        key: null,
        headers: [],
        value: Buffer.from('{}'),
      };
      return {
        events: [event],
        reached: new Map([['0', { next: String(position + 1n), readUntil: new Date(), lost: 0n }]]),
      };
    };
    const deps = { pool: site.pool(), lake, clock: site.clock, gatherMs: 0, onCommit };
    await consumeStream(deps, 'eventos', () => ({ read, close: async () => {} }), stop.signal);
  });

/** The rows of a query on the lake. */
export const query = async <Row>(site: Installation, sql: string): Promise<Row[]> => {
  const { stdout, error } = await site.attempt('sql', '--json', sql);
  expect(error, sql).toBeUndefined();
  const lines = stdout.trim();
  return lines.startsWith('[')
    ? JSON.parse(lines)
    : lines
        .split('\n')
        .filter(Boolean)
        .map((line) => JSON.parse(line));
};

/** Keys of all objects in the store. */
export const storedKeys = (site: Installation): Promise<string[]> =>
  withOpened(openConfiguredStore(parseConfig(site.env)), async ({ store }) =>
    (await Array.fromAsync(store.list(''), ({ key }) => key)).sort(),
  );

/**
 * Returns the keys of all objects, older versions and replicas that contain one of `texts`, including inside
 * Parquet files.
 */
export const objectsNaming = async (site: Installation, texts: readonly string[]): Promise<string[]> => {
  const objects = site.s3
    ? [...site.s3.versions].flatMap(([key, versions]) =>
        versions.flatMap(({ body }) => (body ? [{ key, body }] : [])),
      )
    : await site.withLake(({ store }) =>
        Array.fromAsync(store.list(''), async ({ key }) => ({
          key,
          body: await (await store.get(key)).bytes(),
        })),
      );
  const found: string[] = [];
  for (const { key, body } of objects) {
    const content = `${body.toString('latin1')}${await decoded(key, body)}`;
    if (texts.some((text) => content.includes(text))) found.push(key);
  }
  return found;
};

const decoded = async (key: string, body: Buffer): Promise<string> => {
  if (key.endsWith('.gz')) return gunzipSync(body).toString();
  if (key.endsWith('.avro')) return avroBlocks(body);
  if (!key.endsWith('.parquet')) return '';
  return JSON.stringify(await parquetReadObjects({ file: new Uint8Array(body).buffer, compressors }), plain);
};

const plain = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);

/** The inflated blocks of an Avro container. Each follows the file's sync marker and two variable-length numbers. */
const avroBlocks = (file: Buffer): string => {
  const marker = file.subarray(-16);
  let text = '';
  for (let at = file.indexOf(marker) + 16; at < file.length; ) {
    const end = file.indexOf(marker, at);
    for (let numbers = 0; numbers < 2; at++) if ((file[at] ?? 0) < 0x80) numbers++;
    text += inflateRawSync(file.subarray(at, end)).toString('latin1');
    at = end + 16;
  }
  return text;
};
