import { type PDFPage, PdfDict, type PdfObject } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal } from '../refusal.ts';
import { areaOf, type Box, overlap } from './box.ts';
import type { Word } from './caption.ts';
import { type Mark, marksOf } from './drawing.ts';
import { isBlankAt } from './images.ts';
import { nameOf, numberOf, type Revision } from './revision.ts';

type Character = ReturnType<PDFPage['extractText']>['lines'][number]['spans'][number]['chars'][number];

/** Something on a page that a stamp may hide. */
export type Cover = {
  readonly page: number;
  readonly reason: string;
  /** Set for text: the words of its line, within its column. */
  readonly words?: readonly Word[];
};

/**
 * The largest share of a page that one visible signature may cover. A typical signature stamp takes 2 to 6%
 * of an A4 page.
 */
const maxShareOfPage = 0.15;
/** The share of a page that all of its signatures together may cover. */
const maxShareOfAll = 0.5;
const flags = { noZoom: 8, noRotate: 16 };
/** Maximum size of a letter, in points. A larger outline is a frame or a decoration. */
const maxLetterSize = 72;
/**
 * Thresholds for recognising letters or a bar code drawn as tiny shapes: an area has more than `count` lines
 * or rectangles of at most `size` points, at more than `rows` different heights.
 */
const specks = { size: 12, count: 12, rows: 4 };

const boxOf = ({ list }: Revision, owner: PdfObject | undefined, key: string): Box => {
  const numbers = list(owner, key).map((item) => numberOf(item) ?? Number.NaN);
  if (numbers.length !== 4 || !numbers.every(Number.isFinite)) throw new Error('expected a rectangle');
  const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = numbers;
  return { left: Math.min(x1, x2), bottom: Math.min(y1, y2), right: Math.max(x1, x2), top: Math.max(y1, y2) };
};

export const isVisible = (revision: Revision, widget: PdfDict): boolean =>
  widget.has('Rect') && areaOf(boxOf(revision, widget, 'Rect')) > 0;

/**
 * Finds the page tree node that defines an inheritable entry: the page itself, or its nearest ancestor with
 * that entry.
 */
const ownerOf = ({ get }: Revision, page: PdfDict, key: string): PdfObject | undefined => {
  let node: PdfObject | undefined = page;
  for (let depth = 0; node && depth < pdfLimits.nesting; depth++, node = get(node, 'Parent'))
    if (get(node, key)) return node;
  return undefined;
};

/** A character's box, without the space above and below it. */
const glyphOf = ({ bbox: { x, y, width, height } }: Character): Box => ({
  left: x,
  right: x + width,
  bottom: y + height * 0.2,
  top: y + height * 0.8,
});

/** Filters out whitespace, underscores, and the runs of dots or dashes that draw a line to sign on. */
const printedOf = (characters: readonly Character[]): Character[] => {
  const isRule = (index: number): boolean =>
    [-2, -1, 0].some((shift) =>
      [0, 1, 2].every((step) => /^[_.-]$/.test(characters[index + shift + step]?.char ?? '')),
    );
  return characters.filter(({ char }, index) => !/^[\s_]$/.test(char) && !isRule(index));
};

const sizeOf = ({ left, bottom, right, top }: Box): number => Math.max(right - left, top - bottom);

/**
 * Describes what is drawn in an area of a page, apart from the characters whose positions are known
 * (`located`), or returns undefined if the area is blank. The PDF library omits text whose font, encoding or
 * widths it lacks, so a text run with too few located characters counts as unreadable text.
 */
const contentAt = (
  revision: Revision,
  marks: readonly Mark[],
  located: readonly Box[],
  area: Box,
): string | undefined => {
  const beneath = marks.filter(({ box }) => overlap(box, area));
  const small = beneath.filter(({ kind, box }) => kind === 'rule' && sizeOf(box) <= specks.size);
  const rows = new Set(small.map(({ box }) => Math.round(box.bottom)));
  if (small.length > specks.count && rows.size > specks.rows) return 'a drawing';
  for (const mark of beneath) {
    if (mark.kind === 'unknown') return 'an image or a pattern';
    if (mark.kind === 'outline' && sizeOf(mark.box) <= maxLetterSize) return 'a drawing';
    if (mark.kind === 'text' && !mark.hasFont) return 'text in an undefined font';
    if (mark.kind === 'text' && located.filter((glyph) => overlap(glyph, mark.box)).length < mark.characters)
      return 'text in an unreadable font';
    if (mark.kind === 'image' && !isBlankAt(revision, mark.image, mark.matrix, area))
      return 'part of an image';
  }
  return undefined;
};

/** Splits a line into columns, and those into words. A gap of twice the text's height starts a column. */
const columnsOf = (line: readonly Character[], areas: readonly Box[]): Word[][] => {
  const printed = new Set(printedOf(line));
  const columns: Word[][] = [];
  let last: Character | undefined;

  for (const [index, character] of line.entries()) {
    if (!printed.has(character)) continue;
    const { char, bbox } = character;
    const startsColumn = !last || bbox.x - last.bbox.x - last.bbox.width > 2 * bbox.height;
    if (startsColumn) columns.push([]);
    if (startsColumn || last !== line[index - 1]) columns.at(-1)?.push({ text: '', isCovered: false });

    const word = columns.at(-1)?.at(-1) as Word;
    word.text += char;
    word.isCovered ||= areas.some((area) => overlap(area, glyphOf(character)));
    last = character;
  }
  return columns;
};

const coverOf = (what: string, { index }: PDFPage): Cover => ({
  page: index + 1,
  reason: `The appearance of a later signature ${what} page ${index + 1}.`,
});

const contentBeneath = (revision: Revision, page: PDFPage, areas: readonly Box[]): Cover[] => {
  const lines = page.extractText().lines.map(({ spans }) => spans.flatMap(({ chars }) => chars));
  const covers: Cover[] = lines
    .flatMap((line) => columnsOf(line, areas))
    .filter((words) => words.some(({ isCovered }) => isCovered))
    .map((words) => ({ ...coverOf('covers text on', page), words }));

  // Keep only the characters that the page really draws. The spaces that the PDF library inserts between
  // words have a fractional `sequenceIndex`.
  const located = lines
    .flat()
    .filter(({ sequenceIndex, bbox }) => Number.isInteger(sequenceIndex) && bbox.width > 0)
    .map(glyphOf);
  const marks = marksOf(
    revision,
    page.dict,
    revision.get(ownerOf(revision, page.dict, 'Resources'), 'Resources'),
  );
  for (const area of areas) {
    const content = contentAt(revision, marks, located, area);
    if (content) covers.push(coverOf(`may hide ${content} on`, page));
  }
  return covers;
};

const covered = (what: string, page: PDFPage): Refusal => new Refusal('covered', coverOf(what, page).reason);

/**
 * Finds what a new signature's visible stamp hides of what the page showed in the earlier revision. PDF
 * readers clip a stamp to its widget's rectangle, so the check uses that rectangle.
 * @param widgets the widgets that one update shows on this page
 * @param isPrepared whether the widgets already existed as an empty field
 * @throws Refusal if the stamp is large enough to replace the page's content
 */
export const checkAppearance = (
  earlier: Revision,
  page: PDFPage,
  later: Revision,
  widgets: readonly PdfDict[],
  isPrepared: boolean,
): Cover[] => {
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

  const covers = contentBeneath(earlier, page, boxes);
  const isRotated = (numberOf(get(ownerOf(earlier, page.dict, 'Rotate'), 'Rotate')) ?? 0) % 360 !== 0;
  const floating = flags.noZoom | (isRotated ? flags.noRotate : 0);
  if (widgets.some((widget) => (numberOf(later.get(widget, 'F')) ?? 0) & floating))
    covers.push(coverOf('has no fixed place on', page));

  const isContent = (annotation: PdfDict): boolean =>
    !['Link', 'Popup'].includes(nameOf(get(annotation, 'Subtype')) ?? '') && !isSignature(annotation);
  if (annotations.some((one) => isContent(one) && hides(boxOf(earlier, one, 'Rect'))))
    covers.push(coverOf('covers a form field or an annotation on', page));
  return covers;
};
