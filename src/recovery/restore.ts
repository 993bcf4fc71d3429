import { mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mapSettled } from '../platform/concurrency.ts';
import { ExpectedError } from '../platform/errors.ts';
import { makeHome } from '../platform/home-dir.ts';
import { makeDatabaseFolder } from '../platform/postgres/embedded-cluster.ts';
import { parseLsn } from '../platform/postgres/lsn.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { type BaseBackup, listBaseBackups, readHome } from './base-backup.ts';
import { fillEmptyFolder } from './empty-folder.ts';
import { type RestoredStore, restoreFiles, type StoreTarget } from './files/restore-files.ts';
import { writeHomeFiles } from './home-files.ts';
import {
  type BackupChain,
  branchLimit,
  findChain,
  findLastCommit,
  planRestore,
  type RestoreTarget,
  requireNoGap,
} from './restore-plan.ts';
import { writeRecoverySettings } from './server-settings.ts';
import { DamagedBackupError, unpackBackup } from './volumes.ts';
import { readSegment } from './wal/archive.ts';
import { checkSegmentHeader, DamagedWalError, openWalReader } from './wal/records.ts';
import { historyName, type Replay, type Segment, segmentName } from './wal/segments.ts';

export type RestoreRequest = RestoreTarget & {
  /** Accept the loss of what follows the first missing or damaged WAL segment, and of files that the backup lacks. */
  readonly incomplete?: boolean | undefined;
  /** Fail on a damaged base backup, instead of using the previous one. A drill must report the damage. */
  readonly noFallback?: boolean | undefined;
  /** Keep every API and worker from starting on the result until it has taken over from the original. */
  readonly marksAsCopy?: boolean | undefined;
  /** The object store, whose lost files come back if it is a folder. Default: only the database is restored. */
  readonly objectStore?: StoreTarget | undefined;
  readonly notice?: ((line: string) => void) | undefined;
};

/** The base backup that was used, and the timeline that is replayed on it. */
export type RestoredFiles = {
  readonly backup: BaseBackup;
  readonly timeline: number;
  /**
   * The time of the last commit in the fetched WAL or, if it has none, the time at which the base backup ended. A
   * point-in-time restore may stop before this time.
   */
  readonly walEndsAt: Date;
  readonly objectStore: RestoredStore | undefined;
};

/**
 * Creates a PostgreSQL data folder from a base backup and the WAL after it. At its first start the server replays the
 * WAL and begins a new timeline. It refuses to start unless replay reaches the requested time or the last stored record.
 * Never writes to the backup store.
 * @throws ExpectedError if the folder is not empty, there is no suitable backup, or the WAL is damaged
 */
export const restoreData = (request: RestoreRequest, folder: string): Promise<RestoredFiles> =>
  fillEmptyFolder(folder, (staging) => writeData(request, staging));

const writeData = async (request: RestoreRequest, data: string): Promise<RestoredFiles> => {
  const { at, incomplete, notice = () => {} } = request;
  const chain = await findChain(request);
  const { timeline } = chain;
  const { backup, ...replay } = await unpackNewestIntact(request, chain, data);

  notice(`fetching ${replay.segments.length} WAL segments`);
  const pgWal = join(data, 'pg_wal');
  await fetchSegments(request, chain, replay.segments, pgWal);
  for (const [id, { text }] of chain.wal.histories)
    await writeFile(join(pgWal, historyName(id)), text, { mode: 0o600 });
  const lsn = at || incomplete ? undefined : await findLastRecord(chain, replay, pgWal);
  await writeRecoverySettings(data, { timeline, at, lsn }, { marksAsCopy: request.marksAsCopy });

  const readFetched = (segment: Segment) => readFile(join(pgWal, segmentName(segment, backup.segmentBytes)));
  const walEndsAt = (await findLastCommit(chain, replay, readFetched)) ?? new Date(backup.finishedAt);

  const time = at && at < walEndsAt ? at : walEndsAt;
  const backups = await listBaseBackups(request.store, backup.system);
  const objectStore =
    request.objectStore &&
    (await restoreFiles(chain.archive, { ...request.objectStore, backups, time, incomplete, notice }));
  return { backup, timeline, walEndsAt, objectStore };
};

/** Extracts the newest suitable base backup that is not damaged, and returns it with the WAL to replay on it. */
const unpackNewestIntact = async (
  request: RestoreRequest,
  chain: BackupChain,
  data: string,
): Promise<Replay & { backup: BaseBackup }> => {
  const { store, at, incomplete, noFallback, notice = () => {} } = request;
  const plan = planRestore(chain, at);
  const { backup } = plan;
  if (!incomplete) requireNoGap(chain.archive, plan);

  notice(`restoring base backup ${backup.id} of ${backup.finishedAt}, timeline ${chain.timeline}`);
  try {
    await unpackBackup(store, backup, data);
    return plan;
  } catch (error) {
    const isOldest = backup === chain.backups[0];
    if (!(error instanceof DamagedBackupError) || noFallback || isOldest) throw error;

    const isCoveredByWal = (chain.wal.ends.get(backup.timeline)?.lsn ?? 0n) >= parseLsn(backup.endLsn);
    if (!isCoveredByWal && !incomplete)
      throw new ExpectedError(
        `${error.message}. The stored WAL ends before that backup, so the previous one restores an earlier time: pass --incomplete to accept the loss`,
        1,
        { cause: error },
      );
    notice(`${error.message}. Using the previous one; run \`lastro backup base\` after the restore`);
  }

  await rm(data, { recursive: true });
  await mkdir(data, { mode: 0o700 });
  return unpackNewestIntact(
    request,
    { ...chain, backups: chain.backups.filter((each) => each !== backup) },
    data,
  );
};

/**
 * Restores a backup's database and secrets into a `LASTRO_HOME` folder. `startEmbeddedPostgres` then starts
 * the database.
 * @throws ExpectedError as `restoreData` does, and if the folder already has a database
 */
export const restoreHome = async (request: RestoreRequest, home: string): Promise<RestoredFiles> => {
  const folder = join(home, 'postgres');
  if (await stat(folder).catch(() => undefined))
    throw new ExpectedError(
      `${folder} already exists, and a restore replaces nothing: move it away, or set LASTRO_HOME to another folder`,
    );
  await makeHome(home);
  return makeDatabaseFolder(home, async (aside) => {
    const restored = await restoreData(request, join(aside, 'data'));
    // Take the keys and secrets from the newest backup, whatever time is restored: it has every key that
    // signed anything in the object store.
    const newest = (await listBaseBackups(request.store, restored.backup.system)).at(-1);
    const files = await readHome(request.store, newest ?? restored.backup);
    if (files === undefined)
      throw new ExpectedError(
        `backup ${restored.backup.id} is of an external server (DATABASE_URL): restore its files with --into FOLDER`,
      );
    await writeHomeFiles(home, aside, files);
    return restored;
  });
};

const fetchSegments = async (
  request: RestoreRequest,
  { archive }: BackupChain,
  segments: readonly Segment[],
  pgWal: string,
): Promise<void> => {
  const pathOf = (segment: Segment): string => join(pgWal, segmentName(segment, archive.segmentBytes));
  const fetched = await mapSettled(segments, 4, async (segment) => {
    try {
      const bytes = await readSegment(archive, segment, request);
      checkSegmentHeader(archive, segment, bytes);
      await writeFile(pathOf(segment), bytes, { mode: 0o600 });
      return true;
    } catch (error) {
      if (request.incomplete && error instanceof DamagedWalError) return false;
      throw error;
    }
  });
  if (!fetched.includes(false)) return;
  const unusable = segments.slice(fetched.indexOf(false));
  request.notice?.(
    `giving up the last ${unusable.length} WAL segments, because the first of them is damaged`,
  );
  for (const segment of unusable) await rm(pathOf(segment), { force: true });
};

/** The start of the last complete record in the fetched segments; undefined if they hold none. */
const findLastRecord = async (
  chain: BackupChain,
  replay: Replay,
  pgWal: string,
): Promise<bigint | undefined> => {
  const { archive } = chain;
  // One WAL record can span several segment files, so reading starts one segment earlier each time until a
  // complete record is found.
  for (let first = replay.segments.length - 1; first >= 0; first--) {
    const reader = openWalReader(archive, branchLimit(chain, replay));
    for (const segment of replay.segments.slice(first))
      reader.read(segment, await readFile(join(pgWal, segmentName(segment, archive.segmentBytes))));
    const { lastRecord } = reader.end();
    if (lastRecord !== undefined) return lastRecord;
  }
  return undefined;
};

/** Returns the time of the last commit that a restored database replayed, or else the end of its base backup. */
export const lastCommitOf = async (restored: Db, { finishedAt }: BaseBackup): Promise<Date> => {
  const { rows } = await restored.query<{ last: Date | null }>(
    'SELECT pg_last_xact_replay_timestamp() AS last',
  );
  return rows[0]?.last ?? new Date(finishedAt);
};
