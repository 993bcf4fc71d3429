import { ExpectedError } from '../../platform/errors.ts';

// `--discard NAME` gives up, for one command, what others wrote in the table of that name.

const typedName = (identity: string): string => identity.replaceAll('"', '');

export const isDiscarded = (discard: readonly string[] | undefined, identity: string): boolean =>
  discard?.some((name) => typedName(name) === typedName(identity)) ?? false;

/** An object that a command would empty or drop, with what it has that Lastro cannot build again. */
export type Endangered = { readonly identity: string; readonly words: string };

export const withForeignRows = (identity: string): Endangered => ({
  identity,
  words: 'has rows that Lastro is not known to have put there',
});

/** @throws ExpectedError if there is one of these objects that `discard` does not name */
export const requireDiscarded = (
  endangered: readonly Endangered[],
  discard: readonly string[] | undefined,
): void => {
  const kept = endangered.filter(({ identity }) => !isDiscarded(discard, identity));
  if (kept.length === 0) {
    return;
  }

  const options = new Set(kept.map(({ identity }) => `--discard ${typedName(identity)}`));
  throw new ExpectedError(
    [
      'The command stopped, because it would lose the work of others:',
      ...kept.map(({ identity, words }) => `  ${identity} ${words}`),
      `Until the cutover, Lastro cannot share a table with another system. Save what you need, and repeat the command with ${[...options].join(' ')}`,
    ].join('\n'),
    1,
  );
};
