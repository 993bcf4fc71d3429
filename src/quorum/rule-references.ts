import type { Restriction, Rule } from './contract.ts';
import type { CountedRule } from './engine/eligibility/in-play.ts';

/** Lists what validated rules refer to, each id once and in order of appearance. */

type Rules = readonly Pick<Rule, 'alternatives' | 'unless'>[];

const distinct = (ids: readonly string[]): string[] => [...new Set(ids)];

const alternativesIn = <Item>(rules: readonly { alternatives?: readonly Item[] | undefined }[]): Item[] =>
  rules.flatMap(({ alternatives = [] }) => alternatives);

export const groupsNamedBy = (rules: Rules): string[] =>
  distinct(alternativesIn(rules).flatMap(({ requires = [] }) => requires.map(({ group }) => group)));

/** The groups whose members can fill a requirement, which includes subgroups. */
export const groupsCountedBy = (rules: readonly CountedRule[]): string[] =>
  distinct(alternativesIn(rules).flatMap(({ requires = [] }) => requires.flatMap(({ groups }) => groups)));

export const mandatoryIn = (rules: Rules): string[] =>
  distinct(alternativesIn(rules).flatMap(({ mandatory = [] }) => mandatory));

export const factsNamedBy = (rules: Rules, restrictions: readonly Restriction[] = []): string[] =>
  distinct([
    ...rules.flatMap(({ unless = [], alternatives = [] }) => [
      ...unless,
      ...alternatives.flatMap(({ needs = [] }) => needs),
    ]),
    ...restrictions.flatMap(({ metBy = [] }) => metBy.flatMap(({ needs = [] }) => needs)),
  ]);
