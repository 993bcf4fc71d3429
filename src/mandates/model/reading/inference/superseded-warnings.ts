import type { Restriction, Rule } from '../../../../quorum/contract.ts';
import { isConditionId } from '../../../../quorum/quorum.ts';
import { type Compiled, compile } from '../../compile.ts';
import type { Company } from '../../schema.ts';
import { spanOf } from '../../terms.ts';
import type { Warning } from '../../warning.ts';
import { admits, isCoveredBy, isNarrower, minOf, needsOf, overlaps, type Stated } from '../wording.ts';

/** Three warnings about overlapping `signers` rules, kept as in release 0.6.0 because API clients match their codes. */

/** A rule (`own`), and the other rules that apply to some of the same orders (`rivals`). */
type Overlap = { name: string; compiled: Compiled; own: Stated; rivals: Stated[] };

const restrictionsOf = (
  { restrictions, rules, origins }: Compiled,
  { path }: Stated,
): (Rule | Restriction)[] =>
  [...restrictions, ...rules.filter(({ effect }) => effect === 'forbid')].filter(
    ({ id }) => origins.rules.get(id) === path,
  );

/** Whether signing under a rule satisfies every `special_clause` restriction compiled from the rule `clause`. */
const meets = (compiled: Compiled, { made }: Stated, clause: Stated): boolean =>
  restrictionsOf(compiled, clause)
    .filter((one) => 'kind' in one)
    .every(
      ({ kind, metBy }) =>
        kind !== 'special_clause' || metBy?.some(({ rule }) => made.some(({ id }) => id === rule)),
    );

const advice =
  'add "prevails: true" if only these signers may sign, or "prevails: false" if they are one more option';

const aboutSigners = ({ name, compiled, own, rivals }: Overlap): Warning | undefined => {
  const { rule, path } = own;
  const { rolesOf } = compiled;
  const equals = rivals.filter((other) => meets(compiled, other, own) && meets(compiled, own, other));
  const isStricterThan = (other: Stated): boolean => !admits(rule, other.rule, rolesOf);

  const admitting = equals
    .filter(
      (other) => admits(other.rule, rule, rolesOf) && (needsOf(rule).length === 0 || isStricterThan(other)),
    )
    .filter((other) => needsOf(other.rule).every((fact) => needsOf(rule).includes(fact)));
  if (isCoveredBy(rule, admitting)) {
    const message = `the signers of this rule have no effect, because another rule of ${name} already admits them; ${advice}`;
    return { code: 'rule_without_effect', path, message };
  }

  const isBypassed = equals
    .filter((other) => isNarrower(own, other) && isStricterThan(other))
    .some(
      (other) =>
        minOf(rule) > minOf(other.rule) ||
        rule.alternatives?.some((one) => admits(other.rule, { ...rule, alternatives: [one] }, rolesOf)),
    );
  const message = `a more general rule of ${name} lets other signers bypass this rule; ${advice}`;
  return isBypassed ? { code: 'rule_bypassed', path, message } : undefined;
};

const aboutNeeds = ({ name, compiled, own, rivals }: Overlap): Warning | undefined => {
  const facts = needsOf(own.rule);
  // Whether the approval is clearly meant to apply to the other rules too, as in "above R$ 1 million, with the board's
  // approval".
  const isPlain =
    minOf(own.rule) > 0 ||
    rivals.every(
      (other) =>
        facts.every((fact) => needsOf(other.rule).includes(fact)) ||
        (isNarrower(own, other) && isCoveredBy(own.rule, [other])),
    );
  const binds = restrictionsOf(compiled, own).some(
    (one) => isConditionId(one.id) && rivals.some(({ rule }) => overlaps(one, rule)),
  );
  if (isPlain || !binds) return undefined;

  const message = `another rule of ${name} admits the same signers without "${facts.join('", "')}", so every act that both rules cover needs it; add "prevails: false" if only this rule does, or "prevails: true" if it replaces the other`;
  return { code: 'needs_binds', path: own.path, message };
};

/** Yields one rule's warnings at a time. Comparing every pair of rules can be slow, so this lets the caller pause. */
export function* supersededWarnings(company: Company, now: Date): Generator<Warning[]> {
  const compiled = compile(company);
  const current = compiled.stated.filter(({ rule }) => rule.alternatives && spanOf(rule).end > now.getTime());

  for (const own of current.filter(({ written }) => written.prevails === undefined)) {
    const rivals = current.filter(
      ({ written, rule }) =>
        written !== own.written &&
        rule.for === own.rule.for &&
        rule.under === own.rule.under &&
        overlaps(own.rule, rule),
    );
    const overlap = { name: company.name, compiled, own, rivals };
    const warning = aboutNeeds(overlap) ?? aboutSigners(overlap);
    yield warning ? [warning] : [];
  }
}
