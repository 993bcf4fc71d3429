import fc from 'fast-check';

const codePoint = fc.oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10_ffff }));

/**
 * Generates arbitrary Unicode text. `fc.string({ unit: 'binary' })` first builds a table of all code points,
 * which takes a second.
 */
export const anyText = ({ maxLength }: { maxLength: number }): fc.Arbitrary<string> =>
  fc.array(codePoint, { maxLength }).map((points) => String.fromCodePoint(...points));
