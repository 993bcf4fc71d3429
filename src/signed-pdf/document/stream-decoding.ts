import { inflateSync } from 'node:zlib';
import { PdfArray, PdfName, PdfNumber, type PdfObject, PdfStream } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal } from '../refusal.ts';

// Importing this module adjusts how the PDF library decodes streams.

/**
 * The maximum factor by which each stream filter can expand its input. Image filters are omitted, since their
 * output is never needed.
 */
const expansions: Readonly<Record<string, number>> = {
  ASCIIHexDecode: 1,
  ASCII85Decode: 4,
  RunLengthDecode: 64,
  LZWDecode: 2_800,
};

const decodedSize = (filter: string, data: Uint8Array): number => {
  if (filter !== 'FlateDecode') return data.length * (expansions[filter] ?? Number.POSITIVE_INFINITY);
  try {
    // `finishFlush: 2` (Z_SYNC_FLUSH) accepts a compressed stream that lacks its checksum, as the PDF library
    // does.
    return inflateSync(data, { maxOutputLength: pdfLimits.streamBytes, finishFlush: 2 }).length;
  } catch (error) {
    if (error instanceof RangeError) return Number.POSITIVE_INFINITY;
    throw error;
  }
};

let decodedBytes = 0;

/** Starts the count of decoded bytes for a new file. A thread checks one file at a time. */
export const resetDecodingBudget = (): void => {
  decodedBytes = 0;
};

/**
 * The widest field, in bytes, that the PDF library accepts in a cross-reference stream. pyHanko writes
 * offsets of eight bytes, which exceed it.
 */
const maxWidth = 6;

const wideFields = (stream: PdfStream): number[] | undefined => {
  const array = stream.getName('Type')?.value === 'XRef' && stream.get('W');
  const widths =
    array instanceof PdfArray ? [...array].map((item) => (item instanceof PdfNumber ? item.value : 0)) : [];
  return widths.some((width) => width > maxWidth) &&
    widths.every((width) => Number.isInteger(width) && width >= 0 && width <= 8)
    ? widths
    : undefined;
};

/**
 * Narrows the fields of cross-reference entries to the width that the PDF library accepts, by dropping
 * leading zero bytes.
 */
const narrowed = (entries: Uint8Array, widths: readonly number[]): Uint8Array => {
  const isKept = widths.flatMap((width) => Array.from({ length: width }, (_, at) => at >= width - maxWidth));
  return entries.filter((byte, at) => {
    if (byte !== 0 && !isKept[at % isKept.length]) throw new Error('expected an offset within the file');
    return isKept[at % isKept.length];
  });
};

const { getArray } = PdfStream.prototype;
PdfStream.prototype.getArray = function (this: PdfStream, key, resolver) {
  const widths = key === 'W' ? wideFields(this) : undefined;
  return widths
    ? new PdfArray(widths.map((width) => PdfNumber.of(Math.min(width, maxWidth))))
    : getArray.call(this, key, resolver);
};

// The PDF library decompresses streams without a size limit, and buffers do not count towards a thread's heap
// limit. The library has no hook for a limit, so its decoder is wrapped: each filter's output is measured
// before the library produces it.
const decode = PdfStream.prototype.getDecodedData;
PdfStream.prototype.getDecodedData = function (this: PdfStream): Uint8Array {
  const listOf = (value: PdfObject | undefined) =>
    value instanceof PdfArray ? [...value] : value ? [value] : [];
  const parameters = listOf(this.get('DecodeParms'));
  const decoded = listOf(this.get('Filter')).reduce((data, filter, index) => {
    const size = decodedSize(filter instanceof PdfName ? filter.value : '', data);
    decodedBytes += Math.min(size, pdfLimits.streamBytes);
    if (size > pdfLimits.streamBytes || decodedBytes > pdfLimits.decodedBytes)
      throw new Refusal('limit_exceeded', 'The compressed data of the PDF expands beyond the limit.');
    const step = PdfStream.fromDict(
      { Filter: filter, DecodeParms: parameters[index] ?? PdfName.of('') },
      data,
    );
    return decode.call(step);
  }, this.data);
  const widths = wideFields(this);
  return widths ? narrowed(decoded, widths) : decoded;
};
