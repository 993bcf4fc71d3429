import { dayInBrazil } from '../../shared/brazil-time.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { isCompoundOf, roleId, roleStem } from '../../shared/wording/roles.ts';
import { countsAs } from './clauses/counted-people.ts';
import { compile } from './compile.ts';
import { boardGaps, removedFromCount, unassignedQuotaWarnings } from './departure-warnings.ts';
import { holds } from './groups.ts';
import { termOf } from './instruments.ts';
import {
  boundsOf,
  candidateGrantsOf,
  grantsOf,
  inheritedGrantsOf,
  isForbiddenDelegation,
  isSameGrant,
  mandatoryPeople,
} from './members.ts';
import { citesPowerOfAttorney, hasAllow, hasPermittingRules, isAttorneyRole } from './papers/attorneys.ts';
import {
  holderWarnings,
  prohibitionWarnings,
  remainingGrants,
  termWarnings,
} from './papers/holder-warnings.ts';
import { countsWholeRole } from './papers/holders.ts';
import { isManagingPartner, isPartnerRole, proposedRole } from './papers/titles.ts';
import { clauseWarnings } from './reading/inference/warnings.ts';
import { isMistyped, namedRoles, rolesInRules } from './role-spellings.ts';
import {
  alternativeFieldOf,
  alternativesOf,
  type Company,
  documentOf,
  type Issue,
  isExplicit,
  isInferred,
  type Representative,
} from './schema.ts';
import { bindTemplate } from './templates.ts';
import type { Warning } from './warning.ts';
import { lacksCapital } from './whole-pools.ts';

const unheldRoles = ({ people = [], rules = [] }: Company): Warning[] => {
  const mayBeVacant = (role: string): boolean =>
    isAttorneyRole(role) && !people.some((entry) => isAttorneyRole(entry.role));
  return rules.flatMap((rule, position) =>
    alternativesOf(rule).flatMap(({ roles = {} }, index) =>
      Object.keys(roles)
        .filter((role) => !people.some((entry) => (isExplicit(rule) ? countsAs : holds)(entry, role)))
        .filter((role) => !mayBeVacant(role))
        .map((role) => ({
          code: 'role_not_held' as const,
          path: ['rules', position, alternativeFieldOf(rule), index],
          message: `nobody has the role "${role}"`,
        })),
    ),
  );
};

/** Returns the role that an entry's title suggests, unless the person holds it too or the rules tell the two apart. */
const unconfirmedRole = (
  company: Company,
  entry: Representative,
  named: readonly string[],
): string | undefined => {
  const role = proposedRole(entry, named);
  if (!role || company.people?.some((other) => isSameGrant(other, { ...entry, role }))) return undefined;

  return !named.some((name) => holds(entry, name)) || company.rules?.some(countsWholeRole) ? role : undefined;
};

/** Returns the partners' role, if a `signers` rule counts all or most of it by heads, and leaves out this managing partner. */
const uncountedPartnerRole = (company: Company, entry: Representative): string | undefined => {
  if (!isManagingPartner(entry)) return undefined;

  const counted = (company.rules ?? [])
    .filter((rule) => isInferred(rule) && countsWholeRole(rule))
    .flatMap((rule) =>
      rule.template
        ? [...bindTemplate(company, rule).roles.values()]
        : alternativesOf(rule).flatMap(({ roles = {} }) =>
            Object.keys(roles).some((role) => holds(entry, role))
              ? []
              : Object.keys(roles).filter((role) => typeof roles[role] === 'string'),
          ),
    );
  const isListed = company.people?.some((other) => other.cpf === entry.cpf && isPartnerRole(other.role));
  return isListed ? undefined : counted.find(isPartnerRole);
};

/**
 * Warns about a person's role that no rule mentions, if that looks like a mistake: the role resembles one in a rule
 * (`dirteor` for `diretor`), or the person is an attorney who has no other way to use their powers.
 */
const unnamedRoles = (company: Company): Warning[] => {
  const { people = [], rules = [], name } = company;
  const spellings = [...new Set(rolesInRules(company))];
  const named = spellings.map(roleId);
  const mandatory = mandatoryPeople(company);
  const delegators = new Set(people.flatMap((entry) => grantsOf(company, entry)));
  const mayBeNamed = rules.length === 0 || rules.some(({ review, forbid }) => review && !forbid);
  const reported = new Set(named);
  const namedBySigners = namedRoles({ ...company, rules: rules.filter((rule) => !isExplicit(rule)) });
  const countsHalf = ({ role, title = role }: Representative, half: string): boolean =>
    !namedBySigners.includes(half) && (isCompoundOf(role, half) || isCompoundOf(title, half));

  return people.flatMap((entry, index): Warning[] => {
    const partner = uncountedPartnerRole(company, entry);
    if (partner) {
      const message = `all or most of "${partner}" in ${name} goes to review, since it does not count ${entry.name}; list them in that role too, or run \`lastro mandates convert ${company.cnpj}\``;
      return [{ code: 'title_unconfirmed', path: ['people', index, 'role'], message }];
    }

    const proposed = unconfirmedRole(
      company,
      entry,
      named.filter((role) => !countsHalf(entry, role)),
    );
    if (proposed) {
      const message = `"${entry.role}" does not count as "${proposed}" in ${name}; if it should, write: role: ${proposed}, title: ${entry.role}; if not, add: title: ${entry.role}`;
      return [{ code: 'title_unconfirmed', path: ['people', index, 'role'], message }];
    }

    if (
      reported.has(roleId(entry.role)) ||
      named.some((role) => holds(entry, role) || countsHalf(entry, role))
    )
      return [];
    // The preview says which of its listed acts a procuração cannot be used for.
    if (hasAllow(company) && boundsOf(company, entry).some(({ powers }) => powers)) return [];
    if (inheritedGrantsOf(company, entry).some((one) => hasPermittingRules(company, one.instrument)))
      return [];

    const similar = spellings.find((role) => roleStem(role) === roleStem(entry.role));
    const meant = similar ?? spellings.find((role) => isMistyped(roleId(role), roleId(entry.role)));
    const isAttorney =
      isAttorneyRole(entry.role) || entry.delegatedBy || citesPowerOfAttorney(company, entry);
    const needsRule =
      isAttorney && !mayBeNamed && !mandatory.has(documentOf(entry)) && !delegators.has(entry);
    if (!meant && !needsRule) return [];

    reported.add(roleId(entry.role));
    const effect = similar ? `; it counts as "${similar}" only for "all" and "majority"` : '';
    const remedy = meant ? `; if it is the same role, write "${meant}"` : '';
    const message = `no rule of ${name} names the role "${entry.role}"${effect}${remedy}`;
    return [
      {
        code: 'role_not_named',
        path: ['people', index, 'role'],
        message,
        ...(meant && { roles: { held: entry.role, named: meant } }),
      },
    ];
  });
};

const undatedDelegations = (company: Company): Warning[] =>
  (company.people ?? []).flatMap((entry, index): Warning[] => {
    if (termOf(company, entry).from !== undefined || candidateGrantsOf(company, entry).length < 2) return [];
    const message = `the delegator has several terms in ${company.name}, so this sub-delegation belongs to the earliest; add "from" to choose`;
    return [{ code: 'delegation_undated', path: ['people', index, 'delegatedBy'], message }];
  });

const forbiddenDelegations = (company: Company): Warning[] =>
  (company.people ?? []).flatMap((entry, index): Warning[] => {
    if (!isForbiddenDelegation(company, entry)) return [];
    const message = `the procuração forbids this sub-delegation, so its holder signs only if a reviewer finds that ${company.name} ratified it; enter a ratification as a procuração of its own`;
    return [{ code: 'delegation_forbidden', path: ['people', index], message }];
  });

const ruleWarnings = (company: Company, now: number): Warning[] => {
  // Skip compilation if no rule can raise a warning. That is true of most companies, and a file may list
  // 100,000.
  const mayBeSpecial =
    (company.rules?.length ?? 0) > 1 ||
    company.rules?.some(countsWholeRole) ||
    company.instruments?.some(({ grantedBy }) => grantedBy);
  if (!mayBeSpecial && !/"(needs|review|template|weight)":/.test(JSON.stringify(company.rules ?? [])))
    return [];

  const compiled = compile(company);
  const message = `part of the capital of ${company.name} has no current holder in the roles that this rule counts, and still counts; enter who holds it in such a role, or the instrument that states the reduced "capital"`;
  const found = [
    ...clauseWarnings(company, compiled, now),
    ...unassignedQuotaWarnings(company, compiled, now),
    ...[...compiled.stated, ...compiled.explicit]
      .filter((one) => lacksCapital(one.rule, compiled.holdersFor(one), now))
      .map(({ path }): Warning => ({ code: 'capital_incomplete', path, message })),
  ];
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
};

/** Returns warnings about parts of a company record that are valid, but probably mistaken or surprising in effect. */
export const companyWarnings = (company: Company, now: Date = new Date()): Warning[] => [
  ...unheldRoles(company),
  ...unnamedRoles(company),
  ...undatedDelegations(company),
  ...forbiddenDelegations(company),
  ...holderWarnings(company, now.getTime()),
  ...prohibitionWarnings(company, now.getTime()),
  ...termWarnings(company, now.getTime()),
  ...ruleWarnings(company, now.getTime()),
  ...boardGaps(company, dayInBrazil(now)),
];

/** Identifies a finding by its code and the entry that it is about, wherever that entry stands in its list. */
export const findingKey = (company: Company, code: string, [section, index]: Issue['path']): string => {
  const entry = section === 'people' ? company.people?.[Number(index)] : undefined;
  const rule = section === 'rules' ? company.rules?.[Number(index)] : undefined;
  return canonicalJson([
    code,
    entry ? [documentOf(entry), entry.role, entry.instrument ?? null, entry.until ?? null] : (rule ?? null),
  ]);
};

/** Returns the warnings that a change introduces. */
export const changeWarnings = (before: Company | null, after: Company, now: Date): Warning[] => {
  if (!before || before.active === false) return companyWarnings(after, now);

  const keyIn = (company: Company, { code, path, message }: Warning): string =>
    `${findingKey(company, code, path)} ${message}`;
  const warnings = companyWarnings(after, now);
  const known = new Set(
    warnings.length > 0 ? companyWarnings(before, now).map((one) => keyIn(before, one)) : [],
  );

  return [
    ...warnings.filter((one) => !known.has(keyIn(after, one))),
    ...remainingGrants(before, after, now.getTime()),
    ...removedFromCount(before, after, now.getTime()),
  ];
};
