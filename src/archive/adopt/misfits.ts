/** Finds the parts of a mapping that do not fit the table's items. */
import { nearest } from '../../shared/edit-distance.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Attributes, type Item, storedItem } from '../items/item.ts';
import { findAttribute } from '../mapping/as-order.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { valueAt } from '../mapping/values.ts';
import { entriesIn, nowhere, placesIn } from './places.ts';

type Places = Readonly<Record<string, string | readonly string[] | null | undefined>>;

/** A mapping's key, its place, and the unmapped place that it resembles, if there is one. */
type AbsentPlace = { readonly name: string; readonly place: string; readonly meant: string | undefined };

/** The entries of the items' lists of participants. */
export const participantEntries = (items: readonly Item[], { attributes }: TableMapping): Attributes[] =>
  items.flatMap((item) =>
    (['participantes', 'metadados_participante'] as const).flatMap((key) => {
      const found = findAttribute(item, attributes, key);
      return found ? entriesIn(found.value) : [];
    }),
  );

/** Returns the places that none of the maps has. */
export const absentPlaces = (places: Places, maps: readonly Attributes[]): AbsentPlace[] => {
  const mapped = Object.values(places).flat();
  const unmapped = placesIn(maps)
    .map(({ path }) => path)
    .filter((path) => !mapped.includes(path));

  return Object.entries(places).flatMap(([name, given]) =>
    [given ?? []]
      .flat()
      .filter((place) => place !== nowhere && !maps.some((map) => valueAt(map, place)))
      .map((place) => ({ name, place, meant: nearest(place, unmapped) })),
  );
};

/** Any two names of three letters or fewer resemble each other. */
const endsInShortName = /(^|\.)[^.]{0,3}$/;

/** An optional value may be absent from every order of a sample, so only a place that resembles another is reported. */
const misspeltPlaces = (items: readonly Item[], mapping: TableMapping): string[] => {
  const { attributes, deskOrderKey, participant = {} } = mapping;
  const absent = [
    ...absentPlaces({ ...attributes, deskOrderKey }, items),
    ...absentPlaces(participant, participantEntries(items, mapping)),
  ];

  return absent
    .filter(({ place, meant }) => meant !== undefined && !endsInShortName.test(place))
    .map(
      ({ name, place, meant }) =>
        `no sampled order has ${place}, the place of ${name}; did you mean ${meant}?`,
    );
};

const unusedParticipant = (items: readonly Item[], mapping: TableMapping): string[] => {
  const { attributes, participant = {} } = mapping;
  const hasList = attributes.participantes || participantEntries(items, mapping).length > 0;
  const isUnused = items.length > 0 && !hasList && Object.values(participant).some(Boolean);

  return isUnused
    ? ['participant has no effect; set attributes.participantes to the place of their list']
    : [];
};

const noOrderText = (items: number, { key, sortKey, orderId }: TableMapping): string => {
  const fields = Object.entries({ 'key.prefix': key.prefix, 'sortKey.value': sortKey?.value, orderId })
    .filter(([, value]) => value)
    .map(([name, value]) => `${name} ${JSON.stringify(value)}`);

  return `no order is among the ${plainCount(items, 'item')} read: none fits the mapping's ${fields.join(' and ')}`;
};

const sampledOrders = 200;

/** Watches what is read from a table. `notes` says where the mapping seems to be wrong. */
export const openMisfits = (mapping: TableMapping | undefined) => {
  const sample: Item[] = [];
  const read = { items: 0, orders: 0 };

  return {
    /** Counts the items of a page, and those among them that have an order's key. */
    addPage: (items: number, orders: number): void => {
      read.items += items;
      read.orders += orders;
    },
    addOrder: (order: Item): void => {
      if (mapping && sample.length < sampledOrders) {
        sample.push(storedItem(order));
      }
    },
    notes: (): string[] => {
      if (!mapping) {
        return [];
      }

      const hasNoOrder = read.items > 0 && read.orders === 0;
      return hasNoOrder
        ? [noOrderText(read.items, mapping)]
        : [...misspeltPlaces(sample, mapping), ...unusedParticipant(sample, mapping)];
    },
  };
};
