/**
 * A series is an object that stands for a list of records. A path of records names one by its ending: `rates.*` is a
 * map with a record in each member, and `daily.*[*]` has one list for each field.
 */
import { isRecord } from './json.ts';

export type Series = {
  readonly kind: 'map' | 'lists';
  /** Where the object is. Undefined if it is the whole response. */
  readonly path: string | undefined;
};

const endings = { map: '*', lists: '*[*]' } as const;

/** The fields of a map's record that hold its member's name, and its value if that is no object. */
export const keyField = '$key';
export const valueField = '$value';

export const seriesOf = (records: string | undefined): Series | undefined => {
  const [, path, ending] = /^(?:(.+)\.)?(\*|\*\[\*\])$/.exec(records ?? '') ?? [];
  return ending === undefined ? undefined : { kind: ending === endings.map ? 'map' : 'lists', path };
};

export const seriesPath = ({ kind, path }: Series): string =>
  path === undefined ? endings[kind] : `${path}.${endings[kind]}`;

const entriesOfMap = (map: object): object[] =>
  Object.entries(map).map(([key, value]: [string, unknown]) => {
    const isObject = isRecord(value) && !Array.isArray(value);
    return { [keyField]: key, ...(isObject ? value : { [valueField]: value }) };
  });

const entriesOfLists = (fields: object): object[] => {
  const lists = Object.entries(fields).filter((field): field is [string, unknown[]] =>
    Array.isArray(field[1]),
  );
  const [first] = lists;
  if (!first) {
    throw new Error('expected a list for each field, found none');
  }

  const [name, { length }] = first;
  const uneven = lists.find(([, values]) => values.length !== length);
  if (uneven) {
    throw new Error(
      `expected lists of one length, found ${length} values in "${name}" and ${uneven[1].length} in "${uneven[0]}"`,
    );
  }

  return Array.from({ length }, (_, at) =>
    Object.fromEntries(lists.map(([field, values]) => [field, values[at]])),
  );
};

/**
 * Returns the records of a series' object.
 * @throws Error if its lists cannot be matched by position
 */
export const entriesOf = ({ kind }: Series, object: object): object[] =>
  kind === 'map' ? entriesOfMap(object) : entriesOfLists(object);
