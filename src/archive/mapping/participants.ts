import { brazilZone } from '../../shared/brazil-time.ts';
import { plainName } from '../eligibility.ts';
import { type Attributes, type AttributeValue, mark, textOf } from '../items/item.ts';
import { formOf, instantText } from './dates.ts';
import { type ParticipantPlaces, participantKeys } from './mapping.ts';
import { type Found, renamed } from './rename.ts';
import { listAt, native, valueAt } from './values.ts';

const idKey = 'cliente_participante_id';

const signedWords = /^(assinad[ao]|assinou|signed|concluid[ao]|completed?|true|sim|yes|s|y|1)$/;

/** Programs write the first day of their calendar for "no date". */
const noDate = /^(0001|1900|1970)-01-01|^01\/01\/(0001|1900|1970)/;

/** Whether a value records a signature: a date, a status such as `ASSINADO`, or true. */
export const isSignature = (value: AttributeValue | undefined): boolean => {
  if (value && 'BOOL' in value) return value.BOOL;
  const text = textOf(value) ?? '';
  return signedWords.test(plainName(text)) || (Boolean(formOf(text, 2)) && !noDate.test(text));
};

/** The attribute of a participant's entry that has the time of their signature. Reports hide its name. */
export const signedAtAttribute = `${mark}_signed_at`;

/** The places within a participant's entry, and the zone of its times. */
export type EntryPlaces = ParticipantPlaces & { readonly timeZone?: string };

/** A day without a time is read in Brazil's zone, in which reports show it. */
const signatureTime = (value: AttributeValue | undefined, timeZone = brazilZone): string | undefined => {
  const text = textOf(value) ?? '';
  const reading = { version: 2, timeZone: text.includes(':') ? timeZone : brazilZone };
  const time = noDate.test(text) ? undefined : instantText(text, reading);
  return time && new Date(time).toISOString();
};

export const isEmail = (text: string): boolean => /^[^\s@]+@[^\s@]+$/.test(text);

/** The e-mail addresses among a map's values, at any depth of maps, in lower case. */
export const emailsIn = (map: Attributes): string[] =>
  Object.values(map).flatMap((value) => {
    if ('M' in value) return emailsIn(value.M);
    return 'S' in value && isEmail(value.S) ? [value.S.toLowerCase()] : [];
  });

/** Gives one entry of a list of participants the standard names. */
export const standardEntry = (entry: Attributes, places: EntryPlaces): Attributes => {
  const found = new Map<string, Found>();
  for (const key of participantKeys) {
    const from = places[key] ?? key;
    const isList = key === 'metadados' || key === 'logs_eventos';
    const value = isList ? listAt(entry, from) : valueAt(entry, from);
    if (value === undefined) continue;

    const id = key === idKey && !('S' in value) ? textOf(value) : undefined;
    found.set(key, { from, value: id !== undefined ? { S: id } : isList ? native(value) : value });
  }
  if (places.assinou) {
    const [from, signature] = [places.assinou, valueAt(entry, places.assinou)];
    const time = signatureTime(signature, places.timeZone);

    found.set('assinou', { from, value: { BOOL: isSignature(signature) } });
    if (time) found.set(signedAtAttribute, { from, value: { S: time } });
  }
  return renamed(entry, { found, reserved: participantKeys });
};

const idOf = (entry: Attributes, places: ParticipantPlaces): string | undefined =>
  textOf(valueAt(entry, places[idKey] ?? idKey));

/** A standard entry that is a copy, and so needs no record of its renaming. */
const copyOf = (entry: Attributes, places: ParticipantPlaces): Attributes =>
  Object.fromEntries(
    Object.entries(standardEntry(entry, places)).filter(
      ([name]) => name === signedAtAttribute || !name.startsWith(mark),
    ),
  );

/** Reads participants from ids or entries: one, a list, or a map keyed by id or by role. */
const entriesOf = (value: AttributeValue, places: ParticipantPlaces): Attributes[] => {
  const whole = native(value);
  if ('L' in whole) return whole.L.flatMap((each) => entriesOf(each, places));
  if (!('M' in whole)) {
    const id = textOf(whole);
    return id === undefined ? [] : [{ [idKey]: { S: id } }];
  }
  if (idOf(whole.M, places) !== undefined) return [copyOf(whole.M, places)];

  // Ids have digits, and the names of roles and fields do not.
  return Object.entries(whole.M).flatMap(([key, member]): Attributes[] => {
    const inner = native(member);
    if (/\d/.test(key) && 'M' in inner) return [{ [idKey]: { S: key }, ...copyOf(inner.M, places) }];
    if (!('M' in inner || 'L' in inner)) return [];
    return entriesOf(inner, places).map((entry) => ({ papel: { S: key }, ...entry }));
  });
};

/** The participant that an element names: by the id's own place, or else by any member that is a participant's id. */
const ownerOf = (
  element: AttributeValue,
  ids: readonly string[],
  places: ParticipantPlaces,
): string | undefined => {
  if (!('M' in element)) return undefined;
  const named = idOf(element.M, places);
  if (named !== undefined && ids.includes(named)) return named;

  for (const member of Object.values(element.M)) {
    const id = 'S' in member || 'N' in member ? textOf(member) : ownerOf(member, ids, places);
    if (id !== undefined && ids.includes(id)) return id;
  }
  return undefined;
};

/** The participant whose e-mail address an element has. Undefined unless exactly one entry matches. */
const addresseeOf = (element: AttributeValue, entries: readonly Attributes[]): string | undefined => {
  const emails = 'M' in element ? emailsIn(element.M) : [];
  const [only, other] =
    emails.length === 0
      ? []
      : entries.filter((entry) => emailsIn(entry).some((email) => emails.includes(email)));
  return other ? undefined : textOf(only?.[idKey]);
};

/**
 * Divides an order's list among its participants. It is a map keyed by their ids, a list whose elements name them, or,
 * if `mayBeParallel`, a list with one element for each, in their order.
 */
const byParticipant = (
  list: AttributeValue | undefined,
  entries: readonly Attributes[],
  places: ParticipantPlaces,
  mayBeParallel: (element: AttributeValue) => boolean,
): AttributeValue[][] => {
  if (list === undefined) return [];
  const ids = entries.map((entry) => textOf(entry[idKey]) ?? '');
  if ('M' in list && ids.some((id) => Object.hasOwn(list.M, id)))
    return ids.map((id) => (Object.hasOwn(list.M, id) ? [native(list.M[id] as AttributeValue)] : []));

  const elements = 'L' in list ? list.L : [list];
  const owners = elements.map((element) => ownerOf(element, ids, places) ?? addresseeOf(element, entries));
  const isParallel =
    elements.length === ids.length &&
    elements.every((each, at) => owners[at] === undefined && ('NULL' in each || mayBeParallel(each)));
  return ids.map((id, position) =>
    elements.filter((each, at) => (isParallel ? at === position && !('NULL' in each) : owners[at] === id)),
  );
};

/** The events in a participant's share: a list of them, one of them, or a map with only an id and their list. */
const eventsIn = (share: AttributeValue): readonly AttributeValue[] => {
  if ('L' in share) return share.L;
  const members = 'M' in share ? Object.values(share.M) : [];
  const list = members.length === 2 ? members.find((member) => 'L' in member) : undefined;
  return list && 'L' in list ? list.L : [share];
};

export type ParticipantLists = {
  readonly participants: AttributeValue | undefined;
  readonly metadata: AttributeValue | undefined;
  readonly events: AttributeValue | undefined;
};

/** Joins an order's participants with their metadata and events, as a standard `participantes` list. */
export const joinParticipants = (
  { participants, metadata, events }: ParticipantLists,
  places: ParticipantPlaces,
): AttributeValue => {
  const onlyId = (entry: Attributes): Attributes => ({ [idKey]: entry[idKey] as AttributeValue });
  const entries = participants
    ? entriesOf(participants, places)
    : entriesOf(metadata ?? { L: [] }, places).map(onlyId);

  const metadataOf = byParticipant(metadata, entries, places, (each) => 'M' in each && !idOf(each.M, places));
  const eventsOf = byParticipant(events, entries, places, (each) => 'L' in each);

  return {
    L: entries.map((entry, at) => {
      const [own] = metadataOf[at] ?? [];
      const {
        nome,
        papel,
        assinou,
        logs_eventos,
        [signedAtAttribute]: signedAt,
      }: Attributes = own && 'M' in own ? copyOf(own.M, places) : {};
      const history = (eventsOf[at] ?? []).flatMap(eventsIn);
      return {
        M: {
          ...(nome && { nome }),
          ...(papel && { papel }),
          ...(logs_eventos && { logs_eventos }),
          ...(signedAt && { [signedAtAttribute]: signedAt }),
          ...entry,
          ...(assinou && !isSignature(entry.assinou) && { assinou }),
          ...(own && { metadados: own }),
          ...(history.length > 0 && { logs_eventos: { L: history } }),
        },
      };
    }),
  };
};
