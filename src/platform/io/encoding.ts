// Turns the bytes of a file into text. A byte order mark decides, valid UTF-8 is UTF-8, and anything else is
// Windows-1252.
//
// iconv-lite does not decode the part of Windows-1252 that is Latin-1: `lastro load` of a bank's 100 MB export
// takes 1.12 times the CPU time with it.

import { isAscii, isUtf8 } from 'node:buffer';
import { createRequire } from 'node:module';
import type Iconv from 'iconv-lite';
import { FileError } from './file-error.ts';

export type EncodingOptions = {
  /** The encoding of a file without a byte order mark. Default: UTF-8 if the file is valid UTF-8. */
  readonly encoding?: string;
  /** The encoding of a table's earlier files. It takes the place of Windows-1252. */
  readonly storedEncoding?: string;
  /** What messages call the option that sets the encoding. Default: `--encoding`. */
  readonly encodingOption?: string;
};

/** Decodes the chunks of one file. `encoding` may change from `utf-8` at the first chunk that is not ASCII. */
export type Decoder = {
  readonly encoding: string;
  /**
   * Decodes the next chunk.
   * @throws FileError naming the line that cannot be decoded
   */
  readonly write: (chunk: Uint8Array) => string;
  /** Takes whole lines that `checkedText` has accepted in the present `encoding`. UTF-8 stays undecoded. */
  readonly writeChecked: (bytes: Buffer, lines: number) => string | Buffer;
  readonly end: () => string;
};

// iconv-lite is loaded on demand: every command reads some files, but nearly all are UTF-8 and do not need it.
// TextDecoder lacks the MS-DOS code pages, and that of Node 20 reads Windows-1252 as Latin-1.
const iconv = (): typeof Iconv => createRequire(import.meta.url)('iconv-lite');

/** In hexadecimal. UTF-32 comes first, because its little-endian mark starts with that of UTF-16. */
const byteOrderMarks = [
  ['fffe0000', 'utf-32le'],
  ['0000feff', 'utf-32be'],
  ['fffe', 'utf-16le'],
  ['feff', 'utf-16be'],
  ['efbbbf', 'utf-8'],
] as const;

/** How many bytes are read before any is decoded. */
const headBytes = 128;

const markedEncoding = (head: Buffer): string | undefined =>
  byteOrderMarks.find(([mark]) => head.toString('hex', 0, 4).startsWith(mark))?.[1];

const isWide = (encoding = ''): boolean => /^(utf|ucs)-?(16|32|2|4)/.test(encoding);

/** UTF-16 and UTF-32 pad ASCII characters with zero bytes. Such text would pass as valid UTF-8. */
const hasPaddedText = (head: Buffer): boolean =>
  /([\t-~]\0{1,3}){3}/.test(head.toString('latin1', 0, headBytes));

const mixed = 'the file mixes UTF-8 with another encoding';

/** What the accents of other encodings turn into when they are read as Windows-1252. Such a file is refused. */
const garbledAccents = [
  // `Ã£` for `ã`. A word may end in `Ã`, so the signs that can follow a word are left out.
  { pattern: /[ÂÃ][^\0-\x7fÀ-ÿ\u00a0’”»…–—™®]|â€/, problem: mixed, examples: 'windows-1252' },
  // `JoÆo Gon‡alves` or `Jo‹o`.
  {
    pattern: /[‚ƒ‡ˆ‹](?<=[A-Za-z].)|Æo(?<=[A-Za-z]..)/,
    problem: 'the accents are not those of Windows-1252',
    examples: 'cp850 (MS-DOS), macintosh or windows-1252',
  },
];

/** As in browsers, Latin-1 is Windows-1252: files with that label often contain its quotes and dashes. */
const latin1 = /^(latin-?1|iso-?8859-1)$/i;

/** @throws FileError if the encoding is unknown */
const canonicalName = (name: string, encoding: string | undefined): string | undefined => {
  if (encoding !== undefined && !iconv().encodingExists(encoding)) {
    const problem = `unknown encoding "${encoding}"; try utf-8, utf-16 or windows-1252`;
    throw new FileError('encoding', { name }, problem);
  }
  return encoding
    ?.toLowerCase()
    .replace(/^utf8$/, 'utf-8')
    .replace(latin1, 'windows-1252');
};

/** Windows-1252 is Latin-1, except for 32 rare characters. */
const decodeWindows1252 = (bytes: Buffer): string =>
  bytes
    .toString('latin1')
    .replace(/[\x80-\x9f]+/g, (rare) => iconv().decode(Buffer.from(rare, 'latin1'), 'windows-1252'));

/** Returns the length of the bytes, excluding an incomplete UTF-8 sequence at the end. */
const completeLength = (bytes: Buffer): number => {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0;
    if (byte < 0x80) break;
    if (byte >= 0xc0)
      return back < (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2) ? bytes.length - back : bytes.length;
  }
  return bytes.length;
};

const countLines = (text: string): number => {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) count++;
  return count;
};

const linesBeforeInvalidUtf8 = (bytes: Buffer): number =>
  bytes
    .toString('latin1')
    .split('\n')
    .findIndex((text) => !isUtf8(Buffer.from(text, 'latin1')));

/**
 * Opens a decoder, which drops a byte order mark. It refuses what would come out garbled: bytes that the encoding
 * lacks, UTF-16 without a mark, and garbled accents.
 * @param options left out by a reader whose user cannot set the encoding
 * @throws FileError if an encoding in `options` is unknown
 */
export const openDecoder = (name: string, options?: EncodingOptions): Decoder => {
  const stated = canonicalName(name, options?.encoding);
  const stored = canonicalName(name, options?.storedEncoding);
  const storedLegacy = stored === 'utf-8' || isWide(stored) ? undefined : stored;
  // Latin-1 has control characters at the five bytes that Windows-1252 lacks.
  const allowsEveryByte = latin1.test(options?.encoding ?? options?.storedEncoding ?? '');
  const option = options && (options.encodingOption ?? '--encoding');

  let encoding = stated;
  let marked: string | undefined;
  let library: ReturnType<typeof Iconv.getDecoder> | undefined;
  let carried: Buffer = Buffer.alloc(0);
  let isStart = true;
  let line = 1;
  /** The last chunk's text. Its lines are counted only if another chunk follows. */
  let uncounted = '';

  const refuse = (problem: string, linesBefore: number, examples: string): never => {
    const other = option && !marked ? `, or name its encoding with ${option}, such as ${examples}` : '';
    throw new FileError(
      'encoding',
      { name, line: line + linesBefore },
      `${problem}; save it as UTF-8${other}`,
    );
  };

  const readHead = (head: Buffer): void => {
    marked = markedEncoding(head);
    encoding = marked ?? stated;
    if (marked || isWide(stated) || !hasPaddedText(head)) return;

    if (stated === undefined && isWide(stored)) encoding = stored;
    else refuse('the file looks like UTF-16 without a byte order mark', 0, 'utf-16le or utf-16be');
  };

  const decodeUtf8 = (bytes: Buffer): string => {
    if (isUtf8(bytes)) return bytes.toString('utf8');

    const problem = (marked ?? stated) ? 'the text is not valid utf-8' : mixed;
    return refuse(problem, linesBeforeInvalidUtf8(bytes), 'windows-1252');
  };

  const decodeOther = (bytes: Buffer, from: string): string => {
    if (from !== 'windows-1252')
      library ??= iconv().getDecoder(from as Parameters<typeof Iconv.getDecoder>[0]);
    const text = library?.write(bytes) ?? decodeWindows1252(bytes);
    if (isWide(from)) return text;

    const isAssumed = (stated ?? storedLegacy) === undefined;
    for (const { pattern, problem, examples } of isAssumed ? garbledAccents : []) {
      const at = text.search(pattern);
      if (at >= 0) refuse(problem, countLines(text.slice(0, at)), examples);
    }

    const unknownAt = allowsEveryByte ? -1 : text.indexOf('\ufffd');
    if (unknownAt >= 0) {
      refuse(
        `the text is not valid ${from}`,
        countLines(text.slice(0, unknownAt)),
        'cp850, macintosh or latin1',
      );
    }
    return text;
  };

  const decode = (bytes: Buffer): string => {
    if (encoding === undefined && !isAscii(bytes)) {
      encoding = isUtf8(bytes) ? 'utf-8' : (storedLegacy ?? 'windows-1252');
    }
    return encoding === undefined || encoding === 'utf-8' ? decodeUtf8(bytes) : decodeOther(bytes, encoding);
  };

  const take = (chunk: Uint8Array, isLast: boolean): string => {
    const bytes = carried.length === 0 && Buffer.isBuffer(chunk) ? chunk : Buffer.concat([carried, chunk]);
    const length = isLast ? bytes.length : isStart && bytes.length < headBytes ? 0 : completeLength(bytes);
    carried = Buffer.from(bytes.subarray(length));
    if (length === 0) return '';

    if (isStart) readHead(bytes);
    line += countLines(uncounted);
    const text = decode(bytes.subarray(0, length));
    uncounted = text;

    const wasStart = isStart;
    isStart = false;
    return wasStart ? text.replace(/^\ufeff+/, '') : text;
  };

  return {
    get encoding() {
      return encoding ?? 'utf-8';
    },
    write: (chunk) => take(chunk, false),
    writeChecked: (bytes, lines) => {
      if (encoding === undefined && !isAscii(bytes)) encoding = 'utf-8';
      line += lines;
      return encoding === 'windows-1252' ? decodeWindows1252(bytes) : bytes;
    },
    end: () => take(new Uint8Array(), true) + (library?.end() ?? ''),
  };
};

/**
 * Decodes whole lines from the middle of a file in UTF-8 or Windows-1252. Returns undefined if the file's decoder
 * might refuse them, whichever options it has.
 */
export const checkedText = (bytes: Buffer, encoding: string): string | undefined => {
  const decoder = openDecoder('');
  try {
    const text = decoder.write(bytes) + decoder.end();
    return decoder.encoding === encoding || isAscii(bytes) ? text : undefined;
  } catch (error) {
    if (error instanceof FileError) return undefined;
    throw error;
  }
};
