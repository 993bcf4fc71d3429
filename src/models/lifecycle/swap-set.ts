// The swap set of a promotion or a new cut-off: the applicants who lose their approval, and those who gain one.

import { z } from 'zod';
import { sumOf } from '../../shared/sum.ts';
import { distributionSchema } from '../training/distribution.ts';
import type { SwapCounts, SwapSample } from '../training/swap-counts.ts';

const applicants = z.object({
  applications: z.int(),
  loans: z.int().describe('Those that became loans, and that neither version was trained on.'),
  defaults: z.int().describe('Those of the loans that have defaulted.'),
});

const sample = z.object({
  ...distributionSchema.pick({ from: true, to: true }).shape,
  kept: applicants.describe('Approved before and after the change.'),
  swappedOut: applicants.describe('Approved before the change, and refused or referred after it.'),
  swappedIn: applicants.describe('Refused or referred before the change, and approved after it.'),
});

export const swapSetSchema = z.object({
  recent: sample.describe('The newest three months, with their defaults so far.'),
  matured: sample
    .nullable()
    .describe('The newest six matured months. Null if there are none, or if they are the recent ones.'),
});

export type SwapSet = z.output<typeof swapSetSchema>;

type CutOffs = { readonly before: number; readonly after: number };

const divide = ({ from, to, cells }: SwapSample, { before, after }: CutOffs): SwapSet['recent'] => {
  const approves = (upTo: number | null, cutOff: number): boolean => upTo !== null && upTo >= cutOff;
  const count = (wasApproved: boolean, isApproved: boolean): z.output<typeof applicants> => {
    const some = cells.filter(
      ([first, second]) => approves(first, before) === wasApproved && approves(second, after) === isApproved,
    );
    const total = (at: 2 | 3 | 4): number => Math.round(sumOf(some, (cell) => cell[at]));
    return { applications: total(2), loans: total(3), defaults: total(4) };
  };

  return { from, to, kept: count(true, true), swappedOut: count(true, false), swappedIn: count(false, true) };
};

export const swapSetOf = ({ recent, matured }: SwapCounts, cutOffs: CutOffs): SwapSet => {
  const isOtherPeriod = matured !== null && (matured.from !== recent.from || matured.to !== recent.to);
  return { recent: divide(recent, cutOffs), matured: isOtherPeriod ? divide(matured, cutOffs) : null };
};
