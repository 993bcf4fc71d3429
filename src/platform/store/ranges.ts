import type { GetOptions } from './store.ts';

/**
 * Resolves a requested byte range to `[start, end)` within an object of `size` bytes. An end past the
 * object's size is reduced to that size, as in HTTP.
 * @throws RangeError for a range that begins at or after the object's end, or is empty or negative.
 */
export const sliceRange = (
  key: string,
  size: number,
  range: GetOptions['range'],
): { start: number; end: number } => {
  if (!range) return { start: 0, end: size };
  checkRange(key, range);
  if (range.start >= size) throw rangeError(key, range, `the object has ${size} bytes`);
  return { start: range.start, end: Math.min(range.end ?? size, size) };
};

/** Validates a range's bounds without knowing the object's size. @throws RangeError */
export const checkRange = (key: string, range: NonNullable<GetOptions['range']>): void => {
  const { start, end } = range;
  const whole = Number.isSafeInteger(start) && (end === undefined || Number.isSafeInteger(end));
  if (!whole || start < 0 || (end !== undefined && end <= start)) {
    throw rangeError(key, range, 'expected 0 <= start < end');
  }
};

export const rangeError = (key: string, range: NonNullable<GetOptions['range']>, why: string): RangeError =>
  new RangeError(`bytes [${range.start}, ${range.end ?? 'end'}) of ${JSON.stringify(key)}: ${why}`);
