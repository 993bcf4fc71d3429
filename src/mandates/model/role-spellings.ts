import { roleId } from '../../shared/wording/roles.ts';
import { alternativesOf, type Company } from './schema.ts';
import { bindTemplate } from './templates.ts';

/** The roles that a company's rules name, as they are spelt there. */
export const rolesInRules = (company: Company): string[] =>
  (company.rules ?? []).flatMap((rule) => [
    ...(rule.template ? bindTemplate(company, rule).roles.values() : []),
    ...alternativesOf(rule).flatMap(({ roles = {} }) => Object.keys(roles)),
  ]);

/** The ids of the roles that a company's rules name. */
export const namedRoles = (company: Company): string[] => rolesInRules(company).map(roleId);

/**
 * Whether two spellings differ by one added, dropped or changed letter, or by two swapped ones: `diretor`, `dirteor`.
 */
export const isMistyped = (one: string, other: string): boolean => {
  const variantsOf = (word: string): string[] => [
    word,
    ...[...word].map((_, at) => word.slice(0, at) + word.slice(at + 1)),
  ];
  // Returns a role's short words, such as the "A" of "classe A". Roles that differ in these words are not typos.
  const labelsOf = (role: string): string =>
    role
      .split(' ')
      .filter(({ length }) => length < 4)
      .join();

  return (
    labelsOf(one) === labelsOf(other) &&
    variantsOf(one).some((variant) => variantsOf(other).includes(variant))
  );
};
