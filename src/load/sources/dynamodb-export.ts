// A full export of a DynamoDB table: `manifest-summary.json`, `manifest-files.json` and gzip files under `data/`.
// Its items are joined into one file, so that their columns do not depend on how DynamoDB divided them, and so that
// an export is loaded whole or not at all.

import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { type DataFile, dynamodbJson, gunzipChunks, maxUnpacked, spool } from '../../files/files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { openStore } from '../../platform/store/open-store.ts';
import { ObjectNotFoundError } from '../../platform/store/store.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { sumOf } from '../../shared/sum.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { SourceDeps } from './files.ts';
import { exportReadAsJsonNotice } from './notices.ts';

const summaryName = 'manifest-summary.json';
const listName = 'manifest-files.json';

const summaryShape = z.object({
  itemCount: z.int().min(0),
  outputFormat: z.string(),
  exportType: z.string().default('FULL_EXPORT'),
});

const entryShape = z.object({ itemCount: z.int().min(0), dataFileS3Key: z.string() });

type Entry = z.output<typeof entryShape>;

type Content = { readonly size: number; readonly stream: () => AsyncIterable<Uint8Array> };

type ExportFolder = AsyncDisposable & {
  readonly name: string;
  readonly get: (path: string) => Promise<Content>;
};

const openFolder = async ({ s3, signal }: SourceDeps, name: string): Promise<ExportFolder> => {
  if (name.startsWith('s3://')) {
    const [, bucket = '', prefix = ''] = /^(s3:\/\/[^/]*)\/?(.*)$/s.exec(name) ?? [];
    const { store, close } = await openStore(bucket, { s3 });
    return {
      name,
      get: (path) => store.get(posix.join(prefix, path), { signal }),
      [Symbol.asyncDispose]: close,
    };
  }

  const get = async (path: string): Promise<Content> => {
    const { size } = await stat(join(name, path));
    return { size, stream: () => createReadStream(join(name, path)) };
  };
  return { name, get, [Symbol.asyncDispose]: async () => {} };
};

const copyAgain = 'copy the export again, or make a new one';

const requireFile = async (folder: ExportFolder, path: string, advice = copyAgain): Promise<Content> => {
  try {
    return await folder.get(path);
  } catch (error) {
    const isMissing = error instanceof ObjectNotFoundError || ['ENOENT', 'ENOTDIR'].includes(codeOf(error));
    throw isMissing ? new FileError('damaged', folder, `${path} is missing; ${advice}`) : error;
  }
};

/** Returns the export's data files. */
const readManifest = async (folder: ExportFolder): Promise<Entry[]> => {
  const unfinished =
    'either the export has not finished, or this is not its folder, which ends in AWSDynamoDB/ID';
  const read = async (path: string): Promise<string> =>
    text((await requireFile(folder, path, unfinished)).stream());
  const parse = <Value>(path: string, shape: z.ZodType<Value>, json: string): Value => {
    try {
      return shape.parse(JSON.parse(json));
    } catch {
      throw new FileError('damaged', folder, `${path} is damaged or incomplete; ${copyAgain}`);
    }
  };

  const { exportType, outputFormat, itemCount } = parse(summaryName, summaryShape, await read(summaryName));
  if (exportType !== 'FULL_EXPORT') {
    throw new FileError(
      'unsupported-format',
      folder,
      'this is an incremental export, which has only changes; make a full export',
    );
  }
  if (outputFormat !== 'DYNAMODB_JSON') {
    throw new FileError(
      'unsupported-format',
      folder,
      `this export is in ${outputFormat} format; export the table as DYNAMODB_JSON`,
    );
  }

  const lines = (await read(listName)).split('\n').filter((line) => line.trim() !== '');
  const entries = lines.map((line) => parse(listName, entryShape, line));
  const listed = sumOf(entries, (entry) => entry.itemCount);
  if (listed !== itemCount) {
    throw new FileError(
      'damaged',
      folder,
      `${listName} lists ${plainCount(listed, 'item')}, but ${summaryName} states ${itemCount}; ${copyAgain}`,
    );
  }
  return entries;
};

const newline = 0x0a;

/** Yields a data file's lines, the last of them with a line break too, and checks their number. */
async function* readDataFile(folder: ExportFolder, entry: Entry): AsyncGenerator<Buffer> {
  // The key is the one in the original bucket, and the export may have been copied since.
  const path = `data/${posix.basename(entry.dataFileS3Key)}`;
  const file = { name: `${folder.name}/${path}` };
  const { size, stream } = await requireFile(folder, path);

  let items = 0;
  let isInLine = false;
  for await (const chunk of size === 0 ? [] : gunzipChunks(file, stream(), maxUnpacked(size))) {
    for (let from = 0; from < chunk.length; ) {
      const end = chunk.indexOf(newline, from);
      if (!isInLine && end !== from) items++;
      isInLine = end < 0;
      from = isInLine ? chunk.length : end + 1;
    }
    yield chunk;
  }
  if (isInLine) yield Buffer.of(newline);

  if (items !== entry.itemCount) {
    throw new FileError(
      'damaged',
      file,
      `it has ${plainCount(items, 'item')}, but the manifest states ${entry.itemCount}; ${copyAgain}`,
    );
  }
}

async function* readItems(folder: ExportFolder): AsyncGenerator<Buffer> {
  for (const entry of await readManifest(folder)) yield* readDataFile(folder, entry);
}

/**
 * Fetches the export in a local folder or under an `s3://` prefix. `source` may also be its summary manifest, which is
 * what DynamoDB's DescribeExport returns.
 * @throws ExpectedError if it is not a complete, full export in DynamoDB JSON
 */
export const fetchDynamoDbExport = async (deps: SourceDeps, source: string): Promise<DataFile> => {
  const name = source.replace(/\/(manifest-summary\.json)?$/, '');

  try {
    await using folder = await openFolder(deps, name);
    return { ...(await spool(deps, name, readItems(folder))), format: dynamodbJson };
  } catch (error) {
    deps.signal?.throwIfAborted();
    if (error instanceof ExpectedError) throw error;
    throw new ExpectedError(`cannot read ${source}: ${messageOf(error)}`, 1, { cause: error });
  }
};

const exportedFile = /^(.*)\/manifest-summary\.json$|^(.*AWSDynamoDB\/[^/]+)\/data\/[^/]+\.gz$/;

/** Names `--format` if files that are read as plain JSON belong to an export. */
export const exportNotices = (files: readonly { readonly name: string }[]): Notice[] => {
  const found = files.map(({ name }) => exportedFile.exec(name)).find(Boolean);
  if (!found) return [];

  return [exportReadAsJsonNotice({ folder: found[1] ?? found[2] })];
};
