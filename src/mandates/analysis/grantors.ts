import type { QuorumInput } from '../../quorum/contract.ts';
import { decideUnhashed } from '../../quorum/quorum.ts';
import { grantingAct } from '../model/papers/attorneys.ts';
import { caseFor } from '../model/quorum-case.ts';
import { openReduction } from './reduce.ts';

/** Who granted a power of attorney, by their ids in the quorum input, and when it was issued. */
export type Grant = { grantors: string[]; at: string };

export type GrantorsFinding = 'grantors_missing' | 'grantors_insufficient' | null;

const act = { power: grantingAct, amountCents: null, channel: 'any' };

/**
 * Checks a power of attorney's grantors against the rules for granting one. They pass if they suffice on its day or
 * today, since a record seldom has the terms of former officers.
 */
const checkGrant = (input: QuorumInput, { grantors, at }: Grant): GrantorsFinding => {
  const signed = [...new Set(grantors)].filter((id) => input.people.some((person) => person.id === id));
  const decisions = [at, input.at].map((instant) =>
    decideUnhashed({ ...caseFor(input, act, instant), signed, limit: 1 }),
  );
  if (decisions.some((one) => one.verdict === 'quorum' && one.signed?.sufficient)) return null;

  const isRuled = decisions.some(
    ({ verdict, reasons }) => verdict === 'quorum' || reasons.includes('forbidden'),
  );
  if (!isRuled) return null;
  return grantors.length === 0 ? 'grantors_missing' : 'grantors_insufficient';
};

/** Returns the finding for each grant. Those with the same grantors and day are checked once. */
export const checkGrantors = (input: QuorumInput, grants: readonly Grant[]): GrantorsFinding[] => {
  const [reduced = input] = openReduction([input])(act).cases;
  const distinct = new Map(grants.map((grant) => [JSON.stringify(grant), grant]));
  const findings = new Map([...distinct].map(([key, grant]) => [key, checkGrant(reduced, grant)]));
  return grants.map((grant) => findings.get(JSON.stringify(grant)) ?? null);
};
