import type { Alternative, InexactField, Requirement, Source } from '../contract.ts';
import type { ExplainedReservation } from './upheld.ts';
import { formatsOf, type RuleName } from './wording.ts';
import type { Wording } from './wording-pt-br.ts';

const listFormat = new Intl.ListFormat('en-GB', { type: 'conjunction' });
const list = (items: readonly string[]): string => listFormat.format(items);

const { money, instant, day, lastDay } = formatsOf('en-GB', 'BRL');

const sources: Record<Source, string> = { rules: 'rules', groups: 'groups' };

const rules = (names: readonly RuleName[]): string =>
  list(names.map((rule) => `rule ${rule.id} (version ${rule.version})`));

const period = (from: string | null, to: string | null): string => {
  if (from === null) return to === null ? 'at any time' : `before ${instant(to)}`;
  return to === null ? `from ${instant(from)}` : `from ${instant(from)} and before ${instant(to)}`;
};

const periods = {
  day: 'per day',
  week: 'per week',
  month: 'per month',
  quarter: 'per quarter',
  half_year: 'per half year',
  year: 'per year',
};

const amount = ({ min, by }: Requirement): string => {
  if (by === 'weight') {
    if (min === 'all') return 'all of the capital';
    return min === 'majority' ? 'more than half of the capital' : `${min} shares`;
  }
  if (min === 'all') return 'every person';
  if (min === 'majority') return 'a majority (more than half)';
  return min === 1 ? '1 person' : `${min} people`;
};

const onlyFor = (keys: readonly string[], one: string, more: string): string =>
  keys.length === 0 ? '' : `; only for ${keys.length > 1 ? more : one} ${list(keys)}`;

const restriction = ({ powers = [], channels = [], products = [] }: ExplainedReservation): string =>
  onlyFor(powers, 'the power', 'the powers') +
  onlyFor(channels, 'the channel', 'the channels') +
  onlyFor(products, 'the product', 'the products');

const requires: Wording['requires'] = (alternative: Alternative, names) => {
  const { requires: demanded = [], mandatory = [], needs = [], notTogether = [] } = alternative;
  const parts = demanded.map((one) => `${amount(one)} of group ${names.group(one.group)}`);
  const counting =
    demanded.length < 2
      ? ''
      : alternative.counting === 'cumulative'
        ? ' (one person may count for more than one requirement)'
        : ' (different people for each requirement)';
  const sentences = [
    ...(parts.length > 0 ? [`Requires ${list(parts)}${counting}.`] : []),
    ...(mandatory.length > 0 ? [`Mandatory signature of ${list(mandatory.map(names.person))}.`] : []),
    ...(needs.length > 0 ? [`Requires on record: ${list(needs.map(names.fact))}.`] : []),
    ...notTogether.map(
      ([one, other]) => `${names.person(one)} and ${names.person(other)} may not sign together.`,
    ),
    ...(alternative.excludesRequester ? ['The requester may not sign.'] : []),
  ];
  return sentences.join(' ');
};

const inexactNames: Record<InexactField, string> = {
  coalitions: 'the list of combinations',
  indispensable: 'the indispensable people',
  toleratedAbsences: 'the tolerated absences',
  signed: 'the missing signatures',
  nearest: 'the shortest remedies',
};

export const english: Wording = {
  headline: {
    quorum: 'QUORUM: any of the combinations of people shown below may sign this act.',
    no_quorum: 'NO QUORUM: this act may not be signed under the given facts.',
    undetermined: 'UNDECIDED: the quorum could not be determined. This is not a refusal.',
  },
  act: ({ power, amount: value, channel, product }) =>
    `Act: power ${power}; ${value === null ? 'no amount' : `amount ${value}`}; channel ${channel}${product === null ? '' : `; product ${product}`}.`,
  at: (at) => `Situation at ${at} (São Paulo time).`,
  requester: (name) => `Requested by ${name}.`,
  channelAccess: {
    required: 'The act requires active access to the channel and to the account.',
    ignored: 'The act does not require channel access, so operator data was ignored.',
  },

  why: 'Why',
  plainReason: {
    no_rule: 'No permitting rule covers this act (power, amount, channel, product and date considered).',
    not_enough_people: 'The eligible people do not satisfy any alternative.',
    too_complex:
      'Computation limit reached: the case is too large to determine the quorum. This is not a refusal.',
  },
  uncertainPeople: {
    unread: 'Uncertain: the quorum depends on people with a reservation that was not interpreted.',
    unanswered: 'Technical failure: the quorum depends on people for whom the registry returned no data.',
    both: 'Uncertain, and technical failure: the quorum depends on people with a reservation that was not interpreted, or for whom the registry returned no data.',
  },
  factsMissing: (facts) =>
    `Not on record yet${facts.length > 0 ? `: ${list(facts)}` : ': a document that the rule depends on'}. The quorum cannot be determined without it.`,
  lapsed: ({ person, group, end }) =>
    `The term of ${person} in group ${group} ended on ${end}; the minutes or the power of attorney that renew it are not on record.`,
  forbidden: (names) => `Prohibition: the act is forbidden by ${rules(names)}.`,
  unreadRestriction: (names) => `Uncertain: a free-text restriction may forbid the act: ${rules(names)}.`,
  unreadRule: (names) => `Uncertain: a free-text rule may permit the act: ${rules(names)}.`,
  sourceUnavailable: (names) =>
    `Technical failure: the source of ${list(names.map((name) => sources[name]))} did not respond. The powers cannot be determined until it does.`,

  eligible: 'Who may sign',
  blocked: 'Who may not sign, and why',
  uncertain: 'Status not confirmed',
  nobody: 'Nobody.',
  inVain: 'No personal impediment, but the act is forbidden for everyone',
  outside: 'No impediment, but not asked to sign',
  memberships: 'Terms and powers of attorney that are not fully valid',
  membershipReason: {
    ended: (end) => `ended on ${end}; the minutes or the power of attorney that renew it are not on record`,
    not_begun: () => 'has not begun',
    extended: (end) =>
      `ended on ${end} and continues until the successors take office; the minutes of the election are not on record`,
    unconfirmed: (end) => `ended on ${end} and may have been renewed; confirmation is required`,
    source: () => 'the source power of attorney is not fully valid',
    not_granted: () => 'the power of attorney does not cover this act or amount',
  },
  deceased: "The person's record states their death",
  revoked: (when) => `powers revoked on ${when}`,
  place: (group, isRole) => `${isRole ? 'as' : 'in group'} ${group}`,
  grantAgain: (name, place) => `record new minutes or a new power of attorney for ${name} ${place}`,
  onLeave: (lastDay) => `on leave until ${lastDay}`,
  awaitQuorum: (day) => `wait until ${day}, when the record gives a quorum`,
  awaitReturn: (name, day) => `wait for ${name} to return on ${day}`,
  inGroup: (person, group) => `${person}, group ${group}`,
  reservation: (reservation) => {
    const scope = restriction(reservation);
    switch (reservation.kind) {
      case 'value_limit':
        return `amount limit (up to ${money(reservation.maxCents)}${scope})`;
      case 'period_limit':
        return `amount limit ${periods[reservation.period]} (up to ${money(reservation.maxCents)}, ${reservation.usedCents === null ? 'usage unknown' : `${money(reservation.usedCents)} already used`}${scope})`;
      case 'validity':
        return `validity period (signs only ${period(reservation.from ?? null, reservation.to ?? null)}${scope})`;
      case 'suspended':
        return `suspension${scope === '' ? '' : ` (${scope.slice(2)})`}`;
      case 'upheld':
        return `reservation (${reservation.text === undefined ? 'no text' : `“${reservation.text}”`}${scope})`;
      case 'other':
        return `free-text reservation (${reservation.text === undefined ? 'no text' : `“${reservation.text}”`}${scope})`;
    }
  },
  reservationReason: {
    value_limit: (value) => `the amount of this act is ${value}`,
    period_limit: (value) => `the amount of this act is ${value}`,
    validity: () => 'may not sign outside that period',
    suspended: () => 'the power to sign is suspended',
    upheld: () => 'a review found that it applies to this act',
    other: () => 'requires manual review',
  },
  operatorReason: {
    company_no_quorum: 'its representatives do not satisfy any alternative of its rules',
    company_undetermined: 'its signers could not be determined',
    operator_inactive: 'is not an active operator of the channel',
    no_account_access: 'has no access to the account in the channel',
    operator_unknown:
      'technical failure: the registry did not report whether the operator is active and has access to the account',
  },

  coalitions: ({ listed, total, exact }) => {
    const count = exact ? String(total) : `at least ${total}`;
    return `Sufficient combinations (${count}${listed < total ? `; the first ${listed}` : ''})`;
  },
  conditionalCoalitions: (facts) =>
    `Combinations that suffice only once ${facts.length > 0 ? `this is on record: ${list(facts)}` : 'the pending item above is resolved'}`,
  signedInVain: 'They count only once the pending item above is resolved.',
  noAlternative: 'No interpreted rule applies to the act, so no combination can be listed.',
  noCoalition: 'Under the given facts, no combination of eligible people is sufficient.',
  unprovenNoCoalition: 'No combination was found within the computation limit; one may exist.',
  moreCoalitions: (count) => `… and ${count} more.`,
  indispensable: (names) => `Required in every combination: ${list(names)}.`,
  noneIndispensable: 'Nobody is indispensable.',
  absences: (count) =>
    `Absences tolerated among the eligible people, in the worst case: ${count === 0 ? 'none' : `up to ${count}`}.`,

  signed: (names) => (names.length > 0 ? `Signed: ${list(names)}.` : 'Nobody has signed yet.'),
  signedWithoutEffect: (names) => `Not counted, because they are not eligible: ${list(names)}.`,
  signedEnough: 'The signatures collected complete a combination.',
  signedShort: 'The signatures collected do not complete any combination yet.',
  completions: 'Any one of these sets would complete a combination:',

  rules: 'Rules that apply',
  alternative: (rule, alternative, satisfied) =>
    `Rule ${rule.id} (version ${rule.version}), alternative ${alternative}: ${satisfied ? 'satisfied' : 'not satisfied'}.`,
  requires,
  missing: (group, have, need) => `Group ${group}: ${need} required, ${have} eligible.`,
  cause: {
    fact_missing: 'A document that the alternative depends on is not on record.',
    fact_refused: 'The documents on record rule out this alternative.',
    mandatory_unavailable: 'A person whose signature is mandatory may not sign.',
    not_together: 'It would be satisfied only with people who may not sign together.',
    overlap: 'Each count is met on its own, but there are not enough different people to fill them all.',
    empty_group: 'A required group has no members on this date.',
    above_group_size: 'It requires more people than the group has.',
    restricted: 'Its signers do not meet a restriction of the company or of their power of attorney.',
  },

  nearest: 'Shortest ways to reach a quorum',
  nearestInVain: 'These steps are not sufficient unless the impediment above is also resolved.',
  noNearest: "No change to the given people's status would complete a combination.",
  repair: (repair, name, reservation) => {
    switch (repair.action) {
      case 'lift_reservation':
        return `lift the ${reservation} for ${name}`;
      case 'renew_membership':
        return `put on record the minutes or the power of attorney that renew the term of ${name} ${repair.group}`;
      case 'confirm_membership':
        return `confirm that the term of ${name} ${repair.group} was renewed`;
      case 'confirm_operator':
        return `confirm in the registry that ${name} is an active operator with access to the account`;
      case 'activate_operator':
        return `activate ${name} as an operator of the channel`;
      case 'grant_account_access':
        return `give ${name} access to the account in the channel`;
    }
  },
  renewOffice: (name, place) =>
    `put on record the election or appointment that renews the term of ${name} ${place}`,
  recordFact: (fact) => `put on record: ${fact}`,
  repaired: (names) => `Then these can sign: ${list(names)}.`,

  stableUntil: (until) =>
    until === null
      ? 'The case has no later start or end date, so the decision stays the same unless the facts change.'
      : `Unless the facts change, the decision is valid until ${until} (São Paulo time).`,
  inexact: (fields) =>
    `Computation limit reached; possibly incomplete: ${list(fields.map((field) => inexactNames[field]))}.`,
  record: (inputHash, engineVersion) =>
    `Record: input ${inputHash}; decision engine, version ${engineVersion}.`,

  money,
  instant,
  day,
  lastDay,
  openAmount: 'not stated yet',
  list,
};
