import type { DuckSession } from '../platform/duckdb/session.ts';
import type { PipelineDeps } from './types.ts';

/** The dependencies for reading lake tables in a DuckDB session. */
export type ReadDeps = Pick<PipelineDeps, 'lake' | 'files'> & { readonly session: DuckSession };
