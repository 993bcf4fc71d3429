import type { PaperText, Span } from './text.ts';

/** Finds the dates in a paper, whether they are written in digits or in words. */

export type FoundDate = Span & { readonly value: string };

const months =
  'janeiro fevereiro marco abril maio junho julho agosto setembro outubro novembro dezembro'.split(' ');

const counting = (words: string, first: number): [string, number][] =>
  words.split(' ').map((word, index) => [word, first + index]);

const numbers = new Map([
  ...counting(
    'um dois tres quatro cinco seis sete oito nove dez onze doze treze quatorze quinze dezesseis dezessete dezoito dezenove vinte',
    1,
  ),
  ...counting('primeiro segundo terceiro quarto quinto sexto setimo oitavo nono decimo', 1),
  ...Object.entries({ catorze: 14, vigesimo: 20, trinta: 30, trigesimo: 30, 'dois mil': 2_000 }),
]);

const word = `(?:${[...numbers.keys()].toSorted((a, b) => b.length - a.length).join('|')})\\b`;
const inWords = `${word}(?:\\s+(?:e\\s+)?${word}){0,3}`;
const aside = '(?:\\s*\\([^)]{1,50}\\))?';

const written = new RegExp(
  `\\b(\\d{1,2}|${inWords})[º°o]?${aside}\\s+(?:dias?\\s+)?(?:do\\s+mes\\s+)?de\\s+(${months.join('|')})${aside}` +
    `,?\\s+(?:do\\s+ano\\s+)?de\\s+(\\d\\.?\\d{3}|${inWords})|(?<![\\d./])(\\d{1,2})[/.](\\d{1,2})[/.](\\d{4})(?![\\d/-])`,
  'g',
);

const numberIn = (text: string): number => {
  if (/^\d/.test(text)) return Number(text.replace('.', ''));
  const parts = text.replace(/\s+/g, ' ').match(/dois mil|\w+/g) ?? [];
  return parts.reduce((sum, part) => sum + (numbers.get(part) ?? 0), 0);
};

export const datesIn = ({ folded }: PaperText): FoundDate[] =>
  [...folded.matchAll(written)].flatMap((match) => {
    const day = numberIn(match[1] ?? match[4] ?? '');
    const month = match[2] ? months.indexOf(match[2]) + 1 : Number(match[5]);
    const year = numberIn(match[3] ?? match[6] ?? '');

    const date = new Date(Date.UTC(year, month - 1, day));
    if (year < 1900 || date.getUTCDate() !== day || date.getUTCMonth() !== month - 1) return [];
    return [
      { value: date.toISOString().slice(0, 10), start: match.index, end: match.index + match[0].length },
    ];
  });

export type Term = { readonly from?: FoundDate; readonly until: FoundDate };

/** Returns the terms of office or of a power of attorney that the paper states: "até Y", or "de X a Y". */
export const termsIn = (paper: PaperText): Term[] => {
  const follows = ({ start }: Span, words: string): boolean =>
    new RegExp(`\\b(mandatos?|valid[oa]s?|validade|vigencia|vigor\\w*)\\b[^.;]*\\b${words}\\s+$`).test(
      paper.folded.slice(Math.max(0, start - 100), start),
    );

  return datesIn(paper).flatMap((until, index, dates): Term[] => {
    const from = dates[index - 1];
    if (
      from &&
      follows(from, '(de|desde)') &&
      /^\s+(a|ate)\s+$/.test(paper.folded.slice(from.end, until.start))
    )
      return [{ from, until }];
    return follows(until, 'ate(\\s+o\\s+dia)?') ? [{ until }] : [];
  });
};

/**
 * Returns the date of the paper itself. Minutes open with it; other papers close with a place and a date. The dates
 * of laws, births and terms are passed over.
 */
export const issueDateOf = (paper: PaperText, opensWithDate: boolean): FoundDate | undefined => {
  const preceding = ({ start }: Span): string =>
    paper.folded.slice(Math.max(0, start - 60), start).replace(/\s+/g, ' ');
  const isOfSomethingElse =
    /\b(lei|decreto|normativa|resolucao)\b[^;]*\d,? de $|nascid[oa] (em|aos) $|nascimento:? $|\bate (o dia )?$|a partir de $/;
  const dates = datesIn(paper).filter((date) => !isOfSomethingElse.test(preceding(date)));
  if (opensWithDate) return dates[0];

  const closing = dates.filter((date) => /([a-z)]\s?[,–-]|\bdata:) (aos |em )?$/.test(preceding(date)));
  const isInWords = ({ start, end }: Span): boolean => /[a-z]/.test(paper.folded.slice(start, end));
  return (
    closing.findLast(isInWords) ??
    closing.at(-1) ??
    dates.find((date) => /(\baos|(aprovad|realizad)[oa] (\w+ ){0,4}(em|no dia)) $/.test(preceding(date)))
  );
};
