import { PdfRef, PdfStream } from '@libpdf/core';
import { Refusal } from '../refusal.ts';
import { nameOf, numberOf, type Revision } from './revision.ts';

// Revisions are compared as the PDF library resolves their objects. Other PDF readers check object numbers,
// or ignore the cross-reference table and scan the file. An incremental update is accepted only if all three
// methods find the same objects.

/**
 * A cross-reference entry, with the type numbers of a cross-reference stream: 0 is a free object, 1 is an
 * object with a file offset and a generation, and 2 is a compressed object with its object stream's number
 * and its index there.
 */
type Entry = readonly [type: number, place: number, detail: number];

const ambiguous = (): Refusal =>
  new Refusal(
    'changed_after',
    'A later revision defines objects that its cross-references do not match, so readers may show different content.',
  );

const lastStartOf = (file: Buffer, end: number): number => {
  const at = file.lastIndexOf('startxref', end - 1);
  return Number(/^startxref\s+(\d+)/.exec(file.toString('latin1', at, at + 64))?.[1]);
};

const tableEntries = (table: string): [number, Entry][] => {
  const entries: [number, Entry][] = [];
  let number = 0;
  for (const [, first, second, use] of table.matchAll(/(\d+)\s+(\d+)(?: *([nf]))?/g)) {
    if (use) entries.push([number++, [use === 'n' ? 1 : 0, Number(first), Number(second)]]);
    else number = Number(first);
  }
  return entries;
};

const streamEntries = ({ list, get }: Revision, stream: PdfStream): [number, Entry][] => {
  const numbers = (key: string): number[] => list(stream, key).map((item) => numberOf(item) ?? 0);
  const widths = [...(stream.getArray('W') ?? [])].map((item) => numberOf(item) ?? 0);
  const index = stream.has('Index') ? numbers('Index') : [0, numberOf(get(stream, 'Size')) ?? 0];
  const data = Buffer.from(stream.getDecodedData());
  const entries: [number, Entry][] = [];
  let at = 0;
  const read = (width = 0, absent = 0): number => {
    at += width;
    return width === 0 ? absent : data.readUIntBE(at - width, width);
  };
  if (widths.length !== 3 || !widths[1]) throw ambiguous();
  for (let pair = 0; pair < index.length; pair += 2)
    for (let offset = 0; offset < (index[pair + 1] ?? 0); offset++)
      entries.push([(index[pair] ?? 0) + offset, [read(widths[0], 1), read(widths[1]), read(widths[2])]]);
  return entries;
};

/** The numbers of the objects in an object stream; none for any other object. */
const packedIn = ({ resolve, get }: Revision, number: number): number[] => {
  const stream = resolve(PdfRef.of(number, 0));
  if (!(stream instanceof PdfStream) || nameOf(get(stream, 'Type')) !== 'ObjStm') return [];
  const header = Buffer.from(stream.getDecodedData().subarray(0, numberOf(get(stream, 'First'))));
  return (header.toString('latin1').match(/\d+/g) ?? []).filter((_, index) => index % 2 === 0).map(Number);
};

const checkListed = (file: Buffer, later: Revision, entries: ReadonlyMap<number, Entry>): void => {
  const size = numberOf(later.get(later.trailer, 'Size')) ?? 0;
  const packed = new Map<number, number[]>();
  const holds = (number: number, [type, place, detail]: Entry): boolean => {
    if (type === 0) return number === 0 || !later.resolve(PdfRef.of(number, 0));
    if (number >= size) return false;
    if (type === 1) {
      const header = /^\s*(\d+)\s+(\d+)\s+obj/.exec(file.toString('latin1', place, place + 48));
      return Number(header?.[1]) === number && Number(header?.[2]) === detail;
    }
    if (!packed.has(place)) packed.set(place, packedIn(later, place));
    return packed.get(place)?.[detail] === number;
  };
  for (const [number, entry] of entries) if (!holds(number, entry)) throw ambiguous();
};

/**
 * Checks that an incremental update continues the earlier revision, and lists exactly the objects that it defines.
 * @returns the generation of each object that it lists
 * @throws Refusal
 */
export const checkCrossReferences = (
  file: Buffer,
  earlier: Revision,
  later: Revision,
): Map<number, number> => {
  const start = lastStartOf(file, later.end);
  const entry = ({ get, trailer }: Revision, key: string) => numberOf(get(trailer, key));
  const text = file.toString('latin1', earlier.end, later.end);
  const isStream = later.trailer instanceof PdfStream;
  if (
    !(start >= earlier.end) ||
    later.trailer.getNumber('Prev')?.value !== lastStartOf(file, earlier.end) ||
    later.trailer.has('XRefStm') ||
    !((entry(later, 'Size') ?? 0) >= (entry(earlier, 'Size') ?? 0)) ||
    (text.match(/\btrailer\s*<</g) ?? []).length !== (isStream ? 0 : 1)
  )
    throw ambiguous();
  const listed =
    later.trailer instanceof PdfStream
      ? streamEntries(later, later.trailer)
      : tableEntries(file.toString('latin1', start, file.indexOf('trailer', start)));
  const entries = new Map(listed);
  if (entries.size < listed.length) throw ambiguous();
  checkListed(file, later, entries);
  for (const { 1: digits, index } of text.matchAll(/(?<!\d)(\d{1,10})[\s\0]+\d{1,5}[\s\0]+obj/g)) {
    const [number, at] = [Number(digits), earlier.end + index];
    // A cross-reference stream need not list itself.
    if (at === start && !later.resolve(PdfRef.of(number, 0))) continue;
    const [type, place = 0] = entries.get(number) ?? [];
    if (type !== 1 || place > at || at - place > 8) throw ambiguous();
    for (const [position, member] of packedIn(later, number).entries())
      if (entries.get(member)?.join() !== [2, number, position].join()) throw ambiguous();
  }
  return new Map(listed.map(([number, [type, , detail]]) => [number, type === 1 ? detail : 0]));
};

/**
 * Returns a copy of the file in which the updates after `base` do not repeat its `XRefStm` entry. Signing
 * tools copy that entry from the trailer of a hybrid-reference PDF, and the PDF library would let the old
 * cross-reference stream override the update's cross-reference table.
 */
export const withoutRepeatedHybrid = (file: Buffer, base: Revision): Buffer => {
  const offset = numberOf(base.get(base.trailer, 'XRefStm'));
  if (offset === undefined) return file;
  const tail = file
    .toString('latin1', base.end)
    .replaceAll(new RegExp(`/XRefStm\\s+${Math.trunc(offset)}(?=\\s*[/>])`, 'g'), ({ length }) =>
      ' '.repeat(length),
    );
  return Buffer.concat([file.subarray(0, base.end), Buffer.from(tail, 'latin1')]);
};
