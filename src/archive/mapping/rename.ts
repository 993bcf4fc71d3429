import {
  type Attributes,
  type AttributeValue,
  mark,
  setAttribute,
  storedEntries,
  textOf,
} from '../items/item.ts';
import { withoutValueAt } from './values.ts';

/** A standard attribute's value, and the place that it was read from. */
export type Found = { readonly from: string; readonly value: AttributeValue };

export type Renaming = {
  readonly found: ReadonlyMap<string, Found>;
  /** The standard names. An unrelated attribute with such a name gets a trailing underscore. */
  readonly reserved: readonly string[];
  /** The places that the participants were copied from, which an erasure must clear too. */
  readonly participantSources?: readonly string[];
};

const listOf = (texts: readonly string[]): AttributeValue => ({ L: texts.map((S) => ({ S })) });

export const markOf = (names: Attributes, added: readonly string[], sources: readonly string[] = []) => ({
  M: { nomes: { M: names }, novos: listOf(added), ...(sources.length > 0 && { fontes: listOf(sources) }) },
});

/**
 * Gives a DynamoDB map the standard attribute names. An unchanged value is only renamed. A converted or nested one is
 * added, and its source stays; if that is a list in another form, under a name that starts with `_original_`. The
 * attribute `_original` records all this, so that `storedItem` can reverse it.
 */
export const renamed = (
  map: Attributes,
  { found, reserved, participantSources = [] }: Renaming,
): Attributes => {
  const moved = new Map<string, string>();
  const copied = new Set(participantSources);
  const result: Record<string, AttributeValue> = {};
  for (const [name, { from, value }] of found) {
    if (Object.hasOwn(map, from) && map[from] === value && !moved.has(from)) moved.set(from, name);
    else {
      result[name] = value;
      if ('L' in value || 'M' in value) copied.add(from);
    }
  }

  const added = Object.keys(result);
  const isReserved = (name: string): boolean => name === mark || reserved.includes(name);
  const freeName = (name: string): string =>
    isReserved(name) || Object.hasOwn(result, name) || Object.hasOwn(map, name) ? freeName(`${name}_`) : name;
  const targetOf = (name: string): string => {
    if (copied.has(name)) return freeName(`${mark}_${name}`);
    return isReserved(name) ? freeName(name) : name;
  };

  const former: Record<string, AttributeValue> = {};
  const targets = new Map<string, string>();
  for (const name of Object.keys(map)) {
    const target = moved.get(name) ?? targetOf(name);
    setAttribute(result, target, map[name] as AttributeValue);
    targets.set(name, target);
    if (target !== name) setAttribute(former, target, { S: name });
  }

  const sources = participantSources.flatMap((path) => {
    const [first = '', ...deeper] = Object.hasOwn(map, path) ? [path] : path.split('.');
    return moved.has(path) ? [] : [[targets.get(first) ?? first, ...deeper].join('.')];
  });
  if (added.length > 0 || Object.keys(former).length > 0) result[mark] = markOf(former, added, sources);
  return result;
};

const textsIn = (list: AttributeValue | undefined): string[] =>
  list && 'L' in list ? list.L.flatMap((each) => textOf(each) ?? []) : [];

/** A map's record of its renames, if it has one. */
const recordIn = ({ [mark]: record }: Attributes): Attributes | undefined =>
  record && 'M' in record && record.M.nomes && record.M.novos ? record.M : undefined;

/** Whether an attribute was computed from others, and so is no part of the stored item. */
export const isAdded = (map: Attributes, name: string): boolean =>
  textsIn(recordIn(map)?.novos).includes(name);

/** Returns a map that has a record of its renames, if only an empty one. */
export const withRecord = (map: Attributes): Attributes =>
  recordIn(map) ? map : { [mark]: markOf({}, []), ...renamed(map, { found: new Map(), reserved: [] }) };

/** Gives a standard attribute another value. Its stored value stays, under a name that starts with `_original_`. */
export const withConverted = (map: Attributes, name: string, value: AttributeValue): Attributes => {
  const marked = withRecord(map);
  const [record = {}, stored] = [recordIn(marked), marked[name]];
  if (stored === undefined || isAdded(marked, name)) {
    return { ...marked, [name]: value };
  }

  let kept = `${mark}_${name}`;
  while (Object.hasOwn(marked, kept)) {
    kept += '_';
  }

  const { [name]: former = { S: name }, ...names } =
    record.nomes && 'M' in record.nomes ? record.nomes.M : {};
  const isParticipants = name === 'participantes';
  const sources = [...textsIn(record.fontes), ...(isParticipants ? [kept] : [])];
  const renames = markOf({ ...names, [kept]: former }, [...textsIn(record.novos), name], sources);

  return {
    ...marked,
    [name]: value,
    [kept]: isParticipants ? storedEntries(stored) : stored,
    [mark]: { M: { ...record, ...renames.M } },
  };
};

/** Removes the attributes that an order's participants were copied from. The stored item cannot be rebuilt after this. */
export const withoutParticipantSources = (order: Attributes): Attributes => {
  return textsIn(recordIn(order)?.fontes).reduce(withoutValueAt, order);
};
