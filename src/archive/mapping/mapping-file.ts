/** Finds what a valid mapping file says without effect, or says twice. */
import { parse } from 'lossless-json';
import { nearest } from '../../shared/edit-distance.ts';
import { requiredKeys } from './as-order.ts';
import { type MappingFile, type TableMapping, usesItemKeys } from './mapping.ts';

/** Stands for the value of a key that the file gives different values. */
const conflict = Symbol('conflict');

const repeatedKeysIn = (value: unknown, path: readonly string[]): string[] => {
  if (value === conflict) {
    return [path.join('.')];
  }

  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return members.flatMap(([name, member]) => repeatedKeysIn(member, [...path, name]));
};

const isRequired = (name: string): boolean => requiredKeys.some((key) => key === name);

/** Before version 3, a name that starts with `@` can only be an attribute. */
const unknownKinds = (mapping: TableMapping): string[] => {
  const { attributes, relatedItems = {} } = mapping;
  const kinds = Object.keys(relatedItems).map((name) => `@${name}`);
  const optional = Object.entries(attributes).filter(([key]) => !isRequired(key));

  return (usesItemKeys(mapping) ? optional : []).flatMap(([key, places]) =>
    [places ?? []].flat().flatMap((place) => {
      const [kind = ''] = place.split('.');
      if (!kind.startsWith('@') || kinds.includes(kind)) {
        return [];
      }

      const meant = nearest(kind, kinds);
      return `attributes.${key} reads ${kind}, which relatedItems does not name${meant ? `; did you mean ${meant}?` : ''}`;
    }),
  );
};

export const mappingWarnings = ({ mapping, text }: MappingFile): string[] => {
  // The parser calls this only if the two values differ.
  const parsed = parse(text, null, { onDuplicateKey: () => conflict });
  const repeated = repeatedKeysIn(parsed, []).map(
    (key) => `${key} is given twice, and only the last value counts; remove one`,
  );

  return [...repeated, ...unknownKinds(mapping)];
};
