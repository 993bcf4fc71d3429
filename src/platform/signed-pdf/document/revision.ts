import { inflateSync } from 'node:zlib';
import { PDF, PdfArray, PdfDict, PdfName, type PdfObject, PdfRef, PdfStream } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal } from '../refusal.ts';

/** A PDF as it was when the file ended at `end`. */
export type Revision = {
  readonly pdf: PDF;
  readonly end: number;
  readonly trailer: PdfDict;
  readonly catalog: PdfDict;
  /** Follows a reference. A missing object and `null` are both undefined. */
  readonly resolve: (value: PdfObject | undefined) => PdfObject | undefined;
  readonly get: (dictionary: PdfObject | undefined, key: string) => PdfObject | undefined;
  /** The resolved members of an array; none if it is absent. */
  readonly list: (dictionary: PdfObject | undefined, key: string) => (PdfObject | undefined)[];
};

export const nameOf = (value: PdfObject | undefined): string | undefined =>
  value?.type === 'name' ? value.value : undefined;
export const numberOf = (value: PdfObject | undefined): number | undefined =>
  value?.type === 'number' ? value.value : undefined;
export const textOf = (value: PdfObject | undefined): string | undefined =>
  value?.type === 'string' ? value.asString() : undefined;
export const keysOf = (value: PdfObject | undefined): string[] =>
  value instanceof PdfDict ? [...value.keys()].map((key) => key.value) : [];

/** How much each filter can expand its input at most. Image filters are never needed. */
const expansions: Readonly<Record<string, number>> = {
  ASCIIHexDecode: 1,
  ASCII85Decode: 4,
  RunLengthDecode: 64,
  LZWDecode: 2_800,
};

const decodedSize = (filter: string, data: Uint8Array): number => {
  if (filter !== 'FlateDecode') return data.length * (expansions[filter] ?? Number.POSITIVE_INFINITY);
  try {
    // The flush mode accepts a stream that lacks its checksum, as the library does.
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

// The library decodes streams without a limit, and buffers do not count towards a thread's heap limit. It has no hook
// for this, so its decoder is wrapped: each filter's output is measured before the library produces it.
const decode = PdfStream.prototype.getDecodedData;
PdfStream.prototype.getDecodedData = function (this: PdfStream): Uint8Array {
  const listOf = (value: PdfObject | undefined) =>
    value instanceof PdfArray ? [...value] : value ? [value] : [];
  const parameters = listOf(this.get('DecodeParms'));
  return listOf(this.get('Filter')).reduce((data, filter, index) => {
    const size = decodedSize(nameOf(filter) ?? '', data);
    decodedBytes += Math.min(size, pdfLimits.streamBytes);
    if (size > pdfLimits.streamBytes || decodedBytes > pdfLimits.decodedBytes)
      throw new Refusal('limit_exceeded', 'The compressed data of the PDF expands beyond the limit.');
    const step = PdfStream.fromDict(
      { Filter: filter, DecodeParms: parameters[index] ?? PdfName.of('') },
      data,
    );
    return decode.call(step);
  }, this.data);
};

/** Parses the file up to `end`, without repairing it: readers repair in different ways. */
export const loadRevision = async (file: Buffer, end = file.length): Promise<Revision> => {
  const pdf = await PDF.load(new Uint8Array(file.buffer, file.byteOffset, end), { lenient: false });
  if (pdf.isEncrypted)
    throw new Refusal(
      'encrypted',
      'The PDF is encrypted. Ask for a copy that was signed without a password.',
    );
  const resolve: Revision['resolve'] = (value) => {
    const object = value instanceof PdfRef ? pdf.getObject(value) : value;
    if (object instanceof PdfRef) throw new Error('expected an object, found a reference to a reference');
    return !object || object.type === 'null' ? undefined : object;
  };
  const get: Revision['get'] = (dictionary, key) =>
    dictionary instanceof PdfDict ? resolve(dictionary.get(key)) : undefined;
  const list: Revision['list'] = (dictionary, key) => {
    const array = get(dictionary, key);
    if (array && !(array instanceof PdfArray)) throw new Error('expected an array');
    return array ? [...array].map(resolve) : [];
  };
  return { pdf, end, trailer: pdf.context.info.trailer, catalog: pdf.getCatalog(), resolve, get, list };
};
