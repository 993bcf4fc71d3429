import type { S3Bulk } from '../../platform/store/s3-bulk.ts';
import { comparableEtag } from '../listing/listing.ts';
import { deferFile, keyAt, type ReadFiles, type ReadWork } from './stage-contents.ts';

/** Reads S3 objects concurrently. Each is parsed as it arrives, so only objects in flight are in memory. */
export const objectFiles =
  (work: ReadWork, bulk: S3Bulk, stream: (key: string) => AsyncIterable<Buffer>): ReadFiles =>
  async (chunk, result) => {
    await bulk.read({
      count: chunk.names.length,
      object: (index) => ({
        key: keyAt(chunk, index),
        size: chunk.sizes[index] as number,
        etag: comparableEtag(chunk.versions?.[index]),
      }),
      // Read one byte more than the size limit, to detect an object that is too large.
      maxBytes: work.limits.maxFileBytes + 1,
      onContent: (index, bytes, length) =>
        work.take(result, index, keyAt(chunk, index), { bytes, length }, chunk.known.get(index) ?? []),
      onFailure: (index, error) => deferFile(result, index, error),
    });
    await work.takeLarge(chunk, result, (index) => stream(keyAt(chunk, index)));
  };
