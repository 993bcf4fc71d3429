import type { Order, ReviewQuestion } from '../../../../src/client/openapi.ts';
import type { Body } from '../../api/client.ts';
import { amount, centsOf, isoDay, plainDocument } from '../../format.ts';
import { type Alternative, minOf } from '../../parts/alternatives.ts';

type Review = Body<'POST /v1/orders/{orderKey}/review'>;
type Settlement = Review['settlements'][number];

/**
 * The reviewer's answer to one question. The outcome `named` means that the reviewer identified a signer's
 * spouse or legal assistant.
 */
export type Answer = {
  readonly outcome: 'applies' | 'does_not_apply' | 'holds' | 'does_not_hold' | 'renewed' | 'ended' | 'named';
  /**
   * The signer combinations, any one of which is sufficient. Set if the question is about a rule that permits
   * the act, and the reviewer answers that the rule applies.
   */
  readonly alternatives?: readonly Alternative[];
  readonly cpf?: string;
  readonly name?: string;
  readonly email?: string;
};

export type ReviewState = {
  readonly answers: Readonly<Record<string, Answer>>;
  readonly reason: string;
  readonly evidence: string;
  /** The hash of the cited document, or empty. */
  readonly document: string;
  /** Whether the reviewer's answers also apply to later orders that raise the same questions. */
  readonly keeps: boolean;
  readonly sameContract: boolean;
  readonly until: string;
  readonly ceiling: string;
};

const keptDays = 90;

export const emptyReview = (
  { amountCents, contractId }: Pick<Order, 'amountCents' | 'contractId'>,
  now = new Date(),
): ReviewState => ({
  answers: {},
  reason: '',
  evidence: '',
  document: '',
  keeps: false,
  sameContract: contractId !== null,
  until: isoDay(new Date(now.getTime() + keptDays * 86_400_000)),
  ceiling: amount(amountCents ?? 0),
});

/**
 * Returns a question's key. It includes the wording, so that a drafted answer is dropped if the question is
 * reworded.
 */
export const keyOf = (question: ReviewQuestion): string =>
  JSON.stringify([
    question.party,
    question.kind,
    'rule' in question && question.rule,
    'fact' in question && question.fact,
    'person' in question && question.person.id,
    'group' in question && question.group?.id,
    'reservation' in question && question.reservation,
    'text' in question && question.text,
    'endedAt' in question && question.endedAt,
    ...(question.furtherAct === undefined ? [] : [question.furtherAct]),
  ]);

/** The name of the act that a question is about, if its party has several. */
export const actNameOf = ({ party, furtherAct }: ReviewQuestion, { parties }: Order): string | undefined =>
  parties[party]?.acts?.find((act) => act.furtherAct === furtherAct)?.powerName;

export const needsAlternatives = (question: ReviewQuestion, answer: Answer | undefined): boolean =>
  question.kind === 'rule' && question.effect === 'permit' && answer?.outcome === 'applies';

const settlementOf = (question: ReviewQuestion, answer: Answer): Settlement => {
  const { party, furtherAct } = question;
  const act = { party, ...(furtherAct !== undefined && { furtherAct }) };
  const outcome = answer.outcome === 'applies' ? 'applies' : 'does_not_apply';
  switch (question.kind) {
    case 'fact':
      return {
        kind: 'fact',
        ...act,
        fact: question.fact,
        outcome: answer.outcome === 'holds' ? 'holds' : 'does_not_hold',
      };
    case 'term':
      return {
        kind: 'term',
        ...act,
        person: question.person.id,
        group: question.group.id,
        outcome: answer.outcome === 'renewed' ? 'renewed' : 'ended',
      };
    case 'rule': {
      const alternatives = (answer.alternatives ?? []).map(({ requires }, index) => ({
        id: `revisada-${index + 1}`,
        requires: requires.map(({ group, min }) => ({ group, min: minOf(min) })),
      }));
      return {
        kind: 'rule',
        ...act,
        rule: question.rule,
        outcome,
        ...(needsAlternatives(question, answer) && { alternatives }),
      };
    }
    default: {
      const doubt = { ...act, person: question.person.id, reservation: question.reservation };
      if (question.kind === 'reservation')
        return {
          kind: 'reservation',
          ...doubt,
          ...(question.group && { group: question.group.id }),
          outcome,
        };
      if (answer.outcome !== 'named') return { kind: 'reservation', ...doubt, outcome };
      const cpf = question.doubt !== 'unlisted' && { cpf: plainDocument(answer.cpf ?? '') };
      return {
        kind: 'relative',
        ...doubt,
        ...cpf,
        name: answer.name?.trim() ?? '',
        email: answer.email?.trim() ?? '',
      };
    }
  }
};

/**
 * Returns the questions that the reviewer has answered, with their answers, in the order in which the review
 * request sends them.
 */
export const answered = (
  questions: readonly ReviewQuestion[],
  { answers }: ReviewState,
): [ReviewQuestion, Answer][] =>
  questions.flatMap((question) => {
    const answer = answers[keyOf(question)];
    return answer ? [[question, answer]] : [];
  });

/**
 * Builds the request that submits a review. The reviewer may let later orders reuse the answers up to a
 * maximum amount; if that amount cannot be parsed, it is sent as -1, so that the API rejects that field.
 */
export const reviewBody = (questions: readonly ReviewQuestion[], state: ReviewState): Review => ({
  reason: state.reason.trim(),
  evidence: state.evidence.trim(),
  settlements: answered(questions, state).map(([question, answer]) => settlementOf(question, answer)),
  ...(state.document && { document: state.document }),
  ...(state.keeps && {
    keep: { until: state.until, upToCents: centsOf(state.ceiling) ?? -1, sameContract: state.sameContract },
  }),
});

/**
 * Converts an answer stored by an earlier review (a `Settlement`) to the form's format. Returns undefined if
 * the form cannot represent it.
 */
export const answerFrom = (settlement: Settlement): Answer | undefined => {
  if (settlement.kind === 'relative')
    return { outcome: 'named', cpf: settlement.cpf, name: settlement.name, email: settlement.email };
  if (settlement.kind !== 'rule' || !settlement.alternatives) return { outcome: settlement.outcome };
  const isPlain = settlement.alternatives.every(
    ({ id: _id, requires = [], ...rest }) =>
      Object.keys(rest).length === 0 && requires.every(({ by }) => !by),
  );
  const alternatives = settlement.alternatives.map(({ requires = [] }, index) => ({
    id: index + 1,
    requires: requires.map(({ group, min }, at) => ({ id: at + 1, group, min: String(min) })),
  }));
  return isPlain ? { outcome: settlement.outcome, alternatives } : undefined;
};

/** Whether a question, or its answer, is about the date of a signature rather than the company's rules. */
export const isAboutSignature = (one: { kind: string; fact?: string }): boolean =>
  one.fact?.startsWith('signature:') ?? false;
