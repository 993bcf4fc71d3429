import type { DuckSession } from '../platform/duckdb/session.ts';
import type { Screening } from '../platform/privacy/screening.ts';
import type { Steps } from './progress.ts';
import type { LoadDeps, LoadRequest } from './request.ts';
import type { Target } from './writing/target.ts';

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
  readonly notices: string[];
  /** The format in which this load writes CPFs or CNPJs, by key column. */
  readonly spellings: Map<string, 'plain' | 'punctuated' | 'mixed'>;
  readonly step: Steps['step'];
};
