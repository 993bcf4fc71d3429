/**
 * What an edit of one field of a lake definition does.
 *
 * - `rebuild`: the next pass computes the table again from stored data.
 * - `reload`: the source must be read again. The pass does that, or names the command for it.
 * - `metadata`: the next pass changes only how the table is described, protected or checked.
 * - `later-runs`: stored data stays as it is.
 */
export type EditEffect = 'rebuild' | 'reload' | 'metadata' | 'later-runs';

/** Returns the fields of a definition whose edit has this effect, according to its table of effects. */
export const fieldsWith = (
  effect: EditEffect,
  effects: Readonly<Record<string, EditEffect>>,
  definition: object,
): Record<string, unknown> =>
  Object.fromEntries(Object.entries(definition).filter(([field]) => effects[field] === effect));

/** A table with the effect of each field, of every member of a union. */
export type Effects<Declared> = Record<Declared extends unknown ? keyof Declared : never, EditEffect>;
