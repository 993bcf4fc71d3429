import { type Attributes, type AttributeValue, type Item, setAttribute, textOf } from '../dynamodb/item.ts';
import { withoutParticipantSources } from '../mapping/rename.ts';
import type { Finder } from './pii-scan.ts';

export const anonymousId = 'anonimizado';

type Clean = ((text: string) => string) & { readonly clientId?: string | undefined };

/**
 * The attributes that an order keeps when its requester is anonymised, because they are used to count and
 * find orders. They contain no free text.
 */
const plain = ['ordem_id', 'area_id', 'data_criacao', 'data_atualizacao', 'status_ordem', 'versao', 'regras'];
const fixed = ['ordem_id', 'area_id', 'data_criacao', 'data_atualizacao', 'status_ordem'];

/**
 * Anonymises a person in an order. Their id and other identifiers are replaced in all text. Their participant
 * entry, or the whole order if they requested it, is reduced to the attributes needed for counting orders.
 */
export const anonymous = (order: Item, clientId: string | undefined, finder: Finder): Item => {
  const item = withoutParticipantSources(order);
  const clean = cleaner(clientId, finder);
  const isRequester = textOf(item.cliente_requisitante_id) === clientId;
  const kept: Record<string, AttributeValue> = {};
  for (const name of Object.keys(item)) {
    const value = item[name] as AttributeValue;
    if (name === 'cliente_requisitante_id') kept[name] = isRequester ? { S: anonymousId } : value;
    else if (name === 'participantes') kept[name] = withoutPerson(value, clientId, clean);
    else if (plain.includes(name) || !isRequester) setAttribute(kept, name, withoutText(value, clean));
  }
  return kept;
};

/** Replaces every mention of the person in another client's order, and changes nothing else. */
export const withoutMentions = (item: Item, finder: Finder): Item => {
  const clean = cleaner(undefined, finder);
  const kept: Record<string, AttributeValue> = {};
  for (const name of Object.keys(item)) {
    const value = item[name] as AttributeValue;
    setAttribute(kept, clean(name), fixed.includes(name) ? value : withoutText(value, clean));
  }
  return kept;
};

const cleaner = (clientId: string | undefined, finder: Finder): Clean => {
  const identified = (text: string): string => finder.clean(text, anonymousId);
  if (clientId === undefined || clientId === '') return identified;
  return Object.assign((text: string) => identified(text.replaceAll(clientId, anonymousId)), { clientId });
};

const withoutPerson = (
  participants: AttributeValue,
  clientId: string | undefined,
  clean: Clean,
): AttributeValue => {
  const within = (value: AttributeValue): AttributeValue => withoutPerson(value, clientId, clean);
  if ('L' in participants) return { L: participants.L.map(within) };
  if ('M' in participants) {
    const { cliente_participante_id: id, papel } = participants.M;
    if (id === undefined) return { M: mapValues(participants.M, clean, within) };
    if (textOf(id) !== clientId)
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
  if ('N' in value) return value.N === clean.clientId ? { S: anonymousId } : value;
  if ('NS' in value && value.NS.some((each) => each === clean.clientId))
    return { SS: value.NS.map((each) => (each === clean.clientId ? anonymousId : each)) };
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
