import type { Alternative } from '../../../quorum/contract.ts';
import type { Reach } from '../../../quorum/quorum.ts';
import { dayInBrazil } from '../../../shared/brazil-time.ts';
import type { Compiled } from '../compile.ts';
import { reaisOf } from '../fields.ts';
import type { ImpliedAct } from '../reading/implied-acts.ts';
import { maxOf, minOf, needsOf, type Stated, signersOfRule } from '../reading/wording.ts';
import { alternativesOf, type Company, type MandateRule, type Signers } from '../schema.ts';
import { lastDayOf, spanOf } from '../terms.ts';

/** A `signers` rule for one of its powers, or one part of a template. `signers` lacks the facts that all of them need. */
export type Clause = Stated & { signers: Signers[]; needs: string[] };

/** A rule of the proposal, and the rule of the record whose place it takes. */
export type Derived = { source: MandateRule | undefined; rule: MandateRule };

export type Source = {
  company: Company;
  compiled: Compiled;
  implied: readonly ImpliedAct[];
  /** The installation's acts, and those of them that an order can name without an amount. */
  acts: string[];
  actsWithoutAmount: string[];
  now: number;
};

/** Writes out a template's alternative. A group that unites two roles gives one more for the second role. */
const ofTemplate = ({ groupNames, rolesOf }: Compiled, { requires = [], needs }: Alternative): Signers[] => {
  const names = new Map(groupNames);
  const roles: NonNullable<Signers['roles']> = {};
  const mixed: Signers[] = [];

  for (const { group, min, by } of requires) {
    const [role = '', ...others] = rolesOf(group).map((id) => names.get(id) ?? id);
    const count = typeof min === 'number' ? min + Number(roles[role] ?? 0) : min;
    roles[role] = by === 'weight' ? { weight: min } : count;
    if (min === 2) mixed.push(...others.map((other) => ({ roles: { [other]: 1, [role]: 1 }, needs })));
  }
  return [{ roles, needs }, ...mixed];
};

export const clausesOf = (compiled: Compiled): Clause[] =>
  compiled.stated
    .filter(({ rule }) => rule.alternatives)
    .map((stated) => {
      const alternatives = signersOfRule(stated.rule);
      const signers = stated.written.template
        ? alternatives.flatMap((one) => ofTemplate(compiled, one))
        : alternativesOf(stated.written).map((one, index) => ({ ...one, needs: alternatives[index]?.needs }));
      return { ...stated, signers, needs: needsOf(stated.rule) };
    });

/** Returns a clause's alternatives, each with all the facts that it needs. */
export const withNeeds = ({ signers, needs }: Clause): Signers[] =>
  signers.map((one) => ({ ...one, needs: [...needs, ...(one.needs ?? [])] }));

/** Returns distinct alternatives, in the short syntax where it suffices. */
export const shortened = (alternatives: readonly Signers[]): NonNullable<MandateRule['allow']> => {
  const short = alternatives.map(({ needs = [], ...rest }) => {
    if (needs.length > 0) return { ...rest, needs };
    return rest.roles && Object.keys(rest).length === 1 ? rest.roles : rest;
  });
  return [...new Map(short.map((one) => [JSON.stringify(one), one])).values()];
};

/**
 * Returns the fields of a rule for a part of `whole`. It gets only the dates in which it differs, and no past first
 * day, which would backdate it.
 */
export const scopeFields = (part: Reach, whole: Reach, now: number): MandateRule => {
  const { power, exceptPowers, channels, products } = part;
  const [own, all] = [spanOf(part), spanOf(whole)];

  return {
    power,
    ...(power === '*' && exceptPowers?.length && { exceptPowers: [...new Set(exceptPowers)] }),
    ...(minOf(part) > 0 && { above: reaisOf(minOf(part) - 1) }),
    ...(maxOf(part) < Infinity && { upTo: reaisOf(maxOf(part) - 1) }),
    ...(own.start > Math.max(all.start, now) && { from: dayInBrazil(new Date(own.start)) }),
    ...(part.to && own.end < all.end && { until: lastDayOf(part.to) }),
    ...(channels && { channels }),
    ...(products && { products }),
  };
};

/** Returns a rule for a part of a clause's orders, with the clause's dates and citation. */
export const derive = (
  { now }: Source,
  { written, rule }: Clause,
  part: Reach,
  fields: Partial<MandateRule>,
): Derived => {
  const { from, until, instrument, clause, text, document } = written;
  const scope = { from, until, ...scopeFields(part, rule, now), for: rule.for };
  return { source: written, rule: { ...scope, ...fields, instrument, clause, text, document } };
};

/** Whether a part of a rule's term is over, although the rule's is not. */
export const isPastPart = (part: Reach, whole: Reach, now: number): boolean =>
  spanOf(part).end <= now && spanOf(whole).end > now;
