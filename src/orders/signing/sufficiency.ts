import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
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
 * Source data for one instant: the responses before (`earlier`) and after it (`later`), and the `current`
 * one. They are the same object if the source keeps history. `listed` is the latest response since then that
 * still lists the signer, or else the current one.
 */
export type Sources<T> = { earlier: T; later: T; current: T; listed: T };

export type Signature = {
  person: string;
  signedAt: Date;
  readings: Sources<Reading>;
  /**
   * The reviewer's answer to whether the signer had the power, used if the readings disagree. Undefined if
   * unanswered.
   */
  answer: boolean | undefined;
};

/** The current state of a party. */
export type PartyNow = {
  at: Date;
  reading: Reading;
  /** The people whom the latest decision asks to sign. */
  signers: ReadonlySet<string>;
  /** The people whom any decision with a quorum asked to sign. Limits were reserved only for them. */
  asked: ReadonlySet<string>;
  /** Whether any decision had the person as a representative. */
  isKnown: (person: string) => boolean;
  deadline: Date | null;
};

export type PartySufficiency = {
  /** When the signatures first formed a combination; null if they have not. */
  completedAt: Date | null;
  /** Sets of people, any one of which would complete the signatures now. At most five. */
  completions: string[][];
  /** The rejection reason of each signature, by index, or null if it counts. */
  rejections: (RejectionReason | null)[];
  /** The indexes of the signatures that need a reviewer's answer. */
  doubts: number[];
  /** The signatures whose signers had the power, with the reading that says so. */
  accepted: readonly Accepted[];
};

type Decide = (input: QuorumInput) => Promise<QuorumOutput>;
type Accepted = { index: number; person: string; groups: readonly string[]; reading: Reading };
type Judged = { reading: Reading; rejection: RejectionReason | null; completes: boolean };
type Judging = { decide: Decide; now: PartyNow; accepted: readonly Accepted[] };

const rejectionOf = (reading: Reading, person: string, now: PartyNow): RejectionReason | null => {
  const status = statusOf(reading, person);
  if (status === undefined && !now.isKnown(person)) return 'not_a_representative';
  const awaitsReview =
    now.reading.output.verdict === 'undetermined' && statusOf(now.reading, person) === 'uncertain';
  if (status === 'uncertain' && awaitsReview) return 'unconfirmed';
  const groups = powersOf(reading, person);
  if (groups === null) return 'no_power';
  if (restsOnUnreadClause(reading, person)) {
    // A free-text clause cannot empower someone who is out of office, and is not reviewed if the other rules
    // give a quorum.
    if (groups.length === 0 || reading.output.verdict === 'quorum') return 'no_power';
    if (now.reading.output.verdict === 'undetermined') return 'unconfirmed';
  }
  return !now.asked.has(person) && hasPeriodLimits(reading.input) ? 'limit_not_reserved' : null;
};

/** An earlier signature counts later only if the signer still has power, and through no group they joined since. */
const stillCounts = (reading: Reading, { person, groups }: Accepted): boolean =>
  powersOf(reading, person)?.every((group) => groups.includes(group)) ?? false;

const signedIn = (reading: Reading, accepted: readonly Accepted[]): string[] => [
  ...new Set(accepted.filter((one) => stillCounts(reading, one)).map(({ person }) => person)),
];

const isSufficient = async (decide: Decide, reading: Reading, signed: string[]): Promise<boolean> => {
  if (signed.length === 0 || reading.output.verdict !== 'quorum') return false;
  return (await decide({ ...reading.input, signed, limit: 1 })).signed?.sufficient === true;
};

const judge = async (
  { decide, now, accepted }: Judging,
  reading: Reading,
  person: string,
): Promise<Judged> => {
  const rejection = rejectionOf(reading, person, now);
  const signed = [...new Set([...signedIn(reading, accepted), person])];
  return { reading, rejection, completes: !rejection && (await isSufficient(decide, reading, signed)) };
};

const rank = ({ rejection, completes }: Judged): number => Number(rejection === null) + Number(completes);

/** Judges one signature. Null if the source changed around it in a way that matters, and no reviewer has answered. */
const judgeSignature = async (
  judging: Judging,
  { person, readings, answer }: Signature,
): Promise<Judged | null> => {
  const { earlier, later, current, listed } = readings;
  // An end date that the partner once reported still applies after it stops listing the former
  // representative.
  const dated = [current, listed].find((reading) => isExcludedByDate(reading, person));
  if (dated) return judge(judging, dated, person);
  const before = await judge(judging, earlier, person);
  if (later === earlier) return before;
  const after = await judge(judging, later, person);
  if (rank(before) === rank(after)) return before;
  if (answer === undefined) return null;
  return rank(before) > rank(after) === answer ? before : after;
};

/** The input in which only these people, and companies through them, are available to sign. */
export const restrictedTo = (input: QuorumInput, available: ReadonlySet<string>): QuorumInput => ({
  ...input,
  people: input.people.map((person) =>
    person.company || available.has(person.id)
      ? person
      : { ...person, reservations: [{ kind: 'suspended' }] },
  ),
});

/** Returns the sets of people who would complete the signatures, among the latest decision's signers. */
const completionsOf = async (
  decide: Decide,
  { reading, signers }: PartyNow,
  signed: string[],
): Promise<string[][]> => {
  const output = await decide({ ...restrictedTo(reading.input, new Set([...signed, ...signers])), signed });
  return output.verdict === 'quorum' ? (output.signed?.completions ?? []) : [];
};

/** Whether these signatures were a combination under the mandate at the time of one of them. */
const wereSufficient = async (decide: Decide, valid: readonly Accepted[]): Promise<boolean> => {
  for (const reading of new Set(valid.map((one) => one.reading)))
    if (await isSufficient(decide, reading, signedIn(reading, valid))) return true;
  return false;
};

/**
 * Checks signatures against a party's powers, each at the instant when it was made ("When a signature counts" in
 * `docs/desk/signing-rules.md`). They are sufficient from the first instant at which those that count contain a combination.
 * @param signatures oldest first
 */
export const checkParty = async (
  decide: Decide,
  signatures: readonly Signature[],
  now: PartyNow,
): Promise<PartySufficiency> => {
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
    const judged = await judgeSignature({ decide, now, accepted }, signature);
    result.rejections.push(judged ? judged.rejection : 'unconfirmed');
    if (!judged) result.doubts.push(index);
    if (!judged || judged.rejection) continue;
    const { reading } = judged;
    accepted.push({ index, person, reading, groups: powersOf(reading, person) ?? [] });
    if (judged.completes) result.completedAt ??= signedAt;
  }
  if (result.completedAt) return { ...result, doubts: [] };

  const valid = accepted.filter((one) => stillCounts(now.reading, one));
  for (const one of accepted) if (!valid.includes(one)) result.rejections[one.index] = 'power_ended';
  while (await isSufficient(decide, now.reading, signedIn(now.reading, valid))) {
    // A correction has restored a signer's power.
    if (await wereSufficient(decide, valid)) return { ...result, completedAt: now.at, doubts: [] };
    // The rule was relaxed since. The last signer could not have completed it then, and must sign again.
    const last = valid.pop() as Accepted;
    result.rejections[last.index] = 'no_power';
  }
  return { ...result, completions: await completionsOf(decide, now, signedIn(now.reading, valid)) };
};
