import type { Rule } from '../../quorum/contract.ts';
import { withHeadOffice } from './branches.ts';
import { compile } from './compile.ts';
import type { Evidence } from './doubts/doubt.ts';
import { consentIdOf } from './partners/consent.ts';
import { type Company, isExplicit } from './schema.ts';

/** A company's record. That of a branch comes with its head office's, if both are stored. */
export type Versioned = {
  content: Company;
  version: number;
  headOffice?: Versioned;
  /**
   * The CPFs of the company's representatives whose personal record says that they have died. Orders do not use this
   * field; they read deaths from each person's contact data.
   */
  deceased?: readonly string[];
  /** The day of death of those who delegated a power, by CPF. `content` has their sub-delegations ended. */
  deathDays?: Readonly<Record<string, string>>;
  /** What its doubts depend on beside its content, if anything. */
  evidence?: Evidence;
};

/** Returns the entries that decide for a company: its own and, for a branch, its head office's. */
export const entriesInForce = ({ content, headOffice }: Versioned): Company =>
  headOffice ? withHeadOffice(content, headOffice.content, headOffice.version) : content;

/** The companies that hold a role in this one. */
export const listedCompanies = ({ people = [] }: Company): string[] => [
  ...new Set(people.flatMap(({ cnpj }) => cnpj ?? [])),
];

/**
 * A holding company listed in another company's record, with that record's rules on who signs for the holding.
 * `localId` is the holding's id in that record: its CNPJ, or a separate id for giving consent (see `consentIdOf`).
 */
type Listing = { cnpj: string; localId: string; isConsent: boolean; rules: Rule[] };

const listingsOf = (company: Company): Listing[] => {
  const listed = listedCompanies(company);
  if (listed.length === 0) return [];

  const compiled = compile(company);
  return listed.flatMap((cnpj) => {
    const rules = compiled.rules.filter((rule) => rule.for === cnpj);
    const consentId = consentIdOf(company, compiled, cnpj);
    return [...new Set([cnpj, consentId ?? cnpj])].map((localId) => ({
      cnpj,
      localId,
      isConsent: localId === consentId,
      rules,
    }));
  });
};

const saysWhoSigns = (rules: readonly Rule[]): boolean =>
  rules.some(({ alternatives, onlyLimits }) => alternatives && !onlyLimits);

/**
 * Returns the companies that represent this company and sign under their own stored mandate, because no rule
 * here says who signs for them.
 */
export const holdingsOf = (company: Company): string[] =>
  listingsOf(company).flatMap(({ cnpj, rules }) => (saysWhoSigns(rules) ? [] : [cnpj]));

/**
 * A company record that contributes to a mandate: that of the order's company, or of a holding company that
 * represents it.
 */
export type Part = Versioned & {
  /** The record as it was read. `content` has its head office's entries too. */
  record: Versioned;
  /**
   * The id of the representative company that this record's rules apply to; null for the record of the
   * order's own company.
   */
  id: string | null;
  /** Maps the CNPJ of a company listed in this record to its id in the quorum input, if the two differ. */
  aliases: Map<string, string>;
  /** Whether the company that lists this one says who signs for it, in place of this record's permissions. */
  onlyRestricts?: boolean;
  /** Whether this company only consents to the order's act, or represents a company that only consents. */
  isConsent?: boolean;
  /**
   * A holding may both sign for the company and give consent as a partner. Different rules of its mandate apply to
   * each role, so it gets a second id for consenting. This maps its CNPJ to that id.
   */
  consentIds: Map<string, string>;
};

const prohibitionsOf = ({ people: _, rules = [], ...company }: Company): Company => ({
  ...company,
  rules: rules.filter((rule) => rule.forbid && rule.for === undefined),
});

/** Whether a company has a `require`, which binds it also where another company says who signs for it. */
export const requiresSigners = ({ rules = [] }: Company): boolean =>
  rules.some((rule) => rule.require && !rule.for);

const circular = (name: string | undefined): string =>
  `A representação de ${name} depende, em círculo, de quem ela mesma representa.`;

/** Returns what binds a holding whose permissions are replaced. An `allow` stays only to judge its attorneys' grantors. */
const restrictionsOf = (company: Company, isCircular: boolean): Company => {
  const { rules = [], name } = company;
  if (!requiresSigners(company)) return prohibitionsOf(company);
  if (!isCircular)
    return { ...company, rules: rules.filter((rule) => rule.forbid || rule.for || isExplicit(rule)) };

  const forReview = rules.map(({ require, delegable: _, ...rule }) =>
    require ? { ...rule, forbid: true, review: true, text: circular(name) } : rule,
  );
  return prohibitionsOf({ ...company, rules: forReview });
};

const closed = ({ cnpj, name }: Company): Company => ({ cnpj, name, rules: [{ power: '*', forbid: true }] });

/**
 * Returns the records that make up a mandate, the company's own first, and the reason for each holding
 * company that cannot be used. The quorum engine allows one set of rules per company, so a holding company
 * that signs under different rules for two companies appears twice, the second time under an alias.
 */
export const partsOf = (
  own: Versioned,
  stored: ReadonlyMap<string, Versioned>,
): { parts: Part[]; unread: Map<string, string> } => {
  const root: Part = {
    ...own,
    record: own,
    content: entriesInForce(own),
    id: null,
    aliases: new Map(),
    consentIds: new Map(),
  };
  const parts = [root];
  const unread = new Map<string, string>();
  const ids = new Map<string, string>();

  const visit = ({ content, aliases, consentIds, ...parent }: Part, path: readonly string[]): void => {
    const added = listingsOf(content).flatMap(({ cnpj, localId, rules, ...listing }) => {
      const isConsent = parent.isConsent || listing.isConsent;
      const key = [localId, isConsent, ...(rules.length > 0 ? [content.cnpj, parent.isConsent] : [])].join();
      const known = ids.get(key);
      const id = known ?? ([...ids.values()].includes(localId) ? `${cnpj}#${ids.size}` : localId);

      ids.set(key, id);
      if (id !== localId) aliases.set(localId, id);
      if (localId !== cnpj) consentIds.set(cnpj, localId);
      return known ? [] : [{ id, cnpj, rules, isConsent }];
    });

    for (const { id, cnpj, rules, isConsent } of added) {
      const found = stored.get(cnpj);
      const holding = found && { ...found, record: found, content: entriesInForce(found) };
      const name = content.people?.find((entry) => entry.cnpj === cnpj)?.name;
      const add = (versioned: Versioned & Pick<Part, 'record'>, entries: Company): void => {
        const part = {
          ...versioned,
          content: entries,
          id,
          aliases: new Map(),
          consentIds: new Map(),
          isConsent,
          onlyRestricts: saysWhoSigns(rules),
        };
        parts.push(part);
        visit(part, [...path, entries.cnpj]);
      };
      const isAbove = (listed: string): boolean => path.includes(stored.get(listed)?.content.cnpj ?? listed);
      const isCircular = holding !== undefined && listedCompanies(holding.content).some(isAbove);

      if (holding?.content.active === false) add(holding, closed(holding.content));
      else if (saysWhoSigns(rules)) {
        if (holding) add(holding, restrictionsOf(holding.content, isCircular));
      } else if (!holding) unread.set(id, `A representação de ${name} não está cadastrada.`);
      else if (isCircular) unread.set(id, circular(name));
      else add(holding, holding.content);
    }
  };
  visit(root, [own.content.cnpj]);
  return { parts, unread };
};
