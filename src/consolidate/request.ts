/** What a consolidation run takes and returns. */

import type { PartitionBy } from '../lake/lake.ts';
import type { Assistance } from '../platform/jobs/run-tasks.ts';
import type { NoticeText } from '../shared/notice.ts';
import type { BuiltDomain } from './domains/refresh.ts';
import type { RunDetails } from './edits.ts';
import type { BatchDeps } from './ingest-batch.ts';
import type { InputFormat } from './input-format.ts';
import type { Source } from './listing/source.ts';
import type { Readers } from './reading/pool.ts';
import type { Summary } from './runs.ts';

export type ConsolidateDeps = BatchDeps & {
  readonly clock: () => Date;
  /** Parent folder for staged files. Each table has a subfolder, which is emptied when a run starts. */
  readonly stagingFolder: string;
  /** Other workers that may take batches of a large run. */
  readonly assistance?: Assistance | undefined;
};

export type ConsolidateRequest = {
  readonly source: Source;
  readonly table: string;
  /** Whether the source and the partitioning are those of the table's entry in `consolidations.yml`. */
  readonly isDeclared?: boolean;
  /** Whether a command gave the run a schema, although the table's entry has none. */
  readonly hasOwnSchema?: boolean;
  /** The path of the schemas that the table remembers from now on, or null for none. Default: unchanged. */
  readonly schemaPath?: string | null | undefined;
  /** What a loaded file that has changed is. Default: the answer that the table remembers. */
  readonly changedFiles?: 'correction' | 'delivery' | undefined;
  /** The partitioning of new files. Default: the table's, or day(ingested_at) for a new table. */
  readonly partitionBy?: readonly PartitionBy[];
  /** Makes an existing table read Kafka Connect's `.bin` files from now on, as a new one does. */
  readonly readBin?: boolean;
  /** The format of a new table's input. Default: the one that the table remembers. */
  readonly format?: InputFormat | undefined;
  /** Defers input smaller than `bytes` to a later run, until its oldest file is `forMs` old. */
  readonly wait?: { readonly bytes: number; readonly forMs: number };
  /** Input needed to restart the run; see `consolidateRun`. */
  readonly input?: object;
  readonly signal?: AbortSignal;
  /**
   * Reader threads already started with the same source and limits. The run closes them. Default: the run
   * starts its own.
   */
  readonly readers?: Readers;
};

export type Consolidated = {
  readonly runId: string;
  readonly summary: Summary;
  readonly domains: readonly BuiltDomain[];
  /** What the refresh of the domains has already reported. */
  readonly domainNotices: readonly NoticeText[];
  /** Messages that tell the user what to do about ignored files and out-of-date domain tables. */
  readonly notices: readonly NoticeText[];
  /** Number of files that could not be read. */
  readonly unread: number;
  /** Number of Kafka files that were read again, because their content changed. */
  readonly overwritten: number;
  /** Number of the source's files of deleted keys, which are never loaded. */
  readonly tombstones: number;
  /** Names the unread files and folders, and the stale domains. */
  readonly incomplete: readonly string[];
};

export type HeldRequest = ConsolidateRequest &
  Partial<RunDetails> & { readonly signal: AbortSignal; readonly readers: Readers };
