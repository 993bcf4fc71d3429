import type { Policies } from '../policies/policies.ts';
import type { ErasureDeps, Left } from './erase-table.ts';
import type { ErasureRequest } from './rules.ts';

export type LakeDeps = ErasureDeps & { readonly policies: Policies };

export type LakeRequest = ErasureRequest & {
  readonly dryRun: boolean;
  /**
   * The pseudonymous ids that stand for the person instead of the CPF. Rows that contain such an id are
   * reported, but not erased.
   */
  readonly personIds?: readonly string[];
  /**
   * Does not expire earlier snapshots: after a database restore, no lake file may be deleted until the
   * database is reconciled with the lake.
   */
  readonly keepsSnapshots?: boolean;
};

/**
 * A table that still contains the person's data. `ground` says why:
 * - `rebuild`: it has their data without their CPF, and must be rebuilt.
 * - `pinned`: the data is in the branch or tag `ref`.
 * - `source`: it is built from the table `ref`, which keeps the CPF.
 * - `dropped`: the data is in the files of a dropped table.
 * - `scored`: it has their pseudonymous id, as tables of batch scores do.
 */
export type LakeRemainder = Omit<Left, 'ground'> & {
  readonly table: string;
  readonly ground: Left['ground'] | 'pinned' | 'rebuild' | 'source' | 'dropped' | 'scored';
  readonly ref: string | null;
};

export type LakeErasure = {
  readonly erased: readonly { table: string; columns: readonly string[]; rows: number; files: number }[];
  readonly remaining: readonly LakeRemainder[];
  /** Tables that still hold the person's data in earlier snapshots or replaced files, until those expire. */
  readonly expiring: readonly string[];
  /** Tables without erasure settings that hold the person's data only in earlier snapshots. */
  readonly inSnapshots: readonly string[];
  /** The tables that the desk's next export erases. */
  readonly exported: readonly string[];
  /** Tables that have no column of CPFs and do not declare whose rows they are. They may know the person by a code. */
  readonly unlinked: readonly string[];
};
