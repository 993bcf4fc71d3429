import { readDocument } from '../../shared/written/document.ts';
import { plainName } from '../eligibility.ts';
import { type AttributeValue, type Item, textOf } from '../items/item.ts';
import { archivedId } from '../items/party-ids.ts';
import type { AttributeKey } from '../mapping/mapping.ts';
import { isEmail, joinParticipants } from '../mapping/participants.ts';
import { valueAt } from '../mapping/values.ts';
import { attributeGuesses, customerWords, participantGuesses } from './names.ts';
import { entriesIn, fitOf, type Place, placesIn } from './places.ts';

// Reports and erasures look a party up by its id, so the values choose the id's place. A name such as `recipientId`
// or `key` often numbers the signatures of one order, and identifies nobody.

/** One id for each sampled party, empty if the party has none. */
type Ids = readonly string[];

const isDocument = (id: string): boolean =>
  readDocument(id) !== undefined || archivedId(id, 'documents') !== id;
const identifies = (id: string): boolean => isDocument(id) || isEmail(id);
const mostly = (ids: Ids, test: (id: string) => boolean): boolean => ids.filter(test).length > ids.length / 2;
const textsOf = ({ values }: Place): Ids => values.map((value) => textOf(value) ?? '');

/** The first place at which most parties have a valid CPF or CNPJ, or else the first at which most can be identified. */
const bestPlace = <Path>(paths: readonly Path[], idsAt: (path: Path) => Ids): Path | undefined =>
  paths.find((path) => mostly(idsAt(path), isDocument)) ??
  paths.find((path) => mostly(idsAt(path), identifies));

const valuesDoubt = (ids: Ids, parties: string): string | undefined => {
  const others = ids.filter((id) => !identifies(id)).length;
  if (others === 0) return undefined;
  return `${others} of ${ids.length} ${parties} have no valid CPF, CNPJ or e-mail address here; reports and erasures look for this value`;
};

/** The ids that a run would read, also from lists of bare ids and from the keys of maps. */
const participantIds = (lists: readonly AttributeValue[], place: string | null | undefined): Ids =>
  lists.flatMap((participants) => {
    const all = { participants, metadata: undefined, events: undefined };
    const read = entriesIn(joinParticipants(all, { cliente_participante_id: place }));
    const length = Math.max(read.length, entriesIn(participants).length);
    return Array.from({ length }, (_, at) => textOf(read[at]?.cliente_participante_id) ?? '');
  });

/** Chooses the place of the id within the entries of `lists`. `named` is the place that the names suggest. */
export const participantIdPlace = (
  lists: readonly AttributeValue[],
  named: string | undefined,
): string | undefined => {
  const key = 'cliente_participante_id';
  if (named === key) return named;

  // A CNPJ beside a CPF is the company for which the person signs.
  const isCompany = (place: Place): number =>
    Number(mostly(textsOf(place), (id) => readDocument(id)?.length === 14));
  const nameFit = (place: Place): number =>
    place.path === named ? 4 : fitOf(place, key, participantGuesses[key]);
  const candidates = placesIn(lists.flatMap(entriesIn))
    .filter((place) => mostly(textsOf(place), identifies))
    .sort((one, other) => isCompany(one) - isCompany(other) || nameFit(other) - nameFit(one))
    .map(({ path }) => path);

  // A list of bare ids, or a map that is keyed by them, may need no other place.
  const paths = named !== undefined && candidates.includes(named) ? candidates : [named, ...candidates];
  return bestPlace(paths, (path) => participantIds(lists, path)) ?? named;
};

/** The part of the participants' own sort key that is their CPF or CNPJ, as in `SIGNER#…`. */
export const participantInKey = (lists: readonly AttributeValue[], sortKey: string): string | undefined =>
  [2, 3, 4, 5]
    .map((part) => `${sortKey}#${part}`)
    .find((place) => mostly(participantIds(lists, place), isDocument));

export const participantDoubt = (
  lists: readonly AttributeValue[],
  place: string | null | undefined,
): string | undefined => valuesDoubt(participantIds(lists, place), 'participants');

/** The places of custom fields: the elements of a list that each have a name and a value. */
const customFieldsIn = ({ path, values }: Place): Place[] => {
  const fields = new Map<string, Place>();
  for (const entry of values.filter((each) => 'L' in each).flatMap(entriesIn)) {
    const member = (pattern: RegExp) => Object.entries(entry).find(([name]) => pattern.test(name));
    const [label, value] = [member(/^(name|nome|key|chave)$/i), member(/^(value|valor)$/i)];
    const name = textOf(label?.[1]);
    if (!label || !value || !name || name.includes('.')) continue;

    const at = `${path}.${label[0]}=${name}.${value[0]}`;
    const field: Place = fields.get(at) ?? { path: at, names: [name], shapes: new Set(['text']), values: [] };
    field.values.push(value[1]);
    fields.set(at, field);
  }
  return [...fields.values()];
};

const orderPlaces = (items: readonly Item[]): Place[] =>
  placesIn(items).flatMap((place) => [place, ...customFieldsIn(place)]);

const customerFit = (place: Place): number =>
  fitOf(place, 'cliente_requisitante_id', attributeGuesses.cliente_requisitante_id);

const customerIds = (items: readonly Item[], path: string): Ids =>
  items.map((item) => textOf(valueAt(item, path)) ?? '');

/** Chooses the place of the customer's id. `found` has the places that the names suggest. */
export const customerPlace = (
  items: readonly Item[],
  found: Partial<Record<AttributeKey, string>>,
): string | undefined => {
  const { cliente_requisitante_id: named, participantes, metadados_participante } = found;
  if (named === 'cliente_requisitante_id') return named;

  const isOfParticipant = ({ path }: Place): boolean =>
    [participantes, metadados_participante].some((list) => list && `${path}.`.startsWith(`${list}.`));
  const isOfCustomer = ({ names }: Place): boolean => customerWords.test(plainName(names.join('')));
  // Any other e-mail address of an order is usually that of the employee who sent it.
  const others = orderPlaces(items)
    .filter(
      (place) =>
        !isOfParticipant(place) && mostly(textsOf(place), isOfCustomer(place) ? identifies : isDocument),
    )
    .sort(
      (one, other) =>
        Number(isOfCustomer(other)) - Number(isOfCustomer(one)) || customerFit(other) - customerFit(one),
    );
  const paths = [...(named ? [named] : []), ...others.map(({ path }) => path)];
  return bestPlace(paths, (path) => customerIds(items, path)) ?? named;
};

export const customerDoubt = (items: readonly Item[], path: string): string | undefined => {
  const isNamed = orderPlaces(items).some((place) => place.path === path && customerFit(place) >= 2);
  return (
    valuesDoubt(customerIds(items, path), 'orders') ??
    (isNamed ? undefined : "a guess; check that it is the customer's")
  );
};
