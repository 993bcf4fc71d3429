// @module-tag slow
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { decideByBruteForce2 } from '../../../../../test/quorum/brute-force-2.ts';
import { compareDeciders, disagreementsOf } from '../../../../../test/quorum/compare-2.ts';
import { newRandom } from '../../../../../test/quorum/random.ts';
import { randomCase } from '../../../../../test/quorum/random-case.ts';
import { randomCase2, withExpiringFacts } from '../../../../../test/quorum/random-case-2.ts';
import { runs } from '../../../../../test/services/runner/times.ts';
import { canonicalJson } from '../../../../shared/canonical-json.ts';
import type { QuorumInput, QuorumOutput } from '../../../contract.ts';
import { decide } from '../../engine.ts';
import { toVersion2 } from '../../upgrade-input.ts';

/**
 * Minimum number of times that each outcome must occur in the 110 cases, since agreement proves nothing about
 * outcomes that never occur.
 */
const MIN_OCCURRENCES: readonly (readonly [string, number])[] = [
  ['quorum', 13],
  ['no_quorum', 50],
  ['undetermined', 20],
  ['forbidden', 3],
  ['facts_missing', 1],
  ['uncertain_people', 3],
  ['period_limit', 10],
  ['company_no_quorum', 10],
  ['company_undetermined', 5],
  ['membership ended', 30],
  ['membership extended', 15],
  ['membership unconfirmed', 15],
  ['membership source', 8],
  ['membership period_limit', 8],
  ['fact_missing', 5],
  ['fact_refused', 3],
  ['overlap', 10],
  ['renew_membership', 2],
  ['record a fact', 2],
];

describe('version 2', () => {
  it('the version 2 engine agrees with brute force on random cases', () => {
    // Canonical JSON rejects values that JSON cannot represent, such as an undefined property.
    const decideAsText = (input: QuorumInput): QuorumOutput => JSON.parse(canonicalJson(decide(input)));
    const { disagreements, tally } = compareDeciders([240, 350], decideAsText, decideByBruteForce2);
    expect(disagreements.slice(0, 3)).toEqual([]);
    for (const [what, least] of MIN_OCCURRENCES) expect(tally[what] ?? 0, what).toBeGreaterThanOrEqual(least);
  });

  it('the version 2 engine agrees with brute force on random cases in which the expiry of a fact changes the decision', () => {
    const changes = new Set<string>();
    for (let seed = 0; seed < 1_500; seed++) {
      const input = withExpiringFacts(newRandom(-seed), randomCase2(newRandom(seed)));
      if (!input.facts?.some(({ to }) => to)) continue;
      const output = decide(input);
      const lasting = decide({ ...input, facts: input.facts?.map(({ to: _, ...fact }) => fact) });
      // Brute force is slow, so it checks only one in 25 of the cases in which a fact's expiry does not
      // change the verdict's reasons.
      if (isDeepStrictEqual(output.reasons, lasting.reasons) && seed % 25 > 0) continue;
      expect(disagreementsOf(seed, input, output, decideByBruteForce2(input))).toEqual([]);
      changes.add(`${lasting.verdict} → ${output.verdict}`);
      if (output.stableUntil !== lasting.stableUntil) changes.add('stableUntil');
    }
    expect([...changes]).toEqual(
      expect.arrayContaining(['quorum → undetermined', 'no_quorum → undetermined', 'stableUntil']),
    );
  });

  it('decides an upgraded version 1 case as version 1 does, apart from fields specific to version 2', () => {
    for (let seed = 0; seed < runs(50); seed++) {
      const input = randomCase(newRandom(seed));
      const first = decide(input);
      const second = decide(toVersion2(input));
      const fields = ['verdict', 'people', 'stableUntil'] as const;
      const isForbidden = first.reasons.includes('forbidden');
      const more = isForbidden
        ? []
        : (['reasons', 'coalitions', 'indispensable', 'toleratedAbsences', 'signed'] as const);
      for (const field of [...fields, ...more]) {
        if (!isDeepStrictEqual(first[field], second[field])) {
          expect({ seed, field, value: second[field] }).toEqual({ seed, field, value: first[field] });
        }
      }
    }
  });
});
