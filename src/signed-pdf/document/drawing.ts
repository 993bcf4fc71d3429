import { Matrix, type PdfObject, PdfStream } from '@libpdf/core';
import { pdfLimits } from '../contract.ts';
import { Refusal } from '../refusal.ts';
import { type Box, boundsOf, cornersOf, type Point, transformed } from './box.ts';
import { type Operation, operationsOf } from './operations.ts';
import { nameOf, numberOf, type Revision } from './revision.ts';

/** Something that a page draws, and where. */
export type Mark = { readonly box: Box } & (
  | { readonly kind: 'text'; readonly characters: number; readonly hasFont: boolean }
  | { readonly kind: 'image'; readonly image: PdfStream; readonly matrix: Matrix }
  /** `rule`: a straight line or a rectangle. `outline`: any other path. */
  | { readonly kind: 'rule' | 'outline' }
  /**
   * Content that cannot be examined: an inline image, a tiling pattern, or an XObject that the PDF does not
   * define.
   */
  | { readonly kind: 'unknown' }
);

/** The part of the PDF graphics state that determines where text and shapes are drawn. */
type State = {
  matrix: Matrix;
  font: PdfObject | undefined;
  size: number;
  leading: number;
  rise: number;
  spacing: number;
  wordSpacing: number;
  stretch: number;
  isTiled: boolean;
};

type Pen = {
  readonly revision: Revision;
  readonly resources: PdfObject | undefined;
  readonly depth: number;
  readonly marks: Mark[];
  readonly saved: State[];
  state: State;
  line: Matrix;
  /**
   * The text run drawn since the position in the text line matrix `line`. `gaps` is its extra spacing, in
   * text space units.
   */
  run: { characters: number; gaps: number; size: number; hasFont: boolean };
  subpaths: { points: Point[]; isCurved: boolean }[];
};

const unitSquare: Box = { left: 0, bottom: 0, right: 1, top: 1 };
const matrixOf = (numbers: number[]): Matrix =>
  numbers.length === 6 ? Matrix.fromArray(numbers) : Matrix.identity();

const resourceOf = ({ revision: { get }, resources }: Pen, kind: string, name = '') =>
  get(get(resources, kind), name);

/** Ends a text run and records its largest possible bounding box, assuming one em per character. */
const endRun = (pen: Pen): void => {
  const { characters, gaps, size, hasFont } = pen.run;
  if (characters === 0) return;
  const { matrix, rise, stretch } = pen.state;
  const space = {
    left: 0,
    right: (characters * size + gaps) * stretch,
    bottom: rise,
    top: rise + size * 0.6,
  };
  pen.marks.push({ kind: 'text', characters, hasFont, box: transformed(space, pen.line.multiply(matrix)) });
  pen.run = { characters: 0, gaps: 0, size: 0, hasFont: true };
};

const startLine = (pen: Pen, line: Matrix): void => {
  endRun(pen);
  pen.line = line;
};

const moveLine = (pen: Pen, x: number, y: number): void =>
  startLine(pen, Matrix.translate(x, y).multiply(pen.line));

const show = (pen: Pen, lengths: readonly number[], shifts: readonly number[] = []): void => {
  const { font, size, spacing, wordSpacing } = pen.state;
  const bytesEach = nameOf(pen.revision.get(font, 'Subtype')) === 'Type0' ? 2 : 1;
  const characters = Math.ceil(lengths.reduce((sum, length) => sum + length, 0) / bytesEach);
  const shifted = shifts.reduce((sum, shift) => sum + Math.max(0, -shift), 0) / 1_000;
  pen.run.characters += characters;
  pen.run.hasFont &&= font !== undefined;
  pen.run.gaps += shifted * size + characters * Math.max(0, spacing + wordSpacing);
  if (Math.abs(size) > Math.abs(pen.run.size)) pen.run.size = size;
};

const followText = (pen: Pen, { operator, numbers, names, lengths }: Operation): void => {
  const { state } = pen;
  const [first = 0, second = 0] = numbers;
  if (operator === 'BT' || operator === 'Tm') startLine(pen, matrixOf(numbers));
  if (operator === 'ET') endRun(pen);
  if (operator === 'Tf') Object.assign(state, { font: resourceOf(pen, 'Font', names[0]), size: first });
  if (operator === 'TL') state.leading = first;
  if (operator === 'TD') state.leading = -second;
  if (operator === 'Ts') state.rise = first;
  if (operator === 'Tc') state.spacing = first;
  if (operator === 'Tw') state.wordSpacing = first;
  if (operator === 'Tz') state.stretch = first / 100;
  if (operator === '"') Object.assign(state, { wordSpacing: first, spacing: second });
  if (operator === 'Td' || operator === 'TD') moveLine(pen, first, second);
  if (['T*', "'", '"'].includes(operator)) moveLine(pen, 0, -state.leading);
  if (['Tj', "'", '"'].includes(operator)) show(pen, lengths);
  if (operator === 'TJ') show(pen, lengths, numbers);
};

const followPath = (pen: Pen, { operator, numbers }: Operation): void => {
  const { matrix, isTiled } = pen.state;
  const [x = 0, y = 0, width = 0, height = 0] = numbers;
  if (operator === 're') {
    const points = cornersOf({ left: x, bottom: y, right: x + width, top: y + height }, matrix);
    pen.subpaths.push({ points, isCurved: false });
  }
  if (operator === 'm') pen.subpaths.push({ points: [matrix.transformPoint(x, y)], isCurved: false });
  const last = pen.subpaths.at(-1);
  if (last && /^[lcvy]$/.test(operator)) {
    last.isCurved ||= operator !== 'l';
    for (let at = 0; at < numbers.length; at += 2)
      last.points.push(matrix.transformPoint(numbers[at] ?? 0, numbers[at + 1] ?? 0));
  }
  // A clipping path is recorded too, even if it is not painted, since whatever is painted through it takes
  // its shape.
  if (!/^([fBb]\*?|[FSsn])$/.test(operator)) return;
  for (const { points, isCurved } of pen.subpaths.splice(0)) {
    const shape = isCurved || points.length > 5 ? 'outline' : 'rule';
    pen.marks.push({ kind: isTiled && /^[fb]/i.test(operator) ? 'unknown' : shape, box: boundsOf(points) });
  }
};

const drawObject = (pen: Pen, object: PdfObject | undefined): void => {
  const { revision, state, marks } = pen;
  const { get, list } = revision;
  const box = transformed(unitSquare, state.matrix);
  if (!(object instanceof PdfStream)) marks.push({ kind: 'unknown', box });
  else if (nameOf(get(object, 'Subtype')) !== 'Form')
    marks.push({ kind: 'image', box, image: object, matrix: state.matrix });
  else {
    const matrix = matrixOf(list(object, 'Matrix').map((item) => numberOf(item) ?? 0)).multiply(state.matrix);
    const resources = get(object, 'Resources') ?? pen.resources;
    draw({ revision, marks, resources, depth: pen.depth + 1, state: { ...state, matrix } }, [object]);
  }
};

const followGraphics = (pen: Pen, { operator, numbers, names }: Operation): void => {
  const { state, revision } = pen;
  const { get, list } = revision;
  if (operator === 'q') pen.saved.push({ ...state });
  if (operator === 'Q') pen.state = pen.saved.pop() ?? state;
  if (operator === 'cm') state.matrix = matrixOf(numbers).multiply(state.matrix);
  if (operator === 'BI') drawObject(pen, undefined);
  if (operator === 'Do') drawObject(pen, resourceOf(pen, 'XObject', names[0]));
  if (['g', 'rg', 'k', 'cs', 'sc', 'scn'].includes(operator))
    state.isTiled = operator === 'scn' && resourceOf(pen, 'Pattern', names[0]) instanceof PdfStream;
  if (operator !== 'gs') return;
  const parameters = resourceOf(pen, 'ExtGState', names[0]);
  const [font, size] = list(parameters, 'Font');
  if (size) Object.assign(state, { font, size: numberOf(size) ?? 0 });
  const mask = get(get(parameters, 'SMask'), 'G');
  if (mask) drawObject(pen, mask);
};

const draw = (
  start: Pick<Pen, 'revision' | 'resources' | 'depth' | 'marks' | 'state'>,
  streams: readonly PdfStream[],
): void => {
  if (start.depth > pdfLimits.nesting)
    throw new Refusal('limit_exceeded', `A page is nested more than ${pdfLimits.nesting} levels deep.`);
  const run = { characters: 0, gaps: 0, size: 0, hasFont: true };
  const pen: Pen = { ...start, run, saved: [], line: Matrix.identity(), subpaths: [] };
  const content = Buffer.concat(streams.flatMap((stream) => [stream.getDecodedData(), Buffer.from('\n')]));
  for (const operation of operationsOf(content)) {
    followText(pen, operation);
    followPath(pen, operation);
    followGraphics(pen, operation);
  }
  endRun(pen);
};

/** Everything that a page's content draws. Clipping and what is painted on top are ignored, so some of it may not show. */
export const marksOf = (revision: Revision, page: PdfObject, resources: PdfObject | undefined): Mark[] => {
  const contents = revision.get(page, 'Contents');
  const streams = contents instanceof PdfStream ? [contents] : revision.list(page, 'Contents');
  const text = { font: undefined, size: 12, leading: 0, rise: 0, spacing: 0, wordSpacing: 0, stretch: 1 };
  const state = { ...text, matrix: Matrix.identity(), isTiled: false };
  const marks: Mark[] = [];
  draw(
    { revision, resources, depth: 0, marks, state },
    streams.filter((stream) => stream instanceof PdfStream),
  );
  return marks;
};
