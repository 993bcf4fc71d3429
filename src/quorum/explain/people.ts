import { groupBy } from '../../shared/group-by.ts';
import type { QuorumOutput } from '../contract.ts';
import { rulesInPlay, withGroups } from '../engine/eligibility/in-play.ts';
import { compareTexts, isForAct, ruleApplies } from '../engine/rule-scope.ts';
import {
  amountText,
  bullet,
  endOf,
  type Facts,
  isDeceased,
  membershipOf,
  nested,
  printable,
  reservationOf,
  returnOf,
  revocationText,
  revokedText,
  type Section,
  sentence,
} from './facts.ts';
import { namesIn } from './named-ids.ts';
import type { PresentedPerson } from './presentation-schema.ts';
import { isOfAttorneys, type RowWording } from './row-wording.ts';

type Judged = QuorumOutput['people'][number];
type Membership = NonNullable<QuorumOutput['memberships']>[number];

/**
 * Builds the explanation's sections on who may sign, who may not, and whose memberships ended. The first
 * lists exactly the people whom the presentation shows as signers.
 */
export const peopleSections = (facts: Facts, presented: readonly PresentedPerson[]): Section[] => {
  const { words, output } = facts;
  const isForbidden = output.reasons.includes('forbidden');
  const byId = new Map(presented.map((person) => [person.id, person]));
  const sectionOf = ({ id, status }: Judged): 'eligible' | 'blocked' | 'uncertain' | 'outside' => {
    if (status !== 'eligible') return status;
    const standing = byId.get(id)?.standing ?? 'not_needed';
    if (isForbidden || standing === 'not_needed') return 'outside';
    return standing === 'signs' ? 'eligible' : standing;
  };
  const linesOf = (section: ReturnType<typeof sectionOf>): string[] =>
    output.people
      .filter((one) => sectionOf(one) === section)
      .flatMap((one) => {
        const hasNote = one.status === 'eligible' && section !== 'eligible' && !isForbidden;
        const notes = hasNote ? (byId.get(one.id)?.notes.slice(0, 1) ?? []) : [];
        return [...peopleLines(facts, [one]), ...notes.map((note) => nested(`${note}.`))];
      });
  const eligible = linesOf('eligible');
  return [
    { title: words.eligible, lines: eligible.length > 0 ? eligible : [bullet(words.nobody)] },
    { title: words.blocked, lines: linesOf('blocked') },
    { title: words.uncertain, lines: linesOf('uncertain') },
    { title: isForbidden ? words.inVain : words.outside, lines: linesOf('outside') },
    { title: words.memberships, lines: isForbidden ? [] : membershipLines(facts) },
  ].filter((section) => section.lines.length > 0);
};

const groupsAsked = ({ input }: Facts): Set<string> => new Set(namesIn(rulesInPlay(input), ['groups']));

const peopleLines = (facts: Facts, people: readonly Judged[]): string[] =>
  people.flatMap(({ id, reasons }) => [
    bullet(facts.person(id)),
    ...reasons.map((reason) =>
      nested(
        'reservation' in reason
          ? `${reservationText(facts, { person: id }, reason.reservation)}.`
          : `${facts.words.operatorReason[reason.code]}.`,
      ),
    ),
  ]);

const reservationText = (facts: Facts, owner: { person: string; group?: string }, index: number): string => {
  const reservation = reservationOf(facts, owner, index);
  const { words } = facts;
  if (reservation.kind === 'suspended' && isDeceased(facts, owner.person)) return words.deceased;

  const reason = words.reservationReason[reservation.kind](amountText(facts) ?? '');
  return `${words.reservation(reservation)}; ${reason}`;
};

/**
 * Returns the memberships that are not in force, unconfirmed or restricted, in the groups that the applicable
 * rules require.
 */
const impairedMemberships = (facts: Facts): Membership[] => {
  const groups = groupsAsked(facts);
  return (facts.full.memberships ?? []).filter(({ group }) => groups.has(group));
};

/**
 * Describes a term of office that did not simply expire: it was revoked, or it resumes on a known date (a
 * leave of absence).
 */
const absenceText = (
  facts: Facts,
  { group, person }: Pick<Membership, 'group' | 'person'>,
  code: string,
): string | undefined => {
  if (code !== 'ended') return undefined;
  const back = returnOf(facts, group, person);
  return revokedText(facts, group, person) ?? (back && facts.words.onLeave(facts.words.lastDay(back)));
};

const membershipLines = (facts: Facts): string[] =>
  impairedMemberships(facts).flatMap(({ group, person, reasons }) => [
    bullet(facts.words.inGroup(facts.person(person), facts.group(group))),
    ...reasons.map((reason) =>
      nested(
        'reservation' in reason
          ? `${reservationText(facts, { person, group }, reason.reservation)}.`
          : `${absenceText(facts, { group, person }, reason.code) ?? facts.words.membershipReason[reason.code](endOf(facts, group, person))}.`,
      ),
    ),
  ]);

/**
 * Says how a person lost their signing powers, if all their group memberships are over and the last one was
 * revoked or ended together with the rule that required their group. No applicable rule names such a person's
 * group, so the decision itself gives no reason.
 */
export const lostPowers = (facts: Facts, rows: RowWording, person: string): string[] => {
  const { input } = facts;
  const terms = input.groups.flatMap(({ id, members }) =>
    members.flatMap((one) => (one.person === person ? [{ group: id, to: (one.extension ?? one).to }] : [])),
  );
  if (terms.some(({ to }) => to == null || compareTexts(input.at, to) < 0)) return [];
  const last = terms.sort((one, other) => compareTexts(one.to ?? '', other.to ?? '')).at(-1);
  if (!last) return [];
  const revoked = revocationText(facts, person, last.to);
  if (revoked) return [sentence(revoked)];
  const groups = new Set(terms.map(({ group }) => group));
  const ended = input.rules.filter(
    (rule) => rule.to === last.to && ruleApplies({ ...rule, to: null }, input),
  );
  const endedWithRule = namesIn(withGroups(input, ended), ['groups']).some((group) => groups.has(group));
  return endedWithRule ? [rows.term.ended(facts.group(last.group), facts.words.lastDay(last.to ?? ''))] : [];
};

/**
 * A person's groups, and one sentence for each obstacle to their signing (impediment), such as a limit or an
 * expired membership.
 */
export type ExplainedPerson = { groups: string[]; impediments: string[] };

/**
 * Returns the membership under which a person signs instead of an impaired one: another in force, in a role of the same
 * name, as after the renewal of a power of attorney.
 */
const usedInstead = (facts: Facts, { group, person }: Membership, impaired: readonly Membership[]) =>
  [...groupsAsked(facts)]
    .filter((id) => facts.group(id) === facts.group(group) && !impaired.some((one) => one.group === id))
    .map((id) => membershipOf(facts, id, person))
    .find((member) => member !== undefined);

/**
 * Returns each person's groups and obstacles to signing (impediments), by person id, for display in table
 * rows.
 */
export const explainedPeople = (
  facts: Facts,
  rows: RowWording,
  signers: ReadonlySet<string> = new Set(),
): Record<string, ExplainedPerson> => {
  const { words, input } = facts;
  const reservation = (owner: { person: string; group?: string }, index: number): string => {
    const found = reservationOf(facts, owner, index);
    if (found.kind === 'suspended' && isDeceased(facts, owner.person)) return words.deceased;

    const revoked = found.kind === 'validity' && revocationText(facts, owner.person, found.to);
    const isAttorney = groups.get(owner.person)?.map(facts.group).every(isOfAttorneys) ?? false;
    return revoked ? sentence(revoked) : rows.reservation(words, found, { at: input.at, isAttorney });
  };
  const impaired = groupBy(impairedMemberships(facts), ({ person }) => person);
  const groups = new Map<string, string[]>();
  for (const { id, members } of facts.input.groups)
    for (const person of new Set(members.map((member) => member.person)))
      groups.set(person, [...(groups.get(person) ?? []), printable(id)]);

  const ofMembership = (membership: Membership): string[] => {
    const { group, person, reasons } = membership;
    const used = signers.has(person) && usedInstead(facts, membership, impaired.get(person) ?? []);
    if (used) {
      return (used.reservations ?? [])
        .filter((one) => one.kind === 'value_limit' && isForAct(one, input.act))
        .map((limit) => rows.reservation(words, limit, { at: input.at, isAttorney: true }));
    }

    return reasons.map((reason) =>
      'reservation' in reason
        ? reservation({ person, group }, reason.reservation)
        : sentence(
            absenceText(facts, { group, person }, reason.code) ??
              rows.term[reason.code](facts.group(group), endOf(facts, group, person)),
          ),
    );
  };

  return Object.fromEntries(
    facts.output.people.map(({ id, reasons }) => [
      id,
      {
        groups: groups.get(id) ?? [],
        impediments: [
          ...reasons.map((reason) =>
            sentence(
              'reservation' in reason
                ? reservation({ person: id }, reason.reservation)
                : words.operatorReason[reason.code],
            ),
          ),
          ...(impaired.get(id) ?? []).flatMap(ofMembership),
        ],
      },
    ]),
  );
};
