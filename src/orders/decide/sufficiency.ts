import { isSameOffice } from '../../mandates/mandates.ts';
import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { checkSigners } from '../../quorum/quorum.ts';
import {
  hasPeriodLimits,
  isExcludedByDate,
  powersOf,
  type Reading,
  restsOnUnreadClause,
  statusOf,
} from './powers.ts';

/** Why a reported signature does not count. */
export const rejectionReasons = [
  'not_a_representative',
  'no_power',
  'power_ended',
  'limit_not_reserved',
  'after_deadline',
  'unconfirmed',
] as const;
export type RejectionReason = (typeof rejectionReasons)[number];

/**
 * The versions of the signing powers used to evaluate a signature: the partner's responses from before it was
 * made (`earlier`) and after (`later`), and the `current` response. `listed` is the latest response since the
 * signature that still lists the signer, or else the current one. All are the same object for stored
 * mandates, which keep history.
 */
export type Sources<T> = { earlier: T; later: T; current: T; listed: T };

export type Signature = {
  person: string;
  signedAt: Date;
  /** False if the person signed only for other parties of the order. */
  isForParty: boolean;
  readings: Sources<Reading>;
  /** A pending change would take the signer's power, and the order awaits such changes. */
  awaitsChange?: boolean;
  /** For a signature on paper: the powers at several moments of its day. `readings.later` is then at its report. */
  onDay?: readonly Sources<Reading>[] | undefined;
  /**
   * The reviewer's answer to whether the signer had the power, used if the data from before and after the
   * signature disagree. Undefined if unanswered.
   */
  answer: boolean | undefined;
};

/**
 * A party's current signing powers and the people asked to sign for it, against which its signatures are
 * checked.
 */
export type PartyNow = {
  at: Date;
  reading: Reading;
  /** The people whom the latest decision asks to sign. */
  signers: ReadonlySet<string>;
  /** The people whom any decision with a quorum asked to sign. Limits were reserved only for them. */
  asked: ReadonlySet<string>;
  /** Whether any decision of the order listed the person as a representative. */
  isKnown: (person: string) => boolean;
  deadline: Date | null;
};

/** What is not known about the time of a signature: whether `people` had their powers, or were enough. */
export type SignatureDoubt = { index: number; about: 'powers' | 'sufficiency'; people: string[] };

export type PartySufficiency = {
  /** When the party's signatures first formed a valid combination of signers; null if they have not. */
  completedAt: Date | null;
  /** Sets of people, any one of which would complete the signatures now. At most five. */
  completions: string[][];
  /** The rejection reason of each signature, by index, or null if it counts. */
  rejections: (RejectionReason | null)[];
  /** The signatures that need a reviewer's answer. */
  doubts: SignatureDoubt[];
  /**
   * The signatures whose signers had the power, each with the engine input and decision (`reading`) that
   * shows it.
   */
  accepted: readonly Accepted[];
};

type Decide = (input: QuorumInput) => Promise<QuorumOutput>;
type Accepted = { index: number; person: string; groups: readonly string[]; reading: Reading };
type Judged = {
  reading: Reading;
  rejection: RejectionReason | null;
  completes: boolean;
  /** The better result, which needs a reviewer's answer. */
  ifConfirmed?: Judged;
};
type Judging = { now: PartyNow; accepted: readonly Accepted[] };

const findRejection = (reading: Reading, person: string, now: PartyNow): RejectionReason | null => {
  const status = statusOf(reading, person);
  if (status === undefined && !now.isKnown(person)) return 'not_a_representative';

  const awaitsReview =
    now.reading.output.verdict === 'undetermined' && statusOf(now.reading, person) === 'uncertain';
  if (status === 'uncertain' && awaitsReview) return 'unconfirmed';

  const groups = powersOf(reading, person);
  if (groups === null) return 'no_power';

  if (restsOnUnreadClause(reading, person)) {
    // Reject the signature without waiting for a review if the signer is out of office, since a free-text
    // clause cannot empower them, or if the other rules give a quorum, since the clause is then never
    // reviewed.
    if (groups.length === 0 || reading.output.verdict === 'quorum') return 'no_power';
    if (now.reading.output.verdict === 'undetermined') return 'unconfirmed';
  }

  const lacksReservation = !now.asked.has(person) && hasPeriodLimits(reading.input);
  return lacksReservation ? 'limit_not_reserved' : null;
};

/**
 * Whether an accepted signature still counts at a later instant: its signer must still have signing power,
 * and must not act through any role or title that they gained after signing.
 */
const stillCounts = (reading: Reading, { person, groups }: Accepted): boolean =>
  powersOf(reading, person)?.every((group) => groups.some((held) => isSameOffice(held, group))) ?? false;

const listValidSigners = (reading: Reading, accepted: readonly Accepted[]): string[] => {
  const valid = accepted.filter((one) => stillCounts(reading, one));
  return [...new Set(valid.map(({ person }) => person))];
};

export const isSufficient = ({ input, output }: Reading, signed: string[]): boolean =>
  signed.length > 0 && output.verdict === 'quorum' && checkSigners(input, signed);

const judge = ({ now, accepted }: Judging, reading: Reading, person: string): Judged => {
  const rejection = findRejection(reading, person, now);
  const signed = [...new Set([...listValidSigners(reading, accepted), person])];
  return { reading, rejection, completes: !rejection && isSufficient(reading, signed) };
};

const rank = ({ rejection, completes }: Judged): number => Number(rejection === null) + Number(completes);

/** Chooses between two results that differ: the better one if a reviewer confirmed the power, else the worse one. */
const chooseByAnswer = (hadPower: boolean | undefined, one: Judged, other: Judged): Judged => {
  const isOtherBetter = rank(one) < rank(other);
  const better = isOtherBetter ? other : one;
  const worse = isOtherBetter ? one : other;
  if (hadPower === undefined) return { ...worse, ifConfirmed: better };

  return hadPower ? better : worse;
};

/** Finds what separates the two results of a signature: the people whose powers differ, or else the rule. */
const explainDoubt = (
  { accepted }: Judging,
  person: string,
  worse: Judged,
  better: Judged,
): Omit<SignatureDoubt, 'index'> => {
  const coSigners = better.completes
    ? listValidSigners(better.reading, accepted).filter((id) => id !== person)
    : [];
  const kept = listValidSigners(worse.reading, accepted);
  const lost = [...coSigners.filter((id) => !kept.includes(id)), ...(worse.rejection ? [person] : [])];

  return lost.length > 0
    ? { about: 'powers', people: lost }
    : { about: 'sufficiency', people: [...coSigners, person] };
};

/** Evaluates one signature. It needs a reviewer if the data from before and after it give different results. */
const judgeSignature = (judging: Judging, { person, readings, answer }: Signature): Judged => {
  const { earlier, later, current, listed } = readings;

  // An end date that the partner once reported still applies after it stops listing the former
  // representative.
  const dated = [current, listed].find((reading) => isExcludedByDate(reading, person));
  if (dated) return judge(judging, dated, person);

  const before = judge(judging, earlier, person);
  if (later === earlier) return before;

  const after = judge(judging, later, person);
  if (rank(before) === rank(after)) return before;
  return chooseByAnswer(answer, before, after);
};

/**
 * Evaluates a signature on paper, which counts if the signer had the power at some moment of its day. Anyone can
 * write an earlier day on a paper, so it needs a reviewer if it would be worth less on the day of its report.
 * @param isDayConfirmed whether a reviewer has confirmed a signature of the same day
 */
const judgeOnPaper = (judging: Judging, signature: Signature, isDayConfirmed: boolean): Judged => {
  const { person, readings, onDay = [], answer } = signature;

  const results = onDay.map((moment) => judgeSignature(judging, { ...signature, readings: moment }));
  const doubtful = results.find(({ ifConfirmed }) => ifConfirmed);
  if (doubtful) return doubtful;

  const onItsDay = results.reduce((best, one) => (rank(one) > rank(best) ? one : best));
  const atReport = judge(judging, readings.later, person);

  const isVouchedFor = isDayConfirmed && atReport.rejection === null;
  const hasLost = rank(onItsDay) > rank(atReport) && !isVouchedFor;
  // The mandate of that day may have a clause that was never reviewed.
  const wasUnclear = rank(onItsDay) < rank(atReport) && onItsDay.reading.output.verdict === 'undetermined';
  if (!hasLost && !wasUnclear) return onItsDay;

  return chooseByAnswer(answer, onItsDay, atReport);
};

/**
 * Returns a copy of the engine input in which everyone outside `available` is suspended. Companies that act
 * as representatives can still sign through the available people.
 */
export const restrictedTo = (input: QuorumInput, available: ReadonlySet<string>): QuorumInput => ({
  ...input,
  people: input.people.map((person) =>
    person.company || available.has(person.id)
      ? person
      : { ...person, reservations: [{ kind: 'suspended' }] },
  ),
});

/**
 * Returns the sets of people whose additional signatures would complete a valid combination, among those whom
 * the latest decision asks to sign.
 */
const findCompletions = async (
  decide: Decide,
  { reading, signers }: PartyNow,
  signed: string[],
): Promise<string[][]> => {
  const output = await decide({ ...restrictedTo(reading.input, new Set([...signed, ...signers])), signed });
  return output.verdict === 'quorum' ? (output.signed?.completions ?? []) : [];
};

/**
 * Whether these signatures formed a valid combination under the mandate in force when any one of them was
 * made.
 */
const wereSufficient = (valid: readonly Accepted[]): boolean =>
  [...new Set(valid.map(({ reading }) => reading))].some((reading) =>
    isSufficient(reading, listValidSigners(reading, valid)),
  );

/**
 * Judges each signature at its own time, given those accepted before it. One that needs a reviewer gets its worse
 * result, so a party that is complete needs no answer. It leaves `completions` empty.
 */
const judgeInOrder = (signatures: readonly Signature[], now: PartyNow): PartySufficiency => {
  const getPaperDay = ({ onDay }: Signature) => onDay?.at(-1)?.earlier.input.at;
  const confirmedDays = new Set(signatures.filter(({ answer }) => answer).map(getPaperDay));

  const accepted: Accepted[] = [];
  const result: PartySufficiency = {
    completedAt: null,
    completions: [],
    rejections: [],
    doubts: [],
    accepted,
  };

  for (const [index, signature] of signatures.entries()) {
    const { person, signedAt } = signature;
    if (now.deadline !== null && signedAt >= now.deadline) {
      result.rejections.push('after_deadline');
      continue;
    }
    if (!signature.isForParty) {
      result.rejections.push('not_a_representative');
      continue;
    }

    const judging = { now, accepted };
    const judged = signature.onDay
      ? judgeOnPaper(judging, signature, confirmedDays.has(getPaperDay(signature)))
      : judgeSignature(judging, signature);

    if (judged.ifConfirmed) {
      result.doubts.push({ index, ...explainDoubt(judging, person, judged, judged.ifConfirmed) });
    }
    if (judged.rejection === null && signature.awaitsChange) {
      result.rejections.push('unconfirmed');
      continue;
    }

    result.rejections.push(judged.rejection && judged.ifConfirmed ? 'unconfirmed' : judged.rejection);
    if (judged.rejection) continue;

    const { reading } = judged;
    accepted.push({ index, person, reading, groups: powersOf(reading, person) ?? [] });
    if (!judged.completes || result.completedAt) continue;

    result.completedAt = signedAt;
    for (const one of accepted) {
      if (!stillCounts(reading, one)) result.rejections[one.index] = 'power_ended';
    }
  }
  if (result.completedAt) return result;

  for (const { index } of result.doubts) result.rejections[index] = 'unconfirmed';
  return { ...result, accepted: accepted.filter(({ index }) => result.rejections[index] === null) };
};

/**
 * Checks signatures against a party's powers, each at the instant when it was made ("When a signature counts" in
 * `docs/reference/signing-rules.md`). They are sufficient from the first instant at which those that count contain a combination.
 * @param signatures oldest first
 */
export const checkParty = async (
  decide: Decide,
  signatures: readonly Signature[],
  now: PartyNow,
): Promise<PartySufficiency> => {
  const result = judgeInOrder(signatures, now);
  if (result.completedAt) return { ...result, doubts: [] };

  const valid = result.accepted.filter((one) => stillCounts(now.reading, one));
  for (const one of result.accepted) {
    if (!valid.includes(one)) result.rejections[one.index] = 'power_ended';
  }

  while (isSufficient(now.reading, listValidSigners(now.reading, valid))) {
    // If the signatures were also sufficient when they were made, a mandate correction has restored a
    // signer's power, so the party is complete.
    if (wereSufficient(valid)) return { ...result, completedAt: now.at, doubts: [] };

    // Otherwise the signing rule was relaxed after these signatures. The last signature did not complete a
    // combination when it was made, so that person must sign again.
    const last = valid.pop() as Accepted;
    result.rejections[last.index] = 'no_power';
  }

  // Whoever has signed and awaits a change is listed as missing only if nobody else can complete the party.
  const waiting = new Set(signatures.filter(({ awaitsChange }) => awaitsChange).map(({ person }) => person));
  const signed = listValidSigners(now.reading, valid);
  const others = new Set([...now.signers].filter((person) => !waiting.has(person)));
  const byOthers = await findCompletions(decide, { ...now, signers: others }, signed);

  const needsWaiting = byOthers.length === 0 && waiting.size > 0;
  return { ...result, completions: needsWaiting ? await findCompletions(decide, now, signed) : byOthers };
};
