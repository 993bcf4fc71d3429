// The way back compares the target with the staged copy, so that copy must be whole before a cutover. A lifecycle rule of
// the bucket, or a person, may have removed or changed its objects since the run that wrote them.

import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Store } from '../../platform/store/store.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import { recordRange, type StagedRange } from '../state/journal.ts';
import type { MigrateDeps } from './deps.ts';
import type { LeasedMigration } from './lease.ts';
import { rangeRestagedNotice } from './notices.ts';
import { spanOf } from './range-hashes.ts';
import { isDamaged, stagedText, stageText } from './stage.ts';
import { targetText } from './target-text.ts';

const isIntact = async (store: Store, range: StagedRange): Promise<boolean> => {
  try {
    await finished(Readable.from(stagedText(store, range)).resume());
    return true;
  } catch (error) {
    if (isDamaged(error)) {
      return false;
    }
    throw error;
  }
};

/**
 * Reads a table's staged copy, and writes its damaged ranges again from the target, if the target's rows still have the
 * recorded hash. If they do not, the comparison fails. A table without a key has no order in which to read them.
 */
export const restageDamaged = async (
  { store, target, notify }: MigrateDeps,
  { journal }: LeasedMigration,
  table: PlanTable,
  ranges: readonly StagedRange[],
): Promise<void> => {
  for (const [at, range] of ranges.entries()) {
    if (table.key.length === 0 || (await isIntact(store, range))) {
      continue;
    }

    const rows = targetText(target, table, spanOf(ranges, at));
    const { objectKey, sha256 } = await stageText({ store, journal }, table, rows);
    if (sha256 === range.sha256) {
      await recordRange(journal, table, { ...range, objectKey });
      notify?.(rangeRestagedNotice({ url: store.url, objectKey: range.objectKey }));
    }
  }
};
