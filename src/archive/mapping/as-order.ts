import { standardStatus } from '../eligibility.ts';
import { type AttributeValue, type Item, mark, textOf } from '../items/item.ts';
import { centsOfReais } from './amount.ts';
import { instantText } from './dates.ts';
import { deskKeyAttribute, deskKeyIn } from './desk-key.ts';
import { identify } from './item-keys.ts';
import { type AttributeKey, attributeKeys, columnNames, type TableMapping } from './mapping.ts';
import type { EntryPlaces } from './participants.ts';
import { joinParticipants, standardEntry } from './participants.ts';
import { type Found, markOf, renamed } from './rename.ts';
import { isBlank, listAt, native, valueAt } from './values.ts';

/** The attributes without which an order cannot be archived. */
export const requiredKeys = [
  'area_id',
  'cliente_requisitante_id',
  'data_criacao',
  'data_atualizacao',
  'status_ordem',
] as const satisfies readonly AttributeKey[];

const listKeys = ['regras', 'metadados', 'notificacoes', 'logs_eventos'] as const;
const participantLists = ['participantes', 'metadados_participante', 'logs_eventos_participante'] as const;
const takesList = new Set<AttributeKey>([...listKeys, ...participantLists]);
const reserved = ['ordem_id', ...attributeKeys];

type Places = Partial<TableMapping['attributes']>;

const namesOf = (key: AttributeKey): string[] =>
  Object.hasOwn(columnNames, key) ? [key, columnNames[key as keyof typeof columnNames]] : [key];

/**
 * Finds an optional attribute: at its mapped place or, without one, under its standard name or its column's. Of several
 * places, the first with a value counts.
 */
export const findAttribute = (item: Item, places: Places, key: AttributeKey): Found | undefined => {
  const place = places[key] ?? namesOf(key).find((name) => Object.hasOwn(item, name));
  if (place === undefined) return undefined;

  const foundAt = (from: string): Found | undefined => {
    const value = takesList.has(key) ? listAt(item, from) : valueAt(item, from);
    return value && { from, value };
  };
  if (typeof place === 'string') return foundAt(place);
  return place.map(foundAt).find((found) => found && !isBlank(found.value));
};

const textValue = ({ from, value }: Found, convert = (text: string): string => text): Found => {
  const text = textOf(value);
  if (text === undefined) return { from, value };
  const S = convert(text);
  return { from, value: 'S' in value && value.S === S ? value : { S } };
};

/** Adds the amount, in cents, and the texts that describe an order to the attributes `found` so far. */
const addDescription = (item: Item, found: Map<string, Found>, places: Places): void => {
  for (const key of ['nome_requisitante', 'ato', 'motivo_encerramento'] as const) {
    const text = findAttribute(item, places, key);
    if (text) found.set(key, text);
  }

  const cents = places.valor_reais ? undefined : findAttribute(item, places, 'valor_centavos');
  const reais = places.valor_centavos ? undefined : findAttribute(item, places, 'valor_reais');
  const converted = reais && centsOfReais(reais.value);
  if (reais) found.set('valor_reais', reais);
  if (cents) found.set('valor_centavos', cents);
  else if (converted) found.set('valor_centavos', { from: reais.from, value: { N: converted } });
};

/**
 * Adds the lists and the participants to the attributes `found` so far, and renames the item.
 * `entryPlaces` is absent if the participants' entries have the standard names.
 */
const withLists = (
  item: Item,
  found: Map<string, Found>,
  places: Places,
  entryPlaces: EntryPlaces | undefined,
): Item => {
  const sources = participantLists.map((key) => findAttribute(item, places, key));
  const [listed, ...beside] = sources;
  const isInPlace =
    listed !== undefined &&
    Object.hasOwn(item, listed.from) &&
    beside.every((each) => each === undefined) &&
    native(listed.value) === listed.value &&
    !('M' in listed.value && entryPlaces);
  const first = listed ?? beside[0];
  const isJoined = first !== undefined && !isInPlace;

  if (isInPlace) found.set('participantes', listed);
  if (isJoined) {
    const [participants, metadata, events] = sources.map((each) => each && native(each.value));
    const value = joinParticipants({ participants, metadata, events }, entryPlaces ?? {});
    found.set('participantes', { from: first.from, value });
  }
  for (const key of listKeys) {
    const list = findAttribute(item, places, key);
    if (list) found.set(key, { from: list.from, value: native(list.value) });
  }

  const participantSources = isJoined ? sources.flatMap((each) => each?.from ?? []) : [];
  const order = renamed(item, { found, reserved, participantSources });
  if (!isInPlace || !('L' in listed.value)) return order;

  const entry = (value: AttributeValue): AttributeValue =>
    'M' in value ? { M: standardEntry(value.M, entryPlaces ?? {}) } : value;
  return { [mark]: markOf({}, []), ...order, participantes: { L: listed.value.L.map(entry) } };
};

/** Finds the required attributes that an item has, with a standard status and ISO 8601 times. */
const findRequired = (item: Item, mapping: TableMapping): [name: string, found: Found][] => {
  const { attributes, statuses, version = 1 } = mapping;
  const convert = (name: string, text: string): string => {
    if (name === 'status_ordem') return (Object.hasOwn(statuses, text) ? statuses[text] : null) ?? text;
    return name.startsWith('data_') ? (instantText(text, mapping) ?? text) : text;
  };

  return requiredKeys.flatMap((name): [string, Found][] => {
    const from = attributes[name];
    const value = valueAt(item, from, version === 1);
    return value ? [[name, textValue({ from, value }, (text) => convert(name, text))]] : [];
  });
};

const mappedOrder = (item: Item, mapping: TableMapping): Item | null => {
  const { attributes, deskOrderKey } = mapping;
  const identity = identify(item, mapping);
  if (!identity) return null;

  const found = new Map([
    ['ordem_id', textValue(identity, () => identity.id)],
    ...findRequired(item, mapping),
  ]);
  const contract = findAttribute(item, attributes, 'contrato_id');
  const counter = attributes.versao && findAttribute(item, attributes, 'versao');
  if (contract) found.set('contrato_id', textValue(contract));
  if (counter) found.set('versao', counter);
  addDescription(item, found, attributes);

  const deskKey = deskOrderKey && deskKeyIn(valueAt(item, deskOrderKey));
  if (deskKey) found.set(deskKeyAttribute, { from: deskOrderKey, value: { S: deskKey } });

  const { participant, timeZone } = mapping;
  return withLists(item, found, attributes, participant && { ...participant, timeZone });
};

const scalarKeys = ['ordem_id', ...requiredKeys, 'contrato_id', 'versao'];
const otherNames = [
  ...Object.values(columnNames),
  'metadados_participante',
  'logs_eventos_participante',
  'valor_reais',
];

const isNative = (value: AttributeValue | undefined): boolean =>
  value === undefined || native(value) === value;

/** Whether an item has the standard names and native lists throughout, as most do. */
const isStandard = (item: Item): boolean => {
  const { participantes: all } = item;
  const entries = all && 'L' in all ? all.L : [];
  return (
    !otherNames.some((name) => Object.hasOwn(item, name)) &&
    listKeys.every((key) => isNative(item[key])) &&
    (all === undefined || !('S' in all) || isNative(all)) &&
    entries.every((each) =>
      'M' in each ? isNative(each.M.metadados) && isNative(each.M.logs_eventos) : isNative(each),
    )
  );
};

const unmappedOrder = (item: Item): Item => {
  const written = textOf(item.status_ordem) ?? '';
  const status = standardStatus(written) ?? written;
  if (status === written && isStandard(item)) return item;

  const found = new Map<string, Found>();
  for (const from of scalarKeys) {
    const value = item[from];
    if (value)
      found.set(from, { from, value: from === 'status_ordem' && status !== written ? { S: status } : value });
  }
  addDescription(item, found, {});
  return withLists(item, found, {}, undefined);
};

/**
 * Reads an item as a standard order, or returns null if the mapping says that it is not an order. The result records
 * its own renames, so `storedItem` can reverse them even if the mapping has changed since.
 */
export const asOrder = (item: Item, mapping: TableMapping | undefined): Item | null =>
  mapping ? mappedOrder(item, mapping) : unmappedOrder(item);

/** Reads those of an order's area, status and times that an index projects, under their standard names. */
export const asIndexEntry = (entry: Item, mapping: TableMapping | undefined): Item =>
  mapping
    ? Object.fromEntries(findRequired(entry, mapping).map(([name, { value }]) => [name, value]))
    : unmappedOrder(entry);
