import type { PersonStatus, QuorumInput, QuorumOutput } from '../../../quorum/contract.ts';
import {
  type CountedAlternative,
  type CountedRule,
  factsOfRestrictions,
  rulesInPlay,
} from '../../../quorum/quorum.ts';

type Statuses = readonly PersonStatus[];

const possible: Statuses = ['eligible', 'uncertain'];

/**
 * Whether a representative's status in a decision is one of `statuses`. A company that acts as a
 * representative but lacks signers of its own counts as uncertain, since review answers about them may change
 * that.
 */
const hasStatus = ({ people }: QuorumOutput, person: string, statuses: Statuses): boolean => {
  const { status = 'uncertain', reasons = [] } = people.find(({ id }) => id === person) ?? {};
  const lacksSigners = reasons.some(({ code }) => code.startsWith('company_'));
  return statuses.includes(lacksSigners ? 'uncertain' : status);
};

const isUsable = (
  { memberships = [] }: QuorumOutput,
  group: string,
  person: string,
  statuses: Statuses,
): boolean =>
  statuses.includes(
    memberships.find((one) => one.group === group && one.person === person)?.status ?? 'eligible',
  );

/**
 * Returns a function that lists the members of a group whose personal status and membership status are both
 * in `statuses`.
 */
export const usableMembers = (input: QuorumInput, output: QuorumOutput, statuses: Statuses) => {
  const known = new Map<string, string[]>();
  return (group: string): string[] => {
    const usable =
      known.get(group) ??
      [...new Set(input.groups.find(({ id }) => id === group)?.members.map(({ person }) => person))].filter(
        (person) => hasStatus(output, person, statuses) && isUsable(output, group, person, statuses),
      );
    known.set(group, usable);
    return usable;
  };
};

/**
 * Returns the alternatives of a rule that people with these statuses may satisfy. It over-approximates: each
 * requirement is checked separately, and only by head count.
 */
export const liveAlternatives = (
  { alternatives = [] }: CountedRule,
  input: QuorumInput,
  output: QuorumOutput,
  statuses: Statuses,
  members = usableMembers(input, output, statuses),
): CountedAlternative[] => {
  const mayHold = (fact: string): boolean =>
    (input.facts?.find(({ id }) => id === fact)?.holds ?? statuses.includes('uncertain')) === true;
  return alternatives.filter(
    ({ mandatory = [], mandatoryCounts, requires = [], needs = [] }) =>
      needs.every(mayHold) &&
      mandatory.every((person) => hasStatus(output, person, statuses)) &&
      requires.every(({ groups, min, by }) => {
        const seated = mandatoryCounts ? mandatory.length : 0;
        return (
          typeof min !== 'number' ||
          new Set(groups.flatMap(members)).size + seated >= (by === 'weight' ? Math.min(1, min) : min)
        );
      }),
  );
};

/** Returns a decision in which only these people, and the companies that they may sign for, are available. */
export const among = (people: readonly string[], input: QuorumInput, output: QuorumOutput): QuorumOutput => {
  const available = new Set([...people, ...input.people.flatMap(({ id, company }) => (company ? [id] : []))]);
  return {
    ...output,
    people: output.people.map((one) => (available.has(one.id) ? one : { ...one, status: 'blocked' })),
  };
};

/** Predicates for whether the answer to a review question can change who may sign for a party. */
export type Relevance = {
  /**
   * Whether a restriction on a person is relevant. With `group`, the restriction is on the person's
   * membership of that group.
   */
  reservation: (person: string, group?: string) => boolean;
  term: (person: string, group: string) => boolean;
  fact: (fact: string) => boolean;
  rule: (rule: string) => boolean;
};

/** Finds the doubts of a decision that can change its result. When it cannot tell, a doubt is relevant. */
export const relevanceOf = (input: QuorumInput, output: QuorumOutput): Relevance => {
  const members = usableMembers(input, output, possible);
  const applicable = rulesInPlay(input);
  const people = new Set<string | undefined>([undefined]);
  const seats = new Map<string, { group: string; person: string }>();
  const counted = new Set<string>();
  const facts = new Set(factsOfRestrictions(input));
  const rules = new Set<string>();
  const seat = (group: string, person: string): void => {
    people.add(person);
    seats.set(`${group} ${person}`, { group, person });
  };
  // A reviewer may interpret a free-text clause as naming anyone.
  const anybody = (): CountedAlternative[] => [
    {
      id: '',
      mandatory: input.people.map(({ id }) => id).filter((id) => hasStatus(output, id, possible)),
      requires: input.groups.map(({ id }) => ({ group: id, groups: [id], min: 'all' })),
    },
  ];
  // Start with the party itself (`undefined`). Each company that can sign as a representative is added during
  // the loop, so its rules are visited too.
  for (const party of people)
    for (const rule of applicable.filter((one) => one.for === party)) {
      rules.add(rule.id);
      const isOpen = rule.coverage === 'unknown' && rule.effect !== 'forbid';
      const alternatives = isOpen ? anybody() : liveAlternatives(rule, input, output, possible, members);
      for (const fact of [...(rule.unless ?? []), ...alternatives.flatMap(({ needs = [] }) => needs)])
        facts.add(fact);
      for (const person of alternatives.flatMap(({ mandatory = [] }) => mandatory)) people.add(person);
      for (const { groups, min } of alternatives.flatMap(({ requires = [] }) => requires))
        for (const group of groups) {
          if (typeof min !== 'number') counted.add(group);
          for (const person of members(group)) seat(group, person);
        }
    }
  const delegators = (held: Iterable<{ group: string; person: string }>): Set<string> => {
    const found = new Map([...held].map((one) => [`${one.group} ${one.person}`, one]));
    for (const { group, person } of found.values())
      for (const member of input.groups.find(({ id }) => id === group)?.members ?? [])
        if (member.person === person && member.source)
          found.set(`${member.source.group} ${member.source.person}`, member.source);
    return new Set(found.keys());
  };
  const usable = delegators(seats.values());
  // Rules that require "all" or a "majority" of a group also count its blocked members, so the end of a
  // blocked member's term changes the number of signatures required.
  const registered = delegators(
    input.groups.flatMap(({ id, members }) =>
      counted.has(id) ? members.map(({ person }) => ({ group: id, person })) : [],
    ),
  );
  return {
    reservation: (person, group) =>
      group === undefined ? people.has(person) : usable.has(`${group} ${person}`),
    term: (person, group) => usable.has(`${group} ${person}`) || registered.has(`${group} ${person}`),
    fact: (fact) => facts.has(fact),
    rule: (rule) => rules.has(rule),
  };
};
