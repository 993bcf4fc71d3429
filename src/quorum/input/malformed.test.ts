import { describe, expect, it } from 'vitest';
import { newCase, requires, rule } from '../../../test/quorum/case.ts';
import { parseInput } from './parse.ts';

const violationsOf = (source: unknown) => {
  const parsed = parseInput(source);
  return parsed.ok ? [] : parsed.violations;
};

const withAlternative = (alternative: unknown, more: object = {}) => ({
  rules: [{ ...rule('r1', []), alternatives: [alternative], ...more }],
});
const anyOne = { id: 'a1', requires: requires({ A: 1 }) };
const first = '/rules/0/alternatives/0';

const terms = (...years: [from: number, to: number][]) => ({
  groups: [
    {
      id: 'A',
      members: years.map(([from, to]) => ({
        person: 'p1',
        from: `${from}-01-01T00:00:00Z`,
        to: `${to}-01-01T00:00:00Z`,
      })),
    },
  ],
});

describe('a malformed version 2 case', () => {
  it.each<[string, object, string[]]>([
    ['a null alternative', withAlternative(null), [first]],
    ['a fact named by a number', withAlternative({ ...anyOne, needs: [1] }), [`${first}/needs/0`]],
    [
      'a number in a pair',
      withAlternative({ ...anyOne, notTogether: [['p1', 2]] }),
      [`${first}/notTogether/0/1`],
    ],
    [
      "an unknown group in a company's rule",
      {
        people: [...newCase().people, { id: 'co', company: true }],
        ...withAlternative({ id: 'a1', requires: requires({ B: 1 }) }, { for: 'co' }),
      },
      [`${first}/requires/0/group`],
    ],
    [
      'a second term that ends before it begins',
      terms([2020, 2030], [2026, 2024]),
      ['/groups/0/members/1/to'],
    ],
    [
      'two short terms inside a long one',
      terms([2020, 2030], [2021, 2022], [2025, 2026]),
      ['/groups/0/members/1', '/groups/0/members/2'],
    ],
  ])(
    "rejects a quorum input of format version 2 that has one mistake, with violations only at that mistake's JSON pointers: %s",
    (_, more, pointers) => {
      const violations = violationsOf({ ...newCase({ version: 2 }), ...more });
      expect(violations.map(({ pointer }) => pointer)).toEqual(pointers);
    },
  );

  it('a case with a CPF in a notTogether pair is refused, and the violations do not contain the CPF', () => {
    const violations = violationsOf({
      ...newCase(),
      ...withAlternative({ ...anyOne, notTogether: [['52998224725', 'p1']] }),
    });
    expect(violations).toContainEqual({
      pointer: `${first}/notTogether/0/0`,
      message: expect.stringContaining('an opaque id'),
    });
    expect(JSON.stringify(violations)).not.toContain('52998224725');
  });
});

describe('the nesting limit of an input', () => {
  /** Builds a case nested `levels` deep. The case itself does not count, so its `context` is level 1. */
  const nested = (levels: number) =>
    newCase({ context: { deep: JSON.parse('['.repeat(levels - 1) + ']'.repeat(levels - 1)) } });

  it.each([
    [512, true],
    [513, false],
  ])(
    'limits input nesting to 512 levels, both in a parsed value and in JSON text (%d levels, accepted: %s)',
    (levels, ok) => {
      const input = nested(levels);
      expect([parseInput(input).ok, parseInput(JSON.stringify(input)).ok]).toEqual([ok, ok]);
    },
  );

  it('rejects a value that contains itself as nested too deeply', () => {
    const context: Record<string, unknown> = {};
    context.self = context;
    expect(violationsOf(newCase({ context }))).toMatchObject([
      { message: expect.stringContaining('512 levels') },
    ]);
  });
});
