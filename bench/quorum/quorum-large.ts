import { decideCase } from '../../src/quorum/commands/decide.ts';
import { decideUnhashed } from '../../src/quorum/engine/engine.ts';
import { stamped } from '../../src/quorum/new-case.ts';
import type { LargeCase } from '../../test/quorum/large-case.ts';
import { largeCase } from '../../test/quorum/large-case.ts';
import { newRandom } from '../../test/quorum/random.ts';

/**
 * Quorum cases with many people, each with the time and memory limits that the quorum engine's specification
 * sets for it, if any.
 */
export const largeCases: Readonly<Record<string, { shape: LargeCase; maxMs?: number; maxMb?: number }>> = {
  '60 people, 6 groups, 1 alternative': { shape: { people: 60, groups: 6, signed: 3 }, maxMs: 50 },
  '60 people, 6 groups, 4 alternatives': {
    shape: { people: 60, groups: 6, alternatives: 4, requirements: 4, signed: 3 },
    maxMs: 200,
  },
  '60 people in overlapping groups, 1 alternative': {
    shape: { people: 60, groups: 6, overlap: 0.3, signed: 3 },
    maxMs: 50,
  },
  '60 people in overlapping groups, 4 alternatives': {
    shape: { people: 60, groups: 6, overlap: 0.3, alternatives: 4, requirements: 4, signed: 3 },
    maxMs: 200,
  },
  '60 people, cumulative, 4 alternatives': {
    shape: { people: 60, groups: 6, overlap: 0.2, alternatives: 4, requirements: 4, counting: 'cumulative' },
    maxMs: 200,
  },
  '200 people, 50 groups, 50 rules, 20 pairs each': {
    shape: { people: 200, groups: 50, rules: 50, requirements: 8, overlap: 0.1, pairs: 20, signed: 5 },
    maxMs: 1000,
    maxMb: 200,
  },
  '200 people, 50 rules, 1,000 pairs each, half blocked': {
    shape: { people: 200, groups: 50, rules: 50, requirements: 10, overlap: 0.1, pairs: 1000, blocked: 0.5 },
    maxMs: 1000,
    maxMb: 200,
  },
  '200 people, 50 rules, 4,000 pairs each (too complex)': {
    shape: { people: 200, groups: 50, rules: 50, requirements: 20, overlap: 0.1, pairs: 4000, signed: 5 },
    maxMs: 1000,
    maxMb: 200,
  },
  '200 people, 50 rules, all 50 groups each, cumulative, 4,000 pairs': {
    shape: { people: 200, groups: 50, rules: 50, overlap: 0.05, pairs: 4000, counting: 'cumulative' },
    maxMs: 1000,
    maxMb: 200,
  },
  '500 people, 50 overlapping groups': { shape: { people: 500, groups: 50, overlap: 0.1 } },
  '500 people, 200 rules of 4 alternatives': {
    shape: { people: 500, groups: 200, rules: 200, alternatives: 4, requirements: 20, overlap: 0.05 },
  },
};

export type Measured = {
  /** Milliseconds of the first decision, before JIT warm-up. `bestMs` is the best of the later ones. */
  firstMs: number;
  bestMs: number;
  /** Milliseconds from JSON input to JSON output, including parsing and hashing. */
  textMs: number;
  /** Growth of peak memory since before the case was parsed, in MB. */
  memoryMb: number;
  outcome: string;
};

/** Measures one large case. The memory figure is valid only in a fresh process. */
export const measureLarge = (name: string): Measured => {
  const found = largeCases[name];
  if (!found) throw new Error(`expected the name of a large case, found "${name}"`);
  const text = Buffer.from(JSON.stringify(largeCase(newRandom(1), found.shape)));
  const before = process.resourceUsage().maxRSS;
  const started = performance.now();
  const answer = decideCase(text);
  const textMs = performance.now() - started;
  const memoryMb = (process.resourceUsage().maxRSS - before) / 1024;
  const input = stamped(largeCase(newRandom(1), found.shape));
  const times = Array.from({ length: 4 }, () => {
    const start = performance.now();
    decideUnhashed(input);
    return performance.now() - start;
  });
  const { verdict, reasons, coalitions, inexact } = JSON.parse(answer.text);
  const total = `${coalitions.total}${coalitions.totalExact ? '' : '+'} coalitions`;
  const open = inexact.length === 0 ? 'all exact' : `open: ${inexact.join(', ')}`;
  return {
    firstMs: textMs,
    bestMs: Math.min(...times),
    textMs,
    memoryMb,
    outcome: `${[verdict, ...reasons].join(' ')}; ${total}; ${open}`,
  };
};

/**
 * Decides 40 hard random cases with many pairs of people who may not sign together. Returns the worst time
 * and the count of each verdict.
 */
export const measureHard = (): { worstMs: number; verdicts: Record<string, number> } => {
  const verdicts: Record<string, number> = {};
  let worstMs = 0;
  for (let seed = 0; seed < 40; seed++) {
    const random = newRandom(1000 + seed);
    const input = stamped(
      largeCase(random, {
        people: 40 + random.below(160),
        groups: 4 + random.below(20),
        rules: 1 + random.below(20),
        requirements: 3 + random.below(6),
        maxRequired: 2 + random.below(4),
        overlap: 0.1 + random.below(3) / 10,
        pairs: random.pick([50, 200, 800, 3000]),
        blocked: random.pick([0, 0.3]),
        signed: 3,
      }),
    );
    const started = performance.now();
    const { verdict, reasons } = decideUnhashed(input);
    worstMs = Math.max(worstMs, performance.now() - started);
    const outcome = reasons.includes('too_complex') ? 'too_complex' : verdict;
    verdicts[outcome] = (verdicts[outcome] ?? 0) + 1;
  }
  return { worstMs, verdicts };
};
