import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import { formatLsn, parseLsn } from '../../platform/postgres/lsn.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { ObjectExistsError, readText } from '../../platform/store/store.ts';
import { historyKey, listWal, type StoredHistory, type StoredWal, type WalArchive } from './archive.ts';

/**
 * How long a timeline must receive no WAL before it counts as no longer written. A running installation
 * writes WAL at least every 15 seconds, even without orders, because it records its metrics.
 */
export const defaultQuietMs = 20_000;

/**
 * This server must not write its WAL to this backup store, because another server of the same database does.
 */
export class TimelineConflictError extends ExpectedError {
  constructor(problem: string) {
    super(
      `${problem}. Only one of the two may continue: stop the other, or give this one its own BACKUP_STORE`,
      1,
    );
    this.name = 'TimelineConflictError';
  }
}

export type Watch = { readonly quietMs?: number | undefined; readonly signal?: AbortSignal | undefined };

/**
 * Finds a timeline other than `own` that a server is still writing. If the last write is recent, it waits until more WAL
 * arrives or the timeline has been quiet for `quietMs`.
 */
export const findActiveTimeline = async (
  archive: WalArchive,
  own: number | undefined,
  { quietMs = defaultQuietMs, signal }: Watch = {},
): Promise<number | undefined> => {
  const others = async () => [...(await listWal(archive)).ends].filter(([timeline]) => timeline !== own);
  const before = new Map(await others());
  const lastWrite = Math.max(0, ...[...before.values()].map(({ writtenAt }) => writtenAt.getTime()));
  // Cap the last write time at the present, because the object store's clock may be ahead of this machine's.
  for (const until = Math.min(lastWrite, Date.now()) + quietMs; Date.now() < until; ) {
    await sleep(Math.min(1_000, until - Date.now() + 1), undefined, { signal });
    const grown = (await others()).find(([timeline, { lsn }]) => lsn > (before.get(timeline)?.lsn ?? 0n));
    if (grown) return grown[0];
  }
  return undefined;
};

/**
 * Stores a new timeline's history file, so that later restores follow that timeline. The file also records
 * when the timeline started and where the other timelines ended, in comments that PostgreSQL ignores.
 * @throws TimelineConflictError if another server has claimed the timeline, or is still writing another
 * timeline
 */
export const claimTimeline = async (
  archive: WalArchive,
  timeline: number,
  { history, began, ...watch }: { readonly history: string; readonly began: Date } & Watch,
): Promise<void> => {
  const { store } = archive;
  const key = historyKey(archive, timeline);
  const claim = `${history.trimEnd()}\n# ${began.toISOString()}\n`;
  if (!(await listWal(archive)).histories.has(timeline)) {
    const active = await findActiveTimeline(archive, timeline, watch);
    if (active !== undefined)
      throw new TimelineConflictError(
        `this database is a restored copy, and the original is still writing timeline ${active} in ${store.url}`,
      );
    const ends = [...(await listWal(archive)).ends].map(
      ([id, { lsn }]) => `# stored ${id} ${formatLsn(lsn)}\n`,
    );
    await store.put(key, `${claim}${ends.join('')}`, { ifNoneMatch: true }).catch((error: unknown) => {
      if (!(error instanceof ObjectExistsError)) throw error;
    });
  }
  if (!(await readText(store, key)).startsWith(claim))
    throw new TimelineConflictError(
      `timeline ${timeline} in ${store.url} belongs to another server that was restored from the same backup`,
    );
};

/**
 * Returns when Lastro first ran on a timeline, which distinguishes two servers restored from the same backup.
 */
const firstStartOn = async (db: Pick<Db, 'query'>, system: string, timeline: number): Promise<Date> => {
  const { rows } = await db.query<{ inicio: Date }>(
    'SELECT inicio FROM epocas WHERE servidor = $1 ORDER BY epoca LIMIT 1',
    [`${system}/${timeline}`],
  );
  if (rows[0]) return rows[0].inicio;
  throw new Error('waiting for the first start of Lastro on the restored database');
};

/**
 * Claims the timeline of a restored or promoted server, and returns its history. Whoever stores that server's WAL or
 * files must call it first.
 * @throws TimelineConflictError
 */
export const claimServerTimeline = async (
  { db, replication }: { readonly db: Pick<Db, 'query'>; readonly replication: pg.Client },
  archive: WalArchive,
  timeline: number,
  watch: Watch,
): Promise<string> => {
  if (timeline === 1) return '';

  const { rows } = await replication.query<{ content: string }>(`TIMELINE_HISTORY ${timeline}`);
  const history = String(rows[0]?.content);
  const began = await firstStartOn(db, archive.system, timeline);
  await claimTimeline(archive, timeline, { history, began, ...watch });
  return history;
};

/**
 * Returns when a timeline began, from the last `# <time>` comment in its history file. Earlier such comments belong to
 * its ancestors, because PostgreSQL copies the parent timeline's file.
 */
const beganAt = ({ text }: StoredHistory): Date =>
  new Date([...text.matchAll(/^# (\S+)$/gm)].at(-1)?.[1] ?? Number.NaN);

/** The stored WAL and base backups of a database. A timeline may have only one of the two. */
export type Stored = StoredWal & {
  /** Oldest first. */
  readonly backups: readonly { readonly timeline: number; readonly startedAt: string }[];
};

const startOf = ({ histories, backups }: Stored, timeline: number): Date | null => {
  const history = histories.get(timeline);
  if (history) return beganAt(history);

  const first = backups.find((backup) => backup.timeline === timeline);
  return first && timeline > 1 ? new Date(first.startedAt) : null;
};

/** Older timelines that were still written after this one had started. */
const rivalsOf = (stored: Stored, timeline: number): number[] => {
  const began = startOf(stored, timeline);
  const backedUp = stored.backups
    .filter((backup) => began && backup.timeline < timeline && new Date(backup.startedAt) > began)
    .map((backup) => backup.timeline);
  return [...new Set([...streamedRivalsOf(stored, timeline), ...backedUp])];
};

const streamedRivalsOf = ({ histories, ends }: StoredWal, timeline: number): number[] => {
  const history = histories.get(timeline);
  if (!history) return [];
  const lines = history.text.matchAll(/^# stored (\d+) (\S+)$/gm);
  const recorded = new Map(lines.map(([, id, lsn = '']) => [Number(id), parseLsn(lsn)]));
  return [...ends].flatMap(([id, { lsn, writtenAt }]) => {
    const endThen = recorded.get(id);
    // Timeline history files written by Lastro 0.2.0 do not record where the other timelines ended, so
    // compare write times instead.
    const isLater = endThen === undefined ? writtenAt > history.writtenAt : lsn > endThen;
    return id < timeline && isLater ? [id] : [];
  });
};

/** A timeline in the backup store. `startedAt` is null for the first one. */
export type Timeline = {
  readonly timeline: number;
  readonly startedAt: Date | null;
  readonly lastWrittenAt: Date | null;
};

/** The stored timelines, oldest first. */
export const listTimelines = (stored: Stored): Timeline[] => {
  const { histories, ends, backups } = stored;
  return [...new Set([1, ...histories.keys(), ...ends.keys(), ...backups.map(({ timeline }) => timeline)])]
    .sort((one, next) => one - next)
    .map((timeline) => ({
      timeline,
      startedAt: startOf(stored, timeline),
      lastWrittenAt: ends.get(timeline)?.writtenAt ?? null,
    }));
};

/** Formats a timeline as one line of output. */
export const timelineText = ({ timeline, startedAt, lastWrittenAt }: Timeline): string => {
  const started = startedAt ? `started ${startedAt.toISOString()}, ` : '';
  const written = lastWrittenAt ? `last written ${lastWrittenAt.toISOString()}` : 'no streamed WAL';
  return `timeline ${timeline}: ${started}${written}`;
};

/** Whether a restore to the latest state chooses this timeline when `--timeline` is not given. */
export const isDefaultTimeline = (wal: Stored, timeline: number): boolean =>
  listTimelines(wal).at(-1)?.timeline === timeline && rivalsOf(wal, timeline).length === 0;

/**
 * The timeline to restore: the requested one, or the newest that had started at the time `at`.
 * @throws ExpectedError if the requested one is not stored, or two were written at the same time
 */
export const chooseTimeline = (
  wal: Stored,
  { at, timeline: requested }: { readonly at?: Date | undefined; readonly timeline?: number | undefined },
): number => {
  const all = listTimelines(wal);
  const listing = all.map((each) => `\n  ${timelineText(each)}`).join('');
  if (requested !== undefined) {
    if (all.some(({ timeline }) => timeline === requested)) return requested;
    throw new ExpectedError(`the backup store has no timeline ${requested}. It has:${listing}`);
  }
  const chosen = all.findLast(({ startedAt }) => !at || !startedAt || startedAt <= at)?.timeline ?? 1;
  const rivals = rivalsOf(wal, chosen);
  if (rivals.length === 0) return chosen;
  throw new ExpectedError(
    `timeline ${rivals.join(', ')} was still written after timeline ${chosen} had started, so one of them is probably a ` +
      `test restore. Choose the real one with --timeline:${listing}`,
    1,
  );
};
