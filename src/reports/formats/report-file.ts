import { createHash } from 'node:crypto';
import { blocksOf } from '../../platform/io/source.ts';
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
 * Writes a file and hashes it. DuckDB's threads write a file's blocks in any order, so it is read only once it is whole.
 * It is not synced to disk, because only its copy in the object store is used after a crash.
 */
export const writeHashed = async (
  path: string,
  write: () => Promise<number>,
): Promise<Hashed & { rows: number }> => {
  const rows = await write();

  const hash = createHash('sha256');
  let bytes = 0;
  for await (const block of blocksOf({ name: path, path })) {
    hash.update(block);
    bytes += block.length;
  }
  return { bytes, sha256: hash.digest('hex'), rows };
};
