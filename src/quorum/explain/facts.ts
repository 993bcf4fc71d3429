import type { QuorumInput, QuorumOutput, Reservation } from '../contract.ts';
import { compareTexts, isInside, ruleApplies } from '../engine/rule-scope.ts';
import { type ExplainedReservation, upheldIn } from './upheld.ts';
import type { Wording } from './wording-pt-br.ts';

export type Section = { title?: string; lines: string[] };

/** The data and wording from which an explanation is built. */
export type Facts = {
  input: QuorumInput;
  output: QuorumOutput;
  /**
   * The decision under contract version 2: `output` itself or, for a version 1 case, the decision of that
   * case converted to version 2.
   */
  full: Omit<QuorumOutput, 'inputHash'>;
  words: Wording;
  person: (id: string) => string;
  group: (id: string) => string;
  fact: (id: string) => string;
};

/**
 * Replaces line breaks and control characters, with which an id or a text could forge lines of the
 * explanation.
 */
export const printable = (text: string): string => text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ').trim();

const printableReservation = (reservation: Reservation): Reservation => ({
  ...reservation,
  ...(reservation.powers && { powers: reservation.powers.map(printable) }),
  ...(reservation.channels && { channels: reservation.channels.map(printable) }),
  ...(reservation.products && { products: reservation.products.map(printable) }),
  ...(reservation.kind === 'other' && reservation.text !== undefined
    ? { text: printable(reservation.text) }
    : {}),
});

export const bullet = (text: string): string => `- ${text}`;
export const nested = (text: string): string => `  - ${text}`;

/** Capitalises the first letter, so that a phrase can stand as a sentence. */
export const sentence = (text: string): string => text.charAt(0).toLocaleUpperCase() + text.slice(1);

export const amountText = ({ input, words }: Facts): string | null => {
  if (input.act.openAmount) return words.openAmount;
  return input.act.amountCents === null ? null : words.money(input.act.amountCents);
};

/** Whether `context.deceased` lists a person. The engine itself does not distinguish a death from a suspension. */
export const isDeceased = ({ input }: Pick<Facts, 'input'>, person: string): boolean =>
  Array.isArray(input.context?.deceased) && input.context.deceased.includes(person);

/** Returns a person's current membership in a group, or else the one that ended last. */
export const membershipOf = ({ input }: Facts, group: string, person: string) => {
  const own = (input.groups.find(({ id }) => id === group)?.members ?? []).filter(
    (member) => member.person === person,
  );
  const ended = own
    .filter(({ to }) => to != null && compareTexts(to, input.at) <= 0)
    .sort((a, b) => compareTexts(b.to ?? '', a.to ?? ''));
  return own.find((member) => isInside(member, input.at)) ?? ended[0];
};

/**
 * Returns the text saying that a person's powers were revoked, if the date `end` has passed and
 * `context.revocations` lists it for that person.
 */
export const revocationText = (
  { input, words }: Facts,
  person: string,
  end: string | null | undefined,
): string | undefined => {
  const { revocations } = input.context ?? {};
  const own: unknown =
    typeof revocations === 'object' && revocations !== null && Reflect.get(revocations, person);
  const isRevoked =
    end != null && Array.isArray(own) && own.includes(end) && compareTexts(end, input.at) <= 0;
  return isRevoked ? words.revoked(words.instant(end)) : undefined;
};

/**
 * Returns the text saying that a person's powers were revoked, if their membership in this group ended by a
 * revocation.
 */
export const revokedText = (facts: Facts, group: string, person: string): string | undefined => {
  const member = membershipOf(facts, group, person);
  return revocationText(facts, person, (member?.extension ?? member)?.to);
};

/** Returns the formatted last day of a person's ended membership in a group. */
export const endOf = (facts: Facts, group: string, person: string): string =>
  facts.words.lastDay(membershipOf(facts, group, person)?.to ?? '');

/**
 * Returns the start of a person's next membership in a group, if any. Such a person is only on leave, and
 * needs no renewal.
 */
export const returnOf = ({ input }: Facts, group: string, person: string): string | undefined =>
  (input.groups.find(({ id }) => id === group)?.members ?? [])
    .flatMap(({ person: member, from }) =>
      member === person && from != null && compareTexts(input.at, from) < 0 ? [from] : [],
    )
    .sort(compareTexts)[0];

const openFacts = ({ input }: Facts, ids: readonly string[]): string[] =>
  [...new Set(ids)].filter((id) => input.facts?.some((fact) => fact.id === id && fact.holds === null));

/** Facts that are not on record and would lift a prohibition of the party. */
export const liftingFacts = (facts: Facts): string[] =>
  openFacts(
    facts,
    facts.input.rules.flatMap((rule) =>
      rule.for === undefined && ruleApplies(rule, facts.input) ? (rule.unless ?? []) : [],
    ),
  );

/**
 * Returns the facts that have no document on record and that, once documented, would let some combination of
 * people sign or lift a prohibition.
 */
export const missingFacts = (facts: Facts): string[] =>
  openFacts(facts, [...facts.full.nearest.flatMap((way) => way.facts ?? []), ...liftingFacts(facts)]);

/** Returns the missing facts by way to a quorum: one of these lists is needed, not all of them. */
export const missingFactsByWay = (facts: Facts): string[][] => {
  const lifting = liftingFacts(facts);
  const ways = facts.full.nearest
    .map((way) => openFacts(facts, [...(way.facts ?? []), ...lifting]))
    .filter((ids) => ids.length > 0);
  const distinct = new Map(ways.map((ids) => [JSON.stringify(ids.toSorted()), ids]));
  return distinct.size > 0 ? [...distinct.values()] : [lifting];
};

/**
 * Whether a forbidding rule or an unavailable data source prevents a quorum, whoever signs (steps 1 and 2 of
 * the verdict in `docs/reference/quorum-contract.md`).
 */
export const isImpeded = (facts: Facts): boolean =>
  facts.output.reasons.some(
    (reason) =>
      ['forbidden', 'source_unavailable', 'unread_restriction'].includes(reason) ||
      (reason === 'facts_missing' && liftingFacts(facts).length > 0),
  );

/**
 * Returns the restriction (reservation), on a person or on one membership, that a reason or repair refers to
 * by index.
 */
export const reservationOf = (
  facts: Facts,
  owner: { person: string; group?: string },
  index: number,
): ExplainedReservation => {
  const holder =
    owner.group === undefined
      ? facts.input.people.find(({ id }) => id === owner.person)
      : membershipOf(facts, owner.group, owner.person);
  const reservation = holder?.reservations?.[index];
  if (!reservation) throw new Error(`the decision names reservation ${index}, which the input lacks`);

  const shown = printableReservation(reservation);
  const upheld = upheldIn(facts.input).find(
    (one) => one.person === owner.person && one.group === owner.group && one.reservation === index,
  );
  return upheld && shown.kind === 'suspended'
    ? { ...shown, kind: 'upheld', text: upheld.text && printable(upheld.text) }
    : shown;
};
