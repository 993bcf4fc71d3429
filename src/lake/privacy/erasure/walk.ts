import type { NameTest } from '../../../platform/privacy/erased-names.ts';
import type { ErasedPerson } from '../../../platform/privacy/suppressions.ts';
import type { SourceLayout } from '../../iceberg/governance.ts';
import { rawSourcesOf, sideTableOf } from '../../layouts/side-tables.ts';
import { factsOf, type GovernedTable, lineagesOf } from '../../policies/decide.ts';
import { type LinkGraph, scoredLinks } from '../links/graph.ts';
import { type RowSearch, silversOf } from '../links/linked-rows.ts';
import type { LakeDeps, LakeRemainder, LakeRequest } from './contract.ts';
import type { TableOutcome } from './erase-table.ts';
import { isKeptOnGround } from './erase-table.ts';
import type { RawSource } from './raw-rows.ts';
import type { Subject } from './subjects.ts';

/**
 * The result of erasing a person from one table. `isClear`: the table has erasure settings and none of the
 * person's data remains, so tables that copy its rows may be erased too. `erasedVersions`: a SQL condition
 * for the erased rows' earlier versions in the history table.
 */
export type Done = TableOutcome &
  RawSource & {
    readonly isClear: boolean;
    readonly erasedVersions: string;
    readonly layout: SourceLayout;
    /** When an earlier run may last have erased the person from it or its sources; see `readErasureTimes`. */
    readonly erasedAt: number;
    /** The legal holds that keep its copies from being erased. */
    readonly holds: readonly string[];
    /** Its entries in the erasure's result. */
    readonly remaining: readonly LakeRemainder[];
    readonly isExpiring: boolean;
    readonly isInSnapshots: boolean;
    readonly isUnlinked: boolean;
  };

/** The tables that an attempt changed before it met a damaged table, so that the next attempt still counts them. */
export type FinishedTables = Map<string, Done>;

export type WalkRequest = LakeRequest & { readonly finished?: FinishedTables };

/** The state of one erasure, which visits each table after its sources. */
export type Walk = LinkGraph & {
  readonly deps: LakeDeps;
  readonly request: WalkRequest;
  /** Each table's own identifying columns, with the periods for which other tables keep the person's rows. */
  readonly declared: ReadonlyMap<string, readonly Subject[]>;
  /**
   * Erases the person from a table and memoises the result. Returns undefined if the table does not exist.
   */
  readonly visit: (name: string) => Promise<Done | undefined>;
  /**
   * Returns a function that builds a SQL condition from a snapshot's schema. The condition matches the rows of
   * `table` that contain one of the person's codes, such as a customer number.
   */
  readonly codeSearchIn: (table: string) => Promise<RowSearch>;
  /** The tables whose visit has ended, in that order. */
  readonly visited: ReadonlyMap<string, Done>;
  /** The tables that the desk and the archive erase. */
  readonly builtIn: ReadonlySet<string>;
  /** Whose suppression remembers the erased rows; undefined in a dry run. */
  readonly person: ErasedPerson | undefined;
  readonly isNameOf: NameTest;
  readonly erasedAtIn: (table: string) => number;
  /** The outcome of erasing row versions that have no CPF, by table name. */
  readonly versions: Map<string, TableOutcome>;
};

/**
 * Returns a table's erasure result if the person is gone from both the table and its history table. Only then
 * may the raw copies of its rows (quarantine, change and bronze tables) be erased.
 */
export const clearedSource = async ({ visit }: Walk, name: string): Promise<Done | undefined> => {
  const [current, history] = [await visit(name), await visit(`${name}_historico`)];
  return current?.isClear && (history?.left ?? []).every(isKeptOnGround) ? current : undefined;
};

/** The names of the tables whose rows a table copies or is built from. */
export const sourcesOf = (walk: Walk, governed: GovernedTable): readonly string[] => {
  const { name, table } = governed;
  const side = sideTableOf(name, table.metadata.properties);
  if (!side) {
    const [lineage] = lineagesOf(walk.deps.policies, name, factsOf(table));
    const [scored] = scoredLinks(walk, governed);
    return lineage?.tables ?? scored?.sources ?? rawSourcesOf(table.metadata.properties);
  }

  const names = side.kind === 'responses' ? silversOf(walk, name).map((each) => each.name) : [side.of];
  return names.flatMap((each) => [each, `${each}_historico`]);
};
