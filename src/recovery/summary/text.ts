import { plainCount } from '../../shared/wording/counted.ts';
import type { BackupSummary } from './summary.ts';

/** Formats a time with its age, such as `2026-12-18T01:30:00.000Z (13 hours ago)`. */
const withAge = (at: string, now: string): string => {
  const minutes = Math.max(0, Math.floor((Date.parse(now) - Date.parse(at)) / 60_000));
  const hours = Math.floor(minutes / 60);

  if (hours >= 48) return `${at} (${plainCount(Math.floor(hours / 24), 'day')} ago)`;
  return `${at} (${hours >= 2 ? plainCount(hours, 'hour') : plainCount(minutes, 'minute')} ago)`;
};

/** Describes the newest base backup, the restorable period and the gaps, one line each. */
export const backupLines = ({
  problem,
  newestBackup,
  restorable,
  gaps,
  checkedAt,
}: BackupSummary): string[] => {
  if (problem !== null) return [`cannot be read: ${problem}`];
  if (!newestBackup) return ['no backup of this database'];

  const period = restorable ? [`restorable from ${restorable.from} to ${restorable.to}`] : [];
  const lost = gaps.map(({ from, to }) => `NOT restorable from ${from} to ${to}`);
  return [`newest base backup ${withAge(newestBackup.finishedAt, checkedAt)}`, ...period, ...lost];
};

export const drillLine = ({
  lastDrill,
  checkedAt,
}: Pick<BackupSummary, 'lastDrill' | 'checkedAt'>): string => {
  if (!lastDrill) return 'no drill yet';

  const { at, passed, problem, recoverySeconds } = lastDrill;
  const result = passed ? `passed, restored in ${recoverySeconds?.toFixed(1)} s` : `FAILED: ${problem}`;
  return `last drill ${withAge(at, checkedAt)} ${result}`;
};
