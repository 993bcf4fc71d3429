import { PdfDict, type PdfObject } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal } from '../refusal.ts';
import { nameOf, numberOf, type Revision, textOf } from './revision.ts';

/** A terminal field of the form (ISO 32000-1, 12.7.3). */
export type Field = {
  /** The fully qualified field name. */
  readonly name: string;
  readonly isSignature: boolean;
  readonly value: PdfObject | undefined;
  /** The field's ancestors and the field itself, starting from its entry in the form's `Fields`. */
  readonly path: readonly PdfDict[];
  readonly widgets: readonly PdfDict[];
};

export const fieldsOf = ({ catalog, get, list }: Revision): Field[] => {
  const seen = new Set<PdfDict>();
  const visit = (node: PdfObject | undefined, parents: readonly PdfDict[]): Field[] => {
    if (!(node instanceof PdfDict) || seen.has(node)) return [];
    if (parents.length >= pdfLimits.nesting)
      throw new Refusal('limit_exceeded', `The form is nested more than ${pdfLimits.nesting} levels deep.`);
    seen.add(node);
    const path = [...parents, node];
    const kids = list(node, 'Kids').filter((kid) => kid instanceof PdfDict);
    if (kids.some((kid) => kid.has('T'))) return kids.flatMap((kid) => visit(kid, path));
    const inherited = (key: string) => path.map((one) => get(one, key)).findLast(Boolean);
    const name = path.flatMap((one) => textOf(get(one, 'T')) ?? []).join('.');
    const isSignature = nameOf(inherited('FT')) === 'Sig';
    return [{ name, isSignature, value: inherited('V'), path, widgets: kids.length > 0 ? kids : [node] }];
  };
  return list(get(catalog, 'AcroForm'), 'Fields').flatMap((root) => visit(root, []));
};

/**
 * A PDF form field that holds a signature or a document timestamp, as plain values instead of PDF library
 * objects.
 */
export type SignatureField = {
  readonly name: string;
  readonly subFilter: string | undefined;
  readonly isTimestamp: boolean;
  readonly contents: Uint8Array;
  readonly byteRange: readonly number[];
  /** The file offset at which the bytes that this signature covers end. */
  readonly end: number;
  readonly claimedAt: Date | undefined;
  /**
   * Whether this signature forbids signing the named form field afterwards, by allowing no changes (DocMDP
   * level 1) or by locking that field.
   */
  readonly forbids: (field: string) => boolean;
};

/** Parses a PDF date (ISO 32000-1, 7.9.4). Returns undefined if it has no time zone. */
const dateOf = (text = ''): Date | undefined => {
  const parts = /^(?:D:)?(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)?(?:Z|([+-]\d\d)'?(\d\d)?)/.exec(text);
  if (!parts) return undefined;
  const [, year, month, day, hour, minute, second = '00', zone = '+00', zoneMinutes = '00'] = parts;
  const date = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}${zone}:${zoneMinutes}`);
  return Number.isNaN(+date) ? undefined : date;
};

const restrictionOf = ({ get, list }: Revision, { value, path }: Field): SignatureField['forbids'] => {
  const transforms = list(value, 'Reference').map((reference) => get(reference, 'TransformParams'));
  const rules = [...transforms, get(path.at(-1), 'Lock')].map((rule) => ({
    level: numberOf(get(rule, 'P')),
    action: nameOf(get(rule, 'Action')),
    names: list(rule, 'Fields').map(textOf),
  }));
  return (field) =>
    rules.some(({ level, action, names }) => {
      if (level !== undefined && level !== 2 && level !== 3) return true;
      const isListed = names.some((name) => field === name || field.startsWith(`${name}.`));
      if (action === 'Include') return isListed;
      return action === 'Exclude' ? !isListed : action !== undefined;
    });
};

export const signatureOf = (revision: Revision, field: Field): SignatureField => {
  const { get, list } = revision;
  const contents = get(field.value, 'Contents');
  const subFilter = nameOf(get(field.value, 'SubFilter'));
  const byteRange = list(field.value, 'ByteRange').map((item) => numberOf(item) ?? Number.NaN);
  return {
    name: field.name,
    subFilter,
    isTimestamp: subFilter === 'ETSI.RFC3161',
    contents: contents?.type === 'string' ? contents.bytes : new Uint8Array(),
    byteRange,
    end: (byteRange[2] ?? 0) + (byteRange[3] ?? 0),
    claimedAt: dateOf(textOf(get(field.value, 'M'))),
    forbids: restrictionOf(revision, field),
  };
};

/**
 * Returns the form's signatures and document timestamps, oldest first. Signatures outside a field are
 * ignored, since PDF readers do not show them.
 */
export const signaturesOf = (revision: Revision): SignatureField[] => {
  const signed = fieldsOf(revision).filter(({ isSignature, value }) => isSignature && value);
  if (signed.length > pdfLimits.signatures)
    throw new Refusal(
      'limit_exceeded',
      `The PDF has more than ${pdfLimits.signatures} signatures and timestamps.`,
    );
  return signed.map((field) => signatureOf(revision, field)).sort((one, other) => one.end - other.end);
};
