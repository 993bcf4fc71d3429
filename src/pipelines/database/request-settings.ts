import { type EditEffect, fieldsWith } from '../../shared/edit-effect.ts';

/** A database source's `requestSettings`. What counts of `urlFrom` is the address in it; see `addressHash`. */
export const databaseSettings = (
  effects: Readonly<Record<string, EditEffect>>,
  options: { readonly urlFrom: string; readonly nativeTypes?: boolean | undefined },
): Record<string, unknown> =>
  fieldsWith('reload', effects, {
    ...options,
    urlFrom: undefined,
    nativeTypes: options.nativeTypes || undefined,
  });
