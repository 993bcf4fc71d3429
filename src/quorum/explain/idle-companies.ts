import { isDeepStrictEqual } from 'node:util';
import { decideUnhashed } from '../engine/engine.ts';
import { namesIn } from './named-ids.ts';
import type { Scene } from './scene.ts';

/** Each company takes a decision, so only the first few are examined. */
const maxExamined = 4;

/** Returns the companies that hold a role but add no combination to a quorum, and the people who only sign for them. */
export const idleCompanies = ({ input, output, rules }: Scene): { companies: string[]; people: string[] } => {
  const isIdle = (id: string): boolean => {
    const people = input.people.map((person) =>
      person.id === id ? { ...person, reservations: [{ kind: 'suspended' as const }] } : person,
    );
    const { verdict, coalitions } = decideUnhashed({ ...input, people });
    return verdict === 'quorum' && isDeepStrictEqual(coalitions, output.coalitions);
  };

  const listed = output.verdict === 'quorum' ? input.people.filter(({ company }) => company) : [];
  const companies = listed
    .slice(0, maxExamined)
    .map(({ id }) => id)
    .filter(isIdle);
  if (companies.length === 0) return { companies, people: [] };

  const namedBy = (some: Scene['rules']): string[] => {
    const groups = namesIn(some, ['groups']);
    const members = input.groups.filter(({ id }) => groups.includes(id)).flatMap((group) => group.members);
    return [...namesIn(some, ['mandatory']), ...members.map(({ person }) => person)];
  };
  const idleRules = rules.filter((rule) => companies.includes(rule.for ?? ''));
  const needed = namedBy(rules.filter((rule) => !idleRules.includes(rule)));
  return { companies, people: namedBy(idleRules).filter((person) => !needed.includes(person)) };
};
