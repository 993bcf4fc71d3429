import type { Invitation, Order, OrderParty } from '../../../../src/client/openapi.ts';
import { together } from '../../words/decision.ts';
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

/** Returns a person's signature for a party: the one that counts, or else the latest. */
export const signatureOf = ({ signing }: Pick<Order, 'signing'>, { document }: OrderParty, id: string) => {
  const own = (signing?.signatures ?? []).filter(
    ({ person, parties }) => person === id && (!parties || parties.includes(document)),
  );
  return own.find(({ counts }) => counts) ?? own.at(-1);
};

/** The server lists at most this many ways to complete a party. */
const maxWays = 5;

/** Names the people whom no invitation reached, if the order cannot be completed without them. */
const unreachedNames = ({ signing, parties }: Order, invitations: readonly Invitation[]): string[] => {
  const isUnreached = (id: string): boolean =>
    invitations.some(({ person, status }) => person === id && ['failed', 'no_address'].includes(status));
  const needed = (signing?.missing ?? [])
    .filter(({ anyOf }) => anyOf.length < maxWays && anyOf.every((way) => way.some(isUnreached)))
    .flatMap(({ anyOf }) => anyOf.flat().filter(isUnreached));

  const people = parties.flatMap((party) => party.presentation.people);
  return [...new Set(people.filter(({ id }) => needed.includes(id)).map(({ name }) => name))];
};

/** The result at the top of an order. While it may be signed, its checklist has the progress, and the rule follows. */
export const orderVerdict = (
  order: Order,
  invitations: readonly Invitation[] = [],
): ReturnType<typeof verdictOf> => {
  const verdict = verdictOf(order);
  const { signable, signersDeclared, details } = order.presentation;
  const [requester] = order.parties;
  if (!signable || !requester) return verdict;

  const shown = {
    ...verdict,
    title: verdict.title.replace(requester.presentation.headline, () => whoSigns(requester).sentence),
    // The first detail warns that nobody has checked declared signers.
    detail: signersDeclared ? (details[0] ?? '') : '',
  };

  const unreached = unreachedNames(order, invitations);
  if (unreached.length === 0) {
    return shown;
  }

  const advice = `A ordem está parada: falta convidar ${together(unreached)}. Corrija o e-mail abaixo.`;
  return { ...shown, tone: 'warn', detail: `${advice} ${shown.detail}`.trim() };
};
