import type { Alternative, Fact, Rule } from '../../quorum/contract.ts';
import { headOfficeVersionOf } from './branches.ts';
import { countedEntries } from './clauses/counted-people.ts';
import { centsOf, fractionOf } from './fields.ts';
import type { Roles } from './groups.ts';
import { termOf } from './instruments.ts';
import { validityOf } from './members.ts';
import { citesPowerOfAttorney, isPermitting, paperIdOf } from './papers/attorneys.ts';
import { neverInForce, type Stated } from './reading/wording.ts';
import {
  alternativesOf,
  type Company,
  type Count,
  isExplicit,
  type MandateRule,
  ruleIdOf,
  type Signers,
} from './schema.ts';
import { type TemplateTarget, templateRules } from './templates.ts';
import { isEmpty, spanOf } from './terms.ts';
import { type ShareRequirement, withRoleVariants } from './whole-pools.ts';

/** A rule of the record in the engine's terms, for one of its powers or one part of its template. */
export type ExpandedRule = Omit<Stated, 'made'>;

/** Returns the id of the group that one role of an alternative counts. */
type GroupOf = (role: string, counts: Record<string, Count>) => string;

/** Expands each rule for each of its powers, and each template into its rules. Also returns the wording of facts, by id. */
export const expandRules = (
  company: Company,
  roles: Roles,
  { version, prefix }: { version: number; prefix: string },
): { rules: ExpandedRule[]; factTexts: Map<string, string | undefined> } => {
  const { groupOf, membership } = roles;
  const templateFacts: Fact[] = [];

  const partsOf = (written: MandateRule, id: string, power: string): Rule[] => {
    if (isExplicit(written)) {
      const counted: GroupOf = (role, counts) =>
        roles.groupOfEntries(role, countedEntries(company, written, role, counts));
      return [ownRule(written, power, counted)];
    }
    if (!written.template) return [withRoleVariants(ownRule(written, power, groupOf), roles.widened)];

    const addGroup: TemplateTarget['addGroup'] = (name, ...rest) => roles.addGroup(`${id}/${name}`, ...rest);
    const { rules, facts } = templateRules({ company, groupOf, addGroup, membership }, written, power);
    templateFacts.push(...facts);
    return rules.map((rule) => withRoleVariants(rule, roles.widened));
  };

  const rules = (company.rules ?? []).flatMap((written, index) => {
    const id = `${prefix}${ruleIdOf(written, index)}`;
    const namesSigners = isPermitting(written) || (written.require && !written.for);
    const isForHolders = namesSigners && citesPowerOfAttorney(company, written);
    const powers = [...new Set([written.power].flat())];

    return powers.flatMap((power) =>
      partsOf(written, id, power).map((part) => {
        const rule: Rule = {
          ...prefixFacts(part, prefix),
          ...scopeOf(company, written),
          ...(isForHolders && !part.for && { under: `${prefix}${paperIdOf(company, written.instrument)}` }),
          id: [id, ...(powers.length > 1 ? [power] : []), ...(written.template ? [part.id] : [])].join('/'),
          version: headOfficeVersionOf(written) ?? version,
        };
        return { written, path: ['rules', index], rule };
      }),
    );
  });

  const ofTemplates = templateFacts.map(({ id, text }) => [id, text] as const);
  return { rules, factTexts: new Map([...ofTemplates, ...Object.entries(company.facts ?? {})]) };
};

const scopeOf = (company: Company, rule: MandateRule): Partial<Rule> => {
  const { channels, products, exceptPowers } = rule;
  const validity = validityOf(termOf(company, rule));
  return {
    ...(channels && { channels }),
    ...(products && { products }),
    ...(rule.for && { for: rule.for }),
    ...(exceptPowers && { exceptPowers }),
    ...((validity.from || validity.to) && (isEmpty(spanOf(validity)) ? neverInForce : validity)),
  };
};

const prefixFacts = (rule: Rule, prefix: string): Rule => {
  if (prefix === '') return rule;
  const prefixed = (ids: readonly string[]) => ids.map((id) => `${prefix}${id}`);
  return {
    ...rule,
    ...(rule.unless && { unless: prefixed(rule.unless) }),
    ...(rule.alternatives && {
      alternatives: rule.alternatives.map((one) =>
        one.needs ? { ...one, needs: prefixed(one.needs) } : one,
      ),
    }),
  };
};

const ownRule = (rule: MandateRule, power: string, groupOf: GroupOf): Rule => {
  const { above, upTo, forbid, unless, review, text, needs = [] } = rule;
  const signers = alternativesOf(rule);
  const band = {
    minCents: above === undefined ? null : centsOf(above) + 1,
    maxCents: upTo === undefined ? null : centsOf(upTo) + 1,
  };
  return {
    id: '',
    version: 0,
    power,
    coverage: review ? 'unknown' : 'complete',
    ...(forbid && { effect: 'forbid' as const }),
    ...(unless && { unless }),
    ...(review && { text }),
    ...((above ?? upTo) !== undefined && { band }),
    ...(signers.length > 0 && {
      alternatives: signers.map((one, index) => alternativeOf(`a${index + 1}`, one, { needs, groupOf })),
    }),
  };
};

const requirementOf = (group: string, count: Count): ShareRequirement => {
  if (typeof count !== 'object') return { group, min: count };

  const { weight } = count;
  if (typeof weight === 'number' || weight === 'all' || weight === 'majority')
    return { group, min: weight, by: 'weight' };
  return { group, min: 'all', by: 'weight', fraction: fractionOf(weight) };
};

const alternativeOf = (
  id: string,
  { roles = {}, notTogether, needs: own = [], ...rest }: Signers,
  { needs, groupOf }: { needs: readonly string[]; groupOf: GroupOf },
): Alternative => ({
  id,
  requires: Object.entries(roles).map(([role, count]) => requirementOf(groupOf(role, roles), count)),
  ...rest,
  ...(notTogether && { notTogether: notTogether as [string, string][] }),
  ...(needs.length + own.length > 0 && { needs: [...new Set([...needs, ...own])] }),
});
