import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { decideByBruteForce2 } from '../../../../test/quorum/brute-force-2.ts';
import { compareDeciders } from '../../../../test/quorum/compare-2.ts';
import { newRandom } from '../../../../test/quorum/random.ts';
import { randomCase } from '../../../../test/quorum/random-case.ts';
import { runs } from '../../../../test/services/runs.ts';
import { canonicalJson } from '../../../shared/canonical-json.ts';
import type { QuorumInput, QuorumOutput } from '../../contract.ts';
import { decide } from '../engine.ts';
import { toVersion2 } from './upgrade.ts';

/**
 * Minimum number of times that each outcome must occur in the 100 cases, since agreement proves nothing about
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
  it('agrees with brute force on random cases', () => {
    // Canonical JSON rejects values that JSON cannot represent, such as an undefined property.
    const decideAsText = (input: QuorumInput): QuorumOutput => JSON.parse(canonicalJson(decide(input)));
    const { disagreements, tally } = compareDeciders([250, 350], decideAsText, decideByBruteForce2);
    expect(disagreements.slice(0, 3)).toEqual([]);
    for (const [what, least] of MIN_OCCURRENCES) expect(tally[what] ?? 0, what).toBeGreaterThanOrEqual(least);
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
