/** The text of a paper, and how to search it regardless of accents, punctuation and line breaks. */

/** A range of characters in a paper's text. `end` is exclusive. */
export type Span = { readonly start: number; readonly end: number };

export type PaperText = {
  readonly text: string;
  /** The text in lower case and without accents. Each character keeps its position. */
  readonly folded: string;
  /** Only the letters and digits of `folded`, and the position of each in the text. */
  readonly squeezed: string;
  readonly positions: Int32Array;
};

export const fold = (text: string): string =>
  text.replace(/[\u0080-\uffff]/g, (letter) => letter.normalize('NFD').charAt(0)).toLowerCase();

export const squeeze = (text: string): string => fold(text).replace(/[^a-z0-9]/g, '');

export const paperText = (text: string): PaperText => {
  const folded = fold(text);
  const squeezed = squeeze(folded);

  const positions = new Int32Array(squeezed.length);
  let next = 0;
  for (const { index, 0: run } of folded.matchAll(/[a-z0-9]+/g))
    for (let offset = 0; offset < run.length; offset++) positions[next++] = index + offset;

  return { text, folded, squeezed, positions };
};

/** Puts a passage on one line, and joins the words that a line break divided. */
export const oneLine = (passage: string): string =>
  passage
    .replace(/(\p{Ll})-\n(?!(?:se|l[aeo]s?|lhes?|á|ão)(?!\p{L}))(?=\p{Ll})/gu, '$1')
    .replace(/-\n/g, '-')
    .replace(/\s+/g, ' ')
    .trim();

const maxMatches = 500;

export const findAll = ({ squeezed, positions }: PaperText, wanted: string): Span[] => {
  const needle = squeeze(wanted);
  const spans: Span[] = [];
  if (needle === '') return spans;

  let at = squeezed.indexOf(needle);
  while (at >= 0 && spans.length < maxMatches) {
    spans.push({ start: positions[at] ?? 0, end: (positions[at + needle.length - 1] ?? 0) + 1 });
    at = squeezed.indexOf(needle, at + needle.length);
  }
  return spans;
};

/** Finds a name or number as a whole, so that "Ana Lima" is not found in "Mariana Lima", nor 50.000 in 150.000 or 500,00. */
export const findWhole = (paper: PaperText, wanted: string): Span | undefined => {
  const needle = squeeze(wanted);
  const before = /^\d/.test(needle) ? /\d\.?$/ : /[a-z]$/;
  const after = /\d$/.test(needle) ? /^\.?\d/ : /^[a-z]/;

  return findAll(paper, wanted).find(
    ({ start, end }) =>
      !/\d,\d/.test(paper.folded.slice(start, end)) &&
      !before.test(paper.folded.slice(Math.max(0, start - 2), start)) &&
      !after.test(paper.folded.slice(end, end + 2)),
  );
};
