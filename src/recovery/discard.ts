import { ExpectedError } from '../platform/errors.ts';
import type { BaseBackup } from './base-backup.ts';
import { type BackupChain, segmentsAfter } from './restore-plan.ts';
import { readWalAfter } from './verify.ts';
import { DamagedBackupError, readVolumes } from './volumes.ts';

export type Discardable = {
  readonly backup: BaseBackup;
  readonly problem: string;
  /** The newest base backup, verified by reading it and all later WAL. */
  readonly replacement: BaseBackup;
};

const refusal = (reason: string): ExpectedError => new ExpectedError(`${reason}. Nothing was removed`, 1);

/**
 * Checks that a base backup may be discarded: it is damaged or lacks WAL, and a later backup is intact.
 * @throws ExpectedError otherwise, or if the store fails, since a store error does not prove damage
 */
export const requireDiscardable = async (
  chain: BackupChain,
  id: string,
  signal?: AbortSignal,
): Promise<Discardable> => {
  const damageOf = async (backup: BaseBackup): Promise<string | undefined> => {
    try {
      await readVolumes(chain.archive.store, backup, () => signal?.throwIfAborted());
    } catch (error) {
      if (error instanceof DamagedBackupError) return error.message;
      throw error;
    }

    const { missing } = segmentsAfter(chain, backup);
    return (
      missing && `WAL after base backup ${backup.id} is missing, so it restores only times before that gap`
    );
  };

  const backup = chain.backups.find((each) => each.id === id);
  if (!backup)
    throw refusal(
      `the running database has no base backup ${id}; check the id with \`lastro backup verify\``,
    );

  const problem = await damageOf(backup);
  if (problem === undefined) throw refusal(`base backup ${id} is intact, and expires after BACKUP_KEEP_DAYS`);

  const replacement = chain.backups.at(-1) ?? backup;
  const isReplaced =
    replacement !== backup &&
    !(await damageOf(replacement)) &&
    !(await readWalAfter(chain, replacement, signal)).problem;
  if (!isReplaced)
    throw refusal('the newest base backup or its WAL is not intact: run `lastro backup base` first');

  return { backup, problem, replacement };
};
