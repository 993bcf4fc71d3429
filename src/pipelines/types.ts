import type { Pool } from 'pg';
import type { FileCache, Lake, LakeEngine } from '../lake/lake.ts';
import type { Assistance } from '../platform/jobs/run-tasks.ts';
import type { OnNotice } from '../shared/notice.ts';
import type { Pipeline } from './definition/declaration.ts';
import type { Transport } from './extract/http.ts';
import type { FailpointHook } from './fault-injection.ts';

/** The dependencies of pipelines, created once at the entry point. */
export type PipelineDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly files: FileCache;
  readonly clock: () => Date;
  /** The environment variables in which pipelines look up their sources' base URLs and secrets. */
  readonly env: NodeJS.ProcessEnv;
  readonly send: Transport;
  readonly engine: () => Promise<LakeEngine>;
  /** Opens the lake's engine for queries. Set only if that engine is Trino or Athena. */
  readonly queryEngine?: (() => Promise<LakeEngine>) | undefined;
  /** Every declared pipeline: gold tables may read the silver of several. */
  readonly pipelines: readonly Pipeline[];
  /** Returns the file that declares a pipeline. */
  readonly fileOf?: (pipeline: string) => string | undefined;
  /** Parent folder of DuckDB's temporary folders. */
  readonly stagingFolder: string;
  /** Lets other workers help to convert a large run's responses to typed rows. */
  readonly assistance?: Assistance | undefined;
  readonly sleep?: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly failpoint?: FailpointHook;
  /** Receives human-readable progress messages. */
  readonly notice?: OnNotice;
};
