import { namesIn } from '../../quorum/quorum.ts';
import { sharedScope } from './binding-needs.ts';
import { compile } from './compile.ts';
import { roleId, roleStem } from './fields.ts';
import { chainOf, termOf } from './instruments.ts';
import { candidateGrantsOf, grantsOf, mandatoryPeople } from './members.ts';
import { type Company, documentOf, type Issue, signersOf } from './schema.ts';
import { bindTemplate } from './templates.ts';
import { officesOf, spanOf } from './terms.ts';
import { lacksCapital } from './whole-pools.ts';

export type Warning = Issue & {
  code:
    | 'role_not_held'
    | 'role_not_named'
    | 'needs_binds'
    | 'clause_binds'
    | 'delegation_undated'
    | 'delegation_unlinked'
    | 'capital_incomplete';
};

const unheldRoles = ({ people = [], rules = [] }: Company): Warning[] => {
  const held = new Set(people.map(({ role }) => roleId(role)));
  return rules.flatMap(({ signers = [] }, rule) =>
    signers.flatMap((one, index) =>
      Object.keys(signersOf(one).roles ?? {})
        .filter((role) => !held.has(roleId(role)))
        .map((role) => ({
          code: 'role_not_held' as const,
          path: ['rules', rule, 'signers', index],
          message: `nobody has the role "${role}"`,
        })),
    ),
  );
};

/** The ids of the roles that a company's rules name. */
export const namedRoles = (company: Company): string[] =>
  (company.rules ?? [])
    .flatMap((rule) => [
      ...(rule.template ? bindTemplate(company, rule).roles.values() : []),
      ...(rule.signers ?? []).flatMap((one) => Object.keys(signersOf(one).roles ?? {})),
    ])
    .map(roleId);

/**
 * Warns about roles that no rule names. Delegators and mandatory people need no such rule, and a free-text clause may
 * name any role.
 */
const unnamedRoles = (company: Company): Warning[] => {
  const { people = [], rules = [], name } = company;
  const named = namedRoles(company);
  const mandatory = mandatoryPeople(company);
  const delegators = new Set(people.flatMap((entry) => grantsOf(company, entry)));
  const mayBeNamed = rules.length === 0 || rules.some(({ review, forbid }) => review && !forbid);
  const reported = new Set(named);
  return people.flatMap((entry, index): Warning[] => {
    if (reported.has(roleId(entry.role))) return [];
    const similar = named.find((role) => roleStem(role) === roleStem(entry.role));
    if (!similar && (mayBeNamed || mandatory.has(documentOf(entry)) || delegators.has(entry))) return [];
    reported.add(roleId(entry.role));
    const effect = similar ? `; it counts as "${similar}" only for "all" and "majority"` : '';
    const message = `no rule of ${name} names the role "${entry.role}"${effect}`;
    return [{ code: 'role_not_named', path: ['people', index, 'role'], message }];
  });
};

const undatedDelegations = (company: Company): Warning[] =>
  (company.people ?? []).flatMap((entry, index): Warning[] => {
    if (termOf(company, entry).from !== undefined || candidateGrantsOf(company, entry).length < 2) return [];
    const message = `the delegator has several terms in ${company.name}, so this sub-delegation belongs to the earliest; add "from" to choose`;
    return [{ code: 'delegation_undated', path: ['people', index, 'delegatedBy'], message }];
  });

const unlinkedDelegations = (company: Company): Warning[] =>
  (company.people ?? []).flatMap((entry, index): Warning[] => {
    if (entry.delegatedBy || chainOf(company, entry.instrument)[0]?.kind !== 'substabelecimento') return [];
    const message = `this substabelecimento in ${company.name} names no delegator, so no grant's limits or revocation bind it; add "delegatedBy"`;
    return [{ code: 'delegation_unlinked', path: ['people', index, 'instrument'], message }];
  });

const ruleWarnings = (company: Company, now: number): Warning[] => {
  // Skip compilation if no rule can raise a warning. That is true of most companies, and a file may list
  // 100,000.
  if (!/"(needs|review|template|weight)":/.test(JSON.stringify(company.rules ?? []))) return [];
  const { name } = company;
  const compiled = compile(company, { version: 0, prefix: '', limitsPerson: () => false });
  const { groups, origins, precedence, binding, otherHolders } = compiled;
  const rules = compiled.rules.filter((rule) => spanOf(rule).end > now);
  const offices = (group: string) => officesOf(groups.find(({ id }) => id === group)?.members ?? []);
  const warn = (code: Warning['code'], rule: object, message: string): Warning => ({
    code,
    path: origins.get(rule) ?? [],
    message,
  });
  const found = [
    ...rules
      .filter((rule) => binding.includes(rule))
      .map((rule) => {
        const facts = namesIn(rule, ['unless']).join('", "');
        const message = `another rule of ${name} admits the same signers without "${facts}", so every act that both rules cover needs it`;
        return warn('needs_binds', rule, message);
      }),
    ...rules
      .filter(({ id }) => precedence.clauses.includes(id))
      .filter((clause) => rules.some((other) => other.alternatives && sharedScope(clause, other)))
      .map((clause) => {
        const message = `this clause sends orders of ${name} to review although other rules permit them; set "addsSigners: true" if it restricts nothing`;
        return warn('clause_binds', clause, message);
      }),
    ...compiled.stated
      .filter((rule) => lacksCapital(rule, { officesOf: offices, otherHolders }, now))
      .map((rule) => {
        const message = `part of the capital of ${name} has no current holder in the roles that this rule counts, and still counts; enter who holds it in such a role, or remove the ended entries after a capital reduction`;
        return warn('capital_incomplete', rule, message);
      }),
  ];
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
};

/** Returns warnings about parts of a company record that are valid, but probably mistaken or surprising in effect. */
export const companyWarnings = (company: Company, now: Date = new Date()): Warning[] => [
  ...unheldRoles(company),
  ...unnamedRoles(company),
  ...undatedDelegations(company),
  ...unlinkedDelegations(company),
  ...ruleWarnings(company, now.getTime()),
];
