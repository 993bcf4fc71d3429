import type { Fact, Membership, Rule } from '../../quorum/contract.ts';
import { expandTemplate, templateParameters } from '../../quorum/quorum.ts';
import { roleId } from '../../shared/wording/roles.ts';
import {
  type CodedViolation,
  type ViolationDetail,
  violation,
} from '../../shared/wording/violations/violations.ts';
import { amount, centsOf, keys } from './fields.ts';
import { type AddGroup, holds } from './groups.ts';
import {
  type Company,
  documentOf,
  type MandateRule,
  type RecordViolation,
  type Representative,
} from './schema.ts';
import { united } from './terms.ts';

type Values = Record<string, readonly string[] | number>;

/**
 * The parameter values that a rule passes to its clause template. People are identified by their index in the
 * company's `people` list.
 */
type Bound = { values: Values; roles: Map<string, string>; issues: RecordViolation[] };

/**
 * Finds the company's role for a parameter name, also trying its singular: `diretores` matches `diretor`, and
 * `socios` matches `sócio`.
 */
const defaultRole = ({ people = [] }: Company, parameter: string): string | undefined => {
  const id = roleId(parameter);
  const spellings = [
    id,
    id.replace(/es$/, ''),
    id.replace(/s$/, ''),
    ...(id === 'presidente'
      ? ['diretor-presidente', 'diretor presidente', 'diretora-presidente', 'diretora presidente']
      : []),
  ];
  const held = spellings.find((one) =>
    people.some(({ role, title = role }) => [role, title].map(roleId).includes(one)),
  );

  // By-laws provide for attorneys before the company appoints any.
  return held ?? (id === 'procuradores' ? 'procurador' : undefined);
};

/**
 * Reads the template parameters in a rule's `with` field. A missing parameter is a validation error: the
 * template's example values are never used as defaults.
 */
export const bindTemplate = (company: Company, { template = '', with: given = {} }: MandateRule): Bound => {
  const bound: Bound = { values: {}, roles: new Map(), issues: [] };
  const parameters = templateParameters(template);
  const refuse = (path: string[], detail: ViolationDetail): void =>
    void bound.issues.push({ path, ...detail });
  if (!parameters) {
    refuse(['template'], violation('template_unknown'));
    return bound;
  }
  for (const name of Object.keys(given))
    if (!Object.hasOwn(parameters, name))
      refuse(['with', name], {
        code: 'unknown_field',
        message: `expected one of ${Object.keys(parameters).join(', ')}`,
      });
  for (const [name, { kind }] of Object.entries(parameters)) {
    const value = given[name];
    if (kind === 'people') {
      const role =
        typeof value === 'string' ? roleId(value) : value === undefined && defaultRole(company, name);
      if (!role) {
        refuse(['with', name], violation('role_required'));
        continue;
      }
      bound.roles.set(name, role);
      bound.values[name] = (company.people ?? []).flatMap((entry, index) =>
        holds(entry, role) ? [`e${index}`] : [],
      );
      continue;
    }
    const parsed = parameterValue(kind, value);
    if (parsed === undefined) refuse(['with', name], expectations[kind]);
    else bound.values[name] = parsed;
  }
  return bound;
};

const expectations = {
  cents: violation('amount'),
  count: { code: 'signer_count', message: 'expected a number from 1' },
  powers: { code: 'power_required', message: 'expected a list of powers' },
} satisfies Record<string, CodedViolation>;

const parameterValue = (kind: keyof typeof expectations, value: unknown): number | string[] | undefined => {
  if (kind === 'powers') return keys.safeParse(value).data;
  if (kind === 'count') return Number.isSafeInteger(value) && Number(value) >= 1 ? Number(value) : undefined;
  const { data } = amount.safeParse(String(value));
  return data === undefined ? undefined : centsOf(data);
};

export type TemplateTarget = {
  company: Company;
  /** The id of a role's group. */
  groupOf: (role: string) => string;
  addGroup: AddGroup;
  /**
   * Returns a representative's group membership, or an empty list if their term of office is never in force.
   */
  membership: (entry: Representative) => Membership[];
};

/**
 * Expands a rule's template into quorum rules and facts that use the company's roles. They keep the ids that
 * the template gives them.
 */
export const templateRules = (
  { company, groupOf, addGroup, membership }: TemplateTarget,
  rule: MandateRule,
  power: string,
): { rules: Rule[]; facts: Fact[] } => {
  const { values, roles } = bindTemplate(company, rule);
  const made = expandTemplate(rule.template ?? '', values, power);
  const entryOf = (id: string) => company.people?.[Number(id.slice(1))] as Representative;
  const groups = new Map(
    made.groups.map(({ id, members }): [string, string] => {
      const role = roles.get(id) ?? id;
      const isRole = members.every(
        ({ person, reservations }) => !reservations && holds(entryOf(person), role),
      );
      if (isRole) return [id, groupOf(role)];
      const own = members.flatMap(({ person, reservations = [] }): Membership[] => {
        const added = reservations.map((one) =>
          one.kind === 'period_limit' ? { ...one, usedCents: null } : one,
        );
        return membership(entryOf(person)).map((member) => ({
          ...member,
          reservations: [...(member.reservations ?? []), ...added],
        }));
      });
      const isLimited = members.some(({ reservations }) => reservations);
      return [
        id,
        addGroup(
          id,
          { roles: [role, ...members.map(({ person }) => entryOf(person).role)], isLimited },
          united(own),
        ),
      ];
    }),
  );
  const rules = made.rules.map((one) => ({
    ...one,
    ...(one.for !== undefined && { for: documentOf(entryOf(one.for)) }),
    alternatives: one.alternatives?.map((alternative) => ({
      ...alternative,
      requires: alternative.requires?.map((required) => ({
        ...required,
        group: groups.get(required.group) ?? '',
      })),
    })),
  }));
  return { rules, facts: made.facts ?? [] };
};
