import type { InspectedTable } from '../dynamodb/inspect.ts';
import { type Attributes, type AttributeValue, type Item, textOf } from '../dynamodb/item.ts';
import { plainName } from '../eligibility.ts';
import { requiredKeys } from '../mapping/as-order.ts';
import { formOf } from '../mapping/dates.ts';
import {
  attributeKeys,
  type ParticipantPlaces,
  participantKeys,
  type TableMapping,
} from '../mapping/mapping.ts';
import { emailsIn } from '../mapping/participants.ts';
import { native, parsed, valueAt } from '../mapping/values.ts';
import { attributeGuesses, type Guess, participantGuesses, type Shape, statusGuesses } from './names.ts';

const version = 2;

/** The place of a required attribute that was not found. A mapping that contains it is valid, but archives no orders. */
export const nowhere = '?';

type Kind = { readonly prefix: string; readonly sort: string | null; readonly items: Item[] };

/** Groups the sampled items by key pattern, such as `ORDER#` with `METADATA`, or `ORDER#` with `SIGNER#*`. */
const kindsOf = ({ keys: [key, sortKey], sample }: InspectedTable): Kind[] => {
  const kinds = new Map<string, Kind>();
  for (const item of sample) {
    const text = textOf(item[key?.name ?? '']) ?? '';
    const prefix = /^[^\d#|:/]+[#|:/]/.exec(text)?.[0] ?? '';
    const id = text.slice(prefix.length);
    const found = sortKey && (textOf(item[sortKey.name]) ?? '');
    const sort =
      found === undefined
        ? null
        : found.includes(id)
          ? found.replaceAll(id, '{id}')
          : found.replace(/(?<=[#|:/]).*|.*\d.*/, '*');
    const kind = kinds.get(`${prefix}\n${sort}`) ?? { prefix, sort, items: [] };
    kind.items.push(item);
    kinds.set(`${prefix}\n${sort}`, kind);
  }
  return [...kinds.values()];
};

const shapeOf = (value: AttributeValue): Shape => {
  if ('S' in value || 'N' in value) return formOf(textOf(value) ?? '', version) ? 'date' : 'text';
  if ('L' in value) return 'list';
  return 'M' in value ? 'map' : 'other';
};

type Place = {
  readonly path: string;
  readonly names: readonly string[];
  shapes: Set<Shape>;
  values: AttributeValue[];
};

const maxDepth = 4;

/** Lists the paths in some maps, also those inside nested maps and JSON text. Ids that are keys of a map are skipped. */
export const placesIn = (maps: readonly Attributes[]): Place[] => {
  const places = new Map<string, Place>();
  const visit = (map: Attributes, above: readonly string[]): void => {
    for (const [name, stored] of Object.entries(map)) {
      if (above.length > 0 && /\d{3}|-\d/.test(name)) continue;
      const names = [...above, name];
      const path = names.join('.');
      const place = places.get(path) ?? { path, names, shapes: new Set(), values: [] };
      const value = native(stored);
      place.shapes.add(shapeOf(value));
      place.values.push(value);
      places.set(path, place);
      if ('M' in value && names.length < maxDepth) visit(value.M, names);
    }
  };

  for (const map of maps) visit(map, []);
  return [...places.values()];
};

/** How well a place fits a key: 4 for the key's own name, 3 or 2 for a usual name, 1 for a part of one, else 0. */
export const fitOf = ({ path, names, shapes, values }: Place, key: string, guess: Guess): number => {
  if (path === key) return 4;
  // An id of digits can look like a date.
  const fits = (shape: Shape): boolean => shapes.has(shape) || (shape === 'text' && shapes.has('date'));
  if (!guess.shapes.some(fits)) return 0;

  const last = plainName(names.at(-1) ?? '');
  const withParent = plainName(names.slice(-2).join(''));
  const isBareId = names.length > 1 && /^(id|code|codigo)$/.test(last);
  if (guess.name.test(withParent)) return 3;
  const isOther = (name: string): boolean =>
    guess.otherName?.test(name) === true && (guess.evidence?.(values) ?? true);
  if (isOther(withParent)) return 2;
  if (!isBareId && (guess.name.test(last) || isOther(last))) return 1;

  const isShaped = guess.shapes[0] === 'text' || shapes.has(guess.shapes[0] ?? 'other');
  const isLabel = key.endsWith('_id') && /nome|name|razao|email/.test(last);
  return isShaped && !isLabel && guess.part?.test(key.endsWith('_id') ? withParent : last) ? 1 : 0;
};

/**
 * Chooses a place for each key. Better names choose first; among equals, the shallowest place wins, then the most
 * frequent. A place serves one key.
 */
const choosePlaces = <Key extends string>(
  maps: readonly Attributes[],
  guesses: Readonly<Record<Key, Guess>>,
): Partial<Record<Key, string>> => {
  const free = new Set(
    placesIn(maps).sort(
      (one, other) =>
        one.names.length - other.names.length ||
        other.values.length - one.values.length ||
        (one.path < other.path ? -1 : 1),
    ),
  );
  const chosen: Partial<Record<Key, string>> = {};
  for (const fit of [4, 3, 2, 1]) {
    for (const key of Object.keys(guesses) as Key[]) {
      const place = chosen[key]
        ? undefined
        : [...free].find((each) => fitOf(each, key, guesses[key]) === fit);
      if (!place) continue;
      chosen[key] = place.path;
      free.delete(place);
    }
  }
  return chosen;
};

/** The maps in a list of participants, or in a map of them that is keyed by id or role. */
export const entriesIn = (value: AttributeValue): Attributes[] => {
  const whole = native(value);
  if ('L' in whole) return whole.L.flatMap(entriesIn);
  if (!('M' in whole)) return [];

  const members = Object.values(whole.M).map(parsed);
  return members.every((each) => 'M' in each || 'L' in each) &&
    Object.keys(whole.M).some((key) => /\d/.test(key))
    ? members.flatMap(entriesIn)
    : [whole.M];
};

const valuesAt = (items: readonly Item[], place: string | null | undefined): AttributeValue[] =>
  place ? items.flatMap((item) => valueAt(item, place) ?? []) : [];

/** Returns every key, with null for those that have no value. */
const withAll = <Key extends string>(keys: readonly Key[], values: Partial<Record<Key, string>>) =>
  Object.fromEntries(keys.map((key) => [key, values[key] ?? null])) as Record<Key, string | null>;

const participantOf = (
  items: readonly Item[],
  places: readonly (string | undefined)[],
): ParticipantPlaces => {
  const [listed = {}, beside = {}] = places.map((place) =>
    choosePlaces(valuesAt(items, place).flatMap(entriesIn), participantGuesses),
  );
  return withAll(participantKeys, { ...beside, ...listed });
};

const statusesOf = (items: readonly Item[], place: string): TableMapping['statuses'] => {
  const found = new Set(valuesAt(items, place).flatMap((value) => textOf(value) ?? []));
  const guess = (status: string): string | null =>
    Object.entries(statusGuesses).find(([, words]) => words.test(plainName(status)))?.[0] ?? null;
  return Object.fromEntries([...found].sort().map((status) => [status, guess(status)]));
};

/** Whether the order's own events name its participants, and so are the participants' events too. */
const eventsNameParticipants = (
  items: readonly Item[],
  { participantes, logs_eventos }: { participantes?: string; logs_eventos?: string },
  { cliente_participante_id: idPlace }: ParticipantPlaces,
): boolean =>
  items.some((item) => {
    const entries = valuesAt([item], participantes).map(native);
    const ids = [
      ...valuesAt(entries.flatMap(entriesIn), idPlace),
      ...entries.flatMap((each) => ('L' in each ? each.L : [])),
    ].flatMap((id) => textOf(id) ?? []);
    const emails = entries.flatMap(entriesIn).flatMap(emailsIn);
    const events = valuesAt([item], logs_eventos).flatMap(entriesIn);
    return (
      events.flatMap(Object.values<AttributeValue>).some((member) => ids.includes(textOf(member) ?? '')) ||
      events.flatMap(emailsIn).some((email) => emails.includes(email))
    );
  });

/** A sort key that looks variable, such as `v0`, is a constant if several items all have the same. */
const constantOr = (pattern: string, items: readonly Item[], name: string): string => {
  const [only, other] = new Set(items.map((item) => textOf(item[name])));
  return pattern.includes('*') && items.length > 1 && other === undefined ? (only ?? pattern) : pattern;
};

/** Guesses how a DynamoDB table's attributes map to order fields. An operator should review the mapping before use. */
export const proposeMapping = (table: InspectedTable): TableMapping => {
  const [key, sortKey] = table.keys;
  const kinds = kindsOf(table).map((kind) => ({
    ...kind,
    found: choosePlaces(kind.items, attributeGuesses),
  }));
  const requiredIn = ({ found }: (typeof kinds)[number]): number =>
    requiredKeys.filter((name) => found[name]).length;
  const [orders] = kinds.sort(
    (one, other) => requiredIn(other) - requiredIn(one) || other.items.length - one.items.length,
  );
  const { items = [], found = {}, prefix = '', sort = null } = orders ?? {};

  const participant = participantOf(items, [found.participantes, found.metadados_participante]);
  const sharesEvents = !participant.logs_eventos && eventsNameParticipants(items, found, participant);
  const data_criacao = found.data_criacao ?? found.data_atualizacao ?? nowhere;
  const attributes = {
    ...withAll(attributeKeys, {
      ...(sharesEvents && { logs_eventos_participante: found.logs_eventos }),
      ...found,
      ...(found.valor_centavos && { valor_reais: undefined }),
    }),
    area_id: found.area_id ?? nowhere,
    cliente_requisitante_id: found.cliente_requisitante_id ?? nowhere,
    data_criacao,
    data_atualizacao: found.data_atualizacao ?? data_criacao,
    status_ordem: found.status_ordem ?? nowhere,
  };

  return {
    version,
    key: { name: key?.name ?? '', type: key?.type === 'N' ? 'N' : 'S', prefix },
    sortKey: sortKey && { name: sortKey.name, value: constantOr(sort ?? '', items, sortKey.name) },
    attributes,
    participant,
    statuses: statusesOf(items, attributes.status_ordem),
    timeZone: 'America/Sao_Paulo',
  };
};
