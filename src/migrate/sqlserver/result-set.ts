import { ExpectedError } from '../../platform/errors.ts';
import { type ColumnRules, incomplete, type ReadValue, readColumns, requireBytes } from './columns.ts';
import { type CopyText, drainText, endField, endRow, openCopyText, reserve, writeNull } from './copy-text.ts';
import { SqlServerError } from './errors.ts';
import type { Losses, Unstorable } from './values.ts';

/**
 * How much of a result set has been read so far. `losses` counts, per column, the values that PostgreSQL
 * cannot store exactly.
 */
export type ReadProgress = { rows: number; losses: Losses[] };

export const newReadProgress = (): ReadProgress => ({ rows: 0, losses: [] });

export type ReadOptions = {
  /** For each column, how to handle characters that PostgreSQL cannot store. */
  readonly unstorable?: readonly Unstorable[];
  /** Approximate size of each output block, in bytes. */
  readonly blockBytes?: number;
};

type Parser = {
  readonly out: CopyText;
  readonly reading: ReadProgress;
  readonly rules: readonly Unstorable[];
  /** How the values of each column are read. */
  columns: readonly ReadValue[];
  /**
   * Values in the current row that PostgreSQL cannot store exactly. They are counted only once the row is
   * complete, because a partial row is parsed again.
   */
  readonly noted: { column: number; kind: keyof Losses }[];
  /** The first error. The rest of the response is still read, so that the session stays usable. */
  failure?: SqlServerError;
};

const writeRow = ({ columns, out }: Parser, from: Buffer, start: number, hasBitmap: boolean): number => {
  reserve(out, 65_536);
  let at = start;
  if (hasBitmap) {
    at += (columns.length + 7) >> 3;
    requireBytes(from, at);
  }
  for (let index = 0; index < columns.length; index++) {
    if (index > 0) endField(out);
    const isNull = hasBitmap && ((from[start + (index >> 3)] ?? 0) >> (index & 7)) & 1;
    const read = columns[index];
    if (isNull || !read) writeNull(out);
    else at = read(out, from, at);
  }
  endRow(out);
  return at;
};

const parseRow = (parser: Parser, from: Buffer, at: number, hasBitmap: boolean): number => {
  const end = writeRow(parser, from, at, hasBitmap);
  const { reading, noted } = parser;
  reading.rows++;
  for (const { column, kind } of noted) {
    const losses = reading.losses[column];
    if (losses) losses[kind]++;
  }
  if (noted.length > 0) noted.length = 0;
  return end;
};

const parseColumns = (parser: Parser, from: Buffer, at: number): number => {
  const { noted, rules, reading } = parser;
  const rulesOf = (column: number): ColumnRules => ({
    note: (kind) => void noted.push({ column, kind }),
    unstorable: rules[column] ?? 'strip',
  });
  const { columns, end } = readColumns(from, at, rulesOf);
  parser.columns = columns;
  reading.losses = columns.map(() => ({ cut: 0, unstorable: 0 }));
  return end;
};

/** Parses an ERROR token, which the server sends when it rejects a statement or fails to run it. */
const readError = (from: Buffer, at: number): SqlServerError => {
  // The token's fields are: length, error number, state, severity class, then the length-prefixed message.
  const message = from.toString('utf16le', at + 11, at + 11 + 2 * from.readUInt16LE(at + 9));
  return new SqlServerError(message, from.readInt32LE(at + 3));
};

/** Sizes of the tokens that have no two-byte length field: DONE, DONEPROC, DONEINPROC and RETURNSTATUS. */
const tokenSizes: Readonly<Record<number, number>> = { 253: 13, 254: 13, 255: 13, 121: 5 };

const colMetadata = 0x81;
const row = 0xd1;
const rowWithBitmap = 0xd2;
const error = 0xaa;

/**
 * Parses the token at `at` ([MS-TDS] 2.2.7) and returns its end offset.
 * @throws `incomplete`
 * @throws ExpectedError
 */
const parseToken = (parser: Parser, from: Buffer, at: number): number => {
  const type = from[at] ?? 0;
  if (type === row || type === rowWithBitmap) return parseRow(parser, from, at + 1, type === rowWithBitmap);
  if (type === colMetadata) return parseColumns(parser, from, at + 1);
  const size = tokenSizes[type];
  if (size !== undefined) {
    requireBytes(from, at + size);
    return at + size;
  }
  requireBytes(from, at + 3);
  const end = at + 3 + from.readUInt16LE(at + 1);
  requireBytes(from, end);
  if (type === error) parser.failure ??= readError(from, at);
  return end;
};

/** Parses every complete token, and returns the offset of the first incomplete one. */
const parseTokens = (parser: Parser, from: Buffer): number => {
  const { out, noted } = parser;
  let at = 0;
  let written = out.length;
  try {
    while (at < from.length) {
      at = parseToken(parser, from, at);
      written = out.length;
    }
  } catch (cause) {
    if (cause instanceof RangeError)
      throw new ExpectedError(`The response of SQL Server has a damaged value (${cause.message})`, 1, {
        cause,
      });
    if (cause !== incomplete) throw cause;
    out.length = written;
    noted.length = 0;
  }
  return at;
};

/**
 * Converts a TDS response to COPY text, in blocks of complete rows. `message` yields packets of any size;
 * memory use is bounded by a packet, a row and a block. `reading` is updated with the progress.
 * @throws SqlServerError
 * @throws ExpectedError for a column that must be converted in the query
 */
export async function* copyTextOf(
  message: AsyncIterable<Buffer>,
  reading: ReadProgress,
  { unstorable: rules = [], blockBytes = 1 << 20 }: ReadOptions = {},
): AsyncGenerator<Buffer> {
  const out = openCopyText();
  const parser: Parser = { out, reading, rules, columns: [], noted: [] };
  // Parses several packets at once, because a row cut off by the last packet must be parsed again. If a long
  // value spans many packets, parsing is retried once the buffered input has doubled.
  const parsedAtOnce = Math.min(blockBytes, 1 << 18);
  let wanted = parsedAtOnce;
  // One buffer is reused for all packets; allocating new ones spent a fifth of the CPU on garbage collection.
  let input = Buffer.alloc(0);
  let waiting = 0;
  const parse = (): void => {
    const at = parseTokens(parser, input.subarray(0, waiting));
    input.copyWithin(0, at, waiting);
    waiting -= at;
    wanted = Math.max(parsedAtOnce, at === 0 ? 2 * waiting : 0);
  };
  for await (const chunk of message) {
    const end = waiting + chunk.length;
    if (end > input.length) input = Buffer.concat([input], 2 * end);
    waiting += chunk.copy(input, waiting);
    if (waiting < wanted) continue;
    parse();
    if (parser.failure) out.length = 0;
    if (out.length >= blockBytes) yield drainText(out);
  }
  if (waiting > 0) parse();
  if (waiting > 0)
    throw new ExpectedError('The response of SQL Server ended inside a value. Run the command again', 1);
  if (parser.failure) throw parser.failure;
  if (out.length > 0) yield drainText(out);
}
