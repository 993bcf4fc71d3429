export type FontName = 'Helvetica' | 'Helvetica-Bold' | 'DejaVu';

/** A line of a cell as it is drawn. */
export type Line = { readonly text: string; readonly font: FontName };

/** Measures a cell's text and wraps it into lines of the given width. */
export type Typesetter = (text: string, font: 'Helvetica' | 'Helvetica-Bold', width: number) => Line[];

/** Matches text that has only WinAnsi characters, which the standard PDF fonts can draw without embedding. */
const winAnsi = /^[\x20-\x7e\xa0-\xff€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ]*$/;

/**
 * Matches controls, joiners, direction marks and other invisible characters. They are drawn as code points,
 * so that different texts never look the same.
 */
const invisible = /[\p{Cc}\p{Default_Ignorable_Code_Point}\p{Zl}\p{Zp}]/u;

const rightToLeft = /[\p{Script=Hebrew}\p{Script=Arabic}]+(?: [\p{Script=Hebrew}\p{Script=Arabic}]+)+/gu;

type EmbeddedFont = { readonly font: { readonly hasGlyphForCodePoint: (code: number) => boolean } };

/**
 * Returns a typesetter that uses Helvetica, or DejaVu Sans for text that Helvetica lacks. An invisible or
 * unsupported character is drawn as its code point (`‹U+1F468›`), so nothing is lost silently. Lines break at
 * spaces if possible.
 */
export const newTypesetter = (document: PDFKit.PDFDocument, size: number): Typesetter => {
  document.font('DejaVu');
  const unicode = (document as unknown as { _font: EmbeddedFont })._font.font;
  const widths = new Map<string, number>();
  const widthOf = (character: string, font: FontName): number => {
    const key = `${font}${character}`;
    const known = widths.get(key);
    if (known !== undefined) return known;
    const width = document.font(font).fontSize(size).widthOfString(character);
    widths.set(key, width);
    return width;
  };
  const drawable = (text: string): string => {
    let drawn = '';
    for (const character of text) {
      const code = character.codePointAt(0) ?? 0;
      const visible = !invisible.test(character) && unicode.hasGlyphForCodePoint(code);
      drawn += visible ? character : `‹U+${code.toString(16).toUpperCase().padStart(4, '0')}›`;
    }
    // The font shaper reverses each word of a right-to-left script, but the word order must be reversed here.
    return drawn.replace(rightToLeft, (run) => run.split(' ').reverse().join(' '));
  };
  const breakLine = (text: string, font: FontName, width: number): Line[] => {
    const lines: Line[] = [];
    let from = 0;
    let used = 0;
    let space = -1;
    const characters = [...text];
    for (let at = 0; at < characters.length; at++) {
      const character = characters[at] ?? '';
      if (character === ' ') space = at;
      used += widthOf(character, font);
      if (used <= width || at === from) continue;
      // Break at the line's last space, which is dropped, or else before this character.
      const end = space > from ? space : at;
      lines.push({ text: characters.slice(from, end).join(''), font });
      from = space > from ? space + 1 : at;
      space = -1;
      used = 0;
      at = from - 1;
    }
    lines.push({ text: characters.slice(from).join(''), font });
    return lines;
  };
  return (text, wanted, width) =>
    text.split(/\r\n|\r|\n/).flatMap((line) => {
      const spaced = line.replaceAll('\t', '    ');
      return winAnsi.test(spaced)
        ? breakLine(spaced, wanted, width)
        : breakLine(drawable(spaced), 'DejaVu', width);
    });
};
