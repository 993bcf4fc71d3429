/** pdfkit internals that its typings omit. */
type Internals = {
  readonly ref: (dictionary: object) => { readonly end: () => void };
  readonly page: { readonly dictionary: unknown; readonly annotations: unknown[] };
  readonly _root: { readonly data: { readonly AcroForm: { readonly data: { readonly Fields: unknown[] } } } };
};

/**
 * Space reserved for the signature. A chain of three certificates takes about 6 KiB, and a timestamp has its
 * own chain. The PDF stores each byte as two hexadecimal digits.
 */
const signatureBytes = 24_576;

/** Reserves space for one invisible signature over the whole document (ISO 32000-1, 12.8). */
export const signaturePlaceholder = (
  document: PDFKit.PDFDocument,
  { at, reason }: { at: Date; reason: string },
): void => {
  const inside = document as unknown as Internals;
  const later = '**********';
  const signature = inside.ref({
    Type: 'Sig',
    Filter: 'Adobe.PPKLite',
    SubFilter: 'ETSI.CAdES.detached',
    ByteRange: [0, later, later, later],
    Contents: Buffer.alloc(signatureBytes),
    // pdfkit writes a String object as a PDF text string, and a primitive string as a PDF name (`/Name`).
    Reason: new String(reason),
    M: at,
  });
  const field = inside.ref({
    Type: 'Annot',
    Subtype: 'Widget',
    FT: 'Sig',
    Rect: [0, 0, 0, 0],
    F: 132,
    V: signature,
    T: new String('lastro'),
    P: inside.page.dictionary,
  });
  inside.page.annotations.push(field);
  // PDF 1.7 declares PAdES as an extension (ETSI EN 319 142-1, 5.6).
  Object.assign(inside._root.data, { Extensions: { ESIC: { BaseVersion: '1.7', ExtensionLevel: 2 } } });
  document.initForm();
  const { data } = inside._root.data.AcroForm;
  data.Fields.push(field);
  // SigFlags 3 marks the file as signed and append-only. NeedAppearances is unset, since redrawing the fields
  // would break the signature.
  Object.assign(data, { SigFlags: 3, NeedAppearances: undefined });
  for (const part of [signature, field]) part.end();
};
