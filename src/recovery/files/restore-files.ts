import { mkdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { ExpectedError } from '../../platform/errors.ts';
import { headKey } from '../../platform/journal/state.ts';
import { createLink, hasLink, readRemovals } from '../../platform/store/backup-link.ts';
import { openDirectoryStore } from '../../platform/store/directory.ts';
import { ObjectExistsError } from '../../platform/store/store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { BaseBackup } from '../base-backup.ts';
import { readCoverage } from './coverage.ts';
import { type CopiedFile, type FileBackup, type FileIndex, readIndex } from './file-index.ts';
import { indexProblem, readCurrentFiles } from './read-copy.ts';
import { openScanner } from './scan.ts';

/** The object store that a restore completes, and its recovery window. */
export type StoreTarget = { readonly url: string; readonly keepDays: number };

export type RestoreFiles = StoreTarget & {
  readonly backups: readonly BaseBackup[];
  /** The time to which the database is restored. */
  readonly time: Date;
  readonly incomplete?: boolean | undefined;
  readonly notice: (line: string) => void;
};

export type RestoredStore = {
  readonly folder: string;
  readonly files: number;
  /** Set if the store was lost: the backup has its changes up to this time. */
  readonly asOf: Date | null;
  /** Whether `lastro backup` was copying the store up to that time. */
  readonly wasContinuous: boolean;
};

/**
 * Returns the files that the store had at its last copy, or had lost. Those that Lastro deleted stay deleted, unless the
 * restored time is so early that its tables may need them. The archive never goes back to such a time.
 */
const neededFiles = async (index: FileIndex, { time, keepDays }: RestoreFiles): Promise<CopiedFile[]> => {
  const { removed = [], present = [] } = Object.groupBy(index.files.values(), ({ gone }) =>
    gone?.isRemoved ? 'removed' : 'present',
  );
  const outlived = removed.filter(
    ({ key, modified, gone }) =>
      key.startsWith('warehouse/') && modified <= +time && +time < (gone?.at ?? 0) - keepDays * 86_400_000,
  );
  if (outlived.length === 0) {
    return present;
  }

  const { archivedOrdersTable, orderLookupTable, folderPrefixOf } = await import('../../archive/archive.ts');
  const archive = [archivedOrdersTable, orderLookupTable].map(folderPrefixOf);
  return [...present, ...outlived.filter(({ key }) => !archive.some((prefix) => key.startsWith(prefix)))];
};

/** Writes files that the folder lacks, and returns the problems of those that the backup cannot supply. */
const writeFiles = async (
  backup: FileBackup,
  root: string,
  files: readonly CopiedFile[],
): Promise<string[]> => {
  const store = await openDirectoryStore(root);
  const write = (group: readonly CopiedFile[]) =>
    readCurrentFiles(backup, group, ({ key, modified }, content) =>
      store
        .put(key, content, { ifNoneMatch: true, lastModified: new Date(modified) })
        .catch((error: unknown) => {
          if (!(error instanceof ObjectExistsError)) {
            throw error;
          }
        }),
    );

  // The journal's head comes last, so that an interrupted restore leaves a store that still counts as lost.
  const { head = [], others = [] } = Object.groupBy(files, ({ key }) =>
    key === headKey ? 'head' : 'others',
  );
  const damage = await write(others);
  return (damage.length > 0 ? damage : await write(head)).map(({ problem }) => problem);
};

/**
 * Brings back the files that a folder store has lost. It never changes a file that is there, and leaves another
 * installation's store alone. Safe to kill and to repeat.
 * @returns undefined if the store is a bucket, or the backups have no copy of it
 * @throws ExpectedError if files of the restored time are missing or damaged in the backup, unless `incomplete`
 */
export const restoreFiles = async (
  backup: FileBackup,
  request: RestoreFiles,
): Promise<RestoredStore | undefined> => {
  const { url, backups, time, incomplete, notice } = request;
  const coverage = url.startsWith('file:') ? await readCoverage(backup, backups) : undefined;
  if (!coverage) {
    return undefined;
  }

  const root = fileURLToPath(url);
  await mkdir(root, { recursive: true });
  const index = await readIndex(backup);
  const survivors = openScanner({ root, skipped: ['backup/'] }, () => {});
  await survivors.scan();
  const isLost = survivors.files.size === 0 || (index.files.has(headKey) && !survivors.files.has(headKey));

  const refuse = (problem: string, remedy: string): void => {
    if (!incomplete) {
      throw new ExpectedError(
        `${problem}. ${remedy}, or pass --incomplete to restore without those files`,
        1,
      );
    }
    notice(problem);
  };
  const recover = 'Recover it from a version or replica of the backup store';

  const damage = indexProblem(backup, index, coverage);
  if (isLost && damage !== undefined) {
    refuse(damage, recover);
  } else if (isLost && coverage.until < time) {
    const until = coverage.until.toISOString();
    refuse(
      `the object store is lost, and its files were copied only until ${until}, but the database would be restored to ${time.toISOString()}`,
      `Pass --at ${until} to give up the later orders`,
    );
  }

  const isOwn =
    isLost ||
    (hasLink(root) && survivors.files.keys().some((key) => key !== headKey && index.files.has(key)));
  const wasRemoved = await readRemovals(root, index.scannedAt);
  const lacking = (isOwn ? await neededFiles(index, request) : []).filter(
    ({ key, gone }) => !survivors.files.has(key) && (gone?.isRemoved || !wasRemoved(key)),
  );

  if (isOwn) {
    await createLink(root);
  }
  if (lacking.length > 0) {
    notice(`restoring ${plainCount(lacking.length, 'file')} into ${root}`);
    const [problem] = await writeFiles(backup, root, lacking);
    if (problem !== undefined) {
      refuse(problem, recover);
      await writeFiles(
        backup,
        root,
        lacking.filter(({ key }) => key === headKey),
      );
    }
  }

  const asOf = isLost ? new Date(Math.min(+coverage.until, Date.now())) : null;
  return { folder: root, files: lacking.length, asOf, wasContinuous: coverage.isContinuous };
};

/** Says what came back into the object store, and what the operator must repeat. */
export const restoredStoreLines = (restored: RestoredStore | undefined): string[] => {
  if (!restored?.asOf) {
    return restored?.files
      ? [`${plainCount(restored.files, 'lost file')} came back into ${restored.folder}.`]
      : [];
  }

  const { folder, files, asOf, wasContinuous } = restored;
  return [
    `The object store is back in ${folder}, with ${plainCount(files, 'file')}, as of ${asOf.toISOString()}.`,
    wasContinuous
      ? 'If Lastro ran after that without `lastro backup`, repeat the later erasures, legal holds and revocations.'
      : 'Erasures, legal holds and revocations after that time are not in the backups: repeat them.',
  ];
};
