import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import PDFDocument from 'pdfkit';
import type { OutputColumn } from '../../platform/io/writers/report-file.ts';
import type { Letterhead } from '../contract.ts';
import { type FontName, type Line, newTypesetter, type Typesetter } from './cell-text.ts';
import { type Layout, layoutFor } from './page-layout.ts';

export type PdfHead = {
  readonly title: string;
  readonly lines: readonly string[];
  readonly asOf: Date;
  readonly letterhead?: Letterhead | undefined;
};

type Structure = ReturnType<PDFKit.PDFDocument['struct']>;

/** PDF/UA requires a header cell to declare its scope. pdfkit's typings lack this option. */
const columnHead: object = { scope: 'Column' };

const colours = { ink: '#1a1a1a', faint: '#666666', rule: '#c8c8c8', head: '#e6ebf2', band: '#f6f7f9' };

/**
 * Opens a tagged PDF with a heading, paragraphs and a table that spans pages. Each page has its own table
 * element and header row, so that screen readers always know the columns and a full page's tags can be freed.
 * Page headers and footers are marked as artifacts.
 */
export const openPages = (columns: readonly OutputColumn[], head: PdfHead) => {
  const layout = layoutFor(columns);
  const document = new PDFDocument({
    size: 'A4',
    layout: layout.orientation,
    margin: layout.margin,
    autoFirstPage: false,
    pdfVersion: '1.7',
    tagged: true,
    displayTitle: true,
    lang: 'pt-BR',
    info: { Title: head.title, Producer: 'Lastro', Creator: 'Lastro', CreationDate: head.asOf },
  });
  document.registerFont('DejaVu', fileURLToPath(import.meta.resolve('dejavu-fonts-ttf/ttf/DejaVuSans.ttf')));
  // Collect the output here: pdfkit emits thousands of small chunks without backpressure, which would pile up
  // in memory if piped to a file.
  const pieces: Uint8Array[] = [];
  document.on('data', (piece: Uint8Array) => pieces.push(piece));
  const root = document.struct('Document');
  document.addStructure(root);
  const state: State = {
    document,
    root,
    layout,
    columns,
    head,
    typeset: newTypesetter(document, layout.fontSize),
    total: pageTotal(document),
    table: undefined,
    page: 0,
    y: 0,
    rows: 0,
  };
  startPage(state);
  titleBlock(state);
  startTable(state);
  return {
    row: (cells: readonly (string | null)[]): void => drawRow(state, cells),
    totals: (lines: readonly string[]): void => drawTotals(state, lines),
    /** Returns the bytes produced since the previous call. */
    drawn: (): Uint8Array => Buffer.concat(pieces.splice(0)),
    /** Ends the document. Call `drawn` afterwards for the remaining bytes. */
    end: async (): Promise<void> => {
      endTable(state);
      root.end();
      state.total.finish(state.page);
      document.end();
      await once(document, 'end');
    },
  };
};

type State = {
  readonly document: PDFKit.PDFDocument;
  readonly root: Structure;
  readonly layout: Layout;
  readonly columns: readonly OutputColumn[];
  readonly head: PdfHead;
  readonly typeset: Typesetter;
  readonly total: ReturnType<typeof pageTotal>;
  table: Structure | undefined;
  page: number;
  /** Vertical position of the next element, in points. */
  y: number;
  rows: number;
};

/** pdfkit internals that its typings lack. */
type Internals = {
  readonly _font: { readonly ref: () => unknown; readonly ascender: number };
  readonly page: { readonly xobjects: Record<string, unknown> };
  readonly ref: (dictionary: object) => { readonly end: (content: string) => void };
  readonly addContent: (content: string) => void;
  readonly openImage: (file: Buffer) => PDFKit.Mixins.ImageSrc & { width: number; height: number };
};

const footSize = 7;

/**
 * Draws the total page count (` de 12`) after each page number. The total is known only after the pages have
 * been flushed, so they all refer to one form XObject, which is written last.
 */
const pageTotal = (document: PDFKit.PDFDocument) => {
  const inside = document.font('Helvetica') as unknown as Internals;
  const font = inside._font;
  const form = inside.ref({
    Type: 'XObject',
    Subtype: 'Form',
    BBox: [0, -footSize, 100, footSize],
    Resources: { Font: { F: font.ref() } },
  });
  return {
    /** Draws the total page count on the current page. */
    draw: ({ x, y }: { x: number; y: number }): void => {
      inside.page.xobjects['Pages'] = form;
      const baseline = y + (font.ascender / 1_000) * footSize;
      inside.addContent(`q 1 0 0 -1 ${x.toFixed(2)} ${baseline.toFixed(2)} cm /Pages Do Q`);
    },
    finish: (pages: number): void =>
      form.end(`BT /F ${footSize} Tf 0.4 g ( de ${pages.toLocaleString('pt-BR')}) Tj ET`),
  };
};

const bottomOf = ({ height, margin }: Layout): number => height - margin - 14;

/** Draws text at a fixed position, bypassing pdfkit's text flow, which would add pages by itself. */
const put = (
  { document }: State,
  text: string,
  at: { x: number; y: number; font: FontName; size: number; colour?: string },
): void => {
  document
    .font(at.font)
    .fontSize(at.size)
    .fillColor(at.colour ?? colours.ink);
  document.text(text, at.x, at.y, { lineBreak: false });
};

/**
 * Marks what `draw` draws as an artifact rather than content: rules, row shading, page headers and footers.
 */
const decorate = ({ document }: State, draw: () => void): void => {
  document.markContent('Artifact', { type: 'Pagination' });
  draw();
  document.endMarkedContent();
};

const tagged = ({ document }: State, parent: Structure, type: string, draw: () => void): void => {
  const element = document.struct(type, {}, draw);
  parent.add(element);
  element.end();
};

const startPage = (state: State): void => {
  const { document, layout, head } = state;
  document.addPage();
  state.page++;
  state.y = layout.margin;
  const footY = layout.height - layout.margin - 4;
  decorate(state, () => {
    document.lineWidth(0.5).strokeColor(colours.rule);
    document
      .moveTo(layout.margin, footY - 4)
      .lineTo(layout.width - layout.margin, footY - 4)
      .stroke();
    const foot = { y: footY, font: 'Helvetica', size: footSize, colour: colours.faint } as const;
    put(state, head.title, { ...foot, x: layout.margin });
    const number = `Página ${state.page.toLocaleString('pt-BR')}`;
    const end =
      layout.width - layout.margin - document.font('Helvetica').fontSize(footSize).widthOfString(' de 999');
    put(state, number, { ...foot, x: end - document.widthOfString(number) });
    state.total.draw({ x: end, y: footY });
  });
};

/** Draws the bank's logo and name. */
const drawLetterhead = (state: State, { name, logo }: Letterhead): void => {
  const { document, root, layout } = state;
  const height = 26;
  let x = layout.margin;
  if (logo) {
    const image = (document as unknown as Internals).openImage(Buffer.from(logo));
    const width = Math.min(150, (image.width * height) / image.height);
    const figure = document.struct('Figure', { alt: name }, () =>
      document.image(image, x, state.y, { fit: [width, height] }),
    );
    root.add(figure);
    figure.end();
    x += width + 8;
  }
  tagged(state, root, 'P', () => put(state, name, { x, y: state.y + 7, font: 'Helvetica-Bold', size: 11 }));
  state.y += height + 12;
};

const titleBlock = (state: State): void => {
  const { root, layout, head } = state;
  if (head.letterhead) drawLetterhead(state, head.letterhead);
  tagged(state, root, 'H1', () =>
    put(state, head.title, { x: layout.margin, y: state.y, font: 'Helvetica-Bold', size: 15 }),
  );
  state.y += 22;
  for (const text of head.lines) {
    for (const { text: line, font } of state.typeset(text, 'Helvetica', layout.width * 0.7)) {
      tagged(state, root, 'P', () =>
        put(state, line, { x: layout.margin, y: state.y, font, size: 8, colour: colours.faint }),
      );
      state.y += 11;
    }
  }
  state.y += 6;
};

const startTable = (state: State): void => {
  const { document, root, columns } = state;
  state.table = document.struct('Table');
  root.add(state.table);
  const cells = columns.map(({ title }, at) =>
    state.typeset(title, 'Helvetica-Bold', state.layout.widths[at] ?? 0),
  );
  drawLines(state, cells, { type: 'TH', fill: colours.head });
};

const endTable = (state: State): void => {
  state.table?.end();
  state.table = undefined;
};

const nextPage = (state: State): void => {
  endTable(state);
  startPage(state);
  startTable(state);
};

const linesOf = (cells: readonly (readonly Line[])[]): number =>
  cells.reduce((max, lines) => Math.max(max, lines.length), 1);

/** Draws a row, keeping it on one page unless it is taller than a page. */
const drawRow = (state: State, texts: readonly (string | null)[]): void => {
  const { layout, typeset } = state;
  let cells = texts.map((text, at) => typeset(text ?? '', 'Helvetica', layout.widths[at] ?? 0));
  const linesLeft = (): number =>
    Math.floor((bottomOf(layout) - state.y - 2 * layout.padding) / layout.lineHeight);
  const fill = state.rows % 2 === 1 ? colours.band : undefined;
  state.rows++;
  if (linesOf(cells) > linesLeft()) nextPage(state);
  while (linesOf(cells) > linesLeft()) {
    const room = Math.max(1, linesLeft());
    drawLines(
      state,
      cells.map((lines) => lines.slice(0, room)),
      { type: 'TD', fill },
    );
    cells = cells.map((lines) => lines.slice(room));
    nextPage(state);
  }
  drawLines(state, cells, { type: 'TD', fill });
};

const drawLines = (
  state: State,
  cells: readonly (readonly Line[])[],
  { type, fill }: { type: 'TH' | 'TD'; fill: string | undefined },
): void => {
  const { document, layout, table } = state;
  const { padding, lineHeight, fontSize, margin } = layout;
  const height = linesOf(cells) * lineHeight + 2 * padding;
  const top = state.y;
  decorate(state, () => {
    if (fill !== undefined) document.rect(margin, top + 0.4, layout.width - 2 * margin, height).fill(fill);
    document
      .lineWidth(0.4)
      .strokeColor(colours.rule)
      .moveTo(margin, top + height)
      .lineTo(layout.width - margin, top + height)
      .stroke();
  });
  const row = document.struct('TR');
  table?.add(row);
  let x = margin + padding;
  cells.forEach((lines, at) => {
    const left = x;
    const width = layout.widths[at] ?? 0;
    const isRightAligned = state.columns[at]?.type === 'integer';
    const draw = (): void =>
      lines.forEach(({ text, font }, line) => {
        const indent = isRightAligned
          ? width - document.font(font).fontSize(fontSize).widthOfString(text)
          : 0;
        put(state, text, { x: left + indent, y: top + padding + line * lineHeight, font, size: fontSize });
      });
    const cell = document.struct(type, type === 'TH' ? columnHead : {}, draw);
    row.add(cell);
    cell.end();
    x += width + 2 * padding;
  });
  row.end();
  state.y = top + height;
};

const drawTotals = (state: State, lines: readonly string[]): void => {
  const { layout } = state;
  endTable(state);
  const wrapped = lines.flatMap((text) =>
    state.typeset(text, 'Helvetica-Bold', layout.width - 2 * layout.margin),
  );
  if (state.y + 12 + wrapped.length * 12 > bottomOf(layout)) startPage(state);
  state.y += 10;
  for (const { text, font } of wrapped) {
    tagged(state, state.root, 'P', () => put(state, text, { x: layout.margin, y: state.y, font, size: 8 }));
    state.y += 12;
  }
};
