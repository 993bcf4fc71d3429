import { parseLsn } from '../../platform/postgres/lsn.ts';
import { type BackupChain, findLastCommit, unbrokenSegmentsAfter } from '../restore-plan.ts';
import { readSegment } from '../wal/archive.ts';
import { segmentOf } from '../wal/segments.ts';

/** A period that cannot be restored: from the last commit before missing WAL, to the base backup after it. */
export type Gap = { readonly from: string; readonly to: string };

export type GapSearch = {
  /** The start of the recovery window. */
  readonly since: Date;
  /** Remembers where each gap starts, which takes a download to find out. */
  readonly starts: Map<string, string>;
};

/** Finds the gaps in the recovery window, oldest first. One that no base backup has ended yet is left out. */
export const findGaps = async (chain: BackupChain, { since, starts }: GapSearch): Promise<Gap[]> => {
  const { archive, wal } = chain;

  // A base backup that was taken while nothing streamed restores only its own instant. It starts and ends no gap.
  const streamed = chain.backups
    .map((backup) => ({
      backup,
      lastSegment: segmentOf(parseLsn(backup.endLsn) - 1n, archive.segmentBytes),
      replay: unbrokenSegmentsAfter(chain, backup),
    }))
    .filter(({ lastSegment, replay }) => {
      const isLastStored = wal.segments.some(({ number }) => number === lastSegment);
      return isLastStored || replay.segments.length > 0 || !replay.missing;
    });

  const gaps: Gap[] = [];
  for (const [index, { backup, replay }] of streamed.entries()) {
    const next = streamed[index + 1];
    if (!next || !replay.missing || replay.missing.number > next.lastSegment) continue;

    const to = next.backup.finishedAt;
    if (new Date(to) <= since) continue;

    const key = `${backup.id} ${replay.missing.number}`;
    let from = starts.get(key);
    if (from === undefined) {
      const lastCommit = await findLastCommit(chain, replay, (segment) => readSegment(archive, segment));
      from = lastCommit?.toISOString() ?? backup.finishedAt;
      starts.set(key, from);
    }
    gaps.push({ from, to });
  }
  return gaps;
};
