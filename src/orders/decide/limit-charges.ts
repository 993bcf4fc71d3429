import type { Group, QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { namesIn, rulesInPlay, sourceFor } from '../../quorum/quorum.ts';
import type { OrderDecision } from '../model.ts';
import type { OrderFacts, PartyFacts } from './facts.ts';
import { grantorsOf, groupsOf, isLimited, limitsOf, withDelegators } from './period-limits.ts';

type Decided = { input: QuorumInput; output: QuorumOutput };

/**
 * Returns the grants of signing power under which these people could sign for a party, including the grants
 * that those were delegated from.
 */
const usableGrants = ({ input, output }: Decided, people: Iterable<string>): Map<string, Set<Group>> => {
  const rules = rulesInPlay(input);
  const [named, mandatory] = [namesIn(rules, ['groups']), namesIn(rules, ['mandatory'])];
  const grants = new Map<string, Set<Group>>();
  const use = (person: string, group: Group): void => {
    grants.set(person, (grants.get(person) ?? new Set<Group>()).add(group));
    for (const member of group.members.filter((one) => one.person === person)) {
      const { source } = sourceFor(input, member);
      const from = input.groups.find(({ id }) => id === source?.group);
      if (source && from) use(source.person, from);
    }
  };
  for (const id of people) {
    const isImpaired = (group: string): boolean =>
      output.memberships?.some(
        (one) => one.person === id && one.group === group && one.status !== 'eligible',
      ) ?? false;
    if (mandatory.includes(id) && !grants.has(id)) grants.set(id, new Set());
    for (const group of groupsOf(id, input.groups))
      if (mandatory.includes(id) || (named.includes(group.id) && !isImpaired(group.id))) use(id, group);
  }
  return grants;
};

/** An order's amount counts against this person's limit per period, granted by this company. */
export type Charge = { company: string; person: string; power: string; at: Date };

/**
 * Returns the people and companies whose period limits the order counts against if `people` sign. Signing
 * under an unlimited grant of power does not use the limit of the same person's limited grant.
 * @param evenUnlimited also includes those who have no limit yet
 */
const chargesOf = (
  decided: Decided,
  { party, powers }: PartyFacts,
  { people, at, evenUnlimited = false }: { people: Iterable<string>; at: Date; evenUnlimited?: boolean },
): Charge[] => {
  if (!powers || powers === 'unavailable') return [];
  const { input } = decided;
  const grantorOf = (groups: readonly Group[]): string[] => grantorsOf(powers, party, groups);
  return [...usableGrants(decided, people)].flatMap(([person, usable]) => {
    const limited = input.groups.filter(({ members }) =>
      members.some((one) => one.person === person && isLimited(one)),
    );
    const isOwnLimit = input.people.some((one) => one.id === person && isLimited(one));
    if (!isOwnLimit && limited.length === 0 && !evenUnlimited) return [];
    const used = [...usable].filter(
      (group) =>
        isOwnLimit ||
        limited.length === 0 ||
        limited.includes(group) ||
        !grantorOf(limited).includes(grantorOf([group])[0] ?? ''),
    );
    const companies = used.length > 0 || isOwnLimit ? grantorOf(used) : [];
    return companies.map((company) => ({ company, person, power: input.act.power, at }));
  });
};

/**
 * Returns what a decision with a quorum reserves of the period limits. It is not known yet which signers will sign,
 * so the amount is reserved for each of them.
 */
export const chargesOfDecision = ({
  facts,
  decision,
  at,
}: {
  facts: OrderFacts;
  decision: OrderDecision;
  at: Date;
}): Charge[] => {
  if (limitsOf(facts).length === 0) return [];

  return decision.parties.flatMap(({ party, participants, output, input: text }) => {
    const input = JSON.parse(text) as QuorumInput;
    // A company that acts as a representative signs through people, so it is never listed as a signer and is
    // added here.
    const people = participants.flatMap(({ id, signer, enabled }) =>
      signer || (enabled && input.people.some((one) => one.id === id && one.company)) ? [id] : [],
    );
    return chargesOf({ input, output }, facts.parties[party.index] as PartyFacts, { people, at });
  });
};

/** The signers, and the companies that they can sign for. */
const seatedIn = ({ groups, rules }: QuorumInput, signers: readonly string[]): Set<string> => {
  const seated = new Set(signers);
  for (const person of seated)
    for (const rule of rules.filter((one) => one.for !== undefined)) {
      const isSeated =
        namesIn(rule, ['mandatory']).includes(person) ||
        groupsOf(person, groups).some(({ id, partOf = [] }) =>
          namesIn(rule, ['group']).some((named) => named === id || partOf.includes(named)),
        );
      if (rule.for !== undefined && isSeated) seated.add(rule.for);
    }
  return seated;
};

/** Returns whose limits these signatures use: the signers, the companies they sign for, and whoever delegated to either. */
export const actingIn = (input: QuorumInput, signers: readonly string[]): string[] => [
  ...withDelegators(seatedIn(input, signers), input.groups),
];

/** A signature that counts for a party, with the party's signing powers at the time of the signature. */
export type SignedAct = {
  person: string;
  reading: Decided;
  facts: PartyFacts;
  /** An instant within the limit period that the signature was checked against. */
  at: Date;
  /** Whether the order's latest decision lists this person as a signer. */
  isAsked: boolean;
};

/**
 * Returns the charges for the grants of power that the signatures used, even if the latest decision no longer has those
 * grants. A signer missing from that decision is charged even without a limit, because a limit added later would
 * otherwise miss this order.
 */
export const chargesOfSignatures = (acts: readonly SignedAct[]): Charge[] =>
  acts.flatMap(({ person, reading, facts, at, isAsked }) =>
    chargesOf(reading, facts, { people: seatedIn(reading.input, [person]), at, evenUnlimited: !isAsked }),
  );

/** The people whom a limit per period blocks in a decision. */
export const peopleOverLimit = ({ parties }: OrderDecision): string[] => {
  const judged = parties.flatMap(({ output }) => [
    ...output.people.map(({ id, reasons }) => ({ person: id, reasons })),
    ...(output.memberships ?? []),
  ]);
  const blocked = judged.filter(({ reasons }) => reasons.some(({ code }) => code === 'period_limit'));
  return [...new Set(blocked.map(({ person }) => person))];
};
