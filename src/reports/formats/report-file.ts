import { createHash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { codeOf } from '../../shared/errors.ts';
import type { ProducedReport, ReportFormat } from '../contract.ts';

export const contentTypes: { readonly [Format in ReportFormat]: string } = {
  csv: 'text/csv; charset=utf-8; header=present',
  json: 'application/json',
  ndjson: 'application/x-ndjson',
  parquet: 'application/vnd.apache.parquet',
  xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet',
  pdf: 'application/pdf',
};

type Hashed = Pick<ProducedReport, 'bytes' | 'sha256'>;

/**
 * Hashes the file while it is being written. All formats write sequentially; a rewrite of earlier bytes would
 * be caught when the upload hashes it again. Waits for both the writing and the hashing even on failure,
 * because DuckDB must not be closed during a write.
 */
export const writeHashed = async (
  path: string,
  write: () => Promise<number>,
): Promise<Hashed & { rows: number }> => {
  const written = new AbortController();
  const [rows, hashed] = await Promise.allSettled([
    write().finally(() => written.abort()),
    hashGrowing(path, written.signal),
  ]);
  if (rows.status === 'rejected') throw rows.reason;
  if (hashed.status === 'rejected') throw hashed.reason;
  return { ...hashed.value, rows: rows.value };
};

/**
 * Hashes a file as it grows, until `written` aborts. The file is not synced to disk, because only its copy in
 * the object store is used after a crash.
 */
const hashGrowing = async (path: string, written: AbortSignal): Promise<Hashed> => {
  const hash = createHash('sha256');
  // Reuse one buffer: a stream allocates for each chunk and takes twice as long.
  const buffer = Buffer.allocUnsafe(1024 * 1024);
  let handle: FileHandle | undefined;
  let bytes = 0;
  try {
    for (;;) {
      // Check before reading: if the writer had already finished, an empty read means the end of the file.
      const isLast = written.aborted;
      handle ??= await openExisting(path);
      const { bytesRead } = (await handle?.read(buffer, 0, buffer.length, bytes)) ?? { bytesRead: 0 };
      hash.update(buffer.subarray(0, bytesRead));
      bytes += bytesRead;
      if (bytesRead > 0) continue;
      if (isLast) return { bytes, sha256: hash.digest('hex') };
      await sleep(10, undefined, { signal: written }).catch(() => {});
    }
  } finally {
    await handle?.close();
  }
};

const openExisting = (path: string): Promise<FileHandle | undefined> =>
  open(path, 'r').catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  });
