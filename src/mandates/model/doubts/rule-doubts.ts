import { isOfHeadOffice } from '../branches.ts';
import type { Compiled } from '../compile.ts';
import { chainOf, startOf } from '../instruments.ts';
import { citesPowerOfAttorney } from '../papers/attorneys.ts';
import { reachOf } from '../reading/context.ts';
import { actsImplying, impliedActsOf } from '../reading/implied-acts.ts';
import { headsOf } from '../reading/inference/approvals.ts';
import {
  isCoveredBy,
  isListWithin,
  isWithin,
  maxOf,
  minOf,
  overlaps,
  type Stated,
} from '../reading/wording.ts';
import type { Company } from '../schema.ts';
import { datesOf, hullOf, intersection, type Span, spanOf } from '../terms.ts';
import { confirmationOf } from '../warning.ts';
import { type ActsWait, type Doubt, type Examined, positionOf, refOf, wordingOf } from './doubt.ts';
import { implies, meetsToo, ofOfficers } from './implied-signers.ts';
import { sentences } from './sentences.ts';

/** Doubts about a permission that a stricter rule was probably meant to limit, and does not. */

/** A rule, and the looser ones whose signers also sign its orders. */
type Bypassed = { own: Stated; looser: Stated[] };

const permissionsOf = ({ company, compiled }: Examined): Stated[] => {
  const { stated, explicit } = compiled();
  return [...stated, ...explicit].filter(
    ({ written, rule }) =>
      rule.alternatives &&
      !written.require &&
      !isOfHeadOffice(written) &&
      !citesPowerOfAttorney(company, written),
  );
};

/** Returns a function that lists the other rules for some of a rule's orders. */
const openRivals = (clauses: readonly Stated[]): ((own: Stated) => Stated[]) => {
  const byPower = Map.groupBy(clauses, ({ rule }) => rule.power);
  const about = (power: string): readonly Stated[] =>
    power === '*' ? clauses : [...(byPower.get(power) ?? []), ...(byPower.get('*') ?? [])];

  return (own) =>
    about(own.rule.power).filter(
      ({ written, rule }) => written !== own.written && rule.for === own.rule.for && overlaps(rule, own.rule),
    );
};

const sharedSpan = ({ own, looser }: Bypassed): Span =>
  intersection(spanOf(own.rule), hullOf(looser.map(({ rule }) => spanOf(rule))));

const waitOf = (bypassed: Bypassed, stricter: ActsWait['stricter']): ActsWait => ({
  kind: 'acts',
  reach: { ...reachOf(bypassed.own.rule), ...datesOf(sharedSpan(bypassed)) },
  for: bypassed.own.rule.for,
  stricter,
});

const looserRules = (same: readonly Bypassed[]): Stated[] => [
  ...new Map(same.flatMap(({ looser }) => looser).map((clause) => [positionOf(clause), clause])).values(),
];

const paperStartOf = (company: Company, { written }: Stated): string => {
  const [paper] = chainOf(company, written.instrument);
  return (paper && startOf(paper)) ?? '';
};

const isOlder = (company: Company, one: Stated, other: Stated): boolean =>
  paperStartOf(company, one) < paperStartOf(company, other) &&
  spanOf(one.rule).start < spanOf(other.rule).start;

/** Whether a special clause in the `signers` spelling already keeps out the signers of `other`. */
const displaces = ({ restrictions }: Compiled, own: Stated, other: Stated): boolean =>
  restrictions.some(
    ({ id, metBy = [] }) =>
      id === `${own.rule.id}/especial` && !metBy.some(({ rule }) => rule === other.made[0]?.id),
  );

/** Returns the rules of amendments, each with the older rules that still admit fewer signers. */
const bypassedAmendments = (examined: Examined): Bypassed[] => {
  const { company } = examined;
  const compiled = examined.compiled();
  const permissions = permissionsOf(examined);
  const rivalsOf = openRivals(permissions);

  return permissions.flatMap((own): Bypassed[] => {
    const unconditional = ofOfficers(compiled, own).filter(({ needs }) => !needs?.length);
    if (!paperStartOf(company, own) || own.written.prevails === false) return [];

    const admitsFewer = (other: Stated): boolean =>
      (unconditional.length > 0 && headsOf(other.rule) < headsOf(own.rule)) ||
      (ofOfficers(compiled, own).length > 0 && implies(compiled, own, other));
    const looser = rivalsOf(own).filter(
      (other) =>
        isOlder(company, other, own) &&
        admitsFewer(other) &&
        !implies(compiled, other, own) &&
        !displaces(compiled, own, other),
    );
    return looser.length > 0 ? [{ own, looser }] : [];
  });
};

const amendmentDoubt = ({ company, compiled }: Examined, same: readonly Bypassed[]): Doubt => {
  const older = looserRules(same);
  const positions = older.map(positionOf).sort((one, other) => one - other);
  const day = same[0] ? paperStartOf(company, same[0].own) : '';
  const wording = [...new Set([...older, ...same.map(({ own }) => own)].map(({ written }) => written))];
  const without = same.flatMap(({ looser }) => looser).map((clause) => refOf(compiled(), clause));

  return {
    code: 'older_rule_remains',
    path: ['rules', positions[0] ?? 0],
    sentence: sentences.older_rule_remains(positions, day),
    confirmation: confirmationOf(['older_rule_remains', day], wording.map(wordingOf)),
    span: hullOf(same.map(sharedSpan)),
    waits: same.map((bypassed) => waitOf(bypassed, { without })),
  };
};

/** Whether an `allow` for all acts leaves one out because it excepts an act that this one implies. */
const exceptsImplied = ({ rule }: Stated, act: string): boolean =>
  actsImplying(impliedActsOf(), rule.exceptPowers).some((one) => one.act === act);

/** Returns each `allow` that asks for more than a wider one, or for other people above an amount. */
const bypassedAllows = (examined: Examined): Bypassed[] => {
  const { company } = examined;
  const compiled = examined.compiled();
  const allows = permissionsOf(examined).filter(({ written }) => written.allow);
  const requires = compiled.explicit.filter(({ written, rule }) => written.require && !rule.under);
  const rivalsOf = openRivals(allows);

  return allows.flatMap((own): Bypassed[] => {
    if (ofOfficers(compiled, own).length === 0) return [];

    const rivals = rivalsOf(own).filter((other) => !exceptsImplied(other, own.rule.power));
    // A rule for some of the acts, channels or products is an easier way for those.
    const wider = rivals.filter(
      ({ rule }) =>
        (rule.power === '*' || rule.power === own.rule.power) &&
        isListWithin(own.rule.channels, rule.channels) &&
        isListWithin(own.rule.products, rule.products),
    );
    const admitting = wider.filter((other) => implies(compiled, own, other));
    const addsNobody = isCoveredBy(own.rule, admitting);

    const letsOthersSign = (other: Stated): boolean =>
      ofOfficers(compiled, other).some((one) => !one.needs?.length && !meetsToo(compiled, other, one, own));
    const lacksCeiling = ({ rule }: Stated): boolean =>
      minOf(rule) < minOf(own.rule) && maxOf(rule) === Infinity;
    const isRestated = (general: Stated): boolean =>
      general.rule.power !== own.rule.power &&
      rivals.some(
        (named) =>
          named.rule.power === own.rule.power &&
          isWithin({ ...general.rule, power: own.rule.power }, named.rule) &&
          implies(compiled, general, named),
      );
    const hasFewerActs = ({ written }: Stated): boolean =>
      written.power !== '*' && [written.power].flat().length < [own.written.power].flat().length;
    const looser = wider.filter(
      (other) =>
        (lacksCeiling(other) || (addsNobody && admitting.includes(other) && !hasFewerActs(other))) &&
        letsOthersSign(other) &&
        !isRestated(other),
    );
    if (looser.length === 0) return [];

    const span = sharedSpan({ own, looser });
    const isRequired = requires.some(
      (other) =>
        other.rule.for === own.rule.for &&
        isWithin(own.rule, other.rule) &&
        spanOf(other.rule).start <= span.start &&
        spanOf(other.rule).end >= span.end &&
        implies(compiled, other, own),
    );
    const isAmendment = looser.every((other) => isOlder(company, other, own) && admitting.includes(other));
    return isRequired || isAmendment ? [] : [{ own, looser }];
  });
};

const allowDoubt = ({ compiled }: Examined, position: number, same: readonly Bypassed[]): Doubt => {
  const { written } = (same[0] as Bypassed).own;
  const looser = looserRules(same);

  return {
    code: 'stricter_allow',
    path: ['rules', position],
    sentence: sentences.stricter_allow(position, looser.map(positionOf), written.above),
    confirmation: confirmationOf(
      ['stricter_allow', wordingOf(written)],
      looser.map((other) => wordingOf(other.written)),
    ),
    span: hullOf(same.map(sharedSpan)),
    waits: same.map((bypassed) => waitOf(bypassed, { only: [refOf(compiled(), bypassed.own)] })),
  };
};

/** Returns the doubts, and the positions of the amendments' rules that they are about. */
export const ruleDoubts = (examined: Examined): { doubts: Doubt[]; amending: Set<number> } => {
  const { rules = [] } = examined.company;
  const permitting = rules.filter(({ allow, signers, template }) => allow ?? signers ?? template);
  if (permitting.length < 2) return { doubts: [], amending: new Set() };

  const amendments = permitting.some(({ instrument }) => instrument) ? bypassedAmendments(examined) : [];
  const byAmendment = Map.groupBy(amendments, ({ own }) => own.written.instrument);
  const allows = permitting.some(({ allow }) => allow) ? bypassedAllows(examined) : [];
  const byRule = Map.groupBy(allows, ({ own }) => positionOf(own));

  return {
    doubts: [
      ...[...byAmendment.values()].map((same) => amendmentDoubt(examined, same)),
      ...[...byRule].map(([position, same]) => allowDoubt(examined, position, same)),
    ],
    amending: new Set(amendments.map(({ own }) => positionOf(own))),
  };
};
