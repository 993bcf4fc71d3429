// CloudWatch Logs sends Firehose one JSON *record* for each batch of a stream's log events. Firehose concatenates
// them into an object, by default without a separator. See "Log group-level subscription filters" in the CloudWatch
// Logs User Guide.

import { isUtf8 } from 'node:buffer';
import { type DocumentLimits, type ParseFailure, type PieceWithBytes, skipSpace } from './documents.ts';
import { createJsonScanner } from './json-scan.ts';

type LogEvent = { readonly id: string; readonly timestamp: number | string; readonly message: string };

type LogRecord = {
  readonly messageType: string;
  readonly owner: string;
  readonly logGroup: string;
  readonly logStream: string;
  readonly logEvents: readonly LogEvent[];
};

/** Some of AWS's sample records quote the number. */
const isTimestamp = (value: unknown): boolean =>
  typeof value === 'number' || (typeof value === 'string' && /^\d{1,15}$/.test(value));

const eventError = (event: Partial<LogEvent> | null): string | undefined => {
  if (typeof event?.id !== 'string') return 'id must be a string';
  if (!isTimestamp(event.timestamp)) return 'timestamp must be a number of milliseconds';
  return typeof event.message === 'string' ? undefined : 'message must be a string';
};

const recordError = (record: Partial<LogRecord> | null): string | undefined => {
  if (record?.messageType !== 'DATA_MESSAGE') return 'messageType must be DATA_MESSAGE or CONTROL_MESSAGE';
  if (!Array.isArray(record.logEvents)) return 'logEvents must be an array';

  const at = record.logEvents.findIndex(eventError);
  return at < 0 ? undefined : `logEvents[${at}].${eventError(record.logEvents[at])}`;
};

const isDataRecord = (record: Partial<LogRecord> | null): record is LogRecord =>
  recordError(record) === undefined;

/** Names the first wrong field of a `not_log_record`, without its value. Undefined if the copy is incomplete. */
export const explainLogRecord = (copy: Buffer): string | undefined => {
  try {
    return recordError(JSON.parse(copy.toString()));
  } catch {
    return undefined;
  }
};

/** No message contains this text, because its quotes are escaped there. */
const recordStart = '{"messageType"';

export const startsLikeLogRecord = (bytes: Buffer, length: number): boolean =>
  bytes[2] === recordStart.charCodeAt(2) &&
  /^\{"messageType": ?"(DATA|CONTROL)_MESSAGE"/.test(bytes.toString('latin1', 0, Math.min(length, 40)));

/**
 * Yields a document for each log event in `bytes[0, end)`, and an invalid piece for whatever is not a record. Returns
 * the offset reached: unless the block `isLast`, an incomplete record at its end is left for the next one.
 *
 * `bytes[end]` must exist and is overwritten.
 */
export type CutLogEvents = (
  bytes: Buffer,
  end: number,
  isLast?: boolean,
) => Generator<PieceWithBytes, number>;

/** Creates a splitter of log records. It has state, so each thread needs its own. */
export const createLogEventCutter = ({ maxDepth }: DocumentLimits): CutLogEvents => {
  // A message is one level below its document.
  const scanner = createJsonScanner({ maxDepth: maxDepth - 1 });

  const isJsonObject = (text: string): boolean => {
    if (!text.startsWith('{') || !text.isWellFormed()) return false;

    const bytes = Buffer.from(`${text}\0`);
    const end = bytes.length - 1;
    return scanner.scan(bytes, 0, end) === end && !scanner.fault();
  };

  const toDocument = (
    { owner, logGroup, logStream }: LogRecord,
    { message, ...event }: LogEvent,
  ): PieceWithBytes => {
    // A JSON message is copied as text, since parsing it would round its numbers.
    const trimmed = message.trim();
    const json = isJsonObject(trimmed) ? trimmed : JSON.stringify(message);
    const timestamp = Number(event.timestamp);
    const fields = JSON.stringify({ ...event, timestamp, owner, logGroup, logStream }).slice(1, -1);

    const bytes = Buffer.from(`{${fields},"message":${json}}`);
    return { bytes, from: 0, to: bytes.length };
  };

  const cutRecord = (bytes: Buffer, from: number, to: number): PieceWithBytes[] => {
    const refuse = (reason: ParseFailure['reason']): PieceWithBytes[] => [
      { bytes, from, to, fault: { reason, position: from } },
    ];
    if (!isUtf8(bytes.subarray(from, to))) return refuse('bad_utf8');

    const record: Partial<LogRecord> | null = JSON.parse(bytes.toString('utf8', from, to));
    if (record?.messageType === 'CONTROL_MESSAGE') return [];
    return isDataRecord(record)
      ? record.logEvents.map((event) => toDocument(record, event))
      : refuse('not_log_record');
  };

  return function* (bytes, end, isLast = true) {
    bytes[end] = 0;

    for (let from = skipSpace(bytes, 0, end); from < end; ) {
      let to = scanner.scan(bytes, from, end);
      const fault = scanner.fault();

      if (to < 0) {
        const next = bytes.subarray(0, end).indexOf(recordStart, from + 1);
        const mayEndInNextBlock = next < 0 && !isLast && from > 0;
        if (mayEndInNextBlock) return from;
        to = next < 0 ? end : next;
      }

      yield* fault ? [{ bytes, from, to, fault }] : cutRecord(bytes, from, to);
      from = skipSpace(bytes, to, end);
    }
    return end;
  };
};
