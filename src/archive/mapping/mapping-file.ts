/** Finds what a valid mapping file says without effect, or says twice. */
import { parse } from 'lossless-json';
import { readTextFile } from '../../platform/io/text-file.ts';
import { nearest } from '../../shared/edit-distance.ts';
import { finalStatuses } from '../eligibility.ts';
import { requiredKeys } from './as-order.ts';
import { readMapping, type TableMapping, usesItemKeys } from './mapping.ts';

const conflict = Symbol('conflict');

const conflictsIn = (value: unknown, path: readonly string[]): (readonly string[])[] => {
  if (value === conflict) {
    return [path];
  }

  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return members.flatMap(([name, member]) => conflictsIn(member, [...path, name]));
};

const isRequired = (name: string): boolean => requiredKeys.some((key) => key === name);

/** Whether the value that counts for a key cannot make a run delete the wrong items, or misstate them in a receipt. */
const isCorrectable = ({ statuses }: TableMapping, [section = '', name]: readonly string[]): boolean => {
  if (section === 'statuses') {
    return name !== undefined && !finalStatuses.has(statuses[name] ?? '');
  }
  if (section === 'attributes') {
    return name !== undefined && !isRequired(name);
  }
  return ['participant', 'deskOrderKey', 'index', 'timeZone'].includes(section);
};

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

export type MappingFaults = {
  readonly warnings: readonly string[];
  /** Why no item may be deleted under this mapping. Reports, restores and erasures still use it. */
  readonly refusal: string | undefined;
};

/** @throws ExpectedError if the file is unreadable or invalid */
export const mappingFaults = async (path: string): Promise<MappingFaults> => {
  const mapping = await readMapping(path);
  // The parser calls this only if the two values differ.
  const conflicts = conflictsIn(
    parse(await readTextFile(path), null, { onDuplicateKey: () => conflict }),
    [],
  );
  const dangerous = conflicts.filter((key) => !isCorrectable(mapping, key)).map((key) => key.join('.'));

  return {
    warnings: [
      ...conflicts
        .filter((key) => isCorrectable(mapping, key))
        .map((key) => `${key.join('.')} is given twice, and only the last value counts; remove one`),
      ...unknownKinds(mapping),
    ],
    refusal:
      dangerous.length > 0
        ? `the mapping gives two values for ${dangerous.join(' and for ')}, so a run could delete the wrong orders. Remove one from ${path}`
        : undefined,
  };
};
