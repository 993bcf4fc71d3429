import { withoutDoubts } from '../../mandates/mandates.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { type Decisions, namesIn, toVersion2 } from '../../quorum/quorum.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { decideOrder } from '../decide/decision.ts';
import type { OrderFacts, PartyFacts } from '../decide/facts.ts';
import type { SignedAct } from '../decide/limit-charges.ts';
import { losingPower } from '../decide/lost-powers.ts';
import { type LimitUse, limitedCompanies } from '../decide/period-limits.ts';
import type { Reading } from '../decide/powers.ts';
import {
  checkParty,
  type PartySufficiency,
  type RejectionReason,
  type Sources,
} from '../decide/sufficiency.ts';
import type { ConditionalSigners, SignatureQuestion, SigningRow } from '../lifecycle/signing-state.ts';
import type { OrderDecision, PartyDecision } from '../model.ts';
import { withConditionalSigners } from './conditional-signers.ts';
import { buildQuestion, formatFactId } from './signature-questions.ts';
import type { GatheredOrder, OrderToJudge, Proposal, ReportedSignature } from './snapshot.ts';

export type CheckDeps = { decisions: Pick<Decisions, 'decide'>; idOf: PersonIds };

/** The input of a signature check: an order, with the decision that the current facts give. */
export type RedecidedOrder = OrderToJudge & { decision: OrderDecision };

/** Decides an order again, from its `facts` and `uses` at the instant `at`. */
export const decideAgain = (
  { decisions, idOf }: CheckDeps,
  {
    order,
    settlements,
    facts,
    uses,
    approvalUses,
    at,
  }: Pick<OrderToJudge, 'order' | 'settlements' | 'facts' | 'uses' | 'approvalUses' | 'at'>,
): Promise<OrderDecision> =>
  decideOrder(
    { decisions, client: order.areaId },
    { ...order, facts, settlements, uses, approvalUses, at, idOf },
  );

export type SignatureCheck = {
  parties: PartySufficiency[];
  /** The rejection reason of each signature, by index, or null if it counts. */
  rejections: (RejectionReason | null)[];
  /** When the last party's signatures became sufficient, or null if any party is incomplete. */
  completedAt: Date | null;
  questions: SignatureQuestion[];
  conditionalSigners: ConditionalSigners[];
  /** Each signature that counts, once for every party that it counts for. */
  acts: SignedAct[];
  /** Whether a signer's power depends on a pending change. */
  awaitsChange: boolean;
};

type Decide = (input: QuorumInput) => Promise<QuorumOutput>;

const openDecider =
  ({ decisions }: CheckDeps, { orderKey, areaId }: SigningRow): Decide =>
  async (input) => {
    const decided = await decisions.decide(areaId, input);
    if (!decided) {
      throw new Error(`the engine rejected an input of order ${orderKey} that it previously accepted`);
    }
    return decided.output;
  };

const toReading = async (decide: Decide, party: PartyDecision, { state }: SigningRow): Promise<Reading> => {
  const stored = JSON.parse(party.input) as QuorumInput;
  const given = state === 'signed' ? withoutDoubts(stored) : stored;
  if (given === stored && given.version) return { input: given, output: party.output };

  const input = toVersion2(given);
  return { input, output: await decide(input) };
};

/** Returns the ids of the people who would have less power for the order if `checked` had these `facts`. */
const losingPowerBy = async (
  deps: CheckDeps,
  checked: RedecidedOrder,
  facts: OrderFacts,
): Promise<string[]> => {
  const decide = openDecider(deps, checked.signing);
  const proposed = await decideAgain(deps, { ...checked, facts });
  const signed = checked.signatures.map(({ person }) => person);

  const people: string[] = [];
  for (const [index, party] of checked.decision.parties.entries()) {
    const before = await toReading(decide, party, checked.signing);
    const after = await toReading(decide, proposed.parties[index] as PartyDecision, checked.signing);
    people.push(...losingPower(before, after, signed));
  }
  return people;
};

/** Returns the ids of the people from whom a pending change would take a power that the order relies on. */
export const threatenedBy = async (
  deps: CheckDeps,
  checked: RedecidedOrder,
  { facts, incapacitated }: Proposal,
): Promise<string[]> => [
  ...incapacitated.map((cpf) => deps.idOf(cpf)),
  ...(await losingPowerBy(deps, checked, facts)),
];

/** Whether a pending change would take the signer's power with effect from before the signature. */
const predates = async (
  deps: CheckDeps,
  checked: RedecidedOrder,
  signature: ReportedSignature,
  proposed: OrderFacts,
): Promise<boolean> => {
  const { person } = signature;
  const { at, facts } = signature.receipt ?? { at: signature.at, facts: signature.facts.later };

  const then = { ...checked, facts, at, uses: findPastUses(checked, facts, person, at) };
  const decision = await decideAgain(deps, then);
  return (await losingPowerBy(deps, { ...then, decision }, proposed)).includes(person);
};

/**
 * Returns the signatures that must await a pending change: those before which it would take effect and, with
 * `awaitPendingChanges`, all whose signers it threatens. On a signed order, only unconfirmed signatures wait.
 */
const findAwaitingSignatures = async (
  deps: CheckDeps,
  checked: RedecidedOrder,
): Promise<ReportedSignature[]> => {
  const { order, signing, signatures, proposals = [] } = checked;

  const waiting = new Set<ReportedSignature>();
  for (const proposal of proposals) {
    const threatened = order.terms.awaitPendingChanges ? await threatenedBy(deps, checked, proposal) : [];

    for (const [index, signature] of signatures.entries()) {
      if (signing.state === 'signed' && signature.rejection !== 'unconfirmed') continue;

      const proposed = proposal.atSignatures[index] as OrderFacts;
      if (threatened.includes(signature.person) || (await predates(deps, checked, signature, proposed))) {
        waiting.add(signature);
      }
    }
  }
  return [...waiting];
};

const isStableAt = ({ output: { stableUntil } }: Reading, at: Date): boolean =>
  stableUntil === null || at < new Date(stableUntil);

/** When the order reserved the limits that a signer relies on. Null if it never asked them, or reserved nothing. */
export const limitReservedAt = ({ signing, decisions }: GatheredOrder, person: string): Date | null =>
  decisions.some(({ signers }) => signers.includes(person)) ? signing.chargedAt : null;

/** Returns the instant at which a signature needs room: that of its reservation, unless the signature is earlier. */
export const limitsReadAt = (reservedAt: Date | null, at: Date): Date =>
  reservedAt && reservedAt < at ? reservedAt : at;

/**
 * Whether the current decision also holds for an instant: it is on the same day, no term begins or ends between the
 * two, and no limit per period applies.
 */
const holdsAt = ({ facts, at: now }: RedecidedOrder, at: Date): boolean => {
  const first = Math.min(+at, +now);
  const last = Math.max(+at, +now);
  const isBetween = (bound: string): boolean => first < Date.parse(bound) && Date.parse(bound) <= last;

  return (
    dayInBrazil(at) === dayInBrazil(now) &&
    limitedCompanies(facts).length === 0 &&
    !namesIn(facts.parties, ['from', 'to']).some(isBetween)
  );
};

const findPastUses = (
  { pastUses }: RedecidedOrder,
  facts: OrderFacts,
  person: string,
  at: Date,
): readonly LimitUse[] => {
  const found = pastUses.find((one) => one.facts === facts && one.person === person && +one.at === +at);
  if (!found) throw new Error(`the usage of limits at ${at.toISOString()} was not loaded`);
  return found.uses;
};

/**
 * Returns a function that decides the order's parties from given data at a past instant. Calls must be in
 * chronological order.
 */
const openPastReader = (deps: CheckDeps, decide: Decide, checked: RedecidedOrder) => {
  const last = new Map<OrderFacts, { key: string; readings: Reading[] }>();

  return async (facts: OrderFacts, at: Date, person: string): Promise<Reading[]> => {
    // With period limits, a decision holds only for the same instant and usage.
    const uses = findPastUses(checked, facts, person, at);
    const key = limitedCompanies(facts).length > 0 ? JSON.stringify([at, uses]) : dayInBrazil(at);
    const known = last.get(facts);
    const isReusable = known?.key === key && known.readings.every((one) => isStableAt(one, at));
    if (isReusable) return known.readings;

    const { parties } = await decideAgain(deps, { ...checked, facts, uses, at });
    const readings = await Promise.all(parties.map((party) => toReading(decide, party, checked.signing)));
    last.set(facts, { key, readings });
    return readings;
  };
};

const mapSources = async <From, To>(
  sources: Sources<From>,
  map: (one: From) => Promise<To>,
): Promise<Sources<To>> => ({
  earlier: await map(sources.earlier),
  later: await map(sources.later),
  current: await map(sources.current),
  listed: await map(sources.listed),
});

const selectParty = ({ earlier, later, current, listed }: Sources<Reading[]>, party: number) =>
  ({
    earlier: earlier[party],
    later: later[party],
    current: current[party],
    listed: listed[party],
  }) as Sources<Reading>;

type PastReadings = Sources<Reading[]> & { atReceipt: Reading[]; onDay: Sources<Reading[]>[] };

/**
 * Returns, for each signature, every party's quorum engine input and decision at the signing time.
 * `atReceipt` holds those at the time the signature was received; it equals `later` unless the signing time
 * is only the signer's claim.
 */
const readAtSigningTimes = async (
  deps: CheckDeps,
  decide: Decide,
  checked: RedecidedOrder,
  current: Reading[],
): Promise<PastReadings[]> => {
  const read = openPastReader(deps, decide, checked);

  const past: PastReadings[] = [];
  for (const { person, facts, at, receipt, moments = [] } of checked.signatures) {
    const isCurrent = Object.values(facts).includes(checked.facts) && holdsAt(checked, at);
    const sources = await mapSources(facts, async (one) =>
      isCurrent && one === checked.facts ? current : read(one, at, person),
    );

    const onDay: PastReadings['onDay'] = [];
    for (const moment of moments) {
      const readThen = openPastReader(deps, decide, checked);
      onDay.push(await mapSources(moment.facts, (one) => readThen(one, moment.at, person)));
    }

    // Signatures are not necessarily received in the order in which they were made, so evaluate the time of
    // receipt with a fresh cache.
    const readAtReceipt = openPastReader(deps, decide, checked);
    const atReceipt = receipt ? await readAtReceipt(receipt.facts, receipt.at, person) : sources.later;

    past.push({ ...sources, onDay, atReceipt });
  }
  return past;
};

/**
 * Returns null if the signature counts for any party. Otherwise prefers the rejection reason from a party
 * that has the signer as a representative.
 */
const combineRejections = (results: readonly PartySufficiency[], index: number): RejectionReason | null => {
  const reasons = results.map(({ rejections }) => rejections[index] ?? null);
  if (reasons.includes(null)) return null;
  if (reasons.includes('unconfirmed')) return 'unconfirmed';
  return reasons.find((reason) => reason !== 'not_a_representative') ?? 'not_a_representative';
};

const listSignedActs = (checked: RedecidedOrder, parties: readonly PartySufficiency[]): SignedAct[] =>
  parties.flatMap(({ accepted, rejections }, party) => {
    const asked = checked.decisions.findLast((one) => one.party === party)?.signers ?? [];
    return accepted
      .filter(({ index }) => rejections[index] === null)
      .map(({ index, person, reading }) => {
        const signature = checked.signatures[index] as ReportedSignature;
        return {
          person,
          reading,
          facts: signature.facts.earlier.parties[party] as PartyFacts,
          at: limitsReadAt(limitReservedAt(checked, person), signature.at),
          isAsked: asked.includes(person),
        };
      });
  });

/** Returns a reviewer's answer to whether a signer had the power to sign for a party, if there is one. */
const findAnswer = (
  { signing, settlements }: RedecidedOrder,
  party: number,
  signature: ReportedSignature,
): boolean | undefined => {
  const fact = formatFactId(signing.orderKey, signature);
  const found = settlements.find((one) => one.kind === 'fact' && one.party === party && one.fact === fact);
  if (found?.kind === 'fact') return found.outcome === 'holds';

  // On a signed order, a signature that counted is presumed valid: only data that definitely excludes the
  // signer contradicts it.
  return signing.state === 'signed' && signature.rejection === null ? true : undefined;
};

/** Selects the powers by which a signature is judged for one party. */
const selectReadings = (
  { decisions }: RedecidedOrder,
  party: number,
  signature: ReportedSignature,
  past: PastReadings,
): Sources<Reading> => {
  // If the decision that preceded the signature was already outdated (`stableUntil`) at signing time, use
  // the signing powers fetched after the signature instead.
  const preceding = decisions.findLast((one) => one.party === party && one.decidedAt <= signature.at);
  const wasOutdated = preceding?.stableUntil && preceding.stableUntil <= signature.at;
  const earlier = wasOutdated ? past.later : past.earlier;

  return selectParty({ ...past, earlier, later: past.atReceipt }, party);
};

/** Judges an order's signatures for every party. */
export const checkSignatures = async (deps: CheckDeps, checked: RedecidedOrder): Promise<SignatureCheck> => {
  const { signing, signatures, decisions, decision, at } = checked;
  const { deadline } = signing;
  const decide = openDecider(deps, signing);

  const current = await Promise.all(
    decision.parties.map((party) => toReading(decide, party, checked.signing)),
  );
  const past = await readAtSigningTimes(deps, decide, checked, current);
  const waiting = await findAwaitingSignatures(deps, checked);

  const parties: (PartySufficiency & { toReview?: string[] })[] = [];
  for (const [index, party] of decision.parties.entries()) {
    const own = decisions.filter((one) => one.party === index);
    const known = new Set([...new Set(own.flatMap(({ documents }) => documents))].map(deps.idOf));

    const judged = signatures.map((signature, position) => {
      const atSigning = past[position] as PastReadings;
      // An order cannot end before its decision, even if the paper is older.
      const paper = signature.moments && {
        signedAt: signature.at,
        onDay: atSigning.onDay.map((one) => selectParty(one, index)),
      };

      return {
        ...signature,
        ...paper,
        isForParty: signature.parties?.includes(index) ?? true,
        awaitsChange: waiting.includes(signature),
        readings: selectReadings(checked, index, signature, atSigning),
        answer: findAnswer(checked, index, signature),
      };
    });

    const now = current[index] as Reading;
    const result = await checkParty(decide, judged, {
      at,
      deadline,
      reading: now,
      signers: new Set(party.participants.flatMap(({ id, signer }) => (signer ? [id] : []))),
      asked: new Set(own.flatMap(({ signers }) => signers)),
      isKnown: (person) => known.has(person),
    });

    parties.push(
      signing.state === 'signed' ? result : await withConditionalSigners(decide, result, judged, now),
    );
  }

  const ends = parties.flatMap(({ completedAt }) => completedAt?.getTime() ?? []);
  return {
    parties,
    rejections: signatures.map((_, index) => combineRejections(parties, index)),
    completedAt: ends.length === parties.length ? new Date(Math.max(...ends)) : null,
    awaitsChange: waiting.length > 0,
    acts: listSignedActs(checked, parties),
    conditionalSigners: parties.flatMap(({ toReview: people = [] }, party) =>
      people.length > 0 ? [{ party, people }] : [],
    ),
    questions: parties.flatMap(({ doubts }, party) =>
      doubts.map((doubt) => buildQuestion(checked, party, doubt)),
    ),
  };
};
