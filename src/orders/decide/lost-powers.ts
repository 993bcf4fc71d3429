import { powersOf, type Reading } from './powers.ts';
import { isSufficient } from './sufficiency.ts';

/**
 * Returns the people who have less power for an act `after` a change: those who can no longer sign it, and those of a
 * combination that is no longer enough. Losing a co-signer is no loss of one's own power.
 * @param signed the people who have signed. They are checked too, because a decision may not list every combination.
 */
export const losingPower = (before: Reading, after: Reading, signed: readonly string[]): string[] => {
  const empowered = before.input.people.map(({ id }) => id).filter((id) => powersOf(before, id) !== null);
  const removed = new Set(empowered.filter((id) => powersOf(after, id) === null));
  const hasLostRole = (id: string): boolean =>
    (powersOf(after, id) ?? []).length < (powersOf(before, id) ?? []).length;

  const remainingSigners = empowered.filter((id) => signed.includes(id) && !removed.has(id));
  const weakened = [...before.output.coalitions.minimal, remainingSigners]
    .filter((people) => !people.some((id) => removed.has(id)))
    .filter((people) => !isSufficient(after, people) && isSufficient(before, people))
    .flatMap((people) => (people.some(hasLostRole) ? people.filter(hasLostRole) : people));

  return [...new Set([...removed, ...weakened])];
};
