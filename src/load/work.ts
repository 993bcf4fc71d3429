import type { DuckSession } from '../platform/duckdb/session.ts';
import type { Screening } from '../platform/privacy/screening.ts';
import type { Notice } from '../shared/notice.ts';
import type { RecordedFile } from './journal.ts';
import type { Memory } from './memory.ts';
import type { Steps } from './progress.ts';
import type { NamedColumn, Recipe } from './recipe/recipe.ts';
import type { LoadDeps, LoadRequest } from './request.ts';

/** The state of the destination table before a load. */
export type Target = {
  /**
   * The table's columns. Empty if the table is new, or if a failed or rolled-back load left it without rows,
   * so that it starts afresh.
   */
  readonly columns: readonly NamedColumn[];
  readonly loaded: readonly RecordedFile[];
  /** The files whose rows a later load replaced. */
  readonly replaced: readonly RecordedFile[];
  /** The recipe stored in the table's properties. */
  readonly stored: Recipe;
  /**
   * The recipe that this load starts from: the request's or else the stored one, plus any extra columns that
   * the request adds.
   */
  readonly recipe: Recipe;
  readonly memory: Memory;
  readonly precedence: LoadRequest['precedence'];
  /** True if the load may not change any column's type. */
  readonly keepsTypes: boolean;
  /** Who may read the table according to its current metadata, as opposed to what the load requests. */
  readonly readers: LoadRequest['readers'];
  /** What the request's recipe does not change. */
  readonly notices?: readonly Notice[];
};

/** The dependencies and state of one load. */
export type Work = {
  readonly deps: LoadDeps;
  readonly request: LoadRequest;
  readonly target: Target;
  readonly session: DuckSession;
  readonly signal: AbortSignal;
  /** The load's run id; null in a dry run. */
  readonly runId: string | null;
  readonly screening: Screening;
  readonly notices: Notice[];
  /** The format in which this load writes CPFs or CNPJs, by key column. */
  readonly spellings: Map<string, 'plain' | 'punctuated' | 'mixed'>;
  readonly step: Steps['step'];
};
