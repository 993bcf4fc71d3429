import { PDF, PdfArray, PdfDict, type PdfObject, PdfRef } from '@libpdf/core';
import { Refusal } from '../refusal.ts';
import './stream-decoding.ts';

/** A PDF as it was when the file ended at `end`. */
export type Revision = {
  readonly pdf: PDF;
  readonly end: number;
  readonly trailer: PdfDict;
  readonly catalog: PdfDict;
  /** Resolves an indirect reference. Returns undefined for a missing object and for the PDF `null`. */
  readonly resolve: (value: PdfObject | undefined) => PdfObject | undefined;
  readonly get: (dictionary: PdfObject | undefined, key: string) => PdfObject | undefined;
  /**
   * Returns the elements of the array under a dictionary key, with indirect references resolved. Empty if
   * there is no such array.
   */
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

/**
 * Parses the PDF up to the offset `end`. A malformed file is not repaired, since PDF viewers repair files in
 * different ways.
 */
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
