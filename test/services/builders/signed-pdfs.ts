import { hash } from 'node:crypto';
import { type CmsOptions, cmsOf, type Identity, timestampOf } from './signing-authority.ts';

// Writes and signs small PDFs with classic cross-reference tables, from ISO 32000-1. It shares no code with the product.

export const streamOf = (data: string, entries = ''): string =>
  `<< ${entries} /Length ${data.length} >>\nstream\n${data}\nendstream`;

const lastNumber = (pdf: Buffer, pattern: RegExp): number | undefined => {
  const found = [...pdf.toString('latin1').matchAll(pattern)].at(-1);
  return found && Number(found[1]);
};

/** The first unused object number. */
export const nextObject = (pdf: Buffer): number => lastNumber(pdf, /\/Size (\d+)/g) ?? 1;

/** The text of an object's latest definition. */
export const objectOf = (pdf: Buffer, number: number): string => {
  const text = pdf.toString('latin1');
  const start = text.lastIndexOf(`\n${number} 0 obj\n`) + `\n${number} 0 obj\n`.length;
  return text.slice(start, text.indexOf('\nendobj', start));
};

export const withEntry = (dictionary: string, entry: string): string =>
  dictionary.replace(/>>\s*$/, () => `${entry} >>`);

/**
 * Appends an incremental update that defines `objects` to a PDF. `unlisted` is extra text that gets no entry
 * in the cross-reference table.
 */
export const updatePdf = (
  pdf: Buffer,
  objects: Record<number, string>,
  { unlisted = '', trailer = '' } = {},
): Buffer => {
  const previous = lastNumber(pdf, /startxref\s+(\d+)/g);
  let [body, table] = ['', 'xref\n0 1\n0000000000 65535 f \n'];
  for (const [number, text] of Object.entries(objects)) {
    table += `${number} 1\n${String(pdf.length + body.length).padStart(10, '0')} 00000 n \n`;
    body += `${number} 0 obj\n${text}\nendobj\n`;
  }
  body += unlisted;
  const size = Math.max(nextObject(pdf), ...Object.keys(objects).map((number) => Number(number) + 1));
  const root = lastNumber(pdf, /\/Root (\d+)/g) ?? 1;
  const entries = `/Size ${size} /Root ${root} 0 R ${previous ? `/Prev ${previous}` : ''} ${trailer}`;
  const end = `trailer\n<< ${entries} >>\nstartxref\n${pdf.length + body.length}\n%%EOF\n`;
  return Buffer.concat([pdf, Buffer.from(body + table + end, 'latin1')]);
};

export const contractObjects = { catalog: 1, page: 3, content: 4, font: 5 } as const;

export const pageText = (lines: readonly string[]): string =>
  streamOf(
    `BT /F1 12 Tf 60 780 Td 18 TL ${lines.map((line) => `(${line.replaceAll(/[()\\]/g, '\\$&')}) '`).join(' ')} ET`,
  );

/**
 * Builds a PDF of one A4 page with lines of text at the top. `objects` adds PDF objects by number, or
 * replaces the default ones (see `contractObjects`).
 */
export const contractPdf = (
  lines: readonly string[] = ['CONTRATO DE TESTE', 'Valor: R$ 40.000,00'],
  objects: Record<number, string> = {},
): Buffer =>
  updatePdf(Buffer.from('%PDF-1.7\n'), {
    1: '<< /Type /Catalog /Pages 2 0 R >>',
    2: '<< /Type /Pages /Count 1 /Kids [3 0 R] >>',
    3: '<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Resources << /Font << /F1 5 0 R >> >> /Contents 4 0 R >>',
    4: pageText(lines),
    5: '<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >>',
    ...objects,
  });

/** Returns the PDF's catalog and first page objects, changed to reference one more form field. */
export const withField = (pdf: Buffer, field: number): Record<number, string> => {
  const root = lastNumber(pdf, /\/Root (\d+)/g) ?? 1;
  const catalog = objectOf(pdf, root);
  const pages = objectOf(pdf, Number(/\/Pages (\d+)/.exec(catalog)?.[1]));
  const page = Number(/\/Kids \[\s*(\d+)/.exec(pages)?.[1]);
  const grow = (text: string, key: string, fresh: string): string =>
    text.includes(`/${key} [`)
      ? text.replace(new RegExp(`(/${key} \\[[^\\]]*)`), `$1 ${field} 0 R`)
      : withEntry(text, fresh);
  return {
    [root]: grow(catalog, 'Fields', `/AcroForm << /Fields [${field} 0 R] /SigFlags 3 >>`),
    [page]: grow(objectOf(pdf, page), 'Annots', `/Annots [${field} 0 R]`),
  };
};

export type SignOptions = CmsOptions & {
  /** The signing time that the signature claims. Default: now. */
  at?: Date;
  /** Omits the time zone from the signing time that the signature claims. */
  local?: boolean;
  /** The rectangle on the page in which the signature is shown. Without it, the signature is invisible. */
  rect?: readonly number[];
  /** The object number of an empty field to sign, instead of a new field. */
  field?: number;
  subFilter?: string;
  /**
   * Makes this a certification signature with this DocMDP permission level, which limits later changes to the
   * PDF.
   */
  certify?: number;
  fieldEntries?: string;
  /** Other changes to write in the same PDF revision as the signature. */
  objects?: Record<number, string>;
};

const addSignature = (
  pdf: Buffer,
  options: SignOptions,
  entries: string,
  make: (content: Buffer) => Buffer,
): Buffer => {
  const { rect, fieldEntries = '' } = options;
  const value = nextObject(pdf);
  const [appearance, field = value + 2] = [value + 1, options.field];
  const empty = options.field
    ? objectOf(pdf, field)
    : `<< /Type /Annot /Subtype /Widget /FT /Sig /T (Signature${field}) /F 132 /Rect [${(rect ?? [0, 0, 0, 0]).join(' ')}] >>`;
  const placeholder = `[0 ${'*'.repeat(32)}]`;
  const draft = updatePdf(pdf, {
    ...(options.field ? {} : withField(pdf, field)),
    [value]: `<< ${entries} /Filter /Adobe.PPKLite /ByteRange ${placeholder} /Contents <${'0'.repeat(8_192)}> >>`,
    [appearance]: streamOf('1 g 0 0 100 100 re f', '/Type /XObject /Subtype /Form /BBox [0 0 100 100]'),
    [field]: withEntry(empty, `/V ${value} 0 R /AP << /N ${appearance} 0 R >> ${fieldEntries}`),
    ...options.objects,
  });
  const range = draft.indexOf(placeholder, pdf.length);
  const start = draft.indexOf('<', range);
  const end = draft.indexOf('>', start) + 1;
  draft.write(`[0 ${start} ${end} ${draft.length - end}]`.padEnd(placeholder.length), range);
  draft.write(
    make(Buffer.concat([draft.subarray(0, start), draft.subarray(end)])).toString('hex'),
    start + 1,
  );
  return draft;
};

/** Signs a PDF in an incremental update. */
export const signPdf = (pdf: Buffer, signer: Identity, options: SignOptions = {}): Buffer => {
  const { at = new Date(), subFilter = 'ETSI.CAdES.detached', certify } = options;
  const time = at
    .toISOString()
    .replaceAll(/[-:T]|\.\d+/g, '')
    .slice(0, options.local ? -1 : undefined);
  const reference = certify
    ? `/Reference [<< /TransformMethod /DocMDP /TransformParams << /P ${certify} >> >>]`
    : '';
  return addSignature(
    pdf,
    options,
    `/Type /Sig /SubFilter /${subFilter} /M (D:${time}) ${reference}`,
    (content) =>
      subFilter === 'adbe.pkcs7.sha1'
        ? cmsOf(hash('sha1', content, 'buffer'), signer, { ...options, attached: true })
        : cmsOf(content, signer, options),
  );
};

/** Adds a document timestamp. */
export const timestampPdf = (pdf: Buffer, by: Identity, at: Date, options: SignOptions = {}): Buffer =>
  addSignature(pdf, options, '/Type /DocTimeStamp /SubFilter /ETSI.RFC3161', (content) =>
    timestampOf(hash('sha256', content, 'buffer'), by, at),
  );

/** Adds a document security store with CRLs to a `contractPdf`. */
export const withCrls = (pdf: Buffer, crls: readonly Buffer[]): Buffer => {
  const first = nextObject(pdf);
  const references = crls.map((_, index) => `${first + index} 0 R`).join(' ');
  return updatePdf(pdf, {
    1: withEntry(objectOf(pdf, 1), `/DSS << /CRLs [${references}] >>`),
    ...Object.fromEntries(crls.map((crl, index) => [first + index, streamOf(crl.toString('latin1'))])),
  });
};
