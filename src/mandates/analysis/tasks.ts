import type { QuorumInput } from '../../quorum/contract.ts';
import { lintRules } from '../../quorum/quorum.ts';
import type { Budget } from './acts.ts';
import { impactOf } from './impact.ts';
import { quorumLosses, signingTable } from './signing.ts';

/** How many days ahead the company page and the linter look for upcoming expiries. */
export const lookAheadDays = 90;

/**
 * Lint findings to ignore. Overlapping amount ranges are the usual way to write "up to", and a delegator or
 * mandatory signer needs no rule that names their role.
 */
const harmless = ['band_overlap', 'person_in_no_group'];

/** The analyses, as functions of plain data, so that they can run in a thread. */
export const tasks = {
  overview: ({ input, ends }: { input: QuorumInput; ends: string[] }, budget: Budget) => ({
    rows: signingTable(input, budget),
    losses: quorumLosses(input, ends, budget),
    isWhole: !budget.isSpent(),
  }),
  losses: ({ input, ends }: { input: QuorumInput; ends: string[] }, budget: Budget) => ({
    losses: quorumLosses(input, ends, budget),
    isWhole: !budget.isSpent(),
  }),
  impact: (
    {
      input,
      before,
      powers,
    }: { input: QuorumInput; before: QuorumInput; powers?: readonly string[] | undefined },
    budget: Budget,
  ) => impactOf(before, input, budget, powers),
  lint: ({ input }: { input: QuorumInput }, _budget: Budget) =>
    lintRules(input, { days: lookAheadDays }).filter(({ code }) => !harmless.includes(code)),
};

export type Task = keyof typeof tasks;
export type TaskInput<T extends Task> = Parameters<(typeof tasks)[T]>[0];
export type TaskResult<T extends Task> = ReturnType<(typeof tasks)[T]>;

export const runTask = <T extends Task>(task: T, given: TaskInput<T>, budget: Budget): TaskResult<T> =>
  tasks[task](given as never, budget) as TaskResult<T>;
