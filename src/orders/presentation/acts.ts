import { actTerms, givesGuarantee, partyPower } from '../decide/party-act.ts';
import { actsOf, byParty, type OpenOrder, type OrderParty, type PerAct } from '../model.ts';

type Order = Pick<OpenOrder, 'request' | 'terms'>;
type ActLabel = { power: string; powerName: string; furtherAct?: number };

const guaranteeNames = { aval: 'Aval', fianca: 'Fiança' };

const nameOf = (order: Order, party: OrderParty): string | undefined => {
  if (party.further || party.role === 'requester') return actTerms(order, party).powerName;
  return givesGuarantee(order, party)
    ? order.terms.guarantorPowerName
    : guaranteeNames[order.terms.guarantee];
};

const labelOf = (order: Order, party: OrderParty): ActLabel => {
  const power = partyPower(order, party);
  return {
    power,
    powerName: nameOf(order, party) ?? power,
    ...(party.further && { furtherAct: party.further.furtherAct }),
  };
};

/** Turns one item for each act into one for each party. `join` gets those of a party with several, with their acts' names. */
export const joinByParty = <Item extends object>(
  order: Order,
  items: readonly Item[],
  join: (acts: PerAct<Item & ActLabel>) => Item,
): Item[] => {
  if (!order.terms.furtherActs) return [...items];

  const acts = actsOf(order.request);
  const labelled = items.map((item, index) => ({ ...labelOf(order, acts[index] as OrderParty), ...item }));
  return byParty(acts, labelled).map((own, party) => (own.length > 1 ? join(own) : (items[party] as Item)));
};
