import { type CompanyPowers, withPersonIds } from '../../partners/partners.ts';
import type { Restriction, Rule } from '../../quorum/contract.ts';
import { namesIn, versionFor } from '../../quorum/quorum.ts';
import { type Compiled, compile } from './compile.ts';
import type { Doubt } from './doubts/doubt.ts';
import { doubtsOf } from './doubts/find-doubts.ts';
import { withWaits } from './doubts/waits/waits.ts';
import { listedCompanies, type Part, partsOf, type Versioned } from './holdings.ts';
import { chainOf } from './instruments.ts';
import { loweredCountsOf } from './lowered-counts.ts';
import { indexed } from './members.ts';
import { forConsent, mayOnlyConsent, withConsentId } from './partners/consent.ts';
import { withoutUnusedSharing } from './partners/shared-signers.ts';
import { type ImpliedAct, impliedActsOf } from './reading/implied-acts.ts';
import { coversAct } from './reading/wording.ts';
import { representativesOf } from './representatives.ts';
import type { Company, Path } from './schema.ts';
import { datesOf } from './terms.ts';

export type { Versioned };

/** One company record of a mandate, with its compiled rules and groups. Their ids start with `prefix`. */
export type CompiledPart = Versioned & { prefix: string; compiled: Compiled };

/** A company's mandate for every power, together with those of the companies that represent it. */
export type Mandate = Required<Pick<CompanyPowers, 'representatives' | 'grantors'>> &
  Pick<Compiled, 'groups' | 'groupNames' | 'rules' | 'restrictions' | 'facts' | 'approvals' | 'origins'> & {
    parts: CompiledPart[];
    /** Whether a doubt has put a reservation on somebody's membership. */
    hasDoubtfulHolders?: boolean;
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

type DoubtsAbout = (record: Versioned, compiled?: Compiled) => Doubt[];

/** A holding whose own permissions do not count here keeps only the doubts about its people. */
const countsIn = ({ onlyRestricts }: Part, { waits }: Doubt): boolean =>
  !onlyRestricts || waits.every(({ kind }) => kind === 'holders');

/** Like `mandateOf`, with only the doubts that `doubtsAbout` returns for each record. */
export const mandateWith = (
  own: Versioned,
  stored: ReadonlyMap<string, Versioned>,
  implied: readonly ImpliedAct[],
  doubtsAbout: DoubtsAbout,
): Mandate => {
  const { parts: found, unread } = partsOf(own, stored);
  const parts = found.map((part) => ({ ...part, content: indexed({ ...part.content }) }));
  const { representatives, limitsPerson } = representativesOf(parts, implied);

  const records = parts.map((part, index) => {
    const { content, version, consentIds, isConsent } = part;
    const prefix = index === 0 ? '' : `pj${index}:`;

    let compiled = compile(content, { version, prefix, limitsPerson, implied });
    const isPlain = prefix === '' && implied.length === impliedActsOf().length;
    const doubts = doubtsAbout(part.record, isPlain ? compiled : undefined).filter((one) =>
      countsIn(part, one),
    );
    compiled = withWaits(compiled, doubts, { company: content, prefix, version, implied });
    for (const [cnpj, consentId] of consentIds) compiled = withConsentId(content, compiled, cnpj, consentId);
    return { ...part, prefix, doubts, compiled: isConsent ? forConsent(compiled) : compiled };
  });
  const compiled = records.map((part) => asPart(part, part.compiled));
  const groups = compiled.flatMap((part) => part.groups);

  return {
    parts: records,
    hasDoubtfulHolders: records.some(({ doubts }) =>
      doubts.some(({ waits }) => waits[0]?.kind === 'holders'),
    ),
    representatives,
    grantors: Object.fromEntries(
      records.flatMap(({ content, headOffice, compiled: { groups, headOfficeGroups } }) => [
        ...groups.map(({ id }) => [id, content.cnpj]),
        ...headOfficeGroups.map((id) => [id, headOffice?.content.cnpj]),
      ]),
    ),
    groups,
    groupNames: compiled.flatMap(({ groupNames }) => groupNames),
    rules: [
      ...withoutUnusedSharing(
        compiled.flatMap(({ rules }) => rules),
        groups,
      ),
      ...[...unread].map(([cnpj, text], index) => unreadFor(cnpj, index, text)),
    ],
    restrictions: compiled.flatMap(({ restrictions }) => restrictions),
    facts: compiled.flatMap(({ facts }) => facts),
    approvals: compiled.flatMap(({ approvals }) => approvals),
    origins: compiled[0]?.origins ?? { rules: new Map(), members: new Map() },
  };
};

/**
 * Compiles a company's record into quorum rules and groups, together with the `stored` records of the companies that
 * represent it. Signers who have a quorum only by the looser reading of a doubt wait for a review.
 * @param implied what each act of the installation also is
 */
export const mandateOf = (
  own: Versioned,
  stored: ReadonlyMap<string, Versioned> = new Map(),
  implied: readonly ImpliedAct[] = impliedActsOf(),
): Mandate => mandateWith(own, stored, implied, doubtsOf);

/** Like `mandateOf`, as if every doubt were confirmed. It is for examining a record, and must never decide an order. */
export const mandateAsWritten = (
  own: Versioned,
  stored: ReadonlyMap<string, Versioned> = new Map(),
  implied: readonly ImpliedAct[] = impliedActsOf(),
): Mandate => mandateWith(own, stored, implied, () => []);

/** Returns the version of the engine's contract for these parts of a mandate. Only version 3 reads the membership of a person whom a rule names. */
export const versionOf = (
  parts: Pick<Mandate, 'groups' | 'rules' | 'restrictions' | 'facts' | 'hasDoubtfulHolders'>,
): 2 | 3 =>
  parts.hasDoubtfulHolders && namesIn(parts.rules, ['mandatory']).length > 0 ? 3 : versionFor(parts);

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
        const [instrument] = rule
          ? chainOf(content, rule.instrument)
          : [content.instruments?.[Number(index)]];
        const source = { instrument: instrument?.kind, issued: instrument?.issued, clause: rule?.clause };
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
 * Returns notes for an order's explanation: the rules that need fewer signers since somebody left (`fewerSigners`), and
 * the holding companies for which setting `onlyConsents` would change which rules apply (`mayConsent`).
 * @param items the rules and restrictions that apply to the order's act
 */
const notesOf = (
  { parts, rules: all }: Mandate,
  items: readonly (Rule | Restriction)[],
): CompanyPowers['notes'] => {
  const fewerSigners = parts.flatMap(({ content, headOffice, compiled }) =>
    loweredCountsOf(compiled)
      .filter(({ rules }) => items.some(({ id }) => rules.includes(id)))
      .filter(
        ({ confirmation }) =>
          ![content, headOffice?.content].some((one) => one?.confirmedReadings?.includes(confirmation)),
      )
      .map(({ rules, role, before, after, ...span }) => ({ rules, role, before, after, ...datesOf(span) })),
  );

  const singlesOutAct = (cnpj: string): boolean =>
    items.some((item) => item.for === cnpj && item.power !== '*') ||
    all.some((rule) => rule.for === cnpj && rule.exceptPowers);
  const mayConsent = parts
    .slice(0, 1)
    .flatMap(({ content, compiled }) =>
      listedCompanies(content).filter(
        (cnpj) => singlesOutAct(cnpj) && mayOnlyConsent(content, compiled, cnpj),
      ),
    );

  return fewerSigners.length + mayConsent.length > 0 ? { fewerSigners, mayConsent } : undefined;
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
    // `metBy` lists the ways to satisfy a restriction. Drop those that refer to a rule filtered out above, but keep at
    // least one, because an empty `metBy` would mean that the act is prohibited.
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
  const notes = notesOf(mandate, [...rules, ...restrictions]);

  return {
    ...base,
    ...(notes && { notes }),
    ...(permittedAct && { permittedAct }),
    representatives: mandate.representatives,
    groups: mandate.groups,
    groupNames: Object.fromEntries(mandate.groupNames),
    grantors: mandate.grantors,
    rules,
    ...(versionOf({ ...mandate, rules, restrictions, facts }) === 3 && {
      version: 3,
      restrictions,
    }),
    ...(sources.length > 0 && { sources: Object.fromEntries(sources) }),
    ...(facts.length > 0 && { facts, approvals }),
  };
};
