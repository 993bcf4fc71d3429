import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { portalLink, readSandboxSecret } from '../platform/sandbox.ts';

/** The record that a running `lastro up` writes to `<home>/up.json`. */
export type UpRecord = {
  readonly pid: number;
  /** The value of `processName()`, which tells this process from a later one with the same PID. */
  readonly process: string;
  readonly api: string;
  readonly sandbox: string | null;
  /** Whether people sign in at the sandbox, so that the portal's link carries its secret. */
  readonly signsInAtSandbox?: boolean;
  readonly startedAt: string;
};

/** Returns the portal link of a running `lastro up`. */
export const portalLinkOf = async (home: string, { api, signsInAtSandbox }: UpRecord): Promise<string> =>
  portalLink(api, signsInAtSandbox ? await readSandboxSecret(home) : undefined);

const recordFile = (home: string): string => join(home, 'up.json');

export const writeUpRecord = (home: string, record: UpRecord): Promise<void> =>
  writeFile(recordFile(home), `${JSON.stringify(record)}\n`);

export const removeUpRecord = (home: string): Promise<void> => rm(recordFile(home), { force: true });

/**
 * Reads `up.json` in LASTRO_HOME, or returns undefined. The file may be stale, because a killed process does
 * not remove it.
 */
export const readUpRecord = async (home: string): Promise<UpRecord | undefined> => {
  const text = await readFile(recordFile(home), 'utf8').catch(() => undefined);
  try {
    return text === undefined ? undefined : (JSON.parse(text) as UpRecord);
  } catch {
    return undefined;
  }
};

const upKey = 5_278_000_004;

/**
 * Ensures that only one `lastro up` runs per LASTRO_HOME, using an advisory lock in its embedded database. A
 * killed process loses the lock with its session, so there is no stale lock file. The lock is reacquired
 * after a database restart. Returns a release function, or undefined if another process holds the lock.
 */
export const lockHome = async (url: string): Promise<(() => Promise<void>) | undefined> => {
  let released = false;
  let client = await tryLock(url);
  if (!client) return undefined;
  const watch = (held: pg.Client): void => {
    held.once('end', () => {
      if (!released) void again();
    });
  };
  const again = async (): Promise<void> => {
    while (!released) {
      await sleep(1_000, undefined, { ref: false });
      client = await tryLock(url).catch(() => undefined);
      if (client) {
        if (released) await client.end();
        else watch(client);
        return;
      }
    }
  };
  watch(client);
  return async () => {
    released = true;
    await client?.end().catch(() => {});
  };
};

const tryLock = async (url: string): Promise<pg.Client | undefined> => {
  const client = new pg.Client({ connectionString: url, application_name: 'lastro up', keepAlive: true });
  client.on('error', () => {});
  await client.connect();
  const { rows } = await client.query<{ mine: boolean }>('SELECT pg_try_advisory_lock($1) AS mine', [upKey]);
  if (rows[0]?.mine) return client;
  await client.end();
  return undefined;
};
