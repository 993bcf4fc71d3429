import { isUtf8 } from 'node:buffer';
import type { DocumentFormat } from '../listing/object-name.ts';
import { createJsonScanner, type JsonFailureReason } from './json-scan.ts';

/** Quarantine reasons. They are stored in tables and messages, so they must never be renamed. */
export type Reason =
  | JsonFailureReason
  | 'empty'
  | 'bad_utf8'
  | 'too_large'
  | 'bad_gzip'
  | 'bad_avro'
  | 'not_log_record'
  | `schema: ${string}`;

/** Why a byte range of the input is not a valid document, and the position of the error. */
export type ParseFailure = {
  readonly reason: Reason;
  /** Byte offset of the error in the decompressed object. */
  readonly position: number;
};

export type DocumentLimits = {
  /** Max size of one document, in bytes. */
  readonly maxDocumentBytes: number;
  /** Max nesting depth of arrays and objects. */
  readonly maxDepth: number;
};

/** The byte range `[from, to)` of a source file: a JSON document, or invalid input if `fault` is set. */
export type Piece = { readonly from: number; readonly to: number; readonly fault?: ParseFailure };

/** A piece with the buffer that its range refers to. */
export type PieceWithBytes = Piece & { readonly bytes: Buffer };

/**
 * Splits an object's bytes into documents and invalid pieces, in order. Every byte but whitespace and a leading
 * byte order mark is in exactly one piece; a blank object gives one `empty` piece. A document is verbatim, without
 * surrounding whitespace.
 *
 * `bytes[end]` must exist and may be overwritten.
 */
export type CutDocuments = (bytes: Uint8Array, end: number, format: DocumentFormat) => Piece[];

const newline = 0x0a;
const openObject = 0x7b;
const openArray = 0x5b;

const isSpace = (byte: number): boolean =>
  byte === 0x20 || byte === newline || byte === 0x0d || byte === 0x09;

export const skipSpace = (bytes: Uint8Array, from: number, end: number): number => {
  let at = from;
  while (at < end && isSpace(bytes[at] as number)) at++;
  return at;
};

const trimEnd = (bytes: Uint8Array, from: number, end: number): number => {
  let at = end;
  while (at > from && isSpace(bytes[at - 1] as number)) at--;
  return at;
};

/** Skips whitespace and a byte order mark, which Windows tools write and RFC 8259 lets a parser ignore. */
const skipLeading = (bytes: Uint8Array, from: number, end: number): number => {
  const at = skipSpace(bytes, from, end);
  const hasBom = at + 3 <= end && bytes[at] === 0xef && bytes[at + 1] === 0xbb && bytes[at + 2] === 0xbf;
  return hasBom ? skipSpace(bytes, at + 3, end) : at;
};

/**
 * Returns the offset of the first invalid UTF-8 sequence (Unicode table 3-7) in bytes that `isUtf8` rejected.
 */
const findBadUtf8 = (bytes: Uint8Array, from: number, end: number): number => {
  let at = from;
  while (at < end) {
    const lead = bytes[at] as number;
    const length = lead < 0x80 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    if (at + length > end || !isUtf8(bytes.subarray(at, at + length))) return at;
    at += length;
  }
  return end;
};

const blank = (end: number): Piece[] => [{ from: 0, to: end, fault: { reason: 'empty', position: 0 } }];

const isComplete = ({ fault }: Piece): boolean => !fault || fault.reason === 'duplicate_key';

/**
 * Whether a file that is invalid as a whole is JSON lines: all start with `{`, and at least half are complete. A broken
 * pretty-printed document never matches: an object's first line cannot be followed by another `{`, and lines inside
 * an array end with commas.
 */
const areJsonLines = (bytes: Uint8Array, lines: readonly Piece[]): boolean =>
  lines.length >= 2 &&
  lines.every(({ from }) => bytes[from] === openObject) &&
  lines.filter(isComplete).length * 2 >= lines.length;

/**
 * Whether each line of a Kafka Connect file is a record. Not so if a document is pretty-printed, since some of its
 * lines would pass for events: it starts with a lone bracket, or continues on an indented line.
 */
const areRecords = (bytes: Uint8Array, lines: readonly Piece[]): boolean => {
  const startsPrettyDocument = ({ from, to, fault }: Piece, at: number): boolean => {
    const next = lines[at + 1];
    if (fault?.reason !== 'truncated' || !next) return false;

    const isLoneBracket = to - from === 1 && (bytes[from] === openObject || bytes[from] === openArray);
    return isLoneBracket || bytes[next.from - 1] !== newline;
  };
  return lines.some(isComplete) && !lines.some(startsPrettyDocument);
};

/** Creates a document splitter. It has state, so each thread needs its own. */
export const createDocumentCutter = (limits: DocumentLimits): CutDocuments => {
  const scanner = createJsonScanner(limits);

  const measured = (from: number, to: number, fault: ParseFailure | undefined): Piece => {
    if (fault) return { from, to, fault };
    if (to - from <= limits.maxDocumentBytes) return { from, to };
    return { from, to, fault: { reason: 'too_large', position: from + limits.maxDocumentBytes } };
  };

  /**
   * Splits newline-separated JSON values, each of which may span lines. Stops at the first syntax error and
   * sets `fault`.
   */
  const cutValues = (
    bytes: Uint8Array,
    start: number,
    end: number,
  ): { pieces: Piece[]; fault?: ParseFailure } => {
    const pieces: Piece[] = [];
    bytes[end] = 0;
    for (let from = start; from < end; ) {
      const to = scanner.scan(bytes, from, end);
      const fault = scanner.fault();
      if (to < 0) return { pieces, fault };
      pieces.push(measured(from, to, fault));
      from = skipSpace(bytes, to, end);
      // Each top-level JSON value must be followed by a line break, so `[][]` and `{} #` each count as one
      // malformed document.
      if (from < end && !bytes.subarray(to, from).includes(newline)) {
        return { pieces, fault: { reason: 'malformed', position: from } };
      }
    }
    return { pieces };
  };

  const cutLine = (bytes: Uint8Array, start: number, end: number): Piece => {
    const to = trimEnd(bytes, start, end);
    if (!isUtf8(bytes.subarray(start, to))) {
      return { from: start, to, fault: { reason: 'bad_utf8', position: findBadUtf8(bytes, start, to) } };
    }
    const kept = bytes[to] as number;
    bytes[to] = 0;
    const after = scanner.scan(bytes, start, to);
    bytes[to] = kept;
    const fault = scanner.fault();
    if (after < 0 || after === to) return measured(start, to, fault);
    return { from: start, to, fault: { reason: 'malformed', position: skipSpace(bytes, after, to) } };
  };

  const cutLines = (bytes: Uint8Array, start: number, end: number): Piece[] => {
    const pieces: Piece[] = [];
    for (let at = start; at < end; ) {
      const found = bytes.indexOf(newline, at);
      const lineEnd = found < 0 || found > end ? end : found;
      const from = skipLeading(bytes, at, lineEnd);
      if (from < lineEnd) pieces.push(cutLine(bytes, from, lineEnd));
      at = lineEnd + 1;
    }
    return pieces;
  };

  return (bytes, end, format) => {
    const start = skipLeading(bytes, 0, end);
    if (start === end) return blank(end);
    if (format === 'lines') {
      const lines = cutLines(bytes, start, end);
      return lines.length > 0 ? lines : blank(end);
    }

    const utf8 = isUtf8(bytes.subarray(0, end));
    const cut = utf8 ? cutValues(bytes, start, end) : undefined;
    if (cut && !cut.fault) return cut.pieces;

    const lines = cutLines(bytes, start, end);
    if (areJsonLines(bytes, lines) || (format === 'connect' && areRecords(bytes, lines))) return lines;

    const fault = cut?.fault ?? { reason: 'bad_utf8', position: findBadUtf8(bytes, 0, end) };
    return [{ from: start, to: trimEnd(bytes, start, end), fault }];
  };
};
