import type { Pool } from 'pg';
import type { FinishedTables, Lake, LakeErasure } from '../lake/lake.ts';
import type { CliContext } from '../platform/cli/context.ts';
import type { Config } from '../platform/config.ts';
import type { RowHolds } from '../platform/privacy/holds.ts';
import type { ErasedPerson } from '../platform/privacy/suppressions.ts';
import type { Coverage } from '../reports/reports.ts';
import type { Subject } from './lookup.ts';

/** The rows of a report on the archive, and the snapshot that was read; null if nothing was archived yet. */
export type ArchivedRows = { rows: unknown[]; snapshotId: string | null; skipped?: Coverage['skipped'] };

/** A search for everything that is held on a person. */
export type Search = Subject & {
  readonly db: Pool;
  readonly config: Config;
  readonly lake: Lake;
  /** Reads the archive through a report kind whose `parameter` takes the person's CPF. */
  readonly archivedRows: (kind: string, parameter: string, unmasked: boolean) => Promise<ArchivedRows>;
};

export type ErasureRequest = {
  readonly cpf: string;
  readonly reference: string;
  readonly by: string;
  readonly at: Date;
  readonly dryRun: boolean;
};

/** An erasure from the database, which is all that its replay after a restore can use. */
export type DatabaseErasure = ErasureRequest &
  Subject & {
    readonly db: Pool;
    /** Whether a hold on the person, or a broad one, keeps all that belongs to no order. For other holds, see `platform/privacy/holds.ts`. */
    readonly isHeld: boolean;
    readonly personHold?: string | undefined;
    /** Undefined if the person's suppression has ended, or has not begun. */
    readonly suppressed: ErasedPerson | undefined;
    /** Ids of the generated reports that are already known to contain the person's data. */
    readonly reports: readonly string[];
  };

export type LakeErasureRequest = Pick<ErasureRequest, 'cpf' | 'at' | 'dryRun'> &
  Installation &
  RowHolds & {
    readonly personIds?: readonly string[];
    readonly codes?: Subject['codes'];
    readonly namesAndEmails?: Subject['namesAndEmails'];
    readonly suppressionIds?: readonly string[] | undefined;
    readonly keepsSnapshots?: boolean;
    readonly notTheirs?: readonly string[] | undefined;
    readonly finished?: FinishedTables;
  };

/** What each stage of an erasure gives to its places. */
export type StageInputs = {
  readonly archive: Omit<ErasureRequest, 'at'> & {
    readonly context: CliContext;
    readonly client: string;
  };
  readonly database: DatabaseErasure;
  readonly lake: LakeErasureRequest;
  readonly rest: Omit<DatabaseErasure, 'reports' | 'suppressed'> &
    Omit<Search, 'archivedRows'> & { readonly inLake: LakeErasure };
};

/** What the earlier places have returned, as far as a later one depends on it. */
export type Earlier = { readonly lake?: readonly { readonly table: string }[] };

export type Installation = Pick<Search, 'db' | 'config' | 'lake'>;

/** A place that holds personal data. */
export type Place<Input> = {
  /** Returns where it has anybody's data, as members of the inventory. Omitted if the catalogue describes the place. */
  readonly list?: (installation: Installation, earlier: Earlier) => Promise<object>;
  /** Returns what the place holds on a person, as members of the answer to an access request. */
  readonly find: (search: Search, earlier: Earlier) => Promise<object>;
  /** Erases the person, or in a dry run only says what would be erased. Idempotent. */
  readonly erase: (input: Input) => Promise<unknown>;
};
