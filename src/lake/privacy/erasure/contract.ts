import type { Policies } from '../../iceberg/policy-schema.ts';
import type { Table } from '../../iceberg/table.ts';
import type { ErasureDeps, Left } from './erase-table.ts';
import type { ErasureRequest } from './rules.ts';

export type LakeDeps = ErasureDeps & { readonly policies: Policies };

/** The index of the API responses that pipelines have stored. The index itself is outside the lake. */
export type CaptureIndex = {
  /**
   * Redacts a pipeline's recorded request parameters. A value becomes `replacement` if it matches `pattern`, or if
   * `pairs` lists it as `name=value`.
   */
  readonly replaceParameters: (
    pipeline: string,
    erased: { pattern: string; pairs: readonly string[]; replacement: string },
  ) => Promise<void>;
  /** Marks these responses as edited. Call it before editing them. */
  readonly markEdited: (pipeline: string, ids: readonly string[]) => Promise<void>;
};

type Mode =
  | { readonly dryRun: true; readonly captures?: undefined }
  | { readonly dryRun: boolean; readonly captures: CaptureIndex };

export type LakeRequest = ErasureRequest &
  Mode & {
    /** The person's full names and e-mail addresses. */
    readonly aliases?: readonly string[];
    /**
     * The person's names, including those that somebody else also has. Such a name is ambiguous in general, but is safe
     * to erase from a document in which the person is a party.
     */
    readonly ownNames?: readonly string[];
    /** All the person's full names and e-mail addresses, shared ones too. Rows that have only these are reported. */
    readonly namesAndEmails?: readonly string[] | undefined;
    /**
     * Returns SQL that reads the date in `column` from a row that a file load rejected. Such a row is stored as a list
     * of cells without column names. If the column's position in that list is unknown, the SQL uses `otherwise`.
     */
    readonly quarantinedDateSql?: (table: Table, column: string, otherwise: string) => Promise<string>;
    /**
     * The ids of the person's suppressions: the records that an erasure leaves so that erased rows are not loaded
     * again. They identify the person when the CPF is not known (`unknownCpf`).
     */
    readonly suppressionIds?: readonly string[] | undefined;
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
    /** The tables in which the officer has found the rows with the person's address or code to be somebody else's. */
    readonly notTheirs?: readonly string[] | undefined;
  };

/**
 * A table that still contains the person's data. `ground` says why:
 * - `rebuild`: it was built from erased rows. Its other entries say why they may stay in it after its next build.
 * - `pinned`: the data is in the branch or tag `ref`.
 * - `source`: it is built from the table `ref`, which keeps the CPF.
 * - `dropped`: the data is in the files of a dropped table.
 * - `shared`: its rows have a code that is somebody else's too.
 * - `scored`: it has their pseudonymous id, as tables of batch scores do.
 */
export type LakeRemainder = Omit<Left, 'ground'> & {
  readonly table: string;
  readonly ground: Left['ground'] | 'pinned' | 'rebuild' | 'source' | 'dropped' | 'scored' | 'shared';
  readonly ref: string | null;
  /** For a table without a retention period of its own: the tables whose `linked` periods keep its rows. */
  readonly keptWith?: readonly string[];
  /** For a SQL model with no ground of its own: the tables from whose kept rows it is built, directly or not. */
  readonly derivedFrom?: readonly string[];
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
  /**
   * The tables that have rows which cannot be attributed to anybody. Such rows may identify the person by a code, such
   * as a customer number.
   */
  readonly unlinked: readonly string[];
  readonly unsearched: readonly UnsearchedTable[];
  /** The tables that were not searched, because Lastro cannot read them or the tables that their links lead to. */
  readonly unreadable?: readonly { table: string; problem: string }[];
  readonly sharedCodes: readonly SharedCode[];
  /** Rows that identify nobody, but have the person's name or e-mail address in `columns`. They are not erased. */
  readonly possibleRows?: readonly PossibleRows[];
  /** Rows with one of the person's codes in a column that declares no link. They are not erased. */
  readonly codeRows?: readonly CodeRows[];
  /** The tables whose `possibleRows` and `codeRows` are left out, because the officer found them to be somebody else's. */
  readonly notTheirs?: readonly string[];
  /** Tables that had rows erased which link to the path that the `linked` period of `retainedIn` keeps, but not to it. */
  readonly besideRetained?: readonly { table: string; retainedIn: string }[];
  /** The rows that are retained on a legal ground which their table declares. `rows` is 0 for a model without a key. */
  readonly kept: readonly { table: string; rows: number; ground: string; derivedFrom?: readonly string[] }[];
  /** The descriptions of the tables in `erased`, `remaining` and `kept`, by name. */
  readonly descriptions?: Readonly<Record<string, string>>;
};

/**
 * A table with rows that could not be searched, because they have neither a CPF nor a code (such as a
 * customer number) with a known owner.
 */
export type UnsearchedTable = {
  readonly table: string;
  readonly rows: number;
  /** Set for a table of batch scores, whose links only a policy file can declare. */
  readonly isScores?: boolean;
  /** Set for a bronze table that may have a code of the person, at a path that is not declared. */
  readonly needsPath?: boolean;
  /** How many of the unsearched rows have no value in any `declared` column, as after anonymisation. */
  readonly empty: number;
  /** The columns that are declared to identify each row's person. Empty if the table declares none. */
  readonly declared: readonly string[];
  /** Undeclared columns that may identify the person, judging by their names, such as `cod_cliente`. */
  readonly possibleLinks: readonly ProposedLink[];
};

/**
 * A code that the person shares with somebody else, such as a joint account's number. `rows` counts the rows of `table`
 * that are not erased for that reason.
 */
export type SharedCode = {
  readonly table: string;
  /** The table's description. */
  readonly about: string | null;
  readonly column: string;
  readonly code: string;
  readonly rows: number;
};

export type PossibleRows = {
  readonly table: string;
  readonly rows: number;
  readonly columns: readonly string[];
  /** How many of them have the e-mail address. Absent if all have only the name. */
  readonly withAddress?: number;
};

export type CodeRows = Pick<UnsearchedTable, 'table' | 'rows' | 'isScores'> & { readonly link: ProposedLink };

export type ProposedLink = { readonly column: string; readonly via: string };
