import { ExpectedError } from '../platform/errors.ts';
import { type BaseBackup, listBaseBackups } from './base-backup.ts';
import { coveredPart, type Period, readCoverage } from './files/coverage.ts';
import { verifyFiles } from './files/verify-files.ts';
import {
  type BackupChain,
  branchLimit,
  findChain,
  type RestoreTarget,
  segmentsAfter,
} from './restore-plan.ts';
import type { ServerIdentity } from './server.ts';
import { DamagedBackupError, readVolumes } from './volumes.ts';
import { readSegment } from './wal/archive.ts';
import { DamagedWalError, openWalReader } from './wal/records.ts';
import { segmentName } from './wal/segments.ts';
import { isDefaultTimeline, listTimelines, type Timeline } from './wal/timelines.ts';

/** What `lastro backup verify --json` prints. */
export type BackupVerdict = {
  /** True if the database can be restored to the end of the stored WAL, and nothing stored is damaged. */
  readonly intact: boolean;
  /** True if a backup file is known to be damaged or incomplete. Store errors and gaps in the WAL do not set it. */
  readonly damaged: boolean;
  readonly system: string;
  readonly timeline: number;
  /** True if a restore would not choose this timeline by default, so the operator must pass `--timeline`. */
  readonly needsTimeline: boolean;
  readonly timelines: readonly Timeline[];
  readonly backups: number;
  readonly segments: number;
  /** The files of a folder store. Null if the backups have no copy of one. */
  readonly files: number | null;
  /** The periods to which the database can be restored, oldest first. There are several if the WAL has gaps. */
  readonly restorable: readonly Period[];
  readonly problems: readonly string[];
  /** The ids of the base backups that cannot be read, or after which WAL is missing. */
  readonly broken: readonly string[];
};

/**
 * Reads every base backup and WAL record of a timeline, and every copied file, without a server and without writing anything.
 * @throws ExpectedError if there is no backup, or the database or the timeline is ambiguous
 */
export const verifyBackups = async (
  target: Omit<RestoreTarget, 'at'> & {
    readonly running?: ServerIdentity | undefined;
    /** Whether the installation is known to have a folder store that the backups must have a copy of. */
    readonly needsFiles?: boolean;
  },
  signal?: AbortSignal,
): Promise<BackupVerdict> => {
  const chain = await findChain(target, target.running);
  const problems: string[] = [];
  const broken: string[] = [];
  const restorable: Period[] = [];
  let damaged = false;
  let [segments, coveredTo] = [0, -1n];
  for (const backup of chain.backups) {
    const damage = await problemOf(() => readVolumes(target.store, backup, () => signal?.throwIfAborted()));
    signal?.throwIfAborted();
    if (damage !== undefined) problems.push(damage.message);
    damaged ||= damage instanceof DamagedBackupError;
    const replay = segmentsAfter(chain, backup);
    if (damage !== undefined || replay.missing) broken.push(backup.id);

    const first = replay.segments[0]?.number;
    // Skip a damaged backup, and a backup whose WAL was already verified with an earlier backup.
    if (damage !== undefined || (first !== undefined && first <= coveredTo)) continue;
    const read = await readWalAfter(chain, backup, signal);
    segments += read.segments;
    damaged ||= read.isDamaged;
    coveredTo = read.last ?? coveredTo;
    if (read.problem !== undefined) problems.push(read.problem);
    const from = new Date(backup.finishedAt);
    restorable.push({ from, to: read.lastCommit && read.lastCommit > from ? read.lastCommit : from });
  }

  const copy = await verifyCopy(chain, restorable, target.needsFiles ?? false, signal);
  problems.push(...copy.problems);
  damaged ||= copy.isDamaged;
  return {
    intact: problems.length === 0,
    damaged,
    system: chain.archive.system,
    timeline: chain.timeline,
    needsTimeline: !isDefaultTimeline(chain.wal, chain.timeline),
    timelines: listTimelines(chain.wal),
    backups: chain.backups.length,
    segments,
    files: copy.files,
    restorable: copy.restorable,
    problems: [...new Set(problems)],
    broken,
  };
};

/** Verifies the copy of a folder store, and narrows the database's restorable periods to those that it covers. */
const verifyCopy = async (
  { archive, backups }: BackupChain,
  periods: readonly Period[],
  needsFiles: boolean,
  signal: AbortSignal | undefined,
) => {
  const coverage = await readCoverage(archive, await listBaseBackups(archive.store, archive.system));
  const newest = backups.at(-1);
  const restorable = periods.flatMap((period) => coveredPart(period, backups, coverage));
  const remedy = "run `lastro backup base` where the object store's folder is";

  if (!coverage || !newest) {
    const isMissing = needsFiles || newest?.files === null;
    const problems = isMissing ? [`the backups have no copy of the object store: ${remedy}`] : [];
    return { files: null, restorable, problems, isDamaged: false };
  }

  const verdict = await verifyFiles(archive, { newest, coverage }, signal);
  const end = Math.max(Date.parse(newest.finishedAt), ...periods.map(({ to }) => +to));
  const isBehind = +coverage.until < end && (needsFiles || newest.files !== undefined);
  const behind = `the object store's files are copied only until ${coverage.until.toISOString()}: ${remedy}`;
  return { ...verdict, restorable, problems: [...verdict.problems, ...(isBehind ? [behind] : [])] };
};

/** Reads the WAL that follows a base backup, up to its end or the first `problem`. */
export const readWalAfter = async (
  chain: BackupChain,
  backup: BaseBackup,
  signal: AbortSignal | undefined,
) => {
  const { archive } = chain;
  const replay = segmentsAfter(chain, backup);
  const reader = openWalReader(archive, branchLimit(chain, replay));
  let segments = 0;
  const damage = await problemOf(async () => {
    for (const segment of replay.segments) {
      signal?.throwIfAborted();
      reader.read(segment, await readSegment(archive, segment));
      segments++;
    }
  });
  const gap = replay.missing && `WAL segment ${segmentName(replay.missing, archive.segmentBytes)} is missing`;
  const last = replay.segments[segments - 1]?.number;
  return {
    segments,
    last,
    lastCommit: reader.end().lastCommit,
    problem: damage?.message ?? gap,
    isDamaged: damage instanceof DamagedWalError,
  };
};

const problemOf = async (check: () => Promise<void>): Promise<ExpectedError | undefined> => {
  try {
    await check();
    return undefined;
  } catch (error) {
    if (error instanceof ExpectedError) return error;
    throw error;
  }
};
