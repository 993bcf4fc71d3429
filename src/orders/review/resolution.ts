import type { FieldViolation } from '../../platform/http/problem.ts';
import type { Fact, Membership, QuorumInput, Reservation, Restriction, Rule } from '../../quorum/contract.ts';
import { namesIn, parseInput } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { OrderView } from '../view/schema.ts';
import { aboutFact, aboutRule, aboutTerm, hashesOfRule, hashOf } from './about.ts';
import { relativeDoubtOf } from './relatives.ts';
import type { Resolution } from './review.ts';
import { twinKey } from './twins.ts';

/**
 * A reviewer's answer with the hash of the item that the reviewer saw. Signing powers are read again before
 * the order is decided, and any item that has changed since needs a new review.
 */
export type BoundResolution = Resolution & {
  about: string;
  /** The text of the signer restriction (reservation), rule or fact that was reviewed, if it has any. */
  text?: string | undefined;
};

/** Whether a reviewer has answered the question about this restriction (reservation) on a person. */
export const isReviewed = (
  settlements: readonly BoundResolution[],
  person: string,
  reservation: Reservation,
): boolean =>
  settlements.some(
    (settlement) =>
      settlement.kind === 'reservation' &&
      settlement.person === person &&
      settlement.about === hashOf(reservation),
  );

/**
 * Whether all groups and people named in a reviewer's interpretation of a rule still exist in the engine
 * input. If not, the rule counts as unreviewed again.
 */
export const namesOnlyKnown = ({ groups, people }: QuorumInput, settlement: BoundResolution): boolean => {
  if (settlement.kind !== 'rule') return true;
  const { alternatives = [] } = settlement;
  const named = alternatives.flatMap(({ mandatory = [], notTogether = [] }) => [mandatory, ...notTogether]);
  return (
    namesIn(alternatives, ['group']).every((group) => groups.some(({ id }) => id === group)) &&
    named.flat().every((person) => people.some(({ id }) => id === person))
  );
};

/**
 * Applies a reviewer's answers about one party to that party's quorum engine input. If two answer the same
 * doubt, the first wins.
 */
export const applyResolutions = (input: QuorumInput, settlements: readonly BoundResolution[]): QuorumInput =>
  settlements.length === 0
    ? input
    : {
        ...input,
        ...(input.facts && { facts: input.facts.map((fact) => settledFact(fact, settlements)) }),
        groups: input.groups.map((group) => ({
          ...group,
          members: group.members.map((member) =>
            withSettledReservations(
              settledTerm(group.id, member, settlements),
              { person: member.person, group: group.id },
              settlements,
              input.act,
            ),
          ),
        })),
        rules: input.rules.flatMap((rule) => settledRule(rule, settlements)),
        ...(input.restrictions && { restrictions: withoutDismissed(input, settlements) }),
        people: input.people.map((person) =>
          withSettledReservations(person, { person: person.id }, settlements, input.act),
        ),
      };

/** A clause in words restricts nothing once a reviewer finds that it does not apply. */
const withoutDismissed = (
  { rules, restrictions = [] }: QuorumInput,
  settlements: readonly BoundResolution[],
): Restriction[] => {
  const dismissed = rules.filter((rule) => settledRule(rule, settlements).length === 0).map(({ id }) => id);
  return restrictions.filter(
    ({ kind, metBy = [] }) => kind !== 'clause_in_words' || !dismissed.some((id) => id === metBy[0]?.rule),
  );
};

const withSettledReservations = <Holder extends { reservations?: Reservation[] | undefined }>(
  holder: Holder,
  { person, group }: { person: string; group?: string },
  settlements: readonly BoundResolution[],
  act: QuorumInput['act'],
): Holder =>
  holder.reservations === undefined
    ? holder
    : {
        ...holder,
        reservations: holder.reservations.map((reservation, index): Reservation => {
          if (reservation.kind !== 'other') return reservation;
          const settled = settlements.find(
            (settlement) =>
              settlement.kind === 'reservation' &&
              settlement.person === person &&
              settlement.group === group &&
              settlement.reservation === index &&
              settlement.about === hashOf(reservation),
          );
          return settled?.kind === 'reservation'
            ? settledReservation(reservation, settled.outcome, act)
            : reservation;
        }),
      };

const settledFact = (fact: Fact, settlements: readonly BoundResolution[]): Fact => {
  if (fact.holds !== null) return fact;
  const settled = settlements.find(({ kind, about }) => kind === 'fact' && about === aboutFact(fact));
  return settled?.kind === 'fact' ? { ...fact, holds: settled.outcome === 'holds' } : fact;
};

const settledTerm = (
  group: string,
  member: Membership,
  settlements: readonly BoundResolution[],
): Membership => {
  const { extension, ...term } = member;
  if (extension?.status !== 'unconfirmed') return member;
  const settled = settlements.find(
    ({ kind, about }) => kind === 'term' && about === aboutTerm(group, member),
  );
  if (settled?.kind !== 'term') return member;
  return settled.outcome === 'renewed' ? { ...term, extension: { ...extension, status: 'in_force' } } : term;
};

/**
 * Replaces a free-text restriction on a signer (reservation) according to its review: with a suspension if it
 * applies, and otherwise with one that restricts nothing.
 */
const settledReservation = (
  { text: _, kind: __, ...scope }: Extract<Reservation, { kind: 'other' }>,
  outcome: 'applies' | 'does_not_apply',
  { openAmount }: QuorumInput['act'],
): Reservation => {
  if (outcome === 'applies') return { ...scope, kind: 'suspended' };
  // A restriction that does not apply is neutralised instead of removed, because later ones must keep their
  // indexes from the partner's response. It becomes the highest possible amount limit or, since an open
  // amount exceeds every limit, a validity period without dates.
  return openAmount
    ? { ...scope, kind: 'validity' }
    : { ...scope, kind: 'value_limit', maxCents: Number.MAX_SAFE_INTEGER };
};

/** Applies a reviewer's answer to a free-text rule that has not been interpreted (`coverage: 'unknown'`). */
const settledRule = (rule: Rule, settlements: readonly BoundResolution[]): Rule[] => {
  if (rule.coverage !== 'unknown') return [rule];
  const hashes = hashesOfRule(rule);
  const settled = settlements.find(
    (settlement) =>
      settlement.kind === 'rule' && settlement.rule === rule.id && hashes.includes(settlement.about),
  );
  if (settled?.kind !== 'rule') return [rule];
  if (settled.outcome === 'does_not_apply') return [];
  if (rule.effect === 'forbid') return [{ ...rule, coverage: 'complete' }];
  return [{ ...rule, coverage: 'complete', alternatives: settled.alternatives ?? [] }];
};

/**
 * Validates a review against the order's last decision. Each answer must address a distinct question that the
 * decision left open, and a rule that the reviewer transcribed must be valid for the quorum engine. `inputs`
 * are the parties' engine inputs. The returned `bound` is valid only if there are no violations.
 */
export const checkResolutions = (
  order: OrderView,
  inputs: readonly QuorumInput[],
  settlements: readonly Resolution[],
): { violations: FieldViolation[]; bound: BoundResolution[] } => {
  const violations: FieldViolation[] = [];
  const bound = settlements.flatMap((settlement, index): BoundResolution[] => {
    const pointer = `/settlements/${index}`;
    const found = subjectOf(order, inputs, settlement, pointer);
    if ('message' in found) {
      violations.push(found);
      return [];
    }
    return [found];
  });
  violations.push(...repeated(settlements));
  if (violations.length === 0)
    violations.push(...inputs.flatMap((input, party) => unreadable(input, party, bound)));

  const answered = new Set(bound.map((one) => `${one.party} ${doubtKey(one)}`));
  const twins = bound
    .flatMap((one) => twinsOf(order, inputs, one))
    .filter((one) => !answered.has(`${one.party} ${doubtKey(one)}`));
  return { violations, bound: [...bound, ...twins] };
};

/** Returns an answer to a reservation once for each open reservation that is the same question. */
const twinsOf = (
  order: OrderView,
  inputs: readonly QuorumInput[],
  answer: BoundResolution,
): BoundResolution[] => {
  const input = inputs[answer.party];
  if (!input || answer.kind !== 'reservation' || answer.group === undefined) return [];

  const key = twinKey(input, { ...answer, group: answer.group });
  return (order.parties[answer.party]?.decision.memberships ?? []).flatMap(({ person, group, reasons }) =>
    reasons.flatMap((reason) => {
      if (reason.code !== 'other' || person !== answer.person) return [];
      const found = reservationAt(input, { person, group }, reason.reservation);
      const isTwin = found && twinKey(input, { person, group, about: hashOf(found) }) === key;
      return isTwin ? [{ ...answer, group, reservation: reason.reservation }] : [];
    }),
  );
};

/** Binds a resolution to the doubt that it answers, or returns a violation. */
const subjectOf = (
  order: OrderView,
  inputs: readonly QuorumInput[],
  settlement: Resolution,
  pointer: string,
): BoundResolution | FieldViolation => {
  const party = order.parties[settlement.party];
  const input = inputs[settlement.party];
  if (!party || !input)
    return { pointer: `${pointer}/party`, message: `expected 0 to ${order.parties.length - 1}` };
  switch (settlement.kind) {
    case 'rule':
      return bindRule(input, settlement, pointer);
    case 'fact': {
      const asked = order.signing?.hold?.questions.find(
        (question) => question.party === settlement.party && question.fact === settlement.fact,
      );
      if (asked) return { ...settlement, about: hashOf({ fact: asked.fact }), text: asked.text };
      const fact = input.facts?.find(({ id, holds }) => id === settlement.fact && holds === null);
      return fact
        ? { ...settlement, about: aboutFact(fact), text: fact.text ?? fact.id }
        : { pointer: `${pointer}/fact`, message: 'expected a fact that is not on record' };
    }
    case 'term': {
      const member = evaluatedMembership(input, settlement);
      return member?.extension?.status === 'unconfirmed'
        ? { ...settlement, about: aboutTerm(settlement.group, member) }
        : { pointer, message: 'expected a person and a group whose term is unconfirmed' };
    }
    default:
      return bindReservation(party, input, settlement, pointer);
  }
};

type Party = OrderView['parties'][number];
type Owner = { person: string; group?: string | undefined };

const membershipsOf = ({ groups }: QuorumInput, { person, group }: Owner): Membership[] =>
  groups.find(({ id }) => id === group)?.members.filter((member) => member.person === person) ?? [];

const instant = (text: string | null | undefined, open: number): number => (text ? Date.parse(text) : open);

/** The person's membership that started last before the decision: the one that the engine evaluated. */
export const evaluatedMembership = (input: QuorumInput, owner: Owner): Membership | undefined =>
  membershipsOf(input, owner)
    .filter(({ from }) => instant(from, 0) <= Date.parse(input.at))
    .toSorted((one, other) => instant(one.from, 0) - instant(other.from, 0))
    .at(-1);

/**
 * Returns the restriction (reservation) at `index` on a person or, with `group`, on the person's membership
 * of that group.
 */
export const reservationAt = (input: QuorumInput, owner: Owner, index: number): Reservation | undefined =>
  (owner.group === undefined
    ? input.people.find(({ id }) => id === owner.person)
    : evaluatedMembership(input, owner)
  )?.reservations?.[index];

const bindReservation = (
  party: Party,
  input: QuorumInput,
  settlement: Extract<Resolution, { kind: 'reservation' | 'relative' }>,
  pointer: string,
): BoundResolution | FieldViolation => {
  const { person, reservation: index } = settlement;
  const group = settlement.kind === 'reservation' ? settlement.group : undefined;
  const holder = party.people.find(({ id }) => id === person);
  const judged =
    group === undefined
      ? holder
      : party.decision.memberships?.find((one) => one.person === person && one.group === group);
  const isOpen = judged?.reasons.some((reason) => reason.code === 'other' && reason.reservation === index);
  const found = reservationAt(input, { person, group }, index);
  if (!isOpen || !found || !holder)
    return { pointer, message: 'expected a person and a reservation that are uncertain' };
  const doubt = party.type === 'person' ? relativeDoubtOf(found) : undefined;
  const bound = { about: hashOf(found), text: found.kind === 'other' ? found.text : undefined };
  if (settlement.kind === 'reservation')
    return doubt === 'unlisted' && settlement.outcome === 'does_not_apply'
      ? {
          pointer: `${pointer}/kind`,
          message: 'expected "relative" with a name and an e-mail address: this person must be asked to sign',
        }
      : { ...settlement, ...bound };
  if (doubt === undefined)
    return {
      pointer: `${pointer}/kind`,
      message: 'expected "reservation": this question is not about a spouse or an assistant',
    };
  const cpf = doubt === 'unlisted' ? holder.document : settlement.cpf;
  if (cpf === undefined || cpf === party.document || cpf !== (settlement.cpf ?? cpf))
    return { pointer: `${pointer}/cpf`, message: 'expected the CPF of the spouse or assistant' };
  return { ...settlement, cpf, ...bound };
};

const bindRule = (
  input: QuorumInput,
  settlement: Extract<Resolution, { kind: 'rule' }>,
  pointer: string,
): BoundResolution | FieldViolation => {
  const { rule: id, outcome, alternatives } = settlement;
  const rule = input.rules.find((candidate) => candidate.id === id);
  if (rule?.coverage !== 'unknown')
    return { pointer: `${pointer}/rule`, message: 'expected a rule that could not be read' };
  const wanted = outcome === 'applies' && rule.effect !== 'forbid';
  if (wanted === (alternatives !== undefined))
    return { ...settlement, about: aboutRule(rule), text: rule.text };
  return {
    pointer: `${pointer}/alternatives`,
    message: wanted
      ? 'required: the rule applies, so give the alternatives that its text states'
      : 'not allowed: only an applicable permitting rule has alternatives',
  };
};

/** Identifies the review question that an answer addresses, within one party of the order. */
export const doubtKey = (settlement: Resolution): string => {
  switch (settlement.kind) {
    case 'rule':
      return canonicalJson(['rule', settlement.rule]);
    case 'fact':
      return canonicalJson(['fact', settlement.fact]);
    case 'term':
      return canonicalJson(['term', settlement.person, settlement.group]);
    default: {
      const group = settlement.kind === 'reservation' ? settlement.group : undefined;
      return canonicalJson(['reservation', settlement.person, group ?? null, settlement.reservation]);
    }
  }
};

const repeated = (settlements: readonly Resolution[]): FieldViolation[] => {
  const seen = new Set<string>();
  return settlements.flatMap((settlement, index) => {
    const subject = `${settlement.party} ${doubtKey(settlement)}`;
    const again = seen.has(subject);
    seen.add(subject);
    return again
      ? [{ pointer: `/settlements/${index}`, message: 'this question is answered more than once' }]
      : [];
  });
};

/**
 * Validates the alternatives that a reviewer transcribed with the engine's parser, and returns the
 * violations.
 */
const unreadable = (
  input: QuorumInput,
  party: number,
  bound: readonly BoundResolution[],
): FieldViolation[] => {
  const settled = applyResolutions(
    input,
    bound.filter((settlement) => settlement.party === party),
  );
  const parsed = parseInput(settled);
  if (parsed.ok) return [];
  return parsed.violations.map(({ pointer, message }) => {
    const [, place, rest = ''] = /^\/rules\/(\d+)(\/.*)?$/.exec(pointer) ?? [];
    const rule = place === undefined ? undefined : settled.rules[Number(place)];
    const index = bound.findIndex(
      (settlement) =>
        settlement.kind === 'rule' && settlement.party === party && settlement.rule === rule?.id,
    );
    return { pointer: index < 0 ? '/settlements' : `/settlements/${index}${rest}`, message };
  });
};
