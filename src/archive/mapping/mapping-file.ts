/** Finds what a valid mapping file says without effect, or says twice. */
import { parse } from 'lossless-json';
import { readTextFile } from '../../platform/io/text-file.ts';
import { nearest } from '../../shared/edit-distance.ts';
import { finalStatuses } from '../eligibility.ts';
import { requiredKeys } from './as-order.ts';
import { readMapping, type TableMapping, usesItemKeys } from './mapping.ts';

/** Stands for a key that the file gives different values. */
class Conflict {
  readonly values: readonly unknown[];

  constructor(earlier: unknown, later: unknown) {
    this.values = [...(earlier instanceof Conflict ? earlier.values : [earlier]), later];
  }
}

type RepeatedKey = { readonly path: readonly string[]; readonly values: readonly unknown[] };

const repeatedKeysIn = (value: unknown, path: readonly string[]): RepeatedKey[] => {
  if (value instanceof Conflict) {
    return [{ path, values: value.values }];
  }

  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  return members.flatMap(([name, member]) => repeatedKeysIn(member, [...path, name]));
};

const isFinal = (status: unknown): boolean => finalStatuses.has(String(status));

const isRequired = (name: string): boolean => requiredKeys.some((key) => key === name);

/** The entries of a `statuses` block, with one for each value of a repeated status. */
const statusesIn = (block: unknown): [string, unknown][] =>
  Object.entries(block ?? {}).flatMap(([name, status]) =>
    (status instanceof Conflict ? status.values : [status]).map((value): [string, unknown] => [name, value]),
  );

/** Whether the last of several `statuses` blocks makes no status final that any entry calls open. Null says nothing. */
const agreeOnOpenStatuses = (blocks: readonly unknown[]): boolean => {
  const last = new Map(statusesIn(blocks.at(-1)));

  return blocks
    .flatMap(statusesIn)
    .every(([name, status]) => status === null || isFinal(status) || !isFinal(last.get(name) ?? name));
};

/** Whether the value that counts for a key cannot make a run delete open orders. */
const isCorrectable = ({ path: [section, name], values }: RepeatedKey): boolean =>
  section !== 'statuses' ||
  agreeOnOpenStatuses(name === undefined ? values : values.map((status) => ({ [name]: status })));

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
  const parsed = parse(await readTextFile(path), null, {
    onDuplicateKey: ({ oldValue, newValue }) => new Conflict(oldValue, newValue),
  });
  const repeated = repeatedKeysIn(parsed, []);
  const dangerous = repeated.filter((key) => !isCorrectable(key)).map((key) => key.path.join('.'));

  return {
    warnings: [
      ...repeated
        .filter(isCorrectable)
        .map((key) => `${key.path.join('.')} is given twice, and only the last value counts; remove one`),
      ...unknownKinds(mapping),
    ],
    refusal:
      dangerous.length > 0
        ? `the mapping gives two values for ${dangerous.join(' and for ')}, so a run could delete open orders. Remove one from ${path}`
        : undefined,
  };
};
