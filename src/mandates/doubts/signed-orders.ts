import type { QuorumInput } from '../../quorum/contract.ts';
import { isDoubtText } from '../../shared/wording/doubts.ts';
import { assuming, conditionsOf } from '../analysis/conditions.ts';

/** Returns an input as if its doubts were confirmed. A doubt proves nothing against an order that is already signed. */
export const withoutDoubts = (input: QuorumInput): QuorumInput => {
  const doubts = conditionsOf(input).filter(({ text }) => isDoubtText(text));
  return doubts.length > 0 ? assuming(input, doubts) : input;
};
