import { isDeepStrictEqual } from 'node:util';
import type { ModelDeclaration } from './declaration.ts';

/** A field in which two definitions differ. A side that lacks the field is undefined. */
export type Difference = {
  /** The field's path, such as `approve.explore` or `variables.renda.bins`. */
  readonly field: string;
  readonly before: unknown;
  readonly after: unknown;
};

/** A list of objects, such as `features`, is compared by position. Other lists are single values. */
const hasFields = (value: unknown): value is Record<string, unknown> =>
  Array.isArray(value)
    ? value.some((each) => !Array.isArray(each) && hasFields(each))
    : typeof value === 'object' && value !== null;

const compare = (path: readonly string[], before: unknown, after: unknown): Difference[] => {
  if (hasFields(before) && hasFields(after)) {
    const keys = Object.keys({ ...before, ...after }).sort();
    return keys.flatMap((key) => compare([...path, key], before[key], after[key]));
  }
  return isDeepStrictEqual(before, after) ? [] : [{ field: path.join('.'), before, after }];
};

/**
 * The place of an imported model's file does not count, because a version stores the file itself. A first knock-out rule
 * is a field of its own, like any later one.
 */
const comparable = ({ checked: _, onnx, ...rest }: ModelDeclaration & { checked?: true }): unknown =>
  JSON.parse(
    JSON.stringify({
      ...rest,
      knockOuts: rest.knockOuts ?? {},
      onnx: onnx && { learnedUntil: onnx.learnedUntil },
    }),
  );

/** Returns the fields in which two definitions differ, in alphabetical order. */
export const differencesOf = (before: ModelDeclaration, after: ModelDeclaration): Difference[] =>
  compare([], comparable(before), comparable(after));

/** Whether a field is only a text for people: `about`, or a variable's or a rule's `reason`, `reasons` or `source`. */
export const isWording = (field: string): boolean =>
  /^(about$|(variables|knockOuts)\.\w+\.(reasons?|source)(\.|$))/.test(field);
