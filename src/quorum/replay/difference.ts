import { jsonPointer } from '../../shared/json-pointer.ts';
import { asRecord } from '../input/values.ts';

/** A location at which two JSON values differ. A side is omitted if it has no value there. */
export type Difference = { pointer: string; certificate?: unknown; decided?: unknown };

/**
 * Returns the deepest locations at which two JSON values differ, comparing objects by key and arrays by
 * index. The keys of `certificate` come first, then those that only `decided` has.
 */
export const differencesOf = (certificate: unknown, decided: unknown, pointer = ''): Difference[] => {
  if (Array.isArray(certificate) && Array.isArray(decided)) {
    const longer = Math.max(certificate.length, decided.length);
    return Array.from({ length: longer }, (_, index) =>
      memberDifferences(certificate, decided, String(index), `${pointer}/${index}`),
    ).flat();
  }
  const [before, after] = [asRecord(certificate), asRecord(decided)];
  if (before && after) {
    const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
    return [...keys].flatMap((key) => memberDifferences(before, after, key, pointer + jsonPointer([key])));
  }
  return certificate === decided ? [] : [{ pointer, certificate, decided }];
};

const memberDifferences = (
  certificate: object,
  decided: object,
  key: string,
  pointer: string,
): Difference[] => {
  const before: unknown = Reflect.get(certificate, key);
  const after: unknown = Reflect.get(decided, key);
  if (!Object.hasOwn(certificate, key)) return [{ pointer, decided: after }];
  if (!Object.hasOwn(decided, key)) return [{ pointer, certificate: before }];
  return differencesOf(before, after, pointer);
};
