import { parentPort, workerData } from 'node:worker_threads';
import { openRootedFiles } from '../../platform/store/rooted-files.ts';
import type { AwsCredentials } from '../../platform/store/sigv4.ts';
import { type FolderListing, openFolderLister } from '../listing/folder.ts';
import { folderBlocks } from '../listing/listing.ts';
import type { Source } from '../listing/source.ts';
import { hashBytes } from '../parsing/content-hash.ts';
import { directoryFiles } from './files.ts';
import type { ChunkResult, FromWorker, ReadChunk, ToWorker, WorkerSetup } from './protocol.ts';
import { createReadWork, type ReadFiles, type ReadWork } from './stage-contents.ts';

type Reading = {
  readonly readFiles: ReadFiles;
  /** Lists a folder of a directory source. Buckets are listed by the parent thread. */
  readonly list?: (path: string) => FolderListing;
  /** Replaces the expiring credentials of an S3 source. */
  readonly renew?: (credentials: AwsCredentials) => void;
};

const openDirectory = (work: ReadWork, { root }: Source & { kind: 'directory' }): Reading => {
  const files = openRootedFiles(root);
  return { readFiles: directoryFiles(work, files), list: openFolderLister(files) };
};

/** S3 connections per thread. More than a few hundred in total add no throughput, and load the S3 server. */
const connections = 96;

const openBucket = async (work: ReadWork, { url, s3 }: Source & { kind: 's3' }): Promise<Reading> => {
  // Imported lazily, because these modules would double the thread's startup time.
  const [{ openS3Bulk }, { s3Location }, { objectFiles }, { trustConfiguredAuthorities }] = await Promise.all(
    [
      import('../../platform/store/s3-bulk.ts'),
      import('../../platform/store/s3-location.ts'),
      import('./objects.ts'),
      import('../../platform/connections/authorities.ts'),
    ],
  );
  trustConfiguredAuthorities();
  let current = s3.credentials;
  const bulk = openS3Bulk({
    location: s3Location(url, s3),
    region: s3.region,
    clock: () => new Date(),
    credentials: () => {
      if (!current) throw new Error(`no credentials were provided for reading from ${url}`);
      return current;
    },
    connections: s3.connections ?? connections,
  });
  async function* stream(key: string): AsyncGenerator<Buffer> {
    const { openS3Store } = await import('../../platform/store/s3.ts');
    const { store, close } = openS3Store(url, { ...s3, credentials: current });
    try {
      yield* (await store.get(key)).stream();
    } finally {
      await close();
    }
  }
  return {
    readFiles: objectFiles(work, bulk, stream),
    renew: (credentials) => {
      current = credentials;
    },
  };
};

const readChunk = async (readFiles: ReadFiles, id: number, chunk: ReadChunk): Promise<ChunkResult> => {
  const count = chunk.names.length;
  const result: ChunkResult = {
    kind: 'chunk',
    id,
    states: new Uint8Array(count),
    documents: new Uint32Array(count),
    quarantined: new Uint32Array(count),
    hashes: new Uint8Array(count * hashBytes),
    bytes: chunk.sizes.reduce((sum, size) => sum + size, 0),
    wrapped: 0,
    wrappedTopics: new Set(),
    logFiles: 0,
    reasons: {},
    problems: [],
  };
  await readFiles(chunk, result);
  return result;
};

const run = async ({ source, limits }: WorkerSetup, port: NonNullable<typeof parentPort>): Promise<void> => {
  const work = createReadWork(limits);
  const reading = source.kind === 'directory' ? openDirectory(work, source) : await openBucket(work, source);
  const handleMessage = async (message: ToWorker): Promise<FromWorker | undefined> => {
    if (message.kind === 'stage') return void (await work.openStage(message));
    if (message.kind === 'finish') return work.finish();
    if (message.kind === 'list') {
      if (!reading.list) throw new Error(`expected a directory to list, found ${source.url}`);
      return { kind: 'listed', ...reading.list(message.path) };
    }
    if (message.credentials) reading.renew?.(message.credentials);
    return readChunk(reading.readFiles, message.id, message.chunk);
  };
  // Chunks are read concurrently, so that no connection idles while a chunk's last objects arrive. Other
  // messages wait for all earlier ones, so `finish` closes the staging files only after the last write.
  let opened: Promise<unknown> = Promise.resolve();
  let settled: Promise<unknown> = Promise.resolve();
  port.on('message', (message: ToWorker) => {
    const isRead = message.kind === 'read';
    const before = isRead ? opened : settled;
    const handled = before
      .then(() => handleMessage(message))
      .catch((error: unknown): FromWorker => ({ kind: 'failed', message: String(error) }))
      // Transfer a folder's buffers to the other thread instead of copying them.
      .then(
        (reply) =>
          reply && port.postMessage(reply, reply.kind === 'listed' ? folderBlocks(reply.folder) : []),
      );
    settled = Promise.all([settled, handled]);
    if (!isRead) opened = handled;
  });
};

if (parentPort) await run(workerData as WorkerSetup, parentPort);
