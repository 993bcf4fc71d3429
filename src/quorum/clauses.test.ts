import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Verdict } from './contract.ts';
import { decide } from './engine/engine.ts';
import { parseInput } from './input/parse.ts';

/**
 * A test fixture: a signing clause from a real document, the same clause as a version 2 quorum input, and
 * either the expected verdict or the JSON pointer at which that input is rejected.
 */
type Clause = {
  id: string;
  clause: string;
  right?: { verdict: Verdict; minimal: string[][] };
  refusedAt?: string;
  case: unknown;
};

const clauses: Clause[] = JSON.parse(
  readFileSync(new URL('../../test/fixtures/quorum/clauses.json', import.meta.url), 'utf8'),
);

describe('clauses of by-laws, articles, powers of attorney and registry manuals', () => {
  it.each(clauses.filter(({ right }) => right))(
    'gives the expected verdict and signer combinations for a signing clause from a legal document ($id): $clause',
    ({ right, case: input }) => {
      const parsed = parseInput(input);
      if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
      const { verdict, coalitions } = decide(parsed.input);
      expect({ verdict, minimal: coalitions.minimal }).toEqual(right);
    },
  );

  it.each(clauses.filter(({ refusedAt }) => refusedAt))(
    'rejects as invalid input, with a reason, a legal signing clause that quorum rules cannot express ($id): $clause',
    ({ refusedAt, case: input }) => {
      const parsed = parseInput(input);
      expect(parsed.ok ? [] : parsed.violations).toEqual([
        { pointer: refusedAt, message: expect.stringMatching(/^expected .*, found .*: .*/) },
      ]);
    },
  );

  it('of the 34 sample signing clauses from legal documents, only two are marked as impossible to express in quorum rules', () => {
    expect(clauses.filter(({ refusedAt }) => refusedAt).map(({ id }) => id)).toEqual(['C24', 'C27']);
    expect(clauses).toHaveLength(34);
  });
});
