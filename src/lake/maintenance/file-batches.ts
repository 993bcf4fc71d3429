import type { ScanFile } from '../iceberg/scan/scan.ts';
import { textLiteral } from '../query/trino-types.ts';
import { scannedBytes } from '../scan-groups.ts';

export type BatchLimits = {
  /** Maximum compressed bytes of a batch's files. Default: no limit. */
  readonly maxBytes?: number;
  /** How many times one statement lists each file's path. */
  readonly listings: number;
};

const maxBatchFiles = 1_000;

/** Maximum total length of the paths in one statement. Athena accepts statements of up to 262,144 bytes. */
const maxPathBytes = 200_000;

/** Splits files, in their order, into batches whose paths fit in one statement. */
export const fileBatches = <File extends ScanFile>(
  files: readonly File[],
  { maxBytes = Number.POSITIVE_INFINITY, listings }: BatchLimits,
): File[][] => {
  const batches: File[][] = [];
  let [bytes, pathBytes] = [0, 0];

  for (const each of files) {
    const last = batches.at(-1);
    const listed = listings * Buffer.byteLength(`${textLiteral(each.file.path)}, `);
    bytes += scannedBytes(each);
    pathBytes += listed;

    if (last && bytes <= maxBytes && pathBytes <= maxPathBytes && last.length < maxBatchFiles) {
      last.push(each);
    } else {
      batches.push([each]);
      [bytes, pathBytes] = [scannedBytes(each), listed];
    }
  }
  return batches;
};

/** Prints the relation of a table's rows that lie in these files. */
export const rowsInFiles = (table: string, files: readonly ScanFile[]): string =>
  `(SELECT * FROM ${table} WHERE "$path" IN (${files.map(({ file }) => textLiteral(file.path)).join(', ')}))`;
