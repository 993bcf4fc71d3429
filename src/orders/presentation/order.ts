import type { Verdict } from '../../quorum/contract.ts';
import { firstPowersEnd } from '../../quorum/quorum.ts';
import { headlineOf, signerSentences } from '../../shared/wording/party-headlines.ts';
import { withSingleStops } from '../../shared/written/sentence.ts';
import { upgradeFactPrefix } from '../lifecycle/signing-state.ts';
import {
  decidingParty,
  type FailureReason,
  isAreaRefusal,
  isDecidedOnce,
  type OrderTerms,
  type WaitCause,
  type WaitReason,
} from '../model.ts';
import type { OrderPresentation, PartyPresentation } from './schema.ts';
import type { Signing } from './signing-schema.ts';
import type { OrderWording } from './wording.ts';

type Party = {
  role: 'requester' | 'guarantor';
  type: 'company' | 'person';
  name: string | null;
  document: string;
  verdict: Verdict;
  decision: { stableUntil: string | null };
  presentation: PartyPresentation;
  acts?: readonly (Party & { furtherAct?: number | undefined })[] | undefined;
};

/** An order or a simulation whose parties' decisions are already in human-readable form. */
export type PresentedOrder = {
  failureReason: FailureReason | null;
  waiting: {
    reason: WaitReason;
    partner: string | null;
    cause?: WaitCause | undefined;
    rejectedOperation?: string | undefined;
  } | null;
  parties: readonly Party[];
  decidedAt?: string | null;
  signing?: Signing | null;
  timeline?: readonly { type: string; at: string; detail?: Record<string, unknown> }[];
  /** The signing deadline has passed, although the expiry may not be recorded yet. */
  isOverdue?: boolean;
  isDecidedOnce?: boolean;
  /** The names of a held order's signers whom the source of powers no longer lists. */
  departed?: readonly string[];
};

type State = Omit<OrderPresentation, 'signable' | 'signersDeclared' | 'lastValidDay'>;

const actsOf = (party: Party): readonly Party[] => party.acts ?? [party];

/** Returns the party whose decision expires first. */
const firstToLapse = (parties: readonly Party[]): Party | undefined =>
  parties
    .flatMap(actsOf)
    .filter(({ presentation }) => presentation.lastValidDay !== null)
    .toSorted(
      (one, other) =>
        Date.parse(one.decision.stableUntil ?? '') - Date.parse(other.decision.stableUntil ?? ''),
    )[0];

const obstacles = ({ presentation: { restrictions = [] } }: Party): string[] =>
  restrictions.map(({ text }) => text);

const reasoning = (party: Party): string[] => {
  const { rule, details } = party.presentation;
  return [...(rule ? [rule] : []), ...details, ...obstacles(party)];
};

/** The end of the decision's validity. An order that is decided only once has each party's warning instead. */
const validityOf = ({ parties, isDecidedOnce }: PresentedOrder): string[] => {
  const presentations = parties.flatMap(actsOf).map(({ presentation }) => presentation);
  const ends = isDecidedOnce
    ? presentations.map(({ powersEnd }) => powersEnd)
    : [firstPowersEnd(presentations)];
  return [...new Set(ends.flatMap((end) => end?.text ?? []))];
};

const withQuorum = (
  order: PresentedOrder,
  first: Party,
  words: OrderWording,
): Pick<State, 'headline' | 'details'> => {
  const guarantors = order.parties.length - 1;
  return {
    // Mention the guarantors, so that the requester's signature does not appear sufficient.
    headline: words.quorum(first.presentation) + (guarantors > 0 ? words.andGuarantors(guarantors) : ''),
    details: [...reasoning(first), ...signerSentences(order.parties), ...validityOf(order)],
  };
};

const signerNames = ({ signatures }: Signing, words: OrderWording): string[] => [
  ...new Map(
    signatures.filter(({ counts }) => counts).map(({ person, name }) => [person, name ?? words.unnamed]),
  ).values(),
];

const progress = (signing: Signing, parties: readonly Party[], words: OrderWording): string[] => {
  const signed = signerNames(signing, words);
  if (signed.length === 0) return [];
  const missing = signing.missing
    .filter(({ anyOf }) => anyOf.length > 0)
    .map(({ party, anyOf }) => {
      const nameOf = (id: string): string =>
        parties[party]?.presentation.people.find((person) => person.id === id)?.name ?? words.unnamed;
      return words.missing(anyOf.map((set) => words.all(set.map(nameOf).sort())).sort());
    });
  return [words.alreadySigned(words.all(signed), signed.length), ...missing];
};

const heldState = (
  signing: Signing,
  { reason, cause, rejectedOperation, questions, conditionalSigners }: NonNullable<Signing['hold']>,
  party: Party,
  words: OrderWording,
): State => {
  const label = words.hold.label[reason];
  const signed = progress(signing, [], words);
  if (cause)
    return {
      tone: 'warn',
      label,
      headline: words.unconfirmed,
      details: [words.hold.unconfirmed, words.unconfirmedDetail, ...signed],
    };
  if (rejectedOperation) {
    const details = [words.hold.unconfirmed, words.rejectedDetail, ...signed];
    return { tone: 'warn', label, headline: words.rejected(rejectedOperation), details };
  }
  if (reason === 'changed' || reason === 'source_unavailable')
    return {
      tone: 'warn',
      label,
      headline: words.hold.headline[reason],
      details: [words.hold.automatic, ...signed],
    };
  const isFromUpgrade = questions.some(({ fact }) => fact.startsWith(upgradeFactPrefix));
  if (isFromUpgrade && party.verdict === 'quorum')
    return {
      tone: 'warn',
      label,
      headline: words.hold.headline.upgrade,
      details: [words.hold.upgradedSigners, ...signed],
    };
  if (isFromUpgrade)
    return {
      tone: 'warn',
      label,
      headline: headlineOf(party),
      details: [words.hold.upgraded, ...reasoning(party), ...signed],
    };
  if (questions.length > 0 || (conditionalSigners && party.verdict === 'quorum'))
    return {
      tone: 'warn',
      label,
      headline: words.hold.headline[questions.length > 0 ? 'signature' : 'conditional'],
      details: [words.reviewDetail, ...signed],
    };
  const next =
    reason === 'no_quorum'
      ? [...party.presentation.details, words.hold.changed, words.hold.reopens]
      : [words.hold.changed, ...obstacles(party), words.reviewDetail];
  return {
    tone: reason === 'no_quorum' ? 'bad' : 'warn',
    label,
    headline: headlineOf(party),
    details: [...next, ...signed],
  };
};

/**
 * Says when an order was signed. If a signature has only a day, nobody signed at `endedAt`: it may be the start of
 * that day, or the time of the decision.
 */
const completion = (
  { signatures, endedAt }: Signing,
  timeline: PresentedOrder['timeline'],
  words: OrderWording,
): string[] => {
  const counted = signatures.filter(({ counts }) => counts);
  const last = counted.at(-1);
  if (!last || !counted.some(({ signedOn }) => signedOn))
    return endedAt ? [words.signedDetail(words.moment(endedAt))] : [];

  const recordedAt = timeline?.find(({ type }) => type === 'signed')?.at;
  return [
    words.signedByDay(words.day(last.signedAt)),
    ...(recordedAt ? [words.recordedAt(words.moment(recordedAt))] : []),
  ];
};

const deadParties = (
  { parties, timeline }: PresentedOrder,
  words: OrderWording,
): { name: string; role: string }[] => {
  const noted = timeline?.findLast(({ type }) => type === 'deaths_noted')?.detail?.['parties'];

  return parties
    .filter((_, index) => Array.isArray(noted) && noted.includes(index))
    .map(({ name, presentation }) => ({ name: name ?? words.unnamed, role: presentation.role }));
};

/** Says that a signed order is flagged, and names the deaths behind the flag. */
const contradiction = (
  { contradictedAt, signatures }: Signing,
  { parties, timeline }: PresentedOrder,
  words: OrderWording,
): string[] => {
  if (!contradictedAt) return [];

  const people = parties.flatMap(({ presentation }) => presentation.people);
  const nameOf = (id: string): string =>
    signatures.find(({ person }) => person === id)?.name ??
    people.find((one) => one.id === id)?.name ??
    words.unnamed;
  const deceased = timeline?.findLast(({ type }) => type === 'contradicted')?.detail?.['deceased'];
  const names = Array.isArray(deceased) ? deceased.map(nameOf) : [];

  return [words.contradicted(words.moment(contradictedAt)), ...names.map(words.diedBeforeSignature)];
};

const signedState = (signing: Signing, order: PresentedOrder, words: OrderWording): State => {
  const { contradictedAt } = signing;
  const dead = deadParties(order, words);
  const warnings = [
    ...contradiction(signing, order, words),
    ...dead.map(({ name, role }) => words.diedBeforeCompletion(name, role)),
  ];

  const label = dead.length > 0 ? words.label.partyDied : words.label.signed;
  const deaths = dead.length > 0 ? words.andDeathOf(words.all(dead.map(({ name }) => name))) : '';

  return {
    tone: warnings.length > 0 ? 'warn' : 'good',
    label: contradictedAt ? words.label.contradicted : label,
    headline: words.signed(words.all(signerNames(signing, words))) + deaths,
    details: [...completion(signing, order.timeline, words), ...warnings],
  };
};

const signingState = (signing: Signing, order: PresentedOrder, first: Party, words: OrderWording): State => {
  const { parties, isOverdue } = order;
  const { state, withdrawal, deadline } = signing;
  const label = words.label[state];
  const when = signing.endedAt ? words.moment(signing.endedAt) : '';

  if (state === 'signed') return signedState(signing, order, words);
  if (state === 'not_tracked') {
    const { headline, details } = withQuorum(order, first, words);
    return { tone: 'good', label, headline, details: [words.notTracked(when), ...details] };
  }
  if (withdrawal)
    return {
      tone: 'off',
      label,
      headline: words.withdrawn(when),
      details: [words.withdrawalCause[withdrawal.cause], words.unsignable],
    };
  if (state === 'expired' || isOverdue) {
    const headline = words.expired(words.moment(signing.endedAt ?? deadline ?? ''));
    return { tone: 'off', label: words.label.expired, headline, details: [words.unsignable] };
  }
  if (signing.outdated) {
    const day = words.day(`${firstToLapse(parties)?.presentation.lastValidDay}T12:00:00-03:00`);
    return {
      tone: 'warn',
      label: words.label.outdated,
      headline: words.outdated,
      details: [words.outdatedDetail(day)],
    };
  }
  const { headline, details } = withQuorum(order, first, words);
  const due = deadline ? [words.deadline(words.moment(deadline))] : [];
  return {
    tone: 'good',
    label,
    headline,
    details: [...details, ...progress(signing, parties, words), ...due],
  };
};

const endedWithoutVerdict = (
  { failureReason, decidedAt }: PresentedOrder,
  words: OrderWording,
): State | undefined => {
  if (!decidedAt) return undefined;
  const ended = (label: string, headline: string, detail: string): State => ({
    tone: 'off',
    label,
    headline,
    details: [detail],
  });
  if (failureReason === 'cancelada')
    return ended(words.label.cancelada, words.cancelled(words.moment(decidedAt)), words.unsignable);
  if (failureReason === 'abandoned') return ended(words.label.abandoned, words.abandoned, words.unsignable);
  if (failureReason !== 'undetermined') return undefined;
  return ended(words.label.undetermined, words.timedOut(words.day(decidedAt)), words.timedOutDetail);
};

const stateOf = (order: PresentedOrder, words: OrderWording): State => {
  const { parties, waiting, signing } = order;
  const ended = endedWithoutVerdict(order, words);
  if (ended) return ended;
  if (isAreaRefusal(order.failureReason)) {
    const headline = words.areaRefusal[order.failureReason];
    return { tone: 'bad', label: words.label.no_quorum, headline, details: [words.areaRefusalDetail] };
  }
  if (waiting?.rejectedOperation) {
    const headline = words.rejected(waiting.rejectedOperation);
    return { tone: 'warn', label: words.label.waiting_partner, headline, details: [words.rejectedDetail] };
  }
  if (waiting?.reason === 'waiting_partner')
    return {
      tone: 'warn',
      label: words.label.waiting_partner,
      headline: waiting.cause ? words.unconfirmed : words.partnerDown(waiting.partner),
      details: [waiting.cause ? words.unconfirmedDetail : words.partnerDownDetail],
    };
  const party = parties[decidingParty(parties.map(({ verdict }) => verdict))];
  if (!party) return { tone: 'run', label: words.label.deciding, headline: words.deciding, details: [] };
  if (signing?.hold) {
    const held = heldState(signing, signing.hold, party, words);
    return { ...held, details: [...(order.departed ?? []).map(words.hold.departed), ...held.details] };
  }
  if (party.verdict === 'undetermined')
    return {
      tone: 'warn',
      label: words.label.needs_review,
      headline: headlineOf(party),
      details: [...obstacles(party), words.reviewDetail],
    };
  if (party.verdict === 'no_quorum')
    return {
      tone: 'bad',
      label: words.label.no_quorum,
      headline: headlineOf(party),
      details: party.presentation.details,
    };
  return signing
    ? signingState(signing, order, party, words)
    : { tone: 'good', label: words.label.quorum, ...withQuorum(order, party, words) };
};

/**
 * Builds the human-readable state of an order. If the order has ended, for example by cancellation, that
 * takes precedence over the parties' verdicts.
 */
export const presentOrder = (
  order: PresentedOrder,
  terms: OrderTerms,
  words: OrderWording,
): OrderPresentation => {
  const state = stateOf({ ...order, isDecidedOnce: isDecidedOnce({ terms }) }, words);
  const hasEnded = order.signing?.state === 'signed' || order.signing?.state === 'not_tracked';
  const hasQuorum = order.parties.every(({ verdict }) => verdict === 'quorum');
  const isDeclared = ({ furtherAct }: { furtherAct?: number | undefined }): boolean =>
    !(furtherAct === undefined ? terms : terms.furtherActs?.[furtherAct])?.consultsPowers;
  const signersDeclared = order.parties.some(
    ({ type, acts = [{}] }) => type === 'company' && acts.some(isDeclared),
  );
  const notChecked = order.parties.flatMap(({ presentation }) => presentation.notChecked ?? []);

  return {
    ...state,
    details: [...(signersDeclared ? [words.declared] : []), ...state.details, ...notChecked].map(
      withSingleStops,
    ),
    signersDeclared,
    signable: state.tone === 'good' && !hasEnded,
    lastValidDay: (hasQuorum && firstToLapse(order.parties)?.presentation.lastValidDay) || null,
  };
};
