import type { Pool } from 'pg';
import { mapSettled } from '../../platform/concurrency.ts';
import type { Store } from '../../platform/store/store.ts';
import { differingInSource, differingInTarget, spanOf } from '../copy/range-hashes.ts';
import { lossesOf, sourceText } from '../copy/source-text.ts';
import { stagedText } from '../copy/stage.ts';
import { targetText } from '../copy/target-text.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import { type LossesByColumn, type StagedRange, sizeOf } from '../state/journal.ts';
import { hashRows } from '../text/rows-hash.ts';
import { type Difference, findDifferences, findUnmatchedRows } from './differences.ts';

export type Sides = { readonly server: SqlServer; readonly target: Pool; readonly store: Store };

export type BytesProof = {
  /** Indexes of the key ranges that differ from the staged copy, for the source and for the target. */
  readonly differing: Readonly<Record<Difference['side'], readonly number[]>>;
  /** Examples of values that differ from the staged copy, taken from the key ranges whose hashes differ. */
  readonly differences: readonly Difference[];
  /** Counts of values that PostgreSQL cannot store exactly, taken while the source was read. */
  readonly losses: LossesByColumn;
};

const maxShown = 20;

/** In a larger table without a key, the differing rows are not searched for. */
const maxUnkeyedRows = 1_000_000;

/** Compares the source, the target or both with the staged text, byte for byte. */
export const compareBytes = async (
  { server, target, store }: Sides,
  table: PlanTable,
  {
    ranges,
    root,
    sides,
  }: { ranges: readonly StagedRange[]; root: string; sides: readonly Difference['side'][] },
): Promise<BytesProof> => {
  const reading = newReadProgress();
  const differing: Record<Difference['side'], number[]> = { source: [], target: [] };
  const differences: Difference[] = [];
  await mapSettled(sides, 2, async (side) => {
    if (table.key.length > 0) {
      differing[side] = await (side === 'target'
        ? differingInTarget(target, table, ranges)
        : differingInSource(server, table, ranges, reading));
      return;
    }
    const { sha256 } = await hashRows(
      side === 'target' ? targetText(target, table) : sourceText(server, table, {}, { reading }),
    );
    if (sha256 === root) return;
    differing[side] = ranges.length === 0 ? [0] : [...ranges.keys()];
    differences.push({ table: table.source, side, key: [], copied: root, found: sha256 });

    if (sizeOf(ranges).rows <= maxUnkeyedRows) {
      const read = {
        copied: () => stagedText(store, ...ranges),
        found: () => (side === 'target' ? targetText(target, table) : sourceText(server, table)),
      };
      differences.push(...(await findUnmatchedRows(table, side, read, maxShown / 2)));
    }
  });
  for (const side of table.key.length > 0 ? sides : [])
    for (const at of differing[side].slice(0, maxShown)) {
      if (differences.length >= maxShown) break;
      const span = spanOf(ranges, at);
      const found = side === 'target' ? targetText(target, table, span) : sourceText(server, table, span);
      const texts = { copied: stagedText(store, ...ranges.slice(at, at + 1)), found };
      const values = await findDifferences(table, side, texts, maxShown - differences.length);
      // A hash mismatch is reported even if a second read finds no differing row, for example because only
      // the row order differs.
      const hashes = {
        table: table.source,
        side,
        key: [],
        copied: ranges[at]?.sha256,
        found: 'a different hash',
      };
      differences.push(...(values.length > 0 ? values : [hashes]));
    }
  return { differing, differences, losses: lossesOf(table, reading) };
};
