import { Refusal } from '../refusal.ts';

/**
 * The two parts of a file that a signature signs, and the signature between them. The range must start at the first
 * byte, end where a revision ends, and leave out one hexadecimal string only.
 * @throws Refusal
 */
export const signedPartsOf = (
  file: Buffer,
  byteRange: readonly number[],
): { content: [Buffer, Buffer]; signature: Buffer } => {
  const [start, gapStart = 0, gapEnd = 0, rest = 0] = byteRange;
  const end = gapEnd + rest;
  const isOrdered =
    byteRange.length === 4 &&
    byteRange.every(Number.isSafeInteger) &&
    start === 0 &&
    gapStart > 0 &&
    gapEnd > gapStart &&
    rest > 0 &&
    end <= file.length;
  const gap = isOrdered ? file.toString('latin1', gapStart, gapEnd) : '';
  if (
    !/^<[\da-f]+>$/i.test(gap) ||
    !/%%EOF[\s\0]*$/.test(file.toString('latin1', Math.max(gapEnd, end - 1_024), end))
  )
    throw new Refusal('bad_byte_range', 'The signature does not cover a whole revision of the file.');
  return {
    content: [file.subarray(0, gapStart), file.subarray(gapEnd, end)],
    signature: Buffer.from(gap.slice(1, -1), 'hex'),
  };
};
