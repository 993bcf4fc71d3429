import type { Approval } from '../../partners/contract.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import type { Budget } from '../model/acts.ts';
import { type Examined, findDeadEntries } from './dead-entries.ts';
import { checkGrantors, type Grant } from './grantors.ts';
import { impactOf } from './impact.ts';
import { type AskedAct, jointSigners } from './joint-signers.ts';
import { lintMandate } from './lint.ts';
import { signerChanges } from './signer-changes.ts';
import { lossesByPower, quorumLosses, signingTable } from './signing.ts';

/** How many days ahead the company page and the linter look for upcoming expiries. */
export const lookAheadDays = 90;

/** The analyses, as functions of plain data, so that they can run in a thread. */
export const tasks = {
  overview: (
    { input, ends, approvals }: { input: QuorumInput; ends: string[]; approvals?: readonly Approval[] },
    budget: Budget,
  ) => ({
    rows: signingTable(input, budget, approvals),
    losses: quorumLosses(input, ends, budget),
    isWhole: !budget.isSpent(),
  }),
  signerChanges,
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
  lossesByPower: ({ input, ends }: { input: QuorumInput; ends: string[] }, budget: Budget) => ({
    losses: lossesByPower(input, ends, budget),
    isWhole: !budget.isSpent(),
  }),
  grantors: ({ input, grants }: { input: QuorumInput; grants: Grant[] }, _budget: Budget) =>
    checkGrantors(input, grants),
  deadEntries: ({ input, entries }: { input: QuorumInput; entries: Examined[] }, budget: Budget) => ({
    dead: findDeadEntries(input, entries, budget),
    isWhole: !budget.isSpent(),
  }),
  jointSigners: ({ further, ...own }: AskedAct & { further: AskedAct[] }, _budget: Budget) =>
    jointSigners([own, ...further]),
  lint: ({ input }: { input: QuorumInput }, _budget: Budget) => lintMandate(input, lookAheadDays),
};

export type Task = keyof typeof tasks;
export type TaskInput<T extends Task> = Parameters<(typeof tasks)[T]>[0];
export type TaskResult<T extends Task> = ReturnType<(typeof tasks)[T]>;

export const runTask = <T extends Task>(task: T, given: TaskInput<T>, budget: Budget): TaskResult<T> =>
  tasks[task](given as never, budget) as TaskResult<T>;
