/** Splits a `.sql` file into header lines, a query, and named queries after it. */
import { headerNames, sectionNames } from './headers.ts';

/** A line of a file. The first has the number 1. */
export type Line = { readonly number: number; readonly text: string };

/** A comment such as `-- key: dia`. */
export type Header = { readonly name: string; readonly value: string; readonly line: number };

/** A query that follows a header such as `-- test: no negative totals`. */
export type Section = Header & { readonly lines: readonly Line[] };

export type Parts = {
  readonly headers: readonly Header[];
  readonly query: readonly Line[];
  readonly sections: readonly Section[];
};

const headerPattern = /^\s*--\s*(\w+)\s*:\s*(.*?)\s*$/;

export const headerIn = ({ number, text }: Line): Header => {
  const [, name = '', value = ''] = headerPattern.exec(text) ?? [];
  return { name, value, line: number };
};

export const linesOf = (text: string): Line[] =>
  text.split('\n').map((line, index) => ({ number: index + 1, text: line }));

/** Any comment that is neither a header nor the start of a section stays part of the SQL. */
export const splitLines = (lines: readonly Line[]): Parts => {
  const headers: Header[] = [];
  const query: Line[] = [];
  const sections: (Header & { lines: Line[] })[] = [];

  for (const line of lines) {
    const header = headerIn(line);
    const current = sections.at(-1)?.lines ?? query;

    if (sectionNames.some((name) => name === header.name)) {
      sections.push({ ...header, lines: [] });
    } else if (current === query && headerNames.some((name) => name === header.name)) {
      headers.push(header);
    } else {
      current.push(line);
    }
  }
  return { headers, query, sections };
};
