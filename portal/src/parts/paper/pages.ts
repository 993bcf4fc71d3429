import type { PDFDocumentProxy } from 'pdfjs-dist';
import type { TextContent, TextItem } from 'pdfjs-dist/types/src/display/api.d.ts';
import { type Sentence, sentencesOf } from './sentences.ts';
import { type Suggestions, suggestionsOf } from './suggestions.ts';
import { type PaperText, paperText, type Span } from './text.ts';

/** Reads the text of a PDF's pages, and keeps where each piece of it is drawn. */

/** A longer document is shown without suggestions, because reading it would block the page for too long. */
export const maxPages = 300;
const maxCharacters = 1_500_000;

/** A page with less text than this is a scan, perhaps with a registry's stamp. */
const minPageCharacters = 40;

/** A page's text items, and where each starts in the paper's text. */
export type PageText = Span & { readonly content: TextContent; readonly starts: readonly number[] };

export type Reading = {
  readonly status: 'read';
  readonly text: PaperText;
  readonly pages: readonly PageText[];
  readonly sentences: readonly Sentence[];
  readonly suggestions: Suggestions;
  /** How many pages are pictures, whose words cannot be marked or searched. */
  readonly scannedPages: number;
};

export type Unread = { readonly status: 'scan' | 'too-long' };

export const readPages = async (pdf: PDFDocumentProxy): Promise<Reading | Unread> => {
  if (pdf.numPages > maxPages) return { status: 'too-long' };

  const pages: PageText[] = [];
  let whole = '';
  for (let number = 1; number <= pdf.numPages; number++) {
    const content = await (await pdf.getPage(number)).getTextContent();
    const items = content.items.filter((item): item is TextItem => 'str' in item);

    const start = whole.length;
    const starts: number[] = [];
    for (const item of items) {
      item.str = item.str.normalize('NFC');
      starts.push(whole.length);
      whole += item.hasEOL ? `${item.str}\n` : item.str;
    }
    pages.push({ content: { ...content, items }, starts, start, end: whole.length });

    whole += '\n';
    if (whole.length > maxCharacters) return { status: 'too-long' };
  }

  const scannedPages = pages.filter(({ start, end }) => end - start < minPageCharacters).length;
  if (scannedPages === pages.length) return { status: 'scan' };

  const text = paperText(whole);
  return {
    status: 'read',
    text,
    pages,
    sentences: sentencesOf(text),
    suggestions: suggestionsOf(text),
    scannedPages,
  };
};
