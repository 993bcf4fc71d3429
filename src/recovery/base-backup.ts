import { addAbortSignal, Readable } from 'node:stream';
import { createZstdCompress } from 'node:zlib';
import type { Pool } from 'pg';
import { z } from 'zod';
import { ExpectedError } from '../platform/errors.ts';
import { parseLsn } from '../platform/postgres/lsn.ts';
import { type Wire, withReplication } from '../platform/postgres/replication-protocol.ts';
import { ObjectNotFoundError, readText, type Store } from '../platform/store/store.ts';
import { minIdAt, newId } from '../shared/ids.ts';
import { identifyServer } from './server.ts';
import { compression } from './wal/archive.ts';
import { closeWhenIdle } from './wal/idle-timeout.ts';
import { type Branch, segmentSizeOf } from './wal/segments.ts';
import { claimServerTimeline } from './wal/timelines.ts';

/**
 * Uncompressed size of one backup volume. S3 limits the size of objects, and a failed volume can be resent by
 * itself.
 */
const volumeBytes = 1024 ** 3;
/** Maximum number of buffered server messages, about 32 KiB each. */
const maxWaiting = 1_000;
/** The server is silent during the checkpoint that starts a backup. */
const idleTimeoutMs = 15 * 60_000;

const describedBackup = z.object({
  id: z.string(),
  system: z.string(),
  timeline: z.int(),
  /** The server's major version. Only that version can start on the backup's files. */
  version: z.string(),
  /** The WAL position from which replay must start. */
  startLsn: z.string(),
  /** The WAL position at which the files become consistent. */
  endLsn: z.string(),
  segmentBytes: z.int(),
  startedAt: z.iso.datetime(),
  /** End of the backup by the server's clock, and the earliest time that it can restore. */
  finishedAt: z.iso.datetime(),
  volumes: z.int(),
  /** Uncompressed size of the server's files. */
  bytes: z.int(),
  /** The copy of a folder store that goes with it. Null if that folder was missing; absent if none was needed. */
  files: z
    .object({
      /** The record of the files' index that the copy reached. */
      record: z.int(),
      /** The start of the recovery window. The files of earlier times may have expired. */
      keptFrom: z.iso.datetime(),
      /** The store's URL, and then its former ones. */
      addresses: z.array(z.string()),
      /** The location of each lake table's metadata file. */
      tables: z.record(z.string(), z.string()),
    })
    .nullish(),
});

/** A copy of a server's files, onto which WAL is replayed. */
export type BaseBackup = z.output<typeof describedBackup>;

const baseFolder = 'backup/base/';
export const baseFolderOf = (system: string): string => `${baseFolder}${system}/`;
const folderOf = ({ system, id }: Pick<BaseBackup, 'system' | 'id'>): string =>
  `${baseFolderOf(system)}${id}/`;
export const volumeKey = (backup: Pick<BaseBackup, 'system' | 'id'>, volume: number): string =>
  `${folderOf(backup)}${String(volume).padStart(5, '0')}.tar.zst`;
const descriptionKey = (backup: Pick<BaseBackup, 'system' | 'id'>): string =>
  `${folderOf(backup)}backup.json`;

const homeKey = (backup: Pick<BaseBackup, 'system' | 'id'>): string => `${folderOf(backup)}home.json`;

/**
 * Reads the keys, secrets and database password from `LASTRO_HOME` that were stored with a backup (see
 * `home-files.ts`). Only backups of an embedded database have them.
 */
export const readHome = async (store: Store, backup: BaseBackup): Promise<string | undefined> => {
  try {
    return await readText(store, homeKey(backup));
  } catch (error) {
    if (error instanceof ObjectNotFoundError) return undefined;
    throw error;
  }
};

/**
 * Replaces the `LASTRO_HOME` files (keys, secrets, database password) stored with a backup by the current
 * ones.
 */
export const updateHome = async (store: Store, backup: BaseBackup, homeFiles: string): Promise<void> => {
  if ((await readHome(store, backup)) !== homeFiles) await store.put(homeKey(backup), homeFiles);
};

const readDescription = async (store: Store, key: string): Promise<BaseBackup> => {
  const text = await readText(store, key);
  try {
    return describedBackup.parse(JSON.parse(text));
  } catch (cause) {
    throw new ExpectedError(
      `${key} in ${store.url} is damaged. Recover it from a replica of the store, or delete it to give up that backup`,
      1,
      { cause },
    );
  }
};

/** Every complete backup in the store, or those of one database, oldest first. */
export const listBaseBackups = async (store: Store, system?: string): Promise<BaseBackup[]> => {
  const backups: BaseBackup[] = [];
  for await (const { key } of store.list(system === undefined ? baseFolder : baseFolderOf(system)))
    if (key.endsWith('/backup.json')) backups.push(await readDescription(store, key));
  return backups.sort((one, next) => (one.finishedAt < next.finishedAt ? -1 : 1));
};

/**
 * Whether WAL replay can get from a backup to a timeline: the backup was taken on that timeline, or on an
 * ancestor of it before the branch point.
 */
export const leadsTo = (backup: BaseBackup, timeline: number, history: readonly Branch[]): boolean => {
  if (backup.timeline === timeline) return true;
  const branch = history.find(({ parent }) => parent === backup.timeline);
  return branch !== undefined && parseLsn(backup.endLsn) <= branch.at;
};

/** Whether all volumes of a backup (the chunks of its tar archive) are in the backup store. */
export const hasAllVolumes = async (store: Store, backup: BaseBackup): Promise<boolean> => {
  const keys = new Set(await Array.fromAsync(store.list(folderOf(backup)), ({ key }) => key));
  return Array.from({ length: backup.volumes }, (_, volume) => volumeKey(backup, volume)).every((key) =>
    keys.has(key),
  );
};

/** Removes a backup. Its `backup.json` is deleted first, so that a partly removed backup is never listed. */
export const removeBaseBackup = async (store: Store, backup: BaseBackup): Promise<void> => {
  await store.remove(descriptionKey(backup));
  for await (const { key } of store.list(folderOf(backup))) await store.remove(key);
};

/** Removes the remains of incomplete backups that began before `before`, whose process was killed. */
export const removeIncomplete = async (
  store: Store,
  { system, complete, before }: { system: string; complete: readonly BaseBackup[]; before: Date },
): Promise<void> => {
  const known = new Set(complete.map(({ id }) => id));
  for await (const { key } of store.list(baseFolderOf(system))) {
    const id = key.split('/').at(-2) ?? '';
    if (!known.has(id) && id < minIdAt('bkp', before)) await store.remove(key);
  }
};

type TakeBackup = {
  readonly url: string;
  readonly db: Pick<Pool, 'query'>;
  readonly store: Store;
};

/**
 * Copies a running server's files to the backup store, with the WAL that makes them consistent. The backup
 * counts only after `completeBaseBackup`.
 * @throws ExpectedError for a server with tablespaces
 */
export const takeBaseBackup = async (
  { url, store, db }: TakeBackup,
  { signal, progress }: { signal: AbortSignal; progress: (bytes: number) => void },
): Promise<BaseBackup> => {
  const started = await identifyServer(db);
  const connection = { name: 'lastro base backup', onError: () => {} };
  return withReplication(url, connection, async (client, wire) => {
    using _ = closeWhenIdle(client, wire, idleTimeoutMs);
    const { rows } = await client.query<{ systemid: string; timeline: string }>('IDENTIFY_SYSTEM');
    const of = { system: rows[0]?.systemid ?? '', id: newId('bkp', started.now) };
    const archive = { store, system: of.system, segmentBytes: await segmentSizeOf(db) };
    await claimServerTimeline({ db, replication: client }, archive, Number(rows[0]?.timeline), { signal });

    const files = filesOf(wire);
    // For several result sets the driver returns an array, which its types omit.
    const copying = client.query(
      "BASE_BACKUP (LABEL 'lastro', CHECKPOINT 'fast', WAL, MANIFEST 'no')",
    ) as unknown as Promise<{ rows: { recptr?: string; tli?: number }[] }[]>;
    copying.then(
      () => files.push(null),
      (error: Error) => files.destroy(error),
    );
    let volumes = 0;
    let bytes = 0;
    const chunks = (async function* (): AsyncGenerator<Buffer, undefined> {
      for await (const chunk of addAbortSignal(signal, files) as AsyncIterable<Buffer>) {
        bytes += chunk.length;
        yield chunk;
      }
    })();
    for (let next = await chunks.next(); !next.done; next = await chunks.next()) {
      await store.put(
        volumeKey(of, volumes++),
        Readable.from(volumeOf(next.value, chunks)).compose(createZstdCompress(compression)),
      );
      progress(bytes);
    }
    const positions = (await copying).flatMap((result) => result.rows).filter(({ recptr }) => recptr);
    const [first, last] = [positions[0], positions.at(-1)];
    if (!first?.recptr || !last?.recptr)
      throw new Error("the server did not report the backup's start and end positions");
    return {
      ...of,
      timeline: Number(first.tli),
      version: started.version,
      startLsn: first.recptr,
      endLsn: last.recptr,
      segmentBytes: archive.segmentBytes,
      startedAt: started.now.toISOString(),
      finishedAt: (await identifyServer(db)).now.toISOString(),
      volumes,
      bytes,
    };
  });
};

/**
 * Writes `backup.json`, which marks a backup as complete.
 * @param homeFiles the keys, secrets and database password of an embedded database; see `home-files.ts`
 */
export const completeBaseBackup = async (
  store: Store,
  backup: BaseBackup,
  homeFiles: string | undefined,
): Promise<void> => {
  if (homeFiles !== undefined) await store.put(homeKey(backup), homeFiles);
  await store.put(descriptionKey(backup), `${JSON.stringify(backup, null, 2)}\n`);
};

/**
 * Streams the tar archive that the server sends. Each message starts with a type byte: `n` for a new archive,
 * `d` for data.
 */
const filesOf = (wire: Wire): Readable => {
  const files = new Readable({
    objectMode: true,
    highWaterMark: maxWaiting,
    read: () => void wire.stream.resume(),
  });
  // Code that reads the stream still gets the error. This listener prevents a crash if the connection ends
  // while nothing is reading.
  files.on('error', () => {});
  let archives = 0;
  wire.on('copyData', ({ chunk }) => {
    if (chunk[0] === 0x64 && !files.push(Buffer.from(chunk.subarray(1)))) wire.stream.pause();
    if (chunk[0] === 0x6e && ++archives > 1)
      files.destroy(
        new ExpectedError(
          'the server has tablespaces, which are not backed up: move their tables to pg_default, or use pgBackRest',
          1,
        ),
      );
  });
  return files;
};

/** Yields the next volume of the archive, about `volumeBytes` long. */
async function* volumeOf(first: Buffer, files: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  for (let bytes = first.length; bytes < volumeBytes; ) {
    const { value, done } = await files.next();
    if (done) return;
    bytes += value.length;
    yield value;
  }
}
