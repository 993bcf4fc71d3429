import type { Order, OrderParty } from '../../../../src/client/openapi.ts';
import { verdictOf } from '../../words/order-state.ts';
import { combinationLines } from '../companies/words/combinations.ts';

/** Up to this many combinations, the server's headline names them all. */
const maxNamed = 3;

/** Says who signs for a party in one sentence. `unsaid` has the combinations if no sentence covers them. */
export const whoSigns = ({ people, presentation }: OrderParty): { sentence: string; unsaid: string[][] } => {
  const { headline, combinations, combinationsTotal } = presentation;
  const nameOf = (id: string): string => people.find((person) => person.id === id)?.name ?? 'pessoa sem nome';
  const sets = combinations.map((combination) => combination.people.map(nameOf));

  const isNamed = combinationsTotal <= maxNamed;
  const repeatsName = combinationsTotal > 1 && sets.flat().some((name) => headline.split(name).length > 2);
  const [line] = combinationLines(sets);
  if (line?.covers === combinationsTotal && (!isNamed || repeatsName))
    return { sentence: `Podem assinar: ${line.text}`, unsaid: [] };

  return { sentence: headline, unsaid: isNamed ? [] : sets };
};

/** The result at the top of an order. While it may be signed, its checklist has the progress, and the rule follows. */
export const orderVerdict = (order: Order): ReturnType<typeof verdictOf> => {
  const verdict = verdictOf(order);
  const { signable, signersDeclared, details } = order.presentation;
  const [requester] = order.parties;
  if (!signable || !requester) return verdict;

  return {
    ...verdict,
    title: verdict.title.replace(requester.presentation.headline, () => whoSigns(requester).sentence),
    // The first detail warns that nobody has checked declared signers.
    detail: signersDeclared ? (details[0] ?? '') : '',
  };
};
