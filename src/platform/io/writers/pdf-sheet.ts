import { fileURLToPath } from 'node:url';
import PDFDocument from 'pdfkit';
import { encode } from 'uqr';

export const colours = {
  ink: '#17211f',
  faint: '#55605c',
  line: '#c9cdc9',
  good: '#17713f',
  bad: '#b42318',
  warn: '#8f5300',
};

export const margins = { left: 56, right: 56, top: 48, bottom: 56 };

const faces = {
  text: 'DejaVuSerifCondensed',
  bold: 'DejaVuSerifCondensed-Bold',
  small: 'DejaVuSansCondensed',
};

export type Style = {
  font?: keyof typeof faces;
  size?: number;
  colour?: string;
  gap?: number;
  indent?: number;
  width?: number;
};

export type Cell = Style & { text: string; width: number; header?: boolean };

/**
 * Replaces control characters, joiners and direction marks with their code points, so that two different
 * names cannot look the same.
 */
const visible = (text: string): string =>
  text.replace(
    /[\p{Cc}\p{Default_Ignorable_Code_Point}\p{Zl}\p{Zp}]/gu,
    (character) => `‹U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}›`,
  );

/** Starts an A4 document in Portuguese, tagged for screen readers, for `openSheet` to lay out. */
export const newDocument = ({
  title,
  bank,
  at,
}: {
  title: string;
  bank: string;
  at: Date;
}): PDFKit.PDFDocument =>
  new PDFDocument({
    size: 'A4',
    margins,
    pdfVersion: '1.7',
    tagged: true,
    bufferPages: true,
    displayTitle: true,
    lang: 'pt-BR',
    info: { Title: title, Author: bank, Producer: 'Lastro', Creator: 'Lastro', CreationDate: at },
  });

type Element = PDFKit.PDFStructureElement;

/**
 * Lays out paragraphs, tables and figures from top to bottom on a PDF's pages, with structure tags for
 * accessibility.
 */
export const openSheet = (document: PDFKit.PDFDocument) => {
  for (const [name, face] of Object.entries(faces))
    document.registerFont(name, fileURLToPath(import.meta.resolve(`dejavu-fonts-ttf/ttf/${face}.ttf`)));
  const root = document.struct('Document');
  document.addStructure(root);
  const fullWidth = document.page.width - margins.left - margins.right;

  const use = ({ font = 'text', size = 9.5, colour = colours.ink }: Style) =>
    document.font(font).fontSize(size).fillColor(colour);
  const add = (parent: Element, type: string, draw: () => void, options = {}): void => {
    const element = document.struct(type, options, draw);
    parent.add(element);
    element.end();
  };
  const within = (parent: Element, type: string, fill: (element: Element) => void): void => {
    const element = document.struct(type);
    parent.add(element);
    fill(element);
    element.end();
  };
  const makeRoom = (height: number): void => {
    if (document.y + height > document.page.height - margins.bottom) document.addPage();
  };
  const decorate = (draw: () => void): void => {
    document.markContent('Artifact', { type: 'Layout' });
    draw();
    document.endMarkedContent();
  };
  const line = (colour = colours.line, weight = 0.5): void =>
    decorate(() =>
      document
        .moveTo(margins.left, document.y)
        .lineTo(margins.left + fullWidth, document.y)
        .lineWidth(weight)
        .stroke(colour),
    );

  const text = (type: string, content: string, style: Style = {}): void => {
    const { indent = 0, gap = 3, width = fullWidth - indent } = style;
    add(root, type, () =>
      use(style).text(visible(content), margins.left + indent, document.y, { width, lineGap: 1.2 }),
    );
    document.y += gap;
  };

  const box = (cell: Cell) => ({ width: cell.width * fullWidth - 8, lineGap: 0.8 });
  /** Reduces a cell's font so that its longest word or number fits on a line, unless that would be illegible. */
  const fitted = (cell: Cell): Cell => {
    const words = visible(cell.text).split(' ');
    const widest = words.reduce((max, word) => Math.max(max, use(cell).widthOfString(`${word} `)), 0);
    const size = ((cell.size ?? 9.5) * (box(cell).width - 1)) / widest;
    return widest > box(cell).width && size >= 6 ? { ...cell, size } : cell;
  };

  const row = (table: Element, cells: readonly Cell[], padding: number): void => {
    const height = Math.max(...cells.map((cell) => use(cell).heightOfString(visible(cell.text), box(cell))));
    makeRoom(height + 2 * padding);
    const top = document.y + padding;
    const { page } = document;
    let x = margins.left;
    within(table, 'TR', (element) => {
      for (const cell of cells) {
        add(element, cell.header ? 'TH' : 'TD', () => use(cell).text(visible(cell.text), x, top, box(cell)));
        x += cell.width * fullWidth;
      }
    });
    // If a cell overflowed onto a new page, the next row starts where that cell ended.
    if (document.page === page) document.y = top + height + padding;
  };

  return {
    fullWidth,
    text,
    line,
    heading: (content: string): void => {
      document.y += 9;
      makeRoom(60);
      text('H2', content, { font: 'bold', size: 10.5 });
    },
    /** Cell widths are fractions of the page's width. */
    table: (rows: readonly (readonly Cell[])[], { ruled }: { ruled: boolean }): void => {
      within(root, 'Table', (table) => {
        for (const cells of rows) {
          row(table, cells.map(fitted), ruled ? 2.5 : 1.5);
          if (ruled) line();
        }
      });
      document.y += 5;
    },
    /** A QR code in the top right corner of the page. */
    qrCode: (url: string, side: number): void => {
      const { data, size } = encode(url, { ecc: 'M', border: 0 });
      const [left, unit] = [margins.left + fullWidth - side, side / size];
      const draw = (): void => {
        for (const [y, modules] of data.entries())
          for (const [x, isDark] of modules.entries())
            if (isDark) document.rect(left + x * unit, margins.top + y * unit, unit, unit);
        document.fill(colours.ink);
      };
      add(root, 'Figure', draw, { alt: `Código QR que leva a ${url}` });
    },
    /**
     * Writes a footer on every page and ends the PDF's tree of structure tags. The document must be created
     * with PDFKit's `bufferPages` option.
     */
    finish: (footer: (page: number, pages: number) => string): void => {
      const { count } = document.bufferedPageRange();
      for (let index = 0; index < count; index++) {
        document.switchToPage(index);
        const y = document.page.height - margins.bottom + 18;
        decorate(() =>
          use({ font: 'small', size: 7, colour: colours.faint }).text(
            footer(index + 1, count),
            margins.left,
            y,
            { lineBreak: false },
          ),
        );
      }
      root.end();
    },
  };
};

export type Sheet = ReturnType<typeof openSheet>;
