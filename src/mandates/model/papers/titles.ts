import type { Alternative, Rule } from '../../../quorum/contract.ts';
import { isCompoundOf, roleForTitle, roleStem } from '../../../shared/wording/roles.ts';
import type { Representative } from '../schema.ts';
import { contains, datesOf, type Span, spanOf, timeline } from '../terms.ts';

/** Returns the role that an entry probably has, if its `role` reads like a title and nobody has confirmed it. */
export const proposedRole = (entry: Representative, roles: readonly string[]): string | undefined =>
  entry.title === undefined ? roleForTitle(entry.role, roles) : undefined;

export const isPartnerRole = (role: string): boolean => roleStem(role) === roleStem('sócio');

/** Whether an entry is a sócio-administrador, sócio-gerente or sócio-diretor. */
export const isManagingPartner = ({ role, title = '' }: Representative): boolean =>
  isCompoundOf(role, 'sócio') || isCompoundOf(title, 'sócio');

const doubtSuffix = ({ version }: Rule): string => `/titulo-v${version}`;

/** Whether an engine rule is the question that `withTitleDoubts` adds. */
export const isTitleDoubt = (rule: Rule): boolean => rule.id.endsWith(doubtSuffix(rule));

/** A term of office in `group` whose holder may also belong to the group `proposed`. */
export type TitleDoubt = Span & { title: string; group: string; proposed: string };

/**
 * Sends "all" or "majority" of a role to review while somebody with an unconfirmed title may belong to it.
 * Counting that person would grant a power, and leaving them out would lower the quorum.
 */
export const withTitleDoubts = (
  rule: Rule,
  doubts: readonly TitleDoubt[],
  rolesOf: (group: string) => string[],
): Rule[] => {
  const { alternatives = [], ...scope } = rule;
  const affects = (doubt: TitleDoubt, { requires = [] }: Alternative): boolean =>
    requires.every(({ group }) => group !== doubt.group) &&
    requires.some(
      ({ group, min, by }) =>
        typeof min === 'string' && by !== 'weight' && rolesOf(group).includes(doubt.proposed),
    );

  const relevant = doubts.filter((doubt) => alternatives.some((one) => affects(doubt, one)));
  if (relevant.length === 0) return [rule];

  const periods = timeline(spanOf(rule), relevant, (time) => relevant.filter((one) => contains(one, time)));
  return periods.flatMap(({ value: open, ...span }, index): Rule[] => {
    const dated = {
      ...scope,
      ...datesOf(span),
      id: index === 0 ? rule.id : `${rule.id}/periodo-${index + 1}`,
    };
    const certain = alternatives.filter((one) => !open.some((doubt) => affects(doubt, one)));
    const titles = [...new Set(open.map(({ title }) => title))].join(', ');
    const text = `A regra pede todos ou a maioria de um cargo, e o cadastro não diz se ele inclui: ${titles}.`;

    return [
      // Kept even without alternatives, so that it still prevails if the reviewer dismisses the question.
      { ...dated, alternatives: certain },
      ...(open.length > 0
        ? [{ ...dated, id: `${dated.id}${doubtSuffix(rule)}`, coverage: 'unknown' as const, text }]
        : []),
    ];
  });
};
