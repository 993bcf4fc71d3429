import type { Db } from '../../platform/postgres/pool.ts';
import { fairnessGroupsOf, type ModelDeclaration } from '../definition/declaration.ts';
import {
  approvalRate,
  readValidation,
  type Segment,
  sampleSizeOf,
  type Validation,
} from '../training/validation.ts';
import type { Objection } from '../versions/objection-wording.ts';
import type { GateNotice } from './notices.ts';

/**
 * The minimum applications in a segment. Below this, its approval rate is too uncertain to be the reference
 * or to be flagged.
 */
const minSegment = 50;

/** The minimum ratio between two segments' approval rates, from the four-fifths rule for adverse impact. */
const minRatio = 0.8;

export type SegmentApproval = Segment & {
  readonly rate: number;
  /**
   * The segment's approval rate divided by the highest approval rate among the segments of its group;
   * undefined for a small segment.
   */
  readonly ratio: number | undefined;
  /** True if the ratio is below four fifths and the rates differ by more than three standard errors. */
  readonly isAdverse: boolean;
};

export const approvalBySegment = (segments: readonly Segment[], cutOff: number): SegmentApproval[] => {
  const rated = segments.map((each) => ({
    ...each,
    rate: approvalRate(each.scores, cutOff),
    count: sampleSizeOf(each.scores),
  }));
  const [best] = rated.filter(({ count }) => count >= minSegment).sort((one, next) => next.rate - one.rate);
  const variance = ({ rate, count }: { rate: number; count: number }): number => (rate * (1 - rate)) / count;
  return rated.map((each) => {
    if (!best?.rate || each.count < minSegment) return { ...each, ratio: undefined, isAdverse: false };
    const ratio = each.rate / best.rate;
    const isBeyondChance = best.rate - each.rate > 3 * Math.sqrt(variance(best) + variance(each));
    return { ...each, ratio, isAdverse: ratio < minRatio && isBeyondChance };
  });
};

/** One objection for each group in which a cut-off has an adverse impact, naming the segment that fares worst. */
export const fairnessObjections = ({ groups }: Validation, cutOff: number): Objection[] =>
  groups.flatMap(({ group, segments }) =>
    approvalBySegment(segments, cutOff)
      .filter(({ isAdverse }) => isAdverse)
      .sort((one, next) => one.rate - next.rate)
      .slice(0, 1)
      .map(({ name, ratio = 0 }) => ({
        code: 'fairness',
        subject: group,
        segment: name,
        ratio,
        min: minRatio,
      })),
  );

/** One notice for each group that the champion's definition compares and the candidate's does not. */
export const uncheckedGroupNotices = (
  candidate: ModelDeclaration,
  champion: { readonly number: number; readonly declaration: ModelDeclaration },
): GateNotice[] =>
  fairnessGroupsOf(champion.declaration)
    .filter((group) => !fairnessGroupsOf(candidate).includes(group))
    .map((subject) => ({ code: 'unchecked-group', subject, champion: champion.number }));

/** Returns the fairness objections to a stored version at a cut-off. */
export const objectionsAtCutOff = async (
  db: Db,
  version: { readonly model: string; readonly number: number },
  cutOff: number,
): Promise<Objection[]> => {
  const validation = await readValidation(db, version);
  return validation ? fairnessObjections(validation, cutOff) : [];
};
