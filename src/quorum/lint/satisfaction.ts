import type { Alternative, Person, Rule, Validity } from '../contract.ts';
import { compareTexts, isAbout } from '../engine/rule-scope.ts';
import { type Act, actOf, distinctClasses, newProbe, notFullyChecked, type Probe } from './acts.ts';
import type { Finding, LintSubject } from './finding.ts';
import { firstValid } from './structure.ts';

type Place = { rule: Rule; index: number; at: string };

/**
 * Returns the party's fully interpreted permitting rules that have not ended, each with the first instant at
 * which it is valid.
 */
const livePlaces = ({ rules, at }: LintSubject): Place[] =>
  rules.flatMap((rule, index) => {
    // A representing company's rules are checked only through the rules that name the company.
    const isRead = rule.effect !== 'forbid' && rule.coverage !== 'unknown' && rule.for === undefined;
    const valid = isRead ? firstValid(rule, at) : undefined;
    return valid === undefined ? [] : [{ rule, index, at: valid }];
  });

const onlyIds = (people: readonly Person[]): Person[] => people.map(({ id, company }) => ({ id, company }));

const sampleAct = ({ power, channels, products, band }: Rule): Act => ({
  power,
  channel: channels?.[0] ?? 'other',
  amountCents: band === undefined ? null : (band.minCents ?? 0),
  ...(products?.[0] === undefined ? {} : { product: products[0] }),
});

/**
 * Builds a copy of the linted input with only one of the party's alternatives, at an instant at which that
 * alternative's rule is valid.
 */
const alone = (
  subject: LintSubject,
  { rule, at }: Place,
  alternative: Alternative,
  people: Person[],
): LintSubject => ({
  ...subject,
  at,
  people,
  rules: [
    { ...rule, alternatives: [alternative] },
    ...subject.rules.filter((other) => other.for !== undefined),
  ],
});

/**
 * Finds rules that nobody can satisfy: either even if everyone were eligible, or because the signers' current
 * restrictions block every amount that the rule covers.
 */
export const satisfactionFindings = (subject: LintSubject): Finding[] => {
  const probe = newProbe();
  const findings = livePlaces(subject).flatMap((place) => placeFindings(subject, place, probe));
  return probe.isSpent()
    ? [...findings, notFullyChecked('not every rule was checked for satisfiability')]
    : findings;
};

const placeFindings = (subject: LintSubject, place: Place, probe: Probe): Finding[] => {
  const { rule, index } = place;
  const alternatives = rule.alternatives ?? [];
  const impossible = alternatives.map((alternative) => causesOf(subject, place, alternative, probe));
  if (impossible.every((causes) => causes !== undefined)) return [unsatisfiableRule(place, impossible)];
  const findings = alternatives.flatMap((alternative, a): Finding[] => {
    const causes = impossible[a];
    return causes === undefined ? [] : [unsatisfiableAlternative(place, alternative, a, causes)];
  });
  return isWithinReach(subject, place, probe) ? findings : [...findings, nobodyEligible(rule, index)];
};

/** Returns why an alternative fails even with everyone eligible, or undefined if it does not fail. */
const causesOf = (
  subject: LintSubject,
  place: Place,
  alternative: Alternative,
  probe: Probe,
): string | undefined => {
  const free = alone(subject, place, alternative, onlyIds(subject.people));
  const output = probe.decide(free, sampleAct(place.rule));
  if (output?.verdict !== 'no_quorum') return undefined;
  const [result] = output.alternatives;
  const short = (result?.missing ?? []).map(
    ({ group, have, need }) => `group ${group} has ${have} of ${need}`,
  );
  return [...short, ...(result?.causes ?? [])].join(', ');
};

const unsatisfiableRule = ({ rule, index }: Place, causes: readonly (string | undefined)[]): Finding => ({
  severity: 'error',
  code: 'unsatisfiable_rule',
  pointer: `/rules/${index}`,
  message:
    causes.length === 0
      ? `rule ${rule.id} has no alternatives: nobody can satisfy it`
      : `nobody can satisfy rule ${rule.id}, even if everyone were eligible (${causes.join('; ')})`,
  remedy: 'correct the groups or the requirements, or remove the rule',
});

const unsatisfiableAlternative = (
  { rule, index }: Place,
  { id }: Alternative,
  position: number,
  causes: string,
): Finding => ({
  severity: 'warning',
  code: 'unsatisfiable_alternative',
  pointer: `/rules/${index}/alternatives/${position}`,
  message: `nobody can satisfy alternative ${id} of rule ${rule.id}, even if everyone were eligible (${causes})`,
  remedy: 'correct the groups or the requirements, or remove the alternative',
});

const nobodyEligible = (rule: Rule, index: number): Finding => ({
  severity: 'warning',
  code: 'nobody_eligible',
  pointer: `/rules/${index}`,
  message: `with the current reservations, nobody can satisfy rule ${rule.id} for any amount that it covers`,
  remedy:
    'lift or narrow the reservations (`lastro quorum explain` shows the shortest remedy), or add people',
});

/**
 * Whether some act that the rule covers could be signed now. Also true if there are too many acts to examine.
 */
const isWithinReach = (subject: LintSubject, { rule, at }: Place, probe: Probe): boolean => {
  const isolated = { ...subject, at, rules: [rule, ...subject.rules.filter((one) => one.for !== undefined)] };
  const { classes, isWhole } = distinctClasses(isolated, [rule.power], maxClasses);
  return (
    !isWhole ||
    classes
      .map(actOf)
      .some((act) => isAbout(rule, act) && probe.decide(isolated, act)?.verdict !== 'no_quorum')
  );
};

const maxClasses = 2_000;

type Candidate = { place: Place; alternative: Alternative; position: number };

/**
 * Finds redundant alternatives, given the current group members. One is redundant if, wherever it applies,
 * every set of people that satisfies it contains a set that satisfies another.
 */
export const redundancyFindings = (subject: LintSubject): Finding[] => {
  const candidates = livePlaces(subject).flatMap((place) =>
    (place.rule.alternatives ?? []).map((alternative, position) => ({ place, alternative, position })),
  );
  const probe = newProbe();
  const findings = candidates.flatMap((one, order): Finding[] => {
    const coalitions = allCoalitions(subject, one, probe);
    if (coalitions === undefined) return [];
    const cover = candidates.find(
      (other, otherOrder) =>
        other !== one &&
        covers(other, one) &&
        suffices(subject, other, coalitions, probe) &&
        // Of two equivalent alternatives, only the later one is reported.
        (otherOrder < order || !isCoveredBy(subject, other, one, probe)),
    );
    return cover ? [redundant(one, cover)] : [];
  });
  return probe.isSpent()
    ? [...findings, notFullyChecked('not every alternative was compared with every other')]
    : findings;
};

const allCoalitions = (
  subject: LintSubject,
  { place, alternative }: Candidate,
  probe: Probe,
): string[][] | undefined => {
  const free = alone(subject, place, alternative, onlyIds(subject.people));
  const coalitions = probe.decide(free, sampleAct(place.rule), 1_000)?.coalitions;
  if (coalitions === undefined || coalitions.total === 0 || !coalitions.totalExact) return undefined;
  return coalitions.total === coalitions.minimal.length ? coalitions.minimal : undefined;
};

const isSubset = (some: readonly string[] = [], all: readonly string[] = []): boolean =>
  all.length === 0 || (some.length > 0 && some.every((name) => all.includes(name)));

const isDuring = (inner: Validity, outer: Validity): boolean =>
  (outer.from == null || (inner.from != null && compareTexts(outer.from, inner.from) <= 0)) &&
  (outer.to == null || (inner.to != null && compareTexts(inner.to, outer.to) <= 0));

const isBandInside = (inner: Rule['band'], outer: Rule['band']): boolean => {
  if (outer === undefined) return true;
  if (inner === undefined) return false;
  const open = Number.POSITIVE_INFINITY;
  return (
    (outer.minCents ?? 0) <= (inner.minCents ?? 0) && (inner.maxCents ?? open) <= (outer.maxCents ?? open)
  );
};

/** Whether `outer` applies to every act, instant and requester that `inner` applies to. */
const covers = (outer: Candidate, inner: Candidate): boolean => {
  const wide = outer.place.rule;
  const narrow = inner.place.rule;
  return (
    wide.power === narrow.power &&
    isSubset(narrow.channels, wide.channels) &&
    isSubset(narrow.products, wide.products) &&
    isBandInside(narrow.band, wide.band) &&
    isDuring(narrow, wide) &&
    (!outer.alternative.excludesRequester || inner.alternative.excludesRequester === true)
  );
};

/**
 * Whether each of `coalitions` satisfies the given alternative. People outside a coalition are suspended
 * rather than removed, so that they still count as group members.
 */
const suffices = (
  subject: LintSubject,
  { place, alternative }: Candidate,
  coalitions: readonly string[][],
  probe: Probe,
): boolean =>
  coalitions.every((coalition) => {
    const people = subject.people.map(
      ({ id }): Person => (coalition.includes(id) ? { id } : { id, reservations: [{ kind: 'suspended' }] }),
    );
    const only = alone(subject, place, alternative, people);
    return probe.decide(only, sampleAct(place.rule))?.verdict === 'quorum';
  });

const isCoveredBy = (subject: LintSubject, inner: Candidate, outer: Candidate, probe: Probe): boolean => {
  if (!covers(outer, inner)) return false;
  const coalitions = allCoalitions(subject, inner, probe);
  return coalitions !== undefined && suffices(subject, outer, coalitions, probe);
};

const redundant = ({ place, alternative, position }: Candidate, cover: Candidate): Finding => ({
  severity: 'warning',
  code: 'redundant_alternative',
  pointer: `/rules/${place.index}/alternatives/${position}`,
  message: `alternative ${alternative.id} of rule ${place.rule.id} is redundant: whoever satisfies it also satisfies alternative ${cover.alternative.id} of rule ${cover.place.rule.id}, given the current groups`,
  remedy: `remove it, or make /rules/${cover.place.index}/alternatives/${cover.position} stricter if that one is too lenient`,
});
