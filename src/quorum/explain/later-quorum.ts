import { decideUnhashed } from '../engine/engine.ts';
import { compareTexts } from '../engine/rule-scope.ts';
import { daysAfter } from '../scalars/instant.ts';
import { type Facts, returnOf, sentence } from './facts.ts';
import { nearestOf, type Remedy } from './remedies.ts';

/** How far ahead waiting is worth advising, and how many dates are tried, since each takes a decision. */
const horizon = { days: 366, dates: 8 };

/** Whether the first remedy already gives this day, as the end of one person's leave. */
const isDayOfReturn = (facts: Facts, at: string): boolean => {
  const [repair, ...others] = nearestOf(facts)[0]?.repairs ?? [];
  const isOneAbsence = repair?.action === 'renew_membership' && others.length === 0;
  return isOneAbsence && Date.parse(returnOf(facts, repair.group, repair.person) ?? '') === Date.parse(at);
};

/** Returns the advice to wait, if a refused act gets a quorum by the dates on record, as when a board takes office. */
export const laterQuorum = (facts: Facts): Remedy | undefined => {
  const { input, output, words } = facts;
  if (output.verdict !== 'no_quorum' || output.stableUntil === null) return undefined;

  const last = daysAfter(input.at, horizon.days);
  let at: string | null = output.stableUntil;
  for (let tried = 0; tried < horizon.dates; tried++) {
    if (at === null || compareTexts(at, last) > 0) break;

    const { verdict, coalitions, stableUntil } = decideUnhashed({ ...input, at, limit: 1 });
    if (verdict === 'quorum') {
      const text = sentence(words.awaitQuorum(words.day(at)));
      const remedy = { steps: [{ person: null, text }], signers: coalitions.minimal[0] ?? [] };
      return isDayOfReturn(facts, at) ? undefined : remedy;
    }
    at = stableUntil;
  }
  return undefined;
};
