import type { InspectedTable } from '../dynamodb/inspect.ts';
import { type Attributes, type AttributeValue, type Item, textOf } from '../dynamodb/item.ts';
import { plainName } from '../eligibility.ts';
import { requiredKeys } from '../mapping/as-order.ts';
import {
  attributeKeys,
  type ParticipantPlaces,
  participantKeys,
  type TableMapping,
} from '../mapping/mapping.ts';
import { emailsIn } from '../mapping/participants.ts';
import { native } from '../mapping/values.ts';
import { customerPlace, participantIdPlace } from './ids.ts';
import { attributeGuesses, type Guess, participantGuesses, refusalReason, statusGuesses } from './names.ts';
import { entriesIn, fitOf, placesIn, valuesAt, version } from './places.ts';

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
  const named = { ...beside, ...listed };
  const lists = valuesAt(items, places[0] ?? places[1]);
  const cliente_participante_id = participantIdPlace(lists, named.cliente_participante_id);
  return withAll(participantKeys, { ...named, cliente_participante_id });
};

/** The order's own reason for ending unsigned, and that of whichever participant refused. */
const reasonOf = (
  items: readonly Item[],
  { motivo_encerramento: own, participantes }: { motivo_encerramento?: string; participantes?: string },
): string | string[] | null => {
  const lists = valuesAt(items, participantes).filter((each) => 'L' in native(each));
  const refusal = placesIn(lists.flatMap(entriesIn)).find(({ path }) => refusalReason.test(plainName(path)));
  const theirs = refusal && `${participantes}.*.${refusal.path}`;
  return own && theirs ? [own, theirs] : (own ?? theirs ?? null);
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
    cliente_requisitante_id: customerPlace(items, found) ?? nowhere,
    motivo_encerramento: reasonOf(items, found),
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
