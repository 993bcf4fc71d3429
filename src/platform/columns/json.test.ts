import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { jsonText, parseExact, parseLosslessly } from './json.ts';

const spaced = (token: fc.Arbitrary<string>) =>
  fc.tuple(token, fc.constantFrom('', ' ', '\n\t')).map(([text, space]) => `${space}${text}${space}`);
const strings = fc
  .string({ unit: fc.constantFrom('"', '\\', ':', '1', '-', 'a', '{', 'ç', '\ud800'), maxLength: 5 })
  .map((text) => JSON.stringify(text));
const names = fc.oneof(strings, fc.constantFrom('"a"', '"\\u0061"', '"b"', '"c"', '"2"', '"__proto__"'));
const numbers = fc.constantFrom(
  '0',
  '-0',
  '7',
  '5.07730',
  '1E400',
  '-2e-3',
  '1e+2',
  '12345678901234567890.1',
);

const { json } = fc.letrec<{ json: string }>((tie) => ({
  json: spaced(
    fc.oneof(
      { maxDepth: 4 },
      fc.oneof(numbers, strings, fc.constantFrom('true', 'false', 'null')),
      fc.array(tie('json'), { maxLength: 4 }).map((items) => `[${items.join()}]`),
      fc
        .array(fc.tuple(spaced(names), tie('json')), { maxLength: 4 })
        .map((members) => `{${members.map((member) => member.join(':')).join()}}`),
    ),
  ),
}));

describe('parseExact', () => {
  it("the exact JSON parser's fast path agrees with its slow path on number digits, escapes, duplicate members and numeric member names", () => {
    fc.assert(
      fc.property(json, (text) => {
        expect(jsonText(parseExact(text))).toBe(jsonText(parseLosslessly(text)));
      }),
      { seed: 31, numRuns: 3_000 },
    );
  });

  it('the exact JSON parser replaces values that are nested too deeply with a placeholder instead of failing', () => {
    const text = `${'['.repeat(50_000)}1${']'.repeat(50_000)}`;
    expect(jsonText(parseExact(text))).toContain('nested deeper than');
  });

  it('rejects text that is not JSON', () => {
    expect(() => parseExact('[{"a":1},')).toThrow(SyntaxError);
  });
});
