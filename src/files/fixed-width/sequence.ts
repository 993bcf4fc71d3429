// Detects records that are missing from a fixed-width file. Trailer totals cannot reveal them if the sender
// counted only the records that it wrote.

import type { FixedLayout, RecordType } from '../tables/fixed-layout.ts';

export type Line = {
  readonly line: number;
  readonly text: string;
  readonly name: string;
  readonly type: RecordType;
};
export type Fail = (line: number | undefined, problem: string) => never;

/**
 * Maps each row record type to the continuation records that must follow it: those that the layout lists
 * before the next row type.
 */
const continuationsOf = ({ records }: FixedLayout): Map<string, string[]> => {
  const byRow = new Map<string, string[]>();
  let names: string[] = [];
  for (const [name, { role, optional }] of Object.entries(records)) {
    if (role === 'row') {
      names = [];
      byRow.set(name, names);
    } else if (role === 'continuation' && !optional) names.push(name);
  }
  return byRow;
};

/**
 * Maps each header type to the trailer that ends its group, which is the trailer whose checks count from that
 * header.
 */
const trailersOf = ({ records }: FixedLayout): Map<string, string> =>
  new Map(
    Object.entries(records).flatMap(([name, { role, checks, optional }]) =>
      checks.flatMap(({ since }) =>
        since && role === 'trailer' && !optional && records[since]?.role === 'header'
          ? [[since, name] as const]
          : [],
      ),
    ),
  );

/**
 * Checks that each data record has its header and continuation records, and each header its closing trailer,
 * unless the layout marks them optional.
 */
export const openSequence = (layout: FixedLayout, fail: Fail) => {
  const headers = Object.entries(layout.records).flatMap(([name, { role, optional }]) =>
    role === 'header' && !optional ? [name] : [],
  );
  const [continuations, trailers] = [continuationsOf(layout), trailersOf(layout)];
  /** The line number of each header whose group is still open. */
  const open = new Map<string, number>();
  let row: { readonly line: number; readonly awaited: Set<string> } | undefined;

  /**
   * The first record that the layout requires and the file lacks. It is reported only at the end of the file,
   * because a wrong trailer total is a better error: it shows that the record was lost rather than optional.
   */
  let first: { readonly line: number; readonly expected: string } | undefined;

  const lacks = (line: number, name: string, place: 'above' | 'below'): void => {
    first ??= { line, expected: `a record ${name} ${place} this line` };
  };
  const endRow = (): void => {
    for (const name of row?.awaited ?? []) lacks(row?.line ?? 0, name, 'below');
    row = undefined;
  };
  const requireEnded = (header: string): void => {
    const [line, trailer] = [open.get(header), trailers.get(header)];
    if (line && trailer) lacks(line, trailer, 'below');
  };

  return {
    add: ({ line, name, type: { role } }: Line): void => {
      if (role === 'continuation') row?.awaited.delete(name);
      else if (role !== 'skip') endRow();
      if (role === 'header') {
        requireEnded(name);
        open.set(name, line);
      } else if (role === 'trailer') {
        for (const [header, trailer] of trailers) if (trailer === name) open.delete(header);
      } else if (role === 'row') {
        for (const header of headers) if (!open.has(header)) lacks(line, header, 'above');
        row = { line, awaited: new Set(continuations.get(name)) };
      }
    },
    end: (): void => {
      endRow();
      for (const header of open.keys()) requireEnded(header);
      if (first)
        fail(
          first.line,
          `expected ${first.expected}; get the file again, or give that record "optional: true" in the layout`,
        );
    },
  };
};
