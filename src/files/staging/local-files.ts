import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { pipeline as pipe } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf, headOf } from '../../platform/io/source.ts';
import { isZip, openZip } from '../../platform/io/zip.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import type { OnNotice } from '../../shared/notice.ts';
import type { FileFormat } from '../formats/format.ts';
import { formatOf } from '../formats/formats.ts';
import { workbookPartOf } from '../xlsx/workbook.ts';
import { chooseMembers, type MemberChoice } from './members.ts';
import { memberSkippedNotice } from './notices.ts';

export type LocalFile = { readonly name: string; readonly path: string };

/** A local file with its detected format; never a gzip or zip archive. */
export type DataFile = LocalFile & {
  readonly format: FileFormat;
  /** The name of the zip archive that had the file. */
  readonly archive?: string;
};

export type Scratch = MemberChoice & {
  readonly folder: string;
  readonly signal?: AbortSignal;
  readonly notice?: OnNotice;
};

/** An archive may unpack to 1 GB, or to 200 times its size if that is more. Tables compress about tenfold. */
export const maxUnpacked = (packed: number): number => Math.max(2 ** 30, 200 * packed);
const maxArchiveDepth = 2;

/** Matches archive entries that are not data, such as READMEs, images and hidden files. */
const notData =
  /(^|\/)(\.|__MACOSX\/|~\$|(readme|leia-?me|license)[^/]*$)|\.(pdf|docx?|md|html?|png|jpe?g|xml|ini|db)$/i;

/** Writes a stream to a file in the scratch folder. */
export const spool = async (
  { folder, signal }: Scratch,
  name: string,
  chunks: AsyncIterable<Uint8Array>,
): Promise<LocalFile> => {
  const path = join(folder, randomUUID());
  await pipe(chunks, createWriteStream(path, { mode: 0o600 }), { signal });
  return { name, path };
};

const tooLarge = (file: Pick<LocalFile, 'name'>): FileError =>
  new FileError('too-large', file, 'the archive unpacks to more than 200 times its size; unpack it first');

/** Unpacks a gzip stream to at most `limit` bytes. @throws FileError */
export async function* gunzipChunks(
  file: Pick<LocalFile, 'name'>,
  packed: AsyncIterable<Uint8Array>,
  limit: number,
): AsyncGenerator<Buffer> {
  let size = 0;
  try {
    for await (const chunk of pipeline(
      Readable.from(packed),
      createGunzip({ chunkSize: 1 << 18 }),
      () => {},
    )) {
      size += chunk.length;
      if (size > limit) throw tooLarge(file);
      yield chunk;
    }
  } catch (error) {
    if (!codeOf(error).startsWith('Z_')) throw error;
    throw new FileError('damaged', file, `the gzip file is damaged or incomplete (${messageOf(error)})`);
  }
}

/**
 * Returns the file itself, or its data files if it is a gzip or zip archive (detected by content).
 * @throws FileError
 */
export const unpack = async (
  scratch: Scratch,
  file: LocalFile,
  depth = 0,
  outerLimit?: number,
): Promise<DataFile[]> => {
  const head = await headOf(file);
  const isGzip = head[0] === 0x1f && head[1] === 0x8b;
  const data = [{ ...file, format: formatOf(file.name, head) }];
  if (!isGzip && !isZip(head)) return data;
  using zip = isGzip ? undefined : await openZip(file);
  if (zip && (await workbookPartOf(file.name, zip))) return data;
  if (zip?.entries.some(({ name }) => name === 'mimetype' || name === '[Content_Types].xml'))
    throw new FileError(
      'unsupported-format',
      file,
      'this document is not an XLSX workbook; save it as .xlsx or .csv',
    );
  if (depth >= maxArchiveDepth)
    throw new FileError('too-large', file, 'archives are nested too deeply; unpack it first');
  const limit = outerLimit ?? maxUnpacked((await stat(file.path)).size);
  if (!zip) {
    const unpacked = await spool(scratch, file.name, gunzipChunks(file, chunksOf(file), limit));
    return unpack(scratch, unpacked, depth + 1, limit);
  }

  const chosen = new Set(
    chooseMembers(
      file.name,
      zip.entries.map(({ name }) => name),
      scratch,
    ),
  );
  const entries = zip.entries
    .filter(({ name }) => chosen.has(name))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const total = entries.reduce((sum, { size }) => sum + size, 0);
  if (total > limit) throw tooLarge(file);
  const files: DataFile[] = [];
  for (const { name, size, chunks } of entries) {
    if (!notData.test(name)) {
      const share = (limit * size) / (total || 1);
      const member = await spool(scratch, `${file.name}/${name}`, chunks());
      for (const one of await unpack({ ...scratch, member: undefined }, member, depth + 1, share))
        files.push({ ...one, archive: file.name });
    } else if (!name.includes('__MACOSX/'))
      scratch.notice?.(memberSkippedNotice({ fileName: file.name, name }));
  }
  return files;
};
