import { hash } from 'node:crypto';
import { PdfStream } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal, refusalOf } from '../refusal.ts';
import type { Cover } from './appearance.ts';
import { compareRevisions } from './compare.ts';
import { checkCrossReferences, withoutRepeatedHybrid } from './cross-references.ts';
import { type SignatureField, signatureOf } from './fields.ts';
import { loadRevision, type Revision } from './revision.ts';
import { resetDecodingBudget } from './stream-decoding.ts';

/**
 * One incremental update of a PDF. It was made after a signature if the bytes that the signature covers end
 * before the update does.
 */
export type Update = {
  /** The file offset just after the update's `%%EOF` marker. */
  readonly end: number;
  /** Set if the update changes anything other than signatures and validation data. */
  readonly refusal?: Refusal;
  /** The signature fields that this update adds or signs. */
  readonly fields: readonly {
    readonly name: string;
    readonly isVisible: boolean;
    readonly isTimestamp: boolean;
  }[];
  /** What the stamps of those fields lie on. */
  readonly covers?: readonly Cover[];
};

const isBlank = (file: Buffer, start: number, end: number): boolean =>
  start >= end || !/[^\0\t\n\f\r ]/.test(file.toString('latin1', start, end));

const updateOf = (
  file: Buffer,
  earlier: Revision,
  later: Revision,
  signed: ReadonlySet<string>,
  isStrict: boolean,
): Update => {
  const generations = checkCrossReferences(file, earlier, later);
  const { touched, covers } = compareRevisions(earlier, later, generations, isStrict);
  const fields = touched.map(({ field, isVisible }) => {
    const signature = field.value && signatureOf(later, field);
    if (signature && !(signature.end >= later.end && isBlank(file, later.end, signature.end)))
      throw new Refusal(
        'changed_after',
        'A later revision adds a signature that does not sign that revision.',
      );
    if (isVisible && (signature?.isTimestamp || !signed.has(field.name)))
      throw new Refusal('changed_after', 'A later revision adds a visible field that nobody signed.');
    return { name: field.name, isVisible, isTimestamp: signature?.isTimestamp ?? false };
  });
  return { end: later.end, fields, covers };
};

const endsAfter = (file: Buffer, start: number): number[] => {
  const ends: number[] = [];
  for (let at = file.indexOf('%%EOF', start); at >= 0; at = file.indexOf('%%EOF', at + 5))
    if (ends.push(at + 5) > pdfLimits.revisions)
      throw new Refusal('limit_exceeded', `The PDF has more than ${pdfLimits.revisions} later revisions.`);
  return ends;
};

/**
 * Compares each update after the offset `start` with the revision before it, so that a change is found even
 * if a later update undoes it. `signatures` lists the signatures of the whole file.
 * @throws Refusal if there are too many updates
 */
export const updatesAfter = async (
  whole: Buffer,
  start: number,
  signatures: readonly SignatureField[],
  { isStrict = false } = {},
): Promise<Update[]> => {
  if (isBlank(whole, start, whole.length)) return [];
  const signed = new Set(signatures.filter(({ isTimestamp }) => !isTimestamp).map(({ name }) => name));
  const ends = endsAfter(whole, start);
  const load = (bytes: Buffer, end: number) =>
    loadRevision(bytes, end).catch((error: unknown) => refusalOf(error, 'A revision of the PDF'));
  let earlier = await load(whole, start);
  const file = earlier instanceof Refusal ? whole : withoutRepeatedHybrid(whole, earlier);
  const updates: Update[] = [];
  for (const end of ends) {
    const later = await load(file, end);
    try {
      if (earlier instanceof Refusal) throw earlier;
      if (later instanceof Refusal) throw later;
      updates.push(updateOf(file, earlier, later, signed, isStrict));
    } catch (error) {
      updates.push({ end, refusal: refusalOf(error, 'A revision of the PDF'), fields: [] });
    }
    earlier = later;
  }
  if (!isBlank(file, ends.at(-1) ?? start, file.length)) {
    const refusal = new Refusal('changed_after', 'Data was appended after the last revision.');
    updates.push({ end: file.length, refusal, fields: [] });
  }
  return updates;
};

const metadataOf = ({ pdf, catalog, get }: Revision): string => {
  const stream = get(catalog, 'Metadata');
  return JSON.stringify([pdf.getMetadata(), stream instanceof PdfStream && hash('sha256', stream.data)]);
};

/** Whether the file is its first `length` bytes plus updates that add no field, and change no content or metadata. */
export const addsOnlyValidationData = async (file: Buffer, length: number): Promise<boolean> => {
  resetDecodingBudget();
  const updates = await updatesAfter(file, length, [], { isStrict: true });
  return (
    updates.length > 0 &&
    updates.every(({ refusal, fields }) => !refusal && fields.length === 0) &&
    metadataOf(await loadRevision(file, length)) === metadataOf(await loadRevision(file))
  );
};
