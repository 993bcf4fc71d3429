// How the writers of a folder store and its backup work together, through a hidden folder that the first backup creates:
//
//   removed/HOUR   the keys that Lastro deleted, so that the backup can tell a deletion from a loss
//   lease          until when `lastro backup` promises to answer requests
//   requests/ID    a writer that waits; the service deletes the file once it has copied everything written before it

import { hash, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf, ignoreMissing } from '../../shared/errors.ts';
import { temporaryPrefix } from './keys.ts';
import type { OpenedStore, Store } from './store.ts';

/** How long writers wait for a backup service that has stopped making progress. */
export const leaseMs = 10_000;

const pollMs = 5;

const linkPath = (root: string, ...names: string[]): string =>
  join(root, `${temporaryPrefix}backup`, ...names);

export const requestsFolder = (root: string): string => linkPath(root, 'requests');

/** Makes the store's writers log their deletions from now on. It fails if the store's folder is missing. */
export const createLink = async (root: string): Promise<void> => {
  for (const folder of [linkPath(root), linkPath(root, 'removed'), requestsFolder(root)]) {
    await mkdir(folder).catch((error: unknown) => {
      if (codeOf(error) !== 'EEXIST') {
        throw error;
      }
    });
  }
};

export const hasLink = (root: string): boolean => existsSync(linkPath(root, 'removed'));

const hourOf = (time: number): string => new Date(time).toISOString().slice(0, 13);

/** Keys are logged as hashes, because a partition's value may be personal data. */
const digestOf = (key: string): string => hash('sha256', key, 'base64url').slice(0, 22);

const logRemoval = (root: string, key: string): Promise<void> =>
  appendFile(linkPath(root, 'removed', hourOf(Date.now())), `${digestOf(key)}\n`).catch(ignoreMissing);

const listLogs = async (root: string): Promise<string[]> =>
  (await readdir(linkPath(root, 'removed')).catch(ignoreMissing)) ?? [];

/** Returns a test of whether Lastro has deleted a key since about the time `since`. */
export const readRemovals = async (root: string, since: number): Promise<(key: string) => boolean> => {
  const first = hourOf(Math.max(0, since - 3_600_000));

  const digests = new Set<string>();
  for (const hour of (await listLogs(root)).filter((name) => name >= first)) {
    const text = await readFile(linkPath(root, 'removed', hour), 'latin1').catch(ignoreMissing);
    for (const digest of text?.split('\n') ?? []) {
      digests.add(digest);
    }
  }
  return (key) => digests.has(digestOf(key));
};

export const forgetRemovals = async (root: string, before: number): Promise<void> => {
  for (const hour of (await listLogs(root)).filter((name) => name < hourOf(before))) {
    await rm(linkPath(root, 'removed', hour), { force: true });
  }
};

export const writeLease = async (root: string, until: number): Promise<void> => {
  const next = linkPath(root, `lease-${process.pid}`);
  await writeFile(next, String(until));
  await rename(next, linkPath(root, 'lease'));
};

/** Writes an expired lease unless there is one, to show that the service has yet to copy the files. */
export const announceService = async (root: string): Promise<void> => {
  if ((await readLease(root)) === undefined) {
    await writeLease(root, 0);
  }
};

export const removeLease = (root: string): Promise<void> => rm(linkPath(root, 'lease'), { force: true });

const readLease = async (root: string): Promise<number | undefined> => {
  const text = await readFile(linkPath(root, 'lease'), 'latin1').catch(ignoreMissing);
  return text === undefined ? undefined : Number(text);
};

const untilCopied = async (root: string): Promise<boolean> => {
  let lease = await readLease(root);
  if (lease === undefined || !(lease > Date.now())) {
    return lease === undefined;
  }

  const request = join(requestsFolder(root), randomUUID());
  await writeFile(request, '');

  // The service's clock may be ahead, so its lease also ends if it is not renewed.
  let renewedAt = performance.now();
  while (lease !== undefined && lease > Date.now() && performance.now() - renewedAt < leaseMs) {
    await sleep(pollMs);
    if (!existsSync(request)) {
      return true;
    }

    const current = await readLease(root);
    renewedAt = current === lease ? renewedAt : performance.now();
    lease = current;
  }
  await rm(request, { force: true });
  return false;
};

/** Whether a key names a data file or manifest. It never changes, and counts only once a later metadata file lists it. */
export const isTableFile = (key: string): boolean =>
  key.startsWith('warehouse/') && (key.endsWith('.parquet') || key.endsWith('.avro'));

/**
 * Connects the folder store at `root` to its backup. While `lastro backup` runs, a write returns only once it is copied, so
 * no commit of the database refers to a file that the backup lacks. `close` waits likewise for the deletions.
 */
export const linkedToBackup = (store: Store, root: string): Pick<OpenedStore, 'store' | 'close'> => {
  const untilBackedUp = (): Promise<boolean> => untilCopied(root).catch(() => false);
  let hasRemoved = false;

  return {
    store: {
      ...store,
      untilBackedUp,
      put: async (key, body, options) => {
        const stored = await store.put(key, body, options);
        if (!isTableFile(key)) {
          await untilBackedUp();
        }
        return stored;
      },
      remove: async (key) => {
        hasRemoved = true;
        // A full disk must not prevent the deletion that frees it.
        await logRemoval(root, key).catch(() => {});
        await store.remove(key);
      },
    },
    close: async () => {
      if (hasRemoved) {
        await untilBackedUp();
      }
    },
  };
};
