import { joinCombinations, type Language, presentActs } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { type ActRef, actsOf, decidingAct, type OpenOrder, peopleOfActs, refOf } from '../model.ts';
import { joinByParty } from '../presentation/acts.ts';
import type { Ground } from '../presentation/schema.ts';
import type { OrderView } from './schema.ts';

type PartyView = OrderView['parties'][number];

/** Lists each mandate once, with what any of the acts cites from it. */
const joinGrounds = (grounds: readonly Ground[]): Ground[] => {
  const joined = new Map<string, Ground>();
  for (const ground of grounds) {
    const all = [...(joined.get(ground.text)?.citations ?? []), ...ground.citations];
    const distinct = new Map(all.map((citation) => [canonicalJson(citation), citation]));
    joined.set(ground.text, { ...ground, citations: [...distinct.values()] });
  }
  return [...joined.values()];
};

/** Turns the views of an order's acts into one entry for each party. */
export const partiesView = (
  order: Pick<OpenOrder, 'request' | 'terms'> & { language: Language },
  views: readonly PartyView[],
): PartyView[] =>
  joinByParty(order, views, (acts) => {
    const { power: _power, powerName: _name, furtherAct: _index, ...deciding } = decidingAct(acts);
    const { minimal, total } = joinCombinations(acts.map(({ combinations }) => combinations));
    const grounds = joinGrounds(acts.flatMap(({ presentation }) => presentation.grounds ?? []));

    return {
      ...deciding,
      people: peopleOfActs(acts, ({ people }) => people),
      combinations: minimal,
      combinationsTotal: total,
      presentation: {
        ...presentActs(acts, order.language),
        role: deciding.presentation.role,
        reviews: acts.flatMap(({ powerName, presentation }) =>
          presentation.reviews.map((text) => `${powerName}: ${text}`),
        ),
        ...(deciding.verdict === 'quorum' && grounds.length > 0 && { grounds }),
      },
      acts,
    };
  });

/** An act's view. Only those of a party with several acts have a name. */
export type ActView = PartyView & { powerName?: string };

/** The inverse of `partiesView`: one view for each act, in the order of the stored decisions. */
export const actViews = ({ parties }: Pick<OrderView, 'parties'>): ActView[] => {
  const own = parties.map((party) => party.acts?.[0] ?? party);
  const further = parties.flatMap(({ acts = [] }) => acts.slice(1));
  return [...own, ...further.sort((one, other) => (one.furtherAct ?? 0) - (other.furtherAct ?? 0))];
};

/** Returns the index in `actViews` of the act that a request or response refers to, or -1. */
export const actIndex = (order: OrderView, { party, furtherAct }: ActRef): number =>
  actsOf(order).findIndex((_, index, acts) => {
    const ref = refOf(acts, index);
    return ref.party === party && ref.furtherAct === furtherAct;
  });
