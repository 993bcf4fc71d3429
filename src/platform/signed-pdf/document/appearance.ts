import { type PDFPage, PdfDict, type PdfObject, PdfStream } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal } from '../refusal.ts';
import { nameOf, numberOf, type Revision } from './revision.ts';

type Box = { readonly left: number; readonly bottom: number; readonly right: number; readonly top: number };

/** A signature stamp takes 2 to 6% of an A4 page. */
const maxShareOfPage = 0.15;
/** For all signatures of a page together. */
const maxShareOfAll = 0.5;
const flags = { noZoom: 8, noRotate: 16 };

const areaOf = ({ left, bottom, right, top }: Box): number => (right - left) * (top - bottom);
const overlap = (one: Box, other: Box): boolean =>
  one.left < other.right && other.left < one.right && one.bottom < other.top && other.bottom < one.top;

const boxOf = ({ list }: Revision, owner: PdfObject | undefined, key: string): Box => {
  const numbers = list(owner, key).map((item) => numberOf(item) ?? Number.NaN);
  if (numbers.length !== 4 || !numbers.every(Number.isFinite)) throw new Error('expected a rectangle');
  const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = numbers;
  return { left: Math.min(x1, x2), bottom: Math.min(y1, y2), right: Math.max(x1, x2), top: Math.max(y1, y2) };
};

export const isVisible = (revision: Revision, widget: PdfDict): boolean =>
  widget.has('Rect') && areaOf(boxOf(revision, widget, 'Rect')) > 0;

/** The page, or its nearest ancestor, that has an inheritable entry. */
const ownerOf = ({ get }: Revision, page: PdfDict, key: string): PdfObject | undefined => {
  let node: PdfObject | undefined = page;
  for (let depth = 0; node && depth < pdfLimits.nesting; depth++, node = get(node, 'Parent'))
    if (get(node, key)) return node;
  return undefined;
};

/** The boxes of a page's characters, without the space above and below them, and without lines to sign on. */
const glyphsOf = (page: PDFPage): Box[] =>
  page.extractText().lines.flatMap(({ spans }) => {
    const characters = spans.flatMap(({ chars }) => chars);
    const isRule = (index: number): boolean =>
      [-2, -1, 0].some((shift) =>
        [0, 1, 2].every((step) => /^[_.-]$/.test(characters[index + shift + step]?.char ?? '')),
      );
    return characters
      .filter(({ char }, index) => !/^[\s_]$/.test(char) && !isRule(index))
      .map(({ bbox: { x, y, width, height } }) => ({
        left: x,
        right: x + width,
        bottom: y + height * 0.2,
        top: y + height * 0.8,
      }));
  });

/** Whether a page draws more than a few rules, such as a scan or text that was converted to outlines. */
const hasArtwork = (revision: Revision, page: PdfDict): boolean => {
  const contents = revision.get(page, 'Contents');
  const streams = contents instanceof PdfStream ? [contents] : revision.list(page, 'Contents');
  const code = streams
    .map((stream) =>
      stream instanceof PdfStream ? Buffer.from(stream.getDecodedData()).toString('latin1') : '',
    )
    .join('\n');
  return code.length > 2_048 || /\b(Do|BI|Tj|TJ|scn)\b/.test(code);
};

const covered = (what: string, page: PDFPage): Refusal =>
  new Refusal('covered', `The appearance of a later signature ${what} page ${page.index + 1}.`);

/**
 * Checks that a new signature appearance hides nothing of a page as it was before. Readers clip an appearance to its
 * widget's rectangle, so that is what is compared.
 * @param widgets those that one update shows on this page
 * @param isPrepared whether they were in place before, as an empty field
 * @throws Refusal
 */
export const checkAppearance = (
  earlier: Revision,
  page: PDFPage,
  later: Revision,
  widgets: readonly PdfDict[],
  isPrepared: boolean,
): void => {
  const { get, list } = earlier;
  const boxes = widgets.map((widget) => boxOf(later, widget, 'Rect'));
  const hides = (other: Box): boolean => boxes.some((box) => overlap(box, other));
  const isSignature = (annotation: PdfDict): boolean =>
    nameOf(get(ownerOf(earlier, annotation, 'FT'), 'FT')) === 'Sig';
  const annotations = list(page.dict, 'Annots').filter((one) => one instanceof PdfDict);
  const shown = ownerOf(earlier, page.dict, 'CropBox');
  const sheet = shown
    ? boxOf(earlier, shown, 'CropBox')
    : boxOf(earlier, ownerOf(earlier, page.dict, 'MediaBox'), 'MediaBox');
  const shareOf = (all: readonly Box[]): number =>
    all.reduce((sum, box) => sum + areaOf(box), 0) / areaOf(sheet);
  if (shareOf(boxes) > maxShareOfPage) throw covered('covers a large part of', page);
  const stamps = annotations
    .filter((one) => isSignature(one) && ownerOf(earlier, one, 'V') && isVisible(earlier, one))
    .map((one) => boxOf(earlier, one, 'Rect'));
  if (!isPrepared && shareOf([...stamps, ...boxes]) > maxShareOfAll)
    throw covered('covers, with the others, most of', page);
  const isRotated = (numberOf(get(ownerOf(earlier, page.dict, 'Rotate'), 'Rotate')) ?? 0) % 360 !== 0;
  const floating = flags.noZoom | (isRotated ? flags.noRotate : 0);
  if (widgets.some((widget) => (numberOf(later.get(widget, 'F')) ?? 0) & floating))
    throw covered('has no fixed place on', page);
  const glyphs = glyphsOf(page);
  if (glyphs.some(hides)) throw covered('covers text on', page);
  if (glyphs.length === 0 && hasArtwork(earlier, page.dict))
    throw covered('may hide something: no text can be located on', page);
  const isContent = (annotation: PdfDict): boolean =>
    !['Link', 'Popup'].includes(nameOf(get(annotation, 'Subtype')) ?? '') && !isSignature(annotation);
  if (annotations.some((one) => isContent(one) && hides(boxOf(earlier, one, 'Rect'))))
    throw covered('covers a form field or an annotation on', page);
};
