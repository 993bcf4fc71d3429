import { crc32, inflateRawSync, zstdDecompressSync } from 'node:zlib';
import { snappyUncompress } from 'hyparquet/src/snappy.js';
import {
  AvroError,
  avroReader,
  type Cursor,
  forEachItem,
  readBytes,
  readFixed,
  readLong,
  spend,
} from './avro-json.ts';

/** Whether bytes start as an Avro object container file does. */
export const isAvroFile = (bytes: Uint8Array): boolean =>
  bytes[0] === 0x4f && bytes[1] === 0x62 && bytes[2] === 0x6a && bytes[3] === 1;

/** A Snappy block starts with its length, and Avro appends a CRC-32 of the plain bytes. */
const unsnappy = (block: Buffer, maxBytes: number): Buffer => {
  let length = 0;
  for (const [index, byte] of block.subarray(0, 5).entries()) {
    length += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80) break;
  }
  if (length > maxBytes) throw new AvroError(`a block of ${length} bytes exceeds the limit of ${maxBytes}`);
  const plain = Buffer.alloc(length);
  snappyUncompress(block.subarray(0, -4), plain);
  if (crc32(plain) !== block.readUInt32BE(block.length - 4)) throw new AvroError('checksum mismatch');
  return plain;
};

const codecs = new Map<string, (block: Buffer, maxBytes: number) => Buffer>([
  ['null', (block) => block],
  ['deflate', (block, maxOutputLength) => inflateRawSync(block, { maxOutputLength })],
  ['zstandard', (block, maxOutputLength) => zstdDecompressSync(block, { maxOutputLength })],
  ['snappy', unsnappy],
]);

/**
 * The records of an Avro object container file as JSON lines of about `maxBytes` at most.
 * @throws Error if the file is damaged, too large, or has another codec than null, deflate, snappy or zstandard
 */
export const avroFileToJsonLines = (bytes: Buffer, maxBytes: number): string => {
  const file: Cursor = { bytes, at: 4, budget: maxBytes };
  const header = new Map<string, string>();
  forEachItem(file, () => header.set(readBytes(file).toString(), readBytes(file).toString()));
  const marker = readFixed(file, 16);
  const read = avroReader(header.get('avro.schema') ?? '');
  const decompress = codecs.get(header.get('avro.codec') ?? 'null');
  if (!decompress) throw new AvroError('the codec is not supported');
  const lines: string[] = [];
  while (file.at < bytes.length) {
    const count = Number(readLong(file));
    const block: Cursor = { bytes: decompress(readBytes(file), maxBytes), at: 0, budget: file.budget };
    for (let left = count; left > 0; left--) {
      spend(block, 1);
      lines.push(read(block));
    }
    if (block.at !== block.bytes.length || !readFixed(file, 16).equals(marker))
      throw new AvroError('a block is damaged');
    file.budget = block.budget;
  }
  return lines.join('\n');
};
