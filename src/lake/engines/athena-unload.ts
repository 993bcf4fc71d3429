import { createWriteStream } from 'node:fs';
import { mkdtempDisposable, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { QueryExecution } from '@aws-sdk/client-athena';
import { mapSettled } from '../../platform/concurrency.ts';
import { openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import type { StoredObject } from '../../platform/store/store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { keyOf } from '../iceberg/io.ts';
import { QueryError, type Scratch } from '../query/engine.ts';
import { textLiteral } from '../query/trino-types.ts';

const downloadsAtOnce = 4;

/**
 * Returns the S3 URL of a path under the query's temporary prefix.
 * @throws QueryError if the object store is not on S3, the only place Athena can write to
 */
export const scratchUrl = ({ store, prefix }: Scratch, below: string): string => {
  if (!store.url.startsWith('s3://'))
    throw new QueryError(`Athena needs an object store on S3 to write to, found ${store.url}`, {
      fault: 'engine',
    });
  return `${store.url}/${prefix}${below}`;
};

/** Builds the UNLOAD statement. Athena requires an empty target, so each query has its own prefix. */
export const unloadSql = (query: string, scratch: Scratch): string =>
  `UNLOAD (${query}\n) TO ${textLiteral(scratchUrl(scratch, 'data/'))} WITH (format = 'PARQUET', compression = 'SNAPPY')`;

/**
 * Downloads the files of a finished UNLOAD and merges them into one Parquet file. S3 listings are strongly
 * consistent, so listing finds them all. If Athena's manifest is in the same store, it must name the same
 * files.
 */
export const collectUnloaded = async (
  { scratch, execution, signal }: { scratch: Scratch; execution: QueryExecution; signal: AbortSignal },
  file: string,
): Promise<{ rows: number; bytes: number }> => {
  const objects = (await Array.fromAsync(scratch.store.list(`${scratch.prefix}data/`))).filter(
    ({ key }) => !key.endsWith('/'),
  );
  await checkManifest(scratch, execution, objects);
  if (objects.length === 0) throw new QueryError("Athena's UNLOAD wrote no files", { fault: 'engine' });
  await using folder = await mkdtempDisposable(`${file}.parts-`);
  const parts = await mapSettled(objects, downloadsAtOnce, async (object, n) => {
    const part = join(folder.path, `${n}.parquet`);
    const body = await scratch.store.get(object.key, { signal });
    await pipeline(body.stream(), createWriteStream(part), { signal });
    const { size } = await stat(part);
    if (size !== object.size)
      throw new Error(`expected ${object.size} bytes of ${object.key}, found ${size}`);
    return part;
  });
  signal.throwIfAborted();
  return await joinParts(parts, folder.path, file);
};

const checkManifest = async (
  { store }: Scratch,
  execution: QueryExecution,
  objects: readonly StoredObject[],
): Promise<void> => {
  const key = keyOf(store, execution.Statistics?.DataManifestLocation ?? '');
  // An Athena workgroup that enforces its own settings writes the list of exported files (the manifest)
  // outside Lastro's object store, so it cannot be checked.
  if (key === null) return;
  const manifest = await (await store.get(key)).bytes();
  const named = manifest
    .toString()
    .split(/\r?\n/)
    .filter((line) => line !== '');
  const found = new Set(objects.map((object) => object.key));
  const missing = named.filter((name) => !found.has(keyOf(store, name) ?? ''));
  if (missing.length > 0 || named.length !== found.size)
    throw new QueryError(
      `expected the ${plainCount(named.length, 'file')} listed in Athena's manifest, found ${found.size} (${missing.length} missing)`,
      { fault: 'engine' },
    );
};

const joinParts = async (
  parts: readonly string[],
  folder: string,
  file: string,
): Promise<{ rows: number; bytes: number }> => {
  await using session = await openDuckDb({ temporaryParent: folder });
  const whole = join(folder, 'whole.parquet');
  const result = await session.connection.run(
    `COPY (SELECT * FROM read_parquet([${parts.map(quoteText).join(', ')}])) TO ${quoteText(whole)} (FORMAT parquet, COMPRESSION zstd)`,
  );
  const rows = Number((await result.getRows())[0]?.[0] ?? 0);
  await rename(whole, file);
  return { rows, bytes: (await stat(file)).size };
};

/** Deletes all objects under the scratch prefix. */
export const clearScratch = async ({ store, prefix }: Scratch): Promise<void> => {
  const keys = (await Array.fromAsync(store.list(prefix))).map(({ key }) => key);
  await mapSettled(keys, downloadsAtOnce, (key) => store.remove(key));
};
