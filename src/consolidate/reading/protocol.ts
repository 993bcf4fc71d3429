import type { AwsCredentials } from '../../platform/store/sigv4.ts';
import type { InputFormat } from '../input-format.ts';
import type { FolderListing } from '../listing/folder.ts';
import type { Source } from '../listing/source.ts';
import type { DocumentLimits } from '../parsing/documents.ts';
import type { EventSchemas } from '../parsing/event-schemas.ts';

export type ReadLimits = DocumentLimits & {
  /**
   * Max decompressed size of an object that is read into memory. Larger JSON lines files are streamed
   * (large-object.ts).
   */
  readonly maxFileBytes: number;
};

export type WorkerSetup = { readonly source: Source; readonly limits: ReadLimits };

/**
 * Files for one worker, as parallel arrays: cloning one object per file would cost more than reading the
 * file.
 */
export type ReadChunk = {
  readonly folders: readonly string[];
  /** Index into `folders`. */
  readonly folder: Uint32Array;
  readonly names: readonly string[];
  readonly sizes: Float64Array;
  /** For S3 only: each object's version at listing time (see `versionAt`). */
  readonly versions?: readonly string[];
  /**
   * For each file, by its index in the chunk, the hashes of the contents that earlier runs ingested under its
   * name.
   */
  readonly known: ReadonlyMap<number, readonly string[]>;
};

/** The paths of a thread's staging files for one batch, and how to read that batch's input. */
export type StageRequest = {
  readonly events: string;
  readonly quarantine: string;
  readonly format?: InputFormat;
  readonly schemas?: EventSchemas | undefined;
};

export type ToWorker =
  | ({ readonly kind: 'stage' } & StageRequest)
  | {
      readonly kind: 'read';
      readonly id: number;
      readonly chunk: ReadChunk;
      /** Current S3 credentials. They expire, so each chunk carries fresh ones. */
      readonly credentials?: AwsCredentials;
    }
  | { readonly kind: 'finish' }
  | { readonly kind: 'list'; readonly path: string };

/** The outcome of reading a file. `unread` means that it could not be read and is deferred to a later run. */
export const fileStates = { taken: 0, unchanged: 1, unread: 2 } as const;

export type ChunkResult = {
  readonly kind: 'chunk';
  readonly id: number;
  readonly states: Uint8Array;
  readonly documents: Uint32Array;
  readonly quarantined: Uint32Array;
  /** Concatenated content hashes, `hashBytes` per file. */
  readonly hashes: Uint8Array;
  readonly bytes: number;
  /** Number of documents that are JSON strings or arrays, outside `wrappedTopics`. */
  wrapped: number;
  /** The topics whose schema accepted the events inside a document; '' stands for files without a topic. */
  readonly wrappedTopics: Set<string>;
  /** Number of CloudWatch Logs files that were read as plain JSON. */
  logFiles: number;
  readonly reasons: Record<string, number>;
  readonly problems: { readonly index: number; readonly message: string; isRefused: boolean }[];
};

export type FromWorker =
  | ChunkResult
  | { readonly kind: 'finished'; readonly longestLine: number; readonly longestRaw: number }
  | ({ readonly kind: 'listed' } & FolderListing)
  | { readonly kind: 'failed'; readonly message: string };
