import { plainCount } from '../../shared/wording/counted.ts';
import type { Validity } from '../contract.ts';
import { compareTexts } from '../engine/rule-scope.ts';
import type { Decision } from '../engine/verdict.ts';
import { english } from '../explain/wording-en.ts';
import { daysAfter } from '../scalars/instant.ts';
import {
  type Act,
  type ActClass,
  actOf,
  describeRange,
  describeScope,
  distinctClasses,
  narrowedTo,
  newProbe,
  notFullyChecked,
  type Probe,
  powersOf,
} from './acts.ts';
import type { Finding, LintSubject } from './finding.ts';

type Side = 'from' | 'to';

/** A membership, rule or signer restriction (reservation) that has a start or end date. */
type Dated = {
  kind: 'rules' | 'groups' | 'people';
  /** Id of the dated rule, of the membership's group, or of the restricted person. */
  id: string;
  /** Description for messages, such as "the membership of p1 in group A". */
  what: string;
  code: 'membership_ends' | 'rule_ends' | 'reservation_ends';
  /** Returns the linted input as if this membership, rule or restriction did not start, or did not end. */
  without: (side: Side) => LintSubject;
};

type Edge = Dated & { side: Side; instant: string; pointer: string };

type Loss = { actClass: ActClass; after: Decision };

/** Maximum number of classes of acts (acts that the rules treat identically) to check against each expiry. */
const maxClasses = 20_000;

/**
 * A class of acts that the rules treat identically, with the rules, groups and people that its quorum
 * decision depends on, and the latest such decision.
 */
type Watched = {
  actClass: ActClass;
  act: Act;
  rules: ReadonlySet<string>;
  groups: ReadonlySet<string>;
  people: ReadonlySet<string>;
  last: Decision | undefined;
};

const watch = (subject: LintSubject, actClass: ActClass): Watched => {
  const act = actOf(actClass);
  const { rules, groups, people } = narrowedTo(subject, act);
  const idsOf = (list: readonly { id: string }[]): Set<string> => new Set(list.map(({ id }) => id));
  return {
    actClass,
    act,
    rules: idsOf(rules),
    groups: idsOf(groups),
    people: idsOf(people),
    last: undefined,
  };
};

/**
 * Finds the memberships, rules and restrictions that end within `days`, and their effects, by deciding each
 * act just before and at each date. Start dates are checked too, but reported only if they cause a loss of
 * quorum (a new prohibition, a larger majority).
 */
export const endingFindings = (subject: LintSubject, days: number): Finding[] => {
  const moments = momentsOf(subject, days);
  if (moments.length === 0) return [];
  const probe = newProbe();
  const { classes, isWhole } = distinctClasses(subject, powersOf(subject), maxClasses);
  const watched = classes.map((actClass) => watch(subject, actClass));
  const findings = moments.flatMap((edges) => momentFindings(subject, edges, watched, probe));
  if (probe.isSpent() || !isWhole)
    findings.push(notFullyChecked('not every expiry was checked against every act'));
  return findings;
};

const momentFindings = (
  subject: LintSubject,
  edges: readonly Edge[],
  watched: readonly Watched[],
  probe: Probe,
): Finding[] => {
  const blamed = new Map<Edge, Loss[]>(edges.map((edge) => [edge, []]));
  for (const one of watched) {
    const near = edges.filter(({ kind, id }) => one[kind].has(id));
    const [first] = near;
    if (!first) continue;
    // The previous decision can be reused, since nothing that affects this act changed in between.
    const before = one.last ?? probe.decide(subject, one.act);
    const after = probe.decide({ ...subject, at: first.instant }, one.act);
    one.last = after;
    if (before?.verdict !== 'quorum' || !after || after.verdict === 'quorum') continue;
    for (const edge of causesOf(one, near, probe)) blamed.get(edge)?.push({ actClass: one.actClass, after });
  }
  return [...blamed].flatMap(([edge, lost]): Finding[] => {
    if (lost.length > 0) return [quorumEnds(edge, lost)];
    // If the work budget ran out, the end date was not checked against every act and cannot be reported as
    // harmless.
    return edge.side === 'from' || probe.isSpent() ? [] : [endsQuietly(edge)];
  });
};

/** Returns the start and end dates within the next `days` days, grouped by instant. */
const momentsOf = (subject: LintSubject, days: number): Edge[][] => {
  const horizon = daysAfter(subject.at, days);
  const edges = edgesOf(subject)
    .filter(({ instant }) => compareTexts(instant, subject.at) > 0 && compareTexts(instant, horizon) <= 0)
    .sort((a, b) => compareTexts(a.instant, b.instant));
  const moments: Edge[][] = [];
  for (const edge of edges) {
    const last = moments.at(-1);
    if (last?.[0] && compareTexts(last[0].instant, edge.instant) === 0) last.push(edge);
    else moments.push([edge]);
  }
  return moments;
};

const edgesOf = (subject: LintSubject): Edge[] => {
  const { groups, rules, people } = subject;
  return [
    ...groups.flatMap((group, g) =>
      group.members.flatMap((member, m) =>
        edgesAt(member, `/groups/${g}/members/${m}`, {
          kind: 'groups',
          id: group.id,
          what: `the membership of ${member.person} in group ${group.id}`,
          code: 'membership_ends',
          without: (side) => {
            const members = withoutDate(group.members, m, side);
            return { ...subject, groups: groups.with(g, { ...group, members }) };
          },
        }),
      ),
    ),
    ...rules.flatMap((rule, r) =>
      edgesAt(rule, `/rules/${r}`, {
        kind: 'rules',
        id: rule.id,
        what: `rule ${rule.id}`,
        code: 'rule_ends',
        without: (side) => ({ ...subject, rules: withoutDate(rules, r, side) }),
      }),
    ),
    ...people.flatMap((person, p) =>
      (person.reservations ?? []).flatMap((reservation, r, all) =>
        edgesAt(reservation.kind === 'validity' ? reservation : {}, `/people/${p}/reservations/${r}`, {
          kind: 'people',
          id: person.id,
          what: `the period in which ${person.id} may sign`,
          code: 'reservation_ends',
          without: (side) => {
            const reservations = all.with(r, { ...reservation, [side]: null });
            return { ...subject, people: people.with(p, { ...person, reservations }) };
          },
        }),
      ),
    ),
  ];
};

/**
 * Cancels the start or end date of one membership, rule or restriction in a list: an end date is removed, and
 * an entry that would start is dropped.
 */
const withoutDate = <T extends Validity>(list: readonly T[], index: number, side: Side): T[] =>
  list.flatMap((one, position) => {
    if (position !== index) return [one];
    return side === 'to' ? [{ ...one, to: null }] : [];
  });

const edgesAt = (dates: Validity, pointer: string, dated: Dated): Edge[] =>
  (['from', 'to'] as const).flatMap((side) => {
    const instant = dates[side];
    return instant == null ? [] : [{ ...dated, side, instant, pointer: `${pointer}/${side}` }];
  });

/**
 * Finds which of several simultaneous starts and ends cause an act to lose its quorum: those whose
 * cancellation alone would keep the quorum or, if there is no such one, all of them.
 */
const causesOf = ({ act }: Watched, edges: readonly Edge[], probe: Probe): readonly Edge[] => {
  if (edges.length === 1) return edges;
  const causes = edges.filter(
    ({ without, side, instant }) =>
      probe.decide({ ...without(side), at: instant }, act)?.verdict === 'quorum',
  );
  return causes.length > 0 ? causes : edges;
};

const quorumEnds = ({ instant, what, side, pointer }: Edge, losses: readonly Loss[]): Finding => {
  const shown = losses.slice(0, 3).map(({ actClass, after }) => {
    const reasons = after.reasons.length > 0 ? `: ${after.reasons.join(', ')}` : '';
    return `${describeRange(actClass.range)} (${describeScope(actClass)}) get ${after.verdict}${reasons}`;
  });
  const more =
    losses.length > shown.length
      ? `; and ${plainCount(losses.length - shown.length, 'more kind')} of acts`
      : '';
  return {
    severity: 'error',
    code: 'quorum_ends',
    pointer,
    message: `quorum is lost on ${english.instant(instant)} (São Paulo time), when ${what} ${side === 'to' ? 'ends' : 'begins'}: ${shown.join('; ')}${more}`,
    remedy: 'renew it before that date, or appoint other people',
  };
};

const endsQuietly = ({ instant, what, code, pointer }: Edge): Finding => ({
  severity: 'info',
  code,
  pointer,
  message: `${what} ends on ${english.instant(instant)} (São Paulo time); no act that has quorum until then loses it`,
  remedy: 'renew it if it should continue',
});
