import { hasWalReceiver, isWalCopied } from '../postgres/wal-copy.ts';
import type { Stores } from './state.ts';

/**
 * Whether `lastro backup` has every commit and file so far, after a short wait. Also true if that service is not set up.
 * Call it before deleting the only other copy of something.
 */
export const isBackedUp = async ({ db, store }: Stores): Promise<boolean> => {
  if (!(await hasWalReceiver(db))) {
    return true;
  }
  return (await isWalCopied(db)) && ((await store.untilBackedUp?.()) ?? true);
};
