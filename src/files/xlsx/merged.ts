import { FileError } from '../../platform/io/file-error.ts';
import type { MergedRange } from '../tables/merged.ts';
import { tableLimits } from '../tables/rows.ts';
import { columnOf } from './records.ts';
import type { Sheet } from './workbook.ts';
import { readXml } from './xml.ts';

const maxRanges = 500_000;

/**
 * Whether a sheet may have merged ranges. It searches the raw bytes, which is much cheaper than parsing.
 * Always true for UTF-16 XML, recognised by its NUL bytes.
 */
const mayHaveRanges = async ({ part }: Sheet): Promise<boolean> => {
  let tail: Buffer = Buffer.alloc(0);
  for await (const chunk of part.chunks()) {
    const bytes = Buffer.concat([tail, chunk]);
    if (bytes.includes('mergeCell') || bytes.includes(0)) return true;
    tail = bytes.subarray(-8);
  }
  return false;
};

/**
 * Reads a sheet's merged ranges, sorted from the top. They follow the cells in the file, so this needs a
 * separate pass.
 * @throws FileError
 */
export const readMergedRanges = async (name: string, sheet: Sheet): Promise<MergedRange[]> => {
  const ranges: MergedRange[] = [];
  if (!(await mayHaveRanges(sheet))) return ranges;
  await readXml(name, sheet.part, {
    open: (tag, attributes) => {
      if (tag !== 'mergeCell') return;
      const [, first, top, last = first, bottom = top] =
        /^([A-Z]{1,3})(\d{1,7})(?::([A-Z]{1,3})(\d{1,7}))?$/i.exec(attributes().ref ?? '') ?? [];
      if (first === undefined || last === undefined)
        throw new FileError('damaged', { name }, 'a merged cell has an invalid address; save the file again');
      const right = Math.min(columnOf(last), tableLimits.columns);
      if (ranges.push({ top: Number(top), bottom: Number(bottom), left: columnOf(first), right }) > maxRanges)
        throw new FileError('too-large', { name }, `more than the limit of ${maxRanges} merged cells`);
    },
  });
  return ranges.sort((one, other) => one.top - other.top);
};
