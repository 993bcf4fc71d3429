import { plainName } from '../eligibility.ts';
import { type Attributes, type AttributeValue, type Item, textOf } from '../items/item.ts';
import { formOf } from '../mapping/dates.ts';
import { listAt, native, parsed } from '../mapping/values.ts';
import type { Guess, Shape } from './names.ts';

/** The place of a required attribute that was not found. A mapping that contains it is valid, but archives no orders. */
export const nowhere = '?';

/** The version of the mappings that are proposed, unless the table's keys need a later one. */
export const version = 2;

const shapeOf = (value: AttributeValue): Shape => {
  if ('S' in value || 'N' in value) return formOf(textOf(value) ?? '', version) ? 'date' : 'text';
  if ('L' in value) return 'list';
  return 'M' in value ? 'map' : 'other';
};

export type Place = {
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

export const valuesAt = (items: readonly Item[], place: string | null | undefined): AttributeValue[] =>
  place ? items.flatMap((item) => listAt(item, place) ?? []) : [];
