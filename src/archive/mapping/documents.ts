// Gives the ids of an order's parties their archived form. The item as it was stored can still be rebuilt.

import { type AttributeValue, canonicalItem, type Item, mark, storedItem, textOf } from '../items/item.ts';
import type { IdKind } from '../items/party-ids.ts';
import { archivedId, type IdKinds, idKindsOf } from '../items/party-ids.ts';
import { partiesOf } from '../items/row-codec.ts';
import { isAdded, withConverted, withRecord } from './rename.ts';

const idKey = 'cliente_participante_id';

type Convert = (id: string) => string;

/** Converts the ids in a copy of the participants, in any of the forms that `idsIn` reads. */
const withIds = (value: AttributeValue, convert: Convert): AttributeValue => {
  const within = (inner: AttributeValue): AttributeValue => withIds(inner, convert);

  if ('L' in value) {
    return { L: value.L.map(within) };
  }
  if ('SS' in value || 'NS' in value) {
    return { L: ('SS' in value ? value.SS : value.NS).map((id) => ({ S: convert(id) })) };
  }
  if ('M' in value) {
    const hasId = value.M[idKey] !== undefined;
    const members = Object.entries(value.M).map(([name, member]) => {
      const holdsIds = hasId ? name === idKey : 'M' in member;
      return [name, holdsIds ? within(member) : member];
    });
    return { M: Object.fromEntries(members) };
  }

  const id = textOf(value);
  return id === undefined ? value : { S: convert(id) };
};

const entryWithId = (entry: AttributeValue, convert: Convert): AttributeValue => {
  const id = 'M' in entry ? textOf(entry.M[idKey]) : undefined;
  const isSame = !('M' in entry) || id === undefined || convert(id) === id;
  return isSame ? entry : { M: withConverted(entry.M, idKey, { S: convert(id) }) };
};

const withParticipants = (order: Item, participants: AttributeValue, convert: Convert): Item => {
  const entries = 'L' in participants ? participants.L : [];
  const isListOfEntries = entries.length > 0 && entries.every((entry) => 'M' in entry);
  if (isAdded(order, 'participantes') || !isListOfEntries) {
    return withConverted(order, 'participantes', withIds(participants, convert));
  }

  // An entry's own record is read only if the order has one too.
  const marked = withRecord(order);
  return { ...marked, participantes: { L: entries.map((entry) => entryWithId(entry, convert)) } };
};

/** An erasure can leave entries that record their renames in an order that does not. Marking it would change its hash. */
export const mayBeConverted = ({ [mark]: record, participantes }: Item): boolean =>
  record !== undefined ||
  !(
    participantes &&
    'L' in participantes &&
    participantes.L.some((entry) => 'M' in entry && mark in entry.M)
  );

/** Returns a standard order with its parties' ids converted; the order itself if none changes. */
export const withPartyIds = (order: Item, convert: Record<keyof IdKinds, Convert>): Item => {
  const { cliente_requisitante_id: requester, cliente_participante_id: participants } = partiesOf(order);

  const S = requester === null ? null : convert.requester(requester);
  const named =
    S === null || S === requester ? order : withConverted(order, 'cliente_requisitante_id', { S });

  return named.participantes && participants?.some((id) => convert.participant(id) !== id)
    ? withParticipants(named, named.participantes, convert.participant)
    : named;
};

/** Returns a standard order with each CPF and CNPJ of its parties in one form; the order itself if they have it. */
export const withDocuments = (order: Item, kinds: IdKinds): Item => {
  const converter =
    (kind: IdKind): Convert =>
    (id) =>
      archivedId(id, kind, () => canonicalItem(storedItem(order)).includes(`{"N":"${id}"}`));

  const converted = withPartyIds(order, {
    requester: converter(kinds.requester),
    participant: converter(kinds.participant),
  });
  return converted === order || mayBeConverted(order) ? converted : order;
};

/** Enough orders to tell documents from codes. */
const sampledOrders = 200;

/** Completes the kinds that are known of a table with what some of its orders show. */
export const withSampledKinds = (known: IdKinds, orders: readonly Item[]): IdKinds => {
  const isKnown = known.requester && known.participant;
  const seen = isKnown ? {} : idKindsOf(orders.slice(0, sampledOrders).map(partiesOf));
  return { requester: known.requester ?? seen.requester, participant: known.participant ?? seen.participant };
};
