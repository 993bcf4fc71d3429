import { dirname } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { avroFileToJsonLines, isAvroFile } from '../../platform/avro/avro-file.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import type { InputFormat } from '../input-format.ts';
import { type ObjectName, parseObjectName } from '../listing/object-name.ts';
import { contentHash, hashBytes } from '../parsing/content-hash.ts';
import { createDocumentCutter, type ParseFailure, type Piece } from '../parsing/documents.ts';
import type { CheckEvent } from '../parsing/event-schemas.ts';
import { createLogEventCutter, startsLikeLogRecord } from '../parsing/log-events.ts';
import { copyLargeObject, cutLargeObject, startsLikeGzip } from './large-object.ts';
import { copyLogObject, cutLogObject } from './log-object.ts';
import {
  type ChunkResult,
  type FromWorker,
  fileStates,
  type ReadChunk,
  type ReadLimits,
  type StageRequest,
} from './protocol.ts';
import { withoutDelimiters } from './record-delimiters.ts';
import { maxRawBytes, openStage, type StagedObject, type StageFile } from './staging.ts';

/** A file's content in `bytes[0, length)`. The byte after it may be overwritten. */
export type Content = { readonly bytes: Buffer; readonly length: number };

/** Reads and stages a chunk's files, and records the outcomes in `result`. */
export type ReadFiles = (chunk: ReadChunk, result: ChunkResult) => void | Promise<void>;

const quote = 0x22;
const openingBracket = 0x5b;

const fromAvro = (file: Buffer, maxBytes: number): Content | ParseFailure => {
  try {
    const bytes = Buffer.from(`${avroFileToJsonLines(file, maxBytes)}\n`);
    return { bytes, length: bytes.length - 1 };
  } catch {
    return { reason: 'bad_avro', position: 0 };
  }
};

/**
 * Decompresses gzip, or converts an Avro file to JSON lines. The output size is capped, to stop decompression
 * bombs.
 */
export const unpack = (content: Content, maxBytes: number): Content | ParseFailure => {
  const packed = content.bytes.subarray(0, content.length);
  if (isAvroFile(packed)) return fromAvro(packed, maxBytes);
  if (!startsLikeGzip(packed)) return content;
  try {
    const plain = gunzipSync(packed, { maxOutputLength: maxBytes });
    const bytes = Buffer.allocUnsafeSlow(plain.length + 1);
    plain.copy(bytes);
    return { bytes, length: plain.length };
  } catch (error) {
    const tooLarge = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
    return { reason: tooLarge ? 'too_large' : 'bad_gzip', position: 0 };
  }
};

const unpackRecords = (content: Content, maxBytes: number): Content | ParseFailure => {
  const unpacked = unpack(content, maxBytes);
  const mayHaveDelimiters = 'reason' in unpacked && unpacked.reason === 'bad_gzip';
  if (!mayHaveDelimiters) return unpacked;

  const bytes = withoutDelimiters(content.bytes.subarray(0, content.length));
  return unpack({ bytes, length: bytes.length }, maxBytes);
};

/** Unpacks an object of Firehose, which may be compressed twice. */
export const unpackLogs = (content: Content, maxBytes: number): Content | ParseFailure => {
  const outer = unpackRecords(content, maxBytes);
  return 'reason' in outer ? outer : unpackRecords(outer, maxBytes);
};

const nameOf = (key: string, format?: InputFormat): ObjectName => {
  const name = parseObjectName(key.slice(key.lastIndexOf('/') + 1), format);
  if (!name) throw new Error(`${key} is not the name of a JSON file`);
  return name;
};

/** Creates one thread's pipeline, which splits file contents into documents and stages them. */
export const createReadWork = (limits: ReadLimits) => {
  const cut = createDocumentCutter(limits);
  const cutLogs = createLogEventCutter(limits);
  let events: StageFile | undefined;
  let quarantine: StageFile | undefined;

  let folder = '';
  let format: InputFormat | undefined;
  let check: CheckEvent | undefined;
  /** The files that cannot be read in memory, by chunk, for `takeLarge` to stream later. */
  const postponed = new WeakMap<ChunkResult, { index: number; start: Buffer }[]>();
  const postpone = (result: ChunkResult, index: number, start: Buffer): void => {
    postponed.set(result, [...(postponed.get(result) ?? []), { index, start }]);
  };

  /** Records the content's hash. Returns undefined if this content was already ingested. */
  const identify = (
    result: ChunkResult,
    index: number,
    key: string,
    name: ObjectName,
    hashed: Buffer,
    known: readonly string[],
  ): StagedObject | undefined => {
    result.hashes.set(hashed, index * hashBytes);
    const hash = hashed.toString('base64url');
    if (!known.includes(hash)) return { key, kafka: name.kafka, hash };
    result.states[index] = fileStates.unchanged;
    return undefined;
  };

  const stage = (
    result: ChunkResult,
    index: number,
    object: StagedObject,
    bytes: Buffer,
    { from, to, fault: parseFailure }: Piece,
  ): void => {
    if (!events || !quarantine) throw new Error(`${object.key}: no staging file is open for this object`);
    const position = result.documents[index] ?? 0;
    result.documents[index] = position + 1;

    const topic = object.kafka?.topic;
    const fault =
      parseFailure ?? check?.(topic, { bytes, from, to }, () => result.wrappedTopics.add(topic ?? ''));
    if (!fault) {
      const isWrapped = bytes[from] === quote || bytes[from] === openingBracket;
      if (isWrapped && !result.wrappedTopics.has(topic ?? '')) result.wrapped++;
      events.document(object, position, bytes, from, to);
      return;
    }
    quarantine.quarantined(object, position, fault, bytes, from, to);
    result.quarantined[index] = (result.quarantined[index] ?? 0) + 1;
    result.reasons[fault.reason] = (result.reasons[fault.reason] ?? 0) + 1;
  };

  /** Splits one object's content into documents and stages them. The counts go into `result` at `index`. */
  const take = (
    result: ChunkResult,
    index: number,
    key: string,
    content: Content,
    known: readonly string[],
  ): void => {
    const name = nameOf(key);
    const own = content.bytes.subarray(0, content.length);
    const isWhole = content.length <= limits.maxFileBytes;
    // Avro is decoded only in memory, and its bytes must never be split into lines.
    const isAvro = isAvroFile(own);
    const isLines = !isAvro && name.format !== 'json';
    // If only the start of a large JSON lines file was read, its hash cannot prove that the file is
    // unchanged, so it is not compared with the hashes from earlier runs.
    const object = identify(result, index, key, name, contentHash(own), isWhole || !isLines ? known : []);
    if (!object) return;
    const unpacked: Content | ParseFailure = isWhole
      ? unpack(content, limits.maxFileBytes)
      : { reason: isAvro ? 'bad_avro' : 'too_large', position: limits.maxFileBytes };
    if (isLines && 'reason' in unpacked && unpacked.reason === 'too_large') {
      postpone(result, index, Buffer.from(own.subarray(0, maxRawBytes + 1)));
    } else if ('reason' in unpacked) {
      stage(result, index, object, content.bytes, { from: 0, to: content.length, fault: unpacked });
    } else {
      const { bytes, length } = unpacked;
      if (startsLikeLogRecord(bytes, length)) result.logFiles++;
      for (const piece of cut(bytes, length, name.format)) stage(result, index, object, bytes, piece);
    }
  };

  /** Like `take`, for an object of Firehose. One that is large or cannot be unpacked whole is postponed. */
  const takeLogs: typeof take = (result, index, key, content, known) => {
    const own = content.bytes.subarray(0, content.length);
    const unpacked = own.length <= limits.maxFileBytes ? unpackLogs(content, limits.maxFileBytes) : undefined;
    if (!unpacked || 'reason' in unpacked) return postpone(result, index, Buffer.alloc(0));

    const object = identify(result, index, key, nameOf(key, format), contentHash(own), known);
    if (!object) return;

    const { bytes, length } = unpacked;
    if (length === 0)
      stage(result, index, object, bytes, { from: 0, to: 0, fault: { reason: 'empty', position: 0 } });
    for (const piece of cutLogs(bytes, length)) stage(result, index, object, piece.bytes, piece);
  };

  /** Copies a postponed file to disk. Its pieces are read from there while they are iterated. */
  const copyPostponed = async (content: AsyncIterable<Buffer>, start: Buffer) => {
    if (format) {
      const copy = await copyLogObject(folder, content, limits);
      return { ...copy, pieces: cutLogObject(copy, cutLogs, limits) };
    }

    const copy = await copyLargeObject(folder, content, { isGzip: startsLikeGzip(start), limits });
    const { fault, path } = copy;
    const pieces = fault
      ? [{ bytes: start, from: 0, to: start.length, fault }]
      : cutLargeObject(path, cut, limits);
    return { ...copy, pieces };
  };

  /** Reads the files that were postponed. `open` streams the file at the given index of the chunk. */
  const takeLarge = async (
    chunk: ReadChunk,
    result: ChunkResult,
    open: (index: number) => AsyncIterable<Buffer>,
  ): Promise<void> => {
    for (const { index, start } of postponed.get(result) ?? []) {
      await using large = await copyPostponed(open(index), start).catch(
        (error: unknown) => void deferFile(result, index, error),
      );
      if (!large) continue;

      const key = keyAt(chunk, index);
      const object = identify(
        result,
        index,
        key,
        nameOf(key, format),
        large.hash,
        chunk.known.get(index) ?? [],
      );
      if (!object) continue;
      for (const piece of large.pieces) stage(result, index, object, piece.bytes, piece);
    }
  };

  return {
    openStage: async (request: StageRequest): Promise<void> => {
      const { schemas } = request;
      check = schemas && (await (await import('../parsing/event-schemas.ts')).openEventCheck(schemas));
      format = request.format;
      folder = dirname(request.events);
      events = openStage(request.events);
      quarantine = openStage(request.quarantine, 256 * 1024);
    },
    finish: (): FromWorker => {
      const longestLine = events?.longestLine() ?? 0;
      const longestRaw = quarantine?.longestLine() ?? 0;
      events?.close();
      quarantine?.close();
      events = undefined;
      quarantine = undefined;
      return { kind: 'finished', longestLine, longestRaw };
    },
    take: (...file: Parameters<typeof take>): void => (format ? takeLogs : take)(...file),
    takeLarge,
    limits,
  };
};

export type ReadWork = ReturnType<typeof createReadWork>;

export const keyAt = (chunk: ReadChunk, index: number): string =>
  `${chunk.folders[chunk.folder[index] as number] as string}${chunk.names[index] as string}`;

/** Marks a file as unread, which defers it to a later run. */
export const deferFile = (result: ChunkResult, index: number, error: unknown): void => {
  result.states[index] = fileStates.unread;

  const name = error instanceof Error ? error.name : '';
  const isDeleted = name === 'ObjectNotFoundError' || codeOf(error) === 'ENOENT';
  const message = isDeleted ? 'it was deleted after it was listed' : messageOf(error);
  result.problems.push({ index, message, isRefused: !isDeleted && name !== 'ObjectChangedError' });
};
