import { isAscii, isUtf8 } from 'node:buffer';
import { createRequire } from 'node:module';
import type Iconv from 'iconv-lite';
import { FileError } from './file-error.ts';

/**
 * Decodes the chunks of one file to text. `encoding` starts as `utf-8`, and may change at the first non-ASCII
 * byte.
 */
export type Decoder = {
  readonly encoding: string;
  /**
   * Decodes the next chunk.
   * @throws FileError naming the line that cannot be decoded
   */
  readonly write: (chunk: Uint8Array) => string;
  readonly end: () => string;
};

// iconv-lite is loaded on demand: every command reads some files, but nearly all are UTF-8 and do not need
// it.
const iconv = (): typeof Iconv => createRequire(import.meta.url)('iconv-lite');

/**
 * The encodings of Excel's "CSV", "CSV (MS-DOS)" and "CSV (Macintosh)". If they fit a file equally well, the
 * first is chosen.
 */
const legacyEncodings = ['windows-1252', 'cp850', 'macintosh'] as const;
const usualCharacters = /[áàâãçéêíóôõúüñèëîïöÁÀÂÃÇÉÊÍÓÔÕÚÜÑºª°§€‘’“”–—…\u00a0]/g;

const guessLegacy = (bytes: Buffer): string => {
  const scores = legacyEncodings.map(
    (name) => iconv().decode(bytes, name).match(usualCharacters)?.length ?? 0,
  );
  const best = Math.max(...scores);
  // A single odd character such as ½ or ¢ is no evidence against Windows-1252: another encoding must yield
  // clearly more of the usual characters.
  const isClear = best >= 2 && best >= 1.5 * (scores[0] ?? 0);
  return (isClear ? legacyEncodings[scores.indexOf(best)] : undefined) ?? 'windows-1252';
};

/**
 * Detects UTF-16 or UTF-32 from a byte order mark, or UTF-16 from the zero bytes that Latin text has in it.
 */
const wideEncoding = (head: Buffer): string | undefined => {
  const start = head.subarray(0, 4).toString('hex');
  if (start === 'fffe0000') return 'utf-32le';
  if (start === '0000feff') return 'utf-32be';
  if (start.startsWith('fffe')) return 'utf-16le';
  if (start.startsWith('feff')) return 'utf-16be';
  const sample = head.subarray(0, 512);
  const zeros = (parity: number): number =>
    sample.filter((byte, at) => byte === 0 && at % 2 === parity).length;
  const [even, odd] = [zeros(0), zeros(1)];
  if (Math.max(even, odd) <= sample.length / 4 || Math.min(even, odd) > sample.length / 20) return undefined;
  return odd > even ? 'utf-16le' : 'utf-16be';
};

/**
 * Whether a significant share of the non-ASCII bytes forms UTF-8 sequences. A few occur in Windows-1252 by
 * chance.
 */
const hasUtf8Text = (bytes: Buffer, minimum: number): boolean => {
  const text = bytes.toString('latin1');
  const sequences = text.match(/\xc3[\x80-\xbf]|\xe2\x80[\x80-\xbf]/g)?.length ?? 0;
  return sequences >= minimum && sequences * 8 >= (text.match(/[\x80-\xff]/g)?.length ?? 0);
};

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

/** Several times faster than iconv: Windows-1252 is Latin-1, except for 32 rare characters. */
const decodeWindows1252 = (bytes: Buffer): string =>
  bytes
    .toString('latin1')
    .replace(/[\x80-\x9f]+/g, (rare) => iconv().decode(Buffer.from(rare, 'latin1'), 'windows-1252'));

/**
 * Detects the encoding while it reads, unless `given` names it: UTF-16 and UTF-32 by their first bytes, then UTF-8 if
 * the first accents are valid UTF-8, otherwise Windows-1252 (or DOS or Mac Roman, if the accents clearly are).
 * A byte order mark is dropped. A file that mixes UTF-8 with another encoding is rejected.
 * @throws FileError if `given` is unknown
 */
export const openDecoder = (name: string, given?: string): Decoder => {
  if (given !== undefined && !iconv().encodingExists(given))
    throw new FileError(
      'encoding',
      { name },
      `unknown encoding "${given}"; try utf-8, utf-16 or windows-1252`,
    );
  // As in browsers, Latin-1 is read as Windows-1252: files labelled Latin-1 often contain Windows-1252 quotes
  // and dashes.
  let encoding = given
    ?.toLowerCase()
    .replace(/^utf8$/, 'utf-8')
    .replace(/^(latin-?1|iso-?8859-1)$/, 'windows-1252');
  let other: ReturnType<typeof Iconv.getDecoder> | undefined;
  let carried: Buffer = Buffer.alloc(0);
  let isStart = true;
  let line = 1;

  const reject = (bytes: Buffer, isWrong: (line: Buffer) => boolean): never => {
    const lines = bytes.toString('latin1').split('\n');
    const at = Math.max(
      0,
      lines.findIndex((text) => isWrong(Buffer.from(text, 'latin1'))),
    );
    const problem = given
      ? `the text is not valid ${given}; pass another --encoding, or none to detect it`
      : 'the file mixes UTF-8 with another encoding; save all of it as UTF-8';
    throw new FileError('encoding', { name, line: line + at }, problem);
  };

  const decode = (bytes: Buffer): string => {
    if (encoding === undefined && !isAscii(bytes))
      encoding = isUtf8(bytes) || hasUtf8Text(bytes, 1) ? 'utf-8' : guessLegacy(bytes);
    if (encoding === undefined || encoding === 'utf-8') {
      if (!isUtf8(bytes)) reject(bytes, (text) => !isUtf8(text));
      return bytes.toString('utf8');
    }
    if (!given && !encoding.startsWith('utf') && bytes.includes(0xc3) && hasUtf8Text(bytes, 3))
      reject(bytes, (text) => !isAscii(text) && isUtf8(text));
    if (encoding === 'windows-1252') return decodeWindows1252(bytes);
    other ??= iconv().getDecoder(encoding as Parameters<typeof Iconv.getDecoder>[0]);
    return other.write(bytes);
  };

  const take = (chunk: Uint8Array, isLast: boolean): string => {
    const bytes = carried.length === 0 && Buffer.isBuffer(chunk) ? chunk : Buffer.concat([carried, chunk]);
    const length = isLast ? bytes.length : isStart && bytes.length < 512 ? 0 : completeLength(bytes);
    carried = Buffer.from(bytes.subarray(length));
    if (length === 0) return '';
    if (isStart) encoding ??= wideEncoding(bytes);
    const text = decode(bytes.subarray(0, length));
    line += countLines(text);
    const wasStart = isStart;
    isStart = false;
    return wasStart ? text.replace(/^\ufeff+/, '') : text;
  };

  return {
    get encoding() {
      return encoding ?? 'utf-8';
    },
    write: (chunk) => take(chunk, false),
    end: () => take(new Uint8Array(), true) + (other?.end() ?? ''),
  };
};
