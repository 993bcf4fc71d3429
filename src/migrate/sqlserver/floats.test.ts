import { describe, expect, it } from 'vitest';
import { openCopyText } from './copy-text.ts';
import { writeFloat } from './floats.ts';

const shown = (value: number, size: number): string => {
  const out = openCopyText();
  writeFloat(out, value, size);
  return out.bytes.toString('latin1', 0, out.length);
};

describe('float formatting', () => {
  // Printed by `SELECT x::float8` and `x::float4` of PostgreSQL 18.
  it.each([
    [0, 8, '0'],
    [-0, 8, '-0'],
    [0.1, 8, '0.1'],
    [1e15, 8, '1e+15'],
    [123456789012345, 8, '123456789012345'],
    [0.0001, 8, '0.0001'],
    [0.00001, 8, '1e-05'],
    [5e-324, 8, '5e-324'],
    [1.7976931348623157e308, 8, '1.7976931348623157e+308'],
    [Math.fround(0.1), 4, '0.1'],
    [Math.fround(3.4028235e38), 4, '3.4028235e+38'],
    [16777216, 4, '1.6777216e+07'],
  ])('formats %d as a %d-byte float the way PostgreSQL does', (value, size, text) => {
    expect(shown(value, size)).toBe(text);
  });
});
