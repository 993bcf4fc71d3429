import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { openOnce } from '../../platform/concurrency.ts';
import type { AwsCredentials } from '../../platform/store/sigv4.ts';
import type { Notice } from '../../shared/notice.ts';
import { sum } from '../../shared/sum.ts';
import type { InputFormat } from '../input-format.ts';
import { listObjects } from '../listing/bucket.ts';
import type { ListedFolder } from '../listing/listing.ts';
import type { Source } from '../listing/source.ts';
import { openSpool } from '../listing/spool.ts';
import { hashBytes } from '../parsing/content-hash.ts';
import type { EventSchemas } from '../parsing/event-schemas.ts';
import { type Batch, enumerate, type PlannedFile, type PlannedFiles } from '../plan.ts';
import { listDirectory } from './list-directory.ts';
import {
  type ChunkResult,
  fileStates,
  type ReadChunk,
  type ReadLimits,
  type StageRequest,
  type ToWorker,
} from './protocol.ts';
import { exchange, startReadingThread, unexpected } from './thread.ts';

/** The result of reading a batch. The per-file arrays are indexed like the batch's files. */
export type BatchReading = {
  readonly events: readonly string[];
  readonly quarantine: readonly string[];
  /**
   * Length in bytes of the longest line in the event staging files, and (`longestRaw`) in the quarantine
   * staging files.
   */
  readonly longestLine: number;
  readonly longestRaw: number;
  readonly states: Uint8Array;
  readonly documentsOf: Uint32Array;
  /** Concatenated content hashes, `hashBytes` per file. */
  readonly hashes: Uint8Array;
  readonly documents: number;
  readonly quarantined: number;
  readonly reasons: Readonly<Record<string, number>>;
  /** See `ChunkResult`. */
  readonly wrapped: number;
  readonly wrappedTopics: ReadonlySet<string>;
  /** Number of CloudWatch Logs files that were read as plain JSON. */
  readonly logFiles: number;
  readonly unread: readonly UnreadFile[];
};

/** `isRefused` is false for a file that was only deleted or overwritten since the listing. */
type UnreadFile = { readonly file: PlannedFile; readonly message: string; readonly isRefused: boolean };

export type Listing = {
  /** The listed folders; iterable only once. A large folder comes in several parts. */
  readonly folders: Iterable<ListedFolder>;
  /** Warnings about skipped input: unreadable folders, and files whose names are not UTF-8. */
  readonly notices: readonly Notice[];
};

/** Worker threads that list the source once at startup, and then read batches from it. */
export type Readers = {
  /** The listing of all source objects. @throws ExpectedError if the source cannot be listed */
  readonly listing: Promise<Listing>;
  readonly read: (
    batch: Batch,
    options: {
      folder: string;
      format?: InputFormat;
      schemas?: EventSchemas | undefined;
      onProgress?: (files: number, bytes: number) => void;
      signal?: AbortSignal;
    },
  ) => Promise<BatchReading>;
  readonly close: () => Promise<void>;
};

const chunkFiles = 512;
const chunkBytes = 8 * 1024 * 1024;
/**
 * Chunks of files in flight per worker thread. With one in progress and one queued, a worker never waits for
 * the main thread.
 */
const chunksAhead = 2;

/** More than four threads would only wait for one another's system calls. */
export const readingThreads = (): number => Math.max(1, Math.min(4, availableParallelism()));

/**
 * Starts the threads that list and read the source's files. Each thread has its own staging files, so none
 * blocks another. It is safe to call before the run starts: at worst, a listed file later turns out to be
 * already ingested, or deleted.
 */
export const openReaders = ({
  source,
  limits,
  signal,
  list = true,
}: {
  source: Source;
  limits: ReadLimits;
  signal?: AbortSignal | undefined;
  /** False skips the listing, for a process that ingests batches planned by another one. */
  list?: boolean;
}): Readers => {
  const workers = Array.from({ length: readingThreads() }, () => startReadingThread({ source, limits }));
  const credentials = source.kind === 's3' ? sourceCredentials(source) : undefined;
  const notices: Notice[] = [];
  const closed = new AbortController();
  const ends = signal ? AbortSignal.any([signal, closed.signal]) : closed.signal;
  const spool = openSpool();
  const listAll = (): Promise<void> =>
    source.kind === 's3' && credentials
      ? listObjects(source, credentials, spool.add, ends)
      : listDirectory(
          { workers, url: source.url, notice: (notice) => notices.push(notice) },
          spool.add,
          ends,
        );
  const listing = (list ? listAll() : Promise.resolve()).then(
    (): Listing => ({ folders: spool.folders(), notices }),
  );
  // Avoids an unhandled rejection if an earlier failure prevents the listing from being awaited.
  listing.catch(() => {});
  return {
    listing,
    read: (batch, options) => readBatch({ workers, currentCredentials: credentials }, batch, options),
    close: async () => {
      closed.abort();
      await Promise.all(workers.map((worker) => worker.terminate()));
      spool.close();
    },
  };
};

/**
 * Returns a credentials provider. Only the main thread uses the AWS SDK's credential chain, which is loaded
 * lazily.
 */
const sourceCredentials = ({ s3 }: Source & { kind: 's3' }): (() => Promise<AwsCredentials>) => {
  const open = openOnce(async () =>
    (await import('../../platform/store/aws-credentials.ts')).awsCredentials(s3),
  );
  return async () => (await open())();
};

const readBatch = async (
  {
    workers,
    currentCredentials,
  }: { workers: readonly Worker[]; currentCredentials: (() => Promise<AwsCredentials>) | undefined },
  batch: Batch,
  { folder, format, schemas, onProgress, signal }: Parameters<Readers['read']>[1],
): Promise<BatchReading> => {
  const chunks = cutChunks(batch.files);
  const gathered = gather(batch);
  const stages = workers.map((worker, index) => ({
    worker,
    format,
    schemas,
    events: join(folder, `events-${index}`),
    quarantine: join(folder, `quarantine-${index}`),
  }));
  let credentials = await currentCredentials?.();
  const refresh = async (): Promise<void> => {
    // If the refresh fails, keep the old credentials. Once they expire, S3 rejects the reads and those
    // objects are deferred.
    credentials = (await currentCredentials?.().catch(() => undefined)) ?? credentials;
  };
  let next = 0;
  const takeChunk = (): ToWorker | undefined => {
    const found = chunks[next];
    if (!found) return undefined;
    const chunk = toChunk(batch.files, found, credentials !== undefined);
    return { kind: 'read', id: next++, chunk, credentials };
  };
  const onResult = (result: ChunkResult): void => {
    void refresh();
    gathered.add(result, chunks[result.id]?.from ?? 0);
    onProgress?.(result.states.length, result.bytes);
  };
  const longest = await Promise.all(stages.map((stage) => serve({ stage, takeChunk, onResult, signal })));
  return {
    events: stages.map(({ events }) => events),
    quarantine: stages.map(({ quarantine }) => quarantine),
    longestLine: Math.max(...longest.map(({ longestLine }) => longestLine)),
    longestRaw: Math.max(...longest.map(({ longestRaw }) => longestRaw)),
    ...gathered.result(),
  };
};

/** Sends chunks of files to one worker thread until none is left. */
const serve = ({
  stage: { worker, ...request },
  takeChunk,
  onResult,
  signal,
}: {
  stage: StageRequest & { worker: Worker };
  takeChunk: () => ToWorker | undefined;
  onResult: (result: ChunkResult) => void;
  signal?: AbortSignal;
}): Promise<{ longestLine: number; longestRaw: number }> => {
  let underWay = 0;
  return exchange(worker, signal, ({ post, end, fail }) => {
    const feed = (): void => {
      while (underWay < chunksAhead) {
        const message = takeChunk();
        if (!message) break;
        underWay++;
        post(message);
      }
      if (underWay === 0) post({ kind: 'finish' });
    };
    post({ kind: 'stage', ...request });
    feed();
    return (message) => {
      if (message.kind === 'finished') end(message);
      else if (message.kind === 'chunk') {
        underWay--;
        onResult(message);
        feed();
      } else fail(unexpected(message));
    };
  });
};

const cutChunks = (files: PlannedFiles): { from: number; to: number }[] => {
  const chunks: { from: number; to: number }[] = [];
  let from = 0;
  let bytes = 0;
  for (const [index, { size }] of enumerate(files)) {
    bytes += size;
    const to = index + 1;
    if (to - from < chunkFiles && bytes < chunkBytes && to < files.length) continue;
    chunks.push({ from, to });
    from = to;
    bytes = 0;
  }
  return chunks;
};

const toChunk = (
  files: PlannedFiles,
  { from, to }: { from: number; to: number },
  withVersions: boolean,
): ReadChunk => {
  const folders = new Map<string, number>();
  const chunk = {
    folder: new Uint32Array(to - from),
    names: new Array<string>(to - from),
    sizes: new Float64Array(to - from),
    known: new Map<number, readonly string[]>(),
    ...(withVersions ? { versions: new Array<string>(to - from) } : {}),
  };
  for (let index = 0; index < to - from; index++) {
    const file = files.at(from + index);
    const { folder, name, size, knownHashes } = file;
    const place = folders.get(folder) ?? folders.size;
    folders.set(folder, place);
    chunk.folder[index] = place;
    chunk.names[index] = name;
    chunk.sizes[index] = size;
    if (chunk.versions) chunk.versions[index] = file.version;
    if (knownHashes.length > 0) chunk.known.set(index, knownHashes);
  }
  return { ...chunk, folders: [...folders.keys()] };
};

const gather = ({ files }: Batch) => {
  const states = new Uint8Array(files.length).fill(fileStates.unread);
  const documentsOf = new Uint32Array(files.length);
  const hashes = new Uint8Array(files.length * hashBytes);
  const unread: UnreadFile[] = [];
  let wrapped = 0;
  const wrappedTopics = new Set<string>();
  let logFiles = 0;
  const reasons: Record<string, number> = {};
  let quarantined = 0;
  return {
    add: (result: ChunkResult, from: number): void => {
      states.set(result.states, from);
      documentsOf.set(result.documents, from);
      hashes.set(result.hashes, from * hashBytes);
      quarantined += sum(result.quarantined);
      wrapped += result.wrapped;
      for (const topic of result.wrappedTopics) wrappedTopics.add(topic);
      logFiles += result.logFiles;
      for (const [reason, count] of Object.entries(result.reasons)) {
        reasons[reason] = (reasons[reason] ?? 0) + count;
      }
      for (const { index, ...problem } of result.problems) {
        unread.push({ file: files.at(from + index), ...problem });
      }
    },
    result: () => ({
      states,
      documentsOf,
      hashes,
      documents: sum(documentsOf),
      quarantined,
      reasons,
      wrapped,
      wrappedTopics,
      logFiles,
      unread,
    }),
  };
};
