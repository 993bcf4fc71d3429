import type { Alternative, Rule } from '../../../quorum/contract.ts';
import { isAdmittedBy, needsOf, sharedScope } from '../binding-needs.ts';
import type { Compiled } from '../compile.ts';
import { centsOf } from '../fields.ts';
import type { Company, Path } from '../schema.ts';
import { spanOf } from '../terms.ts';
import type { Warning } from '../warning.ts';
import { citesPowerOfAttorney } from './attorneys.ts';
import { isCoveredBy, isNarrower, overriddenBy, type Worded } from './special-clauses.ts';

type Located = Worded & { path: Path; isGrant: boolean };

/** Returns the rules that have not ended, each with its entry in the record. */
export const wordedRules = (company: Company, { stated, origins }: Compiled, now: number): Located[] =>
  stated.flatMap((rule) => {
    const path = origins.get(rule) ?? [];
    const written = company.rules?.[Number(path[1])];
    return written && spanOf(rule).end > now
      ? [{ rule, written, path, isGrant: citesPowerOfAttorney(company, written) }]
      : [];
  });

/** Returns the other rules that say who signs some of a rule's acts. A power of attorney is compared only with itself. */
const rivalsOf = (one: Located, rules: readonly Located[]): Located[] =>
  rules.filter(
    (other) =>
      other.written !== one.written &&
      other.rule.alternatives &&
      (other.written.instrument === one.written.instrument || !(one.isGrant || other.isGrant)) &&
      sharedScope(one.rule, other.rule),
  );

/** Whether a rule's `needs` can only be meant to bind the other rules, as in "above R$ 1 million, with the board's approval". */
export const isPlainCondition = (one: Located, rules: readonly Located[]): boolean =>
  one.written.prevails !== undefined ||
  Boolean(one.rule.band?.minCents) ||
  rivalsOf(one, rules).every((other) => isNarrower(one, other) && isCoveredBy(one.rule, [other.rule]));

const isAlone = ({ requires = [], mandatory = [] }: Alternative): boolean =>
  requires.length + mandatory.length === 1 && requires.every(({ min }) => min === 1);

/** Warns about special rules that do not restrict what they seem to. */
export const clauseWarnings = (company: Company, compiled: Compiled, now: number): Warning[] => {
  const { name } = company;
  const rules = wordedRules(company, compiled, now).filter(({ rule }) => rule.alternatives);
  const prevailing = rules.filter(
    (one) => one.written.prevails || overriddenBy(one, rules, compiled.rolesOf).length > 0,
  );
  const admits = (general: Rule, special: Rule): boolean => isAdmittedBy(special, general, compiled, now);
  const withoutNeeds = (rule: Rule): Rule => ({
    ...rule,
    alternatives: (rule.alternatives ?? []).map(({ needs: _, ...one }) => one),
  });
  const isStricter = (special: Rule, general: Rule): boolean => !admits(withoutNeeds(special), general);

  const ofSpecial = (one: Located): Warning[] => {
    const { rule, written, path } = one;
    if (written.prevails === false) return [];

    const isSibling = (other: Located): boolean => other.written.instrument === written.instrument;
    const rivals = rivalsOf(one, rules).filter(
      (other) => !isSibling(other) || !(prevailing.includes(one) || prevailing.includes(other)),
    );
    const adviceFor = (others: Located[]): string =>
      `${others.every(isSibling) ? 'add' : 'give both the same "instrument" and add'} "prevails: true" if only these signers may sign, or "prevails: false" if they are one more option`;

    const admitting = rivals.filter(
      (other) => admits(other.rule, rule) && (needsOf(rule).length === 0 || isStricter(rule, other.rule)),
    );
    if (
      isCoveredBy(
        rule,
        admitting.map((other) => other.rule),
      )
    ) {
      const message = `the signers of this rule have no effect, because another rule of ${name} already admits them; ${adviceFor(admitting)}`;
      return [{ code: 'rule_without_effect', path, message }];
    }

    const bypassing = rivals.filter(
      (other) =>
        isNarrower(one, other) &&
        isStricter(rule, other.rule) &&
        rule.alternatives?.some((own) => admits(other.rule, { ...rule, alternatives: [own] })),
    );
    const message = `a more general rule of ${name} lets fewer people sign some of this rule's acts; ${adviceFor(bypassing)}`;
    return bypassing.length > 0 ? [{ code: 'rule_bypassed', path, message }] : [];
  };

  const ofGrant = ({ rule, written, path, isGrant }: Located): Warning[] => {
    if (!isGrant || !rule.alternatives?.some(isAlone)) return [];
    const { powers: granted, upTo } = company.instruments?.find(({ id }) => id === written.instrument) ?? {};

    return prevailing
      .filter((clause) => !clause.isGrant && !clause.rule.alternatives?.some(isAlone))
      .filter((clause) => upTo === undefined || (clause.rule.band?.minCents ?? 0) <= centsOf(upTo))
      .flatMap((clause) => sharedScope(rule, clause.rule)?.power ?? [])
      .filter((power) => power === '*' || (granted?.includes(power) ?? true))
      .map((power) => ({
        code: 'attorney_bypasses',
        path,
        message: `under this procuração one attorney signs ${power === '*' ? 'acts' : `"${power}"`} alone, for which a prevailing clause of ${name} asks for several people; check that it grants this`,
      }));
  };

  return [...rules.flatMap(ofSpecial), ...rules.flatMap(ofGrant)];
};
