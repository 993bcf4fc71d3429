import { decideByMasks } from './bitmask/engine.ts';
import type { Findings, Problem } from './findings.ts';
import { decideByClasses } from './interchangeable/engine.ts';

/**
 * Decides small cases by enumerating coalitions as bitmasks, and falls back to classes of interchangeable
 * people if there are too many people or coalitions.
 */
export const solveProblem = (problem: Problem): Findings =>
  decideByMasks(problem) ?? decideByClasses(problem);
