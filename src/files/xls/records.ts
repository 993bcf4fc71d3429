// The records and strings of BIFF8, the format of Excel 97 to 2003 ([MS-XLS]). Damaged input throws a RangeError.

import { cleanText } from '../../platform/columns/read.ts';

export const recordIds = {
  formula: 0x06,
  eof: 0x0a,
  date1904: 0x22,
  filePass: 0x2f,
  continue: 0x3c,
  window1: 0x3d,
  boundSheet: 0x85,
  mulRk: 0xbd,
  richLabel: 0xd6,
  xf: 0xe0,
  mergeCells: 0xe5,
  sst: 0xfc,
  labelSst: 0xfd,
  number: 0x203,
  label: 0x204,
  boolErr: 0x205,
  string: 0x207,
  row: 0x208,
  rk: 0x27e,
  format: 0x41e,
  bof: 0x809,
} as const;

export type BiffRecord = {
  readonly id: number;
  readonly data: Buffer;
  readonly continued: readonly Buffer[];
};

/** Yields the records of the substream at `start`, without those of the charts inside it. */
export function* recordsAt(stream: Buffer, start: number): Generator<BiffRecord> {
  let at = start;
  const take = (): Buffer => {
    const from = at + 4;
    at = from + stream.readUInt16LE(at + 2);
    return stream.subarray(from, at);
  };
  if (stream.readUInt16LE(at) !== recordIds.bof) throw new RangeError('a sheet is missing');

  for (let depth = 0; ; ) {
    const id = stream.readUInt16LE(at);
    const data = take();
    if (id === recordIds.bof) depth++;
    if (id === recordIds.eof && --depth === 0) return;

    const continued: Buffer[] = [];
    while (stream.readUInt16LE(at) === recordIds.continue) continued.push(take());
    if (depth === 1) yield { id, data, continued };
  }
}

/** Yields a record's strings from `offset` on. A string may go on in the next part, with another character width. */
export function* stringsOf(
  { data, continued }: BiffRecord,
  offset: number,
  lengthBytes = 2,
): Generator<string, undefined> {
  let [part, at, next] = [data, offset, 0];
  const hasMore = (): boolean => {
    for (; at >= part.length && next < continued.length; next++)
      [at, part] = [at - part.length, continued[next] as Buffer];
    return at < part.length;
  };
  const integer = (bytes: number): number => {
    hasMore();
    at += bytes;
    return part.readUIntLE(at - bytes, bytes);
  };

  while (hasMore()) {
    const length = integer(lengthBytes);
    let flags = integer(1);
    const formattingBytes = (flags & 8 ? 4 * integer(2) : 0) + (flags & 4 ? integer(4) : 0);

    let text = '';
    while (text.length < length) {
      if (at >= part.length) flags = integer(1);
      const end = Math.min(part.length, at + (length - text.length) * (flags & 1 ? 2 : 1));
      text += part.toString(flags & 1 ? 'utf16le' : 'latin1', at, end);
      at = end;
    }

    at += formattingBytes;
    yield cleanText(text.toWellFormed()).trim();
  }
}

export const stringAt = (record: BiffRecord, offset: number, lengthBytes?: number): string =>
  stringsOf(record, offset, lengthBytes).next().value ?? '';
