import { type CompanyPowers, type Representative as Signer, withPersonIds } from '../../partners/partners.ts';
import type { Restriction, Rule } from '../../quorum/contract.ts';
import { namesIn, versionFor } from '../../quorum/quorum.ts';
import { type Compiled, compile } from './compile.ts';
import { type Part, partsOf, type Versioned } from './holdings.ts';
import { chainOf } from './instruments.ts';
import {
  grantTermOf,
  indexed,
  isNeverInForce,
  mandatoryPeople,
  reservationsOf,
  termAsReservation,
} from './members.ts';
import { type ImpliedAct, impliedActsOf, withImpliedActs } from './reading/implied-acts.ts';
import { coversAct } from './reading/wording.ts';
import { type Company, documentOf, type Path, type Representative } from './schema.ts';

export type { Versioned };

/** One company record of a mandate, with its compiled rules and groups. Their ids start with `prefix`. */
export type CompiledPart = Versioned & { prefix: string; compiled: Compiled };

/** A company's mandate for every power, together with those of the companies that represent it. */
export type Mandate = Required<Pick<CompanyPowers, 'representatives' | 'grantors'>> &
  Pick<Compiled, 'groups' | 'groupNames' | 'rules' | 'restrictions' | 'facts' | 'approvals' | 'origins'> & {
    parts: CompiledPart[];
  };

/**
 * Builds a rule that sends the order to review if the mandate of a holding company that represents this one
 * is missing or circular, since that neither proves nor rules out a quorum.
 */
const unreadFor = (cnpj: string, index: number, text: string): Rule => ({
  id: `representacao-${index + 1}`,
  version: 0,
  coverage: 'unknown',
  power: '*',
  for: cnpj,
  text,
});

const revocationsOf = (
  grants: readonly { content: Company; entry: Representative }[],
): Pick<Signer, 'revokedAt'> => {
  const revokedAt = grants.flatMap(({ content, entry }) => grantTermOf(content, entry).revokedAt ?? []);
  return revokedAt.length > 0 ? { revokedAt } : {};
};

/**
 * Compiles a company's record into quorum rules and groups, together with the `stored` records of the
 * companies that represent it.
 * @param implied what each act of the installation also is
 */
export const mandateOf = (
  own: Versioned,
  stored: ReadonlyMap<string, Versioned> = new Map(),
  implied: readonly ImpliedAct[] = impliedActsOf(),
): Mandate => {
  const { parts: found, unread } = partsOf(own, stored);
  const parts = found.map((part) => ({ ...part, content: indexed({ ...part.content }) }));
  const listed = parts.flatMap(({ content, aliases }) =>
    (content.people ?? []).map((entry) => ({
      entry,
      content,
      id: aliases.get(documentOf(entry)) ?? documentOf(entry),
    })),
  );
  const entries = Map.groupBy(listed, ({ entry }) => documentOf(entry));
  const delegators = new Set(listed.map(({ entry }) => entry.delegatedBy?.cpf));
  const mandatory = new Set(
    parts.flatMap(({ content }) => {
      const named = mandatoryPeople(content);
      return (content.people ?? []).filter((entry) => named.has(documentOf(entry)));
    }),
  );
  // If a person is listed only once, their signing limits attach to the person instead of their group
  // membership. A delegator's limits stay on the membership, because a sub-delegate inherits only those.
  const isSingle = (entry: Representative): boolean =>
    entries.get(documentOf(entry))?.length === 1 && !(entry.cpf !== undefined && delegators.has(entry.cpf));
  const records = parts.map((part, index) => {
    const prefix = index === 0 ? '' : `pj${index}:`;
    return {
      ...part,
      prefix,
      compiled: compile(part.content, { version: part.version, prefix, limitsPerson: isSingle, implied }),
    };
  });
  const compiled = records.map((part) => asPart(part, part.compiled));

  return {
    parts: records,
    representatives: [...Map.groupBy(listed, ({ id }) => id)].map(
      ([document, own]): Signer => ({
        document,
        name: own[0]?.entry.name ?? '',
        // Suspend a person whose grants are never in force: they have no group membership whose dates could
        // stop them from signing.
        reservations: own.every(({ entry, content }) => isNeverInForce(content, entry))
          ? [{ kind: 'suspended' }]
          : withImpliedActs(
              own.flatMap(({ entry, content }) => [
                ...(isSingle(entry) || mandatory.has(entry) ? reservationsOf(entry) : []),
                ...(mandatory.has(entry) ? termAsReservation(content, entry) : []),
              ]),
              implied,
            ),
        ...revocationsOf(own),
        ...(own[0]?.entry.cnpj !== undefined && { company: true as const }),
      }),
    ),
    grantors: Object.fromEntries(
      records.flatMap(({ content, headOffice, compiled: { groups, headOfficeGroups } }) => [
        ...groups.map(({ id }) => [id, content.cnpj]),
        ...headOfficeGroups.map((id) => [id, headOffice?.content.cnpj]),
      ]),
    ),
    groups: compiled.flatMap(({ groups }) => groups),
    groupNames: compiled.flatMap(({ groupNames }) => groupNames),
    rules: [
      ...compiled.flatMap(({ rules }) => rules),
      ...[...unread].map(([cnpj, text], index) => unreadFor(cnpj, index, text)),
    ],
    restrictions: compiled.flatMap(({ restrictions }) => restrictions),
    facts: compiled.flatMap(({ facts }) => facts),
    approvals: compiled.flatMap(({ approvals }) => approvals),
    origins: compiled[0]?.origins ?? { rules: new Map(), members: new Map() },
  };
};

/** Returns the entry of the company's own record behind a JSON Pointer to a rule or membership of its engine input. */
export const originAt = ({ rules, groups, origins }: Mandate, pointer: string): Path => {
  const [, list, index, , member] = pointer.split('/');
  if (list === 'rules') return origins.rules.get(rules[Number(index)]?.id ?? '') ?? [];

  const position = origins.members.get(groups[Number(index)]?.id ?? '')?.[Number(member)];
  return position === undefined ? [] : ['people', position];
};

/**
 * Adapts a holding company's compiled mandate so that its rules say who signs for it when it represents
 * another company.
 */
const asPart = ({ id, aliases, onlyRestricts, content: { name } }: Part, compiled: Compiled): Compiled => {
  if (id === null) return compiled;
  const {
    groups,
    rules,
    restrictions = [],
  } = withPersonIds(compiled, (document) => aliases.get(document) ?? document);
  const isOwnPermission = (rule: Rule): boolean => rule.effect !== 'forbid' && !rule.onlyLimits && !rule.for;
  const kept = onlyRestricts ? rules.filter((rule) => !isOwnPermission(rule)) : rules;

  return {
    ...compiled,
    groups,
    groupNames: compiled.groupNames.map(([group, role]) => [group, `${role} de ${name}`]),
    restrictions: restrictions.map((restriction) => ({ for: id, ...restriction })),
    facts: compiled.facts.map((fact) => ({ ...fact, text: `${fact.text} (${name})` })),
    rules: kept.map((rule) => ({
      for: id,
      ...rule,
      // Drop `counting`: in the rules of a company that acts as a representative, the quorum engine does not
      // let one signer satisfy several requirements. Requiring distinct signers is safe, because it never
      // lowers the number of people needed.
      ...(rule.alternatives && { alternatives: rule.alternatives.map(({ counting: _, ...rest }) => rest) }),
    })),
  };
};

/** Returns the kind and date of the instrument, and the clause, that state each of these rules and restrictions. */
const sourcesOf = ({ parts }: Mandate, ids: ReadonlySet<string>) =>
  parts.flatMap(({ content, compiled: { rules, restrictions, origins } }) =>
    [...rules, ...restrictions]
      .filter(({ id }) => ids.has(id))
      .map((item) => {
        const [list, index] = origins.rules.get(item.id) ?? [];
        const rule = list === 'rules' ? content.rules?.[Number(index)] : undefined;
        const [paper] = rule ? chainOf(content, rule.instrument) : [content.instruments?.[Number(index)]];
        const source = { instrument: paper?.kind, issued: paper?.issued, clause: rule?.clause };
        return [item.id, Object.fromEntries(Object.entries(source).filter(([, value]) => value))] as const;
      }),
  );

/** An `allow` for loans does not cover a CCB. Returns the loan, for the refusal to name. */
const permittedInstead = (company: Company, { rules }: Mandate, power: string): string | undefined => {
  if (power !== 'issue_credit_note' || !company.rules?.some(({ allow }) => allow)) return undefined;

  const permissions = rules.filter((rule) => rule.effect !== 'forbid' && !rule.onlyLimits && !rule.for);
  const isPermitted = (act: string): boolean => permissions.some((rule) => coversAct(rule, act));
  return isPermitted(power) ? undefined : ['sign_credit_contract'].find(isPermitted);
};

/**
 * Returns a stored mandate's rules for one power, in the response format of the partner system that serves
 * signing powers.
 */
export const powersFor = (company: Company, mandate: Mandate, power: string): CompanyPowers => {
  const base = { company: company.cnpj, power, name: company.name, unavailable: [] };
  if (company.active === false) return { ...base, representatives: [], groups: [], rules: [] };

  const covering = mandate.restrictions.filter((restriction) => coversAct(restriction, power));
  const forOtherActs = new Set(
    covering.flatMap(({ metBy = [] }) => metBy.flatMap(({ rule, as }) => (as ? rule : []))),
  );
  const rules = mandate.rules.filter((rule) => coversAct(rule, power) || forOtherActs.has(rule.id));
  const listed = new Set(rules.map(({ id }) => id));
  const restrictions = covering.map(({ metBy = [], ...restriction }): Restriction => {
    // If no way is left, one is kept, so that the restriction does not read as a prohibition.
    const ways = metBy.filter(({ rule }) => rule === undefined || listed.has(rule));
    return { ...restriction, metBy: ways.length > 0 ? ways : metBy.slice(0, 1) };
  });

  const restricting = rules.filter((rule) => rule.effect === 'forbid' || namesIn(rule, ['needs']).length > 0);
  const sources = sourcesOf(mandate, new Set([...restricting, ...restrictions].map(({ id }) => id)));
  const needed = namesIn([rules, restrictions], ['needs', 'unless']);
  const facts = mandate.facts.filter(({ id }) => needed.includes(id));
  const approvals = mandate.approvals.filter(
    (approval) => 'fact' in approval && needed.includes(approval.fact),
  );
  const permittedAct = permittedInstead(company, mandate, power);

  return {
    ...base,
    ...(permittedAct && { permittedAct }),
    representatives: mandate.representatives,
    groups: mandate.groups,
    groupNames: Object.fromEntries(mandate.groupNames),
    grantors: mandate.grantors,
    rules,
    ...(versionFor({ groups: mandate.groups, rules, restrictions, facts }) === 3 && {
      version: 3,
      restrictions,
    }),
    ...(sources.length > 0 && { sources: Object.fromEntries(sources) }),
    ...(facts.length > 0 && { facts, approvals }),
  };
};
