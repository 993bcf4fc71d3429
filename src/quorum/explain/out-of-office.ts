import type { QuorumInput, QuorumOutput } from '../contract.ts';

/** Whether every term of a person has ended or is yet to begin. A decision lists only the memberships with a flaw. */
export const isOutOfOffice = (
  { groups }: QuorumInput,
  { memberships = [] }: QuorumOutput,
  person: string,
): boolean => {
  const outOfTerm = memberships
    .filter((membership) => membership.person === person)
    .filter(({ reasons }) => reasons.some(({ code }) => code === 'ended' || code === 'not_begun'))
    .map(({ group }) => group);
  if (outOfTerm.length === 0) return false;

  return groups.every(
    ({ id, members }) => outOfTerm.includes(id) || members.every((member) => member.person !== person),
  );
};
