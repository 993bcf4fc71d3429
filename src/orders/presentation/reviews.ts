import type { Approval } from '../../partners/contract.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { type RecordedResolution, type ReviewRecord, reviewsOfParty } from '../decide/review/records.ts';
import type { OrderWording } from './wording.ts';

type Facts = {
  party: number;
  input: QuorumInput;
  reviews: readonly ReviewRecord[];
  /** Display names of people and reviewers, by id. */
  names: Readonly<Record<string, string>>;
};

/**
 * Returns one sentence for each review question answered in this order or an earlier one, and one for each
 * recorded approval.
 */
export const reviewSentences = ({ party, input, reviews, names }: Facts, words: OrderWording): string[] => {
  const { review: say } = words;
  const nameOf = (id: string): string | undefined => (Object.hasOwn(names, id) ? names[id] : undefined);
  const finding = ({ kind, person = '', outcome, text }: Omit<RecordedResolution, 'party'>): string =>
    `${say.subject(kind, nameOf(person) ?? words.unnamed)}${text ? ` (“${text}”)` : ''}: ${say.outcome(kind, outcome)}.`;
  const documents = (...given: (string | null | undefined)[]): string[] => {
    const named = [...new Set(given.filter((one) => one))].join('; ');
    return named === '' ? [] : [say.document(named.replace(/\.$/, ''))];
  };
  const own = reviewsOfParty(reviews, party).flatMap(
    ({ settlements, reviewer, reviewedAt, evidence, document }) =>
      settlements
        .filter((settlement) => settlement.party === party)
        .map((settlement) => [
          finding(settlement),
          say.by(nameOf(reviewer) ?? reviewer, words.day(reviewedAt), false),
          ...documents(evidence, document?.name),
        ]),
  );
  const reused = ((input.context?.approvals ?? []) as Approval[]).map((approval) => [
    ...('fact' in approval
      ? [
          finding({
            kind: 'fact',
            outcome: approval.holds ? 'holds' : 'does_not_hold',
            text: input.facts?.find(({ id }) => id === approval.fact)?.text ?? approval.fact,
          }),
        ]
      : [
          finding(approval.settlement as RecordedResolution),
          say.by(approval.reviewerName ?? approval.reviewer, words.day(approval.reviewedAt), true),
        ]),
    ...documents(approval.document?.name),
  ]);
  return [...own, ...reused].map((sentences) => sentences.join(' '));
};
