import type { Alternative, QuorumInput, QuorumOutput, Requirement } from '../../src/quorum/contract.ts';
import { decide } from '../../src/quorum/engine/engine.ts';
import { parseInput } from '../../src/quorum/input/parse.ts';
import { eligible, newCase, requires, rule } from './case.ts';

/** Validates and decides a case. */
export const decided = (more: Partial<QuorumInput> = {}): QuorumOutput => {
  const parsed = parseInput(JSON.stringify(newCase(more)));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
  return decide(parsed.input);
};

/**
 * Returns a case's `rules` with a single rule and a single signing alternative. `mins` maps each group to the
 * minimum number of its members who must sign.
 */
export const asking = (mins: Record<string, Requirement['min']>, more: Partial<Alternative> = {}) => ({
  rules: [rule('r1', [{ id: 'a1', requires: requires(mins), ...more }])],
});

export const blocked = (id: string) => ({ ...eligible(id), reservations: [{ kind: 'suspended' as const }] });
export const uncertain = (id: string) => ({ ...eligible(id), operator: null });
