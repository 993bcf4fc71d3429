import { isDeepStrictEqual } from 'node:util';
import type { QuorumInput, QuorumOutput } from '../../src/quorum/contract.ts';
import { parseInput } from '../../src/quorum/input/parse.ts';
import { newRandom } from './random.ts';
import { randomCase2, withExpiringFacts } from './random-case-2.ts';

/** A field in which two deciders differ over one case. */
export type Disagreement = { seed: number; field: string; one: unknown; other: unknown; input: QuorumInput };

type Decider = (input: QuorumInput) => Partial<QuorumOutput>;

/** Returns the random case of a seed, and throws if it is invalid. */
export const caseOf = (seed: number): QuorumInput => {
  const random = newRandom(seed);
  const parsed = parseInput(JSON.stringify(withExpiringFacts(random, randomCase2(random))));
  if (!parsed.ok) throw new Error(`seed ${seed} makes no valid case: ${JSON.stringify(parsed.violations)}`);
  return parsed.input;
};

/**
 * Returns the fields in which two version 2 decisions of a case differ, among those that both provide. Fields
 * that either lists in `inexact`, and the engine version, are ignored.
 */
export const disagreementsOf = (
  seed: number,
  input: QuorumInput,
  one: Partial<QuorumOutput>,
  other: Partial<QuorumOutput>,
): Disagreement[] => {
  const open = new Set<string>([
    ...(one.inexact ?? []),
    ...(other.inexact ?? []),
    'inexact',
    'engineVersion',
  ]);
  return Object.keys(one).flatMap((field) => {
    const [left, right]: unknown[] = [Reflect.get(one, field), Reflect.get(other, field)];
    if (open.has(field) || left === undefined || right === undefined) return [];
    const isEqual = isDeepStrictEqual(plain(left), plain(right));
    return isEqual ? [] : [{ seed, field, one: left, other: right, input }];
  });
};

/** Round-trips a value through JSON, which drops undefined properties. */
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

/** Compares two deciders on the cases of a range of seeds, and counts which outcomes occurred. */
export const compareDeciders = (
  [from, to]: readonly [number, number],
  one: Decider,
  other: Decider,
): { disagreements: Disagreement[]; tally: Record<string, number> } => {
  const disagreements: Disagreement[] = [];
  const tally: Record<string, number> = {};
  for (let seed = from; seed < to; seed++) {
    const input = caseOf(seed);
    const [left, right] = [one(input), other(input)];
    disagreements.push(...disagreementsOf(seed, input, left, right));
    const met = [
      right.verdict,
      ...(right.reasons ?? []),
      ...(right.people ?? []).flatMap(({ reasons }) => reasons.map(({ code }) => code)),
      ...(right.memberships ?? []).flatMap(({ reasons }) => reasons.map(({ code }) => `membership ${code}`)),
      ...(right.alternatives ?? []).flatMap(({ causes }) => causes),
      ...(right.nearest ?? []).flatMap(({ repairs, facts = [] }) => [
        ...repairs.map(({ action }) => action),
        ...facts.map(() => 'record a fact'),
      ]),
    ];
    for (const what of met) if (what) tally[what] = (tally[what] ?? 0) + 1;
  }
  return { disagreements, tally };
};
