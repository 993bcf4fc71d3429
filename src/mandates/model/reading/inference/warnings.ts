import { isConditionId } from '../../../../quorum/quorum.ts';
import type { Compiled } from '../../compile.ts';
import type { Company } from '../../schema.ts';
import { spanOf } from '../../terms.ts';
import type { Warning } from '../../warning.ts';
import { admits, isCoveredBy, isNarrower, minOf, needsOf, overlaps, type Stated } from '../wording.ts';

/** Warns about rules that can be meant in two ways, and says which field settles it. */
export const clauseWarnings = ({ name }: Company, compiled: Compiled, now: number): Warning[] => {
  const { rolesOf, origins } = compiled;
  const current = compiled.stated.filter(({ rule }) => spanOf(rule).end > now);
  const restrictions = [
    ...compiled.restrictions,
    ...compiled.rules.filter(({ effect }) => effect === 'forbid'),
  ];
  const restrictionsOf = ({ path }: Stated) =>
    restrictions.filter((one) => origins.rules.get(one.id) === path);

  const meets = (one: Stated, clause: Stated): boolean =>
    restrictionsOf(clause).every(
      (restriction) =>
        !('kind' in restriction) ||
        restriction.kind !== 'special_clause' ||
        restriction.metBy?.some(({ rule }) => one.made.some(({ id }) => id === rule)),
    );
  const rivalsOf = (one: Stated): Stated[] =>
    current.filter(
      ({ written, rule }) =>
        written !== one.written &&
        rule.alternatives &&
        rule.for === one.rule.for &&
        rule.under === one.rule.under &&
        overlaps(one.rule, rule),
    );

  const ofSigners = (one: Stated): Warning[] => {
    const { rule, path } = one;
    const rivals = rivalsOf(one).filter((other) => meets(other, one) && meets(one, other));
    const isStricter = (other: Stated): boolean => !admits(rule, other.rule, rolesOf);
    const advice =
      'add "prevails: true" if only these signers may sign, or "prevails: false" if they are one more option';

    const admitting = rivals.filter(
      (other) => admits(other.rule, rule, rolesOf) && (needsOf(rule).length === 0 || isStricter(other)),
    );
    if (
      isCoveredBy(
        rule,
        admitting.filter((other) => needsOf(other.rule).every((fact) => needsOf(rule).includes(fact))),
      )
    ) {
      const message = `the signers of this rule have no effect, because another rule of ${name} already admits them; ${advice}`;
      return [{ code: 'rule_without_effect', path, message }];
    }

    const isBypassed = rivals.some(
      (other) =>
        isNarrower(one, other) &&
        isStricter(other) &&
        (minOf(rule) > minOf(other.rule) ||
          rule.alternatives?.some((own) => admits(other.rule, { ...rule, alternatives: [own] }, rolesOf))),
    );
    const message = `a more general rule of ${name} lets other signers bypass this rule; ${advice}`;
    return isBypassed ? [{ code: 'rule_bypassed', path, message }] : [];
  };

  // "Above R$ 1 million, with the board's approval" can only be meant to bind the other rules.
  const ofNeeds = (one: Stated): Warning[] => {
    const isPlain =
      minOf(one.rule) > 0 ||
      rivalsOf(one).every(
        (other) =>
          needsOf(one.rule).every((fact) => needsOf(other.rule).includes(fact)) ||
          (isNarrower(one, other) && isCoveredBy(one.rule, [other])),
      );
    const binds = restrictionsOf(one).some(
      (other) => isConditionId(other.id) && rivalsOf(one).some(({ rule }) => overlaps(other, rule)),
    );
    if (isPlain || !binds) return [];

    const facts = needsOf(one.rule).join('", "');
    const message = `another rule of ${name} admits the same signers without "${facts}", so every act that both rules cover needs it; add "prevails: false" if only this rule does, or "prevails: true" if it replaces the other`;
    return [{ code: 'needs_binds', path: one.path, message }];
  };

  const ofWords = ({ written, rule, path }: Stated): Warning[] => {
    const isBeside = current.some(
      (other) => other.rule.alternatives && other.rule.for === rule.for && overlaps(rule, other.rule),
    );
    if (written.forbid || written.addsSigners !== undefined || !isBeside) return [];

    const message = `this clause sends orders of ${name} to review although other rules permit them; set "addsSigners: true" if it restricts nothing, or else "addsSigners: false"`;
    return [{ code: 'clause_binds', path, message }];
  };

  return current.flatMap((one) => {
    if (one.written.review) return ofWords(one);
    if (!one.rule.alternatives || one.written.prevails !== undefined) return [];

    // One answer settles both warnings.
    const aboutNeeds = ofNeeds(one);
    return aboutNeeds.length > 0 ? aboutNeeds : ofSigners(one);
  });
};
