// Which times the copy of a folder store can restore.

import { z } from 'zod';
import { readText } from '../../platform/store/store.ts';
import type { BaseBackup } from '../base-backup.ts';
import { type FileBackup, filesFolderOf, ignoreNotFound } from './file-index.ts';

const coverageSchema = z.object({
  /** Every commit up to this time, by the database's clock, has its files in the backup. */
  until: z.coerce.date(),
  /** The index has at least this record. */
  record: z.int(),
  /** Whether `lastro backup` was still copying, so that the backup may well have the very last change. */
  isContinuous: z.boolean(),
});

export type Coverage = z.output<typeof coverageSchema>;

const coverageKey = ({ system }: FileBackup): string => `${filesFolderOf(system)}coverage.json`;

/** Records how far `lastro backup` has copied. A base backup has that in its own description. */
export const writeCoverage = async (backup: FileBackup, coverage: Coverage): Promise<void> => {
  await backup.store.put(coverageKey(backup), JSON.stringify(coverage));
};

const parseCoverage = (text: string): Coverage[] => {
  try {
    return [coverageSchema.parse(JSON.parse(text))];
  } catch {
    return [];
  }
};

/** Returns how far the files are copied, or undefined if no copy has finished. */
export const readCoverage = async (
  backup: FileBackup,
  backups: readonly BaseBackup[],
): Promise<Coverage | undefined> => {
  const text = await readText(backup.store, coverageKey(backup)).catch(ignoreNotFound);
  const ofBackups = backups.flatMap(({ files, finishedAt }) =>
    files ? [{ until: new Date(finishedAt), record: files.record, isContinuous: false }] : [],
  );

  return [...ofBackups, ...parseCoverage(text ?? '')].sort((one, next) => +one.until - +next.until).at(-1);
};

export type Period = { readonly from: Date; readonly to: Date };

/** Narrows a period to which the database can be restored to the part whose files are in the backup, if any. */
export const coveredPart = (
  period: Period,
  backups: readonly BaseBackup[],
  coverage: Coverage | undefined,
): Period[] => {
  const newest = backups.at(-1);
  const hasMovedToBucket =
    newest && coverage && newest.files === undefined && coverage.until < new Date(newest.finishedAt);
  if (!coverage || hasMovedToBucket) {
    return [period];
  }

  const keptFrom = newest?.files?.keptFrom;
  const from = new Date(Math.max(+period.from, keptFrom ? Date.parse(keptFrom) : 0));
  const to = new Date(Math.min(+period.to, +coverage.until));
  return from <= to ? [{ from, to }] : [];
};
