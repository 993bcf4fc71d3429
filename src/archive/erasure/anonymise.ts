import { documentSpellings, readDocument } from '../../shared/written/document.ts';
import {
  type Attributes,
  type AttributeValue,
  canonicalItem,
  type Item,
  setAttribute,
  textOf,
} from '../items/item.ts';
import { bareId } from '../items/party-ids.ts';
import { rowOf } from '../items/row-codec.ts';
import { withoutParticipantSources } from '../mapping/rename.ts';
import { isClient } from './client-id.ts';
import { withoutNames } from './names.ts';
import { type Finder, openFinder } from './pii-scan.ts';

export const anonymousId = 'anonimizado';

type Clean = ((text: string) => string) & { readonly isPerson: (id: string | undefined) => boolean };

/**
 * The attributes that an order keeps when its requester is anonymised, because they are used to count and
 * find orders. They contain no free text.
 */
const plain = ['ordem_id', 'area_id', 'data_criacao', 'data_atualizacao', 'status_ordem', 'versao', 'regras'];
const fixed = ['ordem_id', 'area_id', 'data_criacao', 'data_atualizacao', 'status_ordem'];

/**
 * Anonymises a person in an order. Their id, name and other identifiers are replaced in all text. Their participant
 * entry, or the whole order if they requested it, is reduced to the attributes needed for counting orders.
 */
export const anonymous = (order: Item, clientId: string, finder: Finder): Item => {
  const clean = cleaner(clientId, finder);
  const item = withoutParticipantSources(nameless(order, clean, finder));
  const isRequester = clean.isPerson(textOf(item.cliente_requisitante_id));
  const kept: Record<string, AttributeValue> = {};
  for (const name of Object.keys(item)) {
    const value = item[name] as AttributeValue;
    if (name === 'cliente_requisitante_id') kept[name] = isRequester ? { S: anonymousId } : value;
    else if (name === 'participantes') kept[name] = withoutPerson(value, clean);
    else if (plain.includes(name) || !isRequester) setAttribute(kept, name, withoutText(value, clean));
  }
  return kept;
};

/**
 * Replaces every mention of the person in another client's order. If a mention is the id of a participant or of the
 * requester, the rest of that party's data goes too.
 */
export const withoutMentions = (order: Item, finder: Finder): Item => {
  const clean = cleaner(undefined, finder);
  const item = nameless(order, clean, finder);
  const kept: Record<string, AttributeValue> = {};
  for (const name of Object.keys(item)) {
    const value = item[name] as AttributeValue;
    setAttribute(kept, clean(name), fixed.includes(name) ? value : withoutText(value, clean));
  }
  return withoutRemains(kept);
};

/** An identifier that an earlier erasure replaced still marks an object as an erased person's. */
const nameless = (order: Item, clean: Clean, { names: known }: Finder): Item =>
  withoutNames(order, { isOwn: (text) => clean(text) === anonymousId, known, replacement: anonymousId });

/** Anonymises the parties whose id has been replaced. */
const withoutRemains = (item: Item): Item => {
  const { cliente_requisitante_id: requester, cliente_participante_id: participants } = rowOf(item);
  const isReplaced = requester === anonymousId || participants?.includes(anonymousId);
  return isReplaced ? anonymous(item, anonymousId, openFinder([])) : item;
};

/** Whether an order still describes a party whose id has been replaced. */
export const hasRemains = (item: Item): boolean =>
  canonicalItem(withoutRemains(item)) !== canonicalItem(item);

const cleaner = (clientId: string | undefined, finder: Finder): Clean => {
  // In the person's own order, their document may also be a number, which has lost its leading zeros.
  const document = readDocument(clientId ?? '');
  const isPerson = (id: string | undefined): boolean =>
    clientId !== undefined && (isClient(id, clientId) || (document !== undefined && id === bareId(document)));
  const spellings = clientId
    ? [...new Set([clientId, ...documentSpellings(readDocument(clientId) ?? clientId)])]
    : [];
  const withoutId = (text: string): string =>
    text !== '' && isPerson(text)
      ? anonymousId
      : spellings.reduce((left, id) => left.replaceAll(id, anonymousId), text);

  return Object.assign((text: string) => finder.clean(withoutId(text), anonymousId), { isPerson });
};

const withoutPerson = (participants: AttributeValue, clean: Clean): AttributeValue => {
  const within = (value: AttributeValue): AttributeValue => withoutPerson(value, clean);
  if ('L' in participants) return { L: participants.L.map(within) };
  if ('M' in participants) {
    const { cliente_participante_id: id, papel } = participants.M;
    if (id === undefined) return { M: mapValues(participants.M, clean, within) };
    if (!clean.isPerson(textOf(id)))
      return {
        M: {
          ...mapValues(participants.M, clean, (value) => withoutText(value, clean)),
          cliente_participante_id: within(id),
        },
      };
    return {
      M: { cliente_participante_id: { S: anonymousId }, ...(papel && 'S' in papel ? { papel } : {}) },
    };
  }
  return withoutText(participants, clean);
};

/** Applies `clean` recursively to all strings and attribute names. */
const withoutText = (value: AttributeValue, clean: Clean): AttributeValue => {
  if ('S' in value) return { S: clean(value.S) };
  if ('SS' in value) return { SS: [...new Set(value.SS.map(clean))] };
  // A number cannot hold the replacement text, so one that equals the person's id becomes a string.
  if ('N' in value) return clean.isPerson(value.N) ? { S: anonymousId } : value;
  if ('NS' in value && value.NS.some(clean.isPerson))
    return { SS: value.NS.map((each) => (clean.isPerson(each) ? anonymousId : each)) };
  if ('L' in value) return { L: value.L.map((each) => withoutText(each, clean)) };
  return 'M' in value ? { M: mapValues(value.M, clean, (each) => withoutText(each, clean)) } : value;
};

const mapValues = (
  map: Attributes,
  clean: Clean,
  change: (value: AttributeValue) => AttributeValue,
): Attributes => {
  const changed: Record<string, AttributeValue> = {};
  for (const name of Object.keys(map))
    setAttribute(changed, clean(name), change(map[name] as AttributeValue));
  return changed;
};
